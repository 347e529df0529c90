//! The signalling server and its relay: the I/O around [`broker`].
//!
//! [`routes`] accepts a [`socket`], whose task calls the [`realm`]. The realm answers through the socket's
//! [`outbox`], and reaches other nodes over the [`bus`]. The [`log`] says why each socket has ended.

mod attendance;
pub(crate) mod bus;
mod log;
mod outbox;
pub(crate) mod realm;
pub(crate) mod routes;
mod socket;
