//! Deltas and digests of a game's replicated state, as they travel between peers. A delta holds
//! the entries that changed, or a whole section. Every value in a delta is absolute, so a delta may
//! be lost, duplicated, delayed or reordered without harm.

use alloc::vec::Vec;

use seesaw_proof::chain::Element;
use seesaw_proof::hash::Purpose;
use seesaw_proof::key::{SignedBy, Statement};
use serde::{Deserialize, Serialize};

use crate::commitment::Commitment;
pub use crate::commitment::Seal;
use crate::id::{PlayerId, Replica};
use crate::membership::{Member, Removal};
use crate::name::Name;
use crate::stage::{Claim, RoundId, StageRecord};
pub use crate::team::Team;

/// A part of the replicated state; merging it is idempotent, commutative and associative.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delta {
    /// The highest term that the sender knows; its holder is the host.
    pub claim: Option<Claim>,
    /// The stage that the host called.
    pub stage: Option<StageRecord>,
    /// Members that were entered, each with its seat.
    pub members: Vec<Member>,
    /// Removals of members.
    pub removals: Vec<Removal>,
    /// Profiles that changed, by player.
    pub profiles: Vec<(PlayerId, StampedProfile)>,
    /// Commitments, counts and seals that changed, by round.
    pub rounds: Vec<RoundDelta>,
}

impl Delta {
    /// Whether the delta has no entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.claim.is_none()
            && self.stage.is_none()
            && self.members.is_empty()
            && self.removals.is_empty()
            && self.profiles.is_empty()
            && self.rounds.is_empty()
    }

    /// Drops the rounds that have no entries.
    pub fn drop_empty_rounds(&mut self) {
        self.rounds.retain(|round| !round.is_empty());
    }
}

/// The entries of one round that changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoundDelta {
    /// The round.
    pub round: RoundId,
    /// The commitments of replicas that are going to count. Without its commitment, a replica's count
    /// and seal prove nothing.
    pub commitments: Vec<Commitment>,
    /// The counts that rose.
    pub counts: Vec<Count>,
    /// The counts that are final.
    pub seals: Vec<Seal>,
}

impl RoundDelta {
    /// An empty delta for `round`.
    #[must_use]
    pub const fn new(round: RoundId) -> Self {
        Self { round, commitments: Vec::new(), counts: Vec::new(), seals: Vec::new() }
    }

    /// Whether the delta has no entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.commitments.is_empty() && self.counts.is_empty() && self.seals.is_empty()
    }

    /// Keeps the entries of the players for whom `is_member` returns true.
    pub fn retain_members(&mut self, is_member: &dyn Fn(PlayerId) -> bool) {
        self.commitments.retain(|commitment| is_member(commitment.replica.player));
        self.counts.retain(|count| is_member(count.replica.player));
        self.seals.retain(|seal| is_member(seal.replica.player));
    }
}

/// One replica's entry of a round's PN-Counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Count {
    /// The replica that made the presses.
    pub replica: Replica,
    /// The increments so far (presses of →).
    pub positive: u32,
    /// The decrements so far (presses of ←).
    pub negative: u32,
    /// The elements of the replica's hash chains that prove the increments and the decrements.
    pub elements: [Element; 2],
}

/// One replica's entry of the current round's PN-Counter, in the compact form of the live channel. It takes three bytes
/// while its numbers are small.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveCount {
    /// The replica, by the player's place in the roster of the stage.
    pub replica: PlacedReplica,
    /// The increments so far.
    pub positive: u32,
    /// The decrements so far.
    pub negative: u32,
}

/// A replica in compact form: its player's position in a roster, plus 256 times its incarnation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlacedReplica(u32);

impl PlacedReplica {
    /// An incarnation of the player at this place.
    #[must_use]
    pub const fn at(place: u8, incarnation: u16) -> Self {
        Self((incarnation as u32) << 8 | place as u32)
    }

    /// The short name of a replica; `None` if its player is not in the roster.
    #[must_use]
    pub fn new(replica: Replica, roster: &[PlayerId]) -> Option<Self> {
        let place = roster.iter().position(|&player| player == replica.player)?;
        Some(Self::at(u8::try_from(place).ok()?, replica.incarnation))
    }

