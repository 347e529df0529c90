//! A model of WebRTC peer connections, with session descriptions, candidates, two channels, and failures that are
//! noticed late. It simplifies two things. A connection has only one path, so an ICE restart finds no other. And a
//! description contains only the id of its end.

mod ends;

use core::time::Duration;
use std::collections::BTreeMap;

use seesaw_protocol::peer::Channel;
use seesaw_protocol::signalling::{Candidate, Description};
use seesaw_room::{Input, LinkId};

use crate::environment::Environment;
use crate::event::{Delivery, Event};
use crate::ids::{EndId, TabId};
use crate::time::Moment;
use crate::uplink::Carrier;

use ends::{End, Ends};

pub(crate) use ends::State;

/// The interval at which ICE tries to connect.
const CONNECT_AGAIN: Duration = Duration::from_millis(400);
/// How many times ICE tries to connect: for 16 seconds in all, as browsers do.
const CONNECT_TRIES: u32 = 40;

/// All connections between pages.
#[derive(Debug)]
pub(crate) struct Connections {
    ends: Ends,
    /// For each tab, the ends of its links that are not closed.
    links: Vec<BTreeMap<LinkId, EndId>>,
}

/// Questions, which change nothing.
impl Connections {
    pub(crate) fn new(tabs: usize) -> Self {
        Self { ends: Ends::default(), links: vec![BTreeMap::new(); tabs] }
    }

    /// The links of a tab.
    pub(crate) fn links(&self, tab: TabId) -> Vec<LinkId> {
        self.links[tab.index()].keys().copied().collect()
    }

    pub(crate) fn link_count(&self, tab: TabId) -> usize {
        self.links[tab.index()].len()
    }

    /// Each link of a tab: the tab at its other end, and how far it is.
    pub(crate) fn states(
        &self,
        tab: TabId,
    ) -> impl Iterator<Item = (LinkId, Option<TabId>, State)> {
        self.links[tab.index()].iter().map(|(&link, &end)| {
            let end = &self.ends[end];
            (link, end.remote.map(|remote| self.ends[remote].tab), end.state)
        })
    }

    /// When the last control message that is now on its way arrives.
    pub(crate) fn last_arrival(&self) -> Moment {
        let is_awaited = |end: &&End| end.state != State::Closed && end.inbound.len() > 0;
        let arrivals = self.ends.iter().filter(is_awaited).map(|end| end.inbound.last());
        arrivals.max().unwrap_or_default()
    }
}

/// Making connections.
impl Connections {
    pub(crate) fn make_offer(&mut self, env: &mut Environment, tab: TabId, link: LinkId) {
        if !self.links[tab.index()].contains_key(&link) {
            self.add_end(env, tab, link, None, true);
        }
    }

    pub(crate) fn make_answer(
        &mut self,
        env: &mut Environment,
        tab: TabId,
        link: LinkId,
        offer: &Description,
    ) {
        let remote = self.ends.described_by(offer);
        let end = self.add_end(env, tab, link, remote, false);
        if remote.is_none() {
            env.queue.after(Duration::ZERO, Event::Down { end });
        }
    }

    fn add_end(
        &mut self,
        env: &mut Environment,
        tab: TabId,
        link: LinkId,
        remote: Option<EndId>,
        offered: bool,
    ) -> EndId {
        let end = self.ends.add(tab, link, remote, offered);
        self.links[tab.index()].insert(link, end);
        let span = env.rng.millis(2, 12);
        env.queue.after(span, Event::Described { end });
        end
    }

    /// The browser has made the end's own description.
    pub(crate) fn described(&self, end: EndId) -> Option<Delivery> {
        let End { tab, link, offered, state, .. } = self.ends[end];
        if state == State::Closed {
            return None;
        }
        let kind = if offered { "offer" } else { "answer" };
        let description = Description { kind: kind.into(), sdp: format!("v=0 {end}\r\n") };
        Some(Delivery::new(tab, Input::Described { link, description }))
    }

    /// The browser has found a candidate.
    pub(crate) fn gathered(&self, end: EndId) -> Option<Delivery> {
        let End { tab, link, state, .. } = self.ends[end];
        if state == State::Closed {
            return None;
        }
        let candidate = Candidate { candidate: format!("candidate {end}"), ..Candidate::default() };
        Some(Delivery::new(tab, Input::Gathered { link, candidate }))
    }

    pub(crate) fn take_answer(
        &mut self,
        env: &mut Environment,
        tab: TabId,
        link: LinkId,
        answer: &Description,
    ) {
        let Some(&end) = self.links[tab.index()].get(&link) else { return };
        let remote = self.ends.described_by(answer);
        self.ends[end].remote = remote;
        match remote {
            Some(_) => self.begin_to_connect(env, end),
            None => env.queue.after(Duration::ZERO, Event::Down { end }),
        }
    }

    pub(crate) fn take_candidate(&mut self, env: &mut Environment, tab: TabId, link: LinkId) {
        if let Some(&end) = self.links[tab.index()].get(&link) {
            self.ends[end].candidates += 1;
            self.begin_to_connect(env, end);
        }
    }

