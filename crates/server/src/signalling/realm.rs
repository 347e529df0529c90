//! The signalling realm: the [`Broker`] and the outboxes of all sockets, behind one lock. It
//! provides the time, and carries out the broker's commands.
//!
//! The task of a socket calls the realm itself, so a message goes from one socket to another
//! without a task between them. An input takes about a microsecond, and nothing waits while the
//! lock is held.

mod nodes;
mod relay;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use broker::{
    Broker, CloseReason, Command, ConnectParams, ConnectRefusal, DeliveryFailure, Event, Input,
    Output, PeerId, SocketId, Source,
};
use seesaw_protocol::id::Address;
use seesaw_protocol::signalling::{CLOSE_REPLACED, CODE_PREFIX, Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;
use serde::Serialize;
use serde_json::value::RawValue;
use tokio_util::sync::CancellationToken;
use tracing::debug;
use uuid::Uuid;

use self::nodes::Nodes;
pub(crate) use self::nodes::{NodeStatistics, Outbound, ParcelOutgoing};
pub(crate) use self::relay::RelayStatistics;
use self::relay::Relaying;
use crate::http::websocket::{CloseFrame, Outgoing};
use crate::net::tally::{Refusal, Tally};
use crate::signalling::log::{self, Cause, Id};
use crate::signalling::outbox::{Outbox, Unwritten};
use crate::system::clock::Clock;

/// A message's payload: JSON text that is relayed as it arrived.
pub(crate) type RawPayload = Box<RawValue>;

/// How often timeouts are looked for. One sweep serves all clients, so that none needs a timer.
const SWEEP_INTERVAL: Duration = Duration::from_millis(100);

/// The number of sweeps between two sweeps of the relay: one second.
const RELAY_SWEEPS: u64 = 10;

/// The number of sweeps between two log lines about refusals: ten seconds.
const LOG_SWEEPS: u64 = 100;

/// At shutdown, each client is asked to reconnect after a random delay below this, in milliseconds. PeerJS and browsers
/// ignore the hint; programs that honour it spread their reconnections evenly.
const RETURN_WITHIN_MS: u32 = 5_000;

/// The close code "service restart" (RFC 6455 section 7.4.2, IANA's registry).
const RESTART: u16 = 1012;

/// The approximate length of a message without its payload, in bytes.
const ENVELOPE_BYTES: usize = 160;

/// The signalling realm.
#[derive(Debug)]
pub(crate) struct Realm {
    state: Mutex<State>,
    tally: Arc<Tally>,
    next_socket: AtomicU64,
    unwritten: Arc<Unwritten>,
    clock: Clock,
}

/// The sizes of the realm at one moment, for the metrics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct RealmStatus {
    /// Sockets of registered clients.
    pub(crate) sockets: usize,
    /// Registered ids.
    pub(crate) ids: usize,
    /// Registered ids that are a game's address.
    pub(crate) rooms: usize,
    /// Charged bytes of messages that wait for absent peers.
    pub(crate) queued: usize,
    /// Charged bytes of messages that wait to be written to their socket.
    pub(crate) unwritten: usize,
}

#[derive(Debug)]
struct State {
    /// The time at which the lock was last taken.
    now: Instant,
    broker: Broker<RawPayload>,
    /// One for each socket that the broker may still name in a command.
    outboxes: BTreeMap<SocketId, Arc<Outbox>>,
    /// The capacity of each outbox, in charged bytes.
    outbox_bytes: usize,
    tally: Arc<Tally>,
    /// How many of the registered ids are a game's address.
    rooms: usize,
    /// The other nodes, if the realm has several.
    nodes: Option<Nodes>,
    relaying: Option<Relaying>,
    is_stopped: bool,
}

impl Realm {
    /// A realm without clients.
    pub(crate) fn new(config: broker::Config, outbox_bytes: usize, tally: Arc<Tally>) -> Self {
        let state = State {
            now: Instant::default(),
            broker: Broker::new(config),
            outboxes: BTreeMap::new(),
            outbox_bytes,
            tally: Arc::clone(&tally),
            rooms: 0,
            nodes: None,
            relaying: None,
            is_stopped: false,
        };
        Self {
            state: Mutex::new(state),
            tally,
            next_socket: AtomicU64::new(1),
            unwritten: Arc::default(),
            clock: Clock::start(),
        }
    }

