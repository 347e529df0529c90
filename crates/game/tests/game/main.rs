//! The tests that use only the public items of `game`.

mod bounds;
mod guard;
mod lattice;
mod parts;
mod teams;
mod twists;
mod wire;
