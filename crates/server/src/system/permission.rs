//! The advice that follows "Permission denied".

use super::systemd;

/// Appends to an error message which user lacks the permission.
pub(crate) fn with_hint(message: String) -> String {
    if systemd::state_directory().is_some() {
        // The ids of a service are temporary, and may be mapped. `sandbox::explain` has better advice.
        return message;
    }
    let Some(user) = user() else { return message };
    format!(
        "{message}; this process runs as {user}, which needs access to that path, to the target of any link \
         in it, and to all folders above them"
    )
}

/// The ids of this process, as `chown` takes them. A container has no names for its users.
#[cfg(unix)]
pub(super) fn user() -> Option<String> {
    use rustix::process::{getegid, geteuid};
    Some(format!("user {} and group {}", geteuid().as_raw(), getegid().as_raw()))
}

#[cfg(not(unix))]
pub(super) fn user() -> Option<String> {
    std::env::var("USERNAME").ok().map(|name| format!("user {name}"))
}
