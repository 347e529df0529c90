//! The tests of `delta-crdt` that need heavy dependencies, which that crate itself should not have.

mod allocations;
mod handoff_oracle;
mod shard_model;
