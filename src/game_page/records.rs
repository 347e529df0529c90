//! A game page's records of past rounds: the scores over time for the chart, and this player's presses for the personal
//! best and for a challenge.

use game::Snapshot;
use protocol::delta::Profile;

use super::challenge;
use crate::memory::person;
use crate::view_model::{Best, PressLog, Recording, Score};

/// The records of one game.
#[derive(Default)]
pub(super) struct Records {
    recording: Recording,
    presses: PressLog,
    best: Option<Best>,
}

impl Records {
    /// Takes in a snapshot that is shown.
    pub(super) fn observe(&mut self, snapshot: &Snapshot) {
        self.recording.observe(snapshot);
        self.presses.observe(snapshot);
    }

    /// Records this player's score of a round, if it has played. The person's best round is stored as a ghost.
    pub(super) fn record(&mut self, score: Option<Score>, me: &Profile) {
        self.best = score.and_then(|Score { secs, balanced }| person::record_score(secs, balanced));
        if let (Some(best), Some(round)) = (self.best, self.presses.last())
            && round.balanced == best.balanced
            && let Some(packed) = challenge::packed(round, me)
        {
            person::remember_best_round(round.secs, &packed);
        }
    }

    pub(super) const fn recording(&self) -> &Recording {
        &self.recording
    }

    /// The person's best score, if this player has played the last round.
    pub(super) const fn best(&self) -> Option<Best> {
        self.best
    }

    /// This player's best round of the match, packed for the link of a challenge.
    pub(super) fn challenge(&self, me: &Profile) -> Option<String> {
        challenge::packed(self.presses.best()?, me)
    }
}
