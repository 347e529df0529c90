//! Only a host that is really slow gets more time, and gives its guests more.

use core::time::Duration;

use super::*;
use crate::testing::{SECOND, Subject as _};
use crate::{count, limits};

fn report_round_trip(script: &mut Script, guests: u64, round_trip_ms: u16) {
    for guest in 1..=guests {
        let ping = Message::Ping { nonce: 0, round_trip_ms: Some(round_trip_ms) };
        script.receive(script.link(guest), ping);
    }
}

/// How often the host pings its successor and one other guest in half a second.
fn pings(script: &mut Script) -> [usize; 2] {
    script.clear();
    script.pass(SECOND / 2);
    [1, 2].map(|guest| count!(script.sent(script.link(guest)), Message::Ping { .. }))
}

#[test]
fn a_host_that_is_behind_shows_only_its_successor_that_it_is_alive() {
    let mut script = Script::host(5).urgent();
    report_round_trip(&mut script, 4, 20);
    script.pass(SECOND / 2);

    report_round_trip(&mut script, 4, 400);
    script.pass(limits::THROTTLE_STEP);
    report_round_trip(&mut script, 4, 400);

    assert_eq!(pings(&mut script), [5, 0]);
}

/// A successor of version 0.1.13 would take the pings as an excuse for 1.5 s of silence.
#[test]
fn one_late_tick_does_not_put_a_host_behind() {
    let mut script = Script::host(17).urgent();

    script.now = script.room().next_wake().unwrap() + 2 * limits::LATE_TICK;
    script.input(Input::Tick);
    report_round_trip(&mut script, 16, 20);

    assert_eq!(pings(&mut script), [0, 0]);
}

/// The host answers some pings with this delay, one after the other, and then falls silent.
fn fall_silent_after_late_pongs(script: &mut Script, pongs: usize, delay: Duration) {
    script.silent.push(script.link(0));
    for _ in 0..pongs {
        answer_late(script, delay);
    }
}

fn answer_late(script: &mut Script, delay: Duration) {
    let host = script.link(0);
    script.clear();
    let nonce = loop {
        script.pass(Duration::from_millis(5));
        let ping = script.sent(host).into_iter().find(|it| matches!(it, Message::Ping { .. }));
        if let Some(Message::Ping { nonce, .. }) = ping {
            break nonce;
        }
    };
    let now = script.room().view().clock.shared(script.now);
    script.pass(delay);
    script.receive(host, Message::Pong { nonce, now });
    script.clear();
}

/// After the application has been urgent for a while, and after two round trips with this delay, the host falls silent.
/// Returns when its successor asks a witness.
fn time_until_question(players: u64, urgent_for: Duration, delay: Duration) -> Duration {
    let mut script = Script::guest(1, players).urgent();
    let witness = script.connect_guest(2);
    script.pass(urgent_for);
    fall_silent_after_late_pongs(&mut script, 2, delay);

    let silent_from = script.now;
    while count!(script.sent(witness), Message::Suspect(_)) == 0 {
        script.pass(Duration::from_millis(5));
    }
    script.now.saturating_since(silent_from)
}

/// After some round trips with this delay, the host falls silent. Returns when a guest closes the link.
fn time_until_timeout(players: u64, late_pongs: usize, delay: Duration) -> Duration {
    let mut script = Script::guest(5, players);
    let host = script.link(0);
    script.pass(2 * SECOND);
    fall_silent_after_late_pongs(&mut script, late_pongs, delay);

    let silent_from = script.now;
    while script.is_open(host) {
        script.pass(Duration::from_millis(5));
    }
    script.now.saturating_since(silent_from)
}

/// A full uplink drops packets, and two lost retransmissions hold a link back for three seconds.
#[test]
fn the_guest_of_a_crowd_keeps_its_link_through_the_losses_of_a_full_uplink() {
    let full_queue = Duration::from_millis(300);

    assert!(time_until_timeout(17, 2, full_queue) > 7 * SECOND / 2);
    assert!(time_until_timeout(17, 2, 3 * SECOND / 2) < 8 * SECOND);
}

#[test]
fn a_guest_gives_up_as_usual_on_a_punctual_host_or_in_a_small_room() {
    let usual = limits::PING_RETRY + limits::CLOCK_INTERVAL + limits::PING_TIMEOUT;

    assert!(time_until_timeout(17, 2, Duration::ZERO) < usual);
    assert!(time_until_timeout(16, 2, Duration::from_millis(300)) < usual);
}

#[test]
fn one_late_pong_does_not_lengthen_the_timeout_in_a_crowd() {
    let usual = limits::PING_RETRY + limits::CLOCK_INTERVAL + limits::PING_TIMEOUT;

    assert!(time_until_timeout(17, 1, Duration::from_millis(725)) < usual);
}

#[test]
fn the_successor_of_a_crowd_excuses_its_host_for_twice_the_longest_lasting_delay() {
    let delay = Duration::from_millis(140);
    let usual = time_until_question(17, 2 * SECOND, Duration::ZERO);
    assert!(usual < SECOND / 2, "{usual:?}");

    let in_crowd = time_until_question(17, 2 * SECOND, delay + limits::JITTER);
    let in_small_room = time_until_question(16, 2 * SECOND, delay + limits::JITTER);
    let excused = in_crowd.saturating_sub(in_small_room);
    assert!(excused.abs_diff(2 * delay) <= Duration::from_millis(15), "{excused:?}");
}

/// An application becomes urgent ahead of time, so nobody misses a change meanwhile.
#[test]
fn the_successor_of_a_crowd_lets_its_host_draw_the_first_urgent_page() {
    assert!(time_until_question(17, Duration::ZERO, Duration::ZERO) > 3 * SECOND / 4);
    assert!(time_until_question(16, Duration::ZERO, Duration::ZERO) < SECOND / 2);
}

#[test]
fn a_late_pong_that_the_host_reports_back_does_not_slow_its_guest_down() {
    let mut script = Script::guest(2, 3);
    script.pass(2 * SECOND);
    fall_silent_after_late_pongs(&mut script, 1, Duration::from_millis(300));

    script.receive(script.link(0), Message::Ping { nonce: 0, round_trip_ms: Some(300) });
    script.pass(limits::THROTTLE_STEP);
    script.input(Input::Tick);

    let (_, room) = script.session.parts();
    assert_eq!(room.outbox().queueing_delay(), Duration::ZERO);
}

/// The timers of a hidden page may come that rarely, although it reads its messages at once.
#[test]
fn a_host_whose_ticks_come_once_a_second_still_notices_a_dead_guest() {
    for players in [2, 3, 17] {
        let mut script = Script::host(players);
        let dead = script.link(players - 1);
        script.silent.push(dead);

        for tenth in 1..=60 {
            script.now = script.now + SECOND / 10;
            report_round_trip(&mut script, players - 2, 20);
            if tenth % 10 == 0 {
                script.input(Input::Tick);
            }
        }

        assert!(!script.is_open(dead), "{players} players");
    }
}
