//! Runs crowds of relayed players on lossy connections, and reports how often a living host was replaced, and how soon
//! a dead one.

use std::{ops::Range, time::Duration};

use anstream::println;
use anyhow::{Result, ensure};
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
use simulation::{Succession, run_with_lossy_crowd};

/// Runs the seeds with so many players each. With `verbose`, it prints their logs too.
pub(crate) fn run(players: usize, seeds: Range<u64>, verbose: bool) -> Result<()> {
    let play = |seed| {
        let (report, succession, lines) = run_with_lossy_crowd(seed, players, verbose);
        for line in lines {
            println!("{line}");
        }
        let is_sound = report.failure.is_none() && report.tally.replaced == 0;
        if !is_sound {
            println!("✗ {report}; {} living hosts were replaced", report.tally.replaced);
        }
        (is_sound, (seed, succession))
    };
    let (sound, successions): (Vec<bool>, Vec<(u64, Succession)>) =
        seeds.into_par_iter().map(play).unzip();
    for (death, parity) in [("machine stops", 0), ("page crashes", 1)] {
        let deaths = || successions.iter().filter(|(seed, _)| seed % 2 == parity).map(|it| it.1);
        print_times(&format!("{death}, another hosts"), deaths().map(|it| it.claimed_after));
        print_times(&format!("{death}, all follow"), deaths().map(|it| it.followed_after));
    }
    let failed = sound.iter().filter(|&&is_sound| !is_sound).count();
    ensure!(
        failed == 0,
        "{failed} of {} seeds failed; `--replay <seed>` prints a log",
        sound.len()
    );
    Ok(())
}

fn print_times(what: &str, times: impl Iterator<Item = Option<Duration>>) {
    let times: Vec<_> = times.flatten().collect();
    let [Some(median), Some(max)] = [50, 100].map(|it| harness::percentile_ms(&times, it)) else {
        return;
    };
    let deaths = times.len();
    let soon = times.iter().filter(|it| it.as_millis() <= 2_000).count();
    println!(
        "{what}: median {median:.0} ms, at most {max:.0} ms, within 2 s after {soon} of {deaths} deaths"
    );
}
