//! Joining a game by its [code](seesaw_protocol::join_code), sans-IO.
//!
//! | who | type | what it does |
//! | --- | --- | --- |
//! | the host | [`Keeper`] | holds the code, and gives the invitation to those whom the host admits |
//! | another player, or a display | [`Finder`] | learns which code the host holds, in order to show it |
//! | any page in the game | [`Member`] | is a keeper or a finder, and keeps the code when it changes between them |
//! | a newcomer | [`Knocker`] | asks for the invitation |
//!
//! Each of them uses its own signalling socket, which is separate from the session's.

mod connection;
mod finder;
mod keeper;
mod knocker;
mod member;
mod remark;

use alloc::string::String;

use seesaw_protocol::signalling::{Envelope, Payload};
use seesaw_protocol::time::Instant;

pub use finder::Finder;
pub use keeper::{Decider, Keeper};
pub use knocker::{Answer, Knocker};
pub use member::{Member, Situation};
pub use remark::Remark;

/// An input from the shell.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(clippy::large_enum_variant, reason = "it is moved once, to a side of the reception")]
pub enum Heard {
    /// A message on the socket that was opened last.
    Signal(Envelope<Payload>),
    /// That socket is closed.
    Closed,
    /// The time that [`Side::next_wake`] asked for has come.
    Tick,
}

/// Something that the shell must do.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(clippy::large_enum_variant, reason = "it is moved once, to the shell")]
pub enum Action {
    /// Open a signalling socket, replacing the previous one.
    Open {
        /// The signalling id to register.
        id: String,
        /// The secret by which the server recognises the id's holder on a reconnect.
        token: String,
    },
    /// Send a message, as soon as the socket is open.
    Send(Envelope<Payload>),
    /// Close the socket.
    Close,
}

/// One side of the reception, as its shell sees it.
pub trait Side {
    /// Handles an input from the shell.
    fn handle_input(&mut self, now: Instant, heard: Heard);

    /// The next thing to do.
    fn poll_output(&mut self) -> Option<Action>;

    /// When the side needs a [`Heard::Tick`].
    #[doc(alias = "poll_timeout")]
    fn next_wake(&self) -> Option<Instant>;
}