    /// Checks for timeouts until `stop` is cancelled, and then closes all sockets. Stops early if the lock is poisoned,
    /// because a task panicked while changing the realm.
    pub(crate) async fn run(&self, stop: CancellationToken) {
        let sweep = async {
            let mut ticks = tokio::time::interval(SWEEP_INTERVAL);
            let mut logged = [0; Refusal::ALL.len()];
            for sweep in 1_u64.. {
                ticks.tick().await;
                if self.state.is_poisoned() {
                    return;
                }
                if sweep.is_multiple_of(LOG_SWEEPS) {
                    self.tally.log_refused(&mut logged);
                }
                let state = &mut *self.lock();
                state.tick();
                if let Some(relaying) = &mut state.relaying
                    && sweep.is_multiple_of(RELAY_SWEEPS)
                {
                    relaying.relay.sweep(state.now);
                }
            }
        };
        stop.run_until_cancelled(sweep).await;
        let mut state = self.lock();
        state.is_stopped = true;
        state.leave_nodes();
        for (&socket, outbox) in &state.outboxes {
            close_for_restart(socket, outbox);
        }
    }

    /// An outbox for a new socket.
    pub(crate) fn outbox(&self) -> Arc<Outbox> {
        Arc::new(Outbox::new(Arc::clone(&self.unwritten)))
    }

    /// Reports a new socket and returns its id. The realm answers through `outbox`.
    pub(crate) fn connect(
        &self,
        source: Source,
        (params, wants_relay): (ConnectParams, bool),
        outbox: &Arc<Outbox>,
    ) -> SocketId {
        let socket = SocketId(self.next_socket.fetch_add(1, Ordering::Relaxed));
        let mut state = self.lock();
        state.outboxes.insert(socket, Arc::clone(outbox));
        if wants_relay && let Some(relaying) = &mut state.relaying {
            relaying.relay.connect(socket, source);
        }
        state.connect(socket, source, params);
        if state.is_stopped {
            close_for_restart(socket, outbox);
        }
        socket
    }

    /// Passes on a message that arrived on a socket; `bytes` is its length on the wire.
    pub(crate) fn received(&self, socket: SocketId, message: Envelope<RawPayload>, bytes: usize) {
        self.lock().receive(socket, message, bytes);
    }

    /// Reports a frame that is not a message.
    pub(crate) fn frame(&self, socket: SocketId, bytes: usize) {
        self.lock().input(Input::Frame { socket, bytes });
    }

    /// Reports that a socket is closed. To be called once for each socket. `cause` is `None` if the realm itself has
    /// closed the socket.
    pub(crate) fn closed(&self, socket: SocketId, cause: Option<&Cause>) {
        let mut state = self.lock();
        let outbox = state.remove_open_outbox(socket);
        if outbox.is_some()
            && let Some(cause) = cause
        {
            log::closed(socket, cause);
        }
        state.forget_claim(socket);
        if let Some(relaying) = &mut state.relaying {
            relaying.relay.disconnect(socket);
        }
        state.input(Input::Closed { socket });
    }

    /// Charges a request to the rate limit of `source`, unless the source is in debt. The error is the time to wait.
    pub(crate) fn charge(&self, source: Source, bytes: usize) -> Result<(), Duration> {
        self.pay(|broker, now| broker.charge_source(now, source, bytes))
    }

    /// Charges requested work to `source`, but only if its rate limit covers the whole cost. The error is the time to
    /// wait until it does.
    pub(crate) fn sell_work(&self, source: Source, bytes: usize) -> Result<(), Duration> {
        self.pay(|broker, now| broker.sell_work(now, source, bytes))
    }

    fn pay(
        &self,
        charge: impl FnOnce(&mut Broker<RawPayload>, Instant) -> Result<(), Instant>,
    ) -> Result<(), Duration> {
        let mut state = self.lock();
        let now = state.now;
        charge(&mut state.broker, now).map_err(|until| {
            self.tally.count_refused(Refusal::RequestsOfAddress);
            until.saturating_since(now)
        })
    }

    /// Counts a refusal that the broker does not know of.
    pub(crate) fn count_refused(&self, refusal: Refusal) {
        self.tally.count_refused(refusal);
    }

