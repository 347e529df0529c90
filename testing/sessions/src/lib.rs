//! Support for tests of several real sessions in one process, on the network of [`practice`]. This package's own tests,
//! the fuzz targets, the benchmarks and the bot's tests use it.
//!
//! [`Clients`] runs the sessions in virtual time. [`entries`] builds signed entries of their state.

pub mod clients;
pub mod entries;

pub use clients::Clients;
