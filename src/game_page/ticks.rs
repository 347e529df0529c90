//! The ticks of the beat. They are scheduled ahead on the audio clock, so a late frame does not delay them.

use game::Snapshot;
use game::stage::RoundId;

use crate::browser::sound::{self, Scheduled};
use crate::storage::preferences;
use crate::view_model;

/// The ticks that are scheduled, each with its round and its number. They are cancelled when this is dropped.
#[derive(Default)]
pub(super) struct Ticks(Vec<((RoundId, i32), Scheduled)>);

impl Ticks {
    /// Schedules the ticks that follow a snapshot of this instant, and cancels all others.
    pub(super) fn follow(&mut self, snapshot: &Snapshot) {
        let mut upcoming = view_model::upcoming_ticks(snapshot);
        if !upcoming.is_empty() && !preferences::wants_sounds() {
            upcoming.clear();
        }
        self.0.retain(|(id, _)| upcoming.iter().any(|tick| tick.id == *id));
        for tick in upcoming {
            let is_scheduled = self.0.iter().any(|(id, _)| *id == tick.id);
            if !is_scheduled && let Some(scheduled) = sound::schedule(tick.notes, tick.in_secs) {
                self.0.push((tick.id, scheduled));
            }
        }
    }
}
