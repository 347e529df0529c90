//! The laws of hash chains: what the owner proves is accepted, and nothing else is.

use proptest::prelude::*;
use seesaw_proof::chain::{Chain, ChainId, ELEMENT_BYTES, Element, MAX_LENGTH, Proof};

const SECRET: [u8; 32] = [7; 32];

fn id() -> ChainId {
    ChainId([1; 16])
}

fn proof(chain: &Chain, count: u32) -> Proof {
    chain.proof(count).expect("within the chain")
}

/// The chain is the same on every machine, or a replica could not go on after an update of the app.
#[test]
fn a_chain_has_its_golden_elements() {
    let chain = Chain::new(id(), &SECRET, 3);
    let elements =
        [0, 1, 2, 3].map(|count| <[u8; ELEMENT_BYTES]>::from(proof(&chain, count).element));
    // Computed with Python's hashlib.
    let golden: [u64; 4] = [
        0x4d77_5d9c_301a_d543,
        0x168c_c3bb_0560_aebe,
        0x0126_d8a9_6d47_64a1,
        0x4c04_9681_207e_e944,
    ];
    assert_eq!(elements, golden.map(u64::to_be_bytes));
}

#[test]
fn a_chain_ends_at_the_longest_length() {
    let chain = Chain::new(id(), &SECRET, u32::MAX);
    assert!(chain.proof(MAX_LENGTH).is_some());
    assert!(chain.proof(MAX_LENGTH + 1).is_none());
    assert!(proof(&chain, MAX_LENGTH).follows(id(), Proof::of_zero(chain.root())));
}

#[test]
fn a_chain_of_length_zero_proves_nothing_but_zero() {
    let chain = Chain::new(id(), &SECRET, 0);
    assert_eq!(chain.proof(0), Some(Proof::of_zero(chain.root())));
    assert_eq!(chain.proof(1), None);
}

#[test]
fn a_count_beyond_the_longest_is_refused_without_hashing() {
    let root = Proof::of_zero(Element::from([1; ELEMENT_BYTES]));
    // Four billion hashes would take minutes.
    let forged = Proof { count: u32::MAX, element: Element::from([2; ELEMENT_BYTES]) };
    assert!(!forged.follows(id(), root));
}

#[test]
fn a_chain_keeps_its_secret_out_of_logs() {
    let chain = Chain::new(id(), &SECRET, 50);
    let secret = format!("{:?}", proof(&chain, 50).element);
    assert!(!format!("{chain:?}").contains(&secret));
}

#[test]
fn a_proof_takes_eight_bytes_beside_its_count() {
    let chain = Chain::new(id(), &SECRET, 200);
    let bytes = postcard::to_allocvec(&proof(&chain, 200)).expect("plain data");
    assert_eq!(bytes.len(), 2 + ELEMENT_BYTES, "200 takes two bytes");
    assert_eq!(postcard::from_bytes(&bytes), Ok(proof(&chain, 200)));
}

proptest! {
    #[test]
    fn every_count_follows_from_every_lower_one(
        secret: [u8; 32], length in 1..300_u32, low: u32, high: u32,
    ) {
        let chain = Chain::new(id(), &secret, length);
        let [low, high] = [low, high].map(|at| at % (length + 1));
        let [low, high] = [low.min(high), low.max(high)];
        prop_assert!(proof(&chain, high).follows(id(), proof(&chain, low)));
        prop_assert!(low == high || !proof(&chain, low).follows(id(), proof(&chain, high)));
    }

    /// The elements up to a count do not prove a higher one.
    #[test]
    fn nobody_raises_a_count_with_what_was_published(
        secret: [u8; 32], count in 0..100_u32, more in 1..100_u32, published: u32,
        forged: [u8; ELEMENT_BYTES],
    ) {
        let chain = Chain::new(id(), &secret, 200);
        let root = Proof::of_zero(chain.root());
        let published = proof(&chain, published % (count + 1)).element;
        for element in [published, Element::from(forged)] {
            let raised = Proof { count: count + more, element };
            prop_assert!(!raised.follows(id(), root));
            prop_assert!(!raised.follows(id(), proof(&chain, count)));
        }
    }

    #[test]
    fn a_proof_for_another_chain_is_refused(secret: [u8; 32], count in 1..100_u32) {
        let other = ChainId([2; 16]);
        let chain = Chain::new(id(), &secret, 100);
        let foreign = Chain::new(other, &secret, 100);
        prop_assert_ne!(chain.root(), foreign.root());
        prop_assert!(!proof(&foreign, count).follows(id(), Proof::of_zero(chain.root())));
        prop_assert!(!proof(&chain, count).follows(other, Proof::of_zero(chain.root())));
    }

    /// A chain that is made again after a reload goes on where the former one was.
    #[test]
    fn the_same_secret_makes_the_same_chain(secret: [u8; 32], length in 0..100_u32) {
        prop_assert_eq!(Chain::new(id(), &secret, length), Chain::new(id(), &secret, length));
    }

    #[test]
    fn a_flipped_bit_makes_a_proof_false(
        count in 1..100_u32, byte in 0..ELEMENT_BYTES, bit in 0..8_u8,
    ) {
        let chain = Chain::new(id(), &SECRET, 100);
        let mut proof = proof(&chain, count);
        let mut bytes = <[u8; ELEMENT_BYTES]>::from(proof.element);
        bytes[byte] ^= 1 << bit;
        proof.element = Element::from(bytes);
        prop_assert!(!proof.follows(id(), Proof::of_zero(chain.root())));
    }
}
