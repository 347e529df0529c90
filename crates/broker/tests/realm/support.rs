//! A broker under test with a virtual clock, and short constructors for messages.

use core::net::{IpAddr, Ipv4Addr};
use core::time::Duration;

use broker::{
    Broker, CloseReason, Command, Config, ConnectParams, ConnectRefusal, Event, Input, Output,
    SocketId, Source,
};
use seesaw_protocol::signalling::{Envelope, Kind};
use seesaw_protocol::time::Instant;

/// The broker under test. Its payloads are numbers.
pub(crate) struct Realm {
    pub(crate) broker: Broker<u32>,
    pub(crate) now: Instant,
    pub(crate) events: Vec<Event>,
}

/// A command of the broker, in the form that tests compare.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    Sent(u64, Envelope<u32>),
    Refused(u64, ConnectRefusal),
    Closed(u64, CloseReason),
    Paused(u64, Instant),
}

impl Realm {
    pub(crate) fn new(config: Config) -> Self {
        let now = Instant::from_micros(1_000_000);
        Self { broker: Broker::new(config), now, events: Vec::new() }
    }

    /// Handles one input and returns the commands that result. Events go to `events`.
    pub(crate) fn input(&mut self, input: Input<u32>) -> Vec<Effect> {
        self.broker.handle_input(self.now, input);
        let mut effects = Vec::new();
        while let Some(output) = self.broker.poll_output() {
            match output {
                Output::Command(Command::Send { socket, message, .. }) => {
                    effects.push(Effect::Sent(socket.0, message));
                }
                Output::Command(Command::Refuse { socket, refusal }) => {
                    effects.push(Effect::Refused(socket.0, refusal));
                }
                Output::Command(Command::Close { socket, reason }) => {
                    effects.push(Effect::Closed(socket.0, reason));
                }
                Output::Command(Command::Forward { message, .. }) => {
                    panic!("one node has nowhere to forward {message:?} to")
                }
                Output::Command(Command::Pause { socket, until }) => {
                    effects.push(Effect::Paused(socket.0, until));
                }
                // Too many to be listed in tests.
                Output::Event(Event::Relayed) => {}
                Output::Event(event) => self.events.push(event),
            }
        }
        effects
    }

    pub(crate) fn connect_with(&mut self, socket: u64, params: ConnectParams) -> Vec<Effect> {
        self.connect_from(source(0), socket, params)
    }

    pub(crate) fn connect_from(
        &mut self,
        source: Source,
        socket: u64,
        params: ConnectParams,
    ) -> Vec<Effect> {
        self.input(Input::Connected { socket: SocketId(socket), source, params })
    }

    pub(crate) fn connect(&mut self, socket: u64, id: &str, token: &str) -> Vec<Effect> {
        self.connect_with(socket, ConnectParams::new(id, token))
    }

    /// Connects the clients that a test needs, given as sockets and ids.
    pub(crate) fn with_clients(mut self, clients: &[(u64, &str)]) -> Self {
        for (socket, id) in clients {
            let effects = self.connect(*socket, id, "token");
            assert!(
                effects.contains(&Effect::Sent(*socket, Envelope::bare(Kind::Open))),
                "{effects:?}"
            );
        }
        self
    }

    pub(crate) fn receive(&mut self, socket: u64, message: Envelope<u32>) -> Vec<Effect> {
        self.receive_bytes(socket, message, 100)
    }

    pub(crate) fn receive_bytes(
        &mut self,
        socket: u64,
        message: Envelope<u32>,
        bytes: usize,
    ) -> Vec<Effect> {
        self.input(Input::Received { socket: SocketId(socket), message, bytes })
    }

    pub(crate) fn close(&mut self, socket: u64) -> Vec<Effect> {
        self.input(Input::Closed { socket: SocketId(socket) })
    }

    /// Advances the clock by `span`, with a tick at each `next_wake` on the way.
    pub(crate) fn advance(&mut self, span: Duration) -> Vec<Effect> {
        let end = self.now + span;
        let mut effects = Vec::new();
        while let Some(wake) = self.broker.next_wake().filter(|wake| *wake <= end) {
            assert!(wake > self.now, "after a tick at {wake} the next wake is still {wake}");
            self.now = wake;
            effects.extend(self.input(Input::Tick));
        }
        self.now = end;
        effects
    }

    pub(crate) fn ids(&self) -> Vec<String> {
        self.broker.peer_ids().map(ToString::to_string).collect()
    }
}

/// One of 256 sources.
pub(crate) fn source(number: u8) -> Source {
    Source::from(IpAddr::from(Ipv4Addr::new(192, 0, 2, number)))
}

/// A message as a client sends it.
pub(crate) fn to(kind: Kind, dst: &str, payload: u32) -> Envelope<u32> {
    Envelope { kind, src: None, dst: Some(dst.to_owned()), payload: Some(payload) }
}

/// A message as the broker relays it.
pub(crate) fn relayed(kind: Kind, src: &str, dst: &str, payload: u32) -> Envelope<u32> {
    Envelope { src: Some(src.to_owned()), ..to(kind, dst, payload) }
}

/// A message that the broker itself sends to `dst` on behalf of `src`.
pub(crate) fn notification(kind: Kind, src: &str, dst: &str) -> Envelope<u32> {
    Envelope { kind, src: Some(src.to_owned()), dst: Some(dst.to_owned()), payload: None }
}

pub(crate) fn open() -> Envelope<u32> {
    Envelope::bare(Kind::Open)
}
