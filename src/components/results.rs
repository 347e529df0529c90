//! The components of a round's result, and of the podium.

pub(super) mod chart;
pub(super) mod confetti;
pub(super) mod facts;
pub(super) mod line_up;
pub(super) mod progress;
pub(super) mod scorecard;
pub(super) mod standings;
pub(super) mod steps;
pub(super) mod story;
