//! Keeps the text in the field for a name as short as the name that will be saved.

use seesaw_protocol::limits::NAME_CHARS;
use seesaw_protocol::name::Name;

use super::pasted::Pasted;

/// The text that replaces one which is too long for a name. `None` if the text fits, or is a link. The field has no
/// `maxlength`, which would cut a pasted link, and would count an emoji twice.
pub(crate) fn shortened_name(text: &str) -> Option<String> {
    let text = text.trim();
    // A link that is typed letter by letter is no valid link until it is complete.
    let is_start_of_link = text.contains("://") || text.contains("/#");
    let is_link = is_start_of_link || Pasted::in_place_of_name(text).is_some();
    if text.chars().count() <= NAME_CHARS || is_link {
        return None;
    }
    let mut name = Name::clean(text).ok()?.to_string();
    let words: Vec<&str> = text.split_whitespace().collect();
    if words.join(" ").strip_prefix(&name).is_some_and(|rest| rest.starts_with(' ')) {
        // The cut is at the end of a word. Without the space, the next letter would join that word.
        name.push(' ');
    }
    // Some flags are typed with more characters than a name needs for them.
    (name != text).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_cut_as_it_is_typed() {
        assert_eq!(shortened_name("Maximiliana Wolfgangs").unwrap(), "Maximiliana Wolfgang");
        assert_eq!(shortened_name(&"🦊".repeat(21)).unwrap(), "🦊".repeat(20));
    }

    /// The name that is saved after a text was typed letter by letter.
    fn typed(text: &str) -> Name {
        let mut field = String::new();
        for letter in text.chars() {
            field.push(letter);
            field = shortened_name(&field).unwrap_or(field);
        }
        Name::clean(&field).unwrap()
    }

    #[test]
    fn a_word_that_does_not_fit_adds_no_letter_to_the_word_before_it() {
        assert_eq!(typed("Christopher Johnson Smith").as_str(), "Christopher Johnson");
    }

    #[test]
    fn typing_a_name_gives_the_same_as_pasting_it_wherever_its_spaces_are() {
        for first in 1..=NAME_CHARS + 1 {
            for second in 1..=NAME_CHARS + 1 {
                for gap in [" ", "  ", "\u{3000}"] {
                    let text = ["a".repeat(first), "é".repeat(second), "Smith".into()].join(gap);
                    assert_eq!(typed(&text), Name::clean(&text).unwrap(), "{text}");
                }
            }
        }
    }

    #[test]
    fn a_name_that_fits_and_a_link_stay_as_they_are() {
        let scotland = "🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}";
        for text in [
            "Ana ",
            "Maximiliana Wolfgang",
            &"🦊".repeat(20),
            &format!("Alexander Bell {scotland} "),
            "https://seesaw.example/pl",
            "seesaw.example/#0123456789abcdefghjkmnpq",
        ] {
            assert_eq!(shortened_name(text), None, "{text}");
        }
    }

    #[test]
    fn a_link_loses_no_letter_while_it_is_typed() {
        for site in ["http://127.0.0.1:40099", "https://games.seesaw.example", "seesaw.example"] {
            let link = [site, "/#0123456789abcdefghjkmnpq"].concat();
            for length in 1..=link.len() {
                let typed = &link[..length];
                assert_eq!(shortened_name(typed), None, "{typed}");
            }
        }
    }
}
