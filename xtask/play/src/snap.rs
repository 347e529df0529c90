//! Recognises programs that are installed as snaps.

use std::{io::Read, path::Path};

use fs_err as fs;

/// Longer than the scripts with which Ubuntu starts its snaps.
const MAX_SCRIPT_BYTES: u64 = 16_384;

/// Whether `program` is a snap, or a script that starts one. A snap has a temporary folder of its own, so it can't see
/// the files of a test, such as a browser's profile.
pub fn is_snap(program: &Path) -> bool {
    let mut start = String::new();
    let read = fs::File::open(program)
        .and_then(|file| file.take(MAX_SCRIPT_BYTES).read_to_string(&mut start));
    let is_launcher_script =
        read.is_ok() && ["/snap/bin/", "snap run "].iter().any(|words| start.contains(words));
    // A snap's command is a symbolic link to the program `snap`.
    is_launcher_script || fs::canonicalize(program).is_ok_and(|target| target.ends_with("snap"))
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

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
}
