//! What helps browsers to a direct path: the list of ICE servers, and a STUN server.

pub(crate) mod servers;
pub(crate) mod stun;
pub(crate) mod turn_secret;
pub(crate) mod url;
