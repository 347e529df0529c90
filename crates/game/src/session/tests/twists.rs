//! The twists in a session.

use core::time::Duration;

use seesaw_protocol::handshake::Side;
use seesaw_room::{Config, Opening};

use super::{Play, SECOND, Script, config, hello};
use crate::settings::{Settings, Twist};
use crate::twist::{Rule, Signal};
use crate::{Action, Control, Direction, Phase, limits};

/// The host of two players, in the lobby of a match with this twist.
fn lobby(twist: Twist) -> Script {
    let mut script = Script::host(1);
    script.connect(Side::Answerer, &hello(1, None));
    script.control(Control::Settings(Settings::default().with_twist(Some(twist))));
    script
}

fn own_presses(script: &Script) -> u64 {
    let snapshot = script.snapshot();
    let me = snapshot.player(snapshot.me).unwrap();
    me.positive + me.negative
}

#[test]
fn only_a_twisted_round_has_a_longer_countdown() {
    for (twist, secs) in [(Twist::Blind, 3), (Twist::Mix, 3), (Twist::Beat, 6)] {
        let mut script = lobby(twist);

        script.control(Control::Start);

        let left = limits::COUNTDOWN_LEAD + secs * SECOND;
        assert_eq!(script.snapshot().phase, Phase::Countdown { left }, "{twist:?}");
    }
}

#[test]
fn only_the_side_of_the_arrow_counts() {
    let mut script = lobby(Twist::Arrow).in_round();
    let Some(Signal::Arrow(side)) = script.snapshot().signal() else { panic!("there is no arrow") };

    script.press(side.opposite());
    assert_eq!(own_presses(&script), 0);

    script.press(side);
    assert_eq!(own_presses(&script), 1);
}

#[test]
fn the_beat_is_judged_by_time_stamps_however_late_a_slow_page_handles_them() {
    let mut script = lobby(Twist::Beat).in_round();
    let start = script.now;
    script.pass(2 * SECOND);

    for at in [start, start + SECOND / 2, start + SECOND] {
        script.act(Action::Press { direction: Direction::Left, at });
    }

    assert_eq!(own_presses(&script), 3);
}

/// The number of beats in a round of so many seconds, and the score of a player who follows them with a constant lag.
fn follow_beat(secs: u8, lag: Duration) -> (u64, u64) {
    let mut script = lobby(Twist::Beat);
    script.control(Control::Settings(script.snapshot().settings.with_round_secs(secs)));
    let mut script = script.in_round();
    let Some(Rule::Beat(beats)) = script.snapshot().rule() else { panic!("there is no beat") };
    let start = script.now;

    for (beat, side) in beats.all().zip([Direction::Left, Direction::Right].into_iter().cycle()) {
        script.pass((start + beat.at + lag).saturating_since(script.now));
        script.press(side);
    }

    let snapshot = script.snapshot();
    (beats.all().count() as u64, snapshot.player(snapshot.me).unwrap().balanced)
}

#[test]
fn a_lag_of_up_to_250_ms_costs_no_point_in_a_round_of_any_length() {
    for secs in Settings::ROUND_SECS {
        for lag_ms in [0, 100, 175, 250] {
            let (beats, score) = follow_beat(secs, Duration::from_millis(lag_ms));

            assert_eq!(score, beats / 2, "{secs} s with a lag of {lag_ms} ms");
        }
    }
}

/// Version 0.1.15 saved these sessions of a host in its lobby.
#[test]
fn sessions_with_swapped_sides_or_a_head_start_open_without_a_twist() {
    let sessions: [&[u8]; 2] = [
        include_bytes!("../../../tests/released/session-16-swapped-sides.bin"),
        include_bytes!("../../../tests/released/session-16-head-start.bin"),
    ];
    for bytes in sessions {
        let saved = Some(bytes.to_vec());

        let script =
            Script::new(Config { incarnation: 1, saved, ..config(0, Opening::Join) }, true);

        assert_eq!(script.snapshot().settings, Settings::new(5, 10).unwrap().with_teams(true));
    }
}
