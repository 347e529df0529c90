//! What a player sees and hears while a round runs.

pub(crate) mod canvas;
pub(super) mod duel;
pub(super) mod fingers;
pub(super) mod frame_schedule;
pub(super) mod highlights;
pub(super) mod metronome;
pub(super) mod news;
pub(super) mod numbers;
pub(super) mod press_log;
pub(super) mod race;
pub(super) mod recording;
pub(super) mod rhythm;
pub(super) mod running_rule;
pub(super) mod sounds;
