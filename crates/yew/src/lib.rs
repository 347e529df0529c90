//! Yew hooks for a state that browsers share, peer to peer. It works offline, and is still there tomorrow.
//!
//! ```
//! use seesaw_yew::crdt::{Counter, Shared};
//! use seesaw_yew::{Room, use_room, use_selector};
//! use yew::prelude::*;
//!
//! #[derive(Shared)]
//! struct Post {
//!     likes: Counter,
//! }
//!
//! #[component]
//! fn Likes() -> Html {
//!     let room = use_room::<Post>();
//!     let likes = use_selector(|post: &Post| post.likes.value());
//!     let like = room.edit_callback(|post, _| post.likes.add(1));
//!     html! { <button onclick={like}>{ likes }{ " likes" }</button> }
//! }
//!
//! #[component]
//! fn App() -> Html {
//!     html! { <Room<Post> application="likes"><Likes /></Room<Post>> }
//! }
//!
//! # #[cfg(target_arch = "wasm32")]
//! yew::Renderer::<App>::new().render();
//! ```
//!
//! The first visitor creates a *room*, and the page's address gets its key. Whoever opens that address joins. The
//! browsers connect directly where they can, and through the relay of `seesaw-server` where they can't.
//!
//! | in a component below [`Room`] | gives |
//! | --- | --- |
//! | [`use_room`] | a handle that reads and edits the state, and undoes edits |
//! | [`use_selector`] | a value that is computed from the state |
//! | [`use_kept`] | whether the changes are on this device, or on the server too |
//! | [`use_loaded`] | whether this page has the stored room and the server's time yet |
//! | [`use_origin`] | whether this page has created the room, or has found nobody in it |
//! | [`use_people`], [`use_members`] | who is connected: each person, or each tab |
//! | [`use_connection`] | whether this page is connected, or why not |
//! | [`use_presence`] | a value of each connected member, such as a pointer |
//! | [`use_messages`] | ephemeral messages, which are not stored and may be lost |
//!
//! The state is a struct with [`#[derive(Shared)]`](crdt::Shared), whose fields are [registers](crdt::Register),
//! [counters](crdt::Counter), [sets](crdt::Set), [maps](crdt::Map) and [lists](crdt::List). Any member can write any
//! part of it. Show the errors of [`on_error`](RoomProps::on_error) to your users. `docs/ROOMS.md` in the repository has
//! a tutorial, and the crate's README has the limits.

#[cfg(feature = "hooks")]
mod hooks;
#[doc(hidden)]
pub mod shell;

#[cfg(feature = "hooks")]
pub use hooks::{
    FirstContent, Member, Room, RoomHandle, RoomKey, RoomProps, forget_room, kept_rooms,
    use_connection, use_kept, use_loaded, use_members, use_messages, use_origin, use_people,
    use_presence, use_room, use_selector,
};
pub use seesaw_protocol::id::{ParseIdError, PlayerId, Replica};
pub use seesaw_protocol::kept::Refusal;
pub use seesaw_protocol::name::NameError;
pub use seesaw_room::shared::{
    EphemeralMessage, Error, IntoDelta, Kept, Origin, Shareable, State, limits,
};
pub use seesaw_room::{Connection, Ending, crdt};
