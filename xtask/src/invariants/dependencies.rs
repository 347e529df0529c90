//! The dependencies between the packages of this repository, which point down only, and those of
//! the sans-IO crates, none of which does I/O.

use anyhow::Result;
use cargo_metadata::{DependencyKind, Package};
use xtask_play::{process::capture, workspace::Workspace};

use super::SANS_IO;

/// The packages of this repository that each package may depend on, apart from its tests. A package
/// that is not in the table is a violation, and so is a row without a package.
const ARROWS: &[(&str, &[&str])] = &[
    ("harness", &[]),
    ("seesaw-derive", &[]),
    ("delta-crdt", &["seesaw-derive"]),
    ("seesaw-proof", &[]),
    ("seesaw-catalogue", &[]),
    ("seesaw-lab", &["delta-crdt", "seesaw-catalogue"]),
    ("seesaw-protocol", &["seesaw-proof"]),
    ("load", &["harness", "seesaw-protocol"]),
    ("seesaw-room", &["delta-crdt", "seesaw-proof", "seesaw-protocol"]),
    ("seesaw-yew", &["seesaw-proof", "seesaw-protocol", "seesaw-room"]),
    ("tutorial", &[]),
    ("game", &["delta-crdt", "seesaw-proof", "seesaw-protocol", "seesaw-room"]),
    ("broker", &["seesaw-protocol"]),
    ("world-counter", &["delta-crdt", "seesaw-protocol"]),
    ("practice", &["seesaw-proof", "seesaw-protocol", "seesaw-room", "game"]),
    ("sessions", &["seesaw-proof", "seesaw-protocol", "seesaw-room", "game", "practice"]),
    ("micro", &["delta-crdt", "seesaw-protocol", "seesaw-room", "game", "sessions"]),
    (
        "simulation",
        &[
            "harness",
            "delta-crdt",
            "seesaw-proof",
            "seesaw-protocol",
            "seesaw-room",
            "game",
            "broker",
            "world-counter",
            "practice",
        ],
    ),
    ("server", &["seesaw-protocol", "broker", "world-counter"]),
    ("bot", &["seesaw-proof", "seesaw-protocol", "seesaw-room", "game", "practice"]),
    (
        "seesaw",
        &[
            "seesaw-proof",
            "seesaw-catalogue",
            "seesaw-lab",
            "seesaw-protocol",
            "seesaw-room",
            "seesaw-yew",
            "game",
            "practice",
        ],
    ),
    ("e2e", &["harness"]),
    ("fuzz", &[]),
    ("xtask-play", &[]),
    ("xtask", &["harness", "xtask-play"]),
];

/// Crates that bring a clock, the system's randomness, a socket, a thread or the browser with them.
const OUTSIDE: [&str; 22] = [
    "async-io",
    "async-std",
    "chrono",
    "crossbeam",
    "getrandom",
    "gloo",
    "hyper",
    "instant",
    "js-sys",
    "mio",
    "rayon",
    "reqwest",
    "smol",
    "socket2",
    "time",
    "tokio",
    "tungstenite",
    "wasm-bindgen",
    "wasm-bindgen-futures",
    "web-sys",
    "web-time",
    "yew",
];

/// Compares the dependencies with the table.
pub(super) fn check_arrows(packages: &[&Package]) -> Vec<String> {
    let local = |package: &Package| {
        let local = package.dependencies.iter().filter(|dependency| {
            dependency.path.is_some() && dependency.kind != DependencyKind::Development
        });
        local.map(|dependency| dependency.name.clone()).collect()
    };
    let packages = packages.iter().map(|package| (package.name.to_string(), local(package)));
    let packages: Vec<(String, Vec<String>)> = packages.collect();
    let names: Vec<&str> = packages.iter().map(|(name, _)| name.as_str()).collect();
    let mut violations = check_rows(&names);
    violations.extend(packages.iter().flat_map(|(name, taken)| check_arrow(name, taken)));
    violations
}

fn check_rows(packages: &[&str]) -> Vec<String> {
    let rows = ARROWS.iter().filter(|(row, _)| !packages.contains(row));
    rows.map(|(row, _)| format!("{row} is in the table of dependencies, but does not exist"))
        .collect()
}

fn check_arrow(package: &str, taken: &[String]) -> Vec<String> {
    let Some((_, granted)) = ARROWS.iter().find(|(name, _)| *name == package) else {
        return vec![format!("{package} is not in the table of dependencies")];
    };
    let others = taken.iter().filter(|name| !granted.contains(&name.as_str()));
    others.map(|name| format!("{package} depends on {name}, which is not below it")).collect()
}

/// Looks for crates that do I/O among all dependencies of the sans-IO crates.
pub(super) fn check_sans_io(workspace: &Workspace) -> Result<Vec<String>> {
    let mut violations = Vec::new();
    for package in SANS_IO {
        // Use `cargo tree`, because cargo's metadata unifies the features of all packages.
        let options = "--edges normal,build --target all --prefix none --format {p}";
        let tree = capture(workspace.cargo(&format!("tree --package {package} {options}")))?;
        violations.extend(check_tree(package, &tree));
    }
    Ok(violations)
}

fn check_tree(package: &str, tree: &str) -> Vec<String> {
    let names = tree.lines().filter_map(|line| line.split_whitespace().next());
    let mut outside: Vec<_> = names.filter(|name| OUTSIDE.contains(name)).collect();
    outside.sort_unstable();
    outside.dedup();
    outside.iter().map(|name| format!("{package} must do no I/O, but depends on {name}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dependency_that_points_up_is_a_violation() {
        assert_eq!(check_arrow("game", &["delta-crdt".to_owned()]), Vec::<String>::new());
        let violations = check_arrow("delta-crdt", &["seesaw-protocol".to_owned()]);
        assert_eq!(violations, ["delta-crdt depends on seesaw-protocol, which is not below it"]);
    }

    #[test]
    fn a_package_without_a_row_is_a_violation() {
        assert_eq!(check_arrow("newcomer", &[]).len(), 1);
    }

    #[test]
    fn a_row_without_a_package_is_a_violation() {
        let mut names = ARROWS.iter().map(|(name, _)| *name).collect::<Vec<_>>();
        assert_eq!(check_rows(&names), Vec::<String>::new());
        names.pop();
        assert_eq!(check_rows(&names).len(), 1);
    }

    #[test]
    fn no_row_points_up() {
        let place = |name: &str| ARROWS.iter().position(|(row, _)| *row == name).unwrap();
        for (name, granted) in ARROWS {
            assert!(granted.iter().all(|below| place(below) < place(name)), "{name}");
        }
    }

    #[test]
    fn an_indirect_dependency_that_does_io_is_a_violation() {
        let tree = "game v0.1.0 (/seesaw/crates/game)\nserde v1.0.229\nsome-crate v2.0.0\n\
                    web-sys v0.3.107\nweb-sys v0.3.107 (*)\n";
        assert_eq!(check_tree("game", tree), ["game must do no I/O, but depends on web-sys"]);
        assert_eq!(check_tree("game", "game v0.1.0\nserde v1.0.229\n"), Vec::<String>::new());
    }

    #[test]
    fn every_sans_io_crate_is_in_the_table() {
        assert!(SANS_IO.iter().all(|name| ARROWS.iter().any(|(row, _)| row == name)));
    }
}
