//! Every guest's game clock agrees with its host's, as far as the path between them allows. A byzantine host
//! can tell a newcomer any time, so only the clocks of honest hosts are compared.

use core::time::Duration;
use std::collections::BTreeMap;

use game::message::{self, Message};
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::time::RoomTime;
use seesaw_room::{LeadershipRole, LinkId};

use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;
use crate::time::Moment;
use crate::violation::Violation;
use crate::workload::Workload;

/// The largest difference between two clocks beyond what the path between them explains.
const CLOCK_ERROR: Duration = Duration::from_millis(20);

/// The time after which a guest has enough samples of a host's clock.
const CLOCK_SETTLES: Duration = Duration::from_secs(3);

/// The same if a byzantine host may have told it another time. The guest refuses the right one until it has closed
/// its link, after one refusal a second.
const CLOCK_RECOVERS: Duration = Duration::from_secs(12);

/// No ping or pong is longer, so longer messages are not decoded.
const PONG_BYTES: usize = 16;

#[derive(Debug)]
pub(super) struct ClockChecker {
    /// For each tab, since when it has run and been well connected with the host.
    steady_since: Vec<Moment>,
    /// For each tab, when its page was last slow or its uplink narrow.
    limited_at: Vec<Option<Moment>>,
    /// For each tab, when its unanswered pings were sent, by their nonce.
    pings: Vec<BTreeMap<u32, Moment>>,
    /// For each tab, who answered each of its pings, when that was sent, and after what time.
    round_trips: Vec<Vec<(TabId, Moment, Duration)>>,
}

impl ClockChecker {
    pub(super) fn new(tabs: usize) -> Self {
        Self {
            steady_since: vec![Moment::default(); tabs],
            limited_at: vec![None; tabs],
            pings: vec![BTreeMap::new(); tabs],
            round_trips: vec![Vec::new(); tabs],
        }
    }

    /// Compares all clocks with the host's. `host_known_since` says since when a tab has known the
    /// host.
    pub(super) fn check(
        &mut self,
        scene: &Scene,
        host_known_since: impl Fn(TabId) -> Moment,
    ) -> Result<(), Violation> {
        let Some(host) = scene.tabs.host() else { return Ok(()) };
        let now = scene.env.now();
        self.note_steady(scene, host);
        self.note_bottlenecks(scene);
        let honest = Some(&scene.tabs[host]).filter(|host| !host.is_byzantine());
        let Some(hosting) = honest.and_then(Tab::running) else { return Ok(()) };
        let right = hosting.room_time(scene.tabs[host].local(now));
        let host_term = hosting.state().host_term();
        let has_liars = scene.tabs.iter().any(Tab::is_byzantine);
        let time = if has_liars { CLOCK_RECOVERS } else { CLOCK_SETTLES };
        for page in scene.tabs.stayers() {
            let tab = page.id();
            let Some(session) = page.running() else { continue };
            let settled = now.since(host_known_since(tab)) > time
                && now.since(self.steady_since[tab.index()]) > time;
            if tab == host || session.state().host_term() != host_term || !settled {
                continue;
            }
            if self.awaits_first_sample(scene, page) {
                continue;
            }
            let by = difference(session.room_time(page.local(now)), right);
            // A relayed message takes two ways, each with its jitter.
            let network = &scene.env.network;
            let relayed = if scene.plan.has_relay { network.jitter() } else { Duration::ZERO };
            let backlog = self.backlog_in_samples(scene, page, host);
            let usual_round_trip =
                network.min_delay(tab, host) + network.min_delay(host, tab) + 2 * network.jitter();
            let Some(unnoticed) = self.unnoticed_step(now, (tab, host), usual_round_trip) else {
                continue;
            };
            let allowed =
                CLOCK_ERROR + (network.asymmetry(tab, host) + relayed + backlog) / 2 + unnoticed;
            if by > allowed && !self.is_explained_by_relay(scene, (page, host), by, time) {
                return Err(Violation::ClockOff { tab, by, allowed });
            }
        }
        Ok(())
    }

    /// The session in a tab sends a live message.
    pub(super) fn note_sent(&mut self, now: Moment, tab: TabId, bytes: &[u8]) {
        if let Some(Message::Room(RoomMessage::Ping { nonce, .. })) = decode_short(bytes) {
            self.pings[tab.index()].insert(nonce, now);
        }
    }

