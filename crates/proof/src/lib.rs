//! Proofs of who wrote something: keys and signatures as bytes, and PayWord hash chains, by which a
//! replica proves each increment of a count without a signature for each.
//!
//! This crate has no clock, no randomness and no key pair. Signatures are made outside of it
//! (`WebCrypto` in a browser) and handed in as bytes.
//!
//! ```
//! use seesaw_proof::chain::{Chain, ChainId, Proof};
//!
//! // One replica makes a chain from its secret, and publishes the root of it with a signature. The identifier
//! // names the count and the replica.
//! let id = ChainId([1; 16]);
//! let chain = Chain::new(id, &[7; 32], 800);
//! let root = Proof::of_zero(chain.root());
//!
//! // Then it proves a count of 3; anybody who knows the root can check it.
//! let proof = chain.proof(3).expect("3 is below the length");
//! assert!(proof.follows(id, root));
//! // A count of 4 can't be made from that.
//! assert!(!Proof { count: 4, ..proof }.follows(id, root));
//! ```
#![no_std]

extern crate alloc;

pub mod chain;
pub mod hash;
pub mod ideal;
pub mod key;
