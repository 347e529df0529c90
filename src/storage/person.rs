//! The name and the colour of the person at this device, for all tabs and all games.

use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Profile};

use super::{scores, suggested_name};
use crate::browser::random;
use crate::browser::storage::Memory;

const NAME_KEY: &str = "seesaw.name";
const COLOUR_KEY: &str = "seesaw.colour";

/// The profile that this person had last; a suggested name and a random colour if there is none.
#[must_use]
pub(crate) fn suggestion() -> Profile {
    let colour = Memory::Person.load(COLOUR_KEY).and_then(|text| text.parse::<u8>().ok());
    Profile::new(
        last_name().unwrap_or_else(suggested_name),
        Colour::from(colour.unwrap_or_else(|| random::bits().to_be_bytes()[0])),
    )
}

/// The name for a person who types none.
#[must_use]
pub(crate) fn suggested_name() -> Name {
    suggested_name::besides(last_name().as_ref())
}

/// A profile for a second player at this device. Its name has none of the person's scores, and is not stored.
#[must_use]
pub(crate) fn second_player() -> Profile {
    let own = suggestion();
    let name = suggested_name::make_up(&|name| *name == own.name || suggested_name::is(name));
    Profile::new(name, Colour::from(u8::from(own.colour) + 1))
}

fn last_name() -> Option<Name> {
    Name::clean(&Memory::Person.load(NAME_KEY)?).ok()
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
    scores::pass_to_first_name(&profile.name);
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
        remember(&seesaw_room::profile("Ana", 3).unwrap());
        let [given, renamed] = ["Ana", "Ann"].map(|name| seesaw_room::profile(name, 5).unwrap());
        remember_change(&given, &renamed);
        assert_eq!(suggestion(), seesaw_room::profile("Ann", 3).unwrap());
        for key in [NAME_KEY, COLOUR_KEY] {
            Memory::Person.forget(key);
        }
    }
}
