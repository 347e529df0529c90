//! Hash chains that prove a count which only its owner can raise: R. Rivest and A. Shamir, *PayWord
//! and `MicroMint`: Two Simple Micropayment Schemes* (1996), section 2.
//!
//! The owner derives the last element of a [`Chain`] from a secret, and each element before it by
//! hashing the one after it. It publishes the root, element 0, with a signature. Element `k` then
//! proves a count of `k`: everybody can hash it `k` times and compare the outcome with the root, and
//! only the owner knows element `k + 1`. A receiver that has checked a count of `j` hashes `k - j`
//! times.
//!
//! # Eight bytes
//!
//! An element is the first [`ELEMENT_BYTES`] of a SHA-256. To raise another's count by one, an
//! attacker has to find a value that hashes to the newest element, at 2⁻⁶⁴ a try. A chain is meant to
//! live for a minute at most. A graphics card that tries 2³⁴ values a second succeeds within that
//! minute with a probability of 2⁻²⁴, and has then raised one count by one. Neither other
//! chains nor earlier work help it: each hash covers the identifier of its chain and the position in
//! it, so every try is for one element of one chain. The owner itself could look for collisions,
//! which cost 2³²; a collision gives it two secrets for one chain, and no count that it could not
//! prove anyway. Sixteen bytes would add 16 bytes to each count in each live delta.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::hash::{Purpose, hash, truncated};

/// The bytes of an [`Element`].
pub const ELEMENT_BYTES: usize = 8;

/// The highest count that a chain can prove. It allows 68 increments a second for a minute. This constant also
/// bounds the number of hashes that checking a false proof can cost.
pub const MAX_LENGTH: u32 = 4_096;

/// The identifier of a chain, which every hash of the chain covers. No other chain of the same secret may have
/// it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChainId(pub [u8; 16]);

/// One element of a chain.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Element([u8; ELEMENT_BYTES]);

impl Element {
    /// The element before this one. `count` is the count that this one proves.
    fn previous(self, id: ChainId, count: u32) -> Self {
        let step = hash(Purpose::ChainStep, &[&id.0, &count.to_be_bytes(), &self.0]);
        Self(truncated(step))
    }
}

impl From<[u8; ELEMENT_BYTES]> for Element {
    fn from(bytes: [u8; ELEMENT_BYTES]) -> Self {
        Self(bytes)
    }
}

impl From<Element> for [u8; ELEMENT_BYTES] {
    fn from(element: Element) -> Self {
        element.0
    }
}

/// A chain with its secret elements, as its owner keeps it. All elements are in memory, 8 bytes for
/// each count: the longest takes 32 KiB, and an increment costs no hash.
#[derive(Clone, PartialEq, Eq)]
pub struct Chain {
    /// The element that proves a count of `k` is at position `k`.
    elements: Vec<Element>,
}

impl Chain {
    /// The chain of an owner's secret that proves counts up to `length`, or up to [`MAX_LENGTH`] if
    /// that is less. The same arguments always make the same chain. It costs `length` hashes.
    #[must_use]
    pub fn new(id: ChainId, secret: &[u8; 32], length: u32) -> Self {
        let last = hash(Purpose::ChainSeed, &[secret, &id.0]);
        let mut element = Element(truncated(last));
        let mut elements = Vec::from([element]);
        for count in (1..=length.min(MAX_LENGTH)).rev() {
            element = element.previous(id, count);
            elements.push(element);
        }
        elements.reverse();
        Self { elements }
    }

    /// The root of the chain, element 0, which the owner publishes with a signature.
    #[must_use]
    pub fn root(&self) -> Element {
        self.elements[0]
    }

    /// The proof of a count, or `None` if the chain is shorter.
    #[must_use]
    pub fn proof(&self, count: u32) -> Option<Proof> {
        let at = usize::try_from(count).ok()?;
        Some(Proof { count, element: *self.elements.get(at)? })
    }
}

/// Prints the root alone, because the other elements are secret.
impl core::fmt::Debug for Chain {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.debug_struct("Chain").field("root", &self.root()).finish_non_exhaustive()
    }
}

/// A count, and the element of its owner's chain that proves it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Proof {
    /// The count.
    pub count: u32,
    /// The element at that position of the chain.
    pub element: Element,
}

impl Proof {
    /// The proof of a count of zero: the root of the chain, which its owner has signed.
    #[must_use]
    pub const fn of_zero(root: Element) -> Self {
        Self { count: 0, element: root }
    }

    /// Whether this proves a count of the same chain as `known` does, at least as high. `known` must
    /// have been checked before, down to the signed root. The check costs as many hashes as the count
    /// rose, and none if the count fell or is above [`MAX_LENGTH`].
    #[must_use]
    pub fn follows(self, id: ChainId, known: Self) -> bool {
        if self.count < known.count || self.count > MAX_LENGTH {
            return false;
        }
        let mut element = self.element;
        for count in (known.count + 1..=self.count).rev() {
            element = element.previous(id, count);
        }
        element == known.element
    }
}
