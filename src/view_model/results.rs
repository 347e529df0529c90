//! What a player sees after a round, and at the end of a match.

pub(super) mod awards;
pub(crate) mod chart;
pub(super) mod early_end;
pub(super) mod facts;
pub(super) mod finished_round;
pub(super) mod goal;
pub(super) mod progress;
pub(super) mod ranking;
pub(super) mod scorecard;
