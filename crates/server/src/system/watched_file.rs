//! Notices that an open file has lost its name. Unix lets a program keep writing to a file that was deleted or
//! replaced, but its next start would find none of those changes.

use std::fs::File;
use std::io;
use std::path::PathBuf;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

/// The name of a file in use is missing, or leads to another file.
#[derive(Debug, thiserror::Error)]
#[error(
    "{} was deleted, moved or replaced while it was in use, so further changes would be lost; stop the server, put the \
     right file there or restore a backup, and start the server again; if only a counter's log is gone, a restart is \
     enough",
    .0.display()
)]
pub(crate) struct Displaced(PathBuf);

/// A name, and the file that it must keep leading to.
#[derive(Debug)]
pub(crate) struct WatchedFile {
    name: PathBuf,
    /// The file stays open, so that no new file can get its inode's number.
    file: OnceLock<File>,
    is_displaced: AtomicBool,
}

impl WatchedFile {
    pub(crate) const fn new(name: PathBuf) -> Self {
        Self { name, file: OnceLock::new(), is_displaced: AtomicBool::new(false) }
    }

    /// Remembers the file that has the name now. Only the first successful call has an effect.
    pub(crate) fn begin(&self) -> io::Result<()> {
        if cfg!(unix) && self.file.get().is_none() {
            let file = File::open(&self.name)?;
            self.file.get_or_init(|| file);
        }
        Ok(())
    }

    /// Fails if the file has lost its name. After one failure it always fails, because another program may have used
    /// the file meanwhile.
    pub(crate) fn check(&self) -> Result<(), Displaced> {
        if self.is_displaced.load(Ordering::Relaxed) || self.has_lost_name() {
            self.is_displaced.store(true, Ordering::Relaxed);
            return Err(Displaced(self.name.clone()));
        }
        Ok(())
    }

    #[cfg(unix)]
    fn has_lost_name(&self) -> bool {
        use std::io::ErrorKind::{NotADirectory, NotFound};
        use std::os::unix::fs::MetadataExt;

        let Some(file) = self.file.get() else { return false };
        match self.name.metadata() {
            Ok(named) => {
                file.metadata().is_ok_and(|it| it.dev() != named.dev() || it.ino() != named.ino())
            }
            // Other errors, such as a missing permission or a network drive's timeout, say nothing about the file.
            Err(error) => matches!(error.kind(), NotFound | NotADirectory),
        }
    }

    /// Only Unix tells which file a name leads to.
    #[cfg(not(unix))]
    fn has_lost_name(&self) -> bool {
        false
    }
}

#[cfg(all(test, unix))]
mod tests {
    use std::fs;
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn a_file_that_comes_back_stays_displaced_and_an_unknown_error_is_no_loss() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name| folder.path().join(name);
        let watched = WatchedFile::new(path("file"));
        assert!(watched.check().is_ok(), "the file is not made yet");
        fs::write(path("file"), "").unwrap();
        watched.begin().unwrap();

        fs::rename(path("file"), path("away")).unwrap();
        symlink("file", path("file")).unwrap();
        assert!(watched.check().is_ok(), "a loop of links is another error");
        fs::remove_file(path("file")).unwrap();
        assert!(watched.check().is_err());
        fs::rename(path("away"), path("file")).unwrap();
        assert!(watched.check().is_err());
    }
}
