//! The seeds that every `cargo test` runs, and the model check of a change of host.

mod host_change_model;
mod seeds;
