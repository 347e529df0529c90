//! The wire formats: golden bytes, round trips, and bytes that are not valid.

extern crate seesaw_protocol as protocol;

mod extensions;
mod handshake;
mod kept;
mod peer_wire;
mod signalling;
mod transport_wire;
