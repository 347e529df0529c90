//! The application's time, and the stamps of its writes. `simulation::shared` adds latency, drift and sleep.

use core::time::Duration;

use super::keeping::{HOUR_MS, MemoryStore, Tab};
use super::*;
use crate::limits::LATEST_TIME;

const HOUR: Duration = Duration::from_millis(HOUR_MS);
pub(super) const YEAR: Duration = Duration::from_hours(365 * 24);

/// The true time at the local time 0, which is the same instant for all pages of these tests.
pub(super) const NOON: Duration = Duration::from_hours(500_000);

/// Wall clocks that are an hour slow, right, and 20 seconds, an hour and a year fast.
fn devices() -> [Duration; 5] {
    [NOON.saturating_sub(HOUR), NOON, NOON + 20 * SECOND, NOON + HOUR, NOON + YEAR]
}

fn millis(time: Duration) -> u64 {
    time.as_millis().try_into().unwrap()
}

impl Script {
    /// The page's time, without the local time that has passed.
    fn noon(&self) -> Duration {
        self.session.now(self.now).saturating_sub(self.elapsed())
    }

    fn elapsed(&self) -> Duration {
        Duration::from_micros(self.now.as_micros())
    }

    fn set_device(&mut self, noon: Duration) -> bool {
        let has_jumped = self.session.set_wall_clock(self.now, millis(noon + self.elapsed()));
        self.input(Input::Tick);
        has_jumped
    }

    /// Asks a server that names `noon`, to which the true time is at most `precision` later.
    fn measure(&mut self, noon: Duration, precision: Duration) {
        let answer = ServerTime { asked_at: self.now, time: noon + self.elapsed(), precision };
        self.session.handle_server_time(self.now, answer);
        self.settle();
    }

    /// Hands another page the frames about the time that this one has sent since the last call.
    fn deliver(&mut self, on: LinkId, to: &mut Self, at: LinkId) {
        let frames = self.frames(on);
        for frame in frames.iter().filter(|it| matches!(it, Frame::Time(_) | Frame::Objection(_))) {
            to.frame(at, frame);
        }
        self.clear();
    }
}

/// A host and its guest with these wall clocks, which have not heard of each other's time yet.
fn strangers(devices: [Duration; 2]) -> [Script; 2] {
    let mut host = Script::room_of(2);
    let guest = Script::guest(1, 2);
    host.pass(guest.now.saturating_since(host.now));
    let mut pages = [host, guest];
    for (page, device) in pages.iter_mut().zip(devices) {
        page.set_device(device);
    }
    pages
}

/// Lets the pages talk for some seconds. `check` sees them after each exchange.
fn meet([host, guest]: &mut [Script; 2], check: impl Fn([&Script; 2])) {
    let to_guest = host.link(1);
    let to_host = guest.link(0);
    for _ in 0..300 {
        host.deliver(to_guest, guest, to_host);
        guest.deliver(to_host, host, to_guest);
        host.deliver(to_guest, guest, to_host);
        check([host, guest]);
        host.pass(SECOND / 100);
        guest.pass(SECOND / 100);
    }
}

#[track_caller]
fn assert_near(time: Duration, expected: Duration) {
    assert!(time.abs_diff(expected) < SECOND / 20, "{time:?} is not {expected:?}");
}

#[test]
fn each_reading_is_above_the_last_while_the_time_stands_still() {
    let script = Script::host(1);
    assert!(
        [(); 5]
            .map(|()| script.session.now(script.now))
            .is_sorted_by(|earlier, later| earlier < later)
    );
}

#[test]
fn no_device_moves_the_time_of_a_page_that_has_measured_and_the_others_learn_that_time() {
    for (host, guest) in devices().into_iter().flat_map(|host| devices().map(|it| (host, it))) {
        for measurers in [&[0][..], &[1], &[0, 1]] {
            let mut pages = strangers([host, guest]);
            for &index in measurers {
                pages[index].measure(NOON, Duration::ZERO);
            }

            meet(&mut pages, |pages| {
                for &index in measurers {
                    assert_near(pages[index].noon(), NOON);
                }
            });

            assert_near(pages[0].noon(), NOON);
            assert_near(pages[1].noon(), NOON);
        }
    }
}

