//! Tests of the broker through its public interface: the protocol's rules one by one (`rules`), random sequences of
//! inputs compared with a naive model (`model`), transcripts of the official server (`golden`), and several nodes
//! (`cluster`).

mod cluster;
mod codes;
mod golden;
mod model;
mod relay;
#[path = "../released_example.rs"]
#[expect(dead_code, reason = "its `main` only has to compile")]
mod released_example;
mod rules;
mod support;
