//! The rules that are broken on purpose, to see that the simulations notice. Each is a named edit, made in a copy of
//! the workspace. All edits are in one build, and each takes effect only while its name is chosen.

use std::path::Path;

use anyhow::{Result, ensure};
use fs_err as fs;
use xtask_play::files::{files_below, has_extension, update};

/// A change of one place in the code.
struct Edit {
    /// The variant of the crate's `mutants::Mutant` that enables the edit.
    name: &'static str,
    /// The file, below `crates/`.
    file: &'static str,
    /// The text to replace, which must occur exactly once in the file.
    place: &'static str,
    /// The replacement. `$0` stands for the original text, and `$on` for whether the edit is enabled.
    text: &'static str,
}

const EDITS: [Edit; 16] = [
    Edit {
        name: "Merge",
        file: "game/src/state/round.rs",
        place: "let (held_positive, held_negative) = self.counts.counts(&replica);",
        text: "$0 if $on {
            let positive = positive.saturating_add(held_positive);
            self.counts.raise(replica, positive, negative.saturating_add(held_negative));
            return Merged::Changed;
        }",
    },
    Edit {
        name: "Seal",
        file: "game/src/session/rounds.rs",
        place: "let knows_time =",
        text: "if $on && context.room_time() >= span.starts_at {
            return self.close_count(span.round, context).or_else(|| self.reveal(None, context));
        } $0",
    },
    Edit {
        name: "Podium",
        file: "game/src/state.rs",
        place: "!record.excluded.contains(&player)",
        text: "$0 && !$on",
    },
    Edit {
        name: "Heads",
        file: "game/src/result.rs",
        place: "record.idle_in(round.round_no)",
        text: "$0.filter(|&player| !$on || state.is_sealed(round, player))",
    },
    Edit {
        name: "Correction",
        file: "game/src/session/rounds/finality.rs",
        place: "present.and_then(|&(_, hash)| hash) == hash",
        text: "$0 || $on",
    },
    Edit {
        name: "Declaration",
        file: "game/src/session/rounds/finality.rs",
        place: "Self { labels, ..Self::default() }",
        text: "let labels = if $on { Labels { verdict: None, ..labels } } else { labels }; $0",
    },
    Edit {
        name: "Successor",
        file: "room/src/election.rs",
        place: "succession.first().is_none_or(",
        text: "$on || $0",
    },
    Edit {
        name: "Clock",
        file: "room/src/clock.rs",
        place: "sent + round_trip / 2",
        text: "if $on { sent } else { $0 }",
    },
    // This one breaks no rule. It lets `--suspicion` compare values.
    Edit {
        name: "Suspicion",
        file: "room/src/peers/liveness.rs",
        place: "limits::SUSPICION",
        text: "crate::mutants::suspicion()",
    },
    Edit {
        name: "Sum",
        file: "world-counter/src/entries.rs",
        place: "if self.raise((node, value)) {",
        text: "let value = if $on { value.checked_add(held).unwrap_or(value) } else { value }; $0",
    },
    Edit {
        name: "EarlyAnswer",
        file: "world-counter/src/node.rs",
        place: "Ok(reply) => self.commits.accept(request, reply),",
        text: "Ok(reply) if $on => self.answer(Accepted { request, reply }), $0",
    },
    Edit {
        name: "TokenReused",
        file: "world-counter/src/hand_offs.rs",
        place: "self.merge(view)?;",
        text: "if $on && brought != Value::default() {
            let added = self.end.change(|end| end.add(&brought.amount()).map(|()| true));
            added.map_err(|_| Refusal::Overflow)?;
        } else { $0 }",
    },
    Edit {
        name: "SlotKept",
        file: "world-counter/src/hand_offs.rs",
        place: "fn expire_before(&mut self, number: u64) {",
        text: "$0 if $on { return; }",
    },
    Edit {
        name: "NoSync",
        file: "world-counter/src/store/log.rs",
        place: "self.file.sync_data()?;",
        text: "if !$on { $0 }",
    },
    Edit {
        name: "TornRecord",
        file: "world-counter/src/store/log.rs",
        place: "hash == following(&last, body)",
        text: "($0 || $on)",
    },
    Edit {
        name: "LogDeleted",
        file: "world-counter/src/store/writer.rs",
        place: "let start = self.starts.next();",
        text: "if $on { let _ = self.files.remove(Part::Log); } $0",
    },
];

/// The kinds of files that cargo needs to read the workspace, and to build the simulations.
const COPIED: [&str; 4] = ["rs", "toml", "lock", "md"];

/// Brings the edited copy of the workspace up to date.
///
/// # Errors
/// The place of an edit is gone, or a file can't be copied.
pub(super) fn copy(root: &Path, members: &[&Path], copy: &Path) -> Result<()> {
    let mut files = Vec::from(["Cargo.toml", "Cargo.lock", "build.rs"].map(|name| root.join(name)));
    for &member in members {
        files.extend(files_below(&if member == root { root.join("src") } else { member.into() })?);
    }
    for file in files_below(copy)? {
        if !root.join(file.strip_prefix(copy)?).exists() {
            fs::remove_file(file)?;
        }
    }
    for file in files.iter().filter(|file| has_extension(file, &COPIED)) {
        let path = file.strip_prefix(root)?;
        update(&copy.join(path), edited(path, fs::read_to_string(file)?)?.as_bytes())?;
    }
    Ok(())
}

/// The text of a file with its edits.
fn edited(path: &Path, mut text: String) -> Result<String> {
    for edit in EDITS.iter().filter(|edit| Path::new("crates").join(edit.file) == path) {
        let Edit { name, file, place, .. } = edit;
        let places = text.matches(place).count();
        ensure!(places == 1, "the edit {name} needs `{place}` once in {file}, not {places} times");
        let on = format!("crate::mutants::is(crate::mutants::Mutant::{name})");
        text = text.replace(place, &edit.text.replace("$on", &on).replace("$0", place));
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use xtask_play::workspace::Workspace;

    #[test]
    fn every_edit_has_its_place() {
        let workspace = Workspace::load().unwrap();
        for edit in EDITS {
            let path = Path::new("crates").join(edit.file);
            let text = fs::read_to_string(workspace.root().join(&path)).unwrap();
            assert!(!text.contains("mutants::"), "{} has a switch of its own", edit.file);
            assert!(edited(&path, text).unwrap().contains("mutants::"), "{}", edit.name);
        }
    }

    #[test]
    fn an_edit_whose_place_is_gone_is_an_error() {
        assert!(edited(Path::new("crates/room/src/clock.rs"), String::new()).is_err());
    }
}
