//! Tests of a node's answers, its store, and its messages to other nodes.

mod corrections;
mod formats;
mod gossip;
mod hand_offs;
mod imports;
mod on_demand;
mod requests;
mod scripts;
mod support;
