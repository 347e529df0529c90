//! What slows a page down, by how much and for how long.

use super::*;

const STEPS_PER_SECOND: u32 = 10;

const fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// A page whose links each yield one round trip a second.
#[derive(Default)]
struct Page {
    is_host: bool,
    is_crowd: bool,
    now: Instant,
    links: Vec<DelayMeter>,
    throttle: Throttle,
}

impl Page {
    fn host(round_trips_ms: &[u64]) -> Self {
        let mut page = Self { is_host: true, ..Self::default() };
        page.measure(3, round_trips_ms);
        page
    }

    fn guest(round_trip_ms: u64) -> Self {
        let mut page = Self::default();
        page.measure(3, &[round_trip_ms]);
        page
    }

    /// Records these round trips in each of some seconds. Returns the longest delay of that time.
    fn measure(&mut self, seconds: u32, round_trips_ms: &[u64]) -> Duration {
        self.links.resize(round_trips_ms.len(), DelayMeter::default());
        let mut longest = Duration::ZERO;
        for _ in 0..seconds {
            for (link, &round_trip) in self.links.iter_mut().zip(round_trips_ms) {
                link.record(self.now, ms(round_trip));
            }
            for _ in 0..STEPS_PER_SECOND {
                longest = longest.max(self.step());
            }
        }
        longest
    }

    fn step(&mut self) -> Duration {
        self.now = self.now + limits::THROTTLE_STEP;
        self.throttle.record_input(self.now, None, true);
        if self.is_host {
            self.throttle.update_as_host(&mut self.links.iter());
        } else {
            self.throttle.update_as_guest(self.links.first(), self.is_crowd);
        }
        self.throttle.delay()
    }
}

#[test]
fn a_delay_counts_at_once_and_is_gone_some_seconds_after_the_queue() {
    let mut host = Page::host(&[150; 7]);
    for link in &mut host.links {
        link.record(host.now, ms(450));
    }
    assert_eq!(host.step(), ms(300) - limits::JITTER);

    host.measure(2, &[150; 7]);
    assert!((ms(100)..ms(150)).contains(&host.throttle.delay()), "{:?}", host.throttle.delay());

    host.measure(8, &[150; 7]);
    assert_eq!(host.throttle.delay(), Duration::ZERO);
}

/// Otherwise the queue would never drain, and would soon pass for a part of the path.
#[test]
fn a_router_that_drops_packets_instead_of_delaying_them_slows_the_host_down_further() {
    let mut host = Page::host(&[150; 7]);

    let delay = host.measure(4, &[450; 7]);

    assert!(delay > ms(450), "{delay:?}");
}

#[test]
fn no_minority_slows_the_host_down_by_a_bad_line_or_a_false_report() {
    for (guests, late_guests) in [(1, 1), (2, 1), (3, 2), (29, 14)] {
        let mut round_trips = alloc::vec![20; guests];
        let mut host = Page::host(&round_trips);
        round_trips[..late_guests].fill(60_000);

        assert_eq!(host.measure(5, &round_trips), Duration::ZERO, "{late_guests} of {guests}");
    }
}

#[test]
fn distant_guests_who_join_near_ones_are_not_late() {
    let mut host = Page::host(&[5, 5]);
    assert_eq!(host.measure(30, &[5, 5, 300, 300, 300, 300, 300]), Duration::ZERO);
}

#[test]
fn jitter_costs_next_to_nothing() {
    let mut host = Page::host(&[150; 5]);
    for second in 0..30 {
        let round_trips = [0, 1, 2, 3, 4].map(|guest| 150 + (7 * second + 11 * guest) % 31);
        let delay = host.measure(1, &round_trips);
        assert!(delay <= ms(5), "{delay:?}");
    }
}

#[test]
fn links_that_move_to_a_slower_relay_are_no_queue_but_a_queue_on_the_relay_is() {
    let mut host = Page::host(&[20; 7]);
    for link in &mut host.links {
        link.set_relayed(host.now, true);
    }

    // The first report through the relay is still that of the direct path.
    host.measure(1, &[20; 7]);
    assert_eq!(host.measure(16, &[300; 7]), Duration::ZERO);

    assert!(host.measure(1, &[600; 7]) > ms(250));
}

