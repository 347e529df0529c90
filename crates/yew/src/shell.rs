//! The browser's side of a [`seesaw_room::Session`]. The hooks run on it, and so can a page with an
//! [`Application`](seesaw_room::Application) of its own. It is not a part of the library's stable interface.
//!
//! To run a session, open a [`KeyPair`](keys::KeyPair) for the tab's [`Identity`](identity::Identity). Put the
//! session into an [`Engine`](seesaw_room::engine::Engine), and hand the engine's tasks to a
//! [`Platform`](platform::Platform). Pass what that reports through an [`InputQueue`](queue::InputQueue), and set an
//! [`Alarm`](alarm::Alarm) to the next wake-up. The source of the hooks does this in `hooks/page.rs`.
//!
//! A function that starts a listener or a timer returns a value, and dropping that value stops it.

pub mod alarm;
pub mod clock;
pub mod identity;
pub mod keys;
pub mod net;
pub mod other_tabs;
pub mod page_lifecycle;
pub mod platform;
pub mod queue;
pub mod random;
pub mod storage;
pub(crate) mod tab_channel;
pub mod web;
