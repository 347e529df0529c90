//! The tests of the crate, in one program. A new file of tests needs a line here.

mod collections;
mod concurrent;
mod counter_laws;
mod deltas;
mod document;
mod encoding;
mod handoff;
mod laws;
mod model;
mod walks;
mod worked_examples;
