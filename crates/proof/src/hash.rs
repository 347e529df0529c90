//! SHA-256 (FIPS 180-4) with a label, so that a hash made for one purpose never serves another.

// To sign something new:
//
// 1. Add a variant to `Purpose`, and give it a label. All labels must have the same length.
// 2. Build the `Statement` that is signed. The statement must include the room's id and everything that the signature
//    vouches for.
// 3. Make the sender sign the statement, and the receiver verify the signature. Both functions named here belong to the
//    trait `seesaw_room::Application`.
//    - The sender requests the signature with `Command::Sign`. The signature arrives later, as a `Change::Signed` in
//      `handle_change`.
//    - The receiver lists the signatures to verify in `read_entries`. Add the new signature there.
// 4. In `testing/sessions/tests/session/attacks`, test a forged signature, a replayed signature, and a signature
//    from another room.

use sha2::{Digest, Sha256};

/// The purpose of a hash. Each purpose hashes its own text before the data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// One step of a hash chain.
    ChainStep,
    /// The last element of a hash chain, from its owner's secret.
    ChainSeed,
    /// The id of a player, from its public key.
    PlayerId,
    /// A nonce that nobody can foresee, from a secret.
    Nonce,
    /// A part of what two peers told each other.
    Transcript,
    /// The statement with which a peer proves in a handshake that it has its key.
    Handshake,
    /// The proof that a session description which restarts ICE is from the other end of the link.
    Restart,
    /// The proof that a peer knows a room's invite code.
    Invitation,
    /// A new invite code, from a secret.
    InviteCode,
    /// The statement that a player appears like this.
    Profile,
    /// The statement that a replica proves its counts with these hash chains.
    Commitment,
    /// The final count of a replica, before it shows the count.
    Seal,
    /// The statement that a replica hosts in a term.
    Claim,
    /// The statement that a player asks to join a room.
    Request,
    /// The statement that the host of a term removes a player.
    Removal,
    /// A key or a signature of [`ideal`](crate::ideal).
    Ideal,
    /// A key with which a link encrypts what it sends through the relay.
    Relay,
    /// The code by which somebody knocks at a room, and the secrets of those who hold and call it.
    JoinCode,
    /// The name by which a backup knows its room.
    Backup,
}

impl Purpose {
    /// The text that is hashed before the data. All have one length, so none is a prefix of another.
    const fn label(self) -> &'static [u8; 12] {
        match self {
            Self::ChainStep => b"seesaw:step.",
            Self::ChainSeed => b"seesaw:seed.",
            Self::PlayerId => b"seesaw:id...",
            Self::Nonce => b"seesaw:nonce",
            Self::Transcript => b"seesaw:told.",
            Self::Handshake => b"seesaw:greet",
            Self::Restart => b"seesaw:again",
            Self::Invitation => b"seesaw:guest",
            Self::InviteCode => b"seesaw:link.",
            Self::Profile => b"seesaw:looks",
            Self::Commitment => b"seesaw:count",
            Self::Seal => b"seesaw:seal.",
            Self::Claim => b"seesaw:claim",
            Self::Request => b"seesaw:join.",
            Self::Removal => b"seesaw:leave",
            Self::Ideal => b"seesaw:ideal",
            Self::Relay => b"seesaw:relay",
            Self::JoinCode => b"seesaw:knock",
            Self::Backup => b"seesaw:saved",
        }
    }
}

/// The hash of data for a purpose. The parts are hashed one after the other without a separator:
/// each part but the last must have a fixed length.
#[must_use]
pub fn hash(purpose: Purpose, parts: &[&[u8]]) -> [u8; 32] {
    let mut hasher = Sha256::new();
    hasher.update(purpose.label());
    for part in parts {
        hasher.update(part);
    }
    hasher.finalize().into()
}

/// The first `N` bytes of a hash.
///
/// # Panics
///
/// If `N` is greater than 32.
#[must_use]
pub fn truncated<const N: usize>(hash: [u8; 32]) -> [u8; N] {
    let mut first = [0; N];
    first.copy_from_slice(&hash[..N]);
    first
}
