//! Joining a game by its code.
#![no_std]

extern crate alloc;

pub mod reception;
