//! Yew hooks for a state that is shared between browsers, peer to peer.
//!
//! ```
//! use seesaw_yew::crdt::PnCounter;
//! use seesaw_yew::{Replica, RoomProvider, use_room, use_selector};
//! use yew::prelude::*;
//!
//! type Count = PnCounter<Replica>;
//!
//! #[component]
//! fn Counter() -> Html {
//!     let room = use_room::<Count>();
//!     let value = use_selector(|counter: &Count| counter.value());
//!     let up = room.callback(|counter, me| counter.increment_delta(me, 1));
//!     html! { <><output>{ value }</output><button onclick={up}>{ "+" }</button></> }
//! }
//!
//! #[component]
//! fn App() -> Html {
//!     html! { <RoomProvider<Count> application="counter"><Counter /></RoomProvider<Count>> }
//! }
//!
//! # #[cfg(target_arch = "wasm32")]
//! yew::Renderer::<App>::new().render();
//! ```
//!
//! The first visitor creates a *room*, and the page's address becomes its invitation. Whoever opens that address joins.
//! The browsers connect directly where they can, and through the relay of `seesaw-server` where they can't. One of them
//! is the *host* and forwards all changes; when it is lost, another one takes over.
//!
//! | in a component below [`RoomProvider`] | gives |
//! | --- | --- |
//! | [`use_room`] | a handle that changes the state, and reads the room's clock |
//! | [`use_selector`] | a value that is computed from the state |
//! | [`use_members`] | who is connected, and who hosts |
//! | [`use_connection`] | whether this page is connected, or why not |
//! | [`use_messages`] | passing messages, which are not stored and may be lost |
//!
//! The state is any CRDT that implements [`Lattice`](crdt::Lattice), `Default`, `Clone` and serde's traits. The module
//! [`crdt`] has counters, sets and registers, and [`lattice!`](crdt::lattice) combines them in a struct. Any member can
//! write any part of the state. `docs/ROOMS.md` in the repository has a tutorial and the limits.

#[cfg(feature = "hooks")]
mod hooks;
pub mod shell;

#[cfg(feature = "hooks")]
pub use hooks::{
    Member, RoomHandle, RoomProvider, RoomProviderProps, new_invitation, use_connection,
    use_members, use_messages, use_room, use_selector,
};
pub use protocol::id::{PlayerId, Replica};
pub use protocol::invitation::Invitation;
pub use room::shared::{Error, IntoDelta, PassingMessage, State, limits};
pub use room::{Connection, Ending, crdt};

/// The code of the tutorial, as tests.
#[cfg(doctest)]
#[doc = include_str!("../../../docs/ROOMS.md")]
struct Tutorial;
