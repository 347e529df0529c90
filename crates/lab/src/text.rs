//! Every string of the lab, and the sentences that are made from them.
//!
//! The lab uses the same translation system as the app, the crate [`seesaw_catalogue`]. Its translations are compiled
//! into its own WebAssembly module, so they are downloaded and cached with the lab.

mod words;

pub(crate) use seesaw_catalogue::fill;
pub(crate) use words::Words;

use crate::model::{Assessment, Id, Payload, Place, Rule, SCENES, Side, World};

/// The replicas, in every language.
pub(crate) const NAMES: [&str; 5] = ["Ana", "Ben", "Mei", "Kofi", "Noor"];

/// The BCP 47 tag and the catalogue of each language besides English.
const TRANSLATIONS: [(&str, &str); 2] =
    [("de", include_str!("text/de.txt")), ("es", include_str!("text/es.txt"))];

impl Words {
    /// The strings of a language, by its BCP 47 tag; the English ones if the lab has no others.
    pub(crate) fn of(language: &str) -> Self {
        let translation = TRANSLATIONS.into_iter().find(|(tag, _)| *tag == language);
        translation.and_then(|(_, file)| Self::translated(file)).unwrap_or_else(Self::english)
    }

    /// The sentence of a step, with the numbers of the world that the step has led to.
    pub(crate) fn sentence(&self, place: Place, world: &World) -> String {
        seesaw_catalogue::fill_with(self.steps(place.scene)[place.step], &mut |name, filled| {
            filled.extend(number(name, world).map(signed));
        })
    }

    /// How many presses the replicas count.
    pub(crate) fn counts(&self, assessment: Assessment) -> String {
        let count = match assessment.counted {
            (min, max) if min == max => min.to_string(),
            (min, max) => fill(self.range(), &[&min.to_string(), &max.to_string()]),
        };
        fill(self.counted(), &[&count])
    }

    /// How many presses are lost, and how many are counted too often. Empty if none are.
    pub(crate) fn errors(&self, assessment: Assessment) -> String {
        let errors =
            [(self.lost(), assessment.lost), (self.surplus(), assessment.surplus)].into_iter();
        let errors = errors.filter(|(_, count)| *count > 0);
        let errors: Vec<_> =
            errors.map(|(text, count)| fill(text, &[&count.to_string()])).collect();
        errors.join(" · ")
    }

    pub(crate) fn rule_name(&self, rule: Rule) -> &'static str {
        self.rule_names()[rule as usize]
    }

    pub(crate) fn rule_description(&self, rule: Rule) -> &'static str {
        self.rule_descriptions()[rule as usize]
    }

    pub(crate) fn payload_name(&self, payload: Payload) -> &'static str {
        self.payloads()[payload as usize]
    }

    /// What the key of a side does under a rule, such as "Increment" or "Remove".
    pub(crate) fn key_name(&self, rule: Rule, side: Side) -> &'static str {
        let names = if rule.is_of_sets() { self.collecting() } else { self.counting() };
        names[side as usize]
    }

    /// The sentences of the scene with this index in [`SCENES`], one for each step.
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
        return Some(Assessment::of(world).made);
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
                let bare = seesaw_catalogue::fill_with(sentences[place.step], &mut |name, _| {
                    let number = number(name, &world).expect(name);
                    let has_plural = ["times", "presses", "guests", "veces", "pulsaciones"]
                        .iter()
                        .any(|word| sentences[place.step].contains(&format!("{{{name}}} {word}")));
                    assert!(number != 1 || !has_plural, "{}", sentences[place.step]);
                });
                assert!(!bare.contains(|letter: char| letter.is_ascii_digit()), "{bare}");
            }
        }
    }

    #[test]
    fn every_scene_and_every_rule_is_named() {
        let words = Words::english();
        let rules = Rule::ALL.len();
        assert_eq!(words.scene_titles().len(), SCENES.len());
        assert_eq!(words.rule_names().len(), rules);
        assert_eq!(words.rule_descriptions().len(), rules);
    }

    #[test]
    fn each_rule_has_its_name_and_its_description() {
        let words = Words::english();
        for (rule, name, phrase) in [
            (Rule::Maximum, "Maximum", "Order and repetition"),
            (Rule::Overwrite, "Overwrite", "replaces"),
            (Rule::LastWriter, "Last writer wins", "later stamp"),
            (Rule::Add, "Add up", "is added"),
            (Rule::Signed, "One signed number", "up and down"),
            (Rule::Union, "One set", "union"),
            (Rule::PairOfSets, "Pair of sets", "never returns"),
            (Rule::Handoff, "Hand-off", "to a node"),
            (Rule::ObservedRemove, "Observed-remove", "can return"),
        ] {
            assert_eq!(words.rule_name(rule), name);
            assert!(words.rule_description(rule).contains(phrase), "{rule:?}");
        }
    }

    #[test]
    fn each_payload_and_each_key_has_its_name() {
        let words = Words::english();
        assert_eq!(words.payload_name(Payload::Whole), "Whole states");
        assert_eq!(words.payload_name(Payload::Delta), "Deltas");
        assert_eq!(words.key_name(Rule::Maximum, Side::Left), "Decrement");
        assert_eq!(words.key_name(Rule::Maximum, Side::Right), "Increment");
        assert_eq!(words.key_name(Rule::Union, Side::Left), "Remove");
        assert_eq!(words.key_name(Rule::Union, Side::Right), "Add");
    }

    #[test]
    fn each_scene_has_its_title_and_its_sentences() {
        let words = Words::english();
        for (name, title, sentences) in [
            ("converge", "Converging", words.converging()),
            ("overwrite", "At the same time", words.at_the_same_time()),
            ("clock", "A wrong clock", words.wrong_clock()),
            ("twice", "Arriving twice", words.arriving_twice()),
            ("partition", "A partition", words.partition()),
            ("decrement", "Why P and N", words.why_p_and_n()),
            ("game", "The game", words.the_game()),
            ("removal", "A removal", words.removal()),
            ("handoff", "A hand-off", words.hand_off()),
        ] {
            let scene = SCENES.iter().position(|scene| scene.name == name).unwrap();
            assert_eq!(words.scene_titles()[scene], title);
            assert_eq!(words.steps(scene), sentences);
        }
    }

    #[test]
    fn every_translation_has_the_names_and_placeholders_of_the_english_strings() {
        for (tag, file) in TRANSLATIONS {
            assert_eq!(seesaw_catalogue::mistakes(Words::CATALOGUE, file), [""; 0], "{tag}");
        }
    }
}
