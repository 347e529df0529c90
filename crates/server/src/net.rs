//! Opens the listening sockets, finds each client's IP address, and limits the connections and requests of each
//! address.

pub(crate) mod addresses;
pub(crate) mod client_stream;
pub(crate) mod hourly_quota;
pub(crate) mod listener;
pub(crate) mod permits;
pub(crate) mod proxies;
pub(crate) mod tally;
