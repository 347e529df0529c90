//! A few hundred seeds, which every `cargo test` runs. `cargo xtask sim` runs any number of seeds,
//! on all cores and in an optimised build.

use core::time::Duration;

use game::stage::{Stage, StageRecord};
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
    assert_eq!(faults.len(), 21, "every kind of fault strikes: {faults:?}");
    assert!(lies.len() > 20, "{lies:?}");
    assert!(faults.iter().all(|(_, times)| **times > 2), "{faults:?}");
    assert!(tally.relayed > 0);
    assert!(tally.lost > 0);
    assert!(tally.doubled > 0);
    assert!(tally.contradicted > 0);
}

#[test]
fn no_fault_loses_or_doubles_a_change_of_a_shared_state() {
    let mut tally = Tally::default();
    for seed in 0..SEEDS / 2 {
        let report = simulation::shared::run(seed);
        assert_eq!(report.failure, None, "`cargo xtask sim --shared --replay {seed}` has a log");
        tally.add(&report.tally);
    }
    assert_eq!(tally.faults.len(), 20, "every fault but a removal strikes: {:?}", tally.faults);
    assert!(tally.presses > 0);
    assert!(tally.relayed > 0);
    assert!(tally.host_changes > 0);
}

/// These seeds are not regression tests, because a seed plays another match whenever the plans or the session's timing
/// change. A bug that the simulation finds gets a test of its own in `game` or `sessions`.
const SEEDS_WITHOUT_RELAY: [u64; 48] = [
    11_888, 13_184, 26_646, 28_182, 28_900, 67_508, 72_835, 82_975, 95_349, 128_223, 139_838,
    140_152, 150_299, 150_621, 166_403, 171_781, 201_393, 213_712, 220_770, 237_549, 256_779,
    259_554, 267_384, 302_967, 309_760, 310_426, 311_329, 320_730, 329_385, 336_087, 338_168,
    344_325, 382_163, 415_531, 420_981, 421_720, 578_346, 613_134, 613_864, 631_701, 647_272,
    722_843, 751_924, 795_708, 845_004, 854_976, 2_005_931, 4_002_920,
];
const SEEDS_WITH_RELAY: [u64; 17] = [
    4_300, 6_364, 11_470, 13_418, 14_725, 14_817, 18_198, 25_500, 35_627, 37_844, 43_416, 49_985,
    59_067, 59_215, 87_168, 89_158, 197_330,
];

#[test]
fn further_seeds_lead_to_no_violation_with_or_without_a_relay() {
    for seed in SEEDS_WITHOUT_RELAY {
        assert_no_violation(seed, simulation::run_without_relay(seed).failure);
    }
    for seed in SEEDS_WITH_RELAY {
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
    assert!(soon > 10, "{losses:?}");
    assert!(soon * 2 > losses.deaths.len(), "{losses:?}");
    assert_eq!(losses.false_alarms, 0);
}

#[test]
fn a_stalled_page_loses_no_player_and_changes_no_host() {
    for seed in 0..SEEDS / 4 {
        let mut first_term = None;
        let report = simulation::run_with_stalled_page(seed, &mut |observation| {
            let tab = observation.tabs().nth(observation.changed().0).expect("a tab has changed");
            let Some(session) = tab.session() else { return };
            let state = session.state();
            let presence = session.leadership().presence;
            if let Some(StageRecord { round, stage: Stage::Round { roster, .. }, .. }) =
                state.stage()
                && state.counts(*round).next().is_some()
            {
                assert_eq!(
                    *first_term.get_or_insert(state.host_term()),
                    state.host_term(),
                    "seed {seed}"
                );
                assert!(roster.iter().all(|it| presence.contains(it)), "seed {seed}");
            }
        });
        assert_no_violation(seed, report.failure);
        assert!(first_term.is_some(), "seed {seed}");
        assert!(report.tally.faults.contains_key("page stalled"), "seed {seed}");
        assert_eq!(report.tally.refused, 0, "seed {seed}");
        assert_eq!(report.tally.destroyed, 0, "seed {seed}");
    }
}

/// In seed 3259 the host hands over, and its request waits behind a verification. That is no false alarm.
/// In seeds 461766 and 682349 a guest's first connection to the new host fails.
#[test]
fn bad_links_alone_replace_no_host() {
    for seed in (0..SEEDS / 5).chain([3_259, 461_766, 682_349]) {
        let (report, _) = run_with_only_bad_links(seed, false);
        assert_eq!(report.failure, None, "seed {seed}");
        assert_eq!(report.tally.replaced, 0, "seed {seed}");
    }
}

/// The successor waits a second for a beacon. That leaves a second for its echo, its question and the answer,
/// unless one of them is lost several times. `cargo xtask sim --crowd` runs more seeds, and larger games.
#[test]
fn a_relayed_crowd_on_lossy_connections_keeps_its_living_host_and_replaces_a_dead_one() {
    let mut times = [0, 2, 4, 6, 8].map(|seed| {
        let (report, succession, _) = run_with_lossy_crowd(seed, 30, false);
        assert_eq!(report.failure, None, "seed {seed}");
        assert_eq!(report.tally.replaced, 0, "seed {seed}");
        succession.claimed_after.expect("the host dies")
    });
    times.sort();
    assert!(times[2] < Duration::from_secs(2), "{times:?}");
    assert!(times[4] < Duration::from_secs(3), "{times:?}");
}

#[test]
fn a_seed_always_gives_the_same_trace_and_another_seed_a_different_one() {
    for seed in 0..SEEDS / 10 {
        let first = run(seed);
        let again = run(seed);
        assert_eq!(first, again);
        assert_ne!(first.trace, run(seed + SEEDS).trace);
    }
}

#[test]
fn a_replay_is_the_same_run_with_a_log() {
    // In this seed, the first round is played to its result.
    let (report, lines) = replay(1);
    assert_eq!(report, run(1));
    for text in ["opens", "logs INFO following the host", "called round 1", "round 1 is final"] {
        assert!(lines.iter().any(|line| line.contains(text)), "{text}: {report}");
    }
}

#[test]
fn an_observer_sees_every_step_and_changes_nothing() {
    let mut opened = 0;
    let mut stepped = 0;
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
    assert_eq!(opened, report.tally.pages);
    assert_eq!(stepped, report.tally.steps);
}

mod slow {
    /// These seeds were chosen for crowds whose frames fill the queue of a stalled host. Nothing checks that they do.
    #[test]
    fn further_seeds_of_a_shared_state_lead_to_no_violation() {
        for seed in [5_227, 7_785, 14_325] {
            assert_eq!(simulation::shared::run(seed).failure, None, "seed {seed}");
        }
    }
}
