//! Sounds, vibration and reactions, each of which the person can turn off.

use protocol::gesture::Reaction;
use protocol::id::PlayerId;

use crate::browser::{reactions, sound, vibration};
use crate::components::picture_of;
use crate::memory::preferences;
use crate::view_model::{Feedback, Note};

pub(super) fn play(notes: &'static [Note]) {
    if preferences::wants_sounds() {
        sound::play(notes);
    }
}

pub(super) fn answer_press(feedback: Feedback) {
    if preferences::wants_sounds() {
        sound::play(feedback.notes);
        vibration::start(feedback.vibration_ms);
    }
}

pub(super) fn show_reaction(player: PlayerId, reaction: Reaction) {
    if preferences::wants_reactions() {
        reactions::show(player, picture_of(reaction));
    }
}
