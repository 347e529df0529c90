//! Checks the layers of the game's session: a module may import only lower layers, and never `Session`.

use std::path::Path;

use anyhow::{Context, Result};
use fs_err as fs;

use super::reader::{imports, is_test_file, module_of};
use crate::files::{files_below, has_extension};

const SOURCES: &str = "crates/game/src";

/// The modules of `session/`, from the lowest. Each may import those before it.
const LAYERS: [&str; 13] = [
    "identity",
    "part",
    "page_lifecycle",
    "persistence",
    "statistics",
    "outbox",
    "connections",
    "peers",
    "membership",
    "election",
    "replication",
    "rounds",
    "snapshot",
];

/// The only files that may name `Session`, and so have an `impl` of it.
const ROUTERS: [&str; 3] = ["session.rs", "session/events.rs", "session/messages.rs"];

/// Compares the sources of the game with the layers.
pub(super) fn check(root: &Path) -> Result<Vec<String>> {
    let (folder, mut violations) = (root.join(SOURCES), Vec::new());
    for file in files_below(&folder)?.iter().filter(|file| has_extension(file, &["rs"])) {
        let found = check_file(file.strip_prefix(&folder)?, &fs::read_to_string(file)?);
        violations.extend(found.with_context(|| format!("can't parse {}", file.display()))?);
    }
    Ok(violations)
}

fn check_file(file: &Path, text: &str) -> syn::Result<Vec<String>> {
    if is_test_file(file) || ROUTERS.iter().any(|router| file == Path::new(router)) {
        return Ok(Vec::new());
    }
    let layer_of =
        |path: &[String]| LAYERS.iter().position(|it| path.get(2).is_some_and(|name| name == it));
    let is_in_session =
        |path: &[String]| path.starts_with(&["crate", "session"].map(str::to_owned));
    let (own, file_name) = (module_of(file), format!("{SOURCES}/{}", file.display()));
    let layer = if is_in_session(&own) { layer_of(&own) } else { None };
    if is_in_session(&own) && layer.is_none() {
        return Ok(vec![format!("{file_name} is in no layer of the session")]);
    }
    let is_forbidden = |path: &[String]| {
        let is_below = layer_of(path).is_some_and(|imported| Some(imported) <= layer);
        (is_in_session(path) && !is_below) || path.get(1).is_some_and(|name| name == "Session")
    };
    let found = imports(file, text, &[])?.into_iter().filter(|import| is_forbidden(&import.path));
    Ok(found
        .map(|it| format!("{file_name}:{} may not import {}", it.line, it.path.join("::")))
        .collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn violations(file: &str, text: &str) -> usize {
        check_file(Path::new(file), text).unwrap().len()
    }

    #[test]
    fn an_owner_imports_only_those_before_it() {
        let code = "use super::Peers; use crate::session::{connections::Link, election::Election};";
        assert_eq!(violations("session/peers/handshake.rs", code), 1);
        assert_eq!(violations("session/rounds/calls.rs", code), 0);
        assert_eq!(violations("rules.rs", "use crate::session::part::Part;"), 1);
    }

    #[test]
    fn only_the_routers_see_the_session() {
        for code in
            ["use super::Session;", "impl crate::Session {}", "use super::*;", "use super::events;"]
        {
            assert_eq!(violations("session/rounds.rs", code), 1, "{code}");
            assert_eq!(violations("session/messages.rs", code), 0, "{code}");
        }
        assert_eq!(violations("session/attic.rs", ""), 1);
    }
}
