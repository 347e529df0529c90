//! The lab, “How it works”: replicas of a counter side by side, with the reader as the network between them.
//!
//! | folder | what it has |
//! | --- | --- |
//! | `model` | replicas, messages, scenes and links, in plain Rust over `delta-crdt` |
//! | `text` | all words, by language |
//! | `page` | the Yew component, its parts and its style sheet |
//!
//! It is a WebAssembly module of its own, so that players download none of it. The app loads it at the address `#lab`,
//! and calls [`show`]. The lab uses the app's first style sheet and its menu.

mod model;
mod page;
mod text;

pub use page::show;
