//! [`Broker`]: the state machine of a signalling realm. It takes one input at a time and answers
//! with commands and events.

mod codes;
mod nodes;

use std::collections::{BTreeSet, VecDeque};

use seesaw_protocol::signalling::{Envelope, Kind};
use seesaw_protocol::time::Instant;

use self::codes::is_code;
use crate::accounts::Accounts;
use crate::config::{Config, charged_bytes};
use crate::guesses::Guesses;
use crate::ids::{PeerId, SocketId, Source, Token};
use crate::io::{
    CloseReason, Command, ConnectParams, ConnectRefusal, DeliveryFailure, Event, Input, Output,
};
use crate::limits;
use crate::message_queues::{MessageQueues, QueueFull, Route};
use crate::registry::{Client, Registry};
use crate::vacancies::Vacancies;

/// How many bytes of debt a source may have and still connect a client. The HTTP request that opened the socket was
/// charged a moment ago, and so perhaps were the requests of other clients.
const CONNECT_CREDIT_BYTES: usize = 8 * limits::SIGNAL_CONNECT_BYTES;

/// A signalling realm: its registered clients and the messages that are queued for absent peers.
/// `P` is the type of a message's payload, which the broker never reads.
///
/// The crate's documentation shows how a shell drives it.
#[derive(Debug)]
pub struct Broker<P> {
    config: Config,
    registry: Registry,
    accounts: Accounts,
    guesses: Guesses,
    vacancies: Vacancies,
    queues: MessageQueues<P>,
    /// The ids that other nodes hold.
    remote: BTreeSet<PeerId>,
    /// The shell takes all outputs after each input, so this holds at most those of one input.
    outputs: VecDeque<Output<P>>,
}

impl<P> Broker<P> {
    /// A realm without clients.
    #[must_use]
    pub fn new(config: Config) -> Self {
        Self {
            config,
            registry: Registry::default(),
            accounts: Accounts::default(),
            guesses: Guesses::default(),
            vacancies: Vacancies::default(),
            queues: MessageQueues::new(),
            remote: BTreeSet::new(),
            outputs: VecDeque::new(),
        }
    }

    /// Handles an input that happened at `now`, after all timeouts that are due by then. `now` must
    /// not be earlier than in the call before.
    pub fn handle_input(&mut self, now: Instant, input: Input<P>) {
        self.expire_messages(now);
        self.close_timed_out(now);
        match input {
            Input::Connected { socket, source, params } => {
                self.connect(now, socket, source, &params);
            }
            Input::Received { socket, message, bytes } => {
                self.receive(now, socket, message, bytes);
            }
            Input::Frame { socket, bytes } => self.charge(now, socket, bytes),
            Input::Undelivered { socket, message, failure } => {
                self.undelivered(now, socket, message, failure);
            }
            Input::Closed { socket } => self.unregister(now, socket),
            Input::Forwarded { message, source, bytes } => {
                self.deliver(now, message, source, bytes);
            }
            Input::Appeared { id } => self.appear(id),
            Input::Vanished { id } => {
                self.remote.remove(&id);
                self.vacate(now, &id);
            }
            Input::Evicted { id, same_client } => self.evict(now, &id, same_client),
            Input::Tick => {}
        }
    }

    /// Renews a client's lease for a frame that is charged elsewhere, such as a [relay](crate::relay) frame. `until` is
    /// the current time, or the end of the pause that the frame caused.
    pub fn note_activity(&mut self, socket: SocketId, until: Instant) {
        if let Some(client) = self.registry.client_mut(socket) {
            client.last_seen = client.last_seen.max(until);
        }
    }

    /// Charges a source for a request that is not an input of this realm, unless the source is in debt.
    ///
    /// # Errors
    /// The source is in debt until this instant. Nothing is charged, and the request must be refused.
    pub fn charge_source(
        &mut self,
        now: Instant,
        source: Source,
        bytes: usize,
    ) -> Result<(), Instant> {
        self.accounts.admit(now, source, charged_bytes(bytes), 0, &self.config)
    }

