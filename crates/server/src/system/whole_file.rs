//! Writes files that get their names only when they are whole. After a crash, a name has its old file or the new one.

use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use tempfile::TempPath;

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
        // Collecting the components drops the slash that following a link leaves at the end.
        let destination: PathBuf = resolve(path).components().collect();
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

    /// Gives the file its name, in place of any file that has the name.
    pub(crate) fn replace(self) -> io::Result<()> {
        self.temporary.persist(&self.destination)?;
        sync_name(&self.destination)
    }

    /// Gives the file its name. Fails if another file has taken the name meanwhile.
    pub(crate) fn finish(self) -> io::Result<()> {
        self.temporary.persist_noclobber(&self.destination)?;
        sync_name(&self.destination)
    }
}

/// Writes or replaces a file that only its owner may read.
pub(crate) fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let unfinished = Unfinished::begin(path, Readers::Owner)?;
    let mut file = File::create(unfinished.path())?;
    file.write_all(bytes)?;
    file.sync_all()?;
    drop(file);
    unfinished.replace()
}

/// Makes the names in the folder of `path` durable. Only Unix lets a program open a folder.
pub(crate) fn sync_name(path: &Path) -> io::Result<()> {
    if cfg!(unix) { File::open(folder_of(&resolve(path)))?.sync_all() } else { Ok(()) }
}

fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

#[cfg(test)]
mod tests {
    use std::fs;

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
