//! Links between two real sessions: on changing paths, and through a malicious relay.

mod door;
mod malicious_relay;
mod paths;
mod world;
