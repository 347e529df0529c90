//! `GameState` is a join-semilattice: its deltas give the same state in any order, repeated, in parts,
//! and passed on by other replicas.

use core::time::Duration;

use game::commitment::Commitment;
use game::delta::{Delta, RoundDelta};
use game::settings::Settings;
use game::stage::{RoundId, Stage, StageRecord};
use game::{Changes, GameState, MergeOutcome, Writer};
use proptest::prelude::*;
use seesaw_proof::key::{Secret, Signature, SignedBy};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::profile::StampedProfile;
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::RoomTime;

fn player() -> impl Strategy<Value = PlayerId> {
    (0..5_u64).prop_map(PlayerId::from_random)
}

fn replica() -> impl Strategy<Value = Replica> {
    (player(), 0..3_u16).prop_map(|(player, incarnation)| Replica { player, incarnation })
}

fn round() -> impl Strategy<Value = RoundId> {
    (1..4_u16, 1..3_u8).prop_map(|(match_no, round)| RoundId { match_no, round_no: round })
}

fn term() -> impl Strategy<Value = Term> {
    (0..4_u32, replica()).prop_map(|(number, host)| Term { number, host })
}

fn stage() -> impl Strategy<Value = StageRecord> {
    let stage = prop_oneof![
        Just(Stage::Lobby),
        Just(Stage::Result),
        (0..3_u8).prop_map(|last| Stage::Podium { last }),
        (0..9_u64, prop::collection::vec(player(), 0..3))
            .prop_map(|(at, roster)| Stage::Round { starts_at: RoomTime::from_micros(at), roster }),
    ];
    let deadline = prop::option::of((0..9_u64).prop_map(RoomTime::from_micros));
    (round(), term(), 0..3_u32, deadline, stage).prop_map(|(round, term, step, next_at, stage)| {
        let record = StageRecord::new(round, term, step, Settings::default(), stage);
        StageRecord { next_at, ..record }
    })
}

/// A signature of anybody. The state does not verify signatures; sessions do.
fn signed_by(byte: u8) -> Option<SignedBy> {
    Some(SignedBy {
        key: seesaw_proof::ideal::key(byte.into()),
        signature: Signature::from([byte; 64]),
    })
}

fn commitment(writer: &Writer) -> Commitment {
    Commitment { signed_by: signed_by(1), ..*writer.commitment() }
}

/// A writer whose player has signed its commitment.
fn signed_writer(round: RoundId, player: u64, secret: u8) -> Writer {
    let replica = Replica { player: PlayerId::from_random(player), incarnation: 0 };
    let mut writer = Writer::new(round, replica, &Secret([secret; 32]), Duration::ZERO);
    writer.sign(signed_by(1).expect("it is signed"));
    writer
}

/// The entries of some replicas, each with the commitment that they need. A replica may have made two
/// different commitments.
fn round_delta() -> impl Strategy<Value = RoundDelta> {
    let entry = (replica(), 1..3_u8, 0..9_u32, 0..9_u32, any::<bool>());
    (round(), prop::collection::vec(entry, 0..4)).prop_map(|(round, entries)| {
        let mut delta = RoundDelta::new(round);
        for (replica, secret, positive, negative, is_sealed) in entries {
            let writer = Writer::new(round, replica, &Secret([secret; 32]), Duration::ZERO);
            delta.commitments.push(commitment(&writer));
            delta.counts.extend(writer.count(positive, negative));
            // A seal may also allow fewer presses than there are.
            let seal = writer.seal(positive, 4);
            if is_sealed {
                delta.seals.extend(seal);
            }
        }
        delta
    })
}

fn delta() -> impl Strategy<Value = Delta> {
    let claim = (term(), 1..3_u8).prop_map(|(term, by)| Claim { term, signed_by: signed_by(by) });
    let member = (player(), 0..3_u32, 1..3_u8).prop_map(|(player, seat, by)| Member {
        player,
        seat,
        request: signed_by(by),
    });
    let removal = (player(), term()).prop_map(|(player, term)| Removal {
        player,
        term,
        signed_by: signed_by(1).expect("it is signed"),
    });
    let profile = (player(), 0..4_u32, "[a-d]", 1..3_u8).prop_map(|(player, stamp, name, by)| {
        let profile = seesaw_room::profile(&name, 0).expect("a letter is a name");
        (player, StampedProfile { stamp, profile, signed_by: signed_by(by) })
    });
    (
        prop::option::of(claim),
        prop::option::of(stage()),
        prop::collection::vec(member, 0..3),
        prop::collection::vec(removal, 0..2),
        prop::collection::vec(profile, 0..3),
        prop::collection::vec(round_delta(), 0..3),
    )
        .prop_map(|(claim, stage, members, removals, profiles, rounds)| Delta {
            room: RoomDelta { claim, members, removals, profiles },
            stage,
            rounds,
        })
}

