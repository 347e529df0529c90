//! Runs other programs. [`run_quietly`] shows a program's last line of output beside the step that
//! runs it; [`run_openly`] lets the program write to our own output.
//!
//! Written by hand because `xshell` or `duct` would shorten the calls, but not the main part: to
//! show the last line of a running program's output, and all of it after a failure.

use std::{
    ffi::OsStr,
    io::{self, BufReader, Read, Seek},
    path::Path,
    process::{Command, Stdio},
};

use anyhow::{Context, Result, bail};

use crate::progress::Step;

/// Makes cargo draw its progress bar into a pipe too, without colours.
const CARGO_PROGRESS: [(&str, &str); 3] = [
    ("CARGO_TERM_PROGRESS_WHEN", "always"),
    ("CARGO_TERM_PROGRESS_WIDTH", "120"),
    ("CARGO_TERM_COLOR", "never"),
];

/// Runs `command` and returns all that it wrote to standard output and error, in the order written.
///
/// # Errors
/// The program can't be started, or it fails; then the error contains all that it wrote.
pub fn run_quietly(step: &Step, command: Command) -> Result<String> {
    run_with_progress(step, command, None)
}

/// Like [`run_quietly`] for a program whose standard output is not for people. Returns that output alone.
///
/// # Errors
/// The program can't be started, or it fails; then the error contains its standard error.
pub(crate) fn capture_with_progress(step: &Step, command: Command) -> Result<String> {
    let mut output = tempfile::tempfile()?;
    run_with_progress(step, command, Some(output.try_clone()?.into()))?;
    output.rewind()?;
    Ok(io::read_to_string(output)?)
}

/// Runs `command`, shows each line of its output beside the step, and returns that output. If `stdout` is given, the
/// standard output goes there instead, and only the standard error is shown and returned.
fn run_with_progress(step: &Step, mut command: Command, stdout: Option<Stdio>) -> Result<String> {
    let name = describe(&command);
    let (reader, writer) = io::pipe().context("can't create a pipe for a program's output")?;
    let stdout = stdout.unwrap_or(writer.try_clone()?.into());
    command.stdin(Stdio::null()).stdout(stdout).stderr(writer).envs(CARGO_PROGRESS);
    let mut child = command.spawn().with_context(|| format!("can't start `{name}`"))?;
    // `command` still holds the pipe's write ends. Close them, or the loop below would never reach the end of the
    // output.
    drop(command);

    let mut output = String::new();
    let mut line = Vec::new();
    // Cargo ends its progress bar with `\r`, so that ends a line too. The added `\n` flushes an unfinished last line.
    for byte in BufReader::new(reader).bytes().chain([Ok(b'\n')]) {
        match byte.context("can't read a program's output")? {
            b'\r' | b'\n' if line.is_empty() => {}
            b'\r' | b'\n' => {
                handle_line(step, &String::from_utf8_lossy(&line), &mut output);
                line.clear();
            }
            byte => line.push(byte),
        }
    }

    let status = child.wait().with_context(|| format!("can't wait for `{name}`"))?;
    if !status.success() {
        bail!("`{name}` failed ({status})\n{}", output.trim_end());
    }
    Ok(output)
}

/// Shows a line beside the step, and adds it to `output` unless it is cargo's progress bar.
fn handle_line(step: &Step, line: &str, output: &mut String) {
    // Cargo erases its bar with this sequence.
    let line = line.trim_start_matches("\x1b[K");
    if let Some(progress) = cargo_progress(line) {
        step.note(&progress);
        return;
    }

    // Do not show cargo's "Compiling …" lines. They would replace the progress message, which names the same crates and
    // also says how many are left.
    let announces_crate =
        ["Compiling ", "Checking "].iter().any(|verb| line.trim_start().starts_with(verb));
    if !announces_crate {
        step.note(line);
    }
    output.push_str(line);
    output.push('\n');
}

