//! A program that a story needs, in a process group of its own with everything that it starts. The
//! group ends when its [`Process`] is dropped, and also if the test itself is killed.

use std::{
    ffi::OsStr,
    fs::{self, File},
    io::ErrorKind,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::Mutex,
};

use anyhow::{Context, Result, bail, ensure};

use crate::wait::{Poll, until};

/// A shell script that runs the program, and kills the whole group when the program ends or when
/// the shell's standard input is closed, which happens if the test is killed.
const SUPERVISOR: &str = r#"{ "$@"; kill -KILL 0; } & read -r _; kill -KILL 0"#;

/// A running program.
#[derive(Debug)]
pub(crate) struct Process {
    name: String,
    /// The shell that leads the group.
    supervisor: Mutex<Child>,
    log: PathBuf,
}

impl Process {
    /// Starts `program`; its temporary files and its output as a log go into `folder`.
    pub(crate) fn start(
        program: impl AsRef<OsStr>,
        arguments: impl IntoIterator<Item = impl AsRef<OsStr>>,
        folder: &Path,
    ) -> Result<Self> {
        fs::create_dir_all(folder).with_context(|| format!("can't create {}", folder.display()))?;
        let log = folder.join("log");
        let output =
            File::create(&log).with_context(|| format!("can't write {}", log.display()))?;
        let mut command = Command::new("sh");
        command.args(["-c", SUPERVISOR, "supervisor"]).arg(&program).args(arguments);
        // Temporary files and settings stay in the folder of the test. Also, Firefox refuses to run
        // as root in the home directory of another user.
        command.env("TMPDIR", folder).env("HOME", folder);
        command.stdin(Stdio::piped()).stdout(output.try_clone()?).stderr(output);
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let supervisor = Mutex::new(command.spawn().context("can't start a shell")?);
        Ok(Self { name: program.as_ref().display().to_string(), supervisor, log })
    }

    /// Waits for the line of its output for which `parse` returns a value.
    ///
    /// # Errors
    /// If the program ends before it prints such a line. The error quotes its output.
    pub(crate) async fn wait_for_line<T>(&self, parse: impl Fn(&str) -> Option<T>) -> Result<T> {
        let name = &self.name;
        until(format!("{name} to start"), async || {
            let ended = self.supervisor().try_wait()?.is_some();
            let output = self.log()?;
            if let Some(value) = output.lines().find_map(&parse) {
                return Ok(Poll::Ready(value));
            }
            if ended {
                bail!("{name} ended by itself, with the output:\n{output}");
            }
            Ok(Poll::Pending(output))
        })
        .await
    }

    /// The id of the group of the program and everything that it started.
    pub(crate) fn group(&self) -> u32 {
        self.supervisor().id()
    }

    /// Its output so far.
    pub(crate) fn log(&self) -> Result<String> {
        match fs::read(&self.log) {
            Ok(bytes) => Ok(String::from_utf8_lossy(&bytes).into_owned()),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(String::new()),
            Err(error) => Err(error).with_context(|| format!("can't read {}", self.log.display())),
        }
    }

    /// Kills the program and everything that it started, without a clean shutdown.
    pub(crate) fn kill(&self) -> Result<()> {
        let mut supervisor = self.supervisor();
        // After a successful wait its id may belong to another process.
        if supervisor.try_wait()?.is_none() {
            signal(&supervisor, "KILL")?;
            supervisor.wait()?;
        }
        Ok(())
    }

    /// Suspends the program and everything that it started.
    pub(crate) fn suspend(&self) -> Result<()> {
        signal(&self.supervisor(), "STOP")
    }

    /// Resumes the program after [`suspend`](Self::suspend).
    pub(crate) fn resume(&self) -> Result<()> {
        signal(&self.supervisor(), "CONT")
    }

    fn supervisor(&self) -> std::sync::MutexGuard<'_, Child> {
        self.supervisor.lock().expect("nothing panics while it holds the child")
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if let Err(error) = self.kill() {
            eprintln!("can't kill {}: {error:#}", self.name);
        }
    }
}

/// Sends a signal to the group that a process leads.
fn signal(leader: &Child, signal: &str) -> Result<()> {
    let kill = format!("kill -{signal} -{}", leader.id());
    let status = Command::new("sh").args(["-c", &kill]).status()?;
    ensure!(status.success(), "`{kill}` failed");
    Ok(())
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    fn shell(script: &str, folder: &Path) -> Process {
        Process::start("sh", ["-c", script], folder).expect("there is a shell")
    }

    #[tokio::test]
    async fn output_is_parsed_and_children_end_with_the_process() {
        let folder = tempfile::tempdir().unwrap();
        let process = shell("sleep 1000 & echo child $!; wait", folder.path());
        let child: i32 = process
            .wait_for_line(|line| line.strip_prefix("child ").and_then(|pid| pid.parse().ok()))
            .await
            .unwrap();
        let child = rustix::process::Pid::from_raw(child).unwrap();
        assert!(rustix::process::test_kill_process(child).is_ok());
        process.kill().unwrap();
        until("the child's end", async || {
            // Until its new parent waits for it, the child is a zombie.
            let dead = rustix::process::test_kill_process(child).is_err() || is_zombie(child);
            Ok(Poll::ready_if(dead, "alive"))
        })
        .await
        .unwrap();
    }

    #[tokio::test]
    async fn the_output_of_a_program_that_ends_by_itself_is_quoted() {
        let folder = tempfile::tempdir().unwrap();
        let process = shell("echo no such option; exit 2", folder.path());
        let error = process.wait_for_line(|_| None::<()>).await.unwrap_err();
        assert!(error.to_string().contains("ended by itself"), "{error}");
        assert!(error.to_string().contains("no such option"), "{error}");
    }

    fn is_zombie(pid: rustix::process::Pid) -> bool {
        let status = fs::read_to_string(format!("/proc/{}/stat", pid.as_raw_nonzero()));
        status.is_ok_and(|status| status.contains(") Z "))
    }
}
