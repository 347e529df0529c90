//! The old name of [`seesaw_proof`].
#![no_std]

pub use seesaw_proof::*;
