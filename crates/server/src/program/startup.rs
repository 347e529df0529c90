//! Tells systemd how the start went, and slows down the retries of a start that keeps failing. All this applies only to
//! a service that systemd has given a notification socket.
//!
//! The unit can't slow down the retries itself. `RestartSteps=` needs systemd 254, and would also delay the restart
//! after a crash. So failed starts are counted in the unit's `RuntimeDirectory=`, and each waits before it exits.
//! Waiting before the next attempt instead would run that attempt with the variables from before the pause.

use std::error::Error;
use std::iter::successors;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use std::{env, fs, io, thread};

use tracing::warn;

use crate::logs;
use crate::service::StartError;

/// The exit status that the unit does not retry. It is clap's status for a wrong option.
pub(crate) const WRONG_OPTION: u8 = 2;

/// The pause after a failed start, in seconds, by the number of failures in a row before it. The last entry repeats.
const PAUSES_S: [u64; 5] = [0, 2, 5, 15, 30];

/// One attempt to start the service.
pub(crate) struct Startup {
    earlier_failures: usize,
}

impl Startup {
    /// Returns `None` if systemd expects no notification.
    pub(crate) fn begin() -> Option<Self> {
        env::var_os("NOTIFY_SOCKET")?;
        // The unit's timeout may be too short for a large store. `report_ready` logs a broken socket.
        let _ = notify(&format!("EXTEND_TIMEOUT_USEC={}", Duration::from_hours(1).as_micros()));
        Some(Self { earlier_failures: take_failures().unwrap_or(0) })
    }

    /// Shows `message` in `systemctl status`, and waits if earlier starts have failed too. Returns the exit status that
    /// tells systemd whether to retry.
    pub(crate) fn fail(self, error: &(dyn Error + 'static), message: &str) -> ExitCode {
        // The message is also in the log, so a notification that fails loses nothing.
        let cause = summary(message);
        let _ = notify(&format!("STATUS=Failed to start: {cause}"));
        if is_wrong_option(error) {
            return WRONG_OPTION.into();
        }
        let pause_s = PAUSES_S[self.earlier_failures.min(PAUSES_S.len() - 1)];
        if pause_s > 0 {
            let _ =
                notify(&format!("STATUS=Failed to start, waiting {pause_s} s to retry: {cause}"));
            #[expect(clippy::disallowed_methods, reason = "the pause limits the rate of retries")]
            thread::sleep(Duration::from_secs(pause_s));
        }
        if let Some(file) = failures_file()
            && let Err(error) =
                fs::write(&file, self.earlier_failures.saturating_add(1).to_string())
        {
            logs::print(&format!("can't count the failed start in {}: {error}", file.display()));
        }
        ExitCode::FAILURE
    }
}

/// Tells systemd that the server listens.
pub(crate) fn report_ready() {
    if let Err(error) = notify("READY=1\nSTATUS=") {
        warn!(%error, "can't tell systemd that the server runs; the unit's `RestrictAddressFamilies=` needs AF_UNIX");
    }
}

/// The first paragraph of a message, in the single line that a status may have.
fn summary(message: &str) -> String {
    let lines = message.trim_start_matches("error: ").lines().map(str::trim);
    Vec::from_iter(lines.take_while(|line| !line.is_empty())).join(" ")
}

/// Whether only a change of the options can help. An option's file or host name may just not be available yet.
fn is_wrong_option(error: &(dyn Error + 'static)) -> bool {
    if error.is::<clap::Error>() {
        let mut causes = successors(error.source(), |cause| (*cause).source());
        return !causes.any(<dyn Error>::is::<io::Error>);
    }
    matches!(error.downcast_ref(), Some(StartError::NoRelay))
}

/// Reads the count and removes it. So the count begins anew after a successful start, or after `systemctl restart` has
/// interrupted a pause.
fn take_failures() -> Option<usize> {
    let file = failures_file()?;
    let count = fs::read_to_string(&file).ok()?;
    fs::remove_file(file).ok()?;
    count.parse().ok()
}

fn failures_file() -> Option<PathBuf> {
    let folder = env::split_paths(&env::var_os("RUNTIME_DIRECTORY")?).next()?;
    Some(folder.join("failed-starts"))
}

/// Sends assignments of sd_notify(3). Does nothing if there is no notification socket.
#[cfg(target_os = "linux")]
fn notify(state: &str) -> io::Result<()> {
    sd_notify::notify(&[sd_notify::NotifyState::Custom(state)])
}

#[cfg(not(target_os = "linux"))]
fn notify(_: &str) -> io::Result<()> {
    Ok(())
}
