//! The identity of this tab in a room, and the state of its session. The tab keeps both over a
//! reload, so that a player who comes back is the same player. A duplicate of the tab begins with a
//! copy of them; [`other_tabs`](super::other_tabs) lets the two tabs notice that.

mod parking;

use core::time::Duration;

use seesaw_proof::key::PublicKey;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Participation, Profile, ProfileData};
use seesaw_room::{Config, Opening};

use crate::shell::clock;
use crate::shell::random;
use crate::shell::storage::Memory;

#[doc(hidden)]
pub use parking::{ParkedPlayer, TabState, all_parked, is_parked, park, unpark};

/// The identity of this tab in a room.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Identity {
    /// How often the page was loaded again with this identity.
    pub incarnation: u16,
    /// The secret that proves to the signalling server that a reloaded page is the same client. It is also the name
    /// under which the browser stores the player's key pair.
    pub token: String,
    /// How the player came to the room.
    pub opening: Opening,
    /// The player's name and colour, and whether it only watches.
    pub profile: Profile,
}

impl Identity {
    /// A new player.
    #[must_use]
    pub fn fresh(opening: Opening, profile: Profile) -> Self {
        Self { incarnation: 0, token: random::token(), opening, profile }
    }

    /// The same player in its next incarnation; `None` if the number would overflow.
    #[must_use]
    pub fn next_incarnation(self) -> Option<Self> {
        Some(Self { incarnation: self.incarnation.checked_add(1)?, ..self })
    }

    /// The configuration of this player's session, with what the tab has stored under `room`.
    #[must_use]
    pub fn config(self, invitation: Invitation, room: RoomId, key: PublicKey) -> Config {
        let Self { incarnation, token, opening, profile } = self;
        Config {
            invitation,
            key,
            incarnation,
            token,
            profile,
            opening,
            saved: load_session(room),
            saved_age: session_age(room),
            seed: random::bits(),
            secret: random::secret(),
        }
    }

    /// Stores the identity for this tab.
    pub fn save(&self, room: RoomId) {
        Memory::Tab.save(&identity_key(room), &self.to_text());
    }

    /// The identity that this tab stored.
    #[must_use]
    pub fn load(room: RoomId) -> Option<Self> {
        Self::from_text(&Memory::Tab.load(&identity_key(room))?)
    }

    /// Serialises the identity as one line. The name comes last, because it can contain spaces.
    fn to_text(&self) -> String {
        let Self { incarnation, token, opening, profile } = self;
        let opening = match opening {
            Opening::Create => "create",
            Opening::Join => "join",
        };
        let colour = u8::from(profile.colour);
        let mut role = String::from(match profile.participation {
            Participation::Player => "play",
            Participation::Spectator => "watch",
            Participation::Display => "show",
        });
        for byte in profile.data.as_bytes() {
            role += &format!(".{byte}");
        }
        format!("{incarnation} {token} {opening} {colour} {role} {}", profile.name)
    }

    /// Parses the result of [`to_text`](Self::to_text). Returns `None` for any other form, which an older version of
    /// the app may have stored.
    fn from_text(text: &str) -> Option<Self> {
        let mut fields = text.splitn(6, ' ');
        let incarnation = fields.next()?.parse().ok()?;
        let token = fields.next()?.into();
        let opening = match fields.next()? {
            "create" => Opening::Create,
            "join" => Opening::Join,
            _ => return None,
        };
        let colour = Colour::from(fields.next()?.parse::<u8>().ok()?);
        let role = match fields.next()? {
            // Versions up to 0.1.14 store two values of the profile's data as words.
            "left" => "play.1.0.0",
            "right" => "play.1.1.0",
            role => role,
        };
        let mut role = role.split('.');
        let participation = match role.next()? {
            "play" => Participation::Player,
            "watch" => Participation::Spectator,
            "show" => Participation::Display,
            _ => return None,
        };
        let data: Option<Vec<u8>> = role.map(|byte| byte.parse().ok()).collect();
        let data = ProfileData::new(&data?)?;
        let name = Name::clean(fields.next()?).ok()?;
        let profile = Profile { name, colour, participation, data };
        Some(Self { incarnation, token, opening, profile })
    }
}

pub(crate) fn identity_key(room: RoomId) -> String {
    format!("seesaw.{room}")
}

pub(crate) fn saved_key(room: RoomId) -> String {
    format!("seesaw.{room}.saved")
}

pub(crate) fn saved_at_key(room: RoomId) -> String {
    format!("seesaw.{room}.saved-at")
}

fn in_use_key(room: RoomId) -> String {
    format!("seesaw.{room}.held")
}

