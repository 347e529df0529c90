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
    /// This player's latest round that has a result, if this page has seen it whole.
    last_round: Option<Ghost>,
    /// The best of such rounds in the match.
    best_of_match: Option<Ghost>,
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
        let ghost = challenge::decode(scores.best_round(secs));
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

    /// Updates the person's best score with the `score` of the round whose result `snapshot` shows. `None` stands for a
    /// round that is no candidate. The best round's presses are stored too, to be replayed as a ghost.
    pub(super) fn record(&mut self, score: Option<Score>, snapshot: &Snapshot, me: &Profile) {
        let scores = Scores::of(&me.name);
        self.best = score.and_then(|Score { secs, balanced }| scores.record(secs, balanced));

        let played = self.presses.last().filter(|_| score.is_some());
        self.last_round = played.and_then(|round| challenge::ghost_of(round, me));
        let Some(round) = &self.last_round else { return };
        let candidates = self.best_of_match.take().into_iter().chain([round.clone()]);
        self.best_of_match = challenge::best_of_match(snapshot, candidates);

        let secs = round.round_secs().into();
        let stored = challenge::decode(scores.best_round(secs));
        let has_best_score = self.best.is_some_and(|best| best.balanced == round.balanced());
        if has_best_score
            && let Some(best) = challenge::best_of(stored.into_iter().chain([round.clone()]))
        {
            scores.remember_best_round(secs, &best.encode());
        }
    }

    pub(super) const fn recording(&self) -> &Recording {
        &self.recording
    }

    /// The person's best score, if this player has played the last round.
    pub(super) const fn best(&self) -> Option<Best> {
        self.best
    }

    /// This player's latest round that has a result.
    pub(super) const fn last_round(&self) -> Option<&Ghost> {
        self.last_round.as_ref()
    }

    /// This player's best round of the match, of those that this page has seen whole.
    pub(super) const fn best_of_match(&self) -> Option<&Ghost> {
        self.best_of_match.as_ref()
    }
}
