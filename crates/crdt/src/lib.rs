//! State-based conflict-free replicated data types: counters, sets, registers, maps and lists. Any
//! number of replicas may change them at the same time without coordination, and all replicas that
//! have received the same changes are equal.
//!
//! **For the state of an application**, turn on the feature `shared`, and start at the trait
//! `Shared` and the module `document`. Their `Register`, `Counter`, `Set`, `Map` and `List` are
//! edited in place, and forget what was removed. The crate has no type for text that several people
//! type into at once: use [Yjs](https://yjs.dev) or [Loro](https://loro.dev) for that.
//!
//! The rest of this page is about the classic types, which you merge yourself.
//!
//! ```
//! use delta_crdt::{Error, Lattice, PnCounter};
//!
//! // Ana and Ben count on machines that can't reach each other yet.
//! let mut ana = PnCounter::new();
//! ana.increment("ana", 2)?;
//! ana.decrement("ana", 4)?;
//! let mut ben = PnCounter::new();
//! ben.increment("ben", 5)?;
//! ben.decrement("ben", 4)?;
//!
//! // They exchange their states, in any order; one message arrives twice.
//! assert!(ana.merge(&ben));
//! assert!(ben.merge(&ana));
//! assert!(!ana.merge(&ben), "the repeated message contains nothing new");
//!
//! assert_eq!(ana, ben);
//! assert_eq!(ana.positive(), 7);
//! assert_eq!(ana.negative(), 8);
//! assert_eq!(ana.value(), -1);
//! # Ok::<(), Error>(())
//! ```
//!
//! Every type but the [`HandoffCounter`] and the `ConcurrentCounter` is a join-semilattice
//! ([`Lattice`]): its states are partially ordered, any two have a least upper bound, and
//! [`Lattice::merge`] computes it. Each mutator only moves upwards in that order. So a merge is
//! commutative, associative and idempotent. Messages may be repeated, delayed and reordered, and a
//! message may be lost if a later one contains its entries. Replicas that have received the same
//! updates have equal states (*strong eventual consistency*, RR-7687).
//!
//! | type | what it holds | how two states join |
//! | --- | --- | --- |
//! | [`GCounter`] | a count that only grows, one entry for each replica | the greater count of each entry |
//! | [`PnCounter`] | a count that goes both ways: two G-Counters | each side as a G-Counter |
//! | [`HandoffCounter`] | a count of clients that come and go, and leave no trace | by slots and tokens |
//! | [`GSet`] | a set that only grows | union |
//! | [`TwoPhaseSet`] | a set whose removals are final: two G-Sets | each side as a G-Set |
//! | [`LwwRegister`] | the value written with the greatest stamp | the greater (stamp, value) |
//! | [`Max`], [`Min`] | the greatest or least value | that one |
//! | `BTreeMap<K, V>` | a lattice for each key | by key |
//! | `Option<T>` | a lattice, or nothing yet | as `T`; `None` is below every state |
//! | a struct in [`lattice!`] | a lattice in each field | by field |
//!
//! The crate does no input or output and uses no clock and no randomness: stamps and replica ids
//! come from the caller. So does trust. A merge can raise any entry, so the caller must check who
//! wrote a message before it merges it. The size of a state is not bounded either: a counter has an
//! entry for each replica that ever counted, and the caller must limit what it accepts.
//!
//! # Why does the element-wise maximum keep every increment?
//!
//! Each replica writes only its own entry, and its count only grows. Of two versions of an entry,
//! the greater one is the later one and includes the increments of the smaller one. So nothing is
//! lost when the greater version replaces the smaller one. Different replicas have different
//! entries, and the value is the sum of all.
//!
//! ```
//! # use delta_crdt::{Error, GCounter, Lattice};
//! let mut ana = GCounter::new();
//! ana.increment("ana", 3)?;
//! let early = ana.clone();
//! ana.increment("ana", 1)?;
//!
//! let mut ben = GCounter::new();
//! ben.increment("ben", 5)?;
//! ben.merge(&ana);
//! ben.merge(&early); // arrives late: the 3 is part of the 4
//! assert_eq!(ben.value(), 5 + 4);
//! # Ok::<(), Error>(())
//! ```
//!
//! # Which merges lose increments or count them twice?
//!
//! **Overwriting.** If a replica takes over the total that it receives, concurrent increments are
//! lost, and two replicas that exchange their totals swap them for ever.
//!
//! ```
//! let mut ana = 0;
//! let mut ben = 0;
//! ana += 3;
//! ben += 2;
//! (ana, ben) = (ben, ana); // each receives the total of the other
//! assert_eq!((ana, ben), (2, 3), "neither has the sum, and they differ");
//! ```
//!
//! **The last writer wins.** A total in an [`LwwRegister`] converges, but to the total of one
//! writer. The increments of the other one are lost.
//!
//! ```
//! # use delta_crdt::{Lattice, LwwRegister};
//! let mut ana = LwwRegister::new((0, "ana"), 0);
//! let mut ben = ana.clone();
//! ana.set((1, "ana"), ana.value() + 3);
//! ben.set((1, "ben"), ben.value() + 2);
//! ana.merge(&ben);
//! ben.merge(&ana);
//! assert_eq!(ana, ben, "the replicas converge");
//! assert_eq!(*ana.value(), 2, "three of five increments are lost");
//! ```
//!
//! **Adding.** Addition is commutative and associative but not idempotent, so that a message which
//! arrives twice counts twice. Repeated messages are common: a sender that received no
//! acknowledgement can't know whether the message was lost or the acknowledgement.
//!
//! ```
//! # use delta_crdt::{GCounter, Lattice};
//! # use std::collections::BTreeMap;
//! fn merge_by_adding(into: &mut BTreeMap<char, u64>, from: &BTreeMap<char, u64>) {
//!     for (replica, count) in from {
//!         *into.entry(*replica).or_default() += count;
//!     }
//! }
//! let message = BTreeMap::from([('A', 3)]);
//! let mut sum = BTreeMap::new();
//! merge_by_adding(&mut sum, &message);
//! merge_by_adding(&mut sum, &message); // the network repeats the message
//! assert_eq!(sum[&'A'], 6, "A counted to three");
//!
//! let message = GCounter::from_iter([('A', 3_u64)]);
//! let mut maximum = GCounter::new();
//! maximum.merge(&message);
//! maximum.merge(&message);
//! assert_eq!(maximum.value(), 3);
//! ```
//!
//! A counter that sends increments in place of counts (an operation-based counter) has the same
//! problem. It needs delivery exactly once, and so a record of what was delivered.
//!
//! # What differs from a counter behind a mutex?
//!
//! No writer waits. A write needs no lock, no round trip and no server, so a replica without a
//! connection goes on counting.
//!
//! ```
//! # use delta_crdt::{Error, GCounter, Lattice};
//! # use std::sync::Mutex;
//! let shared = Mutex::new(0);
//! let held_elsewhere = shared.lock().unwrap();
//! assert!(shared.try_lock().is_err(), "this writer must wait");
//! drop(held_elsewhere);
//!
//! let mut here = GCounter::new();
//! let mut there = GCounter::new();
//! here.increment("here", 1)?;
//! there.increment("there", 1)?;
//! here.merge(&there);
//! assert_eq!(here.value(), 2);
//! # Ok::<(), Error>(())
//! ```
//!
//! In return, a read gives the value that this replica knows, which may be out of date, and the
//! state grows with the number of replicas. Nor does a counter alone keep an invariant over all
//! replicas, such as "never below zero", because a replica does not see concurrent changes. With
//! one ticket left, a mutex sells one ticket, and two replicas sell two:
//!
//! ```
//! # use delta_crdt::{Error, Lattice, PnCounter};
//! # use std::sync::Mutex;
//! fn sell(tickets: &Mutex<u32>) -> bool {
//!     let mut left = tickets.lock().unwrap();
//!     let sold = *left > 0;
//!     *left -= u32::from(sold);
//!     sold
//! }
//! let tickets = Mutex::new(1);
//! assert!(sell(&tickets));
//! assert!(!sell(&tickets));
//!
//! let stock = PnCounter::from_iter([("printer", 1_u64, 0)]);
//! let mut here = stock.clone();
//! let mut there = stock;
//! for (shop, name) in [(&mut here, "here"), (&mut there, "there")] {
//!     assert_eq!(shop.value(), 1, "each shop sees one ticket left");
//!     shop.decrement(name, 1)?;
//! }
//! here.merge(&there);
//! assert_eq!(here.value(), -1, "one ticket was sold twice");
//! # Ok::<(), Error>(())
//! ```
//!
//! Such an invariant can be kept if the right to decrement is divided in advance: each replica
//! sells only the tickets that it was given, and replicas pass rights on to each other. Escrow and
//! the *bounded counter* (Balegas et al.) work in this way. This crate has no such type.
//!
//! # What is lost if a replica id is used again from zero?
//!
//! Increments are lost until the new count exceeds the old one, since the maximum takes the smaller
//! count for an old message. Two browser tabs that write under one id lose increments in the same
//! way. So a replica id must belong to one writer that never forgets its count. A writer that may
//! have forgotten it needs a new id, such as the user together with an *incarnation* number; the
//! user's count is then the sum over all incarnations.
//!
//! ```
//! # use delta_crdt::{GCounter, Lattice};
//! let mut others = GCounter::from_iter([("ana", 10_u64)]);
//! let reloaded = GCounter::from_iter([("ana", 4)]); // forgot the 10, then counted 4
//! assert!(!others.merge(&reloaded));
//! assert_eq!(others.value(), 10, "four increments are lost");
//!
//! let mut others = GCounter::from_iter([(("ana", 1), 10_u64)]);
//! let reloaded = GCounter::from_iter([(("ana", 2), 4)]);
//! assert!(others.merge(&reloaded));
//! assert_eq!(others.value(), 14);
//! ```
//!
//! # Deltas
//!
//! A replica need not send its whole state. A *delta* is a small state of the same type, and is
//! merged like any other state (Almeida et al.). There are three ways to get one:
//!
//! - A delta mutator, such as [`GCounter::increment_delta`] or [`GSet::insert_delta`], changes the
//!   state and returns the delta of this change. The plain mutators return the new count, or
//!   whether anything changed, and allocate nothing for it.
//! - `delta_since` returns the smallest delta that brings an older or concurrent state up to date:
//!   Δ(a, b) of Enes et al.
//! - [`GCounter::raise`] and [`PnCounter::raise`] join a single entry that came without a state
//!   around it.
//!
//! ```
//! # use delta_crdt::{Error, GCounter, Lattice};
//! let mut here = GCounter::from_iter([("here", 6_u64), ("there", 9)]);
//! let mut there = here.clone();
//! let delta = here.increment_delta("here", 1)?;
//! assert!(delta.iter().eq([(&"here", 7)]), "one entry, with the count and not the difference");
//! there.merge(&delta);
//! assert_eq!(here, there);
//! # Ok::<(), Error>(())
//! ```
//!
//! A delta has counts, not differences. So a lost delta is made good by any later delta or state
//! that contains the *same count*: that of the same replica, and in a PN-Counter that of the
//! [same direction](PnCounter::decrement_delta). No other delta repairs the loss. A sender must therefore
//! repeat a delta until it is acknowledged, or from time to time send what `delta_since` says the
//! receiver lacks.
//!
//! ```
//! # use delta_crdt::{Error, GCounter, Lattice};
//! let mut here = GCounter::new();
//! let mut there = GCounter::new();
//! let lost = here.increment_delta("a", 1)?;
//! there.merge(&here.increment_delta("b", 1)?);
//! assert_eq!(there.count(&"a"), 0, "the second delta does not contain the entry of the first");
//! there.merge(&here.increment_delta("a", 1)?);
//! assert_eq!(here, there, "the third one contains it");
//! assert!(!there.merge(&lost), "the first one may still arrive");
//! # Ok::<(), Error>(())
//! ```
//!
//! # Features
//!
//! - `concurrent` (off by default) adds `ConcurrentCounter`, a counter for many threads of one
//!   process. It needs 64-bit atomics.
//! - `serde` (off by default) implements `Serialize` and `Deserialize` for every lattice and
//!   the handoff counter. A G-Counter is a list of (replica, count), a PN-Counter a list of
//!   (replica, increments, decrements), and a set a list of values, in every format, so that JSON
//!   works with replica ids of any type. Equal states have equal bytes. (The encoding of a `BTreeMap` is
//!   `serde`'s own; its keys in JSON must be strings or numbers.)
//! - `shared` (off by default) adds the types that are edited in place. It needs `serde`, `cbor4ii`,
//!   `postcard` and a derive macro.
//!
//! The crate is `no_std` and needs `alloc`. Without features it has no dependencies.
//!
//! # Sources
//!
//! - M. Shapiro, N. Preguiça, C. Baquero, M. Zawirski, *A comprehensive study of Convergent and
//!   Commutative Replicated Data Types*, INRIA RR-7506, 2011: the counters, the sets, the register.
//! - M. Shapiro, N. Preguiça, C. Baquero, M. Zawirski, *Conflict-free Replicated Data Types*, INRIA
//!   RR-7687, 2011: strong eventual consistency, and the proof that semilattices have it.
//! - P. S. Almeida, A. Shoker, C. Baquero, *Delta State Replicated Data Types*, Journal of Parallel
//!   and Distributed Computing 111, 2018, [arXiv 1603.01529](https://arxiv.org/abs/1603.01529):
//!   delta mutators, deltas as states that are joined, and the dot store beneath a document.
//! - V. Enes, P. S. Almeida, C. Baquero, J. Leitão, *Efficient Synchronization of State-based
//!   CRDTs*, ICDE 2019, [arXiv 1803.02750](https://arxiv.org/abs/1803.02750): the smallest delta
//!   between two states.
//! - P. S. Almeida, C. Baquero, *Scalable Eventually Consistent Counters over Unreliable Networks*,
//!   Distributed Computing 32, 2019, [arXiv 1307.3207](https://arxiv.org/abs/1307.3207): the handoff
//!   counter.
//! - V. Balegas and others, *Extending Eventually Consistent Cloud Databases for Enforcing Numeric
//!   Invariants*, SRDS 2015, [arXiv 1503.09052](https://arxiv.org/abs/1503.09052): the bounded
//!   counter.
//! - M. Kleppmann, *Making CRDTs Byzantine Fault Tolerant*, PaPoC 2022: what replicas must check if some of
//!   them lie. The types of this crate trust their input, so a caller must check what strangers say before it
//!   merges it.

