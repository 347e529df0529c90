//! When the counts move from the store's log into its database, so that a lost log costs seconds.

use std::time::{Duration, Instant};

/// After this time without a commit the store is put to rest.
const QUIET: Duration = Duration::from_secs(1);

/// How long a commit stays in the log alone while others follow it. Each move stops the counter for
/// a moment, and takes each row once, however often it has changed.
const LONGEST: Duration = Duration::from_secs(4);

/// What the store should do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Due {
    Checkpoint,
    Rest,
}

/// The times of the first commit since the last move, and of the last commit.
#[derive(Debug, Default)]
pub(super) struct Checkpoints(Option<(Instant, Instant)>);

impl Checkpoints {
    pub(super) fn note_commit(&mut self, now: Instant) {
        self.0.get_or_insert((now, now)).1 = now;
    }

    /// To be asked once a second at least.
    pub(super) fn take_due(&mut self, now: Instant) -> Option<Due> {
        let (first, last) = self.0?;
        if now >= last + QUIET {
            self.0 = None;
            Some(Due::Rest)
        } else if now >= first + LONGEST {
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
        let (mut checkpoints, start) = (Checkpoints::default(), Instant::now());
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
