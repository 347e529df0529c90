//! The commands in the README's blocks, so that the installations run what a reader types.

use anyhow::{Context, Result};

const README: &str = include_str!("../../../README.md");

/// Words of the command that runs `trunk serve`.
pub(super) const TRUNK_SERVE: &str = "trunk serve";

/// Words of the command that builds the folder `dist` with trunk.
pub(super) const TRUNK_BUILD: &str = "trunk build";

/// Words of the command that serves that folder.
pub(super) const SERVE_DIST: &str = "--dist dist";

/// Words of the command that opens a tunnel.
pub(super) const SHARE: &str = "play --share";

/// Cargo's arguments in the first command with these `words`.
pub(super) fn cargo_line(words: &str) -> Result<&'static str> {
    let blocks = README.split("```").filter_map(|block| block.strip_prefix("sh"));
    let mut commands = blocks.flat_map(str::lines).filter_map(|line| line.split('#').next());
    let command = commands.find(|command| command.contains(words));
    let line = command.and_then(|command| command.trim().strip_prefix("cargo "));
    line.with_context(|| format!("the README has no command of cargo with `{words}`"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_readme_has_each_command_that_the_installations_run() {
        for words in [TRUNK_SERVE, TRUNK_BUILD, SERVE_DIST, SHARE] {
            let line = cargo_line(words).unwrap();
            assert!(line.contains(words), "{line}");
            assert!(!line.contains('#'), "{line}");
        }
    }
}