fn merged<'a>(deltas: impl IntoIterator<Item = &'a Delta>) -> GameState {
    let mut state = GameState::default();
    for delta in deltas {
        state.merge(delta);
    }
    state
}

proptest! {
    #[test]
    fn order_and_repetition_do_not_matter(
        (deltas, order) in prop::collection::vec(delta(), 1..7)
            .prop_flat_map(|deltas| {
                let order = prop::collection::vec(0..deltas.len(), 0..12);
                (Just(deltas), order)
            }),
    ) {
        let mut shuffled: Vec<&Delta> = order.iter().map(|&at| &deltas[at]).collect();
        shuffled.extend(deltas.iter().rev());

        let there = merged(shuffled);
        let here = merged(&deltas);

        prop_assert_eq!(there.digest(), here.digest());
        prop_assert_eq!(there.whole(), here.whole());
    }

    #[test]
    fn merge_is_associative_and_idempotent(
        a in prop::collection::vec(delta(), 0..4),
        b in prop::collection::vec(delta(), 0..4),
        c in prop::collection::vec(delta(), 0..4),
    ) {
        let x = merged(&a);
        let y = merged(&b);
        let z = merged(&c);

        let left = merged([&merged([&x.whole(), &y.whole()]).whole(), &z.whole()]);
        let right = merged([&x.whole(), &merged([&y.whole(), &z.whole()]).whole()]);
        prop_assert_eq!(left.whole(), right.whole(), "associative");

        let mut same = x.clone();
        prop_assert!(same.merge(&x.whole()).changes.is_empty(), "idempotent");
        prop_assert_eq!(&same, &x);
    }

    #[test]
    fn the_deltas_of_all_sections_make_the_whole_state(deltas in prop::collection::vec(delta(), 0..6)) {
        let state = merged(&deltas);
        let mut keys = Changes::default();
        for section in state.sections() {
            keys.extend(&state.section(section));
        }
        prop_assert_eq!(merged([&state.delta(&keys)]).whole(), state.whole());
    }

    #[test]
    fn merge_reports_no_changes_exactly_if_the_state_stays_equal(
        base in prop::collection::vec(delta(), 0..4),
        new in delta(),
    ) {
        let before = merged(&base);
        let mut after = before.clone();
        let unchanged = after.merge(&new).changes.is_empty();
        prop_assert_eq!(unchanged, after == before);
    }

    #[test]
    fn the_delta_of_a_merges_changes_has_the_same_effect_on_another_replica(
        base in prop::collection::vec(delta(), 0..4),
        new in delta(),
    ) {
        let mut here = merged(&base);
        let mut there = merged(&base);

        let changes = here.merge(&new).changes;
        let MergeOutcome { changes: onward, refuted } = there.merge(&here.delta(&changes));

        prop_assert_eq!(here.whole(), there.whole());
        prop_assert_eq!(refuted, 0, "a refuted count is not passed on");
        // The keys can differ: a later entry of one delta can undo what an earlier one changed.
        prop_assert_eq!(here.delta(&onward), here.delta(&changes), "the same entries change there");
    }

    #[test]
    fn digests_of_two_states_differ_in_exactly_the_sections_that_differ(
        base in prop::collection::vec(delta(), 0..4),
        new in delta(),
    ) {
        let mut here = merged(&base);
        let there = merged(&base);
        prop_assert!(here.differing(&here.digest(), &there.digest()).is_empty());

        here.merge(&new);
        let mut pulled = there;
        for section in pulled.differing(&pulled.digest(), &here.digest()) {
            pulled.merge(&here.delta(&here.section(section)));
        }

        prop_assert_eq!(pulled.whole(), here.whole());
    }
}

#[test]
fn a_delta_for_a_hundred_players_in_which_two_moved_has_two_entries() {
    let round = RoundId { match_no: 1, round_no: 1 };
    let mut state = GameState::default();
    let mut writers: Vec<Writer> = (0..100).map(|index| signed_writer(round, index, 1)).collect();
    for writer in &mut writers {
        writer.press(game::Direction::Right);
        state.merge(&writer.entries());
    }

    let mut changes = Changes::default();
    for index in [3, 77] {
        writers[index].press(game::Direction::Left);
        changes.extend(&state.merge(&writers[index].entries()).changes);
    }
    let delta = state.delta(&changes);

    assert_eq!(delta.rounds[0].counts.len(), 2);
    let message = game::message::Message::Delta(delta);
    let bytes = game::message::encode(&message).expect("small");
    assert!(bytes.len() < 70, "{} bytes", bytes.len());
}