#![no_std]

extern crate alloc;

#[cfg(feature = "concurrent")]
mod concurrent;
mod count;
#[cfg(feature = "shared")]
pub mod document;
#[cfg(feature = "serde")]
mod encoding;
mod error;
mod extremes;
mod gcounter;
mod gset;
mod handoff;
pub mod iter;
mod lattice;
mod lww_register;
mod monoid;
mod pncounter;
#[cfg(feature = "shared")]
mod shared;
mod sorted;
mod sorted_map;
mod two_phase_set;

#[cfg(feature = "concurrent")]
pub use concurrent::{ConcurrentCounter, ConcurrentWriter};
pub use count::Count;
#[cfg(feature = "shared")]
pub use document::visit::Shared;
pub use error::Error;
pub use extremes::{Max, Min};
pub use gcounter::GCounter;
pub use gset::GSet;
pub use handoff::{HandoffClocks, HandoffCounter, HandoffParts, HandoffView};
pub use lattice::Lattice;
pub use lww_register::LwwRegister;
pub use monoid::Monoid;
pub use pncounter::PnCounter;
#[cfg(feature = "shared")]
pub use seesaw_derive::Shared;
#[cfg(feature = "shared")]
pub use shared::{Counter, List, Map, ParseRowIdError, Register, RowId, Set};
pub use two_phase_set::TwoPhaseSet;

/// The example of the README, as a test.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct Readme;