    /// Lets two ends try to connect once they know each other and one of them has a candidate.
    fn begin_to_connect(&mut self, env: &mut Environment, end: EndId) {
        let Some(remote) = self.ends[end].remote else { return };
        let one = &self.ends[end];
        let other = &self.ends[remote];
        let ready = other.remote == Some(end)
            && one.offered != other.offered
            && one.candidates + other.candidates > 0
            && one.state == State::Describing
            && other.state == State::Describing;
        if ready {
            let offerer = if one.offered { end } else { remote };
            self.ends[end].state = State::Connecting;
            self.ends[remote].state = State::Connecting;
            env.queue.after(Duration::ZERO, Event::Connect { offerer, tries: 0 });
        }
    }

    /// Two ends try to reach each other, and try again later if they cannot.
    pub(crate) fn connect(&self, env: &mut Environment, offerer: EndId, tries: u32) {
        let Some(answerer) = self.ends[offerer].remote else { return };
        let ends = [offerer, answerer];
        if ends.iter().any(|&end| self.ends[end].state == State::Closed) {
            return;
        }
        let one = self.ends[offerer].tab;
        let other = self.ends[answerer].tab;
        let network = &mut env.network;
        if tries >= CONNECT_TRIES {
            for end in ends {
                env.queue.after(Duration::ZERO, Event::Down { end });
            }
        } else if !network.connects(one, other) || network.loses() || network.loses() {
            env.queue.after(CONNECT_AGAIN, Event::Connect { offerer, tries: tries + 1 });
        } else {
            // A connectivity check, and the two round trips each of DTLS and SCTP, which overlap.
            let round_trip = network.delay(one, other) + network.delay(other, one);
            let up = round_trip * 3;
            env.queue.after(up, Event::Up { end: answerer });
            // Longer than the answerer's hello takes, or shorter.
            env.queue.after(up + network.delay(other, one), Event::Up { end: offerer });
        }
    }

    /// The channels of an end open, if they are not open yet.
    pub(crate) fn up(&mut self, end: EndId) -> Option<Delivery> {
        let End { tab, link, ref mut state, .. } = self.ends[end];
        if *state != State::Connecting {
            return None;
        }
        *state = State::Open;
        Some(Delivery::new(tab, Input::LinkUp { link }))
    }
}

/// Messages.
impl Connections {
    pub(crate) fn send(
        &mut self,
        env: &mut Environment,
        tab: TabId,
        link: LinkId,
        channel: Channel,
        bytes: Vec<u8>,
    ) {
        let Some(&end) = self.links[tab.index()].get(&link) else { return };
        let End { state: State::Open, remote: Some(remote), .. } = self.ends[end] else { return };
        if self.ends[remote].state == State::Closed || self.ends[end].is_severed {
            return;
        }
        match channel {
            Channel::Control => self.send_control(env, tab, remote, bytes),
            Channel::Live => self.send_live(env, tab, remote, bytes),
        }
    }

    fn send_control(&mut self, env: &mut Environment, from: TabId, end: EndId, bytes: Vec<u8>) {
        let End { tab: to, ref mut inbound, .. } = self.ends[end];
        let size = Carrier::DataChannel.bytes_on_line(bytes.len());
        let (arrives, last_sent) = env.network.reliably(env.queue.now(), from, to, size);
        let arrives = inbound.send(bytes, arrives);
        env.tally.control_waiting = env.tally.control_waiting.max(inbound.len());
        env.queue.at(arrives, Event::Control { end, last_sent_us: last_sent.as_micros() });
    }

    fn send_live(&self, env: &mut Environment, from: TabId, end: EndId, bytes: Vec<u8>) {
        let to = self.ends[end].tab;
        let size = Carrier::DataChannel.bytes_on_line(bytes.len());
        let Some(queueing) = env.network.pass_uplink(env.queue.now(), from, to, size) else {
            env.tally.lost += 1;
            return;
        };
        if !env.network.reaches(from, to) || env.network.loses() {
            env.tally.lost += 1;
            return;
        }
        if env.network.doubles() {
            env.tally.doubled += 1;
            let span = queueing + env.network.delay(from, to);
            env.queue.after(span, Event::Live { end, bytes: bytes.clone() });
        }
        let span = queueing + env.network.delay(from, to);
        env.queue.after(span, Event::Live { end, bytes });
    }

    /// Whether the next control message can arrive now. If it cannot because its path is cut, it is
    /// sent again later; if its sender has closed, it is lost with everything that follows it.
    pub(crate) fn control_arrives(
        &mut self,
        env: &Environment,
        end: EndId,
        last_sent_us: u64,
    ) -> bool {
        let End { tab, remote, state, is_severed, .. } = self.ends[end];
        let Some(remote) = remote else { return false };
        if state == State::Closed || is_severed {
            return false;
        }
        let remote = &self.ends[remote];
        let closed_before = remote.closed_at.is_some_and(|at| at.as_micros() < last_sent_us);
        if !env.network.connects(tab, remote.tab) {
            self.ends[end].inbound.miss();
            return false;
        }
        if closed_before {
            self.ends[end].inbound.clear();
        }
        !closed_before
    }