    /// Charges a source in advance for work that it requests. If the source can't pay, the work must not be done, and
    /// the error is the time at which it can pay.
    ///
    /// # Errors
    /// The source can't pay now. Nothing is charged.
    pub fn sell_work(&mut self, now: Instant, source: Source, bytes: usize) -> Result<(), Instant> {
        self.accounts.buy(now, source, charged_bytes(bytes), &self.config)
    }

    /// The next output, if any. Call this after each input until it returns `None`.
    pub fn poll_output(&mut self) -> Option<Output<P>> {
        self.outputs.pop_front()
    }

    /// When the next timeout is due. If no other input comes before, the shell must pass
    /// [`Input::Tick`] at that time. `None` if there is nothing to wait for.
    #[must_use]
    #[doc(alias = "poll_timeout")]
    pub fn next_wake(&self) -> Option<Instant> {
        self.registry.next_check().into_iter().chain(self.queues.next_expiry()).min()
    }

    /// The registered ids, in ascending order.
    pub fn peer_ids(&self) -> impl Iterator<Item = &PeerId> {
        self.registry.ids()
    }

    /// How many clients are registered.
    #[must_use]
    pub fn clients(&self) -> usize {
        self.registry.len()
    }

    /// The socket of the client with this id, if one is registered.
    #[must_use]
    pub fn socket_of(&self, id: &str) -> Option<SocketId> {
        self.registry.socket_of(id)
    }

    /// How many [charged bytes](charged_bytes) are queued for absent peers.
    #[must_use]
    pub const fn queued_bytes(&self) -> usize {
        self.queues.bytes()
    }

    fn connect(&mut self, now: Instant, socket: SocketId, source: Source, params: &ConnectParams) {
        if self.registry.contains(socket) {
            return;
        }
        match self.admit(now, source, params) {
            Ok((id, token)) => self.register(now, socket, source, id, token, params),
            Err(refusal) => self.command(Command::Refuse { socket, refusal }),
        }
    }

    /// Checks whether a client may register. The checks and their order match `PeerServer`'s, apart from the limits on
    /// the source.
    fn admit(
        &mut self,
        now: Instant,
        source: Source,
        params: &ConnectParams,
    ) -> Result<(PeerId, Token), ConnectRefusal> {
        let bytes = limits::SIGNAL_CONNECT_BYTES;
        let credit = CONNECT_CREDIT_BYTES;
        let admitted = self.accounts.admit(now, source, bytes, credit, &self.config);
        admitted.map_err(|_| ConnectRefusal::RateLimited)?;
        if params.id.is_empty() || params.token.is_empty() || params.key.is_empty() {
            return Err(ConnectRefusal::Incomplete);
        }
        if params.key != self.config.key {
            return Err(ConnectRefusal::InvalidKey);
        }
        let id = PeerId::new(&params.id).ok_or(ConnectRefusal::TooLong)?;
        let token = Token::new(&params.token).ok_or(ConnectRefusal::TooLong)?;
        let holder = self.registry.client_with_id(id.as_str());
        if holder.is_none_or(|(_, client)| client.token != token) {
            self.admit_code(now, source, params)?;
        }
        let client = self.registry.client_with_id(id.as_str()).map(|(_, client)| client);
        match client {
            Some(client) if client.token != token => return Err(ConnectRefusal::IdTaken),
            None if self.registry.len() >= self.config.max_clients => {
                return Err(ConnectRefusal::Full);
            }
            Some(_) | None => {}
        }
        let is_of_source = client.is_some_and(|client| client.source == source);
        if !is_of_source && self.accounts.clients(source) >= self.config.max_clients_per_source {
            return Err(ConnectRefusal::SourceFull);
        }
        Ok((id, token))
    }