    /// The session in a tab gets a live message.
    pub(super) fn note_received(&mut self, scene: &Scene, tab: TabId, link: LinkId, bytes: &[u8]) {
        if let Some(Message::Room(RoomMessage::Pong { nonce, .. })) = decode_short(bytes)
            && let Some(sent_at) = self.pings[tab.index()].remove(&nonce)
            && let Some(peer) = scene.peer(tab, link)
        {
            let now = scene.env.now();
            self.round_trips[tab.index()].push((peer, sent_at, now.since(sent_at)));
        }
    }

    /// When `tab` sent the newest ping that `host` has answered. The relay may deliver older answers after it.
    pub(super) fn last_answered(&self, tab: TabId, host: TabId) -> Option<Moment> {
        let answers = self.round_trips[tab.index()].iter().filter(|(peer, ..)| *peer == host);
        answers.map(|&(_, sent_at, _)| sent_at).max()
    }

    /// Whether a slow page still has to read the answer that gives its clock a first sample. A page forgets its pings
    /// when it probes its host, as after a stall, so the answers that it reads first may be of no use.
    fn awaits_first_sample(&self, scene: &Scene, page: &Tab) -> bool {
        let now = scene.env.now();
        page.workload().is_some_and(Workload::is_slow)
            && page.running().is_some_and(|it| it.statistics(page.local(now)).clock_samples == 0)
            && self.is_pinging(now, page.id())
    }

    fn is_pinging(&self, now: Moment, tab: TabId) -> bool {
        self.pings[tab.index()].values().any(|&sent_at| now.since(sent_at) <= CLOCK_SETTLES)
    }

    /// By how much a disturbance may have moved a clock without the guest knowing. Only a ping that was sent after the
    /// disturbance can show a step, and only a step that is longer than the delay of its answer.
    ///
    /// Returns `None` while the guest pings without such an answer, so that its clock can be off by any amount.
    fn unnoticed_step(
        &self,
        now: Moment,
        (tab, host): (TabId, TabId),
        usual_round_trip: Duration,
    ) -> Option<Duration> {
        let steady_since = self.steady_since[tab.index()];
        let round_trips = self.round_trips[tab.index()].iter();
        let fresh =
            round_trips.filter(|&&(peer, sent_at, _)| peer == host && sent_at >= steady_since);
        if let Some(quickest) = fresh.map(|&(.., took)| took).min() {
            return Some(quickest.saturating_sub(usual_round_trip));
        }
        if self.is_pinging(now, tab) { None } else { Some(Duration::ZERO) }
    }

    /// For how long the samples of a guest's clock have waited for a slow page or a narrow uplink at either end. Such a
    /// backlog delays one direction only, so half of it becomes an error of the clock.
    ///
    /// The clock relies on its quickest samples. This takes the median, because a session ignores some of its pongs.
    fn backlog_in_samples(&self, scene: &Scene, page: &Tab, host: TabId) -> Duration {
        let tab = page.id();
        let Some(limited_at) = self.limited_at[tab.index()].max(self.limited_at[host.index()])
        else {
            return Duration::ZERO;
        };
        let now = page.local(scene.env.now());
        let samples = page.running().map_or(0, |session| session.statistics(now).clock_samples);
        // A clock that has forgotten its samples keeps the estimate that it had from them.
        let samples = if samples == 0 { game::limits::CLOCK_BURST } else { samples };
        let network = &scene.env.network;
        let shortest = network.min_delay(tab, host) + network.min_delay(host, tab);

        let to_host = self.round_trips[tab.index()].iter().filter(|(peer, ..)| *peer == host);
        let backlog = |&(_, sent_at, took): &(TabId, Moment, Duration)| {
            if sent_at <= limited_at { took.saturating_sub(shortest) } else { Duration::ZERO }
        };
        let mut backlogs: Vec<Duration> = to_host.rev().take(samples).map(backlog).collect();
        backlogs.sort_unstable();
        backlogs.get(backlogs.len() / 2).copied().unwrap_or_default()
    }

    fn note_bottlenecks(&mut self, scene: &Scene) {
        for page in scene.tabs.iter() {
            let is_slow = page.workload().is_some_and(Workload::is_slow);
            if is_slow || scene.env.network.uplink(page.id()).is_some() {
                self.limited_at[page.id().index()] = Some(scene.env.now());
            }
        }
    }

