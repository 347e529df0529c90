//! The Yew components that pages are made of. They show the view model in the reader's language, and use no network,
//! storage or clock.
//!
//! A component gets its strings from [`use_words`]. A small fragment without state, such as an icon, is a function.

mod lobby;
mod results;
mod round;
mod shared;

use std::rc::Rc;

use game::{Control, Snapshot};
use yew::prelude::*;

use crate::text::{self, Language, Words};

pub(crate) use lobby::code_forms::{StartForm, TvChoice, TvChoiceProps};
pub(crate) use lobby::crowd::Crowd;
pub(crate) use lobby::door::WhoMayJoin;
pub(crate) use lobby::name_form::NameForm;
pub(crate) use lobby::qr_code::QrCode;
pub(crate) use lobby::settings::{OtherRules, SettingsForm, party_card};
pub(crate) use lobby::share::SharedLink;
pub(crate) use lobby::share::{CHALLENGE_FIELD, Invitation, LINK_FIELD, LinkButtons};
pub(crate) use results::chart::{match_chart, round_chart};
pub(crate) use results::confetti::{confetti, confetti_if};
pub(crate) use results::facts::{awards, facts};
pub(crate) use results::line_up::{line_up, pressed};
pub(crate) use results::progress::{pace_beside_best, recent_scores};
pub(crate) use results::scorecard::scorecard;
pub(crate) use results::standings::{Column, ScoreTable, columns_of_result, columns_of_shares};
pub(crate) use results::steps::steps;
pub(crate) use results::story::{RoundStory, standing};
pub(crate) use round::canvas;
pub(crate) use round::canvas::{Canvas, use_canvas};
pub(crate) use round::lost_focus::LostFocus;
pub(crate) use round::paddles::{Paddles, taps_beside_paddles};
pub(crate) use round::race::{is_announcing, racetrack};
pub(crate) use round::timer::{Clock, dots};
pub(crate) use round::twist::signal;
pub(crate) use shared::alert::alert;
pub(crate) use shared::arrow_keys::ArrowKeys;
pub(crate) use shared::delayed_warning::DelayedWarning;
pub(crate) use shared::device::{Device, use_device, use_keys};
pub(crate) use shared::frame::Frame;
pub(crate) use shared::icon;
pub(crate) use shared::keycaps::keycaps;
pub(crate) use shared::mark::character;
pub(crate) use shared::preferences::{
    Preference, Preferences, PreferencesProps, group, menu, sound_switch,
};
pub(crate) use shared::reaction_pictures::ReactionPictures;
pub(crate) use shared::reactions::ReactionSheet;
pub(crate) use shared::room::{Caveats, EarlyEnd, GameCode, Room, use_room};
pub(crate) use shared::seesaw::{PlainSeesaw, Rider};
pub(crate) use shared::sheet::{AboveSheets, InOpenSheet, Sheet, show_sheet};
pub(crate) use shared::switch::Switch;
pub(crate) use shared::wake_lock::use_wake_lock;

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

/// Returns the strings in the reader's language, and renders the calling component again when that changes.
#[hook]
pub(crate) fn use_words() -> &'static Words {
    // A program that draws single pages provides no language.
    use_context::<&'static Language>().unwrap_or_else(text::current_language).words()
}
