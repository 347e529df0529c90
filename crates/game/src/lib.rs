//! The rules of the game, its replicated state, and the session that keeps the players' copies of that state equal.
//!
//! The game runs in a [`room`], which connects the players and chooses their host. The types that a shell needs of the
//! room are re-exported here.
//!
//! The crate is sans-IO: it has no clock, randomness, socket or thread. The program around it is called its *shell*;
//! the browser app, the bots and the simulation are shells. A shell gives a [`Session`] each [`Input`] with the time at
//! which it happened, and then carries out the session's [`Output`]s until there are none:
//!
//! ```
//! use game::{Config, Control, Input, Opening, Output, Session};
//! use proof::key::Secret;
//! use protocol::id::GameId;
//! use protocol::invitation::Invitation;
//! use protocol::time::Instant;
//!
//! let config = Config {
//!     invitation: Invitation::public(GameId::from_random(1)),
//!     key: proof::ideal::key(2),
//!     incarnation: 0,
//!     token: "a secret of this tab".into(),
//!     profile: game::profile("Ada", 0).expect("the name is visible"),
//!     opening: Opening::Create,
//!     saved: None,
//!     saved_age: core::time::Duration::ZERO,
//!     seed: 3,
//!     secret: Secret([4; 32]),
//! };
//! let now = Instant::from_micros(0);
//! let mut session = Session::new(config, now);
//! session.handle_input(now, Input::Control(Control::Start));
//! while let Some(output) = session.poll_output() {
//!     match output {
//!         Output::Command(_command) => { /* carry it out */ }
//!         Output::Event(_event) => { /* show it */ }
//!     }
//! }
//! let _next_tick = session.next_wake();
//! ```
//!
//! `examples/two_players.rs` joins two sessions in memory and plays a round.
//!
//! # Contents
//!
//! - [`rules`]: how a round and a match are scored; [`party`]: the same by the Party rules.
//! - [`GameState`]: the replicated state, a product of CRDTs; [`Changes`] names what a merge changed.
//! - [`Writer`]: how a replica proves its counts, so that nobody else can raise them.
//! - [`guard`]: what a host accepts from a guest.
//! - [`Session`]: who sends what to whom, and when; [`Clock`] is its estimate of the game's time.
//! - [`Input`] and [`Output`]: the contract between a session and its shell.
//! - [`Snapshot`]: what there is to show at one instant.
//! - [`limits`]: the bounds and the intervals.
#![no_std]

extern crate alloc;

mod belief;
mod changes;
mod connection;
pub mod guard;
mod input;
pub mod limits;
mod match_numbers;
#[doc(hidden)]
pub mod mutants;
mod output;
mod pace;
pub mod party;
mod plausible;
pub mod rules;
mod session;
mod snapshot;
mod state;
mod writer;

pub use changes::{Changes, MergeOutcome};
pub use connection::{Connection, Ending};
pub use input::{Control, Direction, Input};
pub use output::{Event, Output};
pub use pace::most_presses;
#[doc(hidden)]
pub use room::claims;
pub use room::{
    Clock, ClockJump, Command, Config, Deafness, Keys, Leadership, LeadershipRole, LinkId,
    LinkStatistics, Opening, RefusalReason, SessionStatistics, SocketId, profile,
};
pub use session::Session;
pub use snapshot::{Caveats, LateStart, Phase, PlayerSnapshot, Snapshot, StartGate, TeamSnapshot};
pub use state::GameState;
pub use writer::Writer;
