//! The owner of who is *away*: the players who have lost their connection without choosing to leave. Pages show them
//! while the group waits for a match. No start, vote, team or score depends on this list.
//!
//! Only the host can tell a loss from a goodbye, so it reports the list to its guests. A guest who takes over keeps the
//! last report. `docs/PROTOCOL.md` says which messages carry it.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::time::Instant;
use seesaw_room::View;

use crate::limits;
use crate::message::Report;
use crate::stage::{RoundId, Stage};
use crate::state::GameState;

/// The players who are away.
#[derive(Clone, Debug, Default)]
pub(super) struct Attendance {
    /// At most [`PLAYERS`], oldest first, and each player once.
    marks: Vec<Mark>,
    /// As the host: the player who has just become a member, and is about to be recorded as present.
    newcomer: Option<PlayerId>,
}

#[derive(Clone, Copy, Debug)]
struct Mark {
    player: PlayerId,
    /// The mark ends when this lobby's match begins.
    lobby: RoundId,
    expires_at: Instant,
}

impl Attendance {
    /// Marks a player as away. If the list is full, the oldest mark is dropped.
    pub(super) fn mark(&mut self, player: PlayerId, state: &GameState, now: Instant) {
        let Some(lobby) = next_lobby(state) else { return };
        self.marks.retain(|mark| mark.player != player);
        if self.marks.len() == PLAYERS {
            self.marks.remove(0);
        }
        self.marks.push(Mark { player, lobby, expires_at: now + limits::AWAY_TIME });
    }

    /// As the host: records that a player has joined the game for the first time.
    pub(super) const fn record_newcomer(&mut self, player: PlayerId) {
        self.newcomer = Some(player);
    }

    /// As the host: marks those who have left without a goodbye, and unmarks those who have come.
    pub(super) fn record_presence(
        &mut self,
        came: &[PlayerId],
        left: &[PlayerId],
        state: &GameState,
        room: &View<'_>,
    ) {
        self.marks.retain(|mark| !came.contains(&mark.player));
        if let Some(newcomer) = self.newcomer.take() {
            // A person who returns in another browser has a new id, and is recognised by the name. A member who
            // returns is somebody else, even with the same name.
            let name = |player| state.profile(player).map(|profile| &profile.name);
            self.marks.retain(|mark| name(mark.player) != name(newcomer));
        }
        for &player in left {
            if !room.presence().has_left(player) {
                self.mark(player, state, room.now);
            }
        }
    }

    /// As a guest: replaces the marks with the list in the host's presence report.
    pub(super) fn receive_report(&mut self, report: &Report, now: Instant) {
        let Some((lobby, ref players)) = report.away else {
            self.marks.clear();
            return;
        };
        let mark = |&player: &PlayerId| {
            let known = self.marks.iter().find(|mark| mark.player == player && mark.lobby == lobby);
            known.copied().unwrap_or(Mark { player, lobby, expires_at: now + limits::AWAY_TIME })
        };
        self.marks = players.iter().take(PLAYERS).map(mark).collect();
    }

    /// Whether a player has a mark in this lobby that has not expired.
    pub(super) fn is_marked(&self, player: PlayerId, lobby: RoundId, now: Instant) -> bool {
        let is_valid = |mark: &Mark| mark.lobby == lobby && now < mark.expires_at;
        self.marks.iter().any(|mark| mark.player == player && is_valid(mark))
    }
}

/// The lobby of the next match to begin. A lobby is round 0 of its match.
pub(super) fn next_lobby(state: &GameState) -> Option<RoundId> {
    let record = state.stage()?;
    if record.stage == Stage::Lobby {
        return Some(record.round);
    }
    Some(RoundId { match_no: record.round.match_no.saturating_add(1), round_no: 0 })
}
