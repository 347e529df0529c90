//! A program that runs in the background of a check, with its output in a file.

use std::{
    fs::File,
    net::{Ipv4Addr, TcpListener, TcpStream},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use xtask_play::poll;

/// The longest wait is for the first build of `trunk serve` on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(1_800);

/// The program, which is killed when this is dropped.
pub(crate) struct Running {
    child: Child,
    log: PathBuf,
}

impl Running {
    /// Starts `command`. Its output is a file in `folder`.
    pub(crate) fn start(mut command: Command, folder: &Path) -> Result<Self> {
        let name = Path::new(command.get_program()).file_name().context("it has no name")?;
        let log = folder.join(name).with_extension("log");
        let output = File::create(&log)?;
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output);
        let child = command.spawn().with_context(|| format!("can't start {command:?}"))?;
        Ok(Self { child, log })
    }

    /// Waits for a line with `text`, and returns the rest of that line.
    pub(crate) fn wait_for_line(&mut self, text: &str) -> Result<String> {
        self.wait(|output| {
            let (_, rest) = output.split_once(text)?;
            Some(rest.split_once('\n')?.0.trim().to_owned())
        })
    }

    /// Waits until a program listens on this port.
    pub(crate) fn wait_for_port(&mut self, port: u16) -> Result<()> {
        self.wait(|_| is_open(port).then_some(()))
    }

    /// Waits until the program ends.
    ///
    /// # Errors
    /// It fails, or still runs after `timeout`. The error contains its output.
    pub(crate) fn wait_for_success(&mut self, timeout: Duration) -> Result<()> {
        let started = Instant::now();
        let status = poll::until(|| {
            let status = self.child.try_wait()?;
            Ok((status.is_some() || started.elapsed() > timeout).then_some(status))
        })?;
        let output = self.output()?;
        let status = status.with_context(|| format!("the program has not ended:\n{output}"))?;
        ensure!(status.success(), "the program failed ({status}):\n{output}");
        Ok(())
    }

    fn output(&self) -> Result<String> {
        Ok(String::from_utf8_lossy(&fs::read(&self.log)?).into_owned())
    }

    fn wait<T>(&mut self, find: impl Fn(&str) -> Option<T>) -> Result<T> {
        let started = Instant::now();
        poll::until(|| {
            let may_come = self.child.try_wait()?.is_none() && started.elapsed() < TIMEOUT;
            let output = self.output()?;
            let found = find(&output);
            ensure!(found.is_some() || may_come, "the program has not started:\n{output}");
            Ok(found)
        })
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // It fails only if the program has ended by itself.
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

/// Whether a program listens on a port of this machine.
pub(crate) fn is_open(port: u16) -> bool {
    TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok()
}

/// Waits until no program listens on a port any more.
pub(crate) fn wait_until_closed(port: u16, timeout: Duration) -> Result<()> {
    let started = Instant::now();
    poll::until(|| {
        ensure!(started.elapsed() < timeout, "a program still listens on port {port}");
        Ok((!is_open(port)).then_some(()))
    })
}

/// A port on which nobody listens.
pub(crate) fn free_port() -> Result<u16> {
    Ok(TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?.port())
}
