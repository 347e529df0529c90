//! A page that takes presses, but no messages or timers, does not count that time against others.

use core::time::Duration;

use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::Message as RoomMessage;

use super::{NEXT_ROUND, Play, SECOND, Script, address, calling, record, replica, writer};
use crate::message::Message;
use crate::stage::Stage;
use crate::{Action, Control, Direction, Phase, limits};
use seesaw_room::engine::{Driven, Task};
use seesaw_room::{Command, Input, count};

/// The player presses ten times a second, and nothing is answered. Then the overdue tick comes.
fn stall_page(script: &mut Script, secs: u32) {
    for _ in 0..10 * secs {
        script.now = script.now + SECOND / 10;
        script
            .session
            .act(script.now, Action::Press { direction: Direction::Left, at: script.now });
        assert!(script.session.next_wake() > Some(script.now), "a wake-up is always ahead");
        while let Some(task) = script.session.poll_task() {
            if let Task::Command(command) = task {
                script.commands.push(command);
            }
        }
    }
    script.input(Input::Tick);
}

#[test]
fn a_stalled_page_closes_nothing_and_still_notices_a_dead_peer_afterwards() {
    for (script, peer) in [(Script::host(3), 1), (Script::guest(1, 3), 0)] {
        let mut script = script.in_round();
        let link = script.link(peer);
        script.silent.push(link);
        let attempts = [7, 8].map(|it| script.attempt(Side::Answerer, address(it)));
        script.input(Input::LinkUp { link: attempts[1] });

        stall_page(&mut script, 12);
        assert_eq!(count!(script.commands, Command::Close { .. } | Command::CloseSocket { .. }), 0);

        script.pass(limits::PING_TIMEOUT);
        assert!(!script.is_open(link));

        script.pass(limits::LINK_TIMEOUT);
        assert_eq!(attempts.map(|it| script.is_open(it)), [false; 2]);
    }
}

#[test]
fn a_stall_does_not_restart_ice_a_second_time() {
    let mut script = Script::guest(1, 2);
    script.silent.push(script.link(0));
    script.pass(limits::CLOCK_INTERVAL + limits::ICE_RESTART_AFTER);
    stall_page(&mut script, 3);
    assert_eq!(count!(script.commands, Command::MakeOffer { .. }), 1);
}

#[test]
fn the_pings_that_waited_for_a_stalled_host_are_no_flood() {
    let mut script = Script::host(2).in_round();
    let link = script.link(1);
    stall_page(&mut script, 8);

    for nonce in 0..300 {
        script.receive(link, Message::Room(RoomMessage::Ping { nonce, round_trip_ms: None }));
    }

    assert_eq!(count!(script.sent(link), Message::Room(RoomMessage::Pong { .. })), 300);
}

#[test]
fn a_stalled_guest_does_not_skip_the_turn_of_the_successor() {
    let mut script = Script::guest(2, 3).in_round();
    script.lose(0);
    stall_page(&mut script, 8);
    assert!(!script.session.is_host());
    script.pass(limits::CLAIM_TIMEOUT);
    assert!(script.session.is_host());
}

#[test]
fn a_stalled_host_listens_for_seals_before_it_calls_the_result() {
    let mut script = Script::host(2).in_round();
    script.pass(12 * SECOND);
    stall_page(&mut script, 8);
    script.pass(limits::TALLY - Duration::from_millis(1));
    assert!(matches!(script.snapshot().phase, Phase::Tally { .. }));
    script.pass(Duration::from_millis(1));
    assert!(matches!(script.snapshot().phase, Phase::Result { .. }));
}

#[test]
fn a_stalled_host_does_not_time_out_on_a_missing_count() {
    let mut script = Script::host(2);
    script.merge(&writer(replica(1), 1).entries());
    script.merge(&calling(record(1, Stage::Result)));

    stall_page(&mut script, 13);

    assert!(script.session.is_linked_with(replica(1)));
    assert!(script.session.is_result_provisional());
}

#[test]
fn a_stalled_new_host_still_waits_for_the_other_guests() {
    let mut script = Script::guest(1, 3);
    script.lose(0);
    stall_page(&mut script, 8);
    assert!(script.room().view().membership.awaited(script.now).is_some());
}

#[test]
fn a_timer_shows_that_the_page_listens_but_closing_it_does_not() {
    assert!(Input::Tick.shows_listening());
    assert!(!Input::Unloading.shows_listening());
}

#[test]
fn a_host_that_was_stalled_after_one_round_does_not_delay_the_next_result() {
    let mut script = Script::host(2).in_round();
    script.pass(12 * SECOND);
    stall_page(&mut script, 8);
    script.pass(limits::TALLY);
    script.control(Control::Next);
    script.pass(limits::COUNTDOWN + script.snapshot().round_length() + limits::TALLY + SECOND);
    assert!(script.session.state().stage().unwrap().has_result(NEXT_ROUND));
}

/// Pings on the live channel keep the link open meanwhile.
#[test]
fn the_digests_that_a_control_channel_has_held_back_for_a_minute_are_no_flood() {
    let mut script = Script::guest(1, 2);
    let host = script.link(0);
    let digest = script.session.state().digest();

    // Each second, the host has sent one digest by itself, and one in answer to a checksum.
    for _ in 0..2 * 60 {
        script.receive(host, Message::Digest(digest.clone()));
    }

    assert_eq!(script.refusals(), []);
    assert!(script.is_open(host));
}
