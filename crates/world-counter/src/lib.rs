//! A node of the world counter as a sans-IO state machine: named counters that any number of clients
//! can increment, at any node, and that all nodes agree on after any fault of the network between them.
//!
//! # Example
//!
//! A node with an empty store counts to three. The answer comes after the commit:
//!
//! ```
//! use world_counter::{Answer, Config, Direction, Incarnation, Input, Node, Output, RequestId, Value};
//! use seesaw_protocol::time::Instant;
//!
//! let now = Instant::from_micros(0);
//! let world = "world".parse()?;
//! let mut node = Node::new(Config::new(vec![world]), Incarnation(1), Vec::new(), now)?;
//!
//! let request = RequestId(7);
//! let counter = "world".parse()?;
//! let three = Input::Add { request, counter, amount: 3, direction: Direction::Up, key: None };
//! node.handle_input(now, three);
//!
//! let Some(Output::Commit { writes }) = node.poll_output() else { panic!("no commit") };
//! assert!(!writes.is_empty()); // the shell makes these durable
//! assert_eq!(node.poll_output(), None);
//! node.handle_input(now, Input::Committed);
//!
//! let result = Ok(Answer::Counted(Value { p: 3, n: 0 }));
//! assert_eq!(node.poll_output(), Some(Output::Answer { request, result }));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # How a shell drives it
//!
//! The [`Node`] does no I/O. Its shell has the store, the bus and the requests:
//!
//! 1. Whenever something happens, the shell passes an [`Input`] to [`Node::handle_input`].
//! 2. When no input is waiting, it calls [`Node::poll_output`] until that returns `None`, and carries
//!    out every [`Output`]. All requests since the last commit share the next one.
//! 3. At [`Node::next_wake`] at the latest it passes [`Input::Tick`].
//!
//! At its start the shell hands all rows of the store to [`Node::new`].
//!
//! # What it promises
//!
//! `docs/COUNTER.md` says it in full:
//!
//! - An acknowledged increment counts once, and is never lost while the node keeps its disk. A request
//!   with an idempotency key may be repeated.
//! - The node tells other nodes and subscribers only of counts that are already durable.
//! - Nodes that can reach each other have equal values within about a second.
//! - A client that comes and goes leaves no trace. The state grows with the nodes that ever counted.
//!
//! # The parts
//!
//! - [`Node`] coordinates the other parts.
//! - Each counter holds this node's own changes until they are durable (`staged`, `keys`, `hand_offs`), and the
//!   durable counts of all nodes (`entries`).
//! - `counters` tracks which counters have changed, so that no step gets slower with more counters.
//! - `commits` holds back the answers, and `corrections` sets and retires counters.
//! - `gossip` and `peers` synchronise the nodes. With many counters, they use `tree` and `walks`.
//! - `rows`, [`wire`] and [`bulk`] define the formats of the store and of the bus.
//! - [`StoredCounts`] compares a store with its backup, and [`import`] merges the two.
//! - [`store`] makes the rows durable. The node does not call it; its shell does.

mod ages;
pub mod bulk;
mod clock;
mod commits;
mod config;
mod corrections;
mod counter;
mod counters;
mod entries;
mod error;
mod exchange;
mod gossip;
mod hand_offs;
mod hands;
mod ids;
mod io;
mod keys;
pub mod limits;
pub mod mutants;
mod names;
mod node;
mod numbers;
mod peers;
mod rows;
mod staged;
pub mod store;
mod stored_counts;
mod tree;
mod value;
mod walks;
pub mod wire;

pub use config::{Config, OnDemand};
pub use corrections::Correction;
pub use entries::Entry;
pub use error::{
    DecodeError, InvalidId, InvalidKey, InvalidName, InvalidPattern, InvalidText, Refusal,
    RestoreError,
};
pub use exchange::{ClientView, HandOffCounter, NodeView, Slot, Token};
pub use ids::{ClientId, Incarnation, RequestId};
pub use io::{Answer, Input, Output, Row};
pub use names::{CounterName, IdempotencyKey, NamePattern, SoftwareVersion};
pub use node::Node;
pub use numbers::Numbers;
pub use peers::NodeStatus;
pub use rows::stored_counters;
pub use stored_counts::{Conflict, Import, StoredCounts, import};
pub use value::{Direction, Value};
