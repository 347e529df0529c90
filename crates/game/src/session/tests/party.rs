//! The Party rules in a session.

use litemap::LiteMap;
use seesaw_protocol::handshake::Side;

use super::{Play, ROUND, Script, hello, player};
use crate::party::CROWD;
use crate::result::RoundResult;
use crate::rules::Tally;
use crate::settings::Settings;
use crate::{Control, Direction, Phase, limits};

fn party() -> Settings {
    Settings::default().with_party(true)
}

/// The host of so many players, in the first round of a Party match.
fn party_of(players: usize) -> Script {
    let mut script = Script::host(1);
    for index in 1..players as u64 {
        script.connect(Side::Answerer, &hello(index, None));
    }
    script.control(Control::Settings(party()));
    script.in_round()
}

#[test]
fn only_the_match_of_a_crowd_has_graded_shares() {
    assert_eq!(party_of(CROWD - 1).snapshot().settings, party());

    let mut script = party_of(CROWD);
    script.control(Control::EndMatch);
    assert!(script.snapshot().settings.graded());
}

#[test]
fn a_round_without_graded_shares_is_scored_by_places() {
    let tally = |count| Tally { positive: count, negative: count };
    let tallies = LiteMap::from_iter([(player(0), tally(10)), (player(1), tally(20))]);

    let outcome = RoundResult::new(party(), &[], ROUND, &tallies, &[]).outcome;

    assert_eq!(outcome.winners, [player(1)]);
    assert_eq!(outcome.pot, 30);
}

#[test]
fn a_match_that_becomes_a_crowd_after_its_first_round_keeps_its_shares() {
    let mut script = party_of(CROWD - 1);
    script.pass(script.snapshot().round_length() + limits::TALLY);
    script.connect(Side::Answerer, &hello(20, None));
    script.control(Control::Next);
    assert_eq!(script.session.state().roster().len(), CROWD);
    assert_eq!(script.snapshot().settings, party());
}

#[test]
fn the_pot_of_a_final_is_not_doubled_again_at_its_result() {
    let mut script = party_of(2);
    script.control(Control::EndMatch);
    script.control(Control::ToLobby);
    script.control(Control::Settings(party().with_rounds(1)));
    let mut script = script.in_round();

    for direction in [Direction::Left, Direction::Right] {
        script.press(direction);
    }
    assert_eq!(script.snapshot().pot, 2);

    script.pass(script.snapshot().round_length() + limits::TALLY);
    assert!(matches!(script.snapshot().phase, Phase::Result { .. }));
    assert_eq!(script.snapshot().pot, 2);
}

#[test]
fn the_lobby_after_a_match_of_a_crowd_has_no_graded_shares() {
    let mut script = party_of(CROWD);
    script.control(Control::EndMatch);
    script.control(Control::ToLobby);
    assert_eq!(script.snapshot().settings, party());
}
