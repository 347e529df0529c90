//! The report of a round, for a person and as JSON.

use std::fmt;
use std::time::Duration;

use serde::Serialize;

use crate::traffic::Traffic;

/// The measurements of one round by the bots of this process.
#[derive(Clone, Debug, Serialize)]
pub struct RoundReport {
    /// The number of the match in the game, from 1.
    pub match_no: u16,
    /// The number of the round in the match, from 1.
    pub round: u8,
    /// The length of the round.
    pub seconds: f64,
    /// The names of the winners.
    pub winners: Vec<String>,
    /// How many presses the bots have made in all.
    pub made: u64,
    /// How many of them are in the final state of every bot. Nothing is ever lost, so the two are
    /// equal.
    pub counted: u64,
    /// The time from a press of a bot until another bot knows of it, for every press and each of the first
    /// eight bots. `None` if no bot has pressed, or there is no other one.
    pub delay_ms: Option<Percentiles>,
    /// The messages that the host has sent to the bots, as they have received them.
    pub host: Rate,
    /// The messages that a bot has sent to the host, on average.
    pub guest: Rate,
    /// The CPU time of this process during the round; `None` if the system does not tell it.
    pub processor_seconds: Option<f64>,
    /// The bots.
    pub players: Vec<PlayerReport>,
}

/// The presses of one bot.
#[derive(Clone, Debug, Serialize)]
pub struct PlayerReport {
    /// The bot's name.
    pub name: String,
    /// How many presses it has made.
    pub made: u64,
    /// How many of them are in the final state of every bot.
    pub counted: u64,
}

/// Messages on data channels, and the bytes in them, a second.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Rate {
    /// Messages a second.
    pub messages: f64,
    /// Bytes a second.
    pub bytes: f64,
}

impl Rate {
    #[expect(clippy::cast_precision_loss, reason = "a round has some million messages")]
    pub(crate) fn new(traffic: Traffic, seconds: f64) -> Self {
        let rate = |count: u64| if count == 0 { 0.0 } else { count as f64 / seconds };
        Self { messages: rate(traffic.messages), bytes: rate(traffic.bytes) }
    }
}

/// Percentiles of times, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Percentiles {
    /// The median.
    pub p50: f64,
    /// The time that 99 % of the times do not exceed.
    pub p99: f64,
}

/// Times, in microseconds: a hundred bots measure more than 100,000 in a round.
#[derive(Default)]
pub(crate) struct Delays(Vec<u32>);

impl Extend<Duration> for Delays {
    fn extend<T: IntoIterator<Item = Duration>>(&mut self, delays: T) {
        let micros = |delay: Duration| u32::try_from(delay.as_micros()).unwrap_or(u32::MAX);
        self.0.extend(delays.into_iter().map(micros));
    }
}

impl Delays {
    /// `None` without a time.
    pub(crate) fn percentiles(mut self) -> Option<Percentiles> {
        let last = self.0.len().checked_sub(1)?;
        let mut at = |percent: usize| {
            let rank = (self.0.len() * percent).div_ceil(100).saturating_sub(1).min(last);
            f64::from(*self.0.select_nth_unstable(rank).1) / 1_000.0
        };
        Some(Percentiles { p50: at(50), p99: at(99) })
    }
}

impl fmt::Display for RoundReport {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { round, winners, made, counted, .. } = self;
        let winners = if winners.is_empty() { "nobody".to_owned() } else { winners.join(" and ") };
        write!(
            out,
            "round {round} goes to {winners}; {counted} of {made} presses of the bots counted"
        )?;
        if let Some(Percentiles { p50, p99 }) = self.delay_ms {
            write!(out, "; {p50:.1} ms to the other bots (99 %: {p99:.1} ms)")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_percentile_is_the_nearest_rank() {
        let mut delays = Delays::default();
        delays.extend((1..=200).rev().map(Duration::from_millis));
        assert_eq!(delays.percentiles(), Some(Percentiles { p50: 100.0, p99: 198.0 }));
        assert_eq!(Delays::default().percentiles(), None);
    }
}
