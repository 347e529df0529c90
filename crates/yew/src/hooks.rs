//! The provider and the hooks.
//!
//! [`provider`] finds the room in the page's [`address`], lets the [`tab`] choose its player, and starts a [`page`],
//! which runs the session. The hooks reach the page through Yew's contexts.

mod address;
mod handle;
mod listeners;
mod members;
mod messages;
mod page;
mod provider;
mod tab;
#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests;

use core::any::type_name;

pub use address::new_invitation;
pub use handle::{RoomHandle, use_room, use_selector};
pub use members::{Member, use_connection, use_members};
pub use messages::use_messages;
pub use provider::{RoomProvider, RoomProviderProps};
use yew::prelude::*;

/// A context of the provider. `Wanted` is the type that the provider must have been given.
#[hook]
fn use_provided<Context, Wanted>() -> Context
where
    Context: Clone + PartialEq + 'static,
{
    use_context()
        .unwrap_or_else(|| panic!("no RoomProvider above provides {}", type_name::<Wanted>()))
}
