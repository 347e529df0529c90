//! The hints that name the keys with which the reader plays.

use super::{Words, arrow, fill};
use crate::view_model::{Lesson, Seat};

/// The keys that play. A hint that names the keys is a list with one version for each variant, in this order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Keys {
    #[default]
    Arrows,
    /// Space and Enter press the two sides in turn.
    One,
}

impl Keys {
    /// The version of a text for these keys.
    #[must_use]
    pub(crate) const fn choose(self, versions: &[&'static str]) -> &'static str {
        versions[self as usize]
    }

    /// The line that teaches the rule.
    #[must_use]
    pub(crate) fn lesson(self, words: &Words, lesson: Lesson) -> String {
        match lesson {
            Lesson::Rule | Lesson::Learned => self.choose(words.tagline()).into(),
            Lesson::NowHit(side) => fill(self.choose(words.now_hit()), &[arrow(side)]),
            Lesson::ScoreStaysZero(side) => fill(words.score_stays_zero(), &[arrow(side)]),
        }
    }

    /// The rules that hold in every match. On a site without a server, the first names the games that need none.
    #[must_use]
    pub(crate) fn rules(self, words: &Words, lacks_server: bool) -> [&'static str; 2] {
        let start =
            if lacks_server { words.start_without_server() } else { words.start_with_server() };
        [start, self.choose(words.how_to_score())]
    }

    /// The keys of a player of a duel. The one key plays for the player who has the arrows.
    #[must_use]
    pub(crate) fn of_seat(self, words: &Words, seat: Seat) -> &'static str {
        match seat {
            Seat::First => words.letter_keys(),
            Seat::Second => self.choose(words.own_keys()),
        }
    }

    /// The keys that leave a result or a podium.
    #[must_use]
    pub(crate) fn onward(self, words: &Words, is_duel: bool) -> &'static str {
        self.choose(if is_duel { words.how_both_go_on() } else { words.how_to_go_on() })
    }
}

#[cfg(test)]
mod tests {
    use game::Direction;

    use super::super::language::tests::words_of;
    use super::*;

    fn hints(keys: Keys, words: &Words) -> Vec<String> {
        let lists =
            [words.leave_the_form(), words.what_follows(), words.warm_up(), words.wait_for_go()];
        let others = [
            keys.rules(words, false)[1],
            keys.of_seat(words, Seat::Second),
            keys.onward(words, false),
            keys.onward(words, true),
        ];
        let lessons = [Lesson::Rule, Lesson::NowHit(Direction::Right)];
        let fixed = lists.map(|list| keys.choose(list)).into_iter().chain(others).map(String::from);
        fixed.chain(lessons.map(|lesson| keys.lesson(words, lesson))).collect()
    }

    #[test]
    fn every_hint_names_the_key_that_plays() {
        let english = Words::english();
        for (words, space) in
            [(&english, "Space"), (words_of("de"), "Leertaste"), (words_of("es"), "Espacio")]
        {
            for (keys, key) in [(Keys::Arrows, "→"), (Keys::One, space)] {
                for hint in hints(keys, words) {
                    assert!(hint.contains(key), "“{hint}” does not name {key}");
                }
            }
        }
    }

    #[test]
    fn the_rules_on_a_site_without_a_server_offer_the_duel_and_no_link() {
        let words = &Words::english();
        let [start, ..] = Keys::Arrows.rules(words, true);
        assert!(start.contains(words.two_players()), "{start}");
        assert!(!start.contains("link"), "{start}");
    }
}
