//! The estimate of the clock by itself.

use super::*;

fn local(ms: u64) -> Instant {
    Instant::from_micros(ms * 1_000)
}

fn shared(ms: u64) -> RoomTime {
    RoomTime::from_micros(ms * 1_000)
}

#[test]
fn a_symmetric_path_gives_the_exact_offset() {
    let mut clock = Clock::default();
    assert_eq!(clock.sample(local(1_000), shared(90_020), local(1_040)), Ok(()));
    assert_eq!(clock.shared(local(2_000)), shared(91_000));
    assert_eq!(clock.local(shared(91_000)), local(2_000));
}

#[test]
fn the_sample_with_the_least_round_trip_prevails() {
    let mut clock = Clock::default();
    assert_eq!(clock.sample(local(0), shared(5_005), local(10)), Ok(()));
    assert_eq!(clock.sample(local(1_000), shared(6_300), local(1_400)), Ok(()));
    assert_eq!(clock.shared(local(2_000)), shared(7_000));
}

/// On a lossy relay, nearly every exchange is held back in one direction.
#[test]
fn a_clock_is_right_although_every_ping_or_its_pong_was_slow() {
    let mut clock = Clock::default();
    assert_eq!(clock.sample(local(0), shared(5_020), local(700)), Ok(()));
    assert_eq!(clock.sample(local(1_000), shared(6_900), local(1_920)), Ok(()));
    assert_eq!(clock.shared(local(2_000)), shared(7_000));
}

#[test]
fn pongs_that_were_overtaken_do_not_displace_the_samples() {
    let mut clock = Clock::default();
    assert_eq!(clock.sample(local(1_000), shared(6_005), local(1_010)), Ok(()));
    for sent in 0..20 {
        assert_eq!(clock.sample(local(sent), shared(10_995), local(6_000)), Ok(()));
    }
    assert_eq!(clock.shared(local(7_000)), shared(12_000));
}

#[test]
fn an_old_sample_is_dropped_so_that_the_estimate_follows_drift() {
    let mut clock = Clock::default();
    assert_eq!(clock.sample(local(0), shared(5_100), local(1)), Ok(()));

    for second in 1..=16 {
        assert_eq!(
            clock.sample(
                local(second * 1_000),
                shared(second * 1_000 + 5_105),
                local(second * 1_000 + 10),
            ),
            Ok(())
        );
    }

    assert_eq!(clock.shared(local(20_000)), shared(25_100));
}

#[test]
fn a_sample_that_contradicts_the_others_replaces_them() {
    let mut clock = Clock::default();
    assert_eq!(clock.sample(local(0), shared(5_001), local(2)), Ok(()));
    assert_eq!(clock.sample(local(1_000), shared(4_510), local(1_020)), Ok(()));
    assert_eq!(clock.shared(local(2_000)), shared(5_500), "half a second less than before");
}

#[test]
fn clocks_that_are_rounded_to_a_frame_do_not_contradict_themselves() {
    let rounded = |micros: u64| micros / 16_667 * 16_667;
    let mut clock = Clock::default();
    for sent in (1..=16).map(|ping| ping * 61_300) {
        let shared = RoomTime::from_micros(rounded(sent + 1_000 + 90_007_000));
        let [sent, received] = [sent, sent + 2_000].map(rounded).map(Instant::from_micros);
        assert_eq!(clock.sample(sent, shared, received), Ok(()));
    }
    assert_eq!(clock.samples(), MAX_SAMPLES);
}

#[test]
fn the_latest_time_does_not_go_back_with_the_clock() {
    let mut clock = Clock::set(local(0), shared(20_000));

    assert_eq!(clock.sample(local(1_000), shared(5_001), local(1_002)), Ok(()));
    assert_eq!(clock.shared(local(1_002)), shared(5_002));
    assert_eq!(clock.latest(local(1_002)), shared(21_002));

    clock.resample();
    assert_eq!(clock.sample(local(2_000), shared(26_001), local(2_002)), Ok(()), "another host");
    assert_eq!(clock.latest(local(2_002)), shared(26_002));
}

#[test]
fn the_largest_possible_shared_time_does_not_overflow() {
    let mut clock = Clock::default();
    assert_eq!(clock.sample(local(0), RoomTime::from_micros(u64::MAX), local(2)), Ok(()));
    assert!(clock.shared(local(10)) > shared(10));
}

/// A clock that has just taken in `samples` samples, with an `offset` in milliseconds.
fn clock_after(samples: usize, offset: u64) -> Clock {
    let mut clock = Clock::default();
    for _ in 0..samples {
        assert_eq!(clock.sample(local(0), shared(offset), local(2)), Ok(()));
    }
    clock
}

/// A guest has followed its host for a while. Then the host's clock reads `readings` at 1, 2, 3, …
/// seconds. Returns how many of the samples are refused, and the guest's estimate at 100 s, in
/// milliseconds.
fn after(readings: &[u64]) -> (usize, u64) {
    let mut clock = clock_after(limits::CLOCK_BURST, readings[0] - 1_000);
    let mut refused = 0;
    for (second, &ms) in (1..).zip(readings) {
        let at = second * 1_000;
        refused += usize::from(clock.sample(local(at), shared(ms), local(at + 2)).is_err());
    }
    (refused, clock.shared(local(100_000)).as_micros() / 1_000)
}

