//! Schedules checkpoints, which move counts from the store's log to its database, so a lost log loses only seconds.

use std::time::{Duration, Instant};

/// After this time without a commit, the store *rests*: a checkpoint makes the database complete without its log.
const QUIET: Duration = Duration::from_secs(1);

/// The longest time between checkpoints while commits keep coming. A checkpoint blocks the counter briefly, and writes
/// each changed row once, however often the row has changed.
const MAX_INTERVAL: Duration = Duration::from_secs(4);

/// What the store should do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Due {
    Checkpoint,
    Rest,
}

/// The times of the first commit since the last checkpoint, and of the latest commit.
#[derive(Debug, Default)]
pub(super) struct Checkpoints(Option<(Instant, Instant)>);

impl Checkpoints {
    pub(super) fn note_commit(&mut self, now: Instant) {
        self.0.get_or_insert((now, now)).1 = now;
    }

    /// Returns the action that is due, if any. Call this at least once a second.
    pub(super) fn take_due(&mut self, now: Instant) -> Option<Due> {
        let (first, last) = self.0?;
        if now >= last + QUIET {
            self.0 = None;
            Some(Due::Rest)
        } else if now >= first + MAX_INTERVAL {
            self.0 = Some((now, last));
            Some(Due::Checkpoint)
        } else {
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_move_within_seconds_whether_or_not_more_come() {
        let mut checkpoints = Checkpoints::default();
        let start = Instant::now();
        let mut due = Vec::new();
        for second in 0..20 {
            let now = start + Duration::from_secs(second);
            if second < 10 {
                checkpoints.note_commit(now);
            }
            due.extend(checkpoints.take_due(now).map(|due| (second, due)));
        }
        assert_eq!(due, [(4, Due::Checkpoint), (8, Due::Checkpoint), (10, Due::Rest)]);
    }
}
