//! The Yew components that pages are made of. They show the view model in the reader's language, and use no network,
//! storage or clock.
//!
//! A component gets its texts from [`use_words`]. A small fragment without state, such as an icon, is a function.

pub(crate) mod canvas;
mod chart;
mod code_forms;
mod confetti;
mod crowd;
mod device;
mod door;
mod facts;
mod frame;
pub(crate) mod icon;
mod keycaps;
mod lasting;
mod line_up;
mod mark;
mod name;
mod name_form;
mod paddles;
mod preferences;
mod progress;
mod qr_code;
mod race;
mod reaction_pictures;
mod reactions;
mod room;
mod scorecard;
mod seesaw;
mod settings;
mod share;
mod sheet;
mod standings;
mod steps;
mod story;
mod switch;
mod timer;
mod wake_lock;

use std::rc::Rc;

use game::{Control, Snapshot};
use yew::prelude::*;

use crate::text::{self, Language, Words};

pub(crate) use canvas::{Canvas, use_canvas};
pub(crate) use chart::{match_chart, round_chart};
pub(crate) use code_forms::{StartForm, TvChoice, TvChoiceProps};
pub(crate) use confetti::{confetti, confetti_if};
pub(crate) use crowd::Crowd;
pub(crate) use device::{Device, use_device, use_keys};
pub(crate) use door::WhoMayJoin;
pub(crate) use facts::{awards, facts};
pub(crate) use frame::Frame;
pub(crate) use keycaps::keycaps;
pub(crate) use lasting::Lasting;
pub(crate) use line_up::{line_up, pressed};
pub(crate) use mark::character;
pub(crate) use name_form::NameForm;
pub(crate) use paddles::{Paddles, taps_beside_paddles};
pub(crate) use preferences::{
    Preference, Preferences, PreferencesProps, group, menu, sound_switch,
};
pub(crate) use progress::{pace_beside_best, recent_scores};
pub(crate) use qr_code::QrCode;
pub(crate) use race::{is_announcing, racetrack};
pub(crate) use reaction_pictures::ReactionPictures;
pub(crate) use reactions::ReactionSheet;
pub(crate) use room::{Caveats, EarlyEnd, GameCode, LostFocus, Room, use_room};
pub(crate) use scorecard::scorecard;
pub(crate) use seesaw::{PlainSeesaw, Rider};
pub(crate) use settings::{OtherRules, SettingsForm, party_card};
pub use share::SharedLink;
pub(crate) use share::{CHALLENGE_FIELD, Invitation, LINK_FIELD, LinkButtons};
pub(crate) use sheet::{AboveSheets, InOpenSheet, Sheet, show_sheet};
pub(crate) use standings::{Column, ScoreTable, columns_of_result};
pub(crate) use steps::steps;
pub(crate) use story::{Verdict, standing};
pub(crate) use switch::Switch;
pub(crate) use timer::{Clock, TrafficLight, dots};
pub(crate) use wake_lock::use_wake_lock;

/// The properties of a component that only shows a game.
#[derive(PartialEq, Properties)]
pub(crate) struct SnapshotProps {
    pub(crate) snapshot: Rc<Snapshot>,
}

/// The properties of a component that shows a game and has controls for it.
#[derive(PartialEq, Properties)]
pub(crate) struct ControlProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) on_control: Callback<Control>,
}

/// Returns the texts in the reader's language, and renders the calling component again when that changes.
#[hook]
pub(crate) fn use_words() -> &'static Words {
    // A program that draws single pages provides no language.
    use_context::<&'static Language>().unwrap_or_else(text::current_language).words()
}
