//! A game page's records of past rounds: the scores over time for the chart, and this player's presses for the personal
//! best and for a challenge.

use game::Snapshot;
use practice::Ghost;
use seesaw_protocol::profile::Profile;

use super::challenge;
use crate::storage::scores::Scores;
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
    /// Adds the scores and this player's presses in a snapshot to the records.
    pub(super) fn observe(&mut self, snapshot: &Snapshot) {
        self.recording.observe(snapshot);
        self.presses.observe(snapshot);
    }

    /// Compares a practice round with the person's earlier rounds, for [`Self::progress`], and adds its score to the
    /// stored recent scores. Call this before [`Self::record`], which may overwrite the previous best with this round.
    pub(super) fn compare_with_earlier(&mut self, Score { secs, balanced }: Score, me: &Profile) {
        let scores = Scores::of(&me.name);
        let recent = view_model::recent_after(scores.recent(secs), balanced);
        scores.remember_recent(secs, &recent);

        let best_before = scores.best(secs).unwrap_or(0);
        let ghost = scores.best_round(secs).and_then(|encoded| Ghost::decode(&encoded).ok());
        // A best score may have been stored without its round. The ghost is then an older round, and is not shown.
        let best_ghost = ghost.filter(|ghost| ghost.balanced() == best_before);
        let best_paces = best_ghost.map(|ghost| {
            let presses: Vec<_> = (0..).map_while(|index| ghost.press(index)).collect();
            view_model::paces(&presses, secs)
        });

        let own_presses: &[_] = self.presses.last().map_or(&[], |round| &round.presses);
        let paces = view_model::paces(own_presses, secs);
        self.progress = Progress { score: balanced, best_before, recent, paces, best_paces };
    }

    /// Stops comparing the last round with earlier ones, whose scores the device has forgotten.
    pub(super) fn forget_earlier(&mut self) {
        self.best = None;
        self.progress.forget_earlier();
    }

    pub(super) const fn progress(&self) -> &Progress {
        &self.progress
    }

    /// Updates the person's best score with the `score` of a round, which is `None` if this player did not play. If the
    /// round sets or equals the best score, its presses are stored too, to be replayed as a ghost.
    pub(super) fn record(&mut self, score: Option<Score>, me: &Profile) {
        let scores = Scores::of(&me.name);
        self.best = score.and_then(|Score { secs, balanced }| scores.record(secs, balanced));
        if let Some(best) = self.best
            && let Some(round) = self.presses.last()
            && round.balanced == best.balanced
            && let Some(encoded) = challenge::encode_round(round, me)
        {
            scores.remember_best_round(round.secs, &encoded);
        }
    }

    pub(super) const fn recording(&self) -> &Recording {
        &self.recording
    }

    /// The person's best score, if this player has played the last round.
    pub(super) const fn best(&self) -> Option<Best> {
        self.best
    }

    /// This player's best round of the match, encoded for the URL of a challenge.
    pub(super) fn challenge(&self, me: &Profile) -> Option<String> {
        challenge::encode_round(self.presses.best()?, me)
    }
}