/// The host's local time stands still while it sleeps, so it can't tell how old such an objection is.
#[test]
fn a_host_takes_no_time_from_an_objection_that_has_waited_for_the_end_of_its_sleep() {
    let mut pages = strangers([NOON + HOUR, NOON]);
    let [host, guest] = &mut pages;
    let to_guest = host.link(1);
    let to_host = guest.link(0);
    guest.measure(NOON, Duration::ZERO);
    host.deliver(to_guest, guest, to_host);
    guest.clear();

    guest.pass(SECOND + SECOND / 10);
    guest.input(Input::Tick);
    host.pass(SECOND / 10);
    host.set_device(NOON + HOUR + 8 * SECOND);
    guest.deliver(to_host, host, to_guest);

    assert_eq!(host.session.time_offset_ms(), None);
    meet(&mut pages, |_| ());
    assert!(pages[0].session.time_offset_ms().is_some(), "a fresh objection counts");
}

#[test]
fn pages_that_can_measure_only_whole_seconds_agree_all_the_same() {
    for early_ms in [[0, 0], [0, 990], [990, 0], [300, 700]] {
        let mut pages = strangers([NOON + HOUR, NOON + YEAR]);
        for (page, early_ms) in pages.iter_mut().zip(early_ms) {
            page.measure(NOON.saturating_sub(Duration::from_millis(early_ms)), SECOND);
        }

        meet(&mut pages, |_| ());

        assert_near(pages[0].noon(), pages[1].noon());
        assert!(pages[0].noon().abs_diff(NOON) < SECOND);
    }
}

#[test]
fn a_coarse_measurement_leaves_a_right_clock_alone() {
    let [mut page, _] = strangers([NOON; 2]);
    page.measure(NOON.saturating_sub(SECOND / 10), SECOND);
    assert_near(page.noon(), NOON);
}

#[test]
fn pages_whose_servers_disagree_keep_their_own_times() {
    let mut pages = strangers([NOON; 2]);
    pages[0].measure(NOON, Duration::ZERO);
    pages[1].measure(NOON + HOUR, Duration::ZERO);

    meet(&mut pages, |[host, guest]| {
        assert_near(host.noon(), NOON);
        assert_near(guest.noon(), NOON + HOUR);
    });
}

#[test]
fn without_a_measurement_a_guest_takes_the_time_of_its_host() {
    for guest in devices() {
        let mut pages = strangers([NOON, guest]);

        meet(&mut pages, |[host, _]| assert_near(host.noon(), NOON));

        assert_near(pages[1].noon(), NOON);
    }
}

#[test]
fn a_page_that_is_offline_goes_by_the_offset_that_an_earlier_page_has_measured() {
    for device in devices() {
        let [mut earlier, _] = strangers([device; 2]);
        assert_eq!(earlier.session.time_offset_ms(), None);
        earlier.measure(NOON, Duration::ZERO);

        let time_offset_ms = earlier.session.time_offset_ms();
        let setup = Setup { now_ms: millis(device + HOUR), time_offset_ms, ..Setup::default() };
        let now = Instant::default();
        let later = Page::open(config(0, Opening::Join), "test", &setup, now);

        assert_near(later.now(now), NOON + HOUR);
    }
}

#[test]
fn a_remembered_offset_counts_more_than_a_wall_clock_and_less_than_a_measurement() {
    for index in [0, 1] {
        let mut pages = strangers([NOON + HOUR; 2]);
        let page = &mut pages[index];
        let time = Time::new(page.now, millis(NOON + page.elapsed()), Some(0));
        page.session.parts_mut().0.time = time;
        page.input(Input::Tick);

        meet(&mut pages, |pages| assert_near(pages[index].noon(), NOON));
        assert_near(pages[1 - index].noon(), NOON);

        pages[1 - index].measure(NOON + YEAR, Duration::ZERO);
        meet(&mut pages, |_| ());
        assert_near(pages[index].noon(), NOON + YEAR);
    }
}

