//! The plan of a run: all choices that are derived from the seed before the first event.

use core::time::Duration;

use practice::random::Rng;
use world_counter::store::Trouble;

#[derive(Debug)]
pub(crate) struct Plan {
    pub(crate) machines: usize,
    /// Clients that send one increment each.
    pub(crate) adders: usize,
    /// Clients that count by themselves and hand it over.
    pub(crate) pages: usize,
    /// When the last fault ends, and the last client has begun.
    pub(crate) healed: Duration,
    pub(crate) quality: Quality,
    pub(crate) faults: Vec<(Duration, Fault)>,
    /// The size of the logs of the stores, in bytes.
    pub(crate) log_bytes: usize,
}

/// How bad the network is until it heals.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Quality {
    pub(crate) delay_ms: u64,
    pub(crate) loss_percent: u64,
    pub(crate) double_percent: u64,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Fault {
    /// A node ends as it is asked to, and starts again after this time.
    Stop { machine: usize, back_after: Duration },
    /// A machine loses its power, and starts again after this time.
    Crash { machine: usize, back_after: Duration },
    /// As a crash, and the disk is lost as well.
    LoseDisk { machine: usize, back_after: Duration },
    /// The nodes are partitioned into two groups, by the bits of a number.
    Partition { groups: u64, span: Duration },
    /// The bus drops all messages. Its clients notice it or not.
    BusDown { span: Duration, is_noticed: bool },
    /// A disk is full, or has errors.
    Disk { machine: usize, trouble: Trouble, span: Duration },
    /// A machine's clock jumps.
    ClockJump { machine: usize, by: Duration, is_back: bool },
    /// The page of a client is closed without a warning, and comes back from its last saved state.
    Reload { page: usize },
    /// A client comes back from a state that may be old, or in a second tab.
    OldSave { page: usize },
}

impl Fault {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Stop { .. } => "node stopped",
            Self::Crash { .. } => "node crashed",
            Self::LoseDisk { .. } => "disk lost",
            Self::Partition { .. } => "nodes parted",
            Self::BusDown { .. } => "bus down",
            Self::Disk { trouble: Trouble::Errors(_), .. } => "disk with errors",
            Self::Disk { .. } => "disk full",
            Self::ClockJump { .. } => "clock jumped",
            Self::Reload { .. } => "page reloaded",
            Self::OldSave { .. } => "page copied or restored from an old save",
        }
    }
}

impl Plan {
    pub(crate) fn new(rng: &mut Rng) -> Self {
        let machines = size(rng, &[(40, 1, 2), (45, 3, 3), (15, 4, 7)]);
        let adders = size(rng, &[(60, 1, 10), (35, 10, 40), (5, 40, 100)]);
        let pages = size(rng, &[(60, 1, 8), (35, 8, 30), (5, 30, 100)]);
        let quality = Quality {
            delay_ms: rng.pick(&[1, 20, 100, 400]),
            loss_percent: rng.pick(&[0, 5, 30]),
            double_percent: rng.pick(&[0, 5, 30]),
        };
        let healed = rng.millis(1_000, 6_000);
        let count = if rng.percent(10) { 0 } else { 1 + rng.below(6) };
        let latest = u64::try_from(healed.as_millis()).unwrap_or_default();
        let mut fault = || (rng.millis(0, latest), fault(rng, machines, pages));
        let faults = (0..count).map(|_| fault()).collect();
        let log_bytes = rng.pick(&[700, 3_000, 20_000]);
        Self { machines, adders, pages, healed, quality, faults, log_bytes }
    }

    /// Whether a store that reports a failed commit may have kept it.
    pub(crate) fn may_keep_failed_commits(&self) -> bool {
        let is_unsure =
            |fault: &Fault| matches!(fault, Fault::Disk { trouble: Trouble::Errors(_), .. });
        self.faults.iter().any(|(_, fault)| is_unsure(fault))
    }

    /// The same clients and delays, but nothing is lost and nothing fails.
    pub(crate) fn without_faults(mut self) -> Self {
        self.quality = Quality { loss_percent: 0, ..self.quality };
        self.faults.clear();
        self
    }
}

/// A size from one of some ranges, each with its percentage.
fn size(rng: &mut Rng, ranges: &[(u64, u64, u64)]) -> usize {
    let mut drawn = rng.below(100);
    for (percent, low, high) in ranges {
        if drawn < *percent {
            return usize::try_from(rng.between(*low, *high)).expect("small");
        }
        drawn -= percent;
    }
    1
}

fn fault(rng: &mut Rng, machines: usize, pages: usize) -> Fault {
    let machine = rng.index(machines);
    let page = rng.index(pages);
    let span = rng.millis(50, 3_000);
    match rng.below(24) {
        0..6 => Fault::Crash { machine, back_after: span },
        6 => Fault::LoseDisk { machine, back_after: span },
        7..10 => Fault::Partition { groups: rng.bits(), span },
        10 | 11 => Fault::BusDown { span, is_noticed: rng.percent(70) },
        12 | 13 => Fault::Disk { machine, trouble: Trouble::Full, span },
        14 => Fault::ClockJump { machine, by: rng.millis(1, 3_600_000), is_back: rng.percent(50) },
        15..18 => Fault::Reload { page },
        18 | 19 => Fault::Stop { machine, back_after: span },
        20 | 21 => Fault::Disk { machine, trouble: Trouble::Errors(rng.between(1, 20)), span },
        _ => Fault::OldSave { page },
    }
}