#[test]
fn a_link_that_returns_from_the_relay_still_shows_the_queue_of_its_direct_path() {
    let mut host = Page::host(&[20; 7]);
    for is_relayed in [true, false] {
        for link in &mut host.links {
            link.set_relayed(host.now, is_relayed);
        }
        host.measure(2, &[400; 7]);
    }

    assert!(host.throttle.delay() > ms(300), "{:?}", host.throttle.delay());
}

#[test]
fn the_pongs_that_one_hiccup_holds_back_are_no_lasting_delay() {
    let mut guest = Page::guest(20);
    let link = &mut guest.links[0];

    for round_trip in [745, 495, 245] {
        link.record(guest.now, ms(round_trip));
    }

    assert_eq!(link.longest(), Duration::ZERO);
}

/// The host changes to mobile data, or somebody else's upload keeps the queue full.
#[test]
fn a_round_trip_that_stays_longer_is_forgotten() {
    for (longer_ms, most_ms) in [(120, 150), (2_000, 700)] {
        let mut host = Page::host(&[20; 7]);

        let delay = host.measure(16, &[longer_ms; 7]);
        assert!(delay <= ms(most_ms), "{delay:?}");

        host.measure(8, &[longer_ms; 7]);
        assert!(host.throttle.delay() < ms(20), "{:?}", host.throttle.delay());
    }
}

#[test]
fn one_late_pong_does_not_slow_a_guest_down_but_two_do() {
    let mut guest = Page::guest(20);
    assert_eq!(guest.measure(1, &[500]), Duration::ZERO);
    assert!(guest.measure(1, &[500]) > ms(400));
}

#[test]
fn the_successor_of_a_slow_host_begins_at_the_full_pace() {
    let mut page = Page::guest(20);
    page.measure(3, &[700]);

    page.is_host = true;
    page.links.clear();

    assert_eq!(page.measure(1, &[20; 5]), Duration::ZERO);
}

#[test]
fn a_lost_pong_does_not_hold_the_changes_of_a_small_room_back() {
    let mut guest = Page::guest(20);
    assert_eq!([(); 20].map(|()| guest.step()), [Duration::ZERO; 20]);
}

#[test]
fn the_guest_of_a_crowd_slows_down_while_its_pong_is_overdue_and_no_longer() {
    let mut guest = Page { is_crowd: true, ..Page::guest(20) };

    let delays = [(); 20].map(|()| guest.step());

    assert_eq!(delays[2], ms(300) - limits::JITTER);
    assert_eq!(delays[19], limits::LONGEST_DELAY);
    assert_eq!(guest.measure(1, &[20]), Duration::ZERO);
}

#[test]
fn a_host_slows_down_while_its_tick_waits_behind_messages_and_no_longer() {
    let mut host = Page::host(&[20; 20]);
    let wake = host.now + ms(10);
    host.throttle.record_input(wake + ms(100), Some(wake), false);
    host.throttle.record_input(wake + ms(300), Some(wake + ms(500)), false);
    host.throttle.update_as_host(&mut host.links.iter());
    assert_eq!(host.throttle.delay(), ms(300) - limits::LATE_TICK);

    host.now = wake + ms(300);
    assert_eq!(host.step(), Duration::ZERO);
}

#[test]
fn control_messages_wait_in_proportion_to_their_size_and_to_the_delay() {
    let wait_after = |round_trip_ms, bytes| {
        let mut host = Page::host(&[20; 2]);
        for link in &mut host.links {
            link.record(host.now, ms(round_trip_ms));
        }
        host.step();
        host.throttle.record_control_message(bytes);
        host.throttle.busy_until().map(|at| at.saturating_since(host.now))
    };

    assert_eq!(wait_after(45, 1_000_000), None);
    assert_eq!(wait_after(245, 100), None);
    assert_eq!(wait_after(245, 16_000), Some(ms(100)));
    assert_eq!(wait_after(445, 16_000), Some(ms(200)));
    assert_eq!(wait_after(245, 1_000_000), Some(limits::LONGEST_DELAY));
}
