//! How long votes, holds and deadlines last.

use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::profile::{Participation, Profile};
use seesaw_protocol::time::RoomTime;
use seesaw_room::count;

use super::{NEXT_MATCH, Play, ROUND, SECOND, Script, calling, hello, record, term};
use crate::message::{Message, Vote};
use crate::session::rounds::Event;
use crate::settings::Settings;
use crate::stage::{Stage, StageRecord};
use crate::{Action, Control, Phase, limits};

const PODIUM: Stage = Stage::Podium { last: 1 };

fn ready(script: &mut Script, guest: u64) {
    let pause = script.session.state().stage().and_then(StageRecord::pause_id).unwrap();
    script.receive(script.link(guest), Message::Vote { pause, vote: Vote::Ready });
}

fn deadline(script: &Script) -> Option<RoomTime> {
    script.session.state().stage().unwrap().next_at
}

fn play_round(script: &mut Script, start: Control) {
    script.control(start);
    script.pass(limits::COUNTDOWN + script.snapshot().round_length() + limits::TALLY + SECOND);
}

#[test]
fn a_player_who_was_ready_in_one_pause_is_not_ready_in_the_next() {
    let mut script = Script::host(3);
    ready(&mut script, 1);
    script.skip_to(ROUND, Stage::Result);
    ready(&mut script, 2);
    assert!(script.snapshot().players.iter().map(|it| it.ready).eq([false, false, true]));
}

#[test]
fn the_pause_after_a_held_pause_ends_by_itself() {
    let mut script = Script::host(2);
    play_round(&mut script, Control::Start);
    script.control(Control::Hold);
    assert_eq!(deadline(&script), None);
    play_round(&mut script, Control::Next);
    assert!(deadline(&script).is_some());
}

#[test]
fn neither_the_podium_nor_the_lobby_is_called_with_the_deadline_of_a_result() {
    let mut script = Script::host(2);
    play_round(&mut script, Control::Start);
    assert!(deadline(&script).is_some());
    let (game, room) = script.session.0.parts_mut();
    for control in [Control::EndMatch, Control::ToLobby] {
        let events =
            game.with_rounds(room, |it, context, out| it.handle_control(&control, context, out));
        assert!(matches!(&events[..], [Event::Call(it)] if it.next_at.is_none()), "{events:?}");
    }
}

#[test]
fn a_host_who_changes_the_settings_gets_its_whole_time_again() {
    let mut script = Script::host(2);
    ready(&mut script, 1);
    script.pass(3 * SECOND);
    script.control(Control::Settings(script.snapshot().settings.with_rounds(5)));
    assert_eq!(script.snapshot().next_in, Some(limits::HOST_TIMEOUT));
}

/// A host at the first result, who has been asked about a newcomer since the round.
fn asked_about_newcomer() -> Script {
    let mut script = Script::host(2);
    script.act(Action::NewcomerWaits(true));
    play_round(&mut script, Control::Start);
    script
}

#[test]
fn a_friend_who_knocks_in_a_round_has_time_to_join_the_next_one() {
    let mut script = asked_about_newcomer();
    script.pass(15 * SECOND);
    assert_eq!(script.snapshot().round, 1);

    script.act(Action::NewcomerWaits(false));

    assert_eq!(script.snapshot().next_in, Some(limits::ARRIVAL_TIME));
    script.pass(limits::ARRIVAL_TIME);
    assert_eq!(script.snapshot().round, 2);
}

#[test]
fn the_votes_do_not_end_a_result_while_the_host_is_asked() {
    let mut script = asked_about_newcomer();

    ready(&mut script, 1);
    script.control(Control::Ready(true));

    assert_eq!(script.snapshot().round, 1);
    script.pass(limits::ANSWER_TIME);
    assert_eq!(script.snapshot().round, 2);
}

#[test]
fn a_stranger_who_knocks_again_and_again_delays_a_round_only_once() {
    let mut script = asked_about_newcomer();

    for second in 0..(limits::ANSWER_TIME + limits::ARRIVAL_TIME).as_secs() {
        script.act(Action::NewcomerWaits(second % 2 == 0));
        script.pass(SECOND);
    }

    assert_eq!(script.snapshot().round, 2);
}

