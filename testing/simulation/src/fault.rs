//! The faults that a seed can plan: their kinds, their times and their victims. Their effects
//! are in [`strike`](crate::strike).

// To add a fault:
//
// 1. Add a `FaultKind`. If the fault ends after a while, add a `Repair` too. Apply the fault in `strike.rs`.
// 2. In `plan.rs`, give the new fault a probability, and lower the probability of a similar fault by the same amount.
//    The other faults then keep their probabilities, so most random seeds still produce the same simulated match as
//    before. Check that each fixed seed in `testing/simulation/tests/simulation/seeds.rs` still produces the situation
//    that its test needs.
// 3. Raise the number of fault kinds that the test `no_fault_leads_to_a_violation` expects.
// 4. Run `cargo xtask sim` and `cargo xtask sim --mutants`.

use core::time::Duration;

use crate::ids::TabId;
use crate::network::Path;
use crate::phase::Phase;
use crate::time::Moment;
use crate::uplink::Line;
use crate::workload::Slowness;

/// A planned fault.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fault {
    pub(crate) when: When,
    pub(crate) victim: Victim,
    pub(crate) kind: FaultKind,
}

/// When a fault strikes.
#[derive(Clone, Copy, Debug)]
pub(crate) enum When {
    At(Moment),
    /// This long after the host is first seen in a phase of a round.
    During {
        phase: Phase,
        round: u8,
        after: Duration,
    },
}

/// The tab that a fault strikes.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Victim {
    /// The tab that hosts when the fault strikes.
    Host,
    /// The first tab in the line of succession.
    Successor,
    Tab(TabId),
}

/// The kind of a fault.
#[derive(Clone, Copy, Debug)]
pub(crate) enum FaultKind {
    /// The page disappears without closing its connections. With `power`, the machine stops too, so
    /// that not even its sockets are closed.
    Crash { power: bool, back_after: Option<Duration> },
    /// The page is closed, or reloaded.
    Close { back_after: Option<Duration> },
    /// The page enters the back-forward cache and is shown again after `span`.
    Cache { span: Duration },
    /// The machine sleeps. The clocks of some machines stand still meanwhile.
    Sleep { span: Duration, stands_still: bool },
    /// The page's main thread is blocked: presses, messages and timers all wait.
    Block { span: Duration },
    /// The page is stalled by overload: it handles presses, while messages and timers wait.
    Stall { span: Duration },
    /// The page is hidden and frozen, while its connections stay open.
    Freeze { span: Duration },
    /// The machine has no network.
    Offline { span: Duration },
    /// Packets in one direction to another machine are lost. `to` is taken modulo the number of
    /// machines.
    OneWay { to: usize, span: Duration },
    /// Two groups of machines, given by the bits of `groups`, cannot reach each other. With
    /// `server` 1, the group whose bit is set cannot reach the server either; with 2, neither group
    /// can.
    Partition { groups: u64, server: u64, span: Duration },
    /// The machine reaches the server, and no other machine.
    DirectPathsDie { span: Duration },
    /// The machine changes to another network. Its connections and sockets are dead, and look open. If that
    /// `is_noticed`, the browser reports that it is online.
    Move { is_noticed: bool },
    /// The signalling server stops and loses its state.
    ServerDown { span: Duration },
    /// The uplink of a machine is full: packets wait there for `delay`.
    Congestion { span: Duration, delay: Duration },
    /// The uplink of a machine is narrow, so that its own traffic may fill it.
    NarrowLine { span: Duration, line: Line },
    /// The pages of a tab take time for each message and each frame.
    SlowPage { span: Duration, slowness: Slowness },
    /// Many packets are lost, on all paths.
    Loss { span: Duration, percent: u64 },
    /// The host removes the player.
    Remove,
    /// The player leaves.
    Leave,
}

/// How the effect of a fault ends.
#[derive(Clone, Debug)]
pub(crate) enum Repair {
    /// A page is opened again.
    Reopen(TabId),
    /// A page runs again, if it is still the same page (`life`). With `resumed`, its session gets
    /// `Input::Resumed` first.
    Thaw { tab: TabId, life: u16, resumed: bool },
    /// A machine wakes, and its network works again.
    Wake { tab: TabId, life: u16, stood_still: Duration, cuts: Vec<Path> },
    /// Paths are healed. The session in `notified` gets `Input::Resumed`, as browsers report that
    /// the network is back.
    Heal { cuts: Vec<Path>, notified: Option<TabId> },
    /// The signalling server runs again.
    Server,
    /// A congested uplink is free again.
    Drain(TabId),
    /// A narrow uplink is unlimited again.
    Widen(TabId),
    /// A slow page takes no time any more.
    SpeedUp(TabId),
    /// Losses are as before.
    Loss,
}

impl FaultKind {
    /// The name under which reports count it.
    pub(crate) const fn name(&self) -> &'static str {
        match self {
            Self::Crash { power: false, .. } => "page crashed",
            Self::Crash { power: true, .. } => "machine crashed",
            Self::Close { back_after: None } => "page closed",
            Self::Close { back_after: Some(_) } => "page reloaded",
            Self::Cache { .. } => "page cached and shown again",
            Self::Sleep { .. } => "machine slept",
            Self::Block { .. } => "page blocked",
            Self::Stall { .. } => "page stalled",
            Self::Freeze { .. } => "page frozen",
            Self::Offline { .. } => "network lost",
            Self::OneWay { .. } => "one-way link",
            Self::Partition { .. } => "partition",
            Self::DirectPathsDie { .. } => "direct paths died",
            Self::Move { .. } => "network changed",
            Self::ServerDown { .. } => "server restarted",
            Self::Congestion { .. } => "line congested",
            Self::NarrowLine { .. } => "line narrow",
            Self::SlowPage { .. } => "page slow",
            Self::Loss { .. } => "heavy loss",
            Self::Remove => "player removed",
            Self::Leave => "player left",
        }
    }

    /// Whether its only effect is that a page goes away, and perhaps comes back.
    pub(crate) const fn is_departure(&self) -> bool {
        matches!(self, Self::Crash { .. } | Self::Close { .. } | Self::Leave)
    }
}
