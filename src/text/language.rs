//! The languages of the interface, and the one that is in use.
//!
//! English is part of the app. The page offers the others: each is a catalogue in a file of its own,
//! which a browser fetches only when its reader needs it. Fetching is `storage::preferences`' job.
//!
//! The language is a property of the whole page, like its theme. The root component hands it to the others.

use core::cell::{Cell, OnceCell, RefCell};

use super::words::Words;

/// A language in which the page can be read. Each is made once and lives as long as the page.
#[derive(Debug)]
pub(crate) struct Language {
    /// The language's tag of BCP 47, such as `es`.
    pub(crate) code: &'static str,
    /// The language's name in that language.
    pub(crate) name: &'static str,
    /// The address of its catalogue; `None` for English.
    pub(crate) catalogue: Option<&'static str>,
    words: OnceCell<Words>,
}

impl Eq for Language {}

impl PartialEq for Language {
    fn eq(&self, other: &Self) -> bool {
        core::ptr::eq(self, other)
    }
}

impl Language {
    fn new(
        code: &'static str,
        name: &'static str,
        catalogue: Option<&'static str>,
    ) -> &'static Self {
        Box::leak(Box::new(Self { code, name, catalogue, words: OnceCell::new() }))
    }

    /// Whether the strings are loaded.
    #[must_use]
    pub(crate) fn is_loaded(&self) -> bool {
        self.words.get().is_some()
    }

    /// The strings.
    ///
    /// # Panics
    ///
    /// If they are not loaded. Those of the [`current_language`] are.
    #[must_use]
    pub(crate) fn words(&self) -> &Words {
        self.words.get().expect("a language in use is loaded")
    }

    /// Loads the strings from the language's catalogue. A file that is no catalogue changes nothing.
    pub(crate) fn load(&self, catalogue: String) {
        if let Some(words) = Words::translated(catalogue.leak()) {
            // The strings that were loaded first stay.
            let _ = self.words.set(words);
        }
    }
}

/// The languages of the page.
struct Languages {
    /// The language in use. Its strings are loaded.
    current: Cell<&'static Language>,
    /// Every language in the order in which it is offered. English is the first.
    offered: RefCell<Vec<&'static Language>>,
}

thread_local! {
    static LANGUAGES: Languages = {
        let english = Language::new("en", "English", None);
        english.words.get_or_init(Words::english);
        Languages { current: Cell::new(english), offered: RefCell::new(vec![english]) }
    };
}

/// Offers another language. To be called once for each, when the app starts.
pub(crate) fn offer(code: &'static str, name: &'static str, catalogue: &'static str) {
    let language = Language::new(code, name, Some(catalogue));
    LANGUAGES.with(|languages| languages.offered.borrow_mut().push(language));
}

/// The languages that the page offers, English first.
#[must_use]
pub(crate) fn languages() -> Vec<&'static Language> {
    LANGUAGES.with(|languages| languages.offered.borrow().clone())
}

/// The offered language of a BCP 47 tag such as `es-MX`.
#[must_use]
pub(crate) fn language_of_tag(tag: &str) -> Option<&'static Language> {
    let code = tag.split('-').next();
    languages().into_iter().find(|language| code == Some(language.code))
}

/// Uses this language from now on, if it [is loaded](Language::is_loaded).
pub(crate) fn set_language(language: &'static Language) {
    if language.is_loaded() {
        LANGUAGES.with(|languages| languages.current.set(language));
    }
}

/// The language that is in use.
#[must_use]
pub(crate) fn current_language() -> &'static Language {
    LANGUAGES.with(|languages| languages.current.get())
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// A language as `index.html` offers it, with its catalogue.
    struct Translation {
        code: &'static str,
        name: &'static str,
        file: &'static str,
        catalogue: &'static str,
    }

    /// The languages that `index.html` offers, each with its catalogue: the page itself is what a new
    /// language is added to.
    fn translations() -> Vec<Translation> {
        let page = include_str!("../../index.html");
        let value = |element: &'static str, attribute: &str| {
            let (_, rest) = element.split_once(&format!("{attribute}=\"")).expect(attribute);
            rest.split('"').next().expect("a split has a first part")
        };
        let elements =
            page.split("<script").filter(|element| element.contains("type=\"text/plain\" lang="));
        elements
            .map(|element| {
                let file = value(element, "src");
                let path = format!("{}/{file}", env!("CARGO_MANIFEST_DIR"));
                let catalogue = &*std::fs::read_to_string(&path).expect(&path).leak();
                Translation {
                    code: value(element, "lang"),
                    name: value(element, "title"),
                    file,
                    catalogue,
                }
            })
            .collect()
    }

    /// Offers every language of the page, and loads its strings.
    pub(crate) fn load_all() {
        for Translation { code, name, file, catalogue } in translations() {
            offer(code, name, file);
            language_of_tag(code).expect(code).load(catalogue.to_owned());
        }
    }

    /// The strings of a language that the page offers.
    pub(crate) fn words_of(code: &str) -> &'static Words {
        load_all();
        language_of_tag(code).expect(code).words()
    }

    #[test]
    fn the_page_offers_spanish_and_german_among_others() {
        let codes: Vec<_> = translations().iter().map(|language| language.code).collect();
        assert!(["es", "de"].iter().all(|code| codes.contains(code)), "{codes:?}");
    }

    #[test]
    fn every_catalogue_has_the_names_and_placeholders_of_the_english_strings() {
        for Translation { name, catalogue: file, .. } in translations() {
            assert_eq!(seesaw_catalogue::mistakes(Words::CATALOGUE, file), [""; 0], "{name}");
        }
    }

    #[test]
    fn a_file_that_is_no_catalogue_of_this_version_is_ignored() {
        offer("es", "Español", "static/es.txt");
        let spanish = language_of_tag("es").unwrap();
        spanish.load("<!doctype html>\n<p class=\"login\">Sign in first".into());
        let (_, shorter) = translations()[0].catalogue.split_once('\n').unwrap();
        spanish.load(shorter.to_owned());
        assert!(!spanish.is_loaded());
        set_language(spanish);
        assert_eq!(current_language().code, "en");
        assert_eq!(current_language().words().join(), "Join");
    }

    #[test]
    fn a_tag_names_its_language_whatever_the_region() {
        load_all();
        let code = |tag| language_of_tag(tag).map(|language| language.code);
        assert_eq!(["es-MX", "en", "est", ""].map(code), [Some("es"), Some("en"), None, None]);
    }

    #[test]
    fn no_plural_follows_a_number_that_can_be_one() {
        let plurals = "points presses rounds seconds samples times others people \
            Punkte Punkten Anschläge Runden Sekunden Messungen weitere Leute \
            puntos pulsaciones rondas segundos muestras veces listos personas";
        // Each of these has a singular beside it, or takes a number that is at least 2 or has a decimal.
        let never_one = "world number_of_points one_round several_rounds single_round rounds_to_go you_need feats \
            and_others many_people more_players";
        let translations = translations().into_iter().map(|language| language.catalogue);

        for line in translations.chain([Words::CATALOGUE]).flat_map(str::lines) {
            let (name, text) = line.split_once('=').unwrap();
            let has_plural = plurals.split(' ').any(|word| text.contains(&format!("}} {word}")));
            assert!(!has_plural || never_one.split(' ').any(|it| it == name), "{line}");
        }
    }
}
