//! The browser app of Seesaw, a Yew application.
//!
//! [`mount`] starts the root component in `app`, which chooses a page from the browser's address. During a game, data
//! flows through these modules, from the browser to the screen:
//!
//! | module | job |
//! | --- | --- |
//! | `input` | turns keys, fingers and gamepads into presses |
//! | `browser` | wraps the other Web APIs that only the game uses, such as the clipboard and the canvas |
//! | [`shell`](seesaw_yew::shell), of `seesaw-yew` | has what any room needs: the network, the keys, the alarm and the tab's identity |
//! | `driver` | feeds a [`game::Session`] with keys, time and messages, and carries out its commands |
//! | `storage` | stores the player's identity and preferences in the browser |
//! | `report` | records the log, for the report that a player can copy |
//! | `game_page` | passes the driver's views to the view model, and carries out the effects that it returns |
//! | `view_model` | computes in plain Rust what to show of a [`game::Snapshot`] |
//! | `text` | supplies every string in the reader's language |
//! | `pages`, `components` | render the result as Yew components |
//!
//! In a [`practice`], bots in the same tab take the place of the network.

mod app;
mod browser;
mod components;
mod driver;
mod game_page;
mod input;
mod pages;
mod report;
mod storage;
mod text;
mod view_model;

pub use app::mount;
