//! The name and the colour of the person at this device, for all tabs and all games.

use protocol::delta::{Colour, Profile};
use protocol::name::Name;

use crate::browser::random;
use crate::browser::storage::Memory;
use crate::text;

const NAME_KEY: &str = "seesaw.name";
const COLOUR_KEY: &str = "seesaw.colour";

/// The key of the last name that the app has made up.
const SUGGESTED_NAME_KEY: &str = "seesaw.suggested-name";

/// The profile that this person had last; a suggested name and a random colour if there is none.
#[must_use]
pub(crate) fn suggestion() -> Profile {
    let name = Memory::Person.load(NAME_KEY).and_then(|text| Name::clean(&text).ok());
    let colour = Memory::Person.load(COLOUR_KEY).and_then(|text| text.parse::<u8>().ok());
    Profile::new(
        name.unwrap_or_else(suggest_name),
        Colour::from(colour.unwrap_or_else(|| random::bits().to_be_bytes()[0])),
    )
}

/// Makes up a name, and stores it so that every form suggests the same name.
fn suggest_name() -> Name {
    let name = text::suggested_name(text::current_language().words(), random::bits());
    for key in [NAME_KEY, SUGGESTED_NAME_KEY] {
        Memory::Person.save(key, name.as_str());
    }
    name
}

/// Whether the app has made this name up. Otherwise a person has typed it.
pub(super) fn was_suggested(name: &Name) -> bool {
    Memory::Person.load(SUGGESTED_NAME_KEY).as_deref() == Some(name.as_str())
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
}
