//! A signalling realm of the `PeerServer` protocol as a sans-IO state machine: it keeps the table
//! of registered clients, relays messages between them, and queues messages to peers that are not
//! connected yet.
//!
//! # Example
//!
//! Two clients connect, and one sends the other an offer:
//!
//! ```
//! use std::net::{IpAddr, Ipv4Addr};
//!
//! use broker::{Broker, Command, Config, ConnectParams, Input, Output, SocketId, Source};
//! use seesaw_protocol::signalling::{Envelope, Kind};
//! use seesaw_protocol::time::Instant;
//!
//! let mut broker: Broker<&str> = Broker::new(Config::default());
//! let now = Instant::from_micros(0);
//! let alice = SocketId(1);
//! let bob = SocketId(2);
//! let source = Source::from(IpAddr::from(Ipv4Addr::LOCALHOST));
//! for (socket, id, token) in [(alice, "alice", "s3cr3t"), (bob, "bob", "t0k3n")] {
//!     let params = ConnectParams::new(id, token);
//!     broker.handle_input(now, Input::Connected { socket, source, params });
//! }
//! let offer = Envelope {
//!     kind: Kind::Offer,
//!     src: None,
//!     dst: Some("bob".to_owned()),
//!     payload: Some("an offer"),
//! };
//! broker.handle_input(now, Input::Received { socket: alice, message: offer, bytes: 60 });
//!
//! let mut sent = Vec::new();
//! while let Some(output) = broker.poll_output() {
//!     if let Output::Command(Command::Send { socket, message, .. }) = output {
//!         sent.push((socket, message));
//!     }
//! }
//! assert_eq!(sent[0], (alice, Envelope::bare(Kind::Open)));
//! assert_eq!(sent[1], (bob, Envelope::bare(Kind::Open)));
//! assert_eq!(sent[2].0, bob);
//! assert_eq!(sent[2].1.src.as_deref(), Some("alice"));
//! ```
//!
//! `examples/signalling_server.rs` does the same over WebSockets: `cargo run --package broker
//! --example signalling_server`.
//!
//! # How a shell drives it
//!
//! The [`Broker`] does no I/O. It identifies sockets by number only; a shell (`crates/server`, or
//! the simulation) accepts them, reads and writes them, and provides the time:
//!
//! 1. Whenever something happens, the shell passes an [`Input`] to [`Broker::handle_input`].
//! 2. After each input it calls [`Broker::poll_output`] until that returns `None`, and carries out
//!    every [`Command`].
//! 3. At [`Broker::next_wake`] at the latest it passes [`Input::Tick`].
//!
//! Payloads are relayed unread, so [`Broker`] is generic over them.
//!
//! # Differences from `PeerServer`
//!
//! The messages, their order and the default timeouts are those of peerjs-server 1.0, with exceptions:
//! a registration belongs to a socket, its id is free as soon as the socket is closed, and everything that
//! a client can make grow has a bound (see [`Config`]). `docs/SIGNALLING.md` lists them all, with the
//! reasons.

mod accounts;
mod broker;
mod budgets;
pub mod cluster;
mod config;
mod guesses;
mod ids;
mod io;
pub mod limits;
mod message_queues;
mod rate_limiter;
mod registry;
pub mod relay;
mod shares;
mod vacancies;

pub use broker::Broker;
pub use budgets::Budgets;
pub use config::{Config, admits_share, charged_bytes};
pub use guesses::Guess;
pub use ids::{PeerId, SocketId, Source};
pub use io::{
    CloseReason, Command, ConnectParams, ConnectRefusal, DeliveryFailure, Event, Input, Output,
};
pub use rate_limiter::Rate;
pub use shares::Shares;
