//! What follows from a snapshot by the [twists](crate::twist).

use super::{Phase, Snapshot};
use crate::party;
use crate::result::RoundResult;
use crate::settings::Twist;
use crate::stage::RoundId;
use crate::twist::{Rule, Signal};

impl Snapshot {
    /// The rule of the round that is played or shown, if that round is twisted.
    #[must_use]
    pub fn rule(&self) -> Option<Rule> {
        Rule::of(self.invitation.room, self.settings, self.round_id())
    }

    /// The twist that decides which presses count in a round of this match, if there is one.
    #[must_use]
    pub fn twist_of(&self, round_no: u8) -> Option<Twist> {
        let round = RoundId { round_no, ..self.round_id() };
        Rule::of(self.invitation.room, self.settings, round).map(Rule::twist)
    }

    /// At a result, the rule of the next round, if there is one and it is twisted.
    #[must_use]
    pub fn next_rule(&self) -> Option<Rule> {
        let Phase::Result { last: false, .. } = self.phase else { return None };
        let next = RoundId { round_no: self.round.saturating_add(1), ..self.round_id() };
        Rule::of(self.invitation.room, self.settings, next)
    }

    /// The earlier round whose pot the shown round is played for, or doubles in a final. `None` if the round is played
    /// for its own pot, because it has no twist or because its own pot is as large.
    #[must_use]
    pub fn earlier_pot(&self) -> Option<&RoundResult> {
        if !party::takes_largest_pot(self.settings, self.round) {
            return None;
        }
        let weight = self.round_kind().weight();
        let mut earlier = self.result.rounds.iter().filter(|it| it.id.round_no < self.round);
        let round = earlier.find(|it| it.outcome.pot == self.pot / weight)?;
        let positive: u64 = self.players.iter().map(|player| player.positive).sum();
        let negative: u64 = self.players.iter().map(|player| player.negative).sum();
        (round.outcome.pot > positive.min(negative)).then_some(round)
    }

    /// The signal, while a twisted round is played.
    #[must_use]
    pub fn signal(&self) -> Option<Signal> {
        Some(self.rule()?.signal(self.since_start()?))
    }
}
