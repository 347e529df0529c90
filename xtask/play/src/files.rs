//! Lists the files of a folder, and computes a fingerprint that changes when one of them does.
//! Contents count, not times, so a fresh clone or a touched file does not change a fingerprint.

use std::{
    collections::BTreeSet,
    hash::{DefaultHasher, Hash, Hasher},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use fs_err as fs;

/// The fingerprint of `seed` and of the names and contents of all files at or below `paths`.
///
/// # Errors
/// A file can't be read.
pub fn fingerprint(seed: impl Hash, paths: &[PathBuf]) -> Result<String> {
    let mut hasher = DefaultHasher::new();
    seed.hash(&mut hasher);
    for path in paths {
        for file in files_below(path)? {
            file.hash(&mut hasher);
            fs::read(&file)?.hash(&mut hasher);
        }
    }
    Ok(format!("{:016x}", hasher.finish()))
}

/// Every file at or below `path`, in order; none if the path does not exist.
///
/// # Errors
/// A folder can't be listed.
pub fn files_below(path: &Path) -> Result<BTreeSet<PathBuf>> {
    let mut files = BTreeSet::new();
    let mut unvisited = vec![path.to_owned()];
    while let Some(path) = unvisited.pop() {
        if path.is_dir() {
            for entry in fs::read_dir(path)? {
                unvisited.push(entry?.path());
            }
        } else if path.exists() {
            files.insert(path);
        }
    }
    Ok(files)
}

/// Copies a file, or a folder with all that is below it.
///
/// # Errors
/// `from` does not exist, or a file can't be copied.
pub fn copy_below(from: &Path, to: &Path) -> Result<()> {
    if !from.is_dir() {
        fs::copy(from, to)?;
        return Ok(());
    }
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let name = entry?.file_name();
        copy_below(&from.join(&name), &to.join(&name))?;
    }
    Ok(())
}

/// Writes a file only if its content changes, because a new modification time makes cargo rebuild.
///
/// # Errors
/// It can't be written.
pub fn update(path: &Path, content: &[u8]) -> Result<()> {
    if fs::read(path).ok().as_deref() != Some(content) {
        fs::create_dir_all(path.parent().context("a file is in a folder")?)?;
        fs::write(path, content)?;
    }
    Ok(())
}

/// Sets the permissions of a file, on systems that have them.
///
/// # Errors
/// The file is missing, or belongs to another user.
#[cfg(unix)]
pub fn permit(path: &Path, mode: u32) -> Result<()> {
    Ok(fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(mode))?)
}

/// Does nothing on a system without permissions.
///
/// # Errors
/// None.
#[cfg(not(unix))]
pub fn permit(_path: &Path, _mode: u32) -> Result<()> {
    Ok(())
}

/// Whether the name of `file` ends in one of `extensions`, which are given without a dot.
pub fn has_extension(file: &Path, extensions: &[&str]) -> bool {
    file.extension().is_some_and(|found| extensions.iter().any(|extension| found == *extension))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_a_changed_and_a_renamed_file_change_the_fingerprint() {
        let folder = tempfile::tempdir().unwrap();
        let print = || fingerprint("", &[folder.path().to_owned()]).unwrap();
        let one = folder.path().join("one");
        let two = folder.path().join("below/two");
        fs::create_dir(folder.path().join("below")).unwrap();
        let mut seen = BTreeSet::from([print()]);
        fs::write(&one, "a").unwrap();
        assert!(seen.insert(print()), "a new file");
        fs::write(&one, "b").unwrap();
        assert!(seen.insert(print()), "other contents");
        fs::rename(&one, &two).unwrap();
        assert!(seen.insert(print()), "another name");
    }

    #[test]
    fn a_file_written_again_with_equal_contents_keeps_the_fingerprint() {
        let folder = tempfile::tempdir().unwrap();
        let paths = [folder.path().join("one")];
        fs::write(&paths[0], "a").unwrap();
        let before = fingerprint("", &paths).unwrap();
        fs::write(&paths[0], "a").unwrap();
        assert_eq!(fingerprint("", &paths).unwrap(), before);
        assert_ne!(fingerprint("other", &paths).unwrap(), before);
    }
}
