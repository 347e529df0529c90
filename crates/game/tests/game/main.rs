//! The tests that use only the public items of `game`.

mod bounds;
mod guard;
mod lattice;
#[path = "../released_example.rs"]
mod released_example;
mod teams;
