//! The lab, which the app calls “How it works”: an interactive lesson on CRDTs. It shows replicas of a counter side by
//! side, and the reader acts as the network by delivering, duplicating and dropping their messages.
//!
//! | module | contents |
//! | --- | --- |
//! | `model` | the replicas, their messages and the guided scenes, in plain Rust on top of `delta-crdt` |
//! | `text` | the strings in each language |
//! | `page` | the Yew components and their style sheet |
//!
//! The lab is a WebAssembly module of its own, so players who never open it do not download it. The app loads it at the
//! address `#lab` and calls [`show`]. The app's base style sheet and its menu stay on the page.

mod model;
mod page;
mod text;

pub use page::show;
