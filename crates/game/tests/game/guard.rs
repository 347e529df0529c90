//! The entries that a host admits from a guest.

use core::time::Duration;

use game::GameState;
use game::commitment::{Commitment, Seal};
use game::delta::{Count, Delta, RoundDelta};
use game::guard::{Delivery, Guard};
use game::limits::{PRESS_BURST, PRESSES_PER_SECOND};
use game::settings::Settings;
use game::stage::{RoundId, Stage, StageRecord};
use seesaw_proof::chain::Element;
use seesaw_proof::key::SignedBy;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Profile, StampedProfile};
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::RoomTime;
use seesaw_room::RefusalReason;

const ROUND: RoundId = RoundId { match_no: 1, round_no: 1 };

/// When the round starts.
const START: RoomTime = RoomTime::from_micros(0);

fn replica(bits: u64, incarnation: u16) -> Replica {
    Replica { player: PlayerId::from_random(bits), incarnation }
}

/// The state of a game with players 1 to 4, as host 1 holds it.
fn state(stage: Stage) -> GameState {
    let term = Term { number: 1, host: replica(1, 0) };
    let record = StageRecord::new(ROUND, term, 1, Settings::default(), stage);
    let member =
        |seat: u32| Member { player: replica(u64::from(seat) + 1, 0).player, seat, request: None };
    let members = (0..4).map(member).collect();
    let mut state = GameState::default();
    let _ = state.merge(&Delta {
        room: RoomDelta {
            claim: Some(Claim { term, signed_by: None }),
            members,
            ..RoomDelta::default()
        },
        stage: Some(record),
        ..Delta::default()
    });
    state
}

/// The part of a delta that host 1 admits from guest 2, which is in its second incarnation.
fn admit(
    held: &GameState,
    now: RoomTime,
    mut delta: Delta,
    delivery: Delivery,
) -> Result<Delta, RefusalReason> {
    let guest = replica(2, 1).player;
    let guard = Guard {
        held,
        term: held.host_term().expect("the game has a host"),
        now,
        guest,
        has_others: true,
        away: &|_| Duration::ZERO,
    };
    guard.admit(&mut delta, delivery).map(|()| delta)
}

/// The counts that the host admits when the guest answers a pull with these.
fn admitted(now: RoomTime, counts: Vec<Count>) -> Vec<Count> {
    let running = Stage::Round { starts_at: START, roster: vec![] };
    let delta = round_delta(RoundDelta { counts, ..RoundDelta::new(ROUND) });
    let admitted = admit(&state(running), now, delta, Delivery::Answer);
    let rounds = admitted.expect("the delta as a whole is admitted").rounds;
    rounds.into_iter().flat_map(|round| round.counts).collect()
}

fn count(replica: Replica) -> Vec<Count> {
    vec![Count { replica, positive: 9, negative: 5, elements: Default::default() }]
}

/// Its page may have crashed, and the host does not know it yet.
#[test]
fn a_guest_passes_on_the_count_of_a_player_who_is_connected() {
    let now = RoomTime::from_micros(1_000_000);
    assert_eq!(admitted(now, count(replica(3, 1))), count(replica(3, 1)));
}

/// The pace of a count is bounded whoever passes it on.
#[test]
fn a_guest_passes_on_no_more_presses_than_hands_can_make() {
    let second = RoomTime::from_micros(1_000_000);
    let max_presses = PRESSES_PER_SECOND + PRESS_BURST;
    for (positive, is_admitted) in [(max_presses, true), (max_presses + 1, false)] {
        let count =
            Count { replica: replica(3, 0), positive, negative: 0, elements: Default::default() };
        assert_eq!(admitted(second, vec![count]) == [count], is_admitted, "{positive}");
    }
}

/// A host that was asleep may know an older profile of a player who has left since.
#[test]
fn a_guest_passes_on_the_profile_of_another_player_only_if_it_is_asked() {
    let profile = Profile::new(Name::clean("Ana").expect("a name"), Colour::from(4));
    let profile = StampedProfile { stamp: 1, profile, signed_by: None };
    let profiles = vec![(replica(3, 0).player, profile)];
    let delta = Delta::from(RoomDelta { profiles, ..RoomDelta::default() });
    let admitted = |delivery| admit(&state(Stage::Lobby), START, delta.clone(), delivery);
    assert_eq!(admitted(Delivery::Answer), Ok(delta.clone()));
    assert_eq!(admitted(Delivery::Control), Err(RefusalReason::ForeignProfile));
}

fn round_delta(round: RoundDelta) -> Delta {
    Delta { rounds: vec![round], ..Delta::default() }
}

