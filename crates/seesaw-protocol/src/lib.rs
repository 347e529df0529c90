//! The wire formats of Seesaw.
//!
//! - [`peer`] has the binary messages between players, [`extension`] the later additions, and [`wire`] reads both.
//! - [`application`] says how applications other than the game use those messages.
//! - [`signalling`] has the JSON messages between a browser and the signalling server.
//! - [`relay`] and [`transport`] have the frames that carry players' messages through the server.
//! - [`limits`] has the numbers that both ends must agree on.
//!
//! This crate encodes and decodes messages and rejects invalid bytes. When a message is sent, and
//! who may write what, is decided in the crates `seesaw-room` and `game`.
//!
//! ```
//! use seesaw_protocol::peer::{self, Message};
//! use seesaw_protocol::time::GameTime;
//!
//! let pong = Message::Pong { nonce: 7, now: GameTime::from_micros(1_000) };
//! let bytes = peer::encode(&pong).expect("a pong is far below the bound");
//! assert_eq!(peer::decode(&bytes), Ok(pong));
//! assert!(peer::decode(b"\xff\xff\xff").is_err());
//! ```
#![no_std]

extern crate alloc;

pub mod application;
mod base32;
pub mod commitment;
mod compatibility;
pub mod delta;
mod encoding;
pub mod extension;
pub mod gesture;
pub mod handshake;
pub mod id;
pub mod invitation;
pub mod join_code;
#[doc(hidden)]
pub mod kept;
pub mod limits;
pub mod membership;
pub mod name;
mod parts;
pub mod peer;
pub mod refusal;
pub mod relay;
pub mod settings;
pub mod signalling;
pub mod stage;
mod team;
pub mod time;
pub mod transport;
pub mod wire;
