//! The package manager of Debian and its relatives.

use std::{
    process::Command,
    sync::atomic::{AtomicBool, Ordering},
};

use anyhow::Result;
use xtask_play::{
    process::{command, is_root, run_quietly},
    progress::Step,
};

/// Whether this process has fetched the lists of packages.
static IS_UPDATED: AtomicBool = AtomicBool::new(false);

/// `apt-get` with the arguments in `line`. As root, the first call fetches the lists of packages.
pub(super) fn apt_get(step: &Step, line: &str) -> Result<Command> {
    if is_root() && !IS_UPDATED.swap(true, Ordering::Relaxed) {
        run_quietly(step, command("apt-get", "update"))?;
    }
    let mut apt_get = command("apt-get", line);
    apt_get.env("DEBIAN_FRONTEND", "noninteractive");
    Ok(apt_get)
}
