//! Decides what the pages show. It is plain Rust without the browser or Yew, so its tests run natively.
//!
//! The driver publishes a [`GameView`] of the session at most once a frame. The functions here derive
//! from it the values that components display, such as the tilt of a seesaw. They also compare it with the previous
//! view to find its [`Effect`]s, such as an announcement when a round starts.
//!
//! The folders follow what a player sees: [`lobby`], [`round`], [`results`], and what is [`shared`] by all pages. The
//! files beside them follow a game from one page to the next.

mod confirmation;
mod cues;
mod effect;
mod game_view;
mod lobby;
mod redundant_toasts;
mod results;
mod round;
mod shared;

pub(crate) use confirmation::{is_needed_by_others, must_confirm};
pub(crate) use cues::{Cue, Cues};
pub(crate) use effect::{Effect, GameMode, Score, Shown};
pub(crate) use game_view::{GameView, Obstacle, Penalty, is_cut_off};
pub(crate) use lobby::first_presses::{FirstPresses, Lesson, Press};
pub(crate) use lobby::pasted::{Pasted, has_relay_parameter};
pub(crate) use lobby::public_servers::{PublicServers, SERVE_COMMAND, ServerChoice, SiteServer};
pub(crate) use lobby::reach::Reach;
pub(crate) use lobby::route::{
    DUEL_LINK, LAB_LINK, PRACTICE_LINK, Route, bots, challenge_fragment, display_link,
};
pub(crate) use lobby::typed_name::shortened_name;
pub(crate) use lobby::who_enters::{Arrival, Choice, Decision, Player, Status, Typed, who_enters};
pub(crate) use redundant_toasts::is_redundant;
pub(crate) use results::awards::{Award, Deed, awards};
pub(crate) use results::chart;
pub(crate) use results::early_end::skips_podium;
pub(crate) use results::facts::Best;
pub(crate) use results::facts::{
    even_permille, fastest, is_faster_than_hands, most_even, pace_tenths,
};
pub(crate) use results::finished_round::FinishedRound;
pub(crate) use results::goal::{Goal, goal};
pub(crate) use results::progress::{Achievement, Progress, heavier_side, paces, recent_after};
pub(crate) use results::ranking::{
    Feat, Row, better_first, feat, omitted_on_display, ranking, rows_of_scorecard, standing,
};
pub(crate) use results::scorecard::{Entry, Scorecard};
pub(crate) use round::canvas;
pub(crate) use round::duel::{Duellist, Seat, Seating, adapt_for_shared_screen};
pub(crate) use round::fingers::{FingerEvent, Fingers, Stream, TouchPhase};
pub(crate) use round::frame_schedule::FrameSchedule;
pub(crate) use round::metronome::upcoming_ticks;
pub(crate) use round::news::News;
pub(crate) use round::numbers::{
    Balance, Time, arrow, count, has_beat, is_blind, is_running, look_alike, missing_side,
    next_change, pot_permille, seconds, sums,
};
pub(crate) use round::press_log::{PlayedRound, PressLog};
pub(crate) use round::race::Race;
pub(crate) use round::recording::Recording;
pub(crate) use round::running_rule::{RunningRule, UnderArrow};
pub(crate) use round::sounds::Note;
pub(crate) use shared::character::{Character, Mood, Stroke};
pub(crate) use shared::connection::ConnectionQuality;
pub(crate) use shared::contact::Contact;
pub(crate) use shared::page::Page;
pub(crate) use shared::place::{Gap, Place, TieBreak, earned_place, place_of};
pub(crate) use shared::player::{
    Lack, can_start_match, has_won, is_draw, is_reconnecting_on_podium, keep_row_order, lack,
    lacks_opponent, on_podium, taken_colours, waited_for, winners,
};
pub(crate) use shared::shortcut::{STATISTICS_KEY, Shortcut};
pub(crate) use shared::statistics::{Flow, Statistics, Traffic};
pub(crate) use shared::text_width::text_width;
pub(crate) use shared::waiting::{guests, is_between_matches, waiting_guests};
pub(crate) use shared::wakefulness::Wakefulness;

/// Snapshots and statistics for the tests of other folders.
#[cfg(test)]
pub(crate) mod tests {
    pub(crate) use super::results::scorecard::tests::podium_after;
    pub(crate) use super::shared::player::tests::snapshot;
    pub(crate) use super::shared::statistics::tests::statistics_at;
}
