//! Sockets and their clients: where the server listens, who connects, and how much each may have.

pub(crate) mod addresses;
pub(crate) mod client_stream;
pub(crate) mod listener;
pub(crate) mod permits;
pub(crate) mod proxies;
pub(crate) mod tally;
