//! The data about the person at this device, for all tabs and all games: a name, a colour and the
//! best scores.

use protocol::delta::{Colour, Profile};
use protocol::name::Name;

use crate::browser::random;
use crate::browser::storage::Memory;
use crate::text;
use crate::view_model::Best;

const NAME_KEY: &str = "seesaw.name";
const COLOUR_KEY: &str = "seesaw.colour";
/// Followed by the length of the rounds in seconds.
const BEST_KEY: &str = "seesaw.best";

/// Followed by the length of the rounds in seconds.
const BEST_ROUND_KEY: &str = "seesaw.best-round";

/// Followed by the length of the rounds in seconds. The value is numbers with blanks between them.
const RECENT_KEY: &str = "seesaw.recent-scores";

/// The profile that this person had last; a suggested name and a random colour if there is none.
#[must_use]
pub(crate) fn suggestion() -> Profile {
    let words = text::current_language().words();
    let name = Memory::Person.load(NAME_KEY).and_then(|text| Name::clean(&text).ok());
    let colour = Memory::Person.load(COLOUR_KEY).and_then(|text| text.parse::<u8>().ok());
    Profile::new(
        name.unwrap_or_else(|| text::suggested_name(words, random::bits())),
        Colour::from(colour.unwrap_or_else(|| random::bits().to_be_bytes()[0])),
    )
}

/// Stores the name and the colour of a profile, for this game and the next.
pub(crate) fn remember(profile: &Profile) {
    remember_name(profile);
    remember_colour(profile);
}

/// Stores only the parts of the profile that the person changed in a game. The game may have assigned another colour,
/// which must not be stored as the person's choice.
pub(crate) fn remember_change(before: &Profile, after: &Profile) {
    if before.name != after.name {
        remember_name(after);
    }
    if before.colour != after.colour {
        remember_colour(after);
    }
}

fn remember_name(profile: &Profile) {
    Memory::Person.save(NAME_KEY, profile.name.as_str());
}

fn remember_colour(profile: &Profile) {
    Memory::Person.save(COLOUR_KEY, &u8::from(profile.colour).to_string());
}

/// This person's best score in rounds of `secs` seconds.
#[must_use]
pub(crate) fn best_score(secs: u64) -> Option<u64> {
    Memory::Person.load(&format!("{BEST_KEY}.{secs}"))?.parse().ok()
}

/// Records the balanced count of a round of `secs` seconds. Returns this person's best count of such
/// rounds.
#[must_use]
pub(crate) fn record_score(secs: u64, balanced: u64) -> Option<Best> {
    let before = best_score(secs);
    let best = Best::after(before, balanced);
    if balanced > before.unwrap_or(0) {
        Memory::Person.save(&format!("{BEST_KEY}.{secs}"), &balanced.to_string());
    }
    best
}

/// This person's last scores alone in rounds of `secs` seconds, oldest first.
pub(crate) fn recent_scores(secs: u64) -> Vec<u64> {
    let text = Memory::Person.load(&format!("{RECENT_KEY}.{secs}")).unwrap_or_default();
    text.split(' ').filter_map(|score| score.parse().ok()).collect()
}

pub(crate) fn remember_recent_scores(secs: u64, scores: &[u64]) {
    let scores: Vec<_> = scores.iter().map(u64::to_string).collect();
    Memory::Person.save(&format!("{RECENT_KEY}.{secs}"), &scores.join(" "));
}

/// Stores the best round of `secs` seconds, packed as a ghost.
pub(crate) fn remember_best_round(secs: u64, packed: &str) {
    Memory::Person.save(&format!("{BEST_ROUND_KEY}.{secs}"), packed);
}

/// The value that [`remember_best_round`] stored.
#[must_use]
pub(crate) fn best_round(secs: u64) -> Option<String> {
    Memory::Person.load(&format!("{BEST_ROUND_KEY}.{secs}"))
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

    #[wasm_bindgen_test]
    fn a_colour_that_the_game_gave_is_not_remembered() {
        remember(&game::profile("Ana", 3).unwrap());
        let [given, renamed] = ["Ana", "Ann"].map(|name| game::profile(name, 5).unwrap());
        remember_change(&given, &renamed);
        assert_eq!(suggestion(), game::profile("Ann", 3).unwrap());
        for key in [NAME_KEY, COLOUR_KEY] {
            Memory::Person.forget(key);
        }
    }

    #[wasm_bindgen_test]
    fn the_best_score_is_kept_for_each_length_of_rounds() {
        let rounds = [(5, 7, 7, false), (5, 9, 9, true), (5, 8, 9, false), (60, 8, 8, false)];
        for (secs, score, balanced, new) in rounds {
            assert_eq!(record_score(secs, score), Some(Best { balanced, new }));
        }
        for secs in [5, 60] {
            Memory::Person.forget(&format!("{BEST_KEY}.{secs}"));
        }
    }
}
