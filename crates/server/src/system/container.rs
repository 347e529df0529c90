//! Finds out whether the addresses that this process sees are only those of a container, and whether a file
//! outlasts the container.

use std::path::{self, Path};
use std::{env, fs, process};

use super::sandbox::resolve;

/// Whether this process runs in a container that does not share the network of its host.
pub(crate) fn has_own_network() -> bool {
    // Podman, LXC and our images set this variable. With `docker run --init`, the server is not the first process.
    let is_contained = process::id() == 1 || env::var_os("container").is_some();
    let mut interfaces = fs::read_dir("/sys/class/net").into_iter().flatten().flatten();
    is_contained && !interfaces.any(|interface| interface.path().join("device").exists())
}

/// Fails with the remedy if `store` is in `folder`, and no volume is mounted at that folder or within it.
pub(crate) fn check_mounted(store: &Path, folder: &Path) -> Result<(), String> {
    // Without these facts, nothing is known against the store.
    let Ok(mounts) = fs::read_to_string("/proc/self/mountinfo") else { return Ok(()) };
    let Ok(absolute) = path::absolute(store) else { return Ok(()) };
    if !lacks_volume(&resolve(&absolute), folder, &mounts) {
        return Ok(());
    }
    Err(format!(
        "{store} would be deleted with this container, because no volume is mounted at {folder}; add `--volume \
         seesaw:{folder}` to `docker run`, or attach a disk at {folder} in the settings of your hosting platform",
        store = store.display(),
        folder = folder.display()
    ))
}

/// `mounts` has the format of proc_pid_mountinfo(5).
fn lacks_volume(store: &Path, folder: &Path, mounts: &str) -> bool {
    let points = mounts.lines().filter_map(|line| line.split(' ').nth(4));
    let mut points = points.map(|point| point.replace("\\040", " "));
    store.starts_with(folder)
        && !points.any(|point| Path::new(&point).starts_with(folder) && store.starts_with(&point))
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_store_lacks_a_volume_only_in_the_folder_and_outside_all_of_its_mounts() {
        for (store, point, expected) in [
            ("/data/counter", "/etc/hosts", true),
            ("/data/counter", "/database", true),
            ("/data/counter", "/data/keys", true),
            ("/data/counter", "/data", false),
            ("/data", "/data", false),
            ("/data/my counts/counter", r"/data/my\040counts", false),
            ("/counts/counter", "/etc/hosts", false),
        ] {
            let mounts = format!(
                "1 0 0:1 / / rw - overlay overlay rw\n2 1 8:1 /v {point} rw - ext4 /dev/sda1 rw\n"
            );
            let lacks = lacks_volume(store.as_ref(), "/data".as_ref(), &mounts);
            assert_eq!(lacks, expected, "{store} with {point}");
        }
    }
}
