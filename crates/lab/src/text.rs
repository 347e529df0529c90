//! Every text of the lab, and the sentences that are made from them.
//!
//! The lab uses the same translation system as the app, the crate [`catalogue`]. Its translations are compiled into its
//! own WebAssembly module, so they are downloaded and cached with the lab.

mod words;

pub(crate) use catalogue::fill;
pub(crate) use words::Words;

use crate::model::{Id, Place, SCENES, Verdict, World};

/// The replicas, in every language.
pub(crate) const NAMES: [&str; 5] = ["Ana", "Ben", "Mei", "Kofi", "Noor"];

/// The BCP 47 tag and the catalogue of each language besides English.
const TRANSLATIONS: [(&str, &str); 2] =
    [("de", include_str!("text/de.txt")), ("es", include_str!("text/es.txt"))];

impl Words {
    /// The texts of a language, by its BCP 47 tag; the English ones if the lab has no others.
    pub(crate) fn of(language: &str) -> Self {
        let translation = TRANSLATIONS.into_iter().find(|(tag, _)| *tag == language);
        translation.and_then(|(_, file)| Self::translated(file)).unwrap_or_else(Self::english)
    }

    /// The sentence of a step, with the numbers of the world that the step has led to.
    pub(crate) fn sentence(&self, place: Place, world: &World) -> String {
        catalogue::fill_with(self.steps(place.scene)[place.step], &mut |name, filled| {
            filled.extend(number(name, world).map(signed));
        })
    }

    /// How many presses the replicas count.
    pub(crate) fn counts(&self, verdict: Verdict) -> String {
        let count = match verdict.counted {
            (least, most) if least == most => least.to_string(),
            (least, most) => fill(self.range(), &[&least.to_string(), &most.to_string()]),
        };
        fill(self.counted(), &[&count])
    }

    /// How many presses are lost, and how many are counted too often. Empty if none are.
    pub(crate) fn errors(&self, verdict: Verdict) -> String {
        let errors = [(self.lost(), verdict.lost), (self.surplus(), verdict.surplus)].into_iter();
        let errors = errors.filter(|(_, count)| *count > 0);
        let errors: Vec<_> =
            errors.map(|(text, count)| fill(text, &[&count.to_string()])).collect();
        errors.join(" · ")
    }

    fn steps(&self, scene: usize) -> &[&'static str] {
        let scenes: [_; SCENES.len()] = [
            self.converging(),
            self.at_the_same_time(),
            self.wrong_clock(),
            self.arriving_twice(),
            self.partition(),
            self.why_p_and_n(),
            self.the_game(),
            self.removal(),
            self.hand_off(),
        ];
        scenes[scene]
    }
}

/// A number with a proper minus sign.
pub(crate) fn signed(number: i64) -> String {
    number.to_string().replace('-', "−")
}

/// The number that a scene's sentence names: `made` for all presses, or a word and a replica, such as `value 0`.
fn number(name: &str, world: &World) -> Option<i64> {
    if name == "made" {
        return Some(Verdict::of(world).made);
    }
    let (word, id) = name.split_once(' ')?;
    let id: Id = id.parse().ok()?;
    let replica = world.replicas().get(id)?;
    let [left, right] = world.presses(id);
    match word {
        "left" => Some(left),
        "right" => Some(right),
        "score" => Some(left.min(right)),
        "value" => Some(replica.value()),
        "balanced" => replica.balanced(),
        "decrements" => Some(replica.sums()?[0]),
        "increments" => Some(replica.sums()?[1]),
        "stamp" => replica.stamp_s().map(i64::from),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_step_has_a_sentence_whose_numbers_are_all_computed() {
        for words in ["en", "es", "de"].map(Words::of) {
            for place in Place::all() {
                let sentences = words.steps(place.scene);
                let world = place.history().replay();
                assert_eq!(sentences.len(), SCENES[place.scene].steps.len());
                let bare = catalogue::fill_with(sentences[place.step], &mut |name, _| {
                    assert!(number(name, &world).is_some(), "{name}");
                });
                assert!(!bare.contains(|letter: char| letter.is_ascii_digit()), "{bare}");
            }
        }
    }

    #[test]
    fn every_scene_and_every_rule_is_named() {
        let words = Words::english();
        let rules = crate::model::Rule::ALL.len();
        assert_eq!(words.scene_titles().len(), SCENES.len());
        assert_eq!([words.rule_names().len(), words.rule_descriptions().len()], [rules; 2]);
    }

    #[test]
    fn every_translation_has_the_names_and_placeholders_of_the_english_texts() {
        for (tag, file) in TRANSLATIONS {
            assert_eq!(catalogue::mistakes(Words::CATALOGUE, file), [""; 0], "{tag}");
        }
    }
}
