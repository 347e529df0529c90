//! The Party rules in a session, and peers that do not know them or their graded shares.

use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_protocol::delta::Section;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::limits::PARTY_VERSION;
use seesaw_protocol::peer::{Hello, Message, Refusal};
use seesaw_protocol::settings::Settings;
use seesaw_protocol::stage::{Stage, StageRecord};

use super::{Play, Script, calling, hello, player, record};
use crate::party::{self, CROWD, RoundKind};
use crate::rules::Tally;
use crate::{Control, Direction, Phase, limits};

const UPDATE: Message = Message::Refused(Refusal::Version { ours: PARTY_VERSION });

fn party() -> Settings {
    Settings::default().with_party(true)
}

/// The settings of the stages in these messages.
fn settings_in(messages: &[Message]) -> Vec<Settings> {
    let settings = |message: &Message| match message {
        Message::Delta(delta) | Message::Push { delta, .. } => Some(delta.stage.as_ref()?.settings),
        _ => None,
    };
    messages.iter().filter_map(settings).collect()
}

fn has_stage(messages: &[Message]) -> bool {
    !settings_in(messages).is_empty()
}

/// The host of so many players of the latest revision, in the first round of a Party match.
fn party_of(players: usize) -> Script {
    let mut script = Script::host(1);
    for index in 1..players as u64 {
        let nonce = Hello::latest_nonce([0; 16]);
        script.connect(Side::Answerer, &Hello { nonce, ..hello(index, None) });
    }
    script.control(Control::Settings(party()));
    script.in_round()
}

#[test]
fn a_match_has_graded_shares_until_a_guest_comes_that_does_not_know_them() {
    assert_eq!(party_of(CROWD - 1).snapshot().settings, party());

    let mut script = party_of(CROWD);
    script.control(Control::EndMatch);
    assert!(script.snapshot().settings.graded());

    script.clear();
    let older = Hello { nonce: Hello::marked_nonce([0; 16]), ..hello(20, None) };
    let link = script.connect(Side::Answerer, &older);
    assert!(script.is_open(link));
    assert_eq!(settings_in(&script.sent(link)).last(), Some(&party()));
    assert_eq!(settings_in(&script.sent(script.link(1))), [party()]);

    script.lose(20);
    script.control(Control::CloseDoor(true));
    assert_eq!(script.snapshot().settings, party(), "the points do not change once more");

    script.control(Control::Rematch(party()));
    assert!(script.snapshot().settings.graded());
}

#[test]
fn a_guest_is_told_to_update_when_the_host_chooses_what_it_can_not_play() {
    let mut script = Script::host(2);
    let current = Hello { nonce: Hello::marked_nonce([0; 16]), ..hello(2, None) };
    let old = script.link(1);
    let new = script.connect(Side::Answerer, &current);

    script.control(Control::Settings(Settings::default().with_rounds(5)));
    assert!(script.is_open(old));
    assert!(has_stage(&script.sent(old)));

    script.clear();
    script.control(Control::Settings(party()));
    assert_eq!(script.sent(old), [UPDATE]);
    assert!(script.is_open(new));
    assert!(has_stage(&script.sent(new)));
}

#[test]
fn a_newcomer_that_can_not_play_the_match_becomes_no_member() {
    let mut script = Script::host(1);
    script.control(Control::Settings(party()));
    let link = script.connect(Side::Answerer, &hello(1, None));
    assert_eq!(script.sent(link).last(), Some(&UPDATE));
    assert!(!script.session.state().remembers(player(1)));
}

#[test]
fn a_host_that_does_not_know_graded_shares_gets_the_stage_without_them() {
    let mut script = Script::guest(1, 2);
    let settings = party().with_graded(true);
    script.merge(&calling(StageRecord { settings, ..record(1, Stage::Result) }));
    let older = Hello { nonce: Hello::marked_nonce([0; 16]), ..hello(0, Some(super::term(1, 0))) };
    let link = script.connect(Side::Offerer, &older);
    script.receive(link, Message::Pull { sections: Vec::from([Section::Stage]), everything: true });
    assert_eq!(settings_in(&script.sent(link)), [party()]);
}

#[test]
fn a_host_gets_no_stage_that_it_can_not_decode() {
    let mut script = Script::guest(1, 2);
    script.merge(&calling(StageRecord { settings: party(), step: 2, ..record(0, Stage::Lobby) }));
    let link = script.link(0);

    script.receive(link, Message::Pull { sections: Vec::from([Section::Stage]), everything: true });

    let sent = script.sent(link);
    assert!(matches!(sent.last(), Some(Message::Push { last: true, .. })));
    assert!(!has_stage(&sent));
}

#[test]
fn a_round_without_graded_shares_is_scored_by_places() {
    let tally = |count| Tally { positive: count, negative: count };
    let tallies = LiteMap::from_iter([(player(0), tally(10)), (player(1), tally(20))]);

    let outcome = party::score(&mut LiteMap::new(), &tallies, RoundKind::Plain, 0);

    assert_eq!(outcome.winners, [player(1)]);
    assert_eq!(outcome.pot, 30);
}

#[test]
fn a_match_that_becomes_a_crowd_after_its_first_round_keeps_its_shares() {
    let mut script = party_of(CROWD - 1);
    script.pass(script.snapshot().round_length() + limits::TALLY);
    script
        .connect(Side::Answerer, &Hello { nonce: Hello::latest_nonce([0; 16]), ..hello(20, None) });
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
fn a_player_who_is_left_alone_without_points_does_not_start_late() {
    let mut snapshot = party_of(2).snapshot();
    snapshot.round = 2;
    snapshot.players.truncate(1);
    assert!(snapshot.late_start().is_none());
    snapshot.players[0].points = 1;
    assert!(snapshot.late_start().is_some());
}

#[test]
fn the_lobby_after_a_match_of_a_crowd_has_no_graded_shares() {
    let mut script = party_of(CROWD);
    script.control(Control::EndMatch);
    script.control(Control::ToLobby);
    assert_eq!(script.snapshot().settings, party());
}
