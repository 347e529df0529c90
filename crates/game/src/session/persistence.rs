//! Saving the session, so that after a reload the same player returns with its counts.

use alloc::vec::Vec;

use protocol::delta::Delta;
use protocol::id::{GameId, PlayerId};
use protocol::time::{GameTime, Instant};
use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::limits;

/// The version of the format in which a session is saved, independent of the protocol version. Raise it when the
/// encoding of [`Saved`] changes, even through a protocol type, and keep [`Saved::decode`] able to read the earlier
/// formats.
pub(super) const FORMAT: u32 = 15;

/// The oldest format. It ends before [`Saved::followed`].
const FIRST_FORMAT: u32 = 14;

/// Whether there is anything to save, and when the session was last saved.
#[derive(Clone, Debug, Default)]
pub(super) struct SaveTimer {
    is_unsaved: bool,
    saved_at: Option<Instant>,
}

impl SaveTimer {
    /// Something changed that a reload must bring back.
    pub(super) fn mark_unsaved(&mut self) {
        self.is_unsaved = true;
    }

    /// Lets the next save come at once, and not after the usual interval.
    pub(super) const fn save_at_once(&mut self) {
        self.saved_at = None;
    }

    /// When the session is to be saved, or `None` if nothing changed.
    pub(super) fn next_save(&self, now: Instant) -> Option<Instant> {
        self.is_unsaved.then(|| self.saved_at.map_or(now, |at| at + limits::SAVE_INTERVAL))
    }

    pub(super) fn record_save(&mut self, now: Instant) {
        self.is_unsaved = false;
        self.saved_at = Some(now);
    }
}

/// What a new session takes over from an earlier page of its player.
pub(super) struct Start {
    pub(super) saved: Option<Saved>,
    /// The game's time, as far as this page can tell before it has met a host.
    pub(super) time: GameTime,
    /// Whether the earlier page saved a session in a format that this one can't read.
    pub(super) has_old_state: bool,
}

impl Start {
    pub(super) fn new(config: &Config) -> Self {
        let (game, player) = (config.invitation.game, config.player());
        let bytes = config.saved.as_deref().unwrap_or_default();
        let saved = Saved::decode(bytes, game, player);
        let time = saved.as_ref().map_or(limits::FIRST_TIME, |it| it.now + config.saved_age);
        Self { saved, time, has_old_state: Saved::is_of_unknown_format(bytes, game, player) }
    }
}

/// A saved session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Saved {
    pub(super) format: u32,
    pub(super) game: GameId,
    pub(super) player: PlayerId,
    /// The game's time when it was saved.
    pub(super) now: GameTime,
    /// The whole replicated state.
    pub(super) state: Delta,
    /// The players who were connected.
    pub(super) presence: Vec<PlayerId>,
    /// The players who have been this player's host.
    pub(super) followed: Vec<PlayerId>,
}

impl Saved {
    pub(super) fn encode(&self) -> Vec<u8> {
        protocol::peer::plain_bytes(self)
    }

    /// Decodes a saved session. Returns `None`, so that the player starts anew, if the bytes belong to another player
    /// or game or can't be read.
    fn decode(bytes: &[u8], game: GameId, player: PlayerId) -> Option<Self> {
        match Self::format(bytes, game, player)? {
            FORMAT => postcard::from_bytes(bytes).ok(),
            // A zero is an empty list.
            FIRST_FORMAT => postcard::from_bytes(&[bytes, &[0]].concat()).ok(),
            _ => None,
        }
    }

    /// Whether these bytes were saved for this player of this game by a page whose format this one can't read.
    fn is_of_unknown_format(bytes: &[u8], game: GameId, player: PlayerId) -> bool {
        Self::format(bytes, game, player).is_some_and(|it| !(FIRST_FORMAT..=FORMAT).contains(&it))
    }

    /// The format of bytes that were saved for this player of this game. All formats begin with the same three
    /// fields.
    fn format(bytes: &[u8], game: GameId, player: PlayerId) -> Option<u32> {
        let (format, of, by) = postcard::from_bytes::<(u32, GameId, PlayerId)>(bytes).ok()?;
        ((of, by) == (game, player)).then_some(format)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_session_is_saved_for_one_player_of_one_game_in_a_known_format() {
        let (game, player) = (GameId::from_random(1), PlayerId::from_random(2));
        let now = GameTime::from_micros(0);
        let saved = |format| Saved {
            format,
            game,
            player,
            now,
            state: Delta::default(),
            presence: Vec::from([player]),
            followed: Vec::from([PlayerId::from_random(4)]),
        };
        let bytes = saved(FORMAT).encode();
        assert_eq!(Saved::decode(&bytes, game, player), Some(saved(FORMAT)));
        assert_eq!(Saved::decode(&bytes, GameId::from_random(3), player), None);
        assert_eq!(Saved::decode(&bytes, game, PlayerId::from_random(3)), None);
        let other = saved(FORMAT + 1).encode();
        assert_eq!(Saved::decode(&other, game, player), None);
        let is_old = |bytes: &[u8], player| Saved::is_of_unknown_format(bytes, game, player);
        assert!(is_old(&other, player) && !is_old(&bytes, player));
        assert!(!is_old(&other, PlayerId::from_random(3)) && !is_old(&[], player));
    }

    /// Ana's page of version 0.1.0 saved it on the podium, after a round against Ben.
    #[test]
    fn a_session_in_format_14_opens_whole() {
        let bytes = include_bytes!("../../tests/released/session-14.bin");
        let (_, game, ana) =
            postcard::from_bytes::<(u32, GameId, PlayerId)>(bytes).expect("its head");
        let saved = Saved::decode(bytes, game, ana).expect("every released format is read");
        let name = |player| saved.state.profiles.iter().find(|(of, _)| *of == player);
        let counts = saved.state.rounds.iter().flat_map(|round| &round.counts);
        let counts = counts.map(|count| {
            let (_, stamped) = name(count.replica.player).expect("each player has a profile");
            (stamped.profile.name.as_str(), count.positive, count.negative)
        });
        let mut counts: Vec<_> = counts.collect();
        counts.sort_unstable();
        assert_eq!(counts, [("Ana", 7, 7), ("Ben", 4, 4)]);
        assert_eq!(saved.state.claim.map(|claim| claim.term.host.player), Some(ana));
        assert_eq!((saved.state.members.len(), saved.presence.len()), (2, 2));
        assert!(saved.followed.is_empty() && !Saved::is_of_unknown_format(bytes, game, ana));
    }

    /// The session of the test above, in which Ben has hosted too.
    #[test]
    fn a_session_in_format_15_opens_whole() {
        let bytes = include_bytes!("../../tests/released/session-15.bin");
        let (_, game, ana) =
            postcard::from_bytes::<(u32, GameId, PlayerId)>(bytes).expect("its head");
        let older = include_bytes!("../../tests/released/session-14.bin");
        let older = Saved::decode(older, game, ana).expect("every released format is read");
        let followed = older.presence.iter().copied().filter(|&it| it != ana).collect();
        let expected = Saved { format: 15, followed, ..older };
        assert_eq!(Saved::decode(bytes, game, ana), Some(expected));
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
