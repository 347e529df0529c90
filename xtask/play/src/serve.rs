//! Runs the server in the foreground of a command, until Ctrl-C.

use std::{
    io::{self, BufRead, BufReader, IsTerminal},
    path::Path,
    process::{Child, Command, Stdio},
    sync::{Arc, Mutex, MutexGuard},
};

use anstream::println;
use anyhow::{Context, Result, ensure};

/// Makes the server print its address as a QR code although its standard output is a pipe.
const QR_VARIABLE: &str = "SEESAW_QR";

/// A running server.
pub(crate) struct ServerProcess {
    child: Child,
    stopper: Stopper,
}

/// A shared handle that stops the xtask command, and the server that is running at that time.
#[derive(Clone)]
pub(crate) struct Stopper(Arc<Mutex<StopperState>>);

#[derive(Default)]
struct StopperState {
    /// The process id of the running server.
    server_pid: Option<u32>,
    is_stopped: bool,
}

/// The command that runs `server` for friends on the local network.
pub(crate) fn command(server: &Path) -> Command {
    let mut command = Command::new(server);
    command.arg("--lan").stdin(Stdio::null()).stdout(Stdio::piped());
    if io::stdout().is_terminal() {
        command.env(QR_VARIABLE, "true");
    }
    command
}

impl ServerProcess {
    /// Starts a [`command`].
    ///
    /// # Errors
    /// The server can't be started.
    pub(crate) fn start(mut command: Command, stopper: &Stopper) -> Result<Self> {
        let child = command.spawn().context("can't start the server")?;
        stopper.lock_state().server_pid = Some(child.id());
        // If Ctrl-C came before the process id was recorded, the handler could not end this server, so end it here.
        if stopper.is_stopped() {
            stopper.end_server();
        }
        Ok(Self { child, stopper: stopper.clone() })
    }

    /// Prints the server's output, and hands each line to `on_line`, until the server ends.
    ///
    /// # Errors
    /// The server fails.
    pub(crate) fn wait(mut self, mut on_line: impl FnMut(&str)) -> Result<()> {
        let output = self.child.stdout.take().expect("`command` pipes it");
        for line in BufReader::new(output).lines().map_while(Result::ok) {
            println!("{line}");
            on_line(&line);
        }

        // Clear the id first, because the system may reuse it once the process has been waited for.
        self.stopper.lock_state().server_pid = None;
        let status = self.child.wait()?;
        ensure!(
            status.success() || self.stopper.is_stopped(),
            "the server failed ({status}); its last messages are above"
        );
        Ok(())
    }
}

impl Stopper {
    /// Creates a stopper, and installs a signal handler that triggers it. A terminal's Ctrl-C reaches the server
    /// directly, but a signal sent only to this process must be forwarded.
    pub(crate) fn on_ctrl_c() -> Result<Self> {
        let stopper = Self(Arc::default());
        let at_signal = stopper.clone();
        ctrlc::set_handler(move || at_signal.stop()).context("can't handle Ctrl-C")?;
        Ok(stopper)
    }

    /// Marks the command as stopped, and ends its server.
    pub(crate) fn stop(&self) {
        self.lock_state().is_stopped = true;
        self.end_server();
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.lock_state().is_stopped
    }

    /// Asks the server to exit, without marking the command as stopped. It closes its connections within a second.
    pub(crate) fn end_server(&self) {
        if let Some(pid) = self.lock_state().server_pid {
            terminate(pid);
        }
    }

    fn lock_state(&self) -> MutexGuard<'_, StopperState> {
        self.0.lock().expect("nothing panics while it holds the lock")
    }
}

/// Sends SIGTERM. The error is ignored, because it only means that the process has already ended.
#[cfg(unix)]
pub(crate) fn terminate(pid: u32) {
    use rustix::process::{Pid, Signal, kill_process};
    if let Some(pid) = i32::try_from(pid).ok().and_then(Pid::from_raw) {
        let _ended = kill_process(pid, Signal::TERM);
    }
}

#[cfg(not(unix))]
pub(crate) fn terminate(pid: u32) {
    let _ended = crate::process::command("taskkill", &format!("/f /pid {pid}")).output();
}
