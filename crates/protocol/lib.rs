//! The old name of [`seesaw_protocol`].
#![no_std]

pub use seesaw_protocol::*;
