//! A program that runs beside a check, with its output in a file.

use std::{
    ffi::OsStr,
    fs,
    path::Path,
    process::{Child, Command, Stdio},
    sync::{Mutex, MutexGuard},
    thread,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use tempfile::NamedTempFile;

use crate::is_open;

/// A shell script that runs the program, and kills the whole group when the program ends or when
/// the shell's standard input is closed, which happens if the test is killed.
const SUPERVISOR: &str = r#"{ "$@"; kill -KILL 0; } & read -r _; kill -KILL 0"#;

/// Programs start within a second. The rest is for a busy machine.
const TIMEOUT: Duration = Duration::from_secs(90);

/// A running program, which is killed when this is dropped. A wait for the program blocks the thread, and fails if the
/// program ends first. The error then quotes the program's output.
#[derive(Debug)]
pub struct Process {
    name: String,
    child: Mutex<Child>,
    leads_group: bool,
    log: NamedTempFile,
    timeout: Duration,
}

impl Process {
    /// Starts a program.
    pub fn start(command: &mut Command) -> Result<Self> {
        let log = NamedTempFile::new()?;
        Self::spawn(command.stdin(Stdio::null()).stderr(log.as_file().try_clone()?), log)
    }

    /// Starts a program that shares our standard error, so that a person sees its warnings.
    pub fn start_openly(command: &mut Command) -> Result<Self> {
        Self::spawn(command.stdin(Stdio::null()), NamedTempFile::new()?)
    }

    /// Starts `program` in a process group with everything that it starts, and with its temporary files in `folder`.
    /// Signals reach the whole group, and the group also ends if the test is killed. This needs Unix.
    pub fn start_group(
        program: impl AsRef<OsStr>,
        arguments: impl IntoIterator<Item = impl AsRef<OsStr>>,
        folder: &Path,
    ) -> Result<Self> {
        fs::create_dir_all(folder).with_context(|| format!("can't create {}", folder.display()))?;
        let mut command = Command::new("sh");
        let log = NamedTempFile::new_in(folder)?;
        command.args(["-c", SUPERVISOR, "supervisor"]).arg(&program).args(arguments);
        // Firefox refuses to run as root in the home directory of another user.
        command.env("TMPDIR", folder).env("HOME", folder);
        command.stdin(Stdio::piped()).stderr(log.as_file().try_clone()?);
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut process = Self::spawn(&mut command, log)?;
        process.name = program.as_ref().display().to_string();
        process.leads_group = true;
        Ok(process)
    }

    fn spawn(command: &mut Command, log: NamedTempFile) -> Result<Self> {
        let name = command.get_program().display().to_string();
        let child = command.stdout(log.as_file().try_clone()?).spawn();
        let child = Mutex::new(child.with_context(|| format!("can't start {name}"))?);
        Ok(Self { name, child, leads_group: false, log, timeout: TIMEOUT })
    }

    /// Sets the time limit of each wait.
    #[must_use]
    pub fn with_timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// Waits for a line with `text`, and returns the rest of that line.
    pub fn wait_for_line(&self, text: &str) -> Result<String> {
        self.wait(|| self.line_after(text))
    }

    /// Looks once for a line with `text`, for a caller that must not block.
    pub fn line_after(&self, text: &str) -> Result<Option<String>> {
        self.find(|log| Some(log.split_once(text)?.1.split_once('\n')?.0.trim().to_owned()))
    }

    /// Waits until a program listens on this port.
    pub fn wait_for_port(&self, port: u16) -> Result<()> {
        self.wait(|| self.find(|_| is_open(port).then_some(())))
    }

    /// Waits until the program has ended without an error.
    pub fn wait_for_success(&self) -> Result<()> {
        let status = self.wait(|| Ok(self.child().try_wait()?))?;
        ensure!(status.success(), "{} failed ({status}):\n{}", self.name, self.log()?);
        Ok(())
    }

    fn wait<T>(&self, poll: impl FnMut() -> Result<Option<T>>) -> Result<T> {
        let found = wait_until(self.timeout, poll)?;
        let log = self.log()?;
        found.with_context(|| format!("waited {:?} for {}:\n{log}", self.timeout, self.name))
    }

    /// Looks once for a value in the output. Finding none is an error if the program has ended.
    fn find<T>(&self, parse: impl Fn(&str) -> Option<T>) -> Result<Option<T>> {
        let runs = self.child().try_wait()?.is_none();
        let log = self.log()?;
        let found = parse(&log);
        ensure!(runs || found.is_some(), "{} ended by itself, with the output:\n{log}", self.name);
        Ok(found)
    }

    /// The id of the process, or of its group.
    pub fn id(&self) -> u32 {
        self.child().id()
    }

    /// The output so far.
    pub fn log(&self) -> Result<String> {
        Ok(String::from_utf8_lossy(&fs::read(&self.log)?).into_owned())
    }

    /// Kills the program, without a clean shutdown.
    pub fn kill(&self) -> Result<()> {
        // After a successful wait its id may belong to another process.
        if self.leads_group && self.child().try_wait()?.is_none() {
            self.signal("KILL")?;
        }
        self.child().kill()?;
        Ok(self.child().wait().map(drop)?)
    }

    /// Sends a signal of Unix, such as `STOP` or `CONT`.
    pub fn signal(&self, name: &str) -> Result<()> {
        let kill = format!("kill -{name} {}{}", if self.leads_group { "-" } else { "" }, self.id());
        ensure!(Command::new("sh").args(["-c", &kill]).status()?.success(), "`{kill}` failed");
        Ok(())
    }

    fn child(&self) -> MutexGuard<'_, Child> {
        self.child.lock().expect("nothing panics while it holds the child")
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if let Err(error) = self.kill() {
            eprintln!("can't kill {}: {error:#}", self.name);
        }
    }
}

/// Calls `poll` until it has a value, or the time is up. The pauses add at most 2 % to a wait, which may be measured.
#[expect(clippy::disallowed_methods, reason = "the pause between two looks at a condition")]
pub fn wait_until<T>(
    timeout: Duration,
    mut poll: impl FnMut() -> Result<Option<T>>,
) -> Result<Option<T>> {
    let started = Instant::now();
    loop {
        match poll()? {
            None if started.elapsed() < timeout => thread::sleep(started.elapsed() / 50),
            found => return Ok(found),
        }
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    #[test]
    fn output_is_parsed_and_children_end_with_their_group() {
        let folder = tempfile::tempdir().unwrap();
        let script = "sleep 1000 & echo child $!; wait";
        let process = Process::start_group("sh", ["-c", script], folder.path()).unwrap();
        let child = process.wait_for_line("child").unwrap();
        // Until its new parent waits for it, the child is a zombie.
        let probe = format!("kill -0 {child} && ! grep -q ') Z ' /proc/{child}/stat");
        let runs = || Command::new("sh").args(["-c", &probe]).output().unwrap().status.success();
        assert!(runs());
        drop(process);
        assert!(wait_until(TIMEOUT, || Ok((!runs()).then_some(()))).unwrap().is_some());
    }

    #[test]
    fn the_output_of_a_program_that_ends_by_itself_is_quoted() {
        let process =
            Process::start(Command::new("sh").args(["-c", "echo no >&2; exit 2"])).unwrap();
        let error = process.wait_for_line("ready").unwrap_err().to_string();
        assert_eq!(error, "sh ended by itself, with the output:\nno\n");
        assert!(process.wait_for_success().is_err());
    }
}
