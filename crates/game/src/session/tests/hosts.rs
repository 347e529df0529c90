//! What the game does as a host, and when its host changes.

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::membership::Member;
use seesaw_protocol::peer::{Hello, Message as RoomMessage};
use seesaw_room::{Input, Opening, count};

use super::{Play, ROUND, SECOND, Script, claim, config, hello, presses, replica, term};
use crate::admission::Admission;
use crate::delta::Delta;
use crate::gesture::Gesture;
use crate::message::Message;
use crate::session::rounds::Rounds;
use crate::{Control, Direction, GameEvent, limits};

fn may_call_automatically(script: &mut Script) -> bool {
    let (game, room) = script.session.0.parts_mut();
    game.with_rounds(room, Rounds::may_call_automatically)
}

#[test]
fn a_new_host_lets_the_guests_that_it_takes_over_catch_up() {
    let mut script = Script::guest(1, 3);
    let guest = script.connect_guest(2);
    script.receive(script.link(0), Message::Room(RoomMessage::HandOver));
    assert!(script.replication().is_catching_up(guest));
    assert_eq!(count!(script.sent(guest), Message::Digest(_)), 1);
}

#[test]
fn a_lobby_that_nobody_can_find_ends() {
    let mut script = Script::new(config(0, Opening::Create), false);
    script.pass(5 * SECOND);
    assert_eq!(
        script.snapshot().connection,
        seesaw_room::Connection::Ended(seesaw_room::Ending::ServerUnreachable)
    );
}

#[test]
fn the_invitation_of_another_application_is_told_apart_from_a_refusal() {
    let mut script = Script::new(config(1, Opening::Join), true);
    let application = seesaw_protocol::application::ApplicationId::named("quiz");
    script.answer_dials(&Hello { application, ..hello(0, Some(term(1, 0))) });
    let ending = seesaw_room::Ending::OtherApplication;
    assert_eq!(script.snapshot().connection, seesaw_room::Connection::Ended(ending));
}

#[test]
fn a_host_that_woke_up_calls_no_stage_until_a_guest_answers() {
    let mut script = Script::host(2);
    let guest = script.link(1);
    script.silent.push(guest);

    script.input(Input::Resumed);
    // This message has waited while the page slept.
    script.receive(guest, Message::Room(RoomMessage::Ping { nonce: 0, round_trip_ms: None }));
    assert!(!may_call_automatically(&mut script));

    script.silent.clear();
    script.pass(limits::PING_RETRY);
    assert!(may_call_automatically(&mut script));
}

#[test]
fn a_host_that_steps_down_sends_its_last_presses_before_it_says_so() {
    let mut script = Script::host(3).in_round();
    for _ in 0..2 {
        script.press(Direction::Right);
    }
    script.clear();

    script.receive(script.link(1), Message::Room(RoomMessage::Claim(claim(term(2, 1)))));

    let sent = script.sent(script.link(2));
    let [Message::Delta(delta), Message::Room(RoomMessage::Claim(_)), ..] = sent.as_slice() else {
        panic!("{sent:?}")
    };
    assert_eq!(delta.rounds[0].counts[0].positive, 2);
}

#[test]
fn the_door_closes_by_itself_whenever_a_full_game_more_of_players_has_come() {
    let mut script = Script::host(1);
    let crowded = limits::CROWDED;
    let mut others = (0..).map(PlayerId::from_random);
    let steps = [(crowded, true), (crowded + 1, false), (crowded + PLAYERS, true)];

    for (newcomer, (remembered, closes)) in (1..).zip(steps) {
        let missing = remembered - 1 - script.session.state().remembered();
        let member = |player| Member { player, seat: 1, request: None };
        let members = others.by_ref().take(missing).map(member).collect();
        script.merge(&Delta::from(RoomDelta { members, ..RoomDelta::default() }));
        script.control(Control::Admit(Admission::Ask));
        script.clear();

        script.connect(Side::Answerer, &hello(newcomer, None));

        assert_eq!(script.snapshot().is_door_closed(), closes, "{remembered} players");
        assert_eq!(script.events.contains(&GameEvent::Crowded), closes);
    }
}

#[test]
fn a_term_counts_as_lone_only_if_its_holder_had_no_guests() {
    for has_guests in [false, true] {
        let mut script = Script::host(3);
        script.lose(2);
        script.connect(Side::Answerer, &Hello { has_guests, ..hello(2, Some(term(0, 2))) });
        assert_eq!(script.replication().is_lone(term(0, 2)), !has_guests);
    }
}

#[test]
fn a_session_knows_which_replica_is_on_which_link() {
    let script = Script::host(2);
    let link = script.link(1);
    let session = &script.session;
    assert_eq!(session.linked_replica(link), Some(replica(1)));
    assert_eq!([1, 2].map(|it| session.is_linked_with(replica(it))), [true, false]);
}

#[test]
fn a_host_forgets_the_oldest_of_too_many_lone_terms() {
    let mut script = Script::host(1);

    for number in (0..).take(limits::LONE_TERMS + 1) {
        script.replication().record_lone_term(term(number, 1));
    }

    assert_eq!([0, 1].map(|it| script.replication().is_lone(term(it, 1))), [false, true]);
}

#[test]
fn a_former_host_does_not_send_the_gestures_of_others_as_its_own() {
    let mut script = Script::host(3);
    for positive in [1, 2] {
        script.receive(script.link(2), Message::Gesture(Gesture::WarmUp { positive, negative: 0 }));
    }
    script.receive(script.link(1), Message::Room(RoomMessage::Claim(claim(term(2, 1)))));
    script.pass(limits::GESTURE_INTERVAL);
    assert_eq!(count!(script.sent(script.link(1)), Message::Gesture(_)), 0);
}

#[test]
fn a_former_host_neither_forwards_to_its_new_host_nor_waits_for_its_catch_up() {
    let mut script = Script::host(3).in_round();
    let link = script.link(1);
    script.replication().set_catching_up(link, true);
    for times in 1..=3 {
        script.merge(&presses(ROUND, 2, times));
    }
    script.clear();

    script.receive(link, Message::Room(RoomMessage::Claim(claim(term(2, 1)))));
    script.pass(limits::LIVE_INTERVAL);

    assert_eq!(count!(script.sent(link), Message::Delta(_) | Message::Counts { .. }), 0);
    assert!(!script.replication().is_catching_up(link));
}

#[test]
fn a_player_that_hosts_again_numbers_its_calls_from_one() {
    let mut script = Script::host(2).in_round();
    script.receive(script.link(1), Message::Room(RoomMessage::Claim(claim(term(2, 1)))));
    script.lose(1);

    script.control(Control::EndMatch);

    let podium = script.session.state().stage().unwrap();
    assert_eq!(podium.term, term(3, 0));
    assert_eq!(podium.step, 1);
}

#[test]
fn even_a_busy_host_sends_the_name_of_a_newcomer_before_the_report_that_lists_it() {
    let mut script = Script::host(2);
    for _ in 0..limits::URGENT.burst {
        script.control(Control::Admit(Admission::Closed));
        script.control(Control::Admit(Admission::Ask));
    }
    script.clear();
    script.connect(Side::Answerer, &hello(2, None));
    let sent = script.sent(script.link(1));
    assert!(matches!(sent[..], [Message::Delta(_), Message::Presence(_)]), "{sent:?}");
}
