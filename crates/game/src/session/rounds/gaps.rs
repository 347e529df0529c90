//! Whose last presses the scores lack.
//!
//! A count without a seal is *open*. It is complete all the same if its player has left with a goodbye, or has come
//! back and holds the host's state. Only the host can tell that, so it tells its guests.

use alloc::vec::Vec;

use protocol::delta::Section;
use protocol::extension::{Feature, Notice};
use protocol::id::PlayerId;
use protocol::stage::RoundId;

use super::Context;
use crate::limits;
use crate::state::GameState;
use room::Role;

/// The open counts of a match.
#[derive(Clone, Debug, Default)]
pub(super) struct Gaps {
    /// The last round whose end this page has seen, and its roster, which the stage of a result no longer holds.
    roster: Option<(RoundId, Vec<PlayerId>)>,
    /// Only a player's latest round is here. By then it has brought what it had of earlier ones.
    open: Vec<(RoundId, PlayerId)>,
    complete: Vec<(RoundId, PlayerId)>,
    /// Whether this page has added to `complete` by itself, because it took its host for an older one.
    has_guessed: bool,
}

impl Gaps {
    pub(super) fn record_roster(&mut self, round: RoundId, roster: &[PlayerId]) {
        if self.roster.as_ref().is_none_or(|(of, held)| (*of, held.as_slice()) != (round, roster)) {
            self.roster = Some((round, roster.to_vec()));
        }
    }

    /// The members who have played a round.
    pub(super) fn players(&self, round: RoundId, state: &GameState) -> Vec<PlayerId> {
        let roster = self.roster.as_ref().filter(|(of, _)| *of == round);
        let committed = state.section(Section::Commitments(round)).commitments;
        let mut players = state.members();
        players.retain(|player| {
            roster.is_some_and(|(_, roster)| roster.contains(player))
                || committed.iter().any(|(_, replica)| replica.player == *player)
        });
        players
    }

    /// Finds the open counts of these rounds, which are in order.
    pub(super) fn find_open(&mut self, rounds: impl Iterator<Item = RoundId>, state: &GameState) {
        self.open.clear();
        for round in rounds {
            for player in self.players(round, state) {
                self.open.retain(|&(_, other)| other != player);
                self.open.extend((!state.is_sealed(round, player)).then_some((round, player)));
            }
        }
    }

    /// Marks the counts that this page knows to be complete. Returns whether that changed anything.
    pub(super) fn mark_complete(&mut self, context: &Context) -> bool {
        let host = context.role.host_link().and_then(|link| context.peers.get(link));
        let has_older_host = host.map(|host| !host.understands(Feature::CompleteCounts));
        // A host announces its features after its final scores, so it may only have seemed older.
        if has_older_host == Some(false) && core::mem::take(&mut self.has_guessed) {
            self.complete.clear();
        }
        let is_complete = |player| match context.role {
            Role::Host => {
                player == context.me()
                    || context.presence().has_left(player)
                    || context
                        .peers
                        .with_player(player)
                        .is_some_and(|it| context.replication.is_equal_to(it))
            }
            // An older host says nothing, so its guest takes those for complete who are connected.
            Role::Guest(_) => has_older_host == Some(true) && context.presence().contains(player),
            Role::Neither => false,
        };
        let found: Vec<_> = self.missing().filter(|&(_, player)| is_complete(player)).collect();
        if found.is_empty() {
            return false;
        }
        self.complete.retain(|count| self.open.contains(count));
        self.complete.extend(found);
        self.has_guessed |= has_older_host == Some(true);
        true
    }

    /// As a guest: takes the host's list of complete counts.
    pub(super) fn record_complete(&mut self, mut counts: Vec<(RoundId, PlayerId)>) {
        counts.truncate(limits::MEMBERS);
        self.complete = counts;
        self.has_guessed = false;
    }

    /// As the host: that list, if it has an open count.
    pub(super) fn notice(&self) -> Option<Notice> {
        self.open
            .iter()
            .any(|count| self.complete.contains(count))
            .then(|| Notice::CompleteCounts(self.complete.clone()))
    }

    /// The counts that may lack presses.
    pub(super) fn missing(&self) -> impl Iterator<Item = (RoundId, PlayerId)> {
        self.open.iter().copied().filter(|count| !self.complete.contains(count))
    }
}
