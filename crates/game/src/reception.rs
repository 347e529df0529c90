//! Joining a game by its [code](seesaw_protocol::join_code), sans-IO.
//!
//! | who | type | what it does |
//! | --- | --- | --- |
//! | the host | [`Keeper`] | holds the code, and gives the invitation to those whom the host admits |
//! | any page in the game | [`Member`] | shows the code, and is the keeper while it hosts |
//! | a newcomer | [`Knocker`] | asks for the invitation |
//! | a former player | [`Finder`] | asks whether the game still runs |
//!
//! Each side uses its own signalling socket, which is separate from the session's. A guest needs none, because its host
//! tells it the code over their link.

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
    /// That socket leads to another site than the page's.
    ForeignServer,
    /// The browser has reported a new network, in which that socket may be dead and still seem open.
    NetworkChanged,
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