    /// Takes out the next control message.
    pub(crate) fn take_control(&mut self, end: EndId) -> Option<Delivery> {
        let End { tab, link, ref mut inbound, .. } = self.ends[end];
        let bytes = inbound.arrive()?;
        Some(Delivery::new(tab, Input::Received { link, channel: Channel::Control, bytes }))
    }

    /// A live message arrives. It is lost unless the end is open.
    pub(crate) fn take_live(&self, end: EndId, bytes: Vec<u8>) -> Option<Delivery> {
        let End { tab, link, state, .. } = self.ends[end];
        if state != State::Open {
            return None;
        }
        Some(Delivery::new(tab, Input::Received { link, channel: Channel::Live, bytes }))
    }

    /// Plans the arrival of messages again that could not arrive while their path was cut.
    pub(crate) fn resend_missed(&mut self, env: &mut Environment) {
        for end in self.ends.ids() {
            let End { tab, remote: Some(remote), .. } = self.ends[end] else { continue };
            if !env.network.connects(tab, self.ends[remote].tab) {
                continue;
            }
            let missed = self.ends[end].inbound.take_missed();
            // The retransmission timeout that now runs may have backed off to seconds.
            let span = env.rng.millis(20, 2_000);
            let last_sent_us = (env.now() + span).as_micros();
            for _ in 0..missed {
                env.queue.after(span, Event::Control { end, last_sent_us });
            }
        }
    }
}

/// Closing connections.
impl Connections {
    /// The browser notices that a connection is over.
    pub(crate) fn down(&mut self, env: &Environment, end: EndId) -> Option<Delivery> {
        let End { tab, link, state, .. } = self.ends[end];
        if state == State::Closed {
            return None;
        }
        self.ends.close(end, env.now());
        self.links[tab.index()].remove(&link);
        Some(Delivery::new(tab, Input::LinkDown { link }))
    }

    /// A page closes its end. The other end learns of it at once, unless the notice is lost.
    pub(crate) fn close(&mut self, env: &mut Environment, tab: TabId, link: LinkId) {
        let Some(end) = self.links[tab.index()].remove(&link) else { return };
        let was_open = self.ends[end].state == State::Open;
        self.ends.close(end, env.now());
        let Some(remote) = self.ends[end].remote else { return };
        let other = &self.ends[remote];
        if other.remote != Some(end) || other.state == State::Closed {
            return;
        }
        let to = other.tab;
        let last = other.inbound.last();
        let lost = env.network.loses() && env.network.loses();
        if was_open && !other.is_severed && env.network.connects(tab, to) && !lost {
            let at = (env.queue.now() + env.network.delay(tab, to)).max(last);
            env.queue.at(at, Event::Down { end: remote });
        } else {
            miss_consent(env, remote);
        }
    }

    /// A page disappears: its ends stop answering without any notice.
    pub(crate) fn vanish(&mut self, env: &mut Environment, tab: TabId) {
        for end in core::mem::take(&mut self.links[tab.index()]).into_values() {
            self.ends.close(end, env.now());
            if let Some(remote) = self.ends[end].remote
                && self.ends[remote].remote == Some(end)
            {
                miss_consent(env, remote);
            }
        }
    }

    /// A machine has changed its network: nothing passes between its open ends and theirs any more.
    pub(crate) fn sever(&mut self, env: &mut Environment, tab: TabId) {
        for &end in self.links[tab.index()].values() {
            let End { state: State::Open, remote: Some(remote), .. } = self.ends[end] else {
                continue;
            };
            for end in [end, remote] {
                self.ends[end].is_severed = true;
                self.ends[end].inbound.clear();
                miss_consent(env, end);
            }
        }
    }

    /// Paths were cut: open connections on them fail, unless the paths are healed in time.
    pub(crate) fn watch_consent(&self, env: &mut Environment) {
        for end in self.ends.ids() {
            let End { tab, remote: Some(remote), state: State::Open, .. } = self.ends[end] else {
                continue;
            };
            let other = self.ends[remote].tab;
            if !env.network.connects(tab, other) {
                let epoch = env.network.epoch(tab, other);
                let span = env.rng.millis(15_000, 30_000);
                env.queue.after(span, Event::ConsentExpires { end, epoch });
            }
        }
    }

    /// Whether the path of an end has been cut ever since `epoch`.
    pub(crate) fn consent_expired(&self, env: &Environment, end: EndId, epoch: u32) -> bool {
        let End { tab, remote: Some(remote), .. } = self.ends[end] else { return false };
        let other = self.ends[remote].tab;
        !env.network.connects(tab, other) && env.network.epoch(tab, other) == epoch
    }
}

/// Browsers report a connection as failed 15 to 30 seconds after the last answer (RFC 7675).
fn miss_consent(env: &mut Environment, end: EndId) {
    let span = env.rng.millis(15_000, 30_000);
    env.queue.after(span, Event::Down { end });
}
