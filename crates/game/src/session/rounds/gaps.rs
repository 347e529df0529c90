//! Tracks the players whose last presses may be missing from the scores.
//!
//! An unsealed count may lack presses. It is known to be *complete* if its player has left with a goodbye, or has come
//! back and holds the host's state. Only the host can know that, so it tells its guests.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;

use super::Context;
use crate::delta::Section;
use crate::limits;
use crate::message::Message;
use crate::stage::RoundId;
use crate::state::GameState;

/// The unsealed counts of a match.
#[derive(Clone, Debug, Default)]
pub(super) struct Gaps {
    /// The last round whose end this page has seen, and its roster, which the stage of a result no longer holds.
    roster: Option<(RoundId, Vec<PlayerId>)>,
    /// The counts without a seal. Only a player's latest round is listed, because a player who plays a round has
    /// delivered its presses of earlier rounds.
    unsealed: Vec<(RoundId, PlayerId)>,
    /// The unsealed counts that are known to lack no presses.
    complete: Vec<(RoundId, PlayerId)>,
}

impl Gaps {
    /// Remembers the roster of a round that has ended. This is called repeatedly, so it copies only a changed roster.
    pub(super) fn record_roster(&mut self, round: RoundId, roster: &[PlayerId]) {
        let is_known = self.roster.as_ref().is_some_and(|(roster_round, known_roster)| {
            *roster_round == round && known_roster.as_slice() == roster
        });
        if !is_known {
            self.roster = Some((round, roster.to_vec()));
        }
    }

    /// Whether this page knows who has played a round. A newcomer gets the stage of a result before the commitments.
    pub(super) fn knows_players(&self, round: RoundId, state: &GameState) -> bool {
        let has_roster = self.roster.as_ref().is_some_and(|(known, _)| *known == round);
        has_roster || !state.section(Section::Commitments(round)).commitments.is_empty()
    }

    /// The members who have played a round: those in its roster, if that is remembered, and those with a commitment.
    pub(super) fn players(&self, round: RoundId, state: &GameState) -> Vec<PlayerId> {
        let roster = self.roster.as_ref().filter(|(roster_round, _)| *roster_round == round);
        let committed = state.section(Section::Commitments(round)).commitments;
        let mut players = state.members();
        players.retain(|player| {
            roster.is_some_and(|(_, roster)| roster.contains(player))
                || committed.iter().any(|(_, replica)| replica.player == *player)
        });
        players
    }

    /// Rebuilds the list of unsealed counts from these rounds, which must be in ascending order.
    pub(super) fn rebuild_unsealed(
        &mut self,
        rounds: impl Iterator<Item = RoundId>,
        state: &GameState,
    ) {
        self.unsealed.clear();
        for round in rounds {
            for player in self.players(round, state) {
                // A player who plays this round has delivered all its presses of earlier rounds.
                self.unsealed.retain(|&(_, other)| other != player);
                if !state.is_sealed(round, player) {
                    self.unsealed.push((round, player));
                }
            }
        }
    }

    /// Marks the unsealed counts that lack no presses, and returns whether it found any new ones. A host knows that of
    /// its own count, and of the players who have said goodbye or hold the same state as the host. A guest waits for
    /// the host's list.
    pub(super) fn mark_complete(&mut self, context: &Context) -> bool {
        if !context.role.is_host() {
            return false;
        }

        let is_complete = |player| {
            player == context.me()
                || context.presence().has_left(player)
                || context
                    .peers
                    .with_player(player)
                    .is_some_and(|link| context.replication.peer_has_same_state(link))
        };
        let newly_complete: Vec<_> =
            self.incomplete_counts().filter(|&(_, player)| is_complete(player)).collect();
        if newly_complete.is_empty() {
            return false;
        }

        self.complete.retain(|count| self.unsealed.contains(count));
        self.complete.extend(newly_complete);
        true
    }

    /// As a guest: replaces the list of complete counts with the host's.
    pub(super) fn record_complete(&mut self, mut counts: Vec<(RoundId, PlayerId)>) {
        counts.truncate(limits::MEMBERS);
        self.complete = counts;
    }

    /// The unsealed counts that are known to lack no presses.
    pub(super) fn complete_counts(&self) -> &[(RoundId, PlayerId)] {
        &self.complete
    }

    /// As the host: the message that lists the complete counts. `None` if no unsealed count is among them.
    pub(super) fn complete_counts_message(&self) -> Option<Message> {
        let is_needed = self.unsealed.iter().any(|count| self.complete.contains(count));
        is_needed.then(|| Message::CompleteCounts(self.complete.clone()))
    }

    /// The counts that may lack presses.
    pub(super) fn incomplete_counts(&self) -> impl Iterator<Item = (RoundId, PlayerId)> {
        self.unsealed.iter().copied().filter(|count| !self.complete.contains(count))
    }
}
