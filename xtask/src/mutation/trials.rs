//! Runs single tests, with one mutant switched on or with none.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    process::{Command, ExitStatus, Stdio},
    sync::{Mutex, mpsc},
    thread,
    time::{Duration, Instant},
};

use anyhow::{Result, ensure};
use fs_err as fs;
use xtask_play::process::{capture, command};

use xtask_play::progress::Step;

/// A test that takes longer is slow.
pub(super) const QUICK: Duration = Duration::from_secs(1);

/// The module of the model check. It takes minutes, and its model is not mutated.
const LEFT_OUT: &str = "host_change_model::";

/// One test function, and what it does without a mutant.
pub(super) struct Test {
    /// The program and the function, such as `game/guard pace_is_bounded`.
    pub(super) name: String,
    program: PathBuf,
    function: String,
    time: Duration,
    /// The numbers of the mutants whose code it runs. It can't notice any other.
    reached: BTreeSet<usize>,
}

impl Test {
    /// Runs each test of the programs without a mutant. Returns those that end within `longest`, the quickest first.
    ///
    /// # Errors
    /// A test fails, or a program can't be run.
    pub(super) fn survey(
        step: &Step,
        programs: &BTreeMap<String, PathBuf>,
        longest: Duration,
    ) -> Result<Vec<Self>> {
        let mut listed = Vec::new();
        for (name, program) in programs {
            let list = capture(command(program, "--list"))?;
            let functions = list.lines().filter_map(|line| line.strip_suffix(": test"));
            let functions = functions.filter(|function| !function.starts_with(LEFT_OUT));
            listed.extend(functions.map(|function| (name, program, function.to_owned())));
        }
        let tests = on_all_cores(step, &listed, |(name, program, function)| {
            let record = tempfile::NamedTempFile::new()?;
            let mut test = test_command(program, function);
            test.env("MUTANTS_REACHED", record.path());
            let started = Instant::now();
            let Some(status) = run_for(test, longest)? else { return Ok(None) };
            let (name, time) = (format!("{name} {function}"), started.elapsed());
            ensure!(status.success(), "{name} fails without a mutant");
            let reached = fs::read(record.path())?;
            let reached = reached.as_chunks().0.iter().copied().map(usize::from_ne_bytes).collect();
            let (program, function) = ((*program).clone(), function.clone());
            Ok(Some(Self { name, program, function, time, reached }))
        })?;
        let mut tests: Vec<_> = tests.into_iter().flatten().collect();
        tests.sort_by_key(|test| test.time);
        Ok(tests)
    }

    pub(super) fn is_quick(&self) -> bool {
        self.time <= QUICK
    }

    pub(super) fn reaches(&self, mutant: usize) -> bool {
        self.reached.contains(&mutant)
    }

    /// Whether the test fails with this mutant, or takes many times as long as without it.
    ///
    /// # Errors
    /// The program can't be run.
    pub(super) fn kills(&self, mutant: usize) -> Result<bool> {
        let mut test = test_command(&self.program, &self.function);
        test.env("MUTANT", mutant.to_string());
        let status = run_for(test, 5 * self.time + Duration::from_secs(3))?;
        Ok(status.is_none_or(|status| !status.success()))
    }
}

/// Runs a program. Returns `None` if it had to be stopped after the `longest` time.
#[expect(
    clippy::disallowed_methods,
    reason = "std has no wait for a process that ends at a deadline"
)]
fn run_for(mut program: Command, longest: Duration) -> Result<Option<ExitStatus>> {
    let (started, mut child) = (Instant::now(), program.spawn()?);
    while started.elapsed() < longest {
        if let Some(status) = child.try_wait()? {
            return Ok(Some(status));
        }
        thread::sleep(Duration::from_millis(1));
    }
    child.kill()?;
    child.wait()?;
    Ok(None)
}

/// Property tests try the same cases in every run, and stop at the first failure.
fn test_command(program: &Path, function: &str) -> Command {
    let mut test = command(program, "--exact --test-threads 1");
    test.arg(function).stdout(Stdio::null()).stderr(Stdio::null()).envs([
        ("RUST_BACKTRACE", "0"),
        ("PROPTEST_RNG_SEED", "1"),
        ("PROPTEST_MAX_SHRINK_ITERS", "0"),
        ("PROPTEST_DISABLE_FAILURE_PERSISTENCE", "1"),
    ]);
    test
}

/// Does `work` for each item, on a thread for each core. The results are in the order in which they were ready.
///
/// # Errors
/// The first error of `work`.
pub(super) fn on_all_cores<T: Sync, R: Send>(
    step: &Step,
    items: &[T],
    work: impl Fn(&T) -> Result<R> + Sync,
) -> Result<Vec<R>> {
    let waiting = Mutex::new(items.iter());
    let next = || waiting.lock().ok()?.next();
    thread::scope(|scope| {
        let (sender, results) = mpsc::channel();
        for _ in 0..thread::available_parallelism()?.get() {
            let (sender, next, work) = (sender.clone(), &next, &work);
            scope.spawn(move || {
                std::iter::from_fn(next).try_for_each(|it| sender.send(work(it)).ok())
            });
        }
        drop(sender);
        let report = |(done, result)| {
            step.note(&format!("{done} of {}", items.len()));
            result
        };
        (1..).zip(results).map(report).collect()
    })
}
