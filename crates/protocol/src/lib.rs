//! The wire formats of Seesaw.
//!
//! An application meets only the types of [`id`], [`invitation`] and [`time`]. The other modules are hidden from this
//! documentation:
//!
//! - `peer` has the binary messages between pages, `extension` the later additions, and `wire` reads both.
//! - `application` says how applications other than the game use those messages.
//! - `signalling` has the JSON messages between a browser and the signalling server.
//! - `relay` and `transport` have the frames that carry the pages' messages through the server.
//! - `limits` has the numbers that both ends must agree on.
//!
//! This crate encodes and decodes messages and rejects invalid bytes. When a message is sent, and
//! who may write what, is decided in the crates `seesaw-room` and `game`.
//!
//! ```
//! use seesaw_protocol::peer::{self, Message};
//! use seesaw_protocol::time::RoomTime;
//!
//! let pong = Message::Pong { nonce: 7, now: RoomTime::from_micros(1_000) };
//! let bytes = peer::encode(&pong).expect("a pong is far below the bound");
//! assert_eq!(peer::decode(&bytes), Ok(pong));
//! assert!(peer::decode(b"\xff\xff\xff").is_err());
//! ```
#![no_std]

extern crate alloc;

#[doc(hidden)]
pub mod application;
mod base32;
#[doc(hidden)]
pub mod commitment;
mod compatibility;
#[doc(hidden)]
pub mod delta;
mod encoding;
#[doc(hidden)]
pub mod extension;
#[doc(hidden)]
pub mod gesture;
#[doc(hidden)]
pub mod handshake;
pub mod id;
pub mod invitation;
#[doc(hidden)]
pub mod join_code;
#[doc(hidden)]
#[doc(alias = "persisted")]
pub mod kept;
#[doc(hidden)]
pub mod limits;
#[doc(hidden)]
pub mod membership;
#[doc(hidden)]
pub mod name;
mod parts;
#[doc(hidden)]
pub mod peer;
#[doc(hidden)]
pub mod refusal;
#[doc(hidden)]
pub mod relay;
#[doc(hidden)]
pub mod settings;
#[doc(hidden)]
pub mod signalling;
#[doc(hidden)]
pub mod stage;
mod team;
pub mod time;
#[doc(hidden)]
pub mod transport;
#[doc(hidden)]
pub mod wire;
