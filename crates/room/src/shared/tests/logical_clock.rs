//! The application's clock.

use core::time::Duration;

use super::keeping::{HOUR_MS, MemoryStore, Tab};
use super::*;
use crate::limits::LATEST_TIME;
use crate::shared::logical_clock::LastChange;

const HOUR: Duration = Duration::from_millis(HOUR_MS);

/// A wall clock that is right.
const NOON_MS: u64 = 500_000 * HOUR_MS;

/// Wall clocks that are an hour slow, right, 20 seconds fast and an hour fast.
const DEVICES_MS: [u64; 4] = [NOON_MS - HOUR_MS, NOON_MS, NOON_MS + 20_000, NOON_MS + HOUR_MS];

impl Script {
    fn read(&self) -> Duration {
        self.session.now(self.now)
    }

    fn set_wall_clock(&mut self, wall_ms: u64) {
        self.session.set_wall_clock(self.now, wall_ms);
        self.input(Input::Tick);
    }

    /// Makes a change that depends on the clock, and returns its timestamp.
    fn start_countdown(&mut self, key: u8) -> Duration {
        let started_at = self.read();
        self.write(&note(key, 1)).unwrap();
        started_at
    }

    /// Hands another page the deltas that this one has sent since the last call.
    fn deliver(&mut self, on: LinkId, to: &mut Self, at: LinkId) {
        for frame in self.frames(on).iter().filter(|it| matches!(it, Frame::LastPart { .. })) {
            to.frame(at, frame);
        }
        self.clear();
    }

    fn last_reading_sent(&self, link: LinkId) -> Option<Reading> {
        self.frames(link).into_iter().rev().find_map(|frame| match frame {
            Frame::LastPart { reading, .. } => Some(reading),
            _ => None,
        })
    }

    /// A peer whose clock shows `time` has just made a change.
    fn timed_delta(&mut self, link: LinkId, time: Duration, delta: &Board) {
        let time = RoomTime::default() + time;
        let last_change = LastChange { time, has_run_since: true };
        let reading = Reading { source: 1, time, last_change };
        self.frame(link, &Frame::LastPart { reading, bytes: &frame::encode(delta) });
    }
}

/// A host and its guest with these wall clocks, which have not heard from each other yet. Both show their clocks.
fn strangers(wall_clocks_ms: [u64; 2]) -> [Script; 2] {
    let mut guest = Script::guest(1, 2);
    guest.subscribe(guest.link(0), &Board::default());
    guest.clear();
    let mut pages = [Script::room_of(2), guest];
    for (page, wall_ms) in pages.iter_mut().zip(wall_clocks_ms) {
        page.set_wall_clock(wall_ms);
        page.read();
    }
    pages
}

fn meet([host, guest]: &mut [Script; 2]) {
    let to_guest = host.link(1);
    let to_host = guest.link(0);
    for _ in 0..3 {
        guest.deliver(to_host, host, to_guest);
        host.deliver(to_guest, guest, to_host);
    }
    assert_eq!(host.frames(to_guest), [], "the pages have agreed");
    assert_eq!(guest.frames(to_host), [], "the pages have agreed");
}

#[track_caller]
fn assert_near(time: Duration, expected: Duration) {
    assert!(time.abs_diff(expected) < SECOND / 100, "{time:?} is not {expected:?}");
}

#[test]
fn each_reading_is_above_the_last_while_the_time_stands_still() {
    let script = Script::host(1);
    assert!([(); 5].map(|()| script.read()).is_sorted_by(|earlier, later| earlier < later));
}

#[test]
fn no_page_that_joins_moves_a_countdown_whatever_its_clock_says_and_whoever_hosts() {
    for host_ms in DEVICES_MS {
        for guest_ms in DEVICES_MS {
            for starter in [0, 1] {
                let mut pages = strangers([host_ms, guest_ms]);
                let started_at = pages[starter].start_countdown(0);

                meet(&mut pages);

                for page in &mut pages {
                    assert!(page.read() > started_at);
                    page.pass(5 * SECOND);
                    assert_near(page.read(), started_at + 5 * SECOND);
                }
            }
        }
    }
}