#[test]
fn the_host_can_go_on_without_answering_a_knock() {
    let mut script = asked_about_newcomer();

    script.control(Control::Next);

    assert_eq!(script.snapshot().round, 2);
}

#[test]
fn an_idle_crowd_hears_of_a_vote_within_a_second() {
    let mut script = Script::host(limits::PROMPT_REPORTS as u64 + 1);
    script.pass(limits::DIGEST_INTERVAL);
    let guest = script.link(2);
    let checksum = script.replication().checksum();
    script.receive(guest, Message::Checksum(checksum));
    script.clear();
    ready(&mut script, 1);
    script.pass(limits::DIGEST_INTERVAL);
    assert_eq!(count!(script.sent(guest), Message::Presence(_)), 1);
}

#[test]
fn no_vote_begins_a_match_whose_host_requires_a_start() {
    let spectator =
        Profile { participation: Participation::Spectator, ..hello(0, None).profile.profile };
    for control in [Control::Ready(false), Control::Ready(true), Control::Profile(spectator)] {
        for (stage, start) in
            [(Stage::Lobby, Control::Start), (PODIUM, Control::Rematch(Settings::default()))]
        {
            let mut script = Script::host(3);
            script.session.require_start();
            if stage == PODIUM {
                script.skip_to(ROUND, PODIUM);
            }

            script.control(control.clone());
            ready(&mut script, 1);
            ready(&mut script, 2);
            script.pass(2 * limits::HOST_TIMEOUT);
            assert_eq!(script.session.state().stage().unwrap().stage, stage, "{control:?}");

            script.control(start);
            assert!(matches!(script.snapshot().phase, Phase::Countdown { .. }), "{control:?}");
        }
    }
}

#[test]
fn a_host_that_requires_a_start_cancels_the_countdown_of_an_earlier_host() {
    let mut script = Script::guest(1, 2);
    script.session.require_start();
    let next_at = Some(script.session.room_time(script.now) + limits::HOST_TIMEOUT);
    script.merge(&calling(StageRecord { next_at, step: 9, ..record(0, Stage::Lobby) }));
    assert_eq!(deadline(&script), next_at);

    script.receive(script.link(0), Message::Room(RoomMessage::HandOver));

    assert_eq!(deadline(&script), None);
}

#[test]
fn a_guest_who_is_lost_on_the_podium_starts_no_countdown() {
    let mut script = Script::host(3);
    script.session.require_start();
    script.skip_to(ROUND, PODIUM);
    ready(&mut script, 1);

    script.lose(2);

    assert_eq!(deadline(&script), None);
}

#[test]
fn an_idle_host_that_requires_a_start_does_not_stall_a_result() {
    let mut script = Script::host(2);
    script.session.require_start();
    script.skip_to(ROUND, Stage::Result);

    ready(&mut script, 1);
    script.pass(limits::HOST_TIMEOUT + SECOND);

    assert_eq!(script.snapshot().round, 2);
}

#[test]
fn the_votes_end_the_podium_of_a_host_that_requires_no_start() {
    let mut script = Script::host(2);
    script.skip_to(ROUND, PODIUM);

    ready(&mut script, 1);
    script.pass(limits::HOST_TIMEOUT + SECOND);

    assert_eq!(script.snapshot().round_id(), NEXT_MATCH);
}

#[test]
fn only_its_own_tap_starts_the_match_of_a_stand_in_however_long_the_host_is_away() {
    let mut script = Script::guest(1, 3);
    script.session.require_start();
    script.skip_to(ROUND, PODIUM);
    script.lose(0);
    script.connect(Side::Answerer, &hello(2, Some(term(2, 1))));

    ready(&mut script, 2);
    script.control(Control::Ready(true));
    script.pass(limits::AWAY_TIME + 2 * limits::HOST_TIMEOUT);
    assert_eq!(script.snapshot().match_no, 1);

    script.control(Control::Rematch(script.snapshot().settings));
    assert_eq!(script.snapshot().round_id(), NEXT_MATCH);
}
