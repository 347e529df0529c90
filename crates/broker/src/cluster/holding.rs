//! A holding: the record that a node holds an id, for which client's token, and since when.

use core::hash::Hasher;

use serde::{Deserialize, Serialize};

use super::node_id::NodeId;
use crate::ids::PeerId;

/// A prefix of the hash of a client's token. It lets nodes compare tokens without revealing them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TokenDigest(pub [u8; 16]);

/// When an id was claimed. Earlier claims sort first. The clocks of nodes need not agree; `node` and `sequence` make
/// each stamp unique.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ClaimStamp {
    /// Microseconds since 1970 by the node's clock.
    pub unix_micros: u64,
    /// The node.
    pub node: NodeId,
    /// The node's count of claims.
    pub sequence: u64,
}

/// An id that a node holds or claims.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holding {
    /// The id.
    pub id: PeerId,
    /// The digest of the token of the client that has the id.
    pub token: TokenDigest,
    /// When the id was claimed for this client.
    pub claimed: ClaimStamp,
}

impl Holding {
    /// Whether this holding wins against another holding of the same id. Between two clients, the earlier claim wins;
    /// between two sockets of one client, the newer socket wins. Of two different holdings exactly one wins, whichever
    /// node asks.
    ///
    /// Three holdings can form a cycle if another client's claim falls between two claims of one client. All nodes may
    /// then release the id, and the clients claim it again.
    #[must_use]
    pub(crate) fn prevails_over(&self, other: &Self) -> bool {
        if self.token == other.token {
            self.claimed > other.claimed
        } else {
            self.claimed < other.claimed
        }
    }
}

/// A summary of all that a node holds. Different sets have different summaries, except with
/// negligible probability.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    count: u64,
    /// The sum of the holdings' hashes, modulo 2⁶⁴.
    sum: u64,
}

impl Summary {
    /// Adds a holding that is not in the set.
    pub(super) fn add(&mut self, holding: &Holding) {
        self.count += 1;
        self.sum = self.sum.wrapping_add(hash(holding));
    }

    /// Removes a holding that is in the set.
    pub(super) fn remove(&mut self, holding: &Holding) {
        self.count -= 1;
        self.sum = self.sum.wrapping_sub(hash(holding));
    }
}

/// FNV-1a with 64 bits (draft-eastlake-fnv), which is the same on every node whatever its version
/// of Rust. The stamp is unique, so it stands for the token too.
fn hash(holding: &Holding) -> u64 {
    let ClaimStamp { unix_micros, node, sequence } = holding.claimed;
    let mut hasher = fnv::FnvHasher::default();
    hasher.write(holding.id.as_str().as_bytes());
    hasher.write([unix_micros, node.0, sequence].map(u64::to_le_bytes).as_flattened());
    hasher.finish()
}
