//! Limits how much each address may grow the store in a day. Rooms stay for months, so one address must not be able to
//! fill the store at once. Bytes that an address deletes or compacts are credited back, so editing a room costs
//! nothing.

use std::collections::HashMap;
use std::time::Duration;

use broker::Source;
use tokio::time::Instant;

/// The interval at which the sums of all addresses are reset.
const PERIOD: Duration = Duration::from_hours(24);

/// How many addresses are tracked, which takes about 5 MB. At this limit, the next period begins early. Refusing
/// further addresses instead would let a stranger with many addresses block everybody's edits.
const ADDRESSES: usize = 100_000;

#[derive(Debug)]
pub(super) struct DailyGrowth {
    max_bytes: u64,
    grown: HashMap<Source, u64>,
    end: Instant,
}

impl DailyGrowth {
    pub(super) fn new(max_bytes: u64) -> Self {
        Self { max_bytes, grown: HashMap::new(), end: Instant::now() + PERIOD }
    }

    /// Charges `bytes` to `source`. Returns `false`, and charges nothing, if that would exceed the limit.
    pub(super) fn take(&mut self, source: Source, bytes: u64) -> bool {
        if Instant::now() >= self.end || self.grown.len() >= ADDRESSES {
            *self = Self::new(self.max_bytes);
        }
        let sum = self.grown.get(&source).map_or(bytes, |grown| grown.saturating_add(bytes));
        if bytes > 0 && sum <= self.max_bytes {
            self.grown.insert(source, sum);
        }
        sum <= self.max_bytes
    }

    pub(super) fn give_back(&mut self, source: Source, bytes: u64) {
        self.grown.entry(source).and_modify(|grown| *grown = grown.saturating_sub(bytes));
    }
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn each_day_brings_a_new_share_and_a_crowd_shuts_nobody_out() {
        let source = |number| IpAddr::from(Ipv4Addr::from_bits(number)).into();
        let mut growth = DailyGrowth::new(10);
        growth.give_back(source(0), 99);
        assert_eq!(
            [7, 4, 3, 1, 0].map(|it| growth.take(source(0), it)),
            [true, false, true, false, true]
        );
        tokio::time::advance(PERIOD).await;
        assert!((0..).take(ADDRESSES + 9).all(|number| growth.take(source(number), 10)));
        assert!(growth.grown.len() <= ADDRESSES);
    }
}