    /// The registered ids of all nodes, in ascending order. Join codes are omitted: they give access to a game.
    pub(crate) fn peer_ids(&self) -> Vec<String> {
        let state = self.lock();
        let ids = state.broker.peer_ids().chain(state.broker.remote_ids());
        let ids = ids.filter(|id| !id.as_str().starts_with(CODE_PREFIX));
        ids.map(ToString::to_string).collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// The present sizes of the realm.
    pub(crate) fn status(&self) -> RealmStatus {
        let state = self.lock();
        RealmStatus {
            sockets: state.outboxes.len(),
            ids: state.broker.clients(),
            rooms: state.rooms,
            queued: state.broker.queued_bytes(),
            unwritten: self.unwritten.total(),
        }
    }

    /// Converts a time on the realm's clock to tokio's clock.
    pub(crate) fn tokio_instant(&self, at: Instant) -> tokio::time::Instant {
        self.clock.tokio_instant(at)
    }

    /// Ignores poisoning, so that the server can still close its sockets when it stops after a panic. The clock is read
    /// under the lock, so that the broker never sees time go backwards.
    fn lock(&self) -> MutexGuard<'_, State> {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        state.now = self.clock.now();
        state
    }
}

impl State {
    /// Handles one input and carries out all commands that result.
    fn input(&mut self, input: Input<RawPayload>) {
        self.broker.handle_input(self.now, input);
        while let Some(output) = self.broker.poll_output() {
            match output {
                Output::Command(Command::Send { socket, message, charged_to }) => {
                    self.send(socket, message, charged_to);
                }
                Output::Command(Command::Pause { socket, until }) => {
                    if let Some(outbox) = self.outboxes.get(&socket) {
                        outbox.pause(until);
                    }
                }
                Output::Command(Command::Refuse { socket, refusal }) => {
                    self.refuse(socket, refusal);
                }
                Output::Command(Command::Close { socket, reason }) => self.close(socket, reason),
                Output::Command(Command::Forward { message, source }) => {
                    self.forward(message, source);
                }
                Output::Event(event) => {
                    self.record(&event);
                    if let Some(relaying) = &mut self.relaying {
                        relaying.relay.observe(&event);
                    }
                    match event {
                        Event::Unregistered { id, .. } => self.release(id),
                        Event::Guessed(guess) => self.share(guess),
                        _ => {}
                    }
                }
            }
        }
    }

    fn send(&mut self, socket: SocketId, message: Envelope<RawPayload>, charged_to: Source) {
        let has_relay = || self.relaying.as_ref().is_some_and(|it| it.relay.serves(socket));
        let frame = if message.kind == Kind::Open && has_relay() {
            let announcement = seesaw_protocol::relay::announcement();
            Outgoing::text(ENVELOPE_BYTES, |buffer| write_json(buffer, &announcement))
        } else {
            text(&message)
        };
        let failure = match self.outboxes.get(&socket) {
            Some(outbox) => match outbox.send(frame, charged_to, self.outbox_bytes) {
                Ok(()) => return,
                Err(crate::signalling::outbox::Full) => DeliveryFailure::Full,
            },
            None => DeliveryFailure::Gone,
        };
        // The outputs of this input are polled by the loop in `input`.
        self.broker.handle_input(self.now, Input::Undelivered { socket, message, failure });
    }

    fn refuse(&mut self, socket: SocketId, refusal: ConnectRefusal) {
        self.tally.count_refused(match refusal {
            ConnectRefusal::IdTaken => Refusal::IdTaken,
            ConnectRefusal::Full => Refusal::Clients,
            ConnectRefusal::SourceFull => Refusal::ClientsOfAddress,
            ConnectRefusal::RateLimited | ConnectRefusal::TooManyCodes => {
                Refusal::RequestsOfAddress
            }
            // Missing, invalid or too long; the enum is non-exhaustive.
            _ => Refusal::InvalidParameters,
        });
        let Some(outbox) = self.remove_open_outbox(socket) else {
            return;
        };
        log::refused(socket, refusal);
        let payload = Payload { msg: Some(refusal.to_string()), ..Payload::default() };
        let message = Envelope { payload: Some(payload), ..Envelope::bare(refusal.kind()) };
        let message = Outgoing::text(ENVELOPE_BYTES, |buffer| write_json(buffer, &message));
        outbox.refuse(message);
    }

    fn close(&mut self, socket: SocketId, reason: CloseReason) {
        let Some(outbox) = self.remove_open_outbox(socket) else {
            return;
        };
        log::closed(socket, &Cause::Broker(reason));
        let replaced = CloseFrame::new(CLOSE_REPLACED, "replaced");
        outbox.close((reason == CloseReason::Replaced).then_some(&replaced));
    }

    /// Removes a socket's outbox, and returns it unless the socket is already closing. So if both sides close a socket,
    /// only the first cause is logged.
    fn remove_open_outbox(&mut self, socket: SocketId) -> Option<Arc<Outbox>> {
        let outbox = self.outboxes.remove(&socket)?;
        (!outbox.is_closing()).then_some(outbox)
    }

