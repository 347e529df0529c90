//! Puts values into the placeholders of a string.

/// Puts values into a string: the first for `{0}`, the second for `{1}`. Braces in the values have no meaning, and a
/// placeholder without a value is omitted.
#[must_use]
pub fn fill(template: &str, values: &[&str]) -> String {
    fill_in(template, values, &[])
}

/// Like [`fill`], with numbers that follow after the strings.
#[must_use]
pub fn fill_in(template: &str, strings: &[&str], numbers: &[u64]) -> String {
    fill_with(template, &mut |name, filled| {
        let index = name.parse().unwrap_or(usize::MAX);
        if let Some(text) = strings.get(index) {
            filled.push_str(text);
        } else if let Some(number) = numbers.get(index - strings.len()) {
            filled.push_str(&number.to_string());
        }
    })
}

/// Replaces each `{name}` by what `push_value` appends for that name.
pub fn fill_with(template: &str, push_value: &mut dyn FnMut(&str, &mut String)) -> String {
    let mut filled = String::new();
    for (at, part) in template.split('{').enumerate() {
        match part.split_once('}') {
            Some((name, rest)) if at > 0 => {
                push_value(name, &mut filled);
                filled.push_str(rest);
            }
            _ => filled.push_str(part),
        }
    }
    filled
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn braces_in_a_value_are_not_placeholders() {
        assert_eq!(fill("{1} and {0}!", &["{1}", "a}b{"]), "a}b{ and {1}!");
        assert_eq!(fill("{2}, {}, {x", &["one"]), ", , x");
        assert_eq!(fill_in("{1} {0} {2} {3}", &["a"], &[7, 8]), "7 a 8 ");
    }
}
