//! Finds out whether the addresses that this process sees are only those of a container.

use std::{env, fs, process};

/// Whether this process runs in a container that does not share the network of its host.
pub(crate) fn has_own_network() -> bool {
    // Podman, LXC and our images set this variable. With `docker run --init`, the server is not the first process.
    let is_contained = process::id() == 1 || env::var_os("container").is_some();
    let mut interfaces = fs::read_dir("/sys/class/net").into_iter().flatten().flatten();
    is_contained && !interfaces.any(|interface| interface.path().join("device").exists())
}
