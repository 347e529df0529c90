//! Carries the links of a [`game::Session`] through the server's relay or over WebRTC. Like the session, it is sans-IO.
//!
//! A [`Transport`] stands between a session and its shell. The session sees one link with two channels. Beneath it,
//! the link begins on the relay, moves to WebRTC when that opens, and returns to the relay when the direct path dies.
//! With a peer or a server that knows no relay, commands and inputs pass through unchanged.
//!
//! ```
//! use game::{Config, Opening, Session};
//! use protocol::time::Instant;
//! use transport::{Output, Transport, WebRtc};
//! # use protocol::{id::GameId, invitation::Invitation};
//! # let config = Config {
//! #     invitation: Invitation::public(GameId::from_random(1)),
//! #     key: proof::ideal::key(2),
//! #     incarnation: 0,
//! #     token: "a secret of this tab".into(),
//! #     profile: game::profile("Ada", 0).expect("the name is visible"),
//! #     opening: Opening::Join,
//! #     saved: None,
//! #     saved_age: core::time::Duration::ZERO,
//! #     seed: 3,
//! #     secret: proof::key::Secret([4; 32]),
//! # };
//!
//! let now = Instant::from_micros(0);
//! let mut transport = Transport::new(&config, WebRtc::Available);
//! let mut session = Session::new(config, now);
//! loop {
//!     while let Some(output) = session.poll_output() {
//!         if let game::Output::Command(command) = output {
//!             transport.carry_out(now, command);
//!         }
//!     }
//!     match transport.poll_output() {
//!         Some(Output::Input(input)) => session.handle_input(now, input),
//!         Some(Output::Command(_command)) => { /* carry it out */ }
//!         Some(Output::Frame { .. }) => { /* send it as a binary message */ }
//!         None => break,
//!     }
//! }
//! // What happens next goes to `transport.handle_input`, and so does the next tick.
//! let _next_tick = session.next_wake().into_iter().chain(transport.next_wake()).min();
//! ```
//!
//! [`room::transport`] does the work. This crate adapts it to the inputs of the game, and adds the [`reception`], which
//! is the way into a game by its code.
#![no_std]

extern crate alloc;

mod adapter;
pub mod reception;

pub use adapter::{Incoming, Output, Transport};
pub use room::transport::WebRtc;

/// The bounds and the intervals of a transport.
pub mod limits {
    pub use room::transport::limits::*;

    /// The former name of [`AWAITED_DUPLICATES`].
    #[deprecated(since = "0.1.4", note = "use `AWAITED_DUPLICATES`")]
    pub const AWAITED_ECHOES: usize = AWAITED_DUPLICATES;
}

/// The former name of [`reception`].
#[deprecated(since = "0.1.4", note = "use `transport::reception`")]
pub mod door {
    pub use crate::reception::*;
}