/// With the seal alone, the host would declare a result without that player's presses.
#[test]
fn a_count_that_seems_too_fast_is_dropped_together_with_its_seal() {
    let [fast, slow] = [3, 4].map(|player| replica(player, 0));
    let seal = |replica| Seal { replica, unused: 1, element: Element::default() };
    let delta = |counts, seals| round_delta(RoundDelta { counts, seals, ..RoundDelta::new(ROUND) });
    let counts = vec![Count { positive: 300, ..count(fast)[0] }, count(slow)[0]];
    let running = state(Stage::Round { starts_at: START, roster: vec![] });
    let both = delta(counts, vec![seal(fast), seal(slow)]);
    let admitted = admit(&running, START, both, Delivery::CatchUp);
    assert_eq!(admitted, Ok(delta(count(slow), vec![seal(slow)])));
}

/// Its owner may have crashed since.
#[test]
fn a_guest_passes_on_the_seal_of_another_player() {
    let seals = vec![Seal { replica: replica(4, 0), unused: 1, element: Element::default() }];
    let delta = round_delta(RoundDelta { seals, ..RoundDelta::new(ROUND) });
    let running = state(Stage::Round { starts_at: START, roster: vec![] });
    for delivery in [Delivery::Answer, Delivery::Control] {
        assert_eq!(admit(&running, START, delta.clone(), delivery), Ok(delta.clone()));
    }
}

#[test]
fn counts_are_of_rounds_that_have_begun() {
    let mut held = state(Stage::Result);
    let stage = held
        .stage()
        .map(|record| StageRecord { round: RoundId { round_no: 2, ..ROUND }, ..record.clone() });
    let _ = held.merge(&Delta { stage, ..Delta::default() });
    let admits = |round, delivery| {
        let counts = count(replica(2, 1));
        let round = RoundDelta { counts, ..RoundDelta::new(RoundId { round_no: round, ..ROUND }) };
        let admitted = admit(&held, START, round_delta(round), delivery);
        admitted.map(|delta| !delta.rounds.is_empty())
    };
    let closed = Err(RefusalReason::Untimely);

    let control = [1, 2, 3].map(|round| admits(round, Delivery::Control));
    assert_eq!(control, [Ok(true), Ok(true), closed]);

    let answer = [1, 2, 3].map(|round| admits(round, Delivery::Answer));
    assert_eq!(answer, [Ok(true), Ok(true), Ok(false)], "the guest has only answered");
}

/// A guest that comes back from a partitioned group brings members of it, and knows whom its host removed.
#[test]
fn a_guest_brings_entries_of_members_only() {
    let brought = Member { player: replica(5, 0).player, seat: 4, request: None };
    let signed_by = SignedBy { key: seesaw_proof::ideal::key(1), signature: [0; 64].into() };
    let removal = |player, term| Removal { player: replica(player, 0).player, term, signed_by };
    let by_brought = removal(4, Term { number: 0, host: replica(5, 0) });
    let of_brought = removal(5, Term { number: 1, host: replica(1, 0) });
    let of_stranger = removal(6, Term { number: 0, host: replica(2, 0) });
    let by_stranger = removal(3, Term { number: 0, host: replica(6, 0) });
    let in_future_term = removal(3, Term { number: 2, host: replica(2, 0) });
    let removals = vec![by_brought, of_brought, of_stranger, by_stranger, in_future_term];
    let commitment = |bits| Commitment {
        replica: replica(bits, 0),
        max_presses: 0,
        roots: Default::default(),
        signed_by: None,
    };
    let commitments = vec![commitment(4), commitment(5), commitment(6)];
    let rounds = vec![RoundDelta { commitments, ..RoundDelta::new(ROUND) }];
    let delta = Delta {
        room: RoomDelta { members: vec![brought], removals, ..RoomDelta::default() },
        rounds,
        ..Delta::default()
    };

    let admitted = admit(&state(Stage::Result), START, delta.clone(), Delivery::CatchUp);

    let mut expected = delta;
    expected.room.removals.truncate(2);
    expected.rounds[0].commitments.pop();
    assert_eq!(admitted, Ok(expected));
}

/// Newcomers must still find a place.
#[test]
fn a_guest_brings_no_more_members_than_can_be_connected() {
    let member = |seat: u32| Member {
        player: replica(u64::from(seat) + 100, 0).player,
        seat,
        request: None,
    };
    let delta =
        Delta::from(RoomDelta { members: (4..300).map(member).collect(), ..RoomDelta::default() });
    let admitted = admit(&state(Stage::Lobby), START, delta, Delivery::CatchUp);
    assert_eq!(admitted.expect("it may bring members").room.members.len(), PLAYERS - 4);
}

/// Only this host calls stages in its term.
#[test]
fn a_guest_brings_a_stage_only_of_an_earlier_term() {
    let held = state(Stage::Result);
    for (number, is_admitted) in [(0, true), (1, false)] {
        let term = Term { number, host: replica(1, 0) };
        let stage =
            StageRecord::new(ROUND, term, 2, Settings::default(), Stage::Podium { last: 1 });
        let delta = Delta { stage: Some(stage), ..Delta::default() };
        let admitted = admit(&held, START, delta, Delivery::CatchUp).expect("it may bring a stage");
        assert_eq!(admitted.stage.is_some(), is_admitted);
    }
}