#[test]
fn the_time_runs_on_while_a_guest_sleeps_and_its_host_is_gone_when_it_wakes() {
    let mut pages = strangers([NOON; 2]);
    pages[1].measure(NOON, Duration::ZERO);
    meet(&mut pages, |_| ());
    let [_, guest] = &mut pages;
    guest.silent.push(guest.link(0));
    guest.pass(SECOND / 10);

    assert!(guest.set_device(NOON + HOUR));
    guest.pass(SECOND);

    assert_near(guest.noon(), NOON + HOUR);
}

#[test]
fn an_answer_that_was_asked_for_before_a_sleep_is_ignored() {
    let [mut page, _] = strangers([NOON; 2]);
    let answer = ServerTime { asked_at: page.now, time: NOON, precision: Duration::ZERO };
    page.pass(SECOND / 10);
    page.set_device(NOON + HOUR);

    page.session.handle_server_time(page.now, answer);

    assert_near(page.noon(), NOON + HOUR);
}

#[test]
fn a_user_who_sets_the_clock_of_a_connected_device_moves_no_countdown() {
    for setter in [0, 1] {
        for device in [NOON.saturating_sub(HOUR), NOON + HOUR] {
            let mut pages = strangers([NOON; 2]);
            for page in &mut pages {
                page.measure(NOON, Duration::ZERO);
            }
            meet(&mut pages, |_| ());

            assert!(pages[setter].set_device(device));
            meet(&mut pages, |pages| assert_near(pages[1 - setter].noon(), NOON));

            assert_near(pages[setter].noon(), NOON);
        }
    }
}

#[test]
fn a_stamp_is_above_one_from_a_year_ahead_which_moves_no_clock_and_outlasts_a_reload() {
    let [mut host, _] = strangers([NOON; 2]);
    let stamp = RoomTime::default() + NOON + YEAR;
    host.frame(host.link(1), &Frame::LastPart { stamp, bytes: &frame::encode(&count(1, 1)) });

    assert_near(host.noon(), NOON);
    assert!(host.session.stamp(host.now) > NOON + YEAR);

    let saved = host.unload();
    let reloaded = Script::new(Config { saved, incarnation: 1, ..config(0, Opening::Join) }, true);
    assert!(reloaded.session.stamp(reloaded.now) > NOON + YEAR);
}

#[test]
fn a_change_carries_the_highest_stamp_to_peers_and_stores() {
    let [mut host, _] = strangers([NOON; 2]);
    let highest = RoomTime::default() + [(); 3].map(|()| host.session.stamp(host.now))[2];
    host.write(&count(0, 1)).unwrap();
    let last = host.frames(host.link(1)).pop();
    assert!(matches!(last, Some(Frame::LastPart { stamp, .. }) if stamp == highest));

    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(5, server);
    let stamp = ana.session.stamp(ana.now);
    ana.add("tea", server);
    let slow = Tab::new(4, server);
    assert_eq!(slow.session.stamp(slow.now), stamp + MICRO);
    assert_eq!(slow.session.now(slow.now), 4 * HOUR);
}

#[test]
fn absurd_times_stop_neither_the_clock_nor_the_stamps() {
    let mut script = Script::room_of(2);
    let stamp = RoomTime::from_micros(u64::MAX);
    script.frame(script.link(1), &Frame::LastPart { stamp, bytes: &frame::encode(&count(1, 1)) });
    let answer = ServerTime { asked_at: script.now, time: Duration::MAX, precision: Duration::MAX };
    script.session.handle_server_time(script.now, answer);

    assert!(script.session.stamp(script.now) < script.session.stamp(script.now));
    assert!(script.noon() < script.noon());
    assert!(RoomTime::default() + script.noon() < LATEST_TIME + SECOND);
}
