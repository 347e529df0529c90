//! Before a replica counts presses in a round, it signs a *commitment*: the roots of three hash chains. It then reveals
//! the elements of these chains one by one. Anybody who has the commitment can check that an element proves a count or
//! a seal (the end of a count), no matter who forwards it. See [`seesaw_proof::chain`].

use seesaw_proof::chain::{ChainId, Element};
use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::id::Replica;
use serde::{Deserialize, Serialize};
use serde_bytes::ByteArray;

use crate::stage::RoundId;

/// The roots of a replica's hash chains in a round, signed by its player.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Commitment {
    /// The replica.
    pub replica: Replica,
    /// The most presses that the replica can make in the round.
    pub max_presses: u32,
    /// The roots of the chains, in the order of [`ChainKind::ALL`].
    pub roots: [Element; 3],
    /// The player's signature of [`statement`](Self::statement). `None` while signing is pending; the replica does not
    /// send the commitment until then.
    pub signed_by: Option<SignedBy>,
}

impl Commitment {
    /// The statement that the player signs.
    #[must_use]
    pub fn statement(&self, round: RoundId) -> Statement {
        let context = context(round, self.replica);
        let [positive, negative, seal] = self.roots.map(<[u8; 8]>::from);
        let max_presses = self.max_presses.to_be_bytes();
        let parts: [&[u8]; 5] = [&context, &max_presses, &positive, &negative, &seal];
        Statement::new(Purpose::Commitment, &parts)
    }
}

/// The end of a replica's count in a round: its player adds nothing more. The final number of presses is
/// [`Commitment::max_presses`] minus `unused`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Seal {
    /// The replica.
    pub replica: Replica,
    /// The presses that the replica could have made, and did not.
    pub unused: u32,
    /// The element of the replica's seal chain that proves `unused`.
    pub element: Element,
}

/// The hash of a final count and its seal, which a player sends before revealing them: a commitment scheme (M. Blum,
/// *Coin Flipping by Telephone*, 1981). The hash hides the count, because it covers the seal's still secret element. It
/// binds the player, because finding two counts with the same 16-byte hash takes 2⁶⁴ tries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealHash(ByteArray<16>);

impl SealHash {
    /// The hash of a replica's increments and decrements in a round, and of their seal.
    #[must_use]
    pub fn new(round: RoundId, (positive, negative): (u32, u32), seal: Seal) -> Self {
        let context = context(round, seal.replica);
        let element = <[u8; 8]>::from(seal.element);
        let parts: [&[u8]; 4] =
            [&context, &positive.to_be_bytes(), &negative.to_be_bytes(), &element];
        Self(ByteArray::new(truncated(hash(Purpose::Seal, &parts))))
    }

    /// The hash of the scores of a match, by which a host declares them final.
    #[must_use]
    pub fn of_scores(scores: &[u8]) -> Self {
        Self(ByteArray::new(truncated(hash(Purpose::Seal, &[b"scores", scores]))))
    }
}

/// The quantity that one of a replica's three hash chains proves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChainKind {
    /// The number of increments.
    Positive,
    /// The number of decrements.
    Negative,
    /// The number of presses that the replica gives up. This number can only rise, so the final count can only fall.
    Seal,
}

impl ChainKind {
    /// All kinds, in the order of [`Commitment::roots`].
    pub const ALL: [Self; 3] = [Self::Positive, Self::Negative, Self::Seal];

    /// The identifier of a replica's chain of this kind in a round. A player's id is derived from the game's id, so no
    /// two games share a chain.
    #[must_use]
    pub fn id(self, round: RoundId, replica: Replica) -> ChainId {
        let mut id = context(round, replica);
        id[15] = self as u8;
        ChainId(id)
    }
}

/// Packs a round and a replica into 16 bytes, of which the last three are zero.
fn context(round: RoundId, replica: Replica) -> [u8; 16] {
    let RoundId { match_no, round_no } = round;
    let numbers = u64::from(match_no) << 48
        | u64::from(round_no) << 40
        | u64::from(replica.incarnation) << 24;
    (u128::from(replica.player.to_bits()) << 64 | u128::from(numbers)).to_be_bytes()
}
