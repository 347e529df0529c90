//! Writes files that get their names only when they are whole. After a crash, a name has its old file or the new one.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use anstream::eprintln;
use tempfile::{PathPersistError, TempPath};

use super::sandbox::resolve;

/// Who may read a new file, on Unix.
#[derive(Clone, Copy)]
pub(crate) enum Readers {
    Owner,
    /// Whoever the process's umask allows.
    Usual,
}

/// A file that is being written beside its final name. Dropping this removes the file.
pub(crate) struct Unfinished {
    temporary: TempPath,
    destination: PathBuf,
}

impl Unfinished {
    /// Creates an empty file for `path`, or for its target if `path` is a link.
    pub(crate) fn begin(path: &Path, readers: Readers) -> io::Result<Self> {
        let destination = target(path);
        let prefix = destination.with_added_extension("unfinished-");
        let mut builder = tempfile::Builder::new();
        builder.prefix(prefix.file_name().unwrap_or_default());
        // `tempfile` lets only the owner read by default.
        if matches!(readers, Readers::Usual) {
            #[cfg(unix)]
            builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
        }
        let temporary = builder.tempfile_in(folder_of(&destination))?.into_temp_path();
        Ok(Self { temporary, destination })
    }

    /// Where to write. The writer must sync and close the file before it gets its name.
    pub(crate) fn path(&self) -> &Path {
        &self.temporary
    }

    /// Writes the whole content, and syncs it.
    pub(crate) fn fill(&self, bytes: &[u8]) -> io::Result<()> {
        let mut file = File::create(self.path())?;
        file.write_all(bytes)?;
        file.sync_all()
    }

    /// Gives the file the owner, group and mode of the file that it will replace, if there is one. If that is not
    /// allowed, the file stays as it is, and a warning is printed.
    pub(crate) fn inherit_access(&self) {
        let Ok(earlier) = self.destination.metadata() else { return };
        if let Err(error) = copy_access(&earlier, self.path()) {
            eprintln!(
                "warning: {} can't keep its owner, group and mode ({error}), so it gets mode 600",
                self.destination.display()
            );
        }
    }

    /// Gives the file its name, in place of any file that has the name.
    pub(crate) fn replace(self) -> io::Result<()> {
        self.temporary.persist(&self.destination)?;
        sync_name(&self.destination)
    }

    /// Gives the file its name. Fails if another file has taken the name meanwhile.
    pub(crate) fn finish(self) -> io::Result<()> {
        self.finish_by(|temporary, destination| temporary.persist_noclobber(destination))
    }

    fn finish_by(
        self,
        rename_if_free: impl FnOnce(TempPath, &Path) -> Result<(), PathPersistError>,
    ) -> io::Result<()> {
        let Self { temporary, destination } = self;
        // That single step needs hard links or `RENAME_NOREPLACE`. Some file systems, such as an rclone mount, have
        // neither, and they differ in the error that they give. There the check and the renaming are two steps.
        if let Err(PathPersistError { path: temporary, .. }) =
            rename_if_free(temporary, &destination)
        {
            if is_taken(&destination)? {
                return Err(ErrorKind::AlreadyExists.into());
            }
            temporary.persist(&destination)?;
        }
        sync_name(&destination)
    }
}

/// Writes or replaces a file that only its owner may read.
pub(crate) fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let unfinished = Unfinished::begin(path, Readers::Owner)?;
    unfinished.fill(bytes)?;
    unfinished.replace()
}

/// The path of the file itself, if `path` leads to it through links. The file need not exist.
pub(crate) fn target(path: &Path) -> PathBuf {
    // Collecting the components drops the slash that following a link leaves at the end.
    resolve(path).components().collect()
}

/// Renames a file to `NAME.old`, or to `NAME.old-2` and so on if that name is taken. Returns the new name.
pub(crate) fn move_aside(path: &Path) -> io::Result<PathBuf> {
    rename_with_ending(path, "old", 1)
}

