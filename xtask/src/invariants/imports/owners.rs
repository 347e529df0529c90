//! Checks the layers of the room and of the game's session. An owner of state may import only the owners below it, and
//! never a router.

use std::path::Path;

use anyhow::{Context, Result};
use fs_err as fs;
use xtask_play::files::{files_below, has_extension};

use super::reader::{imports, is_test_file, module_of};

/// The owners and the routers of one crate.
struct Layers {
    sources: &'static str,
    /// The module whose children the owners and the routers are.
    parent: &'static [&'static str],
    /// The owners, from the lowest. Each may import those before it.
    owners: &'static [&'static str],
    /// The modules that see all owners. No other module may import them or an owner.
    routers: &'static [&'static str],
}

const ROOM: Layers = Layers {
    sources: "crates/room/src",
    parent: &["crate"],
    owners: &["page_lifecycle", "outbox", "connections", "peers", "membership", "election"],
    routers: &["engine", "room", "session", "shared", "testing"],
};

const GAME: Layers = Layers {
    sources: "crates/game/src",
    parent: &["crate", "session"],
    owners: &["replication", "rounds", "attendance", "snapshot"],
    routers: &["game", "application", "messages"],
};

/// Compares the sources with the layers.
pub(super) fn check(root: &Path) -> Result<Vec<String>> {
    let mut violations = Vec::new();
    for layers in [ROOM, GAME] {
        let folder = root.join(layers.sources);
        for file in files_below(&folder)?.iter().filter(|file| has_extension(file, &["rs"])) {
            let found = layers.check_file(file.strip_prefix(&folder)?, &fs::read_to_string(file)?);
            violations.extend(found.with_context(|| format!("can't parse {}", file.display()))?);
        }
    }
    Ok(violations)
}

impl Layers {
    /// The height of a module or an item. Routers are above all owners, and so are the parent and its own items. Any
    /// other module has `None`, which is below all.
    fn height(&self, path: &[String]) -> Option<usize> {
        let (start, rest) = path.split_at_checked(self.parent.len())?;
        let is_router = rest.first().is_none_or(|name| {
            self.routers.contains(&name.as_str()) || !name.starts_with(char::is_lowercase)
        });
        if start != self.parent {
            None
        } else if is_router {
            Some(self.owners.len())
        } else {
            self.owners.iter().position(|owner| *owner == rest[0])
        }
    }

    fn check_file(&self, file: &Path, text: &str) -> syn::Result<Vec<String>> {
        let own = module_of(file);
        // The released interface lies on top of all layers.
        if is_test_file(file) || own == ["crate"] || own == ["crate", "compat"] {
            return Ok(Vec::new());
        }
        let is_above = |path: &[String]| self.height(path) > self.height(&own);
        let found = imports(file, text, &[])?.into_iter().filter(|import| is_above(&import.path));
        let name = format!("{}/{}", self.sources, file.display());
        Ok(found
            .map(|it| format!("{name}:{} may not import {}", it.line, it.path.join("::")))
            .collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn violations(layers: &Layers, file: &str, text: &str) -> usize {
        layers.check_file(Path::new(file), text).unwrap().len()
    }

    #[test]
    fn an_owner_imports_only_those_before_it() {
        let code = "use super::Peers; use crate::{connections::Link, election::Election};";
        assert_eq!(violations(&ROOM, "peers/handshake.rs", code), 1);
        assert_eq!(violations(&ROOM, "election/standby.rs", code), 0);
        assert_eq!(violations(&GAME, "rules.rs", "use crate::session::rounds::Rounds;"), 1);
    }

    #[test]
    fn only_the_routers_see_the_session() {
        for code in ["use super::Session;", "use super::*;", "use super::game::Game;"] {
            assert_eq!(violations(&GAME, "session/rounds.rs", code), 1, "{code}");
            assert_eq!(violations(&GAME, "session/messages.rs", code), 0, "{code}");
        }
        assert_eq!(violations(&ROOM, "peers.rs", "use crate::room::Room;"), 1);
    }

    #[test]
    fn a_module_that_is_in_no_layer_imports_no_owner() {
        assert_eq!(violations(&GAME, "session/attic.rs", "use super::rounds::Rounds;"), 1);
    }
}
