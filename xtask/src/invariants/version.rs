//! The version: every package has the version that the newest section of the changelog names.

use anyhow::{Context, Result};
use fs_err as fs;
use xtask_play::workspace::Workspace;

/// Checks the versions of all packages.
pub(super) fn check(workspace: &Workspace) -> Result<Vec<String>> {
    let newest = of_changelog(workspace)?;
    let packages = workspace.packages().into_iter();
    Ok(packages.filter_map(|it| compare(&it.name, &it.version.to_string(), &newest)).collect())
}

/// The version in the first section heading of `CHANGELOG.md`.
///
/// # Errors
/// The file can't be read, or has no section.
pub(crate) fn of_changelog(workspace: &Workspace) -> Result<String> {
    let changelog = fs::read_to_string(workspace.root().join("CHANGELOG.md"))?;
    Ok(first_heading(&changelog).context("CHANGELOG.md has no section")?.to_owned())
}

/// The violation, if a package or program does not have the changelog's `newest` version.
pub(crate) fn compare(name: &str, version: &str, newest: &str) -> Option<String> {
    (version != newest)
        .then(|| format!("{name} has version {version}, but CHANGELOG.md begins with {newest}"))
}

/// The first word of the first section heading.
fn first_heading(changelog: &str) -> Option<&str> {
    changelog.lines().find_map(|line| line.strip_prefix("## "))?.split_whitespace().next()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_version_of_the_first_section_passes() {
        let changelog = "# Changelog\n\n## 0.2.0 (unreleased)\n\n## 0.1.0 (commit abc)\n";
        let newest = first_heading(changelog).unwrap();
        assert_eq!(compare("server", "0.2.0", newest), None);
        assert!(compare("server", "0.1.0", newest).is_some());
    }
}
