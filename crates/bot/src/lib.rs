//! Native players that are real peers: each has a session of its own, speaks with the signalling server,
//! and is linked with the others over WebRTC or through the relay. To its host a bot is a player like any other.
//!
//! The program `seesaw-bot` fills a lobby with them, and `cargo xtask bench players` measures games of
//! up to a hundred. In a practice the app has bots of another kind, which need no network.
//!
//! A [`crowd`] of bots lives on one thread. A bot is a task (`player`) that owns its session; each of its
//! signalling sockets (`socket`) and links (`link`) is a task too, and reports to the bot's queue of
//! inputs. WebRTC comes from crate `str0m`, which is sans-IO as the session is (`peer`).

mod address;
mod clock;
pub mod crowd;
mod endings;
mod hands;
mod identity;
mod keys;
mod link;
mod network;
mod peer;
mod player;
mod recorder;
mod report;
mod route;
mod socket;
mod traffic;

pub use address::{AddressError, GameAddress};
pub use endings::describe;
pub use report::{Percentiles, PlayerReport, Rate, RoundReport};
