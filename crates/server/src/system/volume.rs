//! Finds out whether what a process stores in one of our images outlasts the container.

use std::fs;
use std::path::{self, Path, PathBuf};

use clap::Args;

use super::permission;
use super::whole_file::target;

/// The option by which our images name their folder for stores.
#[derive(Args, Clone, Debug)]
pub(crate) struct VolumeOption {
    /// A folder that lasts only if a volume is mounted there; our images name their `/data`
    #[arg(long, value_name = "DIR", env = "SEESAW_VOLUME", hide = true)]
    volume: Option<PathBuf>,
}

/// What the program keeps at a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stored {
    /// A store, which has further files beside it.
    File,
    Folder,
    /// The file of a node whose rooms are in JetStream. It matters only if it exists, and then gets a note beside it.
    MovedFile,
}

/// What happens to a path when its container is replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    /// Nothing is known against the path.
    Lasts,
    NoVolume,
    /// The file is a mount of its own, and its folder has no volume.
    OnlyFile,
    /// The path is on a mount of this kind, which somebody has chosen although it does not last.
    Temporary(&'static str),
}

impl VolumeOption {
    /// Fails with the remedy if the container would lose what is stored at `path`. Returns a warning if the operator
    /// has chosen a mount that does not last.
    pub(crate) fn check(&self, path: &Path, stored: Stored) -> Result<Option<String>, String> {
        let Some(folder) = &self.volume else { return Ok(None) };
        // Without these facts, nothing is known against the store.
        let Ok(mounts) = fs::read_to_string("/proc/self/mountinfo") else { return Ok(None) };
        let Ok(absolute) = path::absolute(path) else { return Ok(None) };
        let fate = fate(&target(&absolute), stored, folder, &mounts);

        let path = path.display();
        let folder = folder.display();
        let user = permission::user().unwrap_or_else(|| "this user".to_owned());
        match fate {
            Fate::Lasts => Ok(None),
            Fate::NoVolume => Err(format!(
                "{path} would be deleted with this container, because no volume is mounted at {folder}; add `--volume \
                 seesaw:{folder}` to `docker run`, or attach a disk at {folder} in the settings of your hosting \
                 platform, and let {user} write to that disk"
            )),
            Fate::OnlyFile => Err(format!(
                "only the file {path} is mounted, so the files that the store needs beside it would be deleted with \
                 this container; mount the folder that contains the file instead, and let {user} write to that folder"
            )),
            Fate::Temporary(kind) => Ok(Some(format!(
                "{path} is on {kind}, which does not last; to keep the data, mount a volume or a disk there"
            ))),
        }
    }
}

/// `folder` is the image's folder for stores, and `mounts` has the format of proc_pid_mountinfo(5).
fn fate(path: &Path, stored: Stored, folder: &Path, mounts: &str) -> Fate {
    let mounts: Vec<_> = mounts.lines().filter_map(Mount::parse).collect();
    // Of several mounts at one point, the last one is visible.
    let mount_of = |path: &Path| {
        let above = mounts.iter().filter(|mount| path.starts_with(&mount.point));
        above.max_by_key(|mount| mount.point.components().count())
    };
    let home = if stored == Stored::Folder { path } else { path.parent().unwrap_or(path) };
    let mount = mount_of(home);
    let has_volume = mount.is_some_and(|mount| mount.point.starts_with(folder));
    if home.starts_with(folder) && !has_volume {
        if mount_of(path).is_some_and(|mount| mount.point == path) {
            return Fate::OnlyFile;
        }
        return if stored == Stored::MovedFile { Fate::Lasts } else { Fate::NoVolume };
    }
    match mount.and_then(Mount::temporary_kind) {
        Some(kind) if stored != Stored::MovedFile => Fate::Temporary(kind),
        _ => Fate::Lasts,
    }
}

struct Mount<'a> {
    /// The folder within its file system that is mounted.
    root: &'a str,
    point: PathBuf,
    file_system: &'a str,
}

impl<'a> Mount<'a> {
    fn parse(line: &'a str) -> Option<Self> {
        let mut fields = line.split(' ').skip(3);
        let root = fields.next()?;
        let point = fields.next()?.replace("\\040", " ").into();
        let file_system = fields.skip_while(|field| *field != "-").nth(1)?;
        Some(Self { root, point, file_system })
    }

    fn temporary_kind(&self) -> Option<&'static str> {
        if self.root.contains("/kubernetes.io~empty-dir/") {
            Some("a Kubernetes `emptyDir`")
        } else if matches!(self.file_system, "tmpfs" | "ramfs") {
            Some("a file system in memory")
        } else {
            None
        }
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    /// The fate of `path` in a container with one further mount.
    fn fate_with(path: &str, stored: Stored, [root, point, file_system]: [&str; 3]) -> Fate {
        let mounts = format!(
            "1 0 0:1 / / rw - overlay overlay rw\n2 1 8:1 {root} {point} rw shared:1 - {file_system} /dev/sda1 rw\n"
        );
        fate(path.as_ref(), stored, "/data".as_ref(), &mounts)
    }

    #[test]
    fn a_store_in_the_folder_needs_a_mount_around_its_own_folder() {
        for (path, stored, point, expected) in [
            ("/data/counter", Stored::File, "/etc/hosts", Fate::NoVolume),
            ("/data/counter", Stored::File, "/database", Fate::NoVolume),
            ("/data/counter", Stored::File, "/data/keys", Fate::NoVolume),
            ("/data/counter", Stored::File, "/data/counter", Fate::OnlyFile),
            ("/data/counter", Stored::File, "/data", Fate::Lasts),
            ("/data/my counts/counter", Stored::File, r"/data/my\040counts", Fate::Lasts),
            ("/counts/counter", Stored::File, "/etc/hosts", Fate::Lasts),
            ("/data", Stored::Folder, "/etc/hosts", Fate::NoVolume),
            ("/data", Stored::Folder, "/data", Fate::Lasts),
            ("/data/state", Stored::Folder, "/data/state", Fate::Lasts),
            ("/data/rooms", Stored::MovedFile, "/etc/hosts", Fate::Lasts),
            ("/data/rooms", Stored::MovedFile, "/data/rooms", Fate::OnlyFile),
        ] {
            assert_eq!(fate_with(path, stored, ["/v", point, "ext4"]), expected, "{path}, {point}");
        }
    }

    #[test]
    fn memory_and_an_empty_dir_are_temporary_and_a_claimed_volume_is_not() {
        let pod = "/var/lib/kubelet/pods/7/volumes/kubernetes.io";
        for (root, file_system, is_temporary) in [
            ("/", "tmpfs", true),
            (&*format!("{pod}~empty-dir/data"), "ext4", true),
            (&*format!("{pod}~local-volume/data"), "ext4", false),
            ("/var/lib/docker/volumes/tmpfs/_data", "xfs", false),
        ] {
            let mount = [root, "/data", file_system];
            let fate = fate_with("/data/rooms", Stored::File, mount);
            assert_eq!(matches!(fate, Fate::Temporary(_)), is_temporary, "{root}");
            assert_eq!(fate_with("/data/rooms", Stored::MovedFile, mount), Fate::Lasts);
        }
    }
}
