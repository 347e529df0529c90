//! The tests that use only the public items of `game`.

mod beat;
mod bounds;
mod guard;
mod lattice;
mod parts;
mod pots;
mod teams;
mod twists;
mod wire;
