//! The provider and the hooks.
//!
//! [`provider`] finds the room's [`key`] in the page's [`address`], lets the [`tab`] choose its member, and starts a
//! [`page`], which runs the session. The page stores through [`saves`] and [`kept`]. The hooks reach the page through
//! Yew's contexts.

mod address;
mod first_content;
mod handle;
mod kept;
mod key;
mod listeners;
mod members;
mod messages;
mod new_keys;
mod page;
mod person;
mod presence;
mod provider;
mod saves;
mod server_time;
mod storage_failure;
mod tab;
#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests;
mod warnings;

use core::any::type_name;

pub use first_content::FirstContent;
pub use handle::{RoomHandle, use_room, use_selector};
pub use kept::{forget_room, kept_rooms};
pub use key::RoomKey;
pub use members::{
    Member, use_connection, use_kept, use_loaded, use_members, use_origin, use_people,
};
pub use messages::use_messages;
pub use presence::use_presence;
pub use provider::{Room, RoomProps};
use yew::prelude::*;

/// Returns a context of the nearest provider. Panics if there is none; `Wanted` is the type that the message names.
#[hook]
fn use_provided<Context, Wanted>() -> Context
where
    Context: Clone + PartialEq + 'static,
{
    use_context().unwrap_or_else(|| panic!("no Room above provides {}", type_name::<Wanted>()))
}
