//! Applies the rule of a round to one player's presses.

use core::ops::Range;
use core::time::Duration;

use super::Rule;
use super::beats::Timing;
use super::ruling::{Foul, Press, Ruling};

/// The record of one player's presses in a twisted round. Times are those since the start of the round.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Referee {
    timing: Timing,
    wait: Range<Duration>,
    last_foul: Option<Foul>,
    fouls: u32,
    refused: u32,
}

impl Referee {
    /// Records a press, and returns whether it counts.
    pub fn judge(&mut self, rule: Rule, press: Press) -> bool {
        let ruling = match rule {
            Rule::Light(lights) => lights.judge(press, &self.wait),
            Rule::Arrow(arrows) => arrows.judge(press),
            Rule::Beat(beats) => self.timing.judge(beats, press),
        };

        match ruling {
            Ruling::Counts if self.held_for(press.since_start).is_none() => {
                self.last_foul = None;
                return true;
            }
            Ruling::Counts | Ruling::Ignored => {}
            Ruling::Spare => return false,
            Ruling::Foul { foul, wait } => {
                self.last_foul = Some(foul);
                self.fouls = self.fouls.saturating_add(1);
                self.wait = wait;
            }
        }
        self.refused = self.refused.saturating_add(1);
        false
    }

    /// How many presses have broken the rule.
    #[must_use]
    pub const fn fouls(&self) -> u32 {
        self.fouls
    }

    /// How many presses have not counted: the fouls, and the presses during a wait or a grace.
    #[must_use]
    pub const fn refused(&self) -> u32 {
        self.refused
    }

    /// The latest foul, unless a press has counted since.
    #[must_use]
    pub const fn last_foul(&self) -> Option<Foul> {
        self.last_foul
    }

    /// How much is left of the wait that a foul has cost; `None` if no wait is running.
    #[must_use]
    pub fn held_for(&self, since_start: Duration) -> Option<Duration> {
        self.wait.contains(&since_start).then(|| self.wait.end - since_start)
    }
}
