//! Compares several values of the time after which guests suspect a silent host. For each value it prints how soon a
//! dead host is replaced, and how often a living one is. `simulation::HostLosses` defines both figures.

use std::ops::Range;

use anyhow::{Result, bail};

/// Runs the same seeds with each value, and prints a row about it.
#[cfg(feature = "mutants")]
pub(crate) fn run(seeds: &Range<u64>) -> Result<()> {
    use std::time::Duration;

    use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
    use simulation::{HostLosses, mutants::set_suspicion_ms, run_with_silent_host};

    /// Longer than any guest waits for its host.
    const NEVER_MS: u32 = 60_000;
    const VALUES_MS: [u32; 7] = [100, 200, 300, 350, 500, 1_000, NEVER_MS];
    const QUICK: Duration = Duration::from_millis(100);

    anstream::println!(
        "| suspected after | died | replaced after, p50 | p99 | max | p99 of quick links | false alarms | lost in a stall |"
    );
    anstream::println!("| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
    for ms in VALUES_MS {
        set_suspicion_ms(ms);
        let play = |seed| match run_with_silent_host(seed) {
            (report, _) if report.failure.is_some() => bail!("with {ms} ms, {report}"),
            (_, losses) => Ok(losses),
        };
        let runs = seeds.clone().into_par_iter().map(play);
        let losses = runs.try_reduce(HostLosses::default, |one, other| Ok(one.and(other)))?;
        let after = |percent: usize, slowest: Duration| {
            let deaths = losses.deaths.iter().filter(|death| death.round_trip <= slowest);
            let times: Vec<_> = deaths.map(|death| death.replaced_after).collect();
            harness::percentile_ms(&times, percent).map_or("–".into(), |ms| format!("{ms:.0} ms"))
        };
        let [median, p99, max] = [50, 99, 100].map(|percent| after(percent, Duration::MAX));
        let value = if ms == NEVER_MS { "never".into() } else { format!("{ms} ms") };
        anstream::println!(
            "| {value} | {} | {median} | {p99} | {max} | {} | {} | {} |",
            losses.deaths.len(),
            after(99, QUICK),
            losses.false_alarms,
            losses.stalls
        );
    }
    Ok(())
}

#[cfg(not(feature = "mutants"))]
pub(crate) fn run(_seeds: &Range<u64>) -> Result<()> {
    bail!(
        "in this build the time is fixed; `cargo xtask sim --suspicion` makes one in which it is not"
    )
}