    /// Registers an admitted client, closes its old socket if it has one, and sends it the messages
    /// that are queued for it.
    fn register(
        &mut self,
        now: Instant,
        socket: SocketId,
        source: Source,
        id: PeerId,
        token: Token,
        params: &ConnectParams,
    ) {
        if let Some(replaced) = self.registry.socket_of(id.as_str()) {
            self.remove(now, replaced);
            self.command(Command::Close { socket: replaced, reason: CloseReason::Replaced });
            self.event(Event::Resumed { socket, id: id.clone(), replaced });
        } else {
            self.event(Event::Registered { socket, id: id.clone() });
        }
        let limiter = self.accounts.register(now, source, &id);
        let waiting = self.queues.take(&id);
        let &Config { alive_timeout, min_lease, .. } = &self.config;
        let lease = params.lease.unwrap_or(alive_timeout).max(min_lease).min(alive_timeout);
        self.registry.insert(socket, Client { id, token, source, limiter, lease, last_seen: now });
        let open = Envelope::bare(Kind::Open);
        self.command(Command::Send { socket, message: open, charged_to: source });
        for (source, message) in waiting {
            self.command(Command::Send { socket, message, charged_to: source });
            self.event(Event::Relayed);
        }
        let paid_at = limiter.paid_at(self.config.client_rate);
        self.pause(now, socket, paid_at);
    }

    /// Charges a client and its source for something that the client sent. Pauses the client if that leaves either of
    /// them in debt.
    fn charge(&mut self, now: Instant, socket: SocketId, bytes: usize) {
        let bytes = charged_bytes(bytes);
        let Some(client) = self.registry.client_mut(socket) else {
            return;
        };
        client.last_seen = client.last_seen.max(now);
        let paid_at = client.limiter.charge(now, bytes, self.config.client_rate);
        let source_paid_at = self.accounts.charge(now, client.source, bytes, &self.config);
        self.pause(now, socket, paid_at.max(source_paid_at));
    }

    /// Pauses a client if `until` is in the future. The pause does not count as silence.
    fn pause(&mut self, now: Instant, socket: SocketId, until: Instant) {
        if until <= now {
            return;
        }
        let Some(client) = self.registry.client_mut(socket) else {
            return;
        };
        client.last_seen = until;
        let source = client.source;
        self.command(Command::Pause { socket, until });
        self.event(Event::Throttled { socket, source });
    }

    fn receive(&mut self, now: Instant, socket: SocketId, message: Envelope<P>, bytes: usize) {
        let Some(client) = self.registry.client(socket) else {
            return;
        };
        let src = client.id.clone();
        let source = client.source;
        self.charge(now, socket, bytes);
        let dst = message.dst.as_deref().is_some_and(|dst| !dst.is_empty());
        match (message.kind, dst) {
            (Kind::Leave, false) => self.close(now, socket, CloseReason::Left),
            (Kind::Offer | Kind::Answer | Kind::Candidate | Kind::Leave | Kind::Expire, true) => {
                let code =
                    message.dst.as_deref().filter(|&dst| is_code(dst) && dst != src.as_str());
                if code.is_none_or(|code| self.may_try(now, source, code)) {
                    self.relay(now, src, source, message, bytes);
                } else {
                    self.unregister(now, socket);
                    self.command(Command::Refuse { socket, refusal: ConnectRefusal::TooManyCodes });
                }
            }
            // Kinds that only a server sends are not relayed, and unknown kinds are ignored.
            (Kind::Heartbeat | Kind::Open | Kind::IdTaken | Kind::Error | Kind::Unknown, _)
            | (Kind::Offer | Kind::Answer | Kind::Candidate | Kind::Expire, false) => {}
        }
    }

    /// Sends a message to its destination, or queues it if the destination is absent.
    fn relay(
        &mut self,
        now: Instant,
        src: PeerId,
        source: Source,
        mut message: Envelope<P>,
        bytes: usize,
    ) {
        message.src = Some(src.as_str().to_owned());
        let dst = message.dst.as_deref().unwrap_or_default();
        if let Some(socket) = self.registry.socket_of(dst) {
            // Seesaw's pages send themselves messages, to see that their sockets work.
            let is_to_another = dst != src.as_str();
            self.command(Command::Send { socket, message, charged_to: source });
            if is_to_another {
                self.event(Event::Relayed);
            }
            return;
        }
        if self.remote.contains(dst) {
            self.command(Command::Forward { message, source: Some(source) });
            return;
        }
        if matches!(message.kind, Kind::Leave | Kind::Expire) {
            return;
        }
        let Some(dst) = PeerId::new(dst) else {
            // No client can register such an id, so queueing would be pointless.
            let dst = message.dst.unwrap_or_default();
            self.notify(Kind::Expire, &dst, src.as_str());
            return;
        };
        self.queue(now, Route { src, dst }, source, message, bytes);
    }