#[test]
fn a_fast_page_that_returns_with_an_old_change_follows_the_later_one() {
    for (ana, ben) in [(0, 1), (1, 0)] {
        let mut pages = strangers([NOON_MS; 2]);
        pages[ana].start_countdown(0);
        pages[ana].pass(SECOND);
        pages[ben].pass(SECOND);
        pages[ana].set_wall_clock(NOON_MS + HOUR_MS);
        let started_at = pages[ben].start_countdown(1);

        meet(&mut pages);

        assert_near(pages[ana].read(), started_at);
        assert_near(pages[ben].read(), started_at);
    }
}

#[test]
fn without_a_timed_change_a_guest_takes_the_clock_of_its_host() {
    for guest_ms in DEVICES_MS {
        let mut pages = strangers([NOON_MS, guest_ms]);
        let of_host = pages[0].read();

        meet(&mut pages);

        assert_near(pages[0].read(), of_host);
        assert_near(pages[1].read(), of_host);
    }
}

#[test]
fn the_delay_of_the_network_does_not_make_the_readings_of_a_correct_clock_go_back() {
    let mut pages = strangers([NOON_MS; 2]);
    pages[1].pass(SECOND / 5);
    let before = pages[1].read();

    meet(&mut pages);

    assert!(pages[1].read() > before);
}

#[test]
fn the_clock_runs_on_while_the_device_sleeps() {
    let mut script = Script::host(1);
    script.set_wall_clock(NOON_MS);
    let started_at = script.start_countdown(0);

    script.set_wall_clock(NOON_MS + HOUR_MS);

    assert_near(script.read(), started_at + HOUR);
}

#[test]
fn a_user_who_sets_the_clock_of_a_connected_device_moves_no_countdown() {
    for setter in [0, 1] {
        let mut pages = strangers([NOON_MS; 2]);
        let started_at = pages[setter].start_countdown(0);
        meet(&mut pages);

        pages[setter].set_wall_clock(NOON_MS + HOUR_MS);
        meet(&mut pages);

        assert_near(pages[0].read(), started_at);
        assert_near(pages[1].read(), started_at);
    }
}

#[test]
fn a_reloaded_page_goes_on_with_the_clock_that_it_followed_and_does_not_lead_by_its_age() {
    let mut script = Script::room_of(2);
    let changed_at = script.read() + HOUR;
    script.timed_delta(script.link(1), changed_at, &count(1, 1));
    let saved = script.unload();

    let config = Config { saved, saved_age: HOUR, incarnation: 1, ..config(0, Opening::Join) };
    let mut reloaded = Script::new(config, true);
    assert_near(reloaded.read(), changed_at + HOUR);

    let host = reloaded.connect(Side::Offerer, &hello(1, Some(term(2, 1))));
    reloaded.receive(host, Message::Claim(testing::claim(term(2, 1))));
    reloaded.timed_delta(host, changed_at + SECOND, &count(1, 2));
    assert_near(reloaded.read(), changed_at + SECOND);
}

#[test]
fn the_clock_of_a_kept_room_runs_on_while_it_is_empty_and_is_never_before_its_last_change() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(5, server);
    let changed_at = ana.session.now(ana.now);
    ana.add("tea", server);

    let later = Tab::new(7, server);
    let slow = Tab::new(4, server);

    assert_eq!(later.session.now(later.now), changed_at + 2 * HOUR);
    assert_eq!(slow.session.now(slow.now), changed_at + MICRO);
}

#[test]
fn a_host_that_follows_a_guest_tells_its_other_guests() {
    let mut script = Script::room_of(3);
    let ahead = script.read() + HOUR;

    script.timed_delta(script.link(1), ahead, &Board::default());

    let reading = script.last_reading_sent(script.link(2)).expect("although nothing has changed");
    assert_eq!(reading.time, RoomTime::default() + ahead);
    assert_eq!(script.last_reading_sent(script.link(1)), None);
}

#[test]
fn a_change_carries_the_latest_reading() {
    let mut script = Script::room_of(2);
    let latest = [(); 3].map(|()| script.read())[2];

    script.write(&count(0, 1)).unwrap();

    let reading = script.last_reading_sent(script.link(1)).unwrap();
    assert_eq!(reading.last_change.time, RoomTime::default() + latest);
}

#[test]
fn an_absurd_reading_does_not_stop_the_clock() {
    let mut script = Script::room_of(2);
    script.timed_delta(script.link(1), Duration::MAX, &count(1, 1));
    assert!(script.read() < script.read());
    assert!(RoomTime::default() + script.read() < LATEST_TIME + SECOND);
}
