//! Sounds, vibration and reactions, each of which the person can turn off.

use core::cell::RefCell;
use std::rc::Rc;

use protocol::gesture::Reaction;
use protocol::id::PlayerId;

use crate::browser::{self, page_lifecycle, reactions, sound, vibration};
use crate::driver::Callbacks;
use crate::memory::preferences;
use crate::text;
use crate::view_model::{self, Cue, Cues, Reach};

/// Returns callbacks that give the [`Cues`] of each snapshot, and then pass it on to the `page`.
///
/// The cues must not wait for Yew. After a slow render it leaves further updates to a timer, which takes a second in a
/// hidden tab. There, the sounds and the tab's title are all that a player has of the countdown.
pub(super) fn ahead_of(page: Callbacks) -> Callbacks {
    let cues = Rc::new(RefCell::new(Cues::default()));
    let told = Rc::clone(&cues);
    let on_reach = page.on_reach.reform(move |reach: Reach| {
        told.borrow_mut().set_undecided(reach.is_undecided);
        reach
    });
    let on_snapshot = page.on_snapshot.reform(move |snapshot| {
        cues.borrow_mut().follow(&snapshot).into_iter().for_each(give);
        if view_model::is_running(&snapshot) && !page_lifecycle::is_visible() {
            let words = text::current_language().words();
            browser::set_title(&text::title(words, Some(&snapshot), None));
        }
        snapshot
    });
    Callbacks { on_snapshot, on_reach, ..page }
}

fn give(cue: Cue) {
    match cue {
        _ if !preferences::wants_sounds() => {}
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
