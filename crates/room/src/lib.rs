//! A *room* is a group of pages that find each other by an invitation, prove who they are, agree on a host and a clock,
//! and stay connected. This crate is sans-IO: it has no socket, timer or source of randomness of its own.
//!
//! ```
//! use seesaw_room::crdt::PnCounter;
//! use seesaw_room::proof::{ideal, key::Secret};
//! use seesaw_room::protocol::{id::Replica, id::RoomId, invitation::Invitation, time::Instant};
//! use seesaw_room::{Command, Config, Input, Opening, Output, Session, profile, shared::Shared};
//!
//! type Page = Session<Shared<PnCounter<Replica>>>;
//!
//! // A real shell draws the ids and secrets at random, and has an Ed25519 key.
//! let config = Config {
//!     invitation: Invitation::public(RoomId::from_random(7)),
//!     key: ideal::key(1),
//!     incarnation: 0,
//!     token: "a secret of this tab".into(),
//!     profile: profile("Ana", 0)?,
//!     opening: Opening::Create,
//!     saved: None,
//!     saved_age: Default::default(),
//!     seed: 1,
//!     secret: Secret([9; 32]),
//! };
//! let now = Instant::from_micros(0);
//! let mut page = Page::shared(config.clone(), "counter", now);
//! page.change(now, |counter, me| counter.increment_delta(me, 3))?;
//! assert_eq!(page.state().value(), 3);
//!
//! // The page is reloaded. Its shell carries out the session's commands; this one only saves.
//! page.handle_input(now, Input::Unloading);
//! let mut saved = None;
//! while let Some(output) = page.poll_output() {
//!     if let Output::Command(Command::Save(bytes)) = output {
//!         saved = Some(bytes);
//!     }
//! }
//! let page = Page::shared(Config { incarnation: 1, saved, ..config }, "counter", now);
//! assert_eq!(page.state().value(), 3);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! A Yew application needs none of this, because the crate `seesaw-yew` has a shell and hooks.
//!
//! # The parts
//!
//! - A [`Session`] is one page's part of a room, together with the replicated state. [`shared`] replicates any CRDT.
//! - A *shell* runs a session. It hands in each [`Input`] with the time, carries out each [`Command`], and sends an
//!   [`Input::Tick`] at [`Session::next_wake`].
//! - An [`Engine`](engine::Engine) is the loop in which a shell runs a session, over a [`transport`] that chooses
//!   between WebRTC and the server's relay.
//! - A session consists of a [`Room`] and an [`Application`]. Implement that trait only if [`shared`] does not fit.
//!
//! # Logging
//!
//! A session logs its decisions with their causes through the [`log`] facade, under targets that begin with
//! `seesaw_room`. The crate installs no logger. The lines are meant for people, and their wording may change.
//!
//! # Words
//!
//! | word | meaning |
//! | --- | --- |
//! | player | one tab's identity in a room, which is made of its public key and survives a reload |
//! | replica | a player in one *incarnation*: each load of its page has a new number |
//! | member | a player whom a host has let in |
//! | host, guest | the member through which all messages go, and every other connected member |
//! | term | one host's time in office; the holder of the highest term hosts |
//! | link, peer | a connection to another page, and the player at its other end |
//! | channel | a link has a reliable *control* channel, and a *live* channel that may lose messages |
#![no_std]

extern crate alloc;

mod clock;
mod conditions;
mod config;
mod connections;
mod election;
pub mod engine;
mod identity;
mod input;
mod keys;
#[doc(hidden)]
pub mod limits;
#[doc(hidden)]
pub mod logging;
mod membership;
#[cfg(feature = "mutants")]
#[doc(hidden)]
pub mod mutants;
mod outbox;
mod output;
mod page_lifecycle;
mod peers;
mod persistence;
mod role;
mod room;
mod server_traits;
mod session;
pub mod shared;
mod stall;
mod state;
mod statistics;
mod status;
mod terms;
#[cfg(any(test, feature = "testing"))]
#[doc(hidden)]
pub mod testing;
#[cfg(test)]
mod tests;
mod throttle;
mod token_bucket;
pub mod transport;

pub use {delta_crdt as crdt, seesaw_proof as proof, seesaw_protocol as protocol};

pub use config::{Config, Opening, profile};
pub use input::{Input, LinkId, SocketId};
pub use output::{Command, Event, Output, RefusalReason};
pub use session::Session;
pub use status::{Connection, Ending};

// These are needed only by a crate that implements `Application` itself.
pub use {
    clock::{Clock, ClockJump},
    conditions::{Conditions, LobbyId},
    identity::Identity,
    keys::Keys,
    membership::{Membership, Presence},
    outbox::Outbox,
    peers::{Checks, Peer, Peers},
    role::{Relation, Role},
    room::{Application, Change, Room, Step, View},
    state::{RoomKeys, RoomState},
};

// These serve the other crates of this workspace.
#[doc(hidden)]
pub use {
    persistence::Saved,
    server_traits::{Echoes, ServerTraits},
    stall::StallDetector,
    statistics::{Leadership, LeadershipRole, LinkStatistics, SessionStatistics},
    token_bucket::TokenBucket,
};

/// The election's rules for a claim, for the model check.
#[doc(hidden)]
pub mod claims {
    pub use crate::election::{Case, Judgement, Position, Via, judge};
}
