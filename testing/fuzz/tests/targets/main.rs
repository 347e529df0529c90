//! The fuzz targets. Without a fuzzer, each runs as a plain test with random inputs.

mod chain;
mod counter;
mod decoders;
mod document;
mod parsers;
mod session;
