//! The tests of `delta-crdt` that take long, or need heavy dependencies that the crate should not have.

mod allocations;
mod handoff_oracle;
mod long_lists;
mod shard_model;