    /// Whether a clock that is off `by` so much is as good as the relay allows. On a socket, what follows a lost packet
    /// waits for it, so that all samples may be slow, or none has come. The error is then at most half of a round trip.
    fn is_explained_by_relay(
        &self,
        scene: &Scene,
        (page, host): (&Tab, TabId),
        by: Duration,
        time: Duration,
    ) -> bool {
        let is_recent = |at: Moment| scene.env.now().since(at) <= time;
        let has_losses = scene.plan.quality.loss_ppm > 0 || !scene.plan.faults.is_empty();
        let now = page.local(scene.env.now());
        let samples = page.running().map_or(0, |session| session.statistics(now).clock_samples);
        let to_host = self.round_trips[page.id().index()].iter().filter(|(peer, ..)| *peer == host);
        // A session that probes its host forgets its pings, so the last pongs need not be its samples.
        let possible = (0..).zip(to_host.rev()).take_while(|&(later, &(_, sent_at, took))| {
            later < samples || (samples > 0 && is_recent(sent_at + took))
        });
        let slowest = possible.map(|(_, &(.., round_trip))| round_trip).max();
        // A page whose socket is being replaced sends nothing, and still has the samples that came through the relay.
        let has_no_direct_path = page.transport().is_some_and(|transport| {
            let mut links = transport.links();
            links.any(|(link, peer)| {
                peer == Some(scene.tabs[host].player()) && transport.is_relayed(now, link)
            })
        });
        let has_relayed_samples = page
            .relayed_at()
            .is_some_and(|at| is_recent(at) || Some(at) >= self.last_answered(page.id(), host));
        has_losses
            && (has_no_direct_path || has_relayed_samples)
            && slowest.is_none_or(|slowest| by <= CLOCK_ERROR + slowest / 2)
    }

    /// Notes which tabs get bad samples of the host's clock now. That is every tab while losses are high. Otherwise
    /// it is a tab that is not the host's guest, or for which the page or the connection fails at either end.
    fn note_steady(&mut self, scene: &Scene, host: TabId) {
        let network = &scene.env.network;
        let runs = |tab| scene.tabs[tab].running().is_some() && !network.is_congested(tab);
        let term = |tab| scene.tabs[tab].session().map(|session| session.state().host_term());
        for tab in scene.tabs.ids() {
            let steady = !network.is_lossy()
                && term(tab) == term(host)
                && runs(host)
                && runs(tab)
                && scene.connects(tab, host)
                && is_guest(&scene.tabs[tab]);
            if !steady {
                self.steady_since[tab.index()] = scene.env.now();
            }
        }
    }
}

/// Decodes a message if it is short enough to be a ping or a pong.
fn decode_short(bytes: &[u8]) -> Option<Message> {
    if bytes.len() > PONG_BYTES {
        return None;
    }
    message::decode(bytes).ok()
}

/// Whether the page has greeted a host and follows it.
fn is_guest(tab: &Tab) -> bool {
    let role = tab.running().map(|session| session.leadership().role);
    matches!(role, Some(LeadershipRole::Guest { .. }))
}

fn difference(one: RoomTime, other: RoomTime) -> Duration {
    one.saturating_since(other).max(other.saturating_since(one))
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOST: TabId = TabId::new(0);
    const GUEST: TabId = TabId::new(1);
    const USUAL: Duration = Duration::from_millis(100);

    fn second(number: u64) -> Moment {
        Moment::default() + Duration::from_secs(number)
    }

    /// A disturbance has ended after 10 s. A ping from before was answered after it.
    fn after_disturbance() -> ClockChecker {
        let mut checker = ClockChecker::new(2);
        checker.steady_since[GUEST.index()] = second(10);
        checker.round_trips[GUEST.index()].push((HOST, second(5), Duration::from_secs(6)));
        checker
    }

    #[test]
    fn a_clock_may_be_off_until_a_ping_from_after_the_disturbance_is_answered() {
        let mut checker = after_disturbance();
        checker.pings[GUEST.index()].insert(1, second(13));
        assert_eq!(checker.unnoticed_step(second(14), (GUEST, HOST), USUAL), None);

        checker.round_trips[GUEST.index()].push((HOST, second(11), 3 * USUAL));
        assert_eq!(checker.unnoticed_step(second(14), (GUEST, HOST), USUAL), Some(2 * USUAL));

        checker.round_trips[GUEST.index()].push((HOST, second(12), USUAL));
        assert_eq!(checker.unnoticed_step(second(14), (GUEST, HOST), USUAL), Some(Duration::ZERO));
    }

    #[test]
    fn a_guest_that_stops_pinging_has_no_excuse_for_its_clock() {
        let mut checker = after_disturbance();
        checker.pings[GUEST.index()].insert(1, second(10));

        assert_eq!(checker.unnoticed_step(second(14), (GUEST, HOST), USUAL), Some(Duration::ZERO));
    }
}
