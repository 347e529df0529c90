//! Sounds, vibration and reactions, each of which the person can turn off.

use core::cell::RefCell;
use std::rc::Rc;

use game::gesture::Reaction;
use gloo::events::EventListener;
use seesaw_protocol::id::PlayerId;

use super::ticks::Ticks;
use crate::browser::{self, page_lifecycle, reactions, sound, vibration};
use crate::driver::Callbacks;
use crate::storage::preferences;
use crate::text;
use crate::view_model::{self, Cue, Cues, GameMode, GameView};

/// Returns callbacks that play the sounds and vibrations ([`Cues`]) of each view, and then pass it on to
/// `page_callbacks`. The listener must live as long as they do.
///
/// The callbacks also update the title of a hidden tab during a round. Neither job can be left to the page component:
/// after a slow render, Yew defers further updates to a timer, which takes a second in a hidden tab. A player whose tab
/// is hidden follows the countdown only by its sounds and the title, and would get both late.
pub(super) fn with_cues(page_callbacks: Callbacks, mode: GameMode) -> (Callbacks, EventListener) {
    let cues = Rc::new(RefCell::new(Cues::new(mode)));
    let shared_cues = Rc::clone(&cues);
    let visibility_listener = page_lifecycle::when_seen_or_hidden(move |is_visible| {
        if !is_visible {
            shared_cues.borrow_mut().handle_tab_hidden();
        }
    });
    let ticks = RefCell::new(Ticks::default());
    let on_view = page_callbacks.on_view.reform(move |view: Rc<GameView>| {
        // A view that repeats its snapshot has the time of an earlier instant.
        if !cues.borrow().has_seen(&view.snapshot) {
            ticks.borrow_mut().follow(&view.snapshot);
        }
        for cue in cues.borrow_mut().follow(&view) {
            play(cue);
        }
        if view_model::is_running(&view.snapshot) && !page_lifecycle::is_visible() {
            let words = text::current_language().words();
            browser::set_title(&text::title(words, Some(&view.snapshot), None));
        }
        view
    });
    (Callbacks { on_view, ..page_callbacks }, visibility_listener)
}

/// Plays a cue. The switch for sounds also turns vibration off.
fn play(cue: Cue) {
    if !preferences::wants_sounds() {
        return;
    }
    match cue {
        Cue::Play(notes) => sound::play(notes),
        Cue::PressFeedback(feedback) => {
            sound::play(feedback.notes);
            vibration::start(feedback.vibration_ms);
        }
    }
}

pub(super) fn show_reaction(player: PlayerId, reaction: Reaction) {
    if preferences::wants_reactions() {
        reactions::show(player, reaction);
    }
}
