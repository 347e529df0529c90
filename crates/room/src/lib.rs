//! A *room* is a group of pages that find each other by an invitation, prove who they are, agree on a host and a clock,
//! and stay connected. An [`Application`] runs in it.
#![no_std]

extern crate alloc;

mod clock;
mod conditions;
mod config;
mod connections;
mod deafness;
mod election;
mod identity;
mod input;
mod keys;
pub mod limits;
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
mod session;
mod state;
mod statistics;
mod status;
mod terms;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;
mod token_bucket;
pub mod transport;

pub use clock::{Clock, ClockJump};
pub use conditions::Conditions;
pub use config::{Config, Opening, profile};
pub use deafness::Deafness;
pub use identity::Identity;
pub use input::{Input, LinkId, SocketId};
pub use keys::Keys;
pub use membership::{Membership, Presence};
pub use outbox::Outbox;
pub use output::{Command, Event, Output, RefusalReason};
pub use peers::{Checks, Peer, Peers};
pub use persistence::Saved;
pub use role::{Relation, Role};
pub use room::{Application, Change, Received, Room, Step, View};
pub use session::Session;
pub use state::{RoomKeys, RoomState};
pub use statistics::{Leadership, LeadershipRole, LinkStatistics, SessionStatistics};
pub use status::{Connection, Ending};
pub use token_bucket::TokenBucket;

/// The election's rules for a claim, for the model check.
#[doc(hidden)]
pub mod claims {
    pub use crate::election::{Case, Position, Verdict, Via, judge};
}
