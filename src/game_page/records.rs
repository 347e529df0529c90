//! A game page's records of past rounds: the scores over time for the chart, and this player's presses for the personal
//! best and for a challenge.

use core::time::Duration;

use game::Snapshot;
use practice::Ghost;
use protocol::delta::Profile;

use super::challenge;
use crate::memory::person;
use crate::view_model::{self, Best, PressLog, Progress, Recording, Score};

/// The records of one game.
#[derive(Default)]
pub(super) struct Records {
    recording: Recording,
    presses: PressLog,
    best: Option<Best>,
    progress: Progress,
}

impl Records {
    /// Takes in a snapshot that is shown.
    pub(super) fn observe(&mut self, snapshot: &Snapshot) {
        self.recording.observe(snapshot);
        self.presses.observe(snapshot);
    }

    /// Compares a lone player's round with the earlier ones, and adds it to the last scores. This must come before
    /// [`Self::record`], which replaces the best round.
    pub(super) fn compare(&mut self, Score { secs, balanced }: Score) {
        let recent = view_model::recent_after(person::recent_scores(secs), balanced);
        person::remember_recent_scores(secs, &recent);
        let course = |presses: &[_]| view_model::course(presses, Duration::from_secs(secs));
        let best_before = person::best_score(secs).unwrap_or(0);
        let ghost = person::best_round(secs).and_then(|packed| Ghost::decode(&packed).ok());
        let best_course = ghost
            .filter(|ghost| ghost.balanced() == best_before)
            .map(|ghost| course(&(0..).map_while(|at| ghost.press(at)).collect::<Vec<_>>()));
        let course = course(self.presses.last().map_or(&[], |round| &round.presses));
        self.progress = Progress { score: balanced, best_before, recent, course, best_course };
    }

    pub(super) const fn progress(&self) -> &Progress {
        &self.progress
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
