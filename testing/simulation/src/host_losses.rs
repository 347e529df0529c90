//! Measures how soon a dead host is replaced, and how often a living host is replaced by mistake. A failure detector
//! can only trade one for the other (Chen, Toueg and Aguilera 2002, "On the quality of service of failure detectors").

use core::time::Duration;

use game::stage::Stage;
use seesaw_room::Connection;

use crate::ids::TabId;
use crate::observation::{Change, Observation};
use crate::plan::Plan;
use crate::report::Report;
use crate::scene::Scene;
use crate::simulation::play;
use crate::tab::Tab;
use crate::time::Moment;

/// The longest time after a page was blocked in which others may replace it for that: their messages about its
/// silence are still under way.
const BLOCK_NOTICED: Duration = Duration::from_secs(1);

/// The losses of hosts in rounds, of one run or of several.
#[derive(Clone, Debug, Default)]
pub struct HostLosses {
    /// The hosts whose machines died in a round.
    pub deaths: Vec<Death>,
    /// How often another player became the host in a round although the host's page ran, and had run for the
    /// last second. All machines that are left can reach each other, so only delays and losses of packets can
    /// be the cause.
    pub false_alarms: u32,
    /// How often another player became the host in a round while the host's page was blocked, or within a second
    /// after that.
    pub stalls: u32,
}

/// A host whose machine died in a round.
#[derive(Clone, Copy, Debug)]
pub struct Death {
    /// The time until every player that was left hosted, or was connected with a host whose page ran.
    pub replaced_after: Duration,
    /// The longest round trip between the dead or the new host and another player, without jitter.
    pub round_trip: Duration,
}

impl HostLosses {
    /// Adds those of other runs.
    #[must_use]
    pub fn and(mut self, other: Self) -> Self {
        self.deaths.extend(other.deaths);
        self.false_alarms += other.false_alarms;
        self.stalls += other.stalls;
        self
    }
}

/// Runs a seed with other faults than [`run`](crate::run). In the first of two rounds, the host's page and that
/// of any player stand still for 50 to 900 ms. In the second one the host's machine dies. Packets are
/// delayed and lost as in any run.
#[must_use]
pub fn run_with_silent_host(seed: u64) -> (Report, HostLosses) {
    let mut watch = Watch::default();
    let mut observer = |observation: &Observation<'_>| watch.look(observation.scene());
    let (report, _) = play(seed, false, Some(&mut observer), Plan::with_silent_host);
    (report, watch.losses)
}

/// What followed the death of a host.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct Succession {
    /// The time until another player hosted. `None` if no host died.
    pub claimed_after: Option<Duration>,
    /// The time until every other player was connected with a living host.
    pub followed_after: Option<Duration>,
}

/// Runs a seed in which all `players` are relayed, and a tenth of all packets is lost.
///
/// The host dies in the second of two rounds. With an even seed, its machine stops. With an odd seed, only its page
/// crashes, and what waits in its socket is still delivered. [`Tally::replaced`](crate::Tally::replaced) counts the
/// hosts that were replaced while they lived. With `verbose`, the log has a line for everything that happened.
#[must_use]
pub fn run_with_lossy_crowd(
    seed: u64,
    players: usize,
    verbose: bool,
) -> (Report, Succession, Vec<String>) {
    let mut died_at = None;
    let mut succession = Succession::default();
    let mut observer = |observation: &Observation<'_>| {
        let scene = observation.scene();
        let now = observation.now();
        // No other page is closed in such a run.
        if observation.changed().1 == Change::Closed {
            died_at.get_or_insert(now);
        }
        if let Some(died_at) = died_at
            && succession.followed_after.is_none()
            && scene.tabs.host().is_some()
        {
            succession.claimed_after.get_or_insert(now.since(died_at));
            if have_a_host(scene) {
                succession.followed_after = Some(now.since(died_at));
            }
        }
    };
    let plan = |rng: &mut _| Plan::with_lossy_crowd(rng, players, seed.is_multiple_of(2));
    let (report, lines) = play(seed, verbose, Some(&mut observer), plan);
    (report, succession, lines)
}

/// Runs a seed in which one page is stalled for up to 8 s of a round: it handles presses, but no messages or timers.
/// Nothing else goes wrong. The observer is called as in [`run_observed`](crate::run_observed).
#[must_use]
pub fn run_with_stalled_page(seed: u64, observer: &mut dyn FnMut(&Observation<'_>)) -> Report {
    play(seed, false, Some(observer), |rng| Plan::with_one_stalled_page(rng, seed)).0
}

#[derive(Default)]
struct Watch {
    host: Option<TabId>,
    /// The host before this one.
    former: Option<TabId>,
    /// When the host's page was last blocked.
    blocked_at: Moment,
    /// When the host died, until all others have one again.
    died_at: Option<Moment>,
    losses: HostLosses,
}

impl Watch {
    fn look(&mut self, scene: &Scene) {
        let now = scene.env.now();
        let host = scene.tabs.host();
        if let (Some(died_at), Some(host)) = (self.died_at, host) {
            if have_a_host(scene) {
                let hosts = self.former.into_iter().chain([host]);
                let round_trip =
                    hosts.map(|host| round_trip(scene, host)).max().unwrap_or_default();
                let replaced_after = now.since(died_at);
                self.losses.deaths.push(Death { replaced_after, round_trip });
                self.died_at = None;
                self.host = Some(host);
            }
        } else if host == self.host {
            if host.is_some_and(|host| scene.tabs[host].running().is_none()) {
                self.blocked_at = now;
            }
        } else if self.died_at.is_none() {
            let former = core::mem::replace(&mut self.host, host);
            // An incumbent that some guest still follows takes its place back. No alarm is the cause of that.
            let is_back = core::mem::replace(&mut self.former, former) == host && host.is_some();
            if let Some(former) = former
                && is_in_round(scene)
                && !is_back
            {
                self.record_loss(now, &scene.tabs[former]);
            }
        }
    }

    fn record_loss(&mut self, now: Moment, former: &Tab) {
        if former.session().is_none() {
            self.died_at = Some(now);
        } else if now.since(self.blocked_at) < BLOCK_NOTICED {
            self.losses.stalls += 1;
        } else {
            self.losses.false_alarms += 1;
        }
    }
}

fn is_in_round(scene: &Scene) -> bool {
    let mut stages = scene.tabs.iter().filter_map(|tab| tab.session()?.state().stage());
    stages.all(|record| matches!(record.stage, Stage::Round { .. }))
}

/// Whether each player that is left hosts, or is connected with a host whose page runs.
fn have_a_host(scene: &Scene) -> bool {
    let sessions = || scene.tabs.iter().filter_map(|tab| Some((tab, tab.session()?)));
    // Snapshots are dear, so the terms of all pages are looked at first.
    sessions().all(|(tab, session)| {
        session.state().host_term().is_some_and(|term| scene.can_reach_host(tab.id(), term.host))
    }) && sessions().all(|(tab, session)| {
        let snapshot = session.snapshot(tab.local(scene.env.now()));
        matches!(snapshot.connection, Connection::Connected { .. })
    })
}

/// The longest round trip between a host and another player that is left.
fn round_trip(scene: &Scene, host: TabId) -> Duration {
    let network = &scene.env.network;
    let others = scene.tabs.iter().filter(|tab| tab.session().is_some()).map(Tab::id);
    let round_trips = others.map(|tab| network.min_delay(tab, host) + network.min_delay(host, tab));
    round_trips.max().unwrap_or_default()
}
