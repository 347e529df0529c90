//! The clock of all players of a process, so that their times can be compared.

use seesaw_protocol::time::Instant;
use tokio::time;

/// A monotonic clock that began at zero.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Clock(time::Instant);

impl Clock {
    pub(crate) fn start() -> Self {
        Self(time::Instant::now())
    }

    pub(crate) fn now(self) -> Instant {
        let micros = self.0.elapsed().as_micros();
        Instant::from_micros(u64::try_from(micros).expect("no process runs for 500,000 years"))
    }

    /// The same moment as tokio counts it.
    pub(crate) fn timer(self, at: Instant) -> time::Instant {
        self.0 + at.saturating_since(Instant::from_micros(0))
    }
}
