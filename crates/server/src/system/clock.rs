//! The clock that supplies the time to the sans-IO crates.

use seesaw_protocol::time::Instant;

/// A clock that starts at zero and is never stepped.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Clock(std::time::Instant);

impl Clock {
    pub(crate) fn start() -> Self {
        Self(std::time::Instant::now())
    }

    pub(crate) fn now(self) -> Instant {
        Instant::default() + self.0.elapsed()
    }

    /// The same moment on tokio's clock.
    pub(crate) fn tokio_instant(self, at: Instant) -> tokio::time::Instant {
        (self.0 + at.saturating_since(Instant::default())).into()
    }
}
