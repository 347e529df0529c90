//! Beyond its bounds `GameState` is still a join-semilattice: which entries it keeps does not depend
//! on the order in which they arrive, nor on how they are grouped into messages.

use core::time::Duration;

use game::commitment::Commitment;
use game::delta::{Delta, RoundDelta};
use game::limits::{INCARNATIONS, ROUNDS};
use game::stage::RoundId;
use game::{GameState, Writer, limits};
use proptest::prelude::*;
use seesaw_proof::key::{Secret, Signature, SignedBy};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::profile::StampedProfile;
use seesaw_protocol::term::Term;

const ROUND: RoundId = RoundId { match_no: 1, round_no: 1 };

/// A round in which players have more incarnations than the state holds. It is late enough to be kept.
const BUSY: RoundId = RoundId { match_no: 3, round_no: 2 };

/// A round with counts and seals of more players than the state holds; late enough to be kept, too.
const CROWDED: RoundId = RoundId { match_no: 3, round_no: 3 };

/// More players than a state remembers.
const CROWD: u64 = limits::MEMBERS as u64 + 60;

fn player(bits: u64) -> PlayerId {
    PlayerId::from_random(bits)
}

/// A signature of anybody. The state does not verify signatures; sessions do.
fn signed_by() -> Option<SignedBy> {
    Some(SignedBy { key: seesaw_proof::ideal::key(1), signature: Signature::from([1; 64]) })
}

/// The count and the seal of a replica, with its commitment.
fn entry(round: RoundId, player: PlayerId, incarnation: u16, presses: u32) -> Delta {
    let replica = Replica { player, incarnation };
    let writer = Writer::new(round, replica, &Secret([1; 32]), Duration::ZERO);
    let commitments = vec![Commitment { signed_by: signed_by(), ..*writer.commitment() }];
    let counts = writer.count(presses, 1).into_iter().collect();
    let seals = writer.seal(presses, 1).into_iter().collect();
    Delta { rounds: vec![RoundDelta { round, commitments, counts, seals }], ..Delta::default() }
}

/// One delta for each entry of every kind, more of each than the state holds.
fn entries() -> Vec<Delta> {
    let mut deltas = Vec::new();
    for bits in 0..CROWD {
        let id = player(bits * 7 % CROWD);
        let seat = u32::try_from(bits % 550).unwrap_or(0);
        let profile = seesaw_room::profile("Crowd", 1).expect("letters are a name");
        deltas.push(Delta::from(RoomDelta {
            members: vec![Member { player: id, seat, request: signed_by() }],
            ..RoomDelta::default()
        }));
        let term = Term { number: 1, host: Replica { player: player(0), incarnation: 0 } };
        let removals =
            Vec::from_iter(signed_by().map(|signed_by| Removal { player: id, term, signed_by }));
        deltas.push(Delta::from(RoomDelta { removals, ..RoomDelta::default() }));
        let profiles = vec![(id, StampedProfile { stamp: 1, profile, signed_by: signed_by() })];
        deltas.push(Delta::from(RoomDelta { profiles, ..RoomDelta::default() }));
        deltas.push(entry(CROWDED, id, 0, 3));
    }
    for incarnation in 0..u16::try_from(INCARNATIONS).unwrap_or(0) + 9 {
        for bits in 0..3 {
            deltas.push(entry(BUSY, player(bits), incarnation, u32::from(incarnation) + 1));
        }
    }
    for match_no in 1..4 {
        for round in 0..=12 {
            let round = RoundId { match_no, round_no: round };
            deltas.push(entry(round, player(1), 0, 2));
        }
    }
    deltas
}

fn merged<'a>(deltas: impl IntoIterator<Item = &'a Delta>) -> GameState {
    let mut state = GameState::default();
    for delta in deltas {
        let before = state.clone();
        let is_unchanged = state.merge(delta).changes.is_empty();
        assert_eq!(is_unchanged, state == before, "what a merge reports is what it changed");
    }
    state
}

