//! Fuzzes every decoder and the session with libFuzzer, which chooses inputs by the code that they
//! reach. The test command runs the same targets for a short time on random bytes. This command
//! runs as long as wanted, and continues from the inputs that earlier runs kept.
//!
//! It needs a C++ compiler for libFuzzer. `cargo bolero` could start the targets too, but it is one
//! more tool to compile and chooses the compiler's flags for a nightly Rust; with the flags below,
//! a stable Rust is enough.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, ensure};
use cargo_metadata::Message;
use clap::Args;
use fs_err as fs;
use xtask_play::{
    process::{capture, command, run_quietly},
    progress,
    workspace::Workspace,
};

use crate::sim::PROFILE;

/// Compiler flags that make `bolero` run its targets in libFuzzer, and that add the edge coverage counters which
/// libFuzzer reads.
const FLAGS: [&str; 8] = [
    "--cfg=fuzzing",
    "--cfg=fuzzing_libfuzzer",
    // libFuzzer can't tell the counters of several units of one crate apart.
    "-Ccodegen-units=1",
    "-Cpasses=sancov-module",
    "-Cllvm-args=-sanitizer-coverage-level=4",
    "-Cllvm-args=-sanitizer-coverage-inline-8bit-counters",
    "-Cllvm-args=-sanitizer-coverage-pc-table",
    "-Cllvm-args=-sanitizer-coverage-trace-compares",
];

/// The longest input in bytes, which is more than any target reads. Inputs are long from the start,
/// because a short one makes few events in a session.
const MAX_INPUT_BYTES: usize = 4_096;

/// An input that takes longer than this many seconds is reported like a crash.
const SLOW_SECONDS: u32 = 20;

/// How long to fuzz, and which targets.
#[derive(Args)]
pub(crate) struct Options {
    /// Minutes per target
    #[arg(long, default_value_t = 5)]
    minutes: u32,
    /// Seconds per target, in place of the minutes
    #[arg(long, conflicts_with = "minutes", value_parser = clap::value_parser!(u32).range(1..))]
    seconds: Option<u32>,
    /// Fuzz only this target
    target: Option<String>,
}

/// A fuzz target, which is a test of a program.
struct Target {
    program: PathBuf,
    /// The test's name with its module, such as `decoders::peer_message`.
    path: String,
    /// The last part of the path.
    name: String,
}

/// Fuzzes all targets, one after the other.
///
/// # Errors
/// A target can't be built or is unknown, or an input makes it fail; then the error contains the
/// output of libFuzzer, which names the file with the input.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    let folder = workspace.scratch().join("fuzz");
    let programs = progress::step("fuzz targets", |_| build(&workspace, &folder))?;
    let mut targets = Vec::new();
    for program in &programs {
        targets.extend(targets_of(program)?);
    }
    if let Some(only) = &options.target {
        let names = targets.iter().map(|target| target.name.clone()).collect::<Vec<_>>();
        targets.retain(|target| target.name == *only);
        ensure!(!targets.is_empty(), "there is no target {only}; there are {}", names.join(", "));
    }
    let seconds = options.seconds.unwrap_or(options.minutes.saturating_mul(60));
    for target in &targets {
        progress::step(&target.name, |step| {
            let corpus = folder.join("corpus").join(&target.name);
            let output = run_quietly(step, fuzzing(target, &corpus, seconds)?)?;
            let inputs = executed(&output).context("libFuzzer prints no statistics")?;
            let kept = fs::read_dir(&corpus)?.count();
            step.outcome(&format!("{inputs} inputs, {kept} kept"));
            Ok(())
        })?;
    }
    Ok(())
}

/// Builds the programs that contain the targets. Because of `--target`, build scripts and macros
/// are compiled without the flags.
fn build(workspace: &Workspace, folder: &Path) -> Result<Vec<PathBuf>> {
    let host = capture(command("rustc", "--print host-tuple"))?;
    let line = format!(
        "test --package fuzz --test * --no-run --quiet --message-format json --profile {PROFILE} \
         --target {host} --target-dir"
    );
    let mut cargo = workspace.cargo(&line);
    cargo.arg(folder).env("RUSTFLAGS", FLAGS.join(" "));
    let messages = capture(cargo)?;
    let mut programs = Vec::new();
    for message in Message::parse_stream(messages.as_bytes()) {
        if let Message::CompilerArtifact(artifact) = message? {
            programs.extend(artifact.executable.map(PathBuf::from));
        }
    }
    Ok(programs)
}

fn targets_of(program: &Path) -> Result<Vec<Target>> {
    let names = capture(command(program, "--list --format terse"))?;
    let target = |path: &str| Target {
        program: program.to_owned(),
        path: path.to_owned(),
        name: path.rsplit("::").next().unwrap_or(path).to_owned(),
    };
    Ok(names.lines().filter_map(|line| line.strip_suffix(": test")).map(target).collect())
}

/// The command that fuzzes `target`. It keeps useful inputs in `corpus`, and the input of a crash
/// beside that folder.
fn fuzzing(target: &Target, corpus: &Path, seconds: u32) -> Result<Command> {
    fs::create_dir_all(corpus)?;
    let arguments = format!(
        ". -artifact_prefix=../{}- -max_total_time={seconds} -max_len={MAX_INPUT_BYTES} \
         -len_control=0 -timeout={SLOW_SECONDS} -verbosity=0 -print_final_stats=1",
        target.name
    );
    let line = format!("--exact {} --nocapture --test-threads 1", target.path);
    let mut command = command(&target.program, &line);
    command.current_dir(corpus).env("BOLERO_LIBFUZZER_ARGS", arguments);
    Ok(command)
}

/// The number of inputs that libFuzzer tried, from its statistics.
fn executed(output: &str) -> Option<u64> {
    let count =
        output.lines().find_map(|line| line.strip_prefix("stat::number_of_executed_units:"));
    count?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_inputs_is_read_from_the_statistics() {
        let said = "Done 627794 runs in 11 second(s)\nstat::number_of_executed_units: 627794\n\
                    stat::average_exec_per_sec:     57072\n";
        assert_eq!(executed(said), Some(627_794));
        assert_eq!(executed("Done"), None);
    }
}
