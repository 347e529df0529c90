//! Finds system programs on `PATH`, or installs them from Debian's packages.

mod apt;
pub(crate) mod unpacked;

use std::{env, path::PathBuf};

use anyhow::{Context, Result};
use fs_err as fs;
use which::which_all;
use xtask_play::{
    process::{is_root, run_quietly},
    progress::{Skip, Step},
    snap::is_snap,
};

/// The program that an environment variable names, or else the first of these that is on `PATH`.
pub(crate) fn find(variable: &str, names: &[&str]) -> Option<PathBuf> {
    find_all(variable, names).into_iter().next()
}

/// The program that an environment variable names, or else all of these that are on `PATH`, but for snaps.
pub(crate) fn find_all(variable: &str, names: &[&str]) -> Vec<PathBuf> {
    if let Some(named) = env::var_os(variable).filter(|named| !named.is_empty()) {
        return vec![named.into()];
    }
    let on_path = names.iter().filter_map(|name| which_all(name).ok()).flatten();
    on_path.filter(|program| !is_snap(program)).collect()
}

/// Calls `find`, and if that finds nothing, installs Debian's `packages` and calls it again. Packages with a
/// service are [`unpacked`] instead.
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
    step.begin(&format!("installing Debian's packages {packages}"));
    let installed = apt::apt_get(step, &install).and_then(|install| run_quietly(step, install));
    installed.with_context(|| advice.to_owned())?;
    find().with_context(|| advice.to_owned())
}

/// Whether `release`, the text of `/etc/os-release`, is Debian's own. Ubuntu's packages of both
/// browsers only point to snaps, which can't be installed in a container.
fn is_debian(release: &str) -> bool {
    release.lines().any(|line| matches!(line, "ID=debian" | "ID=\"debian\""))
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
