//! Links between two real sessions: on changing paths, and through a malicious relay. Also the join code.

mod malicious_relay;
mod one_code;
mod paths;
mod reception;
mod world;