    /// The player's position in the roster.
    #[must_use]
    pub const fn place(self) -> u8 {
        self.0.to_le_bytes()[0]
    }

    /// Looks the replica up in `roster`. `None` if the position or the incarnation is out of range.
    #[must_use]
    pub fn resolve(self, roster: &[PlayerId]) -> Option<Replica> {
        let [place, low, high, rest] = self.0.to_le_bytes();
        let player = *roster.get(usize::from(place))?;
        if rest != 0 {
            // The incarnation does not fit into 16 bits.
            return None;
        }
        Some(Replica { player, incarnation: u16::from_le_bytes([low, high]) })
    }
}

/// A part of the state that two replicas compare and send as a whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Section {
    /// The host's term and the stage.
    Stage,
    /// The members, their seats, and the removed players.
    Members,
    /// The profiles.
    Profiles,
    /// The commitments of one round. They change only before the round, or when a player returns during it.
    Commitments(RoundId),
    /// One round's counts and seals. While it runs, they change all the time.
    Counts(RoundId),
}

/// A summary of a replica's state, by which two replicas find what differs (anti-entropy).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Digest {
    /// The highest term that the replica knows; it accepts the holder as its host.
    pub claim: Option<Claim>,
    /// A hash for each section that the replica holds. Sections with equal hashes are taken to be
    /// equal.
    pub sections: Vec<(Section, u64)>,
}

/// Two hashes of a replica's state. Replicas compare them often, and digests only if they differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checksum {
    /// The hash of the current round's counts and seals, which change all the time.
    pub counts: u64,
    /// The hash of everything else.
    pub rest: u64,
}

/// A profile with the logical time stamp of its last change, as a last-writer-wins register.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StampedProfile {
    /// Rises by one with each change that the player makes.
    pub stamp: u32,
    /// The profile.
    pub profile: Profile,
    /// The player's signature of [`statement`](Self::statement). `None` while signing is pending; the player does not
    /// send the profile until then.
    pub signed_by: Option<SignedBy>,
}

impl StampedProfile {
    /// The statement that `player` signs to confirm this profile. A player's id is derived from the game's id, so the
    /// statement is valid in no other game.
    #[must_use]
    pub fn statement(&self, player: PlayerId) -> Statement {
        let player: [u8; 8] = player.into();
        let bytes = crate::encoding::plain_bytes(&(self.stamp, &self.profile));
        Statement::new(Purpose::Profile, &[&player, &bytes])
    }
}

/// How a player appears to the others.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Profile {
    /// The player's name.
    pub name: Name,
    /// The player's colour and symbol.
    pub colour: Colour,
    /// Whether the player plays.
    pub participation: Participation,
    /// The team that the player chose. If `None`, the host assigns one.
    pub team: Option<Team>,
    /// The last round in which the player's own page suspected that a program was pressing the keys.
    pub mechanical_in: Option<RoundId>,
}

impl Profile {
    /// The profile of a player who plays, and who chose no team.
    #[must_use]
    pub const fn new(name: Name, colour: Colour) -> Self {
        let participation = Participation::Player;
        Self { name, colour, participation, team: None, mechanical_in: None }
    }

    /// Whether the player plays.
    #[must_use]
    pub fn plays(&self) -> bool {
        self.participation == Participation::Player
    }

    /// Whether the player is a spectator without a person.
    #[must_use]
    pub fn is_display(&self) -> bool {
        self.participation == Participation::Display
    }
}

/// The part that a player chose to take in the game.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Participation {
    /// The player takes part in rounds.
    Player,
    /// The player only watches.
    Spectator,
    /// A spectator without a person, such as a television. A display is not listed among the players, nobody waits for
    /// it, and it hosts only if nobody else is there.
    Display,
}

/// The number of colours, each with a symbol of its own, from which players choose.
pub const COLOURS: u8 = 12;

/// A player's colour and symbol: an index below [`COLOURS`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "u8", into = "u8")]
pub struct Colour(u8);

/// Any number names a colour: the palette repeats.
impl From<u8> for Colour {
    fn from(index: u8) -> Self {
        Self(index % COLOURS)
    }
}

impl From<Colour> for u8 {
    fn from(colour: Colour) -> Self {
        colour.0
    }
}
