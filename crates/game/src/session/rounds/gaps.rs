//! Tracks the players whose last presses may be missing from the scores.
//!
//! An unsealed count may lack presses. It is known to be *complete* if its player has left with a goodbye, or has come
//! back and holds the host's state. Only the host can know that, so it tells its guests.

use alloc::vec::Vec;

use seesaw_protocol::delta::Section;
use seesaw_protocol::extension::{Feature, Notice};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::stage::RoundId;

use super::Context;
use crate::limits;
use crate::state::GameState;
use seesaw_room::Role;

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
    /// Whether this page has added to `complete` by itself, because it took its host for an older one.
    has_guessed: bool,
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
    /// the host's list, unless the host's release sends none.
    pub(super) fn mark_complete(&mut self, context: &Context) -> bool {
        let host = context.role.host_link().and_then(|link| context.peers.get(link));
        // This is `None` if this page has no link to a host.
        let has_older_host = host.map(|host| !host.understands(Feature::CompleteCounts));
        if has_older_host == Some(false) && self.has_guessed {
            // A host's final scores can arrive before the notice that it supports this feature. This guest took the
            // host for an older release in between, so it discards the guesses that it made then.
            self.has_guessed = false;
            self.complete.clear();
        }

        let is_complete = |player| match context.role {
            Role::Host => {
                player == context.me()
                    || context.presence().has_left(player)
                    || context
                        .peers
                        .with_player(player)
                        .is_some_and(|link| context.replication.peer_has_same_state(link))
            }
            // An older host sends no list, so its guest guesses that the counts of connected players are complete.
            Role::Guest(_) => has_older_host == Some(true) && context.presence().contains(player),
            Role::Neither => false,
        };
        let newly_complete: Vec<_> =
            self.incomplete_counts().filter(|&(_, player)| is_complete(player)).collect();
        if newly_complete.is_empty() {
            return false;
        }

        self.complete.retain(|count| self.unsealed.contains(count));
        self.complete.extend(newly_complete);
        if has_older_host == Some(true) {
            self.has_guessed = true;
        }
        true
    }

    /// As a guest: replaces the list of complete counts with the host's.
    pub(super) fn record_complete(&mut self, mut counts: Vec<(RoundId, PlayerId)>) {
        counts.truncate(limits::MEMBERS);
        self.complete = counts;
        self.has_guessed = false;
    }

    /// As the host: the notice that lists the complete counts. `None` if no unsealed count is among them.
    pub(super) fn complete_counts_notice(&self) -> Option<Notice> {
        let is_needed = self.unsealed.iter().any(|count| self.complete.contains(count));
        is_needed.then(|| Notice::CompleteCounts(self.complete.clone()))
    }

    /// The counts that may lack presses.
    pub(super) fn incomplete_counts(&self) -> impl Iterator<Item = (RoundId, PlayerId)> {
        self.unsealed.iter().copied().filter(|count| !self.complete.contains(count))
    }
}
