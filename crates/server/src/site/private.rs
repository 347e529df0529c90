//! The server's own keys, secrets and stores, which are never served, even if they are in the site's folder.

use std::io;
use std::path::{Path, PathBuf};

/// The private files and folders. A folder covers everything in it. The paths are looked up at each request, because
/// they may be created or replaced while the server runs.
#[derive(Debug)]
pub(crate) struct PrivateFiles(pub(crate) Vec<PathBuf>);

impl PrivateFiles {
    /// Whether an existing file is private, even if it was reached through a link. A compressed copy beside a private
    /// file is private too, because it would be sent in that file's place.
    pub(super) fn contain(&self, file: &Path) -> io::Result<bool> {
        let is_copy = file.extension().is_some_and(|ending| {
            ending.eq_ignore_ascii_case("gz") || ending.eq_ignore_ascii_case("br")
        });
        let original = if is_copy { identity(&file.with_extension("")).ok() } else { None };
        let own = identity(file)?;
        for private in &self.0 {
            // Some private files don't always exist, such as the log of a store.
            let Ok(its) = identity(private) else { continue };
            if its == own
                || Some(its) == original
                || (private.is_dir() && file.canonicalize()?.starts_with(private.canonicalize()?))
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Identifies a file regardless of the path that leads to it.
#[cfg(unix)]
fn identity(path: &Path) -> io::Result<(u64, u64)> {
    use std::os::unix::fs::MetadataExt;
    path.metadata().map(|file| (file.dev(), file.ino()))
}

#[cfg(not(unix))]
fn identity(path: &Path) -> io::Result<PathBuf> {
    path.canonicalize()
}
