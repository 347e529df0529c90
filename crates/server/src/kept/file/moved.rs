//! Takes a store out of use once its rooms have moved to NATS. The [`note`] is written first. The outdated file then
//! becomes `FILE.moved`, or `FILE.moved-2` and so on, so that only a restore which names that file can take rooms from
//! it. Nothing is deleted.

use std::path::{Path, PathBuf};

use super::{Fault, note};
use crate::kept::error::RoomsError;
use crate::system::whole_file;

const ENDING: &str = "moved";

/// Renames a store that has a note, unless that has happened already. Returns the new name if it has renamed the file.
pub(in crate::kept) fn finish_rename(store: &Path) -> Result<Option<PathBuf>, RoomsError> {
    if !note::exists(store) || !has_content(store) {
        return Ok(None);
    }
    // The number exceeds all that are taken, so that the greatest number is always that of the last move.
    let last = numbered(store).pop().map_or(0, |(number, _)| number);
    let renamed = whole_file::rename_with_ending(store, ENDING, last.saturating_add(1));
    renamed.map(Some).map_err(|error| Fault::NotRenamed(error).at(store))
}

/// Whether there is a file at `store` that may have rooms.
pub(in crate::kept) fn has_content(store: &Path) -> bool {
    store.metadata().is_ok_and(|it| it.is_file() && it.len() > 0)
}

/// The file with the rooms from before the last move of a store with a note, unless the operator has deleted it.
pub(in crate::kept) fn outdated_file(store: &Path) -> Option<PathBuf> {
    if has_content(store) { Some(store.to_owned()) } else { renamed_files(store).pop() }
}

/// The files that the moves of a store have left, the oldest first.
pub(crate) fn renamed_files(store: &Path) -> Vec<PathBuf> {
    numbered(store).into_iter().map(|(_, name)| name).collect()
}

/// Fails if the store has the note, with the advice for a command that was meant for the present rooms.
pub(in crate::kept) fn check_for_command(store: &Path) -> Result<(), RoomsError> {
    if note::exists(store) { Err(Fault::Unused(outdated_file(store)).at(store)) } else { Ok(()) }
}

/// Fails if the store has the note, with the advice for a server.
pub(in crate::kept) fn check_for_server(store: &Path) -> Result<(), RoomsError> {
    if note::exists(store) { Err(Fault::Outdated(outdated_file(store)).at(store)) } else { Ok(()) }
}

/// Fails with the new name of a store that has moved and was renamed.
pub(in crate::kept) fn check_for_restore(backup: &Path) -> Result<(), RoomsError> {
    if note::exists(backup)
        && !backup.exists()
        && let Some(renamed) = outdated_file(backup)
    {
        return Err(Fault::Renamed(renamed).at_backup(backup));
    }
    Ok(())
}

/// The renamed files of a store, in the order of their numbers.
fn numbered(store: &Path) -> Vec<(u64, PathBuf)> {
    let file = whole_file::target(store);
    let entries = whole_file::folder_of(&file).read_dir().into_iter().flatten().flatten();
    let names = entries.map(|entry| file.with_file_name(entry.file_name()));
    let with_number = |name: PathBuf| {
        let number = match name.extension()?.to_str()?.strip_prefix(ENDING)? {
            "" => 1,
            suffix => suffix.strip_prefix('-')?.parse().ok()?,
        };
        (name.file_stem() == file.file_name()).then_some((number, name))
    };
    let mut files: Vec<_> = names.filter_map(with_number).collect();
    files.sort();
    files
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::kept::history::History;

    /// Writes a store with this content, and moves it. Returns its new name.
    fn moved(store: &Path, content: &str) -> PathBuf {
        fs::write(store, content).unwrap();
        note::leave(store, &History::default()).unwrap();
        finish_rename(store).unwrap().unwrap()
    }

    #[test]
    fn each_move_keeps_the_earlier_files_and_the_last_one_is_named() {
        let folder = tempfile::tempdir().unwrap();
        let store = folder.path().join("rooms.db");
        fs::write(folder.path().join("other.moved-7"), "other").unwrap();
        let first = moved(&store, "1");
        let second = moved(&store, "2");
        assert_eq!(first, folder.path().join("rooms.db.moved"));
        assert_eq!(fs::read(&first).unwrap(), b"1");

        fs::remove_file(first).unwrap();
        let third = moved(&store, "3");

        assert_eq!(third, folder.path().join("rooms.db.moved-3"));
        assert_eq!(renamed_files(&store), [second, third.clone()]);
        assert_eq!(outdated_file(&store), Some(third));
        assert_eq!(finish_rename(&store).unwrap(), None);
    }

    #[cfg(unix)]
    #[test]
    fn a_link_stays_so_that_a_restore_uses_the_same_disk() {
        let folder = tempfile::tempdir().unwrap();
        let link = folder.path().join("link");
        std::os::unix::fs::symlink("target", &link).unwrap();

        let renamed = moved(&link, "rooms");

        assert!(link.is_symlink());
        assert_eq!(renamed, folder.path().join("target.moved"));
        assert_eq!(outdated_file(&link), Some(renamed));
    }
}
