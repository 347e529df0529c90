//! What a result must not take over from an earlier result: late and missing presses, corrections and finality.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_room::count;

use super::{
    NEXT_MATCH, NEXT_ROUND, Play, ROUND, SECOND, Script, calling, player, presses, record,
};
use crate::message::{Message, Verdict};
use crate::stage::{RoundId, Stage, StageRecord};
use crate::{Control, Direction, limits};

fn finish_round(script: &mut Script) {
    script.pass(script.snapshot().round_length() + limits::TALLY);
}

#[test]
fn a_new_match_begins_without_presses() {
    let mut script = Script::host(2).in_round();
    script.merge(&presses(ROUND, 1, 5));
    finish_round(&mut script);
    script.control(Control::ToLobby);
    assert_eq!(script.session.state().stage().unwrap().presses, 0);
}

#[test]
fn presses_are_not_late_because_a_guest_has_revealed_its_count_of_an_earlier_round() {
    for has_hidden_press in [false, true] {
        let mut script = Script::guest(1, 2).in_round();
        finish_round(&mut script);
        script.skip_to_round(NEXT_ROUND, 2);
        script.merge(&presses(NEXT_ROUND, 0, 3));
        script.pass(script.snapshot().round_length() - limits::HIDDEN_FINISH);
        if has_hidden_press {
            script.press(Direction::Left);
        }

        script.merge(&calling(StageRecord { presses: 4, step: 9, ..record(2, Stage::Result) }));

        assert_eq!(script.snapshot().late, 0);
    }
}

#[test]
fn a_result_tells_only_of_the_late_presses_that_no_earlier_result_of_its_match_had() {
    let mut script = Script::host(1);
    let mut late_at = |round, stage, round_of_presses, times| {
        // These stages announce no presses, so all are late.
        script.skip_to(round, stage);
        script.merge(&presses(round_of_presses, 0, times));
        script.snapshot().late
    };

    assert_eq!(late_at(ROUND, Stage::Result, ROUND, 5), 5);
    assert_eq!(late_at(NEXT_ROUND, Stage::Result, NEXT_ROUND, 2), 2);
    assert_eq!(late_at(NEXT_ROUND, Stage::Result, ROUND, 6), 3);
    assert_eq!(late_at(NEXT_ROUND, Stage::Podium { last: 2 }, ROUND, 6), 8);
    assert_eq!(late_at(NEXT_MATCH, Stage::Result, NEXT_MATCH, 4), 4);
}

#[test]
fn a_corrected_round_is_named_once_and_not_in_the_next_match() {
    let mut script = Script::host(1);
    let corrected =
        |script: &Script| Vec::from_iter(script.session.caveats().corrected.iter().map(|it| it.0));

    script.merge(&presses(NEXT_ROUND, 0, 1));
    script.skip_to(NEXT_ROUND, Stage::Result);
    for times in 1..=3 {
        script.merge(&presses(ROUND, 0, times));
    }
    assert_eq!(corrected(&script), [ROUND]);

    script.merge(&presses(NEXT_MATCH, 0, 1));
    script.skip_to(NEXT_MATCH, Stage::Result);
    assert_eq!(corrected(&script), []);
}

#[test]
fn each_result_is_provisional_by_itself_and_only_while_it_is_shown() {
    let mut script = Script::host(2);

    script.merge(&presses(ROUND, 1, 1));
    script.skip_to(ROUND, Stage::Result);
    script.pass(limits::FINAL_TIMEOUT);
    assert!(!script.session.is_result_provisional());

    script.merge(&presses(NEXT_ROUND, 1, 1));
    script.skip_to(NEXT_ROUND, Stage::Result);
    script.clear();
    script.pass(SECOND);
    assert!(script.session.is_result_provisional());
    assert_eq!(count!(script.sent(script.link(1)), Message::Verdict(_)), 0);

    script.control(Control::Next);
    assert!(!script.session.is_result_provisional());
}

