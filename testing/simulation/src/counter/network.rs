//! The simulated bus between the nodes, and the clients' connections.

use core::time::Duration;

use practice::random::Rng;

use super::plan::Quality;
use super::report::Tally;

#[derive(Debug)]
pub(crate) struct Network {
    quality: Quality,
    /// The group of each machine, by the bits of a number, while they are partitioned.
    groups: u64,
    is_bus_down: bool,
}

impl Network {
    pub(crate) const fn new(quality: Quality) -> Self {
        Self { quality, groups: 0, is_bus_down: false }
    }

    /// After how long a message arrives: never, once or twice.
    pub(crate) fn deliver(&self, rng: &mut Rng, tally: &mut Tally) -> Vec<Duration> {
        if rng.percent(self.quality.loss_percent) {
            tally.lost += 1;
            return Vec::new();
        }
        let copies = if rng.percent(self.quality.double_percent) { 2 } else { 1 };
        tally.doubled += copies - 1;
        (0..copies).map(|_| rng.millis(0, self.quality.delay_ms)).collect()
    }

    /// Whether the bus connects two machines.
    pub(crate) const fn connects(&self, one: usize, other: usize) -> bool {
        !self.is_bus_down && (self.groups >> one) & 1 == (self.groups >> other) & 1
    }

    pub(crate) const fn part(&mut self, groups: u64) {
        self.groups = groups;
    }

    pub(crate) const fn set_bus_down(&mut self, is_down: bool) {
        self.is_bus_down = is_down;
    }

    /// Nothing is lost, repeated or partitioned any more.
    pub(crate) const fn heal(&mut self) {
        self.quality.loss_percent = 0;
        self.quality.double_percent = 0;
        self.groups = 0;
        self.is_bus_down = false;
    }
}
