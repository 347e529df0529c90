//! Words that the sources of a crate may not contain: names of the browser's crates below the app,
//! and names of lints that would be switched off. It is a search for words in the text.

use std::path::Path;

use anyhow::Result;
use fs_err as fs;
use xtask_play::{
    files::{files_below, has_extension},
    workspace::Workspace,
};

use super::SANS_IO;

/// Words that the sources below a folder may not contain.
struct Rule {
    folder: String,
    words: &'static [&'static str],
    because: &'static str,
}

/// The crates that give access to the browser.
const BROWSER_WORDS: &[&str] = &["gloo", "js_sys", "wasm_bindgen", "web_sys", "yew"];

/// The paths that may use the browser's crates. They are the browser's shell, WebAssembly modules that are
/// loaded beside the app, and a page that is measured.
const BROWSER_MODULES: [&str; 4] =
    ["crates/yew", "crates/lab/src/page.rs", "crates/lab/src/page", "bench/library"];

/// The lints that keep I/O out of the sans-IO crates.
const LINT_WORDS: &[&str] = &["disallowed_methods", "disallowed_types"];

/// Searches all sources.
pub(super) fn check(workspace: &Workspace) -> Result<Vec<String>> {
    let mut violations = Vec::new();
    for rule in rules() {
        violations.extend(check_rule(workspace.root(), &rule)?);
    }
    Ok(violations)
}

fn rules() -> Vec<Rule> {
    let rule = |folder: &str, words, because| Rule { folder: folder.to_owned(), words, because };
    let mut rules = Vec::from(["crates", "testing", "bench"].map(|folder| {
        rule(folder, BROWSER_WORDS, "only the app and its other modules know the browser")
    }));
    rules.extend(SANS_IO.map(|package| {
        let folder = package.trim_start_matches("seesaw-").trim_start_matches("delta-");
        rule(&format!("crates/{folder}"), LINT_WORDS, "the strict lints stay on in sans-IO crates")
    }));
    rules
}

fn check_rule(root: &Path, rule: &Rule) -> Result<Vec<String>> {
    let files = files_below(&root.join(&rule.folder))?;
    let sources = files.iter().filter(|file| {
        has_extension(file, &["rs"])
            && !BROWSER_MODULES.iter().any(|it| file.starts_with(root.join(it)))
    });
    let mut violations = Vec::new();
    for file in sources {
        let name = file.strip_prefix(root).unwrap_or(file).display().to_string();
        violations.extend(check_text(&name, &fs::read_to_string(file)?, rule));
    }
    if files.is_empty() {
        violations.push(format!("{} does not exist, but there is a rule about it", rule.folder));
    }
    Ok(violations)
}

fn check_text(file: &str, text: &str, rule: &Rule) -> Vec<String> {
    let mut violations = Vec::new();
    for (line, number) in text.lines().zip(1..) {
        // The derive looks for this package in its user's manifest. A string imports nothing.
        let code = line.split("//").next().unwrap_or_default().replace("\"seesaw-yew\"", "");
        let identifiers = code.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
        violations.extend(
            identifiers
                .filter(|word| rule.words.contains(word))
                .map(|word| format!("{file}:{number} mentions {word}, but {}", rule.because)),
        );
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(folder: &str, text: &str) -> Vec<String> {
        let rules = rules();
        let rule = rules.iter().find(|rule| rule.folder == folder).unwrap();
        check_text("file.rs", text, rule)
    }

    #[test]
    fn a_crate_that_names_the_browser_is_a_violation() {
        assert_eq!(found("crates", "use web_sys::window;").len(), 1);
    }

    #[test]
    fn a_sans_io_crate_that_switches_a_lint_off_is_a_violation() {
        assert_eq!(found("crates/game", "#![allow(clippy::disallowed_types)]").len(), 1);
    }

    #[test]
    fn comments_and_longer_words_are_not_violations() {
        let text = "// web_sys is used elsewhere\nfn gloomy() {} // gloo";
        assert_eq!(found("crates", text), Vec::<String>::new());
    }

    #[test]
    fn the_name_of_our_package_is_not_a_violation_and_hides_none() {
        assert_eq!(found("crates", r#"find("seesaw-yew")"#), Vec::<String>::new());
        assert_eq!(found("crates", r#"yew::find("seesaw-yew")"#).len(), 1);
    }

    #[test]
    fn a_rule_about_a_missing_folder_is_a_violation() {
        let root = tempfile::tempdir().unwrap();
        for rule in rules() {
            assert_eq!(check_rule(root.path(), &rule).unwrap().len(), 1, "{}", rule.folder);
        }
    }
}
