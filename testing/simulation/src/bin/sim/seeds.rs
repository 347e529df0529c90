//! Runs many seeds on all cores, with a progress bar.

use std::{
    ops::Range,
    panic::{self, AssertUnwindSafe},
    time::Duration,
};

use indicatif::{ProgressBar, ProgressStyle};
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};

use crate::subject::Subject;

/// Every seed that is a multiple of this is run twice, to check that it gives the same trace.
const TWICE: u64 = 50;

/// The result of many seeds.
pub(crate) struct Outcome<S: Subject> {
    pub(crate) tally: S::Tally,
    /// A line for each seed that failed, sorted.
    pub(crate) failures: Vec<String>,
}

impl<S: Subject> Outcome<S> {
    fn new() -> Self {
        Self { tally: S::Tally::default(), failures: Vec::new() }
    }

    fn of(result: Result<S::Tally, String>) -> Self {
        match result {
            Ok(tally) => Self { tally, failures: Vec::new() },
            Err(failure) => Self { failures: vec![failure], ..Self::new() },
        }
    }

    fn merge(mut self, mut other: Self) -> Self {
        S::add(&mut self.tally, &other.tally);
        self.failures.append(&mut other.failures);
        self
    }
}

/// Runs all of these seeds. Returns what happened, and how long it took.
pub(crate) fn run<S: Subject>(seeds: Range<u64>) -> (Outcome<S>, Duration) {
    let bar = progress_bar(seeds.end - seeds.start);
    let run = |seed| {
        let result = run_one::<S>(seed);
        if let Err(failure) = &result {
            bar.println(format!("✗ {failure}"));
        }
        bar.inc(1);
        Outcome::of(result)
    };
    let mut outcome = seeds.into_par_iter().map(run).reduce(Outcome::new, Outcome::merge);
    outcome.failures.sort_unstable();
    bar.finish_and_clear();
    (outcome, bar.elapsed())
}

/// The hash of each seed's trace, and whether the seed broke no promise.
pub(crate) fn traces<S: Subject>(seeds: Range<u64>) -> Vec<(u64, bool)> {
    seeds.into_par_iter().map(S::run).map(|played| (played.trace, played.is_sound)).collect()
}

/// Runs a seed. The error is a line about its violation, its panic or its second trace.
fn run_one<S: Subject>(seed: u64) -> Result<S::Tally, String> {
    let played = panic::catch_unwind(AssertUnwindSafe(|| S::run(seed)))
        .map_err(|_| format!("seed {seed} panicked; the message is above"))?;
    if seed.is_multiple_of(TWICE) && S::run(seed).trace != played.trace {
        return Err(format!("seed {seed} gave two different traces"));
    }
    if played.is_sound { Ok(played.tally) } else { Err(played.line) }
}

fn progress_bar(seeds: u64) -> ProgressBar {
    let style = ProgressStyle::with_template(
        "{bar:40} {human_pos} of {human_len} seeds, {per_sec}, {eta} left",
    )
    .expect("the template above is valid");
    ProgressBar::new(seeds).with_style(style)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::subject::{Counters, Matches};

    #[test]
    fn all_seeds_are_run_and_counted() {
        let (outcome, _) = run::<Matches>(100..103);
        assert_eq!(outcome.failures, Vec::<String>::new());
        let steps = (100..103).map(|seed| simulation::run(seed).tally.steps).sum();
        assert_eq!(outcome.tally.steps, steps);

        let (outcome, _) = run::<Counters>(100..103);
        assert_eq!(outcome.failures, Vec::<String>::new());
        let steps = (100..103).map(|seed| simulation::counter::run(seed).tally.steps).sum();
        assert_eq!(outcome.tally.steps, steps);
    }

    #[test]
    fn outcomes_are_merged() {
        let failed = |line: &str| Outcome::<Matches>::of(Err(line.to_owned()));
        let merged = failed("one").merge(Outcome::new()).merge(failed("two"));
        assert_eq!(merged.failures, ["one", "two"]);
    }
}
