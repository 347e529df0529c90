//! What the environment says about systemd.

use std::env;
use std::path::PathBuf;
use std::sync::LazyLock;

use tracing::Level;

/// The unit's `StateDirectory=`, or `None` if this process is not a service that has one. `INVOCATION_ID` alone would
/// not identify a service, because the terminals of a desktop inherit it.
pub(crate) fn state_directory() -> Option<PathBuf> {
    env::var_os("INVOCATION_ID")?;
    env::split_paths(&env::var_os("STATE_DIRECTORY")?).next()
}

/// Whether standard error goes to the journal.
pub(crate) fn logs_to_journal() -> bool {
    // The variable is inherited even if standard error has been redirected since.
    static IS_JOURNAL: LazyLock<bool> = LazyLock::new(|| {
        env::var("JOURNAL_STREAM").is_ok_and(|stream| Some(stream) == identity_of_stderr())
    });
    *IS_JOURNAL
}

/// If standard error goes to the journal, prefixes each line with its priority, as sd-daemon(3) describes.
pub(crate) fn with_priority(level: Level, text: String) -> String {
    if !logs_to_journal() {
        return text;
    }
    let priority = match level {
        Level::ERROR => "<3>",
        Level::WARN => "<4>",
        Level::INFO => "<6>",
        _ => "<7>",
    };
    text.split_inclusive('\n').flat_map(|line| [priority, line]).collect()
}

#[cfg(unix)]
fn identity_of_stderr() -> Option<String> {
    let stream = rustix::fs::fstat(std::io::stderr()).ok()?;
    Some(format!("{}:{}", stream.st_dev, stream.st_ino))
}

#[cfg(not(unix))]
fn identity_of_stderr() -> Option<String> {
    None
}
