//! The rules of the game, its replicated state, and the session that keeps the players' copies of that state equal.
//!
//! The game runs in a [`seesaw_room`], which connects the players and chooses their host.
//!
//! The crate is sans-IO: it has no clock, randomness, socket or thread. The program around it is called its *shell*;
//! the browser app, the bots and the simulation are shells. A shell runs a [`Session`] in the room's engine. It hands in
//! each [`seesaw_room::Input`] and each [`Action`] with its time, and then carries out the engine's tasks until there
//! are none:
//!
//! ```
//! use game::{Action, Control, Session};
//! use seesaw_room::{Config, Opening};
//! use seesaw_proof::key::Secret;
//! use seesaw_protocol::id::RoomId;
//! use seesaw_protocol::invitation::Invitation;
//! use seesaw_protocol::time::Instant;
//! use seesaw_room::engine::{Engine, Task};
//! use seesaw_room::transport::{Transport, WebRtc};
//!
//! let config = Config {
//!     invitation: Invitation::public(RoomId::from_random(1)),
//!     key: seesaw_proof::ideal::key(2),
//!     incarnation: 0,
//!     token: "a secret of this tab".into(),
//!     profile: seesaw_room::profile("Ada", 0).expect("the name is visible"),
//!     opening: Opening::Create,
//!     saved: None,
//!     saved_age: core::time::Duration::ZERO,
//!     seed: 3,
//!     secret: Secret([4; 32]),
//! };
//! let now = Instant::from_micros(0);
//! let transport = Transport::new(&config, WebRtc::Available);
//! let mut engine = Engine::new(Session::new(config, now), Some(transport));
//! engine.act(now, |session| session.act(now, Action::Control(Control::Start)));
//! while let Some(task) = engine.poll_task(now) {
//!     match task {
//!         Task::Command(_command) => { /* carry it out */ }
//!         Task::Frame { .. } => { /* send it to the server's relay */ }
//!         Task::Event(_event) => { /* show it */ }
//!     }
//! }
//! let _next_tick = engine.next_wake();
//! ```
//!
//! `examples/two_players.rs` joins two sessions in memory and plays a round.
//!
//! # Contents
//!
//! - [`rules`] and [`party`]: the rules of scoring; [`result`]: the result that they give a match.
//! - [`twist`]: which presses count in a twisted round.
//! - [`GameState`]: the replicated state, a product of CRDTs; [`Changes`] names what a merge changed.
//! - [`settings`], [`stage`], [`delta`] and [`message`]: what players send each other, and its encoding.
//! - [`Writer`]: how a replica proves its counts, so that nobody else can raise them.
//! - [`guard`]: what a host accepts from a guest.
//! - [`Session`]: who sends what to whom, and when.
//! - [`Action`] and [`GameEvent`]: what a player does, and what a shell may show as it happens.
//! - [`Snapshot`]: what there is to show at one instant.
//! - [`reception`]: the way into a game by its join code.
//! - [`limits`]: the bounds and the intervals.
#![no_std]

extern crate alloc;

mod action;
mod admission;
mod belief;
mod changes;
pub mod commitment;
pub mod delta;
mod event;
pub mod gesture;
pub mod guard;
pub mod limits;
mod match_numbers;
pub mod message;
pub mod mutants;
pub mod order;
mod pace;
pub mod party;
mod plausible;
mod profile;
pub mod reception;
pub mod result;
pub mod rules;
mod session;
pub mod settings;
mod snapshot;
pub mod stage;
mod state;
pub mod team;
pub mod twist;
mod writer;

pub use action::{Action, Control, Direction};
pub use admission::Admission;
pub use changes::{Changes, MergeOutcome};
pub use event::GameEvent;
pub use pace::max_presses;
pub use profile::GameProfile;
pub use session::{Session, application_id};
pub use snapshot::{
    Away, Caveats, LateStart, Phase, PlayerSnapshot, Snapshot, StartGate, TeamSnapshot,
};
pub use state::GameState;
pub use writer::Writer;
