//! The source files that are mutated, and their mutants.

use std::path::Path;

use anyhow::{Context, Result};
use fs_err as fs;
use xtask_play::files::{files_below, has_extension};

use super::operators::{self, Found, Mutant};

/// The folders of the sources, and the path by which their code calls the switch.
const FOLDERS: [(&str, &str); 4] = [
    ("crates/crdt/src", "crate::switch::is"),
    ("crates/room/src", "crdt::switch::is"),
    ("crates/game/src", "crdt::switch::is"),
    ("crates/transport/src", "crdt::switch::is"),
];

/// The simulation's own broken rules, and tests and their tools.
const LEFT_OUT: [&str; 4] = ["/mutants.rs", "/testing", "/tests/", "/tests.rs"];

/// The transport gets no mutants, because the mutants' build leaves out its tests. It is still a source: its functions
/// must lose their `const`, like the mutated functions that they call.
const WITHOUT_MUTANTS: [&str; 2] = ["crates/room/src/transport", "crates/transport/src"];

/// A file that is mutated.
pub(super) struct Source {
    /// The path from the repository's root, with slashes.
    pub(super) path: String,
    pub(super) text: String,
    pub(super) switch: &'static str,
    pub(super) found: Found,
    /// The number of the file's first mutant. Mutants are numbered consecutively across all files.
    first: usize,
}

impl Source {
    /// Reads all files that are mutated.
    ///
    /// # Errors
    /// A file can't be read, or is not Rust.
    pub(super) fn read_all(root: &Path) -> Result<Vec<Self>> {
        let (mut sources, mut first) = (Vec::new(), 0);
        for (folder, switch) in FOLDERS {
            for file in files_below(&root.join(folder))? {
                let path = file.strip_prefix(root)?.to_string_lossy().replace('\\', "/");
                if has_extension(&file, &["rs"]) && !LEFT_OUT.iter().any(|it| path.contains(it)) {
                    let text = fs::read_to_string(&file)?;
                    let mut found = operators::find(&text).with_context(|| path.clone())?;
                    if WITHOUT_MUTANTS.iter().any(|it| path.starts_with(it)) {
                        found.mutants.clear();
                    }
                    let next = first + found.mutants.len();
                    sources.push(Self { path, text, switch, found, first });
                    first = next;
                }
            }
        }
        Ok(sources)
    }

    /// The mutants with their numbers.
    pub(super) fn mutants(&self) -> impl Iterator<Item = (usize, &Mutant)> {
        (self.first..).zip(&self.found.mutants)
    }

    /// The name of a mutant among those of all files.
    pub(super) fn full_name(&self, mutant: &Mutant) -> String {
        format!("{}: {}", self.path, mutant.name)
    }
}
