//! How long votes, holds and deadlines last.

use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::profile::{Participation, Profile};
use seesaw_protocol::time::RoomTime;
use seesaw_room::count;

use super::{NEXT_MATCH, Play, ROUND, SECOND, Script, calling, hello, player, record, term};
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

/// The votes would end the pause, but it can't end yet.
#[test]
fn a_host_replaces_an_impossible_deadline_even_if_everybody_is_ready() {
    let mut script = Script::host(2);
    script.lose(1);
    script.skip_to(ROUND, Stage::Result);
    script.control(Control::Ready(true));
    let now = script.session.room_time(script.now);
    let held = script.session.state().stage().unwrap().clone();

    let next_at = Some(now + limits::DEADLINE_AHEAD + SECOND);
    script.merge(&calling(StageRecord { next_at, ..held }));
    script.act(Action::Deciding(false));

    assert_eq!(deadline(&script), Some(now + limits::HOST_TIMEOUT));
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

/// A host at the result of a match of so many rounds, who has just opened the menu.
fn in_menu(rounds: u8) -> Script {
    let mut script = Script::host(2);
    script.control(Control::Settings(Settings::default().with_rounds(rounds)));
    play_round(&mut script, Control::Start);
    script.clear();
    script.act(Action::Deciding(true));
    script
}

fn is_at_first_result(script: &Script) -> bool {
    let snapshot = script.snapshot();
    snapshot.round == 1 && matches!(snapshot.phase, Phase::Result { .. })
}

#[test]
fn the_podium_does_not_come_while_the_host_removes_a_player() {
    let mut script = in_menu(1);
    ready(&mut script, 1);
    script.pass(25 * SECOND);
    assert!(is_at_first_result(&script));

    script.control(Control::Remove(player(1)));
    script.act(Action::Deciding(false));
    script.pass(limits::AFTER_DECISION);

    let record = script.session.state().stage().unwrap();
    assert_eq!(record.stage, PODIUM);
    assert_eq!(record.excluded, [player(1)]);
}

#[test]
fn a_glance_at_the_menu_leaves_the_deadline_as_it_was() {
    let mut script = Script::host(2);
    play_round(&mut script, Control::Start);
    let usual = deadline(&script);

    script.act(Action::Deciding(true));
    script.pass(SECOND);
    script.act(Action::Deciding(false));

    assert_eq!(deadline(&script), usual);
}

#[test]
fn no_use_of_the_menu_delays_a_result_beyond_its_limit() {
    for seed in 0..50 {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut script = Script::host(2);
        play_round(&mut script, Control::Start);
        let usual = deadline(&script).unwrap();
        let limit = usual + limits::DECISION_TIME;

        while script.session.room_time(script.now) < limit {
            // With seed 0 the host has walked away from the open menu.
            script.act(Action::Deciding(seed == 0 || random.u8(..4) > 0));
            let is_early = script.session.room_time(script.now) < usual;
            assert!(is_at_first_result(&script) || !is_early, "seed {seed}");
            script.pass(SECOND);
        }

        assert_eq!(script.snapshot().round, 2, "seed {seed}");
    }
}

#[test]
fn ready_players_wait_a_while_for_the_menu_of_a_host_without_a_vote() {
    let mut script = Script::host(2);
    script.control(Control::Settings(Settings::default().with_pause_secs(None)));
    play_round(&mut script, Control::Start);
    script.act(Action::Deciding(true));

    ready(&mut script, 1);
    script.control(Control::Ready(true));

    script.pass(limits::DECISION_TIME);
    assert!(is_at_first_result(&script));
    script.pass(limits::HOST_TIMEOUT);
    assert_eq!(script.snapshot().round, 2);
}

#[test]
fn the_menu_never_moves_the_longest_pause_to_where_guests_would_refuse_it() {
    let mut script = Script::host(2);
    script.control(Control::Settings(Settings::default().with_pause_secs(Some(60))));
    play_round(&mut script, Control::Start);
    let usual = deadline(&script).unwrap();

    script.act(Action::Deciding(true));

    assert_eq!(deadline(&script), Some(usual));
    script.pass(40 * SECOND);
    assert_eq!(deadline(&script), Some(usual + limits::DECISION_TIME));
}

#[test]
fn the_guests_are_told_that_a_result_waits_for_the_host() {
    let mut host = in_menu(3);
    let last_report = |host: &Script| {
        let mut sent = host.sent(host.link(1)).into_iter();
        sent.rfind(|message| matches!(message, Message::Presence(_))).unwrap()
    };
    let mut guest = Script::guest(1, 2);
    guest.skip_to(ROUND, Stage::Result);

    guest.receive(guest.link(0), last_report(&host));
    assert!(guest.snapshot().awaits_host);

    host.act(Action::Deciding(false));
    guest.receive(guest.link(0), last_report(&host));
    assert!(!guest.snapshot().awaits_host);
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