    /// Queues a message to an absent peer. A message to a wrong join code expires at once, because a person is waiting.
    fn queue(
        &mut self,
        now: Instant,
        route: Route,
        source: Source,
        message: Envelope<P>,
        bytes: usize,
    ) {
        if !self.is_expected(now, route.dst.as_str()) {
            return self.notify(Kind::Expire, route.dst.as_str(), route.src.as_str());
        }
        let message = (message, bytes);
        if let Err(QueueFull) = self.queues.push(now, route.clone(), source, message, &self.config)
        {
            self.notify(Kind::Expire, route.dst.as_str(), route.src.as_str());
            self.event(Event::Dropped { src: route.src, dst: route.dst });
        }
    }

    /// Notifies the sender of a message that could not be delivered. An undelivered `LEAVE` or `EXPIRE`, such as this
    /// notification itself, is not reported.
    fn undelivered(
        &mut self,
        now: Instant,
        socket: SocketId,
        message: Envelope<P>,
        failure: DeliveryFailure,
    ) {
        let notification = match failure {
            DeliveryFailure::Full => {
                self.event(Event::OutboxFull { socket });
                Kind::Expire
            }
            DeliveryFailure::Gone => {
                self.close(now, socket, CloseReason::Gone);
                Kind::Leave
            }
        };
        let needs_notification =
            matches!(message.kind, Kind::Offer | Kind::Answer | Kind::Candidate);
        if needs_notification
            && let Some(src) = message.src
            && let Some(dst) = message.dst
        {
            self.notify(notification, &dst, &src);
        }
    }

    fn expire_messages(&mut self, now: Instant) {
        while let Some(Route { src, dst }) = self.queues.pop_expired(now) {
            self.notify(Kind::Expire, dst.as_str(), src.as_str());
            self.event(Event::Expired { src, dst });
        }
    }

    fn close_timed_out(&mut self, now: Instant) {
        while let Some(socket) = self.registry.timed_out(now) {
            self.close(now, socket, CloseReason::TimedOut);
        }
    }

    /// Sends the client `to` a notification that appears to come from the peer `about`. Does nothing if `to` is not
    /// registered, here or at another node.
    fn notify(&mut self, kind: Kind, about: &str, to: &str) {
        let message =
            Envelope { kind, src: Some(about.to_owned()), dst: Some(to.to_owned()), payload: None };
        if let Some(message) = self.send_to(to, message, None)
            && self.remote.contains(to)
        {
            self.command(Command::Forward { message, source: None });
        }
    }

    /// Unregisters the client of a socket and closes the socket. Does nothing if no client is
    /// registered on it.
    fn close(&mut self, now: Instant, socket: SocketId, reason: CloseReason) {
        if self.registry.contains(socket) {
            self.unregister(now, socket);
            self.command(Command::Close { socket, reason });
        }
    }

    fn unregister(&mut self, now: Instant, socket: SocketId) {
        if let Some(id) = self.remove(now, socket) {
            self.vacate(now, &id);
            self.event(Event::Unregistered { socket, id });
        }
    }

    /// Removes the client of a socket, and keeps its accounts.
    fn remove(&mut self, now: Instant, socket: SocketId) -> Option<PeerId> {
        let Client { id, source, limiter, .. } = self.registry.remove(socket)?;
        self.accounts.unregister(now, source, id.clone(), limiter);
        Some(id)
    }

    fn command(&mut self, command: Command<P>) {
        self.outputs.push_back(Output::Command(command));
    }

    fn event(&mut self, event: Event) {
        self.outputs.push_back(Output::Event(event));
    }
}