#[test]
fn a_host_cannot_move_a_guests_clock_by_a_minute() {
    let (refused, at) = after(&[6_001, 67_001, 68_001]);
    assert_eq!(refused, 2, "forwards");
    assert_eq!(at, 105_000, "forwards");

    let (refused, at) = after(&[66_001, 7_001, 8_001]);
    assert_eq!(refused, 2, "backwards");
    assert_eq!(at, 165_000, "backwards");

    let step = u64::try_from(limits::CLOCK_STEP.as_millis()).unwrap();
    let (refused, at) = after(&[6_001, 7_000 + step, 8_000 + step]);
    assert_eq!(refused, 0, "a short sleep is believed");
    assert_eq!(at, 105_000 + step - 1, "a short sleep is believed");
}

#[test]
fn a_host_cannot_move_a_guests_clock_in_small_steps() {
    let steps: Vec<u64> = (1..60).map(|second| second * 2_000 + 5_001).collect();
    let (refused, at) = after(&steps);
    let max = 106_000 + 2 * u64::try_from(limits::CLOCK_STEP.as_millis()).unwrap();
    assert!(refused > 50, "{refused} refused, at {at}");
    assert!(at <= max, "{refused} refused, at {at}");
}

/// The host may have answered the first ping before it heard of its own term.
#[test]
fn a_guest_believes_a_new_host_that_has_only_just_found_its_time() {
    let mut clock = clock_after(limits::CLOCK_BURST - 1, 5_001);
    assert_eq!(clock.sample(local(1_000), shared(67_001), local(1_002)), Ok(()));
    assert!(clock.sample(local(2_000), shared(7_001), local(2_002)).is_err());
    assert_eq!(clock.shared(local(3_000)), shared(69_000));
}

/// Each pause of the host's machine is too short for its guests to lose it.
#[test]
fn a_guest_follows_a_host_whose_machine_stands_still_again_and_again() {
    let readings: Vec<u64> =
        (1..90).map(|second| second * 1_000 + 5_001 - second / 30 * 1_200).collect();

    let (refused, at) = after(&readings);

    assert_eq!(refused, 0);
    assert_eq!(at, 102_600);
}

/// Each sample is within half of its round trip of the truth.
#[test]
fn two_samples_agree_within_their_mean_round_trip_and_the_tolerance() {
    for (step, samples) in [(120, 2), (121, 1)] {
        let mut clock = Clock::default();
        assert_eq!(clock.sample(local(0), shared(5_050), local(100)), Ok(()));
        assert_eq!(clock.sample(local(1_000), shared(6_050 + step), local(1_100)), Ok(()));
        assert_eq!(clock.samples(), samples);
    }
}

/// A relayed link outlasts a sleep that would have closed a direct one.
#[test]
fn a_guest_follows_a_host_whose_clock_stood_still_while_it_was_silent() {
    let is_taken = |at: u64, reading| {
        let mut clock = clock_after(limits::CLOCK_BURST, 60_001);
        clock.sample(local(at), shared(reading), local(at + 2)).is_ok()
    };
    assert!(is_taken(9_000, 61_000), "it has slept for eight seconds");
    assert!(!is_taken(9_000, 77_000), "no sleep puts a clock ahead");
    assert!(!is_taken(9_000, 55_000), "no sleep turns a clock back");
    assert!(!is_taken(3_400, 59_000), "a short silence explains nothing");
}

#[test]
fn the_late_pongs_of_a_stalled_host_do_not_move_the_clock() {
    let at = |millis: u64| Instant::from_micros(millis * 1_000);
    let shared = |millis: u64| RoomTime::from_micros(millis * 1_000);
    let mut clock = Clock::default();
    clock.sample(at(0), shared(5), at(10)).unwrap();
    for sent in (1_000..9_000).step_by(250) {
        clock.sample(at(sent), shared(9_000), at(9_005)).unwrap();
        assert_eq!(clock.shared(at(9_005)), shared(9_005));
    }
}

/// A clock that has taken a burst of samples at `ms`, from a host that is 5 s ahead.
fn read_burst(mut clock: Clock, ms: u64) -> Clock {
    for _ in 0..limits::CLOCK_BURST {
        assert_eq!(clock.sample(local(ms), shared(ms + 5_000), local(ms)), Ok(()));
    }
    clock
}

#[test]
fn a_new_host_may_find_its_time_and_is_not_blamed_for_the_steps_of_the_former_host() {
    let mut clock = read_burst(Clock::default(), 0);

    clock.resample();
    for time in [5_000, 90_000] {
        assert_eq!(clock.sample(local(0), shared(time), local(0)), Ok(()));
    }

    clock.resample();
    let mut clock = read_burst(clock, 100_000);
    let now = local(100_000);
    assert_eq!(clock.sample(now, shared(108_000), now), Ok(()));
    assert_eq!(clock.sample(now, shared(111_000), now), Err(ClockJump));
}
