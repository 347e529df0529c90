//! What tests, measurements and xtask share: running programs, an HTTP client, percentiles, and skipped tests.

#![expect(clippy::missing_errors_doc, reason = "every error ends a check, and says why")]

#[cfg(feature = "http")]
pub mod http;
mod name_server;
mod nats;
mod ports;
mod process;
pub mod skip;
mod statistics;

pub use name_server::NameServer;
pub use nats::Nats;
pub use ports::{free_address, is_open};
pub use process::{Process, wait_until};
pub use statistics::{percentile, percentile_ms};
