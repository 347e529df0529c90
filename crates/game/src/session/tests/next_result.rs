//! What a result must not take over from an earlier result: late and missing presses, corrections and finality.

use alloc::vec::Vec;

use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_room::count;

use super::{
    NEXT_MATCH, NEXT_ROUND, Play, ROUND, SECOND, Script, calling, claim, player, presses, record,
    term,
};
use crate::message::Message;
use crate::stage::{Stage, StageRecord};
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
    assert_eq!(count!(script.sent(script.link(1)), Message::FinalScores(_)), 0);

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

/// The host declares the scores that its guest shows final.
fn declare_scores(script: &mut Script) {
    let hash = script.session.game().rounds.finality().shown_hash().expect("scores are shown");
    script.receive(script.link(0), Message::FinalScores(hash));
}

/// A guest at a first, final result that lacks the seal of player 2, who is away.
fn missing_a_player() -> Script {
    let mut script = Script::guest(1, 3);
    script.report_presence(&[0, 1]);
    script.merge(&presses(ROUND, 2, 0));
    script.skip_to(ROUND, Stage::Result);
    declare_scores(&mut script);
    assert_eq!(script.session.caveats().missing, [player(2)]);
    script
}

#[test]
fn a_podium_misses_a_player_once_and_the_next_podium_does_not() {
    let mut script = missing_a_player();
    script.merge(&presses(NEXT_ROUND, 2, 0));
    script.skip_to(NEXT_ROUND, Stage::Podium { last: 2 });
    declare_scores(&mut script);
    assert_eq!(script.session.caveats().missing, [player(2)]);
    script.skip_to(NEXT_MATCH, Stage::Podium { last: 1 });
    declare_scores(&mut script);
    assert_eq!(script.session.caveats().missing, []);
}

#[test]
fn a_result_misses_the_players_of_the_last_call_of_its_own_round() {
    let mut script = Script::guest(1, 3);
    script.report_presence(&[0, 1]);
    for players in [2, 3] {
        script.skip_to_round(ROUND, players);
        finish_round(&mut script);
    }

    // Neither the scripted host nor player 2 has sealed a count.
    for (round, missing) in [(ROUND, &[player(0), player(2)][..]), (NEXT_ROUND, &[])] {
        script.skip_to(round, Stage::Result);
        declare_scores(&mut script);
        assert_eq!(script.session.caveats().missing, missing);
    }
}

#[test]
fn a_count_that_the_host_calls_complete_is_not_missed() {
    let mut script = missing_a_player();
    script.report_presence(&[0, 1, 2]);
    script.receive(script.link(0), Message::CompleteCounts([(ROUND, player(2))].into()));
    assert_eq!(script.session.caveats().missing, []);
}

#[test]
fn a_count_that_a_player_found_complete_as_the_host_is_not_missed() {
    let mut script = missing_a_player();
    script.report_presence(&[0, 1, 2]);
    let guest = script.connect_guest(2);
    script.receive(script.link(0), Message::Room(RoomMessage::HandOver));
    script.receive(guest, Message::Room(RoomMessage::Bye));
    script.receive(script.link(0), Message::Room(RoomMessage::Claim(claim(term(3, 0)))));
    assert_eq!(script.session.caveats().missing, []);
}

#[test]
fn a_host_does_not_report_the_complete_counts_of_an_earlier_match() {
    let mut script = Script::host(3);
    script.receive(script.link(2), Message::Room(RoomMessage::Bye));

    for round in [ROUND, NEXT_MATCH] {
        script.merge(&presses(round, 2, 0));
        script.skip_to(round, Stage::Result);

        let report = Message::CompleteCounts([(round, player(2))].into());
        assert!(script.sent(script.link(1)).contains(&report));
    }
}
