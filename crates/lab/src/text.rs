//! The lab's words, and the sentences that are made of them. `{name}` stands for a value.

mod de;
mod en;
mod es;

use crate::model::{Id, Place, Rule, SCENES, Verdict, World};

/// The replicas, in every language.
pub(crate) const NAMES: [&str; 5] = ["Ana", "Ben", "Mei", "Kofi", "Noor"];

/// All texts of one language. The English ones show the placeholders of each.
#[derive(Debug)]
pub(crate) struct Words {
    pub(crate) title: &'static str,
    /// What the lab teaches, in the field's terms.
    pub(crate) subject: &'static str,
    pub(crate) scenes_name: &'static str,
    pub(crate) free_play: &'static str,
    pub(crate) free_hint: &'static str,
    pub(crate) damaged: &'static str,
    pub(crate) overlong: &'static str,
    pub(crate) full: &'static str,
    pub(crate) back: &'static str,
    pub(crate) next: &'static str,
    pub(crate) next_scene: &'static str,

    pub(crate) agree: &'static str,
    pub(crate) differ: &'static str,
    pub(crate) made: &'static str,
    pub(crate) counted: &'static str,
    pub(crate) range: &'static str,
    pub(crate) lost: &'static str,
    pub(crate) surplus: &'static str,

    pub(crate) replica: &'static str,
    pub(crate) table_of: &'static str,
    pub(crate) member: &'static str,
    pub(crate) added: &'static str,
    pub(crate) removed: &'static str,
    pub(crate) slot: &'static str,
    pub(crate) token: &'static str,
    pub(crate) rose: &'static str,
    pub(crate) fell: &'static str,
    pub(crate) value: &'static str,
    pub(crate) balanced: &'static str,
    pub(crate) elements: &'static str,
    pub(crate) stamp: &'static str,
    pub(crate) clock_ahead: &'static str,
    pub(crate) node: &'static str,
    pub(crate) client: &'static str,
    /// The names of ← and → for a counter, and for a set.
    pub(crate) counting: [&'static str; 2],
    pub(crate) collecting: [&'static str; 2],
    pub(crate) send: &'static str,

    pub(crate) network: &'static str,
    pub(crate) cut: &'static str,
    pub(crate) mend: &'static str,
    pub(crate) step: &'static str,
    pub(crate) run: &'static str,
    pub(crate) pause: &'static str,
    pub(crate) undo: &'static str,
    pub(crate) start_over: &'static str,
    pub(crate) no_messages: &'static str,
    pub(crate) message: &'static str,
    pub(crate) deliver: &'static str,
    pub(crate) hold: &'static str,
    pub(crate) double: &'static str,
    pub(crate) drop: &'static str,

    pub(crate) merging: &'static str,
    /// The name and the description of each of [`Rule::ALL`].
    pub(crate) rules: [(&'static str, &'static str); Rule::ALL.len()],
    pub(crate) sending: &'static str,
    pub(crate) payloads: [&'static str; 2],
    pub(crate) replicas: &'static str,

    /// The title of each of [`SCENES`], and the sentence of each step. [`number`] lists their placeholders.
    pub(crate) scenes: [(&'static str, &'static [&'static str]); SCENES.len()],
}

impl Words {
    /// The texts of a language, by its BCP 47 tag; the English ones if the lab has no others.
    pub(crate) fn of(language: &str) -> &'static Self {
        match language {
            "de" => &de::WORDS,
            "es" => &es::WORDS,
            _ => &en::WORDS,
        }
    }

    /// The sentence of a step, with the numbers of the world that the step has led to.
    pub(crate) fn sentence(&self, place: Place, world: &World) -> String {
        let template = self.scenes[place.scene].1[place.step];
        fill_with(template, |name| number(name, world).map(signed))
    }

    /// How many presses the replicas count.
    pub(crate) fn counts(&self, verdict: Verdict) -> String {
        let count = match verdict.counted {
            (least, most) if least == most => least.to_string(),
            (least, most) => fill(self.range, &[("least", &least), ("most", &most)]),
        };
        fill(self.counted, &[("count", &count)])
    }

    /// How many presses are lost, and how many are counted too often. Empty if none are.
    pub(crate) fn errors(&self, verdict: Verdict) -> String {
        let errors = [(self.lost, verdict.lost), (self.surplus, verdict.surplus)].into_iter();
        let errors = errors.filter(|(_, count)| *count > 0);
        let errors: Vec<_> = errors.map(|(text, count)| fill(text, &[("count", &count)])).collect();
        errors.join(" · ")
    }
}

/// Puts values into a text, by their names.
pub(crate) fn fill(template: &str, values: &[(&str, &dyn ToString)]) -> String {
    fill_with(template, |name| Some(values.iter().find(|(it, _)| *it == name)?.1.to_string()))
}

/// A number with a proper minus sign.
pub(crate) fn signed(number: i64) -> String {
    number.to_string().replace('-', "−")
}

/// A placeholder without a value stays as it is.
fn fill_with(template: &str, value: impl Fn(&str) -> Option<String>) -> String {
    let mut parts = template.split('{');
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once('}').and_then(|(name, rest)| Some((value(name)?, rest))) {
            Some((value, rest)) => filled.extend([&value, rest]),
            None => filled.extend(["{", part]),
        }
    }
    filled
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

    const LANGUAGES: [&str; 3] = ["en", "es", "de"];

    #[test]
    fn every_step_has_a_sentence_whose_numbers_are_all_computed() {
        for words in LANGUAGES.map(Words::of) {
            for place in Place::all() {
                let sentences = words.scenes[place.scene].1;
                assert_eq!(sentences.len(), SCENES[place.scene].steps.len());
                let bare = fill_with(sentences[place.step], |_| Some(String::new()));
                assert!(!bare.contains(|letter: char| letter.is_ascii_digit()), "{bare}");
                let sentence = words.sentence(place, &place.history().replay());
                assert!(!sentence.contains('{'), "{sentence}");
            }
        }
    }

    #[test]
    fn every_translation_has_the_placeholders_of_the_english_text() {
        let placeholders = |language| {
            let all = format!("{:?}", Words::of(language));
            let of_text = |text: &str| {
                let names = text.split('{').skip(1).filter_map(|rest| rest.split_once('}'));
                let mut names: Vec<_> = names.map(|(name, _)| name.to_owned()).collect();
                names.sort();
                names
            };
            all.split('"').skip(1).step_by(2).map(of_text).collect::<Vec<_>>()
        };
        assert_eq!(placeholders("es"), placeholders("en"));
        assert_eq!(placeholders("de"), placeholders("en"));
    }
}