/// Renames a file to `NAME.ENDING-NUMBER`, with the first free number from `first` on. The number 1 is left out of the
/// name. Returns the new name.
pub(crate) fn rename_with_ending(path: &Path, ending: &str, first: u64) -> io::Result<PathBuf> {
    let file = target(path);
    for number in first..u64::MAX {
        let name = match number {
            1 => file.with_added_extension(ending),
            _ => file.with_added_extension(format!("{ending}-{number}")),
        };
        if !is_taken(&name)? {
            fs::rename(&file, &name)?;
            sync_name(&name)?;
            return Ok(name);
        }
    }
    Err(ErrorKind::AlreadyExists.into())
}

/// Makes the names in the folder of `path` durable. Only Unix lets a program open a folder.
pub(crate) fn sync_name(path: &Path) -> io::Result<()> {
    if cfg!(unix) { File::open(folder_of(&resolve(path)))?.sync_all() } else { Ok(()) }
}

fn is_taken(name: &Path) -> io::Result<bool> {
    match name.symlink_metadata() {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
        found => found.map(|_| true),
    }
}

#[cfg(unix)]
fn copy_access(from: &fs::Metadata, to: &Path) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt, fchown};

    use rustix::fs::{Mode, OFlags, open};

    // Another user of the folder must not get some other file by putting a link in this one's place.
    let file = File::from(open(to, OFlags::RDONLY | OFlags::NOFOLLOW, Mode::empty())?);
    let present = file.metadata()?;
    // The mode comes last, so that it never applies to another group. Some file systems refuse both calls, even if they
    // change nothing.
    if present.uid() != from.uid() || present.gid() != from.gid() {
        fchown(&file, Some(from.uid()), Some(from.gid()))?;
    }
    if present.permissions() != from.permissions() {
        file.set_permissions(from.permissions())?;
    }
    Ok(())
}

/// Elsewhere, a file gets its permissions from its folder.
#[cfg(not(unix))]
fn copy_access(_: &fs::Metadata, _: &Path) -> io::Result<()> {
    Ok(())
}

pub(crate) fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_abandoned_or_late_file_replaces_nothing_and_leaves_nothing() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        let late = Unfinished::begin(&path, Readers::Usual).unwrap();
        assert!(!path.exists());

        write(&path, b"first").unwrap();
        drop(Unfinished::begin(&path, Readers::Owner).unwrap());
        assert!(late.finish().is_err());

        assert_eq!(fs::read(&path).unwrap(), b"first");
        assert_eq!(folder.path().read_dir().unwrap().count(), 1);
    }

    #[test]
    fn a_folder_without_hard_links_gets_a_new_file_and_keeps_an_existing_one() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        let finish = |bytes| {
            let unfinished = Unfinished::begin(&path, Readers::Owner).unwrap();
            unfinished.fill(bytes).unwrap();
            let error = ErrorKind::PermissionDenied.into();
            unfinished.finish_by(|path, _| Err(PathPersistError { error, path }))
        };

        finish(b"first").unwrap();
        let late = finish(b"other").unwrap_err();

        assert_eq!(late.kind(), ErrorKind::AlreadyExists);
        assert_eq!(fs::read(&path).unwrap(), b"first");
        assert_eq!(folder.path().read_dir().unwrap().count(), 1);
    }

    #[test]
    fn a_file_that_is_moved_aside_replaces_none() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        for text in ["1", "2", "3"] {
            write(&path, text.as_bytes()).unwrap();
            move_aside(&path).unwrap();
        }

        let read = |name| fs::read_to_string(folder.path().join(name)).unwrap();
        assert_eq!(["file.old", "file.old-2", "file.old-3"].map(read), ["1", "2", "3"]);
    }

    #[cfg(unix)]
    #[test]
    fn a_link_stays_a_link() {
        let folder = tempfile::tempdir().unwrap();
        let link = folder.path().join("link");
        std::os::unix::fs::symlink("target", &link).unwrap();

        write(&link, b"text").unwrap();

        assert!(link.is_symlink());
        assert_eq!(fs::read(folder.path().join("target")).unwrap(), b"text");
    }
}
