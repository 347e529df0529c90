//! The operating system's limit of open files, which bounds how many connections are open at once.

/// Files that are not connections: the listener, the runtime's own, logs, and the app's files that
/// are being read.
const RESERVED: u64 = 100;

/// The number of connections where no limit is known.
const UNKNOWN: u64 = 10_000;

/// Raises the process's soft limit of open files to the hard limit, and returns the resulting limit; `None` where the
/// operating system has none.
pub fn raise_file_limit() -> Option<u64> {
    #[cfg(unix)]
    {
        use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
        let limit = getrlimit(Resource::Nofile);
        // This fails where a sandbox forbids it; then the limit stays.
        let _ = setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit });
    }
    file_limit()
}

#[cfg(unix)]
fn file_limit() -> Option<u64> {
    rustix::process::getrlimit(rustix::process::Resource::Nofile).current
}

#[cfg(not(unix))]
fn file_limit() -> Option<u64> {
    None
}

/// How many connections the limit allows.
pub(crate) fn max_connections() -> usize {
    let limit = file_limit().unwrap_or(UNKNOWN);
    usize::try_from(limit.saturating_sub(RESERVED).max(1)).unwrap_or(usize::MAX)
}
