//! The game and the shopping list have the same service worker. Each needs a file of its own, because visitors'
//! browsers know the worker by its name, and readers copy the example out of the repository.

use anyhow::Result;
use fs_err as fs;
use xtask_play::workspace::Workspace;

const GAME: &str = "static/sw.js";
const EXAMPLE: &str = "examples/shopping-list/offline.js";

/// Checks that the two files are equal.
pub(super) fn check(workspace: &Workspace) -> Result<Option<String>> {
    let game = fs::read_to_string(workspace.root().join(GAME))?;
    let example = fs::read_to_string(workspace.root().join(EXAMPLE))?;
    Ok(compare(&game, &example))
}

/// The violation, if the two scripts differ.
fn compare(game: &str, example: &str) -> Option<String> {
    if game == example {
        return None;
    }
    Some(format!("{GAME} and {EXAMPLE} differ; copy the file that you changed over the other"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_equal_scripts_pass() {
        assert_eq!(compare("start();\n", "start();\n"), None);
        assert!(compare("start();\n", "start();\n// A comment.\n").is_some());
    }
}
