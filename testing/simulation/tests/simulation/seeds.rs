//! A few hundred seeds, which every `cargo test` runs. `cargo xtask sim` runs any number of seeds,
//! on all cores and in an optimised build.

use core::time::Duration;

use simulation::{
    Change, Death, Failure, HostLosses, Tally, replay, run, run_observed, run_with_lossy_crowd,
    run_with_only_bad_links, run_with_silent_host, run_without_faults,
};

/// Enough for every kind of fault to strike several times within some seconds.
const SEEDS: u64 = 200;

fn assert_no_violation(seed: u64, failure: Option<Failure>) {
    if let Some(failure) = failure {
        panic!(
            "seed {seed} {failure}; `cargo xtask sim --replay {seed}` shows how it came to that"
        );
    }
}

#[test]
fn no_fault_leads_to_a_violation() {
    let mut tally = Tally::default();
    for seed in 0..SEEDS {
        let report = run(seed);
        assert_no_violation(seed, report.failure);
        tally.add(&report.tally);
    }
    let (lies, faults): (Vec<_>, Vec<_>) =
        tally.faults.iter().partition(|(kind, _)| kind.starts_with("byzantine"));
    assert_eq!(faults.len(), 18, "every kind of fault strikes: {faults:?}");
    assert!(lies.len() > 20, "{lies:?}");
    assert!(faults.iter().all(|(_, times)| **times > 2), "{faults:?}");
    assert!(tally.relayed > 0 && tally.lost > 0 && tally.doubled > 0 && tally.contradicted > 0);
}

/// Seeds in which longer runs once found a violation, each with a cause of its own. The simulation has
/// changed since, so a seed may play another match today:
/// - 11888: the host crashed after only one guest had received its seal, and came back.
/// - 13184, 67508, 72835: a guest closed its link for a newer one on which it had not sent its
///   hello yet, and the host announced that the guest had left.
/// - 26646: a guest closed its link with the host as idle before the host knew the newer link.
/// - 28182: a player crashed, the host left, and the next host, which took the crashed player to be
///   connected, accepted its presses from nobody else.
/// - 28900: a host crashed. The clock of the former host's guest was checked just after that host's line was congested.
/// - 82975: a host met one who had just stepped down for a removed player, and followed it for good.
/// - 95349, 237549: a player claimed a term and gave it up in one step, and the checker missed the claim.
/// - 128223: presses of a round that another group had played to its end cost an honest player its
///   link, because the receiver did not know of that end yet.
/// - 139838: a player came back, pressed, and left before the host had pulled the counts of its
///   former incarnation. Everything that it sent on leaving was refused.
/// - 140152: a newcomer rejected the host's successor, which it did not know.
/// - 150299: a newcomer had played the same round with a parted group, and the host took its presses there
///   for more than hands can make.
/// - 150621: a byzantine host announced a term for its guest, and then refused the guest. Any host may do the
///   latter, so the checker was too strict.
/// - 166403: a host stepped down for a byzantine player, and passed on its false times. A guest that had not heard
///   of the change yet left it for that, so the checker was too strict.
/// - 171781: two hosts met. One of them had removed the other, and was not at the host address at
///   which the other looked for it.
/// - 201393: a removed player hosted. It did not believe the former host that had removed it, which was a guest now.
/// - 213712: a host woke up after the server had given its address to another host. Each outbid the other's terms.
/// - 220770: two answers to pings were lost after the host's clock had stood still.
/// - 256779: a host whose clock had stood still did not believe the only player left of a parted group, which
///   is not promised.
/// - 259554: a host's proof took three seconds to reach a guest, and the host gave the guest up just after that.
///   The guest comes back, so the checker was too strict.
/// - 267384: a byzantine player had hosted for a moment, and later told the host that it was
///   removed.
/// - 302967: a page was opened again and joined a removed player that did not know of its removal.
/// - 309760: a byzantine player that had hosted turned a player away without having proved who it was.
/// - 310426: the only player left had been in the game for less than a second when its page last
///   saved.
/// - 311329: two players hosted in terms of one number, and a guest took the counts of one for those of
///   the other.
/// - 320730: of two links to the host, a guest closed one before it received a hello on the other.
/// - 329385: a guest took over the state of a host that had never met one of the players. That player
///   then hosted, and lost its link with the guest for saying so.
/// - 336087: what a byzantine guest had said arrived when it hosted, and could then be true.
/// - 338168: a newcomer that had only heard of a host took its place when it could not reach it.
/// - 344325: a host that had slept held an older profile of a player who had left, and took the later
///   one from nobody.
/// - 382163: a host that woke up took the counts which the next host relayed for those of a guest, because
///   they were faster than that host's claim.
/// - 415531: a newcomer lost the game in the moment between its membership and the rest of the game. It
///   went on with an empty one.
/// - 420981, 421720: a host that everybody had left met those who had gone on without it, and did not
///   believe them.
/// - 578346: a host whose clock had stood still kept its place because of links that were dead. It refused a
///   press as too fast.
/// - 613134: a removed player loaded its page again and hosted. It did not believe its former host.
/// - 613864: presses that the host knew before their player's own message counted against the
///   player's rate limit.
/// - 631701: the network repeated the messages of a player who reacted all the time, and the host took
///   that for a flood.
/// - 647272: a host crashed before it had saved that it had guests. It came back and hosted beside its successor.
/// - 722843: a byzantine player that had hosted told a guest that was looking for the next host that it
///   was removed.
/// - 751924: a host handed over at the moment at which it met the former one, whose page had come back.
/// - 795708: a spectator chose to play, and its page crashed. When it came back, the host still had it as a
///   spectator, and the match never started.
/// - 845004: a host that woke up kept the link that its guest had given up, and closed the guest's new ones.
/// - 854976: a former host sent outdated claims late and repeatedly, and lost its link for it.
/// - 2005931: a host crashed after its hello to a newcomer, whom no later host made a member.
/// - 4002920: a byzantine host answered pings with the last time that there is, and left. The clocks of the
///   others then differed for good.
const FOUND: [u64; 48] = [
    11_888, 13_184, 26_646, 28_182, 28_900, 67_508, 72_835, 82_975, 95_349, 128_223, 139_838,
    140_152, 150_299, 150_621, 166_403, 171_781, 201_393, 213_712, 220_770, 237_549, 256_779,
    259_554, 267_384, 302_967, 309_760, 310_426, 311_329, 320_730, 329_385, 336_087, 338_168,
    344_325, 382_163, 415_531, 420_981, 421_720, 578_346, 613_134, 613_864, 631_701, 647_272,
    722_843, 751_924, 795_708, 845_004, 854_976, 2_005_931, 4_002_920,
];

