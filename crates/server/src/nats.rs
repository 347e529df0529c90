//! The connection to [NATS](https://nats.io), over which the signalling and the counter reach other nodes.

pub(crate) mod client;
pub(crate) mod login;
