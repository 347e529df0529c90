//! Builds entries of the replicated state with the signatures and proofs of a [test client](crate::clients), so that a
//! test can send messages in that client's name.

use core::time::Duration;

use game::commitment::Commitment;
use game::delta::{Count, Delta, LiveCount, PlacedReplica, RoundDelta};
use game::message::{self, Message};
use game::stage::{RoundId, StageRecord};
use game::{GameState, Writer};
use seesaw_proof::chain::ELEMENT_BYTES;
use seesaw_proof::ideal;
use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::profile::{Profile, StampedProfile};
use seesaw_protocol::term::{Claim, Term};
use seesaw_room::Opening;

use crate::clients::{config, key, player};

/// Tests use the player numbers below this bound.
const PLAYERS: usize = 500;

/// How long the rounds of these tests last.
const LENGTH: Duration = Duration::from_secs(15);

/// The number of a player; `None` for a player who has no key.
fn number(id: PlayerId) -> Option<usize> {
    (0..PLAYERS).find(|&index| player(index) == id)
}

/// The hash chains of a replica, in a round of 15 seconds. `None` if its player has no key.
#[must_use]
pub fn writer(round: RoundId, replica: Replica) -> Option<Writer> {
    let config = config(number(replica.player)?, Opening::Join);
    Some(Writer::new(round, replica, &config.secret, LENGTH))
}

/// A count with its proof. The proof is invalid if the player has no key, or if the count exceeds the human limit.
#[must_use]
pub fn count(round: RoundId, replica: Replica, positive: u32, negative: u32) -> Count {
    let proved = writer(round, replica).and_then(|writer| writer.count(positive, negative));
    let elements = Default::default();
    proved.unwrap_or(Count { replica, positive, negative, elements })
}

/// Counts in a round, without the commitments that they need.
#[must_use]
pub fn counts(round: RoundId, counts: Vec<Count>) -> Delta {
    Delta { rounds: vec![RoundDelta { counts, ..RoundDelta::new(round) }], ..Delta::default() }
}

/// Converts a delta's counts to a message of the live channel. The roster is assumed to list the players by number. If
/// the counts are not of the current round of `state`, the message names a stage that does not exist.
#[must_use]
pub fn live(state: &GameState, delta: &Delta) -> Message {
    let is_running = |record: &&StageRecord| {
        delta.rounds.first().is_some_and(|round| round.round == record.round)
    };
    let record = state.stage().filter(is_running);
    let stage = record.map(StageRecord::tag).unwrap_or_default();
    let counts = delta.rounds.iter().flat_map(|round| &round.counts).map(|count| {
        let &Count { replica, positive, negative, elements } = count;
        let place = number(replica.player).and_then(|at| at.try_into().ok()).unwrap_or(u8::MAX);
        let replica = PlacedReplica::at(place, replica.incarnation);
        (LiveCount { replica, positive, negative }, elements)
    });
    Message::Counts { stage, counts: counts.collect() }
}

/// The length of a message in bytes, not counting its proofs: commitments, elements of hash chains and signatures.
///
/// # Panics
///
/// If the message is longer than a link accepts.
#[must_use]
pub fn bytes_without_proofs(message: &Message) -> usize {
    let mut message = message.clone();
    // An element can't be omitted, so its bytes are subtracted.
    let elements = match &mut message {
        Message::Counts { counts: proved, .. } | Message::Broadcast { proved, .. } => {
            2 * proved.len()
        }
        Message::Delta(delta) | Message::Push { delta, .. } => {
            if let Some(claim) = &mut delta.room.claim {
                claim.signed_by = None;
            }
            for member in &mut delta.room.members {
                member.request = None;
            }
            for (_, profile) in &mut delta.room.profiles {
                profile.signed_by = None;
            }
            for round in &mut delta.rounds {
                round.commitments.clear();
            }
            delta.rounds.iter().map(|round| 2 * round.counts.len() + round.seals.len()).sum()
        }
        _ => 0,
    };
    message::encode(&message).expect("a message that was sent").len() - elements * ELEMENT_BYTES
}

/// The delta with the commitments of all replicas that have counts or seals in it.
#[must_use]
pub fn committed(mut delta: Delta) -> Delta {
    for round in &mut delta.rounds {
        let counted = round.counts.iter().map(|count| count.replica);
        let mut replicas: Vec<_> =
            counted.chain(round.seals.iter().map(|seal| seal.replica)).collect();
        replicas.dedup();
        let id = round.round;
        let writers = replicas.into_iter().filter_map(|replica| writer(id, replica));
        round.commitments.extend(writers.map(|writer| commitment(&writer)));
    }
    delta
}

/// The signed commitment of a writer.
#[must_use]
pub fn commitment(writer: &Writer) -> Commitment {
    let commitment = *writer.commitment();
    let signed_by = sign(commitment.replica.player, commitment.statement(writer.round()));
    Commitment { signed_by, ..commitment }
}

/// A player's profile with its signature, if it has a key.
#[must_use]
pub fn profile(player: PlayerId, stamp: u32, profile: Profile) -> (PlayerId, StampedProfile) {
    let unsigned = StampedProfile { stamp, profile, signed_by: None };
    let signed_by = sign(player, unsigned.statement(player));
    (player, StampedProfile { signed_by, ..unsigned })
}

/// A term with the signature of its host, if it has a key.
#[must_use]
pub fn claim(term: Term) -> Claim {
    Claim { term, signed_by: sign(term.host.player, term.statement()) }
}

/// A member with its request to join, if it has a key.
#[must_use]
pub fn member(player: PlayerId, seat: u32) -> Member {
    Member { player, seat, request: sign(player, Member::statement(player)) }
}

/// A removal with the signature of the term's host.
///
/// # Panics
///
/// If that host has no key.
#[must_use]
pub fn removal(player: PlayerId, term: Term) -> Removal {
    let signed_by = sign(term.host.player, Removal::statement(player, term));
    Removal { player, term, signed_by: signed_by.expect("the host is a player of the tests") }
}

/// A player's signature, if it has a key.
#[must_use]
pub fn sign(player: PlayerId, statement: Statement) -> Option<SignedBy> {
    let key = key(number(player)?);
    Some(SignedBy { key, signature: ideal::sign(key, statement) })
}
