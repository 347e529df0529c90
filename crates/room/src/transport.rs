//! Carries the links of a [`Session`](crate::Session) through the server's relay or over WebRTC. Like the session, it
//! is sans-IO.
//!
//! A [`Transport`] stands between a session and its shell. The session sees one link with two channels. Beneath it,
//! the link begins on the relay, moves to WebRTC when that opens, and returns to the relay when the direct path dies.
//! With a peer or a server that knows no relay, commands and inputs pass through unchanged.
//!
//! The [engine](crate::engine) gives each command of the session to [`Transport::carry_out`], and each callback of the
//! network to [`Transport::handle_input`]. After either call it takes the transport's reports until there are none.
//!
//! Some terms recur in these files:
//!
//! - An *introduction* is an extra line in a link's offer or answer, with the sender's player id and public key. A link
//!   can use the relay only if both ends send one. Otherwise it is *WebRTC-only*.
//! - A *packet* is a message with a header of sequence numbers. For the relay, a packet is encrypted into a *record*,
//!   which travels in a binary WebSocket *frame*.
//! - A *note* is a message between the two transports of a link, mostly for WebRTC signalling. No session sees it.
//!
//! | file | owns |
//! | --- | --- |
//! | `routing.rs` | the links by id; it only routes |
//! | `socket.rs` | the socket that carries frames, and its replacement when it falls silent |
//! | `opening.rs` | a link until both ends have introduced themselves |
//! | `link.rs` | a link after that: which path each message takes |
//! | `webrtc_only.rs` | a link that can't use the relay |
//! | `stream.rs` | the order of control messages across paths |
//! | `duplicates.rs` | the second copies of live messages |
//! | `cipher.rs` | the keys and nonces of a link |
//! | `direct.rs` | the attempts at a direct path |
//! | `candidates.rs` | the kinds of ICE candidate of an attempt, for the log |
//! | `path_health.rs` | whether the peer is heard, and on which path |
//! | `outbox.rs` | the queue of outputs for the shell and the session |
//! | `clock.rs` | the time of all these, which stands still while the page is stalled |
//!
//! The wire formats are [`seesaw_protocol::relay`] and [`seesaw_protocol::transport`].

mod candidates;
pub mod cipher;
mod clock;
mod direct;
mod duplicates;
mod io;
pub mod limits;
mod link;
mod opening;
mod outbox;
mod path_health;
mod routing;
mod socket;
mod stream;
#[cfg(test)]
mod tests;
mod webrtc_only;

pub use io::{Incoming, Output, WebRtc};
pub use routing::Transport;
