//! Some hundred seeds, which every `cargo test` runs. `cargo xtask sim --counter` runs any number of
//! them, on all cores and in an optimised build.

use simulation::counter::{Report, Tally, replay, run, run_without_faults};

/// Enough for every kind of fault to strike several times within some seconds.
const SEEDS: u64 = 300;

fn assert_sound(report: &Report) {
    let seed = report.seed;
    assert_eq!(report.failure, None, "`cargo xtask sim --counter --replay {seed}` prints a log");
}

#[test]
fn no_fault_leads_to_a_violation() {
    let mut tally = Tally::default();
    for seed in 0..SEEDS {
        let report = run(seed);
        assert_sound(&report);
        tally.add(&report.tally);
    }
    assert_eq!(tally.faults.len(), 10, "{:?}", tally.faults);
    assert!(tally.lost > 0);
    assert!(tally.doubled > 0);
    assert!(tally.increments > 0);
    assert!(tally.hand_offs > 0);
}

#[test]
fn without_faults_everything_counts_and_every_client_knows_it() {
    for seed in 0..SEEDS / 4 {
        let report = run_without_faults(seed);
        assert_sound(&report);
        assert_eq!(report.tally.unknown, 0, "seed {seed}");
    }
}

#[test]
fn a_seed_always_gives_the_same_trace_and_another_seed_a_different_one() {
    for seed in 0..SEEDS / 10 {
        let report = run(seed);
        assert_eq!(report, run(seed));
        assert_ne!(report.trace, run(seed + SEEDS).trace);
    }
}

#[test]
fn a_replay_is_the_same_run_with_a_log() {
    let (report, lines) = replay(3);
    assert_eq!(report, run(3));
    assert!(lines.iter().any(|line| line.contains("Commit")), "{report}");
}