#[test]
fn a_final_result_without_any_entries_is_corrected_by_the_first_presses() {
    let mut script = Script::guest(1, 3);
    script.skip_to(ROUND, Stage::Result);
    declare_scores(&mut script);

    script.merge(&presses(ROUND, 2, 4));
    declare_scores(&mut script);

    assert_eq!(script.session.caveats().corrected.len(), 1);
}

#[test]
fn a_round_that_no_longer_counts_is_corrected() {
    let mut script = Script::guest(1, 3);
    script.merge(&presses(ROUND, 2, 4));
    script.skip_to(ROUND, Stage::Result);
    declare_scores(&mut script);

    script.skip_to(ROUND, Stage::Podium { last: 0 });
    declare_scores(&mut script);

    assert_eq!(script.session.caveats().corrected.len(), 1);
}

/// The host declares the scores that its guest shows final.
fn declare_scores(script: &mut Script) {
    give_verdict(script, &[], &[]);
}

fn give_verdict(
    script: &mut Script,
    missing: &[(RoundId, PlayerId)],
    complete: &[(RoundId, PlayerId)],
) {
    let scores = script.session.game().rounds.finality().shown_hash().expect("scores are shown");
    let verdict = Verdict { scores, missing: missing.into(), complete: complete.into() };
    script.receive(script.link(0), Message::Verdict(verdict));
}

/// The host's missing players at a stage, once it has stopped waiting for counts.
fn missing_at(script: &mut Script, round: RoundId, stage: Stage) -> Vec<PlayerId> {
    script.skip_to(round, stage);
    script.pass(limits::FINAL_TIMEOUT);
    assert!(!script.session.is_result_provisional());
    script.session.caveats().missing
}

#[test]
fn a_podium_misses_a_player_once_and_the_next_podium_does_not() {
    let mut script = Script::host(3);
    for round in [ROUND, NEXT_ROUND] {
        script.merge(&presses(round, 2, 0));
    }
    assert_eq!(missing_at(&mut script, NEXT_ROUND, Stage::Podium { last: 2 }), [player(2)]);

    script.merge(&presses(NEXT_MATCH, 0, 0));
    assert_eq!(missing_at(&mut script, NEXT_MATCH, Stage::Podium { last: 1 }), []);
}

#[test]
fn a_result_misses_the_players_who_were_called_to_its_own_round() {
    let mut script = Script::host(3).in_round();
    finish_round(&mut script);
    assert_eq!(missing_at(&mut script, ROUND, Stage::Result), [player(1), player(2)]);

    script.merge(&presses(NEXT_ROUND, 0, 0));
    assert_eq!(missing_at(&mut script, NEXT_ROUND, Stage::Result), []);
}

#[test]
fn a_guest_misses_whom_its_host_misses() {
    let mut script = Script::guest(1, 4);
    script.merge(&presses(ROUND, 2, 0));
    script.skip_to(ROUND, Stage::Result);

    give_verdict(&mut script, &[(ROUND, player(3))], &[(ROUND, player(2))]);

    assert_eq!(script.session.caveats().missing, [player(3)]);
}

/// The new host has no entry of player 3, and has not heard the goodbye of player 2.
#[test]
fn a_new_host_misses_whom_the_last_host_missed() {
    let mut script = Script::guest(1, 4);
    script.merge(&presses(ROUND, 2, 0));
    script.skip_to(ROUND, Stage::Result);
    give_verdict(&mut script, &[(ROUND, player(3))], &[(ROUND, player(2))]);

    script.receive(script.link(0), Message::Room(RoomMessage::HandOver));

    assert!(script.session.is_host());
    assert_eq!(script.session.caveats().missing, [player(3)]);
}

#[test]
fn a_host_does_not_report_the_complete_counts_of_an_earlier_match() {
    let mut script = Script::host(3);
    script.receive(script.link(2), Message::Room(RoomMessage::Bye));

    for round in [ROUND, NEXT_MATCH] {
        script.merge(&presses(round, 2, 0));
        script.skip_to(round, Stage::Result);

        let verdict = script.session.game().rounds.finality().verdict().expect("it is final");
        assert_eq!(verdict.complete, [(round, player(2))]);
    }
}
