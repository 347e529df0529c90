//! The [`reception`], which is the way into a game by its join code. Like the session, it is sans-IO.
//!
//! The links of a session are carried by [`seesaw_room::transport`]. The other items of this crate adapt that transport
//! for programs that were written against an earlier release.
#![no_std]

extern crate alloc;

mod compat;
pub mod reception;

#[expect(deprecated, reason = "`door` keeps its released path")]
pub use compat::{Incoming, Output, Transport, door, limits};
pub use seesaw_room::transport::WebRtc;
