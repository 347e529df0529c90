//! Waiting for conditions. A test never waits for a time; it polls a condition until it holds.
//! The wait fails after a time limit that is reached only if there is a bug.

use std::{
    fmt::Display,
    time::{Duration, Instant},
};

use anyhow::{Result, bail};
use harness::Process;
use tokio::time::sleep;

/// The time limit of every wait. The longest correct wait is for the result of a round of 60 s,
/// with 4 s of countdown and tally; the rest is for a busy machine.
pub const TIMEOUT: Duration = Duration::from_secs(90);

/// The shortest and the longest pause between two polls. Each poll costs some milliseconds of the
/// processor in four programs, so a long wait polls less often.
const POLL_INTERVALS: (Duration, Duration) =
    (Duration::from_millis(25), Duration::from_millis(200));

/// The outcome of one poll of a condition.
#[derive(Debug)]
pub enum Poll<T> {
    /// The condition holds, with this value.
    Ready(T),
    /// The condition does not hold yet. The text describes what is there instead.
    Pending(String),
}

impl Poll<()> {
    /// The outcome for a condition without a value. `seen` is printed if it never holds.
    pub fn ready_if(holds: bool, seen: impl Display) -> Self {
        if holds { Self::Ready(()) } else { Self::Pending(seen.to_string()) }
    }
}

/// Polls a condition until it holds. `what` names the condition in the error.
///
/// # Errors
/// If a poll fails, or the condition does not hold within [`TIMEOUT`]; the error then quotes the
/// last poll.
pub async fn until<T>(
    what: impl Display,
    mut poll: impl AsyncFnMut() -> Result<Poll<T>>,
) -> Result<T> {
    let (min_interval, max_interval) = POLL_INTERVALS;
    let start = Instant::now();
    loop {
        match poll().await? {
            Poll::Ready(value) => return Ok(value),
            Poll::Pending(seen) if start.elapsed() >= TIMEOUT => {
                bail!("waited {TIMEOUT:?} for {what}; last seen: {seen}");
            }
            Poll::Pending(_) => {
                sleep((start.elapsed() / 8).clamp(min_interval, max_interval)).await;
            }
        }
    }
}

/// Waits for a line with `text` in a program's output, and returns the rest of that line. Other tasks go on meanwhile.
pub(crate) async fn until_line(process: &Process, text: &str) -> Result<String> {
    until(format!("a program to print {text:?}"), async || {
        Ok(process.line_after(text)?.map_or(Poll::Pending(process.log()?), Poll::Ready))
    })
    .await
}

/// Waits for the port that a program prints after `text`.
pub(crate) async fn until_port(process: &Process, text: &str) -> Result<u16> {
    Ok(until_line(process, text).await?.split(['.', ',']).next().unwrap_or_default().parse()?)
}

/// Waits until an expression of JavaScript is truthy in a player's page.
pub async fn until_page(player: &crate::Player, condition: &str) -> Result<()> {
    let script = format!("return Boolean({condition})");
    until(condition, async || {
        Ok(Poll::ready_if(player.browser().script(&script, Vec::new()).await?, "it is not so"))
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn polls_until_the_condition_holds() {
        let mut polls = 0;
        let value = until("the third poll", async || {
            polls += 1;
            Ok(if polls == 3 { Poll::Ready("it") } else { Poll::Pending(polls.to_string()) })
        });
        assert_eq!(value.await.unwrap(), "it");
        assert_eq!(polls, 3);
    }

    #[tokio::test]
    async fn a_failing_poll_ends_the_wait() {
        let outcome = until::<()>("nothing", async || bail!("broken")).await;
        assert_eq!(outcome.unwrap_err().to_string(), "broken");
    }
}
