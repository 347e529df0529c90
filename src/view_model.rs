//! Decides what the pages show. It is plain Rust without the browser or Yew, so its tests run natively.
//!
//! The driver publishes a [`GameView`] of the session at most once a frame. The functions here derive
//! from it the values that components display, such as the tilt of a seesaw. They also compare it with the previous
//! view to find its [`Effect`]s, such as an announcement when a round starts.

mod awards;
pub(crate) mod canvas;
mod character;
pub(crate) mod chart;
mod confirmation;
mod connection;
mod cues;
mod duel;
mod early_end;
mod effect;
mod emphasis;
mod facts;
mod fingers;
mod finished_round;
mod frame_schedule;
mod game_view;
mod goal;
mod news;
mod page;
mod pasted;
mod place;
mod player;
mod press_log;
mod progress;
mod race;
mod ranking;
mod recording;
mod rhythm;
mod round;
mod route;
mod scorecard;
mod shortcut;
mod sounds;
mod statistics;
mod text_width;
mod trial;

pub(crate) use awards::{Award, awards};
pub(crate) use character::{Character, Mood, Stroke};
pub(crate) use confirmation::{is_needed_by_others, must_confirm};
pub(crate) use connection::ConnectionQuality;
pub(crate) use cues::{Cue, Cues};
pub(crate) use duel::{Duellist, Seat, Seating, share_screen};
pub(crate) use early_end::follow_up;
pub(crate) use effect::{Company, Effect, Score, Shown};
pub use emphasis::Emphasis;
pub use facts::Best;
pub(crate) use facts::{even_permille, fastest, is_faster_than_hands, most_even, pace_tenths};
pub(crate) use fingers::{Fingers, Moment, Sighting, Stream};
pub(crate) use finished_round::FinishedRound;
pub(crate) use frame_schedule::FrameSchedule;
pub(crate) use game_view::{GameView, Obstacle, Penalty, is_cut_off};
pub(crate) use goal::{Goal, goal};
pub(crate) use news::News;
pub(crate) use page::Page;
pub(crate) use pasted::{Pasted, has_relay_parameter};
pub(crate) use place::{Gap, Place, TieBreak, place_of};
pub(crate) use player::{
    Lack, has_won, keep_rows, lack, lacks_opponent, on_podium, taken_colours, waited_for, winners,
};
pub(crate) use press_log::{PlayedRound, PressLog};
pub(crate) use progress::{Achievement, Progress, heavier_side, paces, recent_after};
pub(crate) use race::Race;
pub(crate) use ranking::{Feat, Row, better_first, feat, ranking, standing};
pub use recording::Recording;
pub(crate) use round::{
    Balance, Time, can_wait, count, is_blind, is_running, is_swapped, look_alike, missing_side,
    next_change, pot_permille, seconds, sums, takes_presses,
};
pub(crate) use route::{
    DUEL_LINK, LAB_LINK, PRACTICE_LINK, Route, bots, challenge_fragment, display_link,
};
pub(crate) use scorecard::{Entry, Scorecard};
pub(crate) use shortcut::{STATISTICS_KEY, Shortcut};
pub(crate) use sounds::Note;
pub(crate) use statistics::{Flow, Statistics, Traffic};
pub(crate) use text_width::text_width;
pub(crate) use trial::{Lesson, Press, Trial};

/// Snapshots and statistics for the tests of other folders.
#[cfg(test)]
pub(crate) mod tests {
    pub(crate) use super::player::tests::snapshot;
    pub(crate) use super::scorecard::tests::scorecard;
    pub(crate) use super::statistics::tests::statistics_at;
}
