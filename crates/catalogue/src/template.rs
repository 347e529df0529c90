//! Puts values into the placeholders of a text.

/// Puts values into a text: the first for `{0}`, the second for `{1}`. Braces in the values have no meaning, and a
/// placeholder without a value is left out.
#[must_use]
pub fn fill(template: &str, values: &[&str]) -> String {
    fill_in(template, values, &[])
}

/// Like [`fill`], with numbers that follow after the texts.
#[must_use]
pub fn fill_in(template: &str, texts: &[&str], numbers: &[u64]) -> String {
    fill_with(template, &mut |name, filled| {
        let index = name.parse().unwrap_or(usize::MAX);
        if let Some(text) = texts.get(index) {
            filled.push_str(text);
        } else if let Some(number) = numbers.get(index - texts.len()) {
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