/// Puts cargo's progress bar, such as `Building [==>  ] 12/250: syn`, into words. Returns `None` for any other line.
/// Cargo counts a crate's build script as a crate too.
fn cargo_progress(line: &str) -> Option<String> {
    let (_bar, rest) = line.trim().strip_prefix("Building [")?.split_once("] ")?;
    let (done, rest) = rest.trim_start().split_once('/')?;
    let (all, names) = rest.split_once(':').unwrap_or((rest, ""));
    Some(format!("{done} of {all} crates are compiled; now{names}"))
}

/// Runs `command`, which writes to our own standard output and error.
///
/// # Errors
/// The program can't be started, or it fails.
pub fn run_openly(mut command: Command) -> Result<()> {
    let name = describe(&command);
    let status = command.stdin(Stdio::null()).status();
    let status = status.with_context(|| format!("can't start `{name}`"))?;
    if !status.success() {
        bail!("`{name}` failed ({status})");
    }
    Ok(())
}

/// Runs `command` in place of this process, so that signals reach it.
///
/// # Errors
/// The program can't be started.
pub fn hand_over(mut command: Command) -> Result<()> {
    cfg_select! {
        unix => Err(std::os::unix::process::CommandExt::exec(&mut command).into()),
        _ => std::process::exit(command.status()?.code().unwrap_or(1)),
    }
}

/// Runs `command` and returns its standard output alone.
///
/// # Errors
/// The program can't be started, or it fails; then the error contains its standard error.
pub fn capture(mut command: Command) -> Result<String> {
    let name = describe(&command);
    let output = command.stdin(Stdio::null()).output();
    let output = output.with_context(|| format!("can't start `{name}`"))?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        bail!("`{name}` failed ({})\n{}", output.status, message.trim_end());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// `program` with the arguments in `line`, which are separated by spaces.
pub fn command(program: impl AsRef<OsStr>, line: &str) -> Command {
    let mut command = Command::new(program);
    command.args(line.split_whitespace());
    command
}

/// Whether this process runs as the superuser of a Unix system.
pub fn is_root() -> bool {
    cfg_select! {
        unix => rustix::process::geteuid().is_root(),
        _ => false,
    }
}

/// The command as a person would type it.
fn describe(command: &Command) -> String {
    let program = Path::new(command.get_program());
    let program = program.file_name().unwrap_or(command.get_program());
    let words = std::iter::once(program).chain(command.get_args());
    words.map(OsStr::to_string_lossy).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;
    use crate::progress::step;

    fn shell(script: &str) -> Command {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        command
    }

    #[test]
    fn a_failure_carries_both_outputs_in_the_order_written() {
        let script = "echo one; echo two >&2; echo three; exit 3";
        let error = step("fail", |step| run_quietly(step, shell(script))).unwrap_err().to_string();
        assert!(error.contains("one\ntwo\nthree"), "{error}");
        assert!(error.contains("exit status: 3"), "{error}");
    }

    #[test]
    fn a_success_returns_the_output() {
        let script = "echo one; echo two >&2";
        let output = step("succeed", |step| run_quietly(step, shell(script))).unwrap();
        assert_eq!(output, "one\ntwo\n");
        assert_eq!(capture(shell(script)).unwrap(), "one\n");
        let output = step("succeed", |step| capture_with_progress(step, shell(script))).unwrap();
        assert_eq!(output, "one\n");
    }

    #[test]
    fn the_progress_of_cargo_is_shown_in_words_and_is_no_part_of_its_output() {
        let bar = "    Building [==>    ] 12/250: syn, libc(build)   ";
        let words = "12 of 250 crates are compiled; now syn, libc(build)";
        assert_eq!(cargo_progress(bar).unwrap(), words);
        let script = format!("printf '{bar}\\r\\033[Kerror: no\\n'");
        assert_eq!(step("build", |step| run_quietly(step, shell(&script))).unwrap(), "error: no\n");
    }

    #[test]
    fn a_missing_program_is_named() {
        let error = capture(Command::new("no-such-program-at-all")).unwrap_err().to_string();
        assert!(error.contains("no-such-program-at-all"), "{error}");
    }
}
