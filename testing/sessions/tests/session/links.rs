//! Links between two real sessions with their transports: on changing paths, and through a malicious relay.

mod malicious_relay;
mod paths;
mod world;
