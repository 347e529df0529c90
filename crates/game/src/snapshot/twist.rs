//! What follows from a snapshot by the [twists](crate::twist).

use super::{Phase, Snapshot};
use crate::stage::RoundId;
use crate::twist::{Rule, Signal};

impl Snapshot {
    /// The rule of the round that is played or shown, if that round is twisted.
    #[must_use]
    pub fn rule(&self) -> Option<Rule> {
        Rule::of(self.invitation.room, self.settings, self.round_id())
    }

    /// At a result, the rule of the next round, if there is one and it is twisted.
    #[must_use]
    pub fn next_rule(&self) -> Option<Rule> {
        let Phase::Result { last: false, .. } = self.phase else { return None };
        let next = RoundId { round_no: self.round.saturating_add(1), ..self.round_id() };
        Rule::of(self.invitation.room, self.settings, next)
    }

    /// The signal, while a twisted round is played.
    #[must_use]
    pub fn signal(&self) -> Option<Signal> {
        Some(self.rule()?.signal(self.since_start()?))
    }
}