fn is_within_bounds(state: &GameState) -> bool {
    let whole = state.whole();
    whole.room.members.len() <= limits::MEMBERS
        && whole.room.removals.len() <= limits::MEMBERS
        && whole.room.profiles.len() <= limits::MEMBERS
        && whole.rounds.len() <= limits::ROUNDS_HELD
        && whole.rounds.iter().all(|round| round.seals.len() <= limits::MEMBERS)
        && state.counts(CROWDED).count() == limits::MEMBERS
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(6))]

    #[test]
    fn two_replicas_that_hear_too_much_in_two_orders_hold_the_same(
        shuffled in Just(entries()).prop_shuffle(),
        cut in 0..2_000_usize,
    ) {
        let here = merged(&entries());
        prop_assert!(is_within_bounds(&here));
        prop_assert_eq!(&merged(&shuffled), &here, "in another order");

        let cut = cut.min(shuffled.len());
        let one = merged(&shuffled[..cut]);
        let other = merged(&shuffled[cut..]);
        let joined = merged([&one.whole(), &other.whole()]);
        prop_assert_eq!(&joined, &here, "as two halves");
        prop_assert_eq!(&merged([&other.whole(), &one.whole()]), &joined, "the other way round");
        prop_assert_eq!(&merged([&joined.whole(), &one.whole()]), &joined, "repeated");
    }
}

#[test]
fn the_lowest_incarnations_of_a_player_are_kept() {
    let state = merged(&entries());
    let of = |bits: u64| state.counts(BUSY).filter(move |(held, _)| held.player == player(bits));
    assert_eq!(of(1).count(), INCARNATIONS);
    assert!(of(1).all(|(replica, _)| usize::from(replica.incarnation) < INCARNATIONS));
}

#[test]
fn the_lowest_seats_and_the_latest_rounds_are_kept() {
    let state = merged(&entries());
    assert_eq!(state.whole().room.members.len(), limits::MEMBERS);
    let rounds: Vec<RoundId> = state.rounds().collect();
    assert_eq!(rounds.len(), limits::ROUNDS_HELD);
    let is_played = |round: &RoundId| (1..=ROUNDS).contains(&round.round_no);
    assert!(rounds.iter().all(|round| round.match_no > 1 && is_played(round)));
}

/// A press that other replicas would drop would be shown to its player and to nobody else.
#[test]
fn a_press_of_an_incarnation_over_the_bound_is_not_counted() {
    let incarnation = |at: usize| u16::try_from(at).expect("small");
    let mut state = GameState::default();

    for at in 0..=INCARNATIONS {
        let replica = Replica { player: player(1), incarnation: incarnation(at) };
        let mut writer = Writer::new(ROUND, replica, &Secret([1; 32]), Duration::ZERO);
        state.merge(&writer.entries());
        writer.press(game::Direction::Left);
        let changes = state.merge(&writer.entries()).changes;
        assert_eq!(changes.is_empty(), at == INCARNATIONS, "incarnation {at}");
    }

    assert_eq!(state.counts(ROUND).count(), INCARNATIONS);
}

/// A single case of the property above.
#[test]
fn a_replica_that_hears_too_much_backwards_holds_the_same() {
    let entries = entries();
    let mut forwards = GameState::default();
    let mut backwards = GameState::default();

    for (first, last) in entries.iter().zip(entries.iter().rev()) {
        forwards.merge(first);
        backwards.merge(last);
    }

    assert_eq!(forwards, backwards);
    assert!(forwards.remembers(player(0)), "it has the lowest seat");

    let members = vec![Member { player: player(CROWD), seat: 550, request: signed_by() }];
    assert!(
        forwards
            .merge(&Delta::from(RoomDelta { members, ..RoomDelta::default() }))
            .changes
            .is_empty()
    );
}
