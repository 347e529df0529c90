//! How many counters or kept rooms each address has made in the present hour. They stay for a long time, so one
//! address must not be able to use up the space for them.

use std::collections::HashMap;
use std::time::Duration;

use broker::Source;
use tokio::time::Instant;

/// The interval at which the counts of all addresses are reset.
const PERIOD: Duration = Duration::from_hours(1);

/// How many addresses are tracked per period, which takes about 5 MB. Further addresses wait for the next period.
const ADDRESSES: usize = 100_000;

#[derive(Debug)]
pub(crate) struct HourlyQuota {
    max: usize,
    made: HashMap<Source, usize>,
    end: Instant,
}

impl HourlyQuota {
    /// Each address may make `max` things in a period.
    pub(crate) fn new(max: usize) -> Self {
        Self { max, made: HashMap::new(), end: Instant::now() + PERIOD }
    }

    /// Records that `source` makes one more. If it may not, the error holds the time to wait and the limit.
    pub(crate) fn take(&mut self, source: Source) -> Result<(), (Duration, usize)> {
        let now = Instant::now();
        if now >= self.end {
            *self = Self::new(self.max);
        }
        let has_space =
            self.made.get(&source).map_or(self.made.len() < ADDRESSES, |it| *it < self.max);
        if !has_space {
            return Err((self.end - now, self.max));
        }
        *self.made.entry(source).or_default() += 1;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn each_address_has_its_share_in_each_period() {
        let [one, other] = [1, 2].map(|last| IpAddr::from([192, 0, 2, last]).into());
        let mut quota = HourlyQuota::new(2);
        let taken = [one, one, one, other].map(|source| quota.take(source));
        assert_eq!(taken, [Ok(()), Ok(()), Err((PERIOD, 2)), Ok(())]);
        tokio::time::advance(PERIOD).await;
        assert_eq!(quota.take(one), Ok(()));
    }
}
