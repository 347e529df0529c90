//! The parts of the state that only a session asks for.

use seesaw_room::testing::founding;

use super::{ROUND, SECOND, calling, player, record, removal, replica, sign, writer};
use crate::delta::{Delta, RoundDelta, Section};
use crate::stage::{RoundId, Stage, StageRecord};
use crate::{Changes, Direction, GameState, Writer};

/// A state in which player 1 has pressed once.
fn pressed() -> (GameState, Writer) {
    let mut state = GameState::default();
    let mut writer = writer(replica(1), 1);
    writer.press(Direction::Right);
    state.merge(&writer.entries());
    (state, writer)
}

#[test]
fn a_result_takes_the_counts_without_a_seal_along_and_nothing_else_does() {
    let running = Stage::Round { starts_at: crate::limits::FIRST_TIME, roster: [].into() };
    for (stage, is_new, counts) in
        [(running, true, 0), (Stage::Result, true, 1), (Stage::Result, false, 0)]
    {
        let (mut state, _) = pressed();
        state.merge(&calling(record(1, stage)));
        let mut changes = Changes { stage: is_new, ..Changes::default() };

        state.add_accompanying_counts(&mut changes);

        assert_eq!(changes.counts.len(), counts);
    }
}

#[test]
fn the_rounds_of_an_earlier_match_are_not_asked_for() {
    let (theirs, _) = pressed();
    let mut ours = GameState::default();
    let round = RoundId { match_no: 2, round_no: 0 };
    ours.merge(&calling(StageRecord { round, ..record(0, Stage::Lobby) }));
    assert_eq!(ours.differing(&ours.digest(), &theirs.digest()), [Section::Stage]);
}

#[test]
fn a_seal_says_how_many_presses_are_unused() {
    let (mut state, mut writer) = pressed();
    writer.close();
    writer.reveal();
    state.merge(&writer.entries());
    assert_eq!(state.unused_presses(ROUND, replica(1)), writer.commitment().max_presses - 1);
}

#[test]
fn a_count_stays_when_its_commitment_gets_its_signature() {
    let mut writer = Writer::new(ROUND, replica(1), &seesaw_proof::key::Secret([1; 32]), SECOND);
    let mut state = GameState::default();
    writer.press(Direction::Right);
    state.merge(&writer.entries());
    writer.sign(sign(player(1), writer.commitment().statement(ROUND)));
    let signed =
        RoundDelta { commitments: [*writer.commitment()].into(), ..RoundDelta::new(ROUND) };
    state.merge(&Delta { rounds: [signed].into(), ..Delta::default() });
    assert_eq!(state.count(ROUND, replica(1)), (1, 0));
}

#[test]
fn a_writer_knows_whether_a_state_has_its_entries() {
    let (mut state, mut writer) = pressed();
    assert!(writer.is_known_to(&state));
    writer.close();
    writer.press_hidden(Direction::Left);
    assert_eq!(writer.presses(), (1, 0), "the count is final");
    writer.reveal();
    assert!(!writer.is_known_to(&state));
    state.merge(&writer.entries());
    assert!(writer.is_known_to(&state));
}

#[test]
fn the_state_of_a_game_shows_the_entries_of_its_room() {
    let mut state = GameState::default();
    let founding = founding(3);
    state.merge(&founding.clone().into());
    state.merge(&removal(2));
    assert_eq!(state.member(player(1)), Some(founding.members[1]));
    assert_eq!(state.stamped_profile(player(1)).as_ref(), Some(&founding.profiles[1].1));
    assert_eq!(state.removal(player(2)), removal(2).room.removals.first());
    assert_eq!(state.next_seat(), 3);
}
