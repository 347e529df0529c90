//! The wire formats of Seesaw.
//!
//! An application meets only the types of [`id`], [`invitation`] and [`time`].
//!
//! - [`peer`] has the binary messages between pages. They carry an application's own messages as bytes.
//! - [`signalling`] has the JSON messages between a browser and the signalling server.
//! - [`relay`] and [`transport`] have the frames that carry the pages' messages through the server.
//! - [`limits`] has the numbers that both ends must agree on.
//!
//! This crate encodes and decodes messages and rejects invalid bytes. When a message is sent, and
//! who may write what, is decided in `seesaw-room`.
//!
//! ```
//! use seesaw_protocol::peer::{self, Message};
//! use seesaw_protocol::time::RoomTime;
//!
//! let pong = Message::Pong { nonce: 7, now: RoomTime::from_micros(1_000) };
//! let bytes = peer::encode(&pong).expect("a pong is far below the bound");
//! assert_eq!(peer::decode(&bytes), Ok(pong));
//! assert!(peer::decode(b"\x04\xff").is_err());
//! ```
#![no_std]

extern crate alloc;

pub mod application;
mod base32;
pub mod delta;
mod encoding;
pub mod handshake;
pub mod id;
pub mod invitation;
pub mod join_code;
pub mod kept;
pub mod limits;
pub mod membership;
pub mod name;
pub mod peer;
pub mod profile;
pub mod refusal;
pub mod relay;
pub mod signalling;
pub mod term;
pub mod time;
pub mod transport;
