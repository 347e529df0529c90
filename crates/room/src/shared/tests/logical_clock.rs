//! The application's clock.

use core::time::Duration;

use super::*;
use crate::limits::LATEST_TIME;

const HOUR: Duration = Duration::from_secs(3_600);

impl Script {
    fn timed_delta(&mut self, link: LinkId, reading: Duration, delta: &Board) {
        let reading = RoomTime::default() + reading;
        self.frame(link, &Frame::LastPart { reading, bytes: &frame::encode(delta) });
    }

    fn read(&self) -> Duration {
        self.session.now(self.now)
    }

    fn last_reading_sent(&self, link: LinkId) -> Option<Duration> {
        self.frames(link).into_iter().rev().find_map(|frame| match frame {
            Frame::LastPart { reading, .. } => Some(reading.saturating_since(RoomTime::default())),
            _ => None,
        })
    }
}

#[test]
fn each_reading_is_above_the_last_while_the_time_stands_still() {
    let script = Script::host(1);
    assert!([(); 5].map(|()| script.read()).is_sorted_by(|earlier, later| earlier < later));
}

#[test]
fn the_clock_does_not_fall_when_a_page_follows_a_younger_host() {
    let mut script = Script::room_of(2);
    script.timed_delta(script.link(1), script.read() + HOUR, &count(1, 1));
    let monday = script.read();

    let saved = script.unload();
    let mut script =
        Script::new(Config { saved, incarnation: 1, ..config(0, Opening::Join) }, true);
    let link = script.connect(Side::Offerer, &hello(1, Some(term(2, 1))));
    script.silent.push(link);
    script.pass(SECOND);
    let nonces = script.sent(link).into_iter().filter_map(|message| match message {
        Message::Ping { nonce, .. } => Some(nonce),
        _ => None,
    });
    for nonce in nonces {
        script.receive(link, Message::Pong { nonce, now: crate::limits::FIRST_TIME });
    }

    let room_time = script.room().view().clock.shared(script.now);
    assert!(room_time + HOUR / 2 < RoomTime::default() + monday, "the room's clock has fallen");
    assert!(script.read() > monday + SECOND / 2);
}

#[test]
fn the_clock_runs_on_from_the_reading_of_a_merged_change_and_the_host_passes_it_on() {
    let mut script = Script::room_of(3);
    let ben = script.link(1);
    let cat = script.link(2);
    let ahead = script.read() + HOUR;

    script.timed_delta(ben, ahead, &Board::default());
    assert!(script.read() > ahead);
    assert!(script.last_reading_sent(cat) >= Some(ahead), "although nothing has changed");

    script.pass(SECOND);
    assert_eq!(script.read(), ahead + SECOND);
}

#[test]
fn a_change_carries_the_latest_reading() {
    let mut script = Script::room_of(2);
    let reading = [(); 3].map(|()| script.read())[2];

    script.write(&count(0, 1)).unwrap();

    assert!(script.last_reading_sent(script.link(1)) >= Some(reading));
}

#[test]
fn an_absurd_reading_does_not_stop_the_clock() {
    let mut script = Script::room_of(2);
    script.timed_delta(script.link(1), Duration::MAX, &count(1, 1));
    assert!(script.read() < script.read());
    assert!(RoomTime::default() + script.read() < LATEST_TIME + SECOND);
}
