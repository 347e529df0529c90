//! The seeds that every `cargo test` runs, and the model check of a change of host.

mod counter_seeds;
mod host_change_model;
mod seeds;
