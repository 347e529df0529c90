//! Sounds, vibration and reactions, each of which the person can turn off.

use core::cell::RefCell;
use std::rc::Rc;

use protocol::gesture::Reaction;
use protocol::id::PlayerId;

use crate::browser::{self, page_lifecycle, reactions, sound, vibration};
use crate::driver::Callbacks;
use crate::storage::preferences;
use crate::text;
use crate::view_model::{self, Cue, Cues, GameView};

/// Returns callbacks that play the sounds and vibrations ([`Cues`]) of each view, and then pass it on to the `page`.
///
/// The cues must not wait for Yew. After a slow render it leaves further updates to a timer, which takes a second in a
/// hidden tab. There, the sounds and the tab's title are all that a player has of the countdown.
pub(super) fn ahead_of(page: Callbacks) -> Callbacks {
    let cues = RefCell::new(Cues::default());
    let on_view = page.on_view.reform(move |view: Rc<GameView>| {
        for cue in cues.borrow_mut().follow(&view) {
            play(cue);
        }
        if view_model::is_running(&view.snapshot) && !page_lifecycle::is_visible() {
            let words = text::current_language().words();
            browser::set_title(&text::title(words, Some(&view.snapshot), None));
        }
        view
    });
    Callbacks { on_view, ..page }
}

/// Plays a cue. The switch for sounds also turns vibration off.
fn play(cue: Cue) {
    if !preferences::wants_sounds() {
        return;
    }
    match cue {
        Cue::Play(notes) => sound::play(notes),
        Cue::Answer(feedback) => {
            sound::play(feedback.notes);
            vibration::start(feedback.vibration_ms);
        }
    }
}

pub(super) fn show_reaction(player: PlayerId, reaction: Reaction) {
    if preferences::wants_reactions() {
        reactions::show_drawn(player, reaction);
    }
}
