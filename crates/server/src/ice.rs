//! Helps browsers to connect directly: serves the list of ICE servers at `/ice`, and answers STUN requests.

pub(crate) mod servers;
pub(crate) mod stun;
pub(crate) mod turn_secret;
pub(crate) mod url;