/// A state with the commitment of one replica, which has pressed → three times, and its writer.
fn with_three_presses() -> (GameState, Writer) {
    let mut writer = signed_writer(RoundId { match_no: 1, round_no: 1 }, 1, 1);
    let mut state = GameState::default();
    for _ in 0..3 {
        writer.press(game::Direction::Right);
        assert!(!state.merge(&writer.entries()).changes.is_empty());
    }
    (state, writer)
}

fn entries(writer: &Writer, change: impl Fn(&mut RoundDelta)) -> Delta {
    let mut delta = RoundDelta::new(writer.round());
    change(&mut delta);
    Delta { rounds: vec![delta], ..Delta::default() }
}

/// Each costs thousands of hashes.
#[test]
fn only_some_false_proofs_of_a_delta_are_checked() {
    let (mut state, writer) = with_three_presses();
    let forged = game::delta::Count { positive: 700, ..writer.count(3, 0).expect("few") };
    let outcome = state.merge(&entries(&writer, |delta| delta.counts = vec![forged; 500]));
    assert_eq!(outcome.refuted, game::limits::FALSE_PROOFS_CHECKED);
}

#[test]
fn nobody_but_its_owner_can_raise_a_count_or_seal_it() {
    let (state, writer) = with_three_presses();
    // Somebody who has seen every press knows these elements.
    let seen = writer.count(3, 0).expect("few presses");
    let other = signed_writer(writer.round(), 1, 2);
    let refused = MergeOutcome { refuted: 1, ..MergeOutcome::default() };

    for forged in [
        game::delta::Count { positive: 4, ..seen },
        game::delta::Count { negative: 1, ..seen },
        game::delta::Count { positive: 0, negative: 3, ..seen },
        game::delta::Count { positive: 5_000, ..seen },
        other.count(9, 9).expect("few presses"),
    ] {
        let mut after = state.clone();
        let outcome = after.merge(&entries(&writer, |delta| delta.counts.push(forged)));
        assert_eq!(outcome, refused, "{forged:?}");
        assert_eq!(after, state);
    }

    let mut after = state.clone();
    let seal = |seal| entries(&writer, |delta| delta.seals.extend(seal));
    assert_eq!(after.merge(&seal(other.seal(3, 0))), refused);
    assert!(!after.merge(&seal(writer.seal(3, 0))).changes.is_empty());
    assert!(after.is_sealed(writer.round(), writer.commitment().replica.player));
}

#[test]
fn what_its_player_has_not_signed_yet_stays_at_home() {
    let round = RoundId { match_no: 1, round_no: 1 };
    let replica = Replica { player: PlayerId::from_random(1), incarnation: 0 };
    let mut writer = Writer::new(round, replica, &Secret([1; 32]), Duration::ZERO);
    writer.press(game::Direction::Left);
    let mut state = GameState::default();

    let changes = state.merge(&writer.entries()).changes;
    assert_eq!(state.count(round, replica), (0, 1), "the player sees it");
    assert!(state.delta(&changes).is_empty());
    assert!(state.whole().is_empty());

    writer.sign(signed_by(1).expect("it is signed"));
    let signed = state.merge(&writer.entries()).changes;
    assert_eq!(state.delta(&signed).rounds[0].counts.len(), 1, "the press is sent now");
}

#[test]
fn presses_after_the_seal_leave_the_whole_count_out() {
    let (mut state, mut writer) = with_three_presses();
    let round = writer.round();
    let player = writer.commitment().replica.player;
    state.merge(&Delta::from(RoomDelta {
        members: vec![Member { player, seat: 0, request: None }],
        ..RoomDelta::default()
    }));

    writer.close();
    writer.reveal();
    writer.press(game::Direction::Left);
    state.merge(&writer.entries());
    let presses = |state: &GameState| state.tallies(round).get(&player).map(|tally| tally.positive);
    assert_eq!(state.count(round, writer.commitment().replica), (3, 0));
    assert_eq!(presses(&state), Some(3));

    state.merge(&entries(&writer, |delta| delta.counts.extend(writer.count(3, 1))));
    assert_eq!(presses(&state), None);
    assert_eq!(state.contradicted(round).next(), Some(writer.commitment().replica));
}
