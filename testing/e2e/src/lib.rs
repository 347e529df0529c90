//! End-to-end tests with real browsers over WebDriver. The tests are in `tests/end_to_end`, and this library provides
//! their building blocks:
//!
//! - [`run_test`] and [`run_test_alone`] run one test on a [`Testbed`] of its own, and save screenshots and
//!   logs if it fails;
//! - [`Testbed`] is the real server and the players of one test;
//! - [`run_test_on_internet`] runs a test whose players are behind routers of their own ([`Internet`]);
//! - [`Player`] is a person at a browser: what it does and sees, page by page ([`pages`]);
//! - [`Browser`] is a Chromium, Firefox or WebKit process with its own profile and driver. It finds
//!   elements by role and accessible name ([`Role`]), as a person or a screen reader does, and
//!   operates them with the input devices that the player has ([`Device`]);
//! - [`wait`] waits for a condition, never for a time, with one time limit for everything;
//! - [`round_length`] holds the lengths of the rounds that tests play, with the reasons.
//!
//! `cargo xtask e2e <words>` runs the tests whose names contain one of the words, with everything that they need.
//! `cargo xtask test` runs the main ones, which `xtask/src/e2e_tests.rs` lists, and `--all` runs every one. `CHROME`,
//! `CHROMEDRIVER`, `FIREFOX`, `GECKODRIVER`, `WEBKIT_DRIVER` and `TURNSERVER` name programs that are not on `PATH`.
//! `CHROME_FLAGS` adds flags of Chromium.
//!
//! # Errors
//!
//! Almost every function here is a command to a browser. It fails if the browser or its driver has
//! ended or refuses the command, and a function that waits fails if its condition does not hold
//! within [`wait::TIMEOUT`]; the error says what was there instead. An error ends the test, so
//! functions document only other causes.

#![expect(clippy::missing_errors_doc, reason = "what all functions share is said above")]

mod accessibility;
mod bare_pages;
mod browser;
mod canvas;
mod comparison;
mod console;
mod coturn;
mod crowd;
mod drawing;
mod element;
pub mod example;
mod files;
mod flaky_proxy;
mod frames;
mod input;
mod internet;
mod measurement;
mod page_clock;
pub mod pages;
mod peer_server;
mod player;
mod players;
mod public_server;
mod recorders;
pub mod round_length;
mod screenshot;
mod server;
pub mod shopping_list;
mod slow_network;
mod stand_ins;
mod static_site;
mod testbed;
pub mod wait;
pub mod yjs;

pub use bare_pages::connect_bare_pages;
pub use browser::{Browser, ColorScheme, Device, Engine};
pub use comparison::{Build, Comparison};
pub use coturn::Coturn;
pub use crowd::{Crowd, CrowdReport};
pub use drawing::Work;
pub use element::{Element, Role};
pub use files::copy_folder;
pub use flaky_proxy::FlakyProxy;
pub use frames::Frame;
pub use input::Arrow;
pub use internet::{Internet, Site};
pub use measurement::{percentile, print_measurement, print_table};
pub use peer_server::PeerServer;
pub use player::Player;
pub use players::{for_each_player, gather_in_lobby, start_match, wait_for_result, wait_for_round};
pub use public_server::{OwnMessages, PublicServer};
pub use recorders::Gap;
pub use screenshot::{Area, Viewport};
pub use server::Server;
pub use slow_network::{Network, SlowNetwork};
pub use stand_ins::StandIns;
pub use static_site::StaticSite;
pub use testbed::{Testbed, run_scenario, run_test, run_test_alone, run_test_on_internet};
