//! The translation system of the app and the lab.
//!
//! [`catalogue!`] declares the English strings and gives each a method. A translation is a file of lines `name=text` in
//! the same order. A list stands on several lines with the same name. The names are for translators and for
//! [`mistakes`]; a program finds a string by its line number, so that no names are downloaded with it.
//!
//! ```
//! seesaw_catalogue::catalogue! {
//!     Words
//!     lobby {
//!         greeting: "Hello, {0}!",
//!         sides: ["Left", "Right"],
//!     }
//! }
//!
//! # fn main() {
//! let spanish = Words::translated("greeting=¡Hola, {0}!\nsides=Izquierda\nsides=Derecha").unwrap();
//! assert_eq!(seesaw_catalogue::fill(spanish.greeting(), &["Ana"]), "¡Hola, Ana!");
//! assert_eq!(Words::english().sides()[1], "Right");
//! # }
//! ```

mod declaration;
mod template;

pub use declaration::{Passage, Text, read};
pub use template::{fill, fill_in, fill_with};

/// Compares a translation with the English catalogue, and returns a sentence for each line that is out of place,
/// is empty, or differs in its placeholders or its leading space.
#[must_use]
pub fn mistakes(english: &str, translation: &str) -> Vec<String> {
    let shape = |line: &str| {
        let (name, text) = line.split_once('=').unwrap_or_default();
        let mut placeholders = Vec::new();
        fill_with(text, &mut |name, _| placeholders.push(name.to_owned()));
        placeholders.sort_unstable();
        (name.to_owned(), placeholders, text.starts_with(' '), text.trim().is_empty())
    };
    let mut lines = translation.lines();
    let mut found = Vec::new();
    for (expected, number) in english.lines().zip(1..) {
        let line = lines.next().unwrap_or_default();
        if shape(line) != shape(expected) {
            found.push(format!("line {number}: `{line}` does not translate `{expected}`"));
        }
    }
    found.extend(lines.map(|line| format!("`{line}` is one line too many")));
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_of_mistake_in_a_translation_is_found() {
        let english = "a={0} of {1}\nb= and";
        assert_eq!(mistakes(english, "a={1}: {0}\nb= y"), [""; 0]);
        for wrong in [
            "a={0}\nb= y",
            "c={0}{1}\nb= y",
            "a={0}{1}\nb=y",
            "a={0}{1}\nb= ",
            "a={0}{1}",
            "a={0}{1}\nb= y\nb= y",
        ] {
            assert_eq!(mistakes(english, wrong).len(), 1, "{wrong}");
        }
    }
}
