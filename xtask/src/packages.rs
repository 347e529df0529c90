//! Finds system programs on `PATH`, or installs them from Debian's packages.

mod apt;
pub(crate) mod unpacked;

use std::{
    env,
    io::Read,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use fs_err as fs;
use which::which_all;

use crate::{
    process::{is_root, run_quietly},
    progress::{Skip, Step},
};

/// Longer than the scripts with which Ubuntu starts its snaps.
const SCRIPT_BYTES: u64 = 16_384;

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

/// Whether `program` is a snap, or a script that starts one. A snap has a temporary folder of its own, so it can't see
/// the files of a test, such as a browser's profile.
pub(crate) fn is_snap(program: &Path) -> bool {
    let mut start = String::new();
    let read =
        fs::File::open(program).and_then(|it| it.take(SCRIPT_BYTES).read_to_string(&mut start));
    read.is_ok() && ["/snap/bin/", "snap run "].iter().any(|words| start.contains(words))
        || fs::canonicalize(program).is_ok_and(|target| target.ends_with("snap"))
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

    #[cfg(unix)]
    #[test]
    fn a_snap_is_known_behind_a_link_and_behind_a_script() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name| folder.path().join(name);
        fs::write(path("snap"), b"\x7fELF\xff").unwrap();
        fs::os::unix::fs::symlink("snap", path("chromium")).unwrap();
        fs::write(path("firefox"), "#!/bin/sh\nexec /snap/bin/firefox\n").unwrap();
        fs::write(path("chrome"), "#!/bin/sh\nexec /opt/google/chrome/chrome\n").unwrap();
        let found = ["chromium", "firefox", "chrome"].map(|name| is_snap(&path(name)));
        assert_eq!(found, [true, true, false]);
    }

    #[test]
    fn only_debian_itself_counts_as_debian() {
        assert!(is_debian("PRETTY_NAME=\"Debian\"\nID=debian\n"));
        assert!(!is_debian("ID=ubuntu\nID_LIKE=debian\n"));
    }
}
