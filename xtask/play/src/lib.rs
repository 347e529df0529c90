//! The part of `cargo xtask` that builds and serves the game, with the helpers that all commands share.
//!
//! A newcomer waits for this package to compile before the first game. So code for checks, benchmarks and releases
//! belongs in the package `xtask`, to which `main.rs` passes on all other commands.
//!
//! | Modules | Purpose |
//! | --- | --- |
//! | `commands`, `play`, `share`, `trunk`, `trunk_hook` | the commands |
//! | `app`, `program` | the builds of the app and of the native programs |
//! | `tools`, `npm`, `rust`, `snap` | obtain the programs that the commands run |
//! | `workspace`, `process`, `arguments`, `serve`, `server_options`, `poll`, `progress`, `files` | shared helpers |

#[cfg(feature = "app")]
pub mod app;
mod arguments;
#[cfg(feature = "app")]
pub mod commands;
pub mod files;
#[cfg(feature = "app")]
mod npm;
#[cfg(feature = "app")]
pub mod play;
mod poll;
pub mod process;
pub mod program;
pub mod progress;
pub mod rust;
mod serve;
#[cfg(feature = "app")]
mod server_options;
#[cfg(feature = "app")]
mod share;
pub mod snap;
#[cfg(feature = "app")]
pub mod tools;
#[cfg(feature = "app")]
pub mod trunk;
pub mod trunk_hook;
pub mod workspace;
