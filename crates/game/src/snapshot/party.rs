//! What follows from a snapshot by the [Party rules](crate::party).

use alloc::vec::Vec;
use core::time::Duration;

use protocol::delta::Team;
use protocol::id::PlayerId;

use super::{Phase, PlayerSnapshot, Snapshot};
use crate::party::{self, Lights, RoundKind, Signal};
use crate::rules::{self, Tally};

/// The players who start a round later than the others, because they lead the match.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LateStart {
    /// The leader, or the players of the leading team.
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
        (self.round < self.settings.rounds() && !is_over)
            .then(|| RoundKind::of(self.settings, self.round + 1))
    }

    /// For how long the round has been played, while presses count.
    #[must_use]
    pub fn since_start(&self) -> Option<Duration> {
        let Phase::Playing { left } = self.phase else { return None };
        Some(self.round_length().saturating_sub(left))
    }

    /// The players who are still waiting for their late start; at a result, those who will start late in the next
    /// round. `None` if there are none, as when the lead is tied.
    #[must_use]
    pub fn late_start(&self) -> Option<LateStart> {
        let round = match self.phase {
            Phase::Countdown { .. } | Phase::Playing { .. } => self.round,
            Phase::Result { last: false, .. } => self.round.saturating_add(1),
            _ => return None,
        };
        let by = party::late_start(self.settings, round);
        let left = by.saturating_sub(self.since_start().unwrap_or_default());
        let players = self.sole_leaders();
        (!left.is_zero() && !players.is_empty()).then_some(LateStart { players, by, left })
    }

    /// The light, while a final is played.
    #[must_use]
    pub fn light(&self) -> Option<Signal> {
        let lights = Lights::of(self.invitation.game, self.settings, self.round_id())?;
        Some(lights.at(self.since_start()?))
    }

    /// The points that each of [`players`](Self::players) gets for the round that is shown, in the same order. During
    /// the round, the points that each would get if it ended now. Works for both the Party and the classic rules.
    #[must_use]
    pub fn shares(&self) -> Vec<u64> {
        let tally = |it: &PlayerSnapshot| Tally { positive: it.positive, negative: it.negative };
        if self.settings.party() {
            let tallies: Vec<Tally> = self.players.iter().map(tally).collect();
            return party::sharing(self.settings)(&tallies, self.pot);
        }
        let winners = rules::outcome_of(self.players.iter().map(|it| (it.id, tally(it)))).winners;
        self.players.iter().map(|it| if winners.contains(&it.id) { self.pot } else { 0 }).collect()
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
        let others = self.players.iter().filter(|it| it.plays && it.id != winner);
        let is_beaten = |it: &PlayerSnapshot| {
            it.points == 0 && it.total_balanced.saturating_add(it.total_balanced / 10) < best
        };
        others.clone().next().is_some() && others.clone().all(is_beaten)
    }

    /// The player who alone leads the match, or the players of the team that does.
    fn sole_leaders(&self) -> Vec<PlayerId> {
        let ids = |leads: &dyn Fn(&PlayerSnapshot) -> bool| -> Vec<PlayerId> {
            self.players.iter().filter(|it| leads(it)).map(|it| it.id).collect()
        };
        if let Some([left, right]) = self.teams.map(|it| it.map(|team| team.match_per_head)) {
            let leading = if left > right { Team::Left } else { Team::Right };
            return ids(&|it| left != right && it.team == Some(leading));
        }
        let most = self.players.iter().map(|it| it.points).max().unwrap_or(0);
        let leaders = ids(&|it| it.points == most && most > 0);
        if leaders.len() == 1 { leaders } else { Vec::new() }
    }
}
