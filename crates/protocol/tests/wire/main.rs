//! The wire formats: golden bytes, round trips, and bytes that are not valid.

mod handshake;
mod kept;
mod peer_wire;
mod signalling;
mod transport_wire;
