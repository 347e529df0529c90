//! Saving the session, so that after a reload the same player returns with its state.

mod format_15;
mod format_16;

use alloc::vec::Vec;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::time::{Instant, RoomTime};
use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::limits;

/// The version of the format in which a session is saved, independent of the protocol version. Raise it when the
/// encoding of [`Saved`] changes, even through a protocol type, and keep [`Saved::decode`] able to read the earlier
/// formats.
pub(crate) const FORMAT: u32 = 18;

/// The oldest format.
const FIRST_FORMAT: u32 = 14;

/// Whether there is anything to save, and when the session was last saved.
#[derive(Clone, Debug, Default)]
pub(crate) struct SaveTimer {
    is_unsaved: bool,
    saved_at: Option<Instant>,
}

impl SaveTimer {
    /// Records a change that must be saved in order to survive a reload.
    pub(crate) fn mark_unsaved(&mut self) {
        self.is_unsaved = true;
    }

    /// Lets the next save come at once, and not after the usual interval.
    pub(crate) const fn save_at_once(&mut self) {
        self.saved_at = None;
    }

    /// When the session is to be saved, or `None` if nothing changed.
    pub(crate) fn next_save(&self, now: Instant) -> Option<Instant> {
        if !self.is_unsaved {
            return None;
        }
        Some(self.saved_at.map_or(now, |at| at + limits::SAVE_INTERVAL))
    }

    pub(crate) fn record_save(&mut self, now: Instant) {
        self.is_unsaved = false;
        self.saved_at = Some(now);
    }
}

/// What a new session restores from an earlier page load of its player.
pub(crate) struct Start {
    pub(crate) saved: Option<Saved>,
    /// The room's time, as far as this page can tell before it has met a host.
    pub(crate) time: RoomTime,
    /// Whether the earlier page saved a session in a format that this one can't read.
    pub(crate) has_old_state: bool,
}

impl Start {
    /// Decodes the saved session in `config`, if it belongs to this player and room. The room's clock resumes from the
    /// time of the save, plus the time that has passed since.
    pub(crate) fn new(config: &Config) -> Self {
        let room = config.invitation.room;
        let player = config.player();
        let bytes = config.saved.as_deref().unwrap_or_default();
        let saved = Saved::decode(bytes, room, player);
        let time = saved.as_ref().map_or(limits::FIRST_TIME, |saved| saved.now + config.saved_age);
        Self { saved, time, has_old_state: Saved::is_of_unknown_format(bytes, room, player) }
    }
}

/// A saved session: the bytes of [`Command::Save`](crate::Command::Save).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Saved {
    /// The version of the format.
    pub format: u32,
    /// The room.
    pub room: RoomId,
    /// The player whose session it was.
    pub player: PlayerId,
    /// The room's time when the session was saved.
    pub now: RoomTime,
    /// The whole state of the room.
    pub state: RoomDelta,
    /// The players who were connected.
    pub presence: Vec<PlayerId>,
    /// The players who have been this player's host.
    pub followed: Vec<PlayerId>,
    /// Those of the `followed` players who have since been this player's guests.
    pub rejoined: Vec<PlayerId>,
    /// The bytes of the application. They follow the other fields, without a length.
    #[serde(skip)]
    pub data: Vec<u8>,
}

impl Saved {
    pub(crate) fn encode(&self) -> Vec<u8> {
        let mut bytes = seesaw_protocol::peer::plain_bytes(self);
        bytes.extend_from_slice(&self.data);
        bytes
    }

    /// Decodes a saved session. Returns `None`, so that the player starts again, if the bytes belong to another player
    /// or room or can't be read.
    #[must_use]
    pub fn decode(bytes: &[u8], room: RoomId, player: PlayerId) -> Option<Self> {
        match Self::format_version(bytes, room, player)? {
            // These formats differ only in the meaning of an application's bytes.
            17 | FORMAT => {
                let (saved, data) = postcard::take_from_bytes(bytes).ok()?;
                Some(Self { data: data.to_vec(), ..saved })
            }
            16 => format_16::decode(bytes),
            _ => format_15::decode_without_entries(bytes),
        }
    }

    /// The room and the player of a saved session in any format.
    pub(crate) fn room_and_player(bytes: &[u8]) -> Option<(RoomId, PlayerId)> {
        let (_, room, player) = postcard::from_bytes::<(u32, RoomId, PlayerId)>(bytes).ok()?;
        Some((room, player))
    }

    /// Whether these bytes were saved for this player of this room by a page whose format this one can't read.
    fn is_of_unknown_format(bytes: &[u8], room: RoomId, player: PlayerId) -> bool {
        Self::format_version(bytes, room, player)
            .is_some_and(|format| !(FIRST_FORMAT..=FORMAT).contains(&format))
    }

    /// The format of bytes that were saved for this player of this room. All formats begin with the same three
    /// fields.
    fn format_version(bytes: &[u8], room: RoomId, player: PlayerId) -> Option<u32> {
        let (format, saved_room, saved_player) =
            postcard::from_bytes::<(u32, RoomId, PlayerId)>(bytes).ok()?;
        if saved_room != room || saved_player != player {
            return None;
        }
        Some(format)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_session_is_saved_for_one_player_of_one_room_in_a_known_format() {
        let room = RoomId::from_random(1);
        let player = PlayerId::from_random(2);
        let now = RoomTime::from_micros(0);
        let saved = |format| Saved {
            format,
            room,
            player,
            now,
            state: RoomDelta::default(),
            presence: Vec::from([player]),
            followed: Vec::from([PlayerId::from_random(4)]),
            rejoined: Vec::from([PlayerId::from_random(4)]),
            data: Vec::from([1, 2, 3]),
        };

        let bytes = saved(FORMAT).encode();
        assert_eq!(Saved::decode(&bytes, room, player), Some(saved(FORMAT)));
        assert_eq!(Saved::decode(&bytes, RoomId::from_random(3), player), None);
        assert_eq!(Saved::decode(&bytes, room, PlayerId::from_random(3)), None);

        let other = saved(FORMAT + 1).encode();
        assert_eq!(Saved::decode(&other, room, player), None);

        let is_old = |bytes: &[u8], player| Saved::is_of_unknown_format(bytes, room, player);
        assert!(is_old(&other, player));
        assert!(!is_old(&bytes, player));
        assert!(!is_old(&other, PlayerId::from_random(3)));
        assert!(!is_old(&[], player));
    }

    #[test]
    fn a_session_is_saved_once_an_interval_if_anything_changed() {
        let now = Instant::from_micros(0);
        let mut persistence = SaveTimer::default();
        assert_eq!(persistence.next_save(now), None);
        persistence.mark_unsaved();
        assert_eq!(persistence.next_save(now), Some(now));
        persistence.record_save(now);
        assert_eq!(persistence.next_save(now), None);
        persistence.mark_unsaved();
        assert_eq!(persistence.next_save(now), Some(now + limits::SAVE_INTERVAL));
    }
}
