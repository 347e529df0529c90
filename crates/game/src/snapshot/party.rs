//! What follows from a snapshot by the [Party rules](crate::party).

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::profile::Participation;

use super::{Phase, PlayerSnapshot, Snapshot};
use crate::party::{self, RoundKind};

/// The players who start a round later than the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LateStart {
    /// The fastest player so far, or the players of the leading team.
    pub players: Vec<PlayerId>,
    /// How much later they start.
    pub by: Duration,
    /// How much of that is left. It is all of it until the round starts.
    pub left: Duration,
}

impl Snapshot {
    /// The kind of the round that is played or shown.
    #[must_use]
    pub const fn round_kind(&self) -> RoundKind {
        RoundKind::of(self.settings, self.round)
    }

    /// The kind of the round after the one that is played or shown, and in the lobby that of the first. `None` if
    /// the match has no further round.
    #[must_use]
    pub fn next_round_kind(&self) -> Option<RoundKind> {
        let is_over = matches!(self.phase, Phase::Podium { .. });
        let has_next_round = self.round < self.settings.rounds() && !is_over;
        has_next_round.then(|| RoundKind::of(self.settings, self.round + 1))
    }

    /// For how long the round has been played, while presses count.
    #[must_use]
    pub fn since_start(&self) -> Option<Duration> {
        let Phase::Playing { left } = self.phase else { return None };
        Some(self.round_length().saturating_sub(left))
    }

    /// The players who are still waiting for their late start; at a result, those who will start late in the next
    /// round. `None` if there are none, as after a tie.
    #[must_use]
    pub fn late_start(&self) -> Option<LateStart> {
        let (round, rule) = match self.phase {
            Phase::Countdown { .. } | Phase::Playing { .. } => (self.round, self.rule()),
            Phase::Result { last: false, .. } => (self.round.saturating_add(1), self.next_rule()),
            _ => return None,
        };
        let by = party::late_start(self.settings, round, rule);
        let left = by.saturating_sub(self.since_start().unwrap_or_default());
        if left.is_zero() {
            return None;
        }

        let in_round = self.players_of_late_start();
        let mut players = in_round.clone();
        players.retain(|&id| self.result.starts_late(id, in_round.iter().copied()));
        // Nobody sees a player wait who has left since the round was called.
        players.retain(|&id| id == self.me || self.player(id).is_some_and(|it| it.connected));
        if players.is_empty() {
            return None;
        }
        Some(LateStart { players, by, left })
    }

    /// Whether the match is over and was one-sided: one player took all the points, and scored a tenth more than
    /// anybody else. Between teams, one of them scored a quarter more.
    #[must_use]
    pub fn was_one_sided(&self) -> bool {
        let Phase::Podium { winners } = &self.phase else { return false };
        if let Some(teams) = self.teams {
            let [left, right] = teams.map(|team| team.match_per_head);
            return left != right && left.abs_diff(right) >= left.min(right) / 4;
        }

        let &[winner] = winners.as_slice() else { return false };
        let best = self.player(winner).map_or(0, |winner| winner.total_balanced);
        let mut others = self.players.iter().filter(|player| player.plays && player.id != winner);
        let is_beaten = |player: &PlayerSnapshot| {
            player.points == 0
                && player.total_balanced.saturating_add(player.total_balanced / 10) < best
        };
        let has_opponent = others.clone().next().is_some();
        has_opponent && others.all(is_beaten)
    }

    /// The players of the running round, or at a result those who would play the next one.
    fn players_of_late_start(&self) -> Vec<PlayerId> {
        let is_in_round = |player: &&PlayerSnapshot| match self.phase {
            Phase::Result { .. } => {
                player.connected && player.participation == Participation::Player
            }
            _ => player.plays,
        };
        self.players.iter().filter(is_in_round).map(|player| player.id).collect()
    }
}
