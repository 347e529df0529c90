//! The name that the person has typed in this tab on the way into a game, and whether the host has approved it. Both
//! survive a reload, and last until the game accepts the player or the person goes elsewhere.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Profile};

use crate::browser::storage::Memory;

/// The value is `GAME COLOUR NAME`. The game is empty if the name was typed before the game was known.
const KEY: &str = "seesaw.typed";

/// The value is the game's id and [`APPROVED`]. Versions up to 0.1.17 also store the id alone, which is no approval.
const APPROVAL_KEY: &str = "seesaw.admitted";

const APPROVED: &str = " approved";

/// Stores what the person has typed. An earlier approval was for an earlier name, and so ends.
pub(crate) fn keep(game: Option<RoomId>, profile: &Profile) {
    let game = game.map(|game| game.to_string()).unwrap_or_default();
    Memory::Tab.save(KEY, &format!("{game} {} {}", u8::from(profile.colour), profile.name));
    Memory::Tab.forget(APPROVAL_KEY);
}

/// What the person has typed, unless it was meant for another game.
pub(crate) fn kept(game: Option<RoomId>) -> Option<Profile> {
    let text = Memory::Tab.load(KEY)?;
    let (meant_for, rest) = text.split_once(' ')?;
    if meant_for.parse().is_ok_and(|meant_for| Some(meant_for) != game) {
        return None;
    }
    let (colour, name) = rest.split_once(' ')?;
    Some(Profile::new(Name::clean(name).ok()?, Colour::from(colour.parse::<u8>().ok()?)))
}

/// Notes that the host of a game was asked about the typed name, and has said yes.
pub(crate) fn approve(game: RoomId) {
    Memory::Tab.save(APPROVAL_KEY, &format!("{game}{APPROVED}"));
}

pub(crate) fn is_approved(game: RoomId) -> bool {
    Memory::Tab.load(APPROVAL_KEY) == Some(format!("{game}{APPROVED}"))
}

pub(crate) fn forget() {
    Memory::Tab.forget(KEY);
    Memory::Tab.forget(APPROVAL_KEY);
}
