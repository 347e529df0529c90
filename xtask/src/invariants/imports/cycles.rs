//! Checks that the modules of some crates have no import cycles, neither between files nor between folders.
//!
//! A module and the modules inside it count as one, so they may use each other's items.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use anyhow::{Context, Result};
use fs_err as fs;
use xtask_play::files::{files_below, has_extension};

use super::reader::{imports, is_test_file, module_of};

/// The sources that are checked. Each package in `crates` of more than 3,000 lines belongs here.
const FOLDERS: &[&str] = &[
    "crates/broker/src",
    "crates/counter/src",
    "crates/counter-store/src",
    "crates/crdt/src",
    "crates/game/src",
    "crates/protocol/src",
    "crates/room/src",
    "crates/server/src",
    "crates/yew/src",
    "src",
    "testing/simulation/src",
    "xtask/play/src",
    "xtask/src",
];

/// For each module, the sibling modules that it imports, each with the location of one such import.
type Arrows = BTreeMap<String, BTreeMap<String, String>>;

/// Searches all these crates.
pub(super) fn check(root: &Path) -> Result<Vec<String>> {
    let mut violations = Vec::new();
    for name in FOLDERS {
        let folder = root.join(name);
        let mut sources = Vec::new();
        for file in files_below(&folder)?.iter().filter(|file| has_extension(file, &["rs"])) {
            sources.push((
                file.strip_prefix(&folder)?.display().to_string(),
                fs::read_to_string(file)?,
            ));
        }
        if sources.is_empty() {
            violations.push(format!("{name} does not exist, but there is a rule about it"));
        }
        violations.extend(check_crate(&sources)?.iter().map(|found| format!("{name}/{found}")));
    }
    Ok(violations)
}

/// A message for each import that is part of a cycle. `sources` are the crate's files, as pairs of path and text.
fn check_crate(sources: &[(String, String)]) -> Result<Vec<String>> {
    let mut arrows = Arrows::new();
    let mut violations = Vec::new();
    let modules: BTreeSet<_> = sources.iter().map(|(file, _)| module_of(Path::new(file))).collect();
    for (file, text) in sources.iter().filter(|(file, _)| !is_test_file(Path::new(file))) {
        let own = module_of(Path::new(file));
        let found = imports(Path::new(file), text, &[]);
        for import in found.with_context(|| format!("can't parse {file}"))? {
            let path = import.path;
            let place = format!("{file}:{}", import.line);
            let shared = own.iter().zip(&path).take_while(|(own, other)| own == other).count();
            let (Some(from), Some(to)) = (own.get(..=shared), path.get(..=shared)) else {
                continue;
            };
            if modules.contains(to) {
                arrows.entry(from.join("::")).or_default().entry(to.join("::")).or_insert(place);
            } else if shared == 1 {
                let name = to.join("::");
                violations
                    .push(format!("{place}: {name} hides the module that it is imported from"));
            }
        }
    }
    for (from, targets) in &arrows {
        let closing = targets.iter().filter(|(to, _)| reaches(&arrows, to, from));
        violations
            .extend(closing.map(|(to, place)| {
                format!("{place}: {from} imports {to}, which leads back to it")
            }));
    }
    Ok(violations)
}

fn reaches(arrows: &Arrows, start: &str, goal: &str) -> bool {
    let mut seen = BTreeSet::new();
    let mut next = vec![start];
    while let Some(module) = next.pop() {
        if seen.insert(module) {
            next.extend(
                arrows.get(module).into_iter().flat_map(BTreeMap::keys).map(String::as_str),
            );
        }
    }
    seen.contains(goal)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(sources: &[(&str, &str)]) -> Vec<String> {
        let sources = sources.iter().map(|&(file, text)| (file.to_owned(), text.to_owned()));
        check_crate(&sources.collect::<Vec<_>>()).unwrap()
    }

    #[test]
    fn each_arrow_of_a_cycle_of_files_is_a_violation() {
        let a = ("a.rs", "use crate::b::B;");
        let b = ("b.rs", "use super::c;");
        let outside = ("d.rs", "use crate::a::A;");
        assert_eq!(found(&[a, b, ("c.rs", ""), outside]), [""; 0]);
        let cycle = found(&[a, b, ("c.rs", "\nfn f() { crate::a::g() }"), outside]);
        assert_eq!(cycle.len(), 3, "{cycle:?}");
        assert_eq!(cycle[2], "c.rs:2: crate::c imports crate::a, which leads back to it");
    }

    #[test]
    fn folders_form_a_cycle_although_their_files_do_not() {
        let cycle = found(&[
            ("a.rs", ""),
            ("a/high.rs", "use crate::b::B;"),
            ("a/low.rs", ""),
            ("b.rs", "use crate::a::low::L;"),
        ]);
        assert_eq!(cycle.len(), 2, "{cycle:?}");
    }

    #[test]
    fn a_module_may_use_the_items_of_its_parent_but_not_those_of_the_root() {
        let parent = ("a.rs", "use self::inner::I;");
        assert_eq!(found(&[parent, ("a/inner.rs", "use super::A;")]), [""; 0]);
        assert_eq!(found(&[parent, ("a/inner.rs", "use crate::A;")]).len(), 1);
    }
}
