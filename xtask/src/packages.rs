//! Finds system programs on `PATH`, or installs them from Debian's packages.

use std::{
    env,
    path::PathBuf,
    sync::atomic::{AtomicBool, Ordering},
};

use anyhow::{Context, Result};
use fs_err as fs;
use which::which;

use crate::{
    process::{command, run_quietly},
    progress::{Skip, Step},
};

/// Whether this process has fetched the lists of packages.
static IS_UPDATED: AtomicBool = AtomicBool::new(false);

/// The program that an environment variable names, or else the first of these that is on `PATH`.
pub(crate) fn find(variable: &str, names: &[&str]) -> Option<PathBuf> {
    let on_path = || names.iter().find_map(|name| which(name).ok());
    env::var_os(variable).map(PathBuf::from).or_else(on_path)
}

/// Calls `find`, and if that finds nothing, installs Debian's `packages` and calls it again.
///
/// # Errors
/// A [`Skip`] with the `advice`, if this user or system can't install the packages; the installation fails.
pub(crate) fn find_or_install<T>(
    step: &Step,
    find: impl Fn() -> Option<T>,
    packages: &str,
    advice: &str,
) -> Result<T> {
    if let Some(found) = find() {
        return Ok(found);
    }
    if !is_root() || !fs::read_to_string("/etc/os-release").is_ok_and(|text| is_debian(&text)) {
        return Err(Skip(advice.to_owned()).into());
    }
    let install = format!("install --yes --no-install-recommends {packages}");
    let update = (!IS_UPDATED.swap(true, Ordering::Relaxed)).then_some("update");
    for line in update.into_iter().chain([install.as_str()]) {
        let mut apt_get = command("apt-get", line);
        apt_get.env("DEBIAN_FRONTEND", "noninteractive");
        run_quietly(step, apt_get).with_context(|| advice.to_owned())?;
    }
    find().with_context(|| advice.to_owned())
}

/// Whether `release`, the text of `/etc/os-release`, is Debian's own. Ubuntu's packages of both
/// browsers only point to snaps, which can't be installed in a container.
fn is_debian(release: &str) -> bool {
    release.lines().any(|line| matches!(line, "ID=debian" | "ID=\"debian\""))
}

#[cfg(unix)]
pub(crate) fn is_root() -> bool {
    rustix::process::geteuid().is_root()
}

#[cfg(not(unix))]
pub(crate) fn is_root() -> bool {
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_debian_itself_counts_as_debian() {
        assert!(is_debian("PRETTY_NAME=\"Debian\"\nID=debian\n"));
        assert!(!is_debian("ID=ubuntu\nID_LIKE=debian\n"));
    }
}
