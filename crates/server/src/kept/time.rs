//! The two clocks by which rooms age. The system clock may be wrong when a room is written, or when it is checked for
//! expiry. So a store also counts how long servers have run with it, and a room's age is the smaller of the two ages.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The step of [`Time::served_s`]. Each wait of at least this long advances that clock by exactly one step, even if
/// much more time seems to have passed.
pub(super) const TICK: Duration = Duration::from_mins(10);

/// A moment on both clocks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Time {
    /// The system's time since the Unix epoch.
    pub(super) system_s: u64,
    /// For how long servers have run with this store.
    pub(super) served_s: u64,
}

impl Time {
    /// The time since `earlier` on each of the two clocks, the shorter first. A clock that is now before `earlier`
    /// gives zero.
    pub(super) fn since(self, earlier: Self) -> [Duration; 2] {
        let system_s = self.system_s.saturating_sub(earlier.system_s);
        let served_s = self.served_s.saturating_sub(earlier.served_s);
        [system_s.min(served_s), system_s.max(served_s)].map(Duration::from_secs)
    }
}

/// The present [`Time::system_s`].
pub(super) fn system_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |time| time.as_secs())
}