    fn count_rooms(&mut self, event: &Event) {
        let is_room = |id: &PeerId| matches!(id.as_str().parse(), Ok(Address::Host { .. }));
        match event {
            Event::Registered { id, .. } if is_room(id) => self.rooms += 1,
            Event::Unregistered { id, .. } if is_room(id) => self.rooms -= 1,
            _ => {}
        }
    }

    /// Counts and logs an event. Ids are logged at debug level only: a host's peer id contains the
    /// id of its game, which shows who plays together.
    fn record(&mut self, event: &Event) {
        self.count_rooms(event);
        let refused = |refusal| self.tally.count_refused(refusal);
        match event {
            Event::Relayed => self.tally.count_relayed(),
            Event::Registered { socket, id } => debug!(%socket, id = %Id(id), "registered"),
            Event::Resumed { socket, id, replaced } => {
                debug!(%socket, id = %Id(id), %replaced, "resumed");
            }
            Event::Unregistered { socket, id } => debug!(%socket, id = %Id(id), "unregistered"),
            Event::Expired { src, dst } => {
                debug!(src = %Id(src), dst = %Id(dst), "messages expired");
            }
            Event::Dropped { .. } => refused(Refusal::WaitingMessage),
            Event::OutboxFull { .. } => refused(Refusal::OutboxMessage),
            Event::Throttled { .. } => refused(Refusal::Throttled),
            // A guess is not logged: it holds an IP address, and a hash from which a join code could be recovered.
            _ => {}
        }
    }
}

/// Closes a socket because the server stops, unless it is already closing for another reason.
fn close_for_restart(socket: SocketId, outbox: &Outbox) {
    if !outbox.is_closing() {
        log::closed(socket, &Cause::ServerStops);
        outbox.close(Some(&restart_frame()));
    }
}

/// The closing frame that tells a client when to reconnect: after a random delay below [`RETURN_WITHIN_MS`], so that
/// clients do not all return at once. Browsers pass the code and the reason to the page.
fn restart_frame() -> CloseFrame {
    // The id's first bytes are random.
    let random = u32::from_be_bytes(*Uuid::new_v4().as_bytes().first_chunk().expect("16 bytes"));
    let reason = format!("retry in {} ms", random % RETURN_WITHIN_MS);
    CloseFrame { code: RESTART, reason: reason.into() }
}

/// A message as a frame.
fn text(message: &Envelope<RawPayload>) -> Outgoing {
    Outgoing::text(expected_bytes(message), |buffer| write_json(buffer, message))
}

/// The approximate length of a message as JSON, in bytes.
fn expected_bytes(message: &Envelope<RawPayload>) -> usize {
    ENVELOPE_BYTES + message.payload.as_ref().map_or(0, |payload| payload.get().len())
}

fn write_json<P: Serialize>(buffer: &mut Vec<u8>, message: &Envelope<P>) {
    serde_json::to_writer(buffer, message).expect("an envelope can be serialized");
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};

    use super::*;

    fn realm() -> Realm {
        Realm::new(broker::Config::default(), 1_000_000, Arc::default())
    }

    fn connect(realm: &Realm, id: &str, token: &str) -> SocketId {
        let source = Source::from(IpAddr::from(Ipv4Addr::LOCALHOST));
        realm.connect(source, (ConnectParams::new(id, token), false), &realm.outbox())
    }

    #[test]
    fn the_time_never_goes_back_from_one_thread_to_the_next() {
        let realm = realm();
        let latest = AtomicU64::new(0);
        let lock_often = || {
            for _ in 0..10_000 {
                let state = realm.lock();
                let now = state.now.as_micros();
                assert!(latest.swap(now, Ordering::Relaxed) <= now);
            }
        };
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(lock_often);
            }
        });
    }

    #[test]
    fn the_outbox_of_a_socket_is_dropped_when_the_broker_forgets_the_socket() {
        let realm = realm();
        let first = connect(&realm, "alice", "token");
        let replacing = connect(&realm, "alice", "token");
        let refused = connect(&realm, "alice", "another token");
        assert_eq!(realm.status().sockets, 1);
        for socket in [refused, first] {
            realm.closed(socket, None);
            assert_eq!(realm.peer_ids(), ["alice"]);
        }
        realm.closed(replacing, Some(&Cause::Dropped));
        assert_eq!(realm.status(), RealmStatus::default());
    }
}
