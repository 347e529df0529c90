//! The parts that pages are made of. They know Yew, the view model and the texts, and touch no
//! network, storage or clock.
//!
//! Most are plain functions. A part is a component if it has a state, or if it would otherwise be drawn sixty times a
//! second: one whose properties are unchanged is not drawn again.

mod button;
mod chart;
mod choices;
mod code_forms;
mod confetti;
mod crowd;
mod element;
mod facts;
mod frame;
pub(crate) mod icon;
mod keycaps;
mod live_region;
mod mark;
mod markup;
mod movement;
mod name_form;
mod paddles;
mod pot;
mod preferences;
mod qr_code;
mod questions;
mod race;
mod reactions;
mod room;
mod seesaw;
mod settings;
mod share;
mod sheet;
mod stage;
mod standings;
mod statistics;
mod steps;
mod story;
mod timer;
mod toasts;
mod update_notice;
mod world;

pub(crate) use button::{button, control_button};
pub(crate) use chart::chart;
pub(crate) use choices::control_check;
pub(crate) use code_forms::{DisplayForm, StartForm};
pub(crate) use confetti::confetti;
pub(crate) use crowd::crowd;
pub(crate) use element::{heading, status};
pub(crate) use facts::{awards, facts};
pub(crate) use frame::frame;
pub(crate) use keycaps::keycaps;
pub(crate) use live_region::{focus_warning, live_region, offline_notice};
pub(crate) use mark::character;
pub(crate) use name_form::NameForm;
pub(crate) use paddles::{Paddles, paddles};
pub(crate) use pot::{Pot, pouring};
pub(crate) use preferences::{Preference, Switches, menu, sound_offer, sound_switch};
pub(crate) use qr_code::qr_code;
pub(crate) use questions::{knock, leaving};
pub(crate) use reactions::{picture_of, reaction_sheet, reaction_switch};
pub(crate) use room::{Room, in_room, join_code, of_room};
pub(crate) use seesaw::{Rider, Seesaw, seesaw};
pub(crate) use settings::{other_rules_to_try, party_card, settings_form};
pub use share::SharedLink;
pub(crate) use share::{CHALLENGE_FIELD, Invitation, LINK_FIELD, LinkButtons};
pub(crate) use sheet::{Opener, sheet};
pub(crate) use stage::{Stage, StageProps};
pub(crate) use standings::{Column, columns_of_result, standings};
pub(crate) use statistics::{STATISTICS_FIELD, statistics};
pub(crate) use steps::steps;
pub(crate) use story::{Standing, Verdict};
pub(crate) use timer::{Clock, Sand, TrafficLight, dots};
pub(crate) use toasts::{Toast, toasts};
pub(crate) use update_notice::update_notice;
pub(crate) use world::{count_for_world, world};
