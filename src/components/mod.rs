//! The parts that pages are made of. They know Yew, the view model and the texts, and touch no
//! network, storage or clock.
//!
//! Most are plain functions, because each type of component adds 2 kB to the compressed app. Only
//! the parts that would otherwise be drawn sixty times a second are components: one whose properties
//! are unchanged is not drawn again.

mod button;
mod chart;
mod choices;
mod confetti;
mod dialog;
mod element;
mod facts;
mod frame;
mod icon;
mod keycaps;
mod live_region;
mod mark;
mod markup;
mod name_form;
mod paddles;
mod practice_bar;
mod preferences;
mod qr_code;
mod reactions;
mod relayed;
mod score_row;
mod seesaw;
mod settings;
mod share;
mod standings;
mod statistics;
mod steps;
mod timer;
mod toasts;
mod update_notice;
mod world;

pub(crate) use button::{button, control_button};
pub(crate) use chart::chart;
pub(crate) use choices::{choices, control_check};
pub(crate) use confetti::confetti;
pub(crate) use dialog::dialog;
pub(crate) use element::{element, heading, nodes, status, text_in, with_role};
pub(crate) use facts::{awards, facts};
pub(crate) use frame::frame;
pub(crate) use icon::signal;
pub(crate) use keycaps::keycaps;
pub(crate) use live_region::{focus_warning, live_region, offline_notice};
pub(crate) use mark::mark;
pub(crate) use name_form::name_form;
pub(crate) use paddles::paddles;
pub(crate) use practice_bar::{practice_bar, practice_link};
pub(crate) use preferences::{Preference, preferences, sound_switch};
pub(crate) use qr_code::qr_code;
pub(crate) use reactions::{floating, picture_of, reaction_bar, reaction_switch};
pub(crate) use relayed::{relay_tag, with_relayed};
pub(crate) use score_row::ScoreRow;
pub(crate) use seesaw::seesaw;
pub(crate) use settings::{other_rules_to_try, settings_form};
pub use share::SharedLink;
pub(crate) use share::{CHALLENGE_FIELD, LINK_FIELD, share, share_challenge, share_result};
pub(crate) use standings::{Column, columns_of_result, standings};
pub(crate) use statistics::{STATISTICS_FIELD, statistics};
pub(crate) use steps::steps;
pub(crate) use timer::timer;
pub(crate) use toasts::{Toast, toasts};
pub(crate) use update_notice::update_notice;
pub(crate) use world::{world, world_and_you};