#[test]
fn former_violations_do_not_return() {
    for seed in FOUND {
        assert_no_violation(seed, simulation::run_without_relay(seed).failure);
    }
}

/// The same, in matches that may use the relay:
/// - 59067: a stalled socket delivered five seconds of pings at once, and the host took them for a flood.
/// - 59215: a removed player hosted, and a reload had made it forget the host that had removed it.
/// - 87168: the checker judged a clock by pongs that the session had not taken as samples.
/// - 89158: a host sent its last count after it had stepped down, when its guest no longer took it.
/// - 197330: the checker allowed no time for an idle host between two matches.
const FOUND_WITH_RELAY: [u64; 5] = [59_067, 59_215, 87_168, 89_158, 197_330];

#[test]
fn former_violations_with_the_relay_do_not_return() {
    for seed in FOUND_WITH_RELAY {
        assert_no_violation(seed, run(seed).failure);
    }
}

#[test]
fn without_faults_every_press_counts_and_no_message_is_refused() {
    for seed in 0..SEEDS / 4 {
        let report = run_without_faults(seed);
        assert_no_violation(seed, report.failure);
        assert_eq!(report.tally.destroyed, 0, "seed {seed}");
        assert_eq!(report.tally.refused, 0, "seed {seed}");
        assert!(report.tally.faults.is_empty(), "seed {seed}");
    }
}

#[test]
fn most_hosts_that_die_in_a_round_are_replaced_within_a_second_and_none_that_live() {
    let mut losses = HostLosses::default();
    for seed in 0..SEEDS / 5 {
        let (report, of_seed) = run_with_silent_host(seed);
        assert_no_violation(seed, report.failure);
        losses = losses.and(of_seed);
    }
    let is_soon = |death: &&Death| death.replaced_after < Duration::from_secs(1);
    let soon = losses.deaths.iter().filter(is_soon).count();
    assert!(soon > 10 && soon * 2 > losses.deaths.len(), "{losses:?}");
    assert_eq!(losses.false_alarms, 0);
}

/// In seed 3259 the host hands over, and its request waits behind a verification. That is no false alarm.
/// In seeds 461766 and 682349 a guest's first connection to the new host fails.
#[test]
fn bad_links_alone_replace_no_host() {
    for seed in (0..SEEDS / 5).chain([3_259, 461_766, 682_349]) {
        let (report, _) = run_with_only_bad_links(seed, false);
        assert_eq!((report.failure, report.tally.replaced), (None, 0), "seed {seed}");
    }
}

/// The successor waits 1.7 s for a beacon, and its question and the answer may each be lost twice.
/// `cargo xtask sim --crowd` runs more seeds, and larger games.
#[test]
fn a_relayed_crowd_on_lossy_lines_keeps_its_living_host_and_replaces_a_dead_one() {
    for seed in [0, 2] {
        let (report, succession, _) = run_with_lossy_crowd(seed, 30, false);
        assert_eq!((report.failure, report.tally.replaced), (None, 0), "seed {seed}");
        let claimed_after = succession.claimed_after.expect("the host dies");
        assert!(claimed_after < Duration::from_secs(3), "seed {seed}: {succession:?}");
    }
}

#[test]
fn a_seed_always_gives_the_same_trace_and_another_seed_a_different_one() {
    for seed in 0..SEEDS / 10 {
        let (first, again) = (run(seed), run(seed));
        assert_eq!(first, again);
        assert_ne!(first.trace, run(seed + SEEDS).trace);
    }
}

#[test]
fn a_replay_is_the_same_run_with_a_log() {
    let (report, lines) = replay(3);
    assert_eq!(report, run(3));
    assert!(lines.iter().any(|line| line.contains("opens")), "{report}");
}

#[test]
fn an_observer_sees_every_step_and_changes_nothing() {
    let (mut opened, mut stepped) = (0, 0);
    let report = run_observed(3, &mut |observation| {
        let (changed, change) = observation.changed();
        let tab = observation.tabs().nth(changed).expect("a tab has changed");
        match change {
            Change::Opened => opened += 1,
            Change::Stepped | Change::Released => stepped += 1,
            Change::Closed => assert!(tab.session().is_none()),
        }
    });
    assert_eq!(report, run(3));
    assert_eq!((opened, stepped), (report.tally.pages, report.tally.steps));
}
