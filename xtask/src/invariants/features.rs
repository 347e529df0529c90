//! The features of the crates on which most others depend: each build of a first game gives them the features that they
//! have in the tests. With other features, cargo would compile them and all their dependents again, which takes minutes.

use anyhow::Result;
use xtask_play::{
    process::capture,
    workspace::{USUAL_PACKAGES, Workspace},
};

const NATIVE: &[&str] = &["indexmap", "libc", "log", "serde", "serde_json", "syn", "tokio"];

/// Each build's name, its selection of packages, and the crates that it shares with the tests.
const BUILDS: [(&str, &str, &[&str]); 3] = [
    ("xtask-play", "--package xtask-play", NATIVE),
    ("the server of `play`", USUAL_PACKAGES, NATIVE),
    ("the app", "--package seesaw --target wasm32-unknown-unknown", &["syn"]),
];

/// Compares each build with that of the tests.
pub(super) fn check(workspace: &Workspace) -> Result<Vec<String>> {
    // Other systems have other dependencies, which the manifests are not tuned for.
    if !cfg!(target_os = "linux") {
        return Ok(Vec::new());
    }
    let tree = |options: &str| {
        capture(
            workspace
                .cargo(&format!("tree {options} --prefix none --color never --format {{p}}:{{f}}")),
        )
    };
    let tested = tree(USUAL_PACKAGES)?;
    let mut violations = Vec::new();
    for (build, packages, shared) in BUILDS {
        let built = tree(&format!("{packages} --edges no-dev"))?;
        violations.extend(shared.iter().filter_map(|name| compare(build, name, &built, &tested)));
    }
    Ok(violations)
}

/// The violation, if the crate `name` has a line in the tree of a build that the tree of the tests lacks.
fn compare(build: &str, name: &str, built: &str, tested: &str) -> Option<String> {
    let tested: Vec<_> = lines_of(name, tested).collect();
    let other = lines_of(name, built).find(|line| !tested.contains(line))?;
    Some(format!("{build} compiles {other}, but the tests {tested:?}: add the missing features"))
}

fn lines_of<'a>(name: &str, tree: &'a str) -> impl Iterator<Item = &'a str> {
    // Cargo marks a crate that it has listed before.
    tree.lines().filter(move |line| line.split(' ').next() == Some(name) && !line.ends_with("(*)"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shared_crate_with_fewer_features_than_in_the_tests_is_a_violation() {
        let tested = "serde v1.0.0:rc,std\nserde_json v1.0.0:std\n";
        let check = |built| compare("play", "serde", built, tested);
        assert_eq!(check("serde v1.0.0:rc,std\nserde v1.0.0:rc,std (*)\nserde_json v1.0.0:"), None);
        assert!(check("serde v1.0.0:std").unwrap().contains("serde v1.0.0:rc,std"));
    }
}
