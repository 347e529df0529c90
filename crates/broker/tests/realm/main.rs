//! Tests of the broker through its public interface: the protocol's rules one by one (`rules`), random sequences of
//! inputs compared with a naive model (`model`), transcripts of the official server (`golden`), and several nodes
//! (`cluster`).

mod cluster;
mod codes;
mod golden;
mod model;
mod relay;
mod rules;
mod support;