/// Stores what a session needs after a reload.
pub(super) fn save_session(room: RoomId, bytes: &[u8]) {
    Memory::Tab.save_bytes(&saved_key(room), bytes);
    Memory::Tab.save(&saved_at_key(room), &clock::wall_millis().to_string());
}

/// The bytes that [`save_session`] stored.
#[must_use]
fn load_session(room: RoomId) -> Option<Vec<u8>> {
    Memory::Tab.load_bytes(&saved_key(room))
}

/// The time since the last [`save_session`], by the wall clock; zero if nothing was saved or the clock was set back.
#[must_use]
fn session_age(room: RoomId) -> Duration {
    let saved_at = Memory::Tab.load(&saved_at_key(room)).and_then(|text| text.parse().ok());
    Duration::from_millis(clock::wall_millis().saturating_sub(saved_at.unwrap_or(u64::MAX)))
}

/// Removes everything that this tab stored about a room.
pub fn forget(room: RoomId) {
    for key in [identity_key(room), saved_key(room), saved_at_key(room), in_use_key(room)] {
        Memory::Tab.forget(&key);
    }
}

/// Marks this tab's identity as in use. If a page finds the mark when it loads, the tab was duplicated or the previous
/// page crashed.
pub fn hold(room: RoomId) {
    Memory::Tab.save(&in_use_key(room), "");
}

/// Marks this tab's identity as no longer in use. Call this when the page is unloaded.
pub fn release(room: RoomId) {
    Memory::Tab.forget(&in_use_key(room));
}

/// Whether the identity is marked as in use.
#[must_use]
pub fn is_held(room: RoomId) -> bool {
    Memory::Tab.load(&in_use_key(room)).is_some()
}

/// Serialises this tab's player for [`move_in`] in another tab.
fn serialise_player(room: RoomId) -> String {
    // The saved session comes last, because it can contain line breaks.
    let mut text = String::new();
    for key in [identity_key(room), saved_at_key(room), saved_key(room)] {
        text += &Memory::Tab.load(&key).unwrap_or_default();
        text.push('\n');
    }
    text
}

/// Removes the player from this tab, and returns it serialised for [`move_in`] in another tab.
#[must_use]
pub(super) fn move_out(room: RoomId) -> String {
    let text = serialise_player(room);
    forget(room);
    text
}

/// Stores a player that [`move_out`] has serialised in another tab. This tab can then continue as after a reload.
pub(super) fn move_in(room: RoomId, text: &str) {
    let mut rest = text;
    for key in [identity_key(room), saved_at_key(room)] {
        let Some((part, after)) = rest.split_once('\n') else { return };
        Memory::Tab.save(&key, part);
        rest = after;
    }
    Memory::Tab.save(&saved_key(room), rest.strip_suffix('\n').unwrap_or(rest));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identity() -> Identity {
        Identity {
            incarnation: 3,
            token: "0123456789abcdefghjkmnpqrs".into(),
            opening: Opening::Join,
            profile: seesaw_room::profile("Ada of the Arrows", 7).unwrap(),
        }
    }

    #[test]
    fn an_identity_survives_a_round_trip_through_text() {
        let created = Identity { opening: Opening::Create, ..identity() };
        assert_eq!(Identity::from_text(&created.to_text()), Some(created));
        for (participation, data) in [
            (Participation::Player, &[][..]),
            (Participation::Player, &[0, 200]),
            (Participation::Spectator, &[1]),
            (Participation::Display, &[]),
        ] {
            let mut identity = identity();
            identity.profile.participation = participation;
            identity.profile.data = ProfileData::new(data).unwrap();
            assert_eq!(Identity::from_text(&identity.to_text()), Some(identity));
        }
    }

    #[test]
    fn the_words_that_releases_stored_for_a_profiles_data_are_read() {
        for (word, data) in [("left", [1, 0, 0]), ("right", [1, 1, 0])] {
            let profile =
                Identity::from_text(&format!("2 token join 3 {word} Ana")).unwrap().profile;
            assert_eq!(profile.participation, Participation::Player);
            assert_eq!(profile.data.as_bytes(), data);
        }
    }

    #[test]
    fn other_text_is_not_an_identity() {
        let line = identity().to_text();
        for text in [
            "",
            "null",
            "{}",
            &line[2..],
            &line.replace("join", "look"),
            &line.replace(" play", ""),
        ] {
            assert_eq!(Identity::from_text(text), None, "{text:?}");
        }
    }

    #[test]
    fn each_incarnation_has_its_own_number_and_the_last_has_no_successor() {
        assert_eq!(identity().next_incarnation().map(|identity| identity.incarnation), Some(4));
        let last = Identity { incarnation: u16::MAX, ..identity() };
        assert_eq!(last.next_incarnation(), None);
    }
}
