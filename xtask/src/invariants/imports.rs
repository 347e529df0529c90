//! Checks the imports between the folders of the app against a table of what each folder may import. It also searches
//! some crates for import [`cycles`], and checks the imports between the session's [`owners`].

mod cycles;
mod owners;
mod reader;

use anyhow::{Context, Result};
use fs_err as fs;
use xtask_play::{
    files::{files_below, has_extension},
    workspace::Workspace,
};

use self::reader::{Import, imports};

/// The package whose folders these are.
const APP: &str = "seesaw";

/// A folder or file in `src/`, and the modules, crates and items that it may import. Its own items and the paths of
/// [`EVERYWHERE`] are always allowed.
type Row = (&'static str, &'static [&'static str]);

/// The paths that every folder may import.
const EVERYWHERE: &[&str] = &["core", "log", "std::collections", "std::rc"];

/// The table. A folder or file that is not in it is a violation, and so is an entry that nothing
/// uses.
const ROWS: &[Row] = &[
    ("main", &["seesaw::mount", "std::io::Write", "std::io::stdout", "talc::wasm"]),
    ("bin", &["seesaw_ed25519", "seesaw_lab"]),
    ("lib", &[]),
    (
        "app",
        &[
            "crate::browser",
            "crate::components",
            "crate::driver::prepare",
            "crate::driver::warm_up",
            "crate::game_page",
            "crate::input",
            "crate::storage",
            "crate::pages",
            "crate::report",
            "crate::text",
            "crate::view_model",
            "game::Opening",
            "gloo::events",
            "gloo::timers",
            "seesaw_protocol",
            "wasm_split_helpers",
            "yew",
        ],
    ),
    // The controller of a game. It reaches the browser through `browser` and `storage`.
    (
        "game_page",
        &[
            "crate::browser",
            "crate::components",
            "crate::driver",
            "crate::input",
            "crate::storage",
            "crate::pages",
            "crate::report",
            "crate::text",
            "crate::view_model",
            "game",
            "gloo::events",
            "gloo::timers",
            "practice",
            "seesaw_proof",
            "seesaw_protocol",
            "transport::reception",
            "yew::Callback",
            "yew::prelude",
        ],
    ),
    // Views touch no network, storage or clock.
    (
        "pages",
        &[
            "crate::components",
            "crate::text",
            "crate::view_model",
            "game",
            "seesaw_protocol",
            "yew::prelude",
        ],
    ),
    (
        "components",
        &[
            "crate::input::fingers",
            "crate::input::focus_warning",
            "crate::browser::grace",
            "crate::browser::sheets",
            "crate::browser::canvas",
            "crate::browser::wake_lock",
            "crate::text",
            "crate::view_model",
            "game",
            "js_sys::encode_uri_component",
            "seesaw_protocol",
            "qrcode",
            "wasm_bindgen::JsCast",
            "web_sys::Element",
            "web_sys::EventTarget",
            "web_sys::HtmlDialogElement",
            "web_sys::HtmlFormElement",
            "web_sys::HtmlInputElement",
            "yew::html::ChildrenProps",
            "yew::prelude",
        ],
    ),
    // Feeds the session. It reaches the browser through `browser`, `storage` and the shell.
    (
        "driver",
        &[
            "crate::browser",
            "crate::input",
            "crate::report",
            "crate::storage",
            "crate::view_model",
            "game",
            "gloo::events",
            "gloo::render",
            "gloo::timers",
            "practice",
            "seesaw_protocol",
            "seesaw_room",
            "seesaw_yew::shell",
            "transport",
            "yew::Callback",
        ],
    ),
    (
        "storage",
        &[
            "crate::browser",
            "crate::text",
            "crate::view_model::Best",
            "crate::view_model::FinishedRound",
            "crate::view_model::Route",
            "seesaw_protocol",
            "seesaw_yew::shell::identity",
            "seesaw_yew::shell::other_tabs",
        ],
    ),
    ("report", &["crate::browser", "gloo::events", "js_sys::Date", "seesaw_protocol"]),
    // The released interface. No other row names it, so the app itself can't use it.
    (
        "compat",
        &[
            "crate::components",
            "crate::input::keyboard",
            "crate::pages",
            "crate::view_model",
            "game",
            "seesaw_protocol",
            "seesaw_yew::shell::net",
            "yew::prelude",
        ],
    ),
    (
        "input",
        &[
            "crate::browser",
            "crate::storage::preferences",
            "crate::view_model",
            "game",
            "gloo::events",
            "gloo::timers",
            "js_sys",
            "wasm_bindgen",
            "web_sys",
            "yew::Callback",
        ],
    ),
    // The browser's interfaces outside of the network.
    (
        "browser",
        &[
            "crate::view_model",
            "game::Snapshot",
            "gloo::events",
            "gloo::render",
            "gloo::timers",
            "js_sys",
            "seesaw_protocol",
            "seesaw_yew::shell",
            "wasm_bindgen",
            "wasm_bindgen_futures",
            "web_sys",
        ],
    ),
    // These know neither the browser nor Yew.
    (
        "text",
        &[
            "seesaw_catalogue",
            "crate::view_model",
            "game",
            "seesaw_protocol",
            "seesaw_room::Event",
            "transport::reception",
        ],
    ),
    ("input/cooldown/rules", &["crate::view_model", "game"]),
    ("view_model", &["game", "seesaw_protocol", "seesaw_room"]),
];

/// Compares the sources of the app with the table.
pub(super) fn check(workspace: &Workspace) -> Result<Vec<String>> {
    let crates = dependencies(workspace);
    let files = files_below(&workspace.root().join("src"))?;
    let mut sources = Vec::new();
    for file in files.iter().filter(|file| has_extension(file, &["rs"])) {
        let name = file.strip_prefix(workspace.root().join("src")).unwrap_or(file);
        let imports = imports(name, &fs::read_to_string(file)?, &crates)
            .with_context(|| format!("can't parse {}", file.display()))?;
        sources.push((name.display().to_string(), imports));
    }
    Ok([
        compare(ROWS, &sources),
        cycles::check(workspace.root())?,
        owners::check(workspace.root())?,
    ]
    .concat())
}

/// The crates that the app can name.
fn dependencies(workspace: &Workspace) -> Vec<String> {
    let packages = workspace.packages();
    let app = packages.iter().filter(|package| package.name.as_str() == APP);
    let dependencies = app.flat_map(|package| &package.dependencies);
    let names = dependencies
        .map(|dependency| dependency.rename.as_ref().unwrap_or(&dependency.name).replace('-', "_"));
    names.chain(["core", "alloc", "std", APP].map(str::to_owned)).collect()
}

/// A sentence for each difference between the table and the sources, which are files in `src/` with
/// their imports.
fn compare(rows: &[Row], sources: &[(String, Vec<Import>)]) -> Vec<String> {
    let mut violations = Vec::new();
    for (file, imports) in sources {
        let name = row_name(rows, file);
        let Some((_, allowed)) = rows.iter().find(|(row, _)| *row == name) else {
            violations.push(format!("src/{file}: {name} is not in the table of imports"));
            continue;
        };
        let own = format!("crate::{}", name.replace('/', "::"));
        let allowed: Vec<&str> = allowed.iter().chain(EVERYWHERE).copied().chain([&*own]).collect();
        for Import { path, line } in imports {
            if !allowed.iter().any(|entry| covers(entry, path)) {
                let path = path.join("::");
                violations.push(format!("src/{file}:{line}: {name} may not import {path}"));
            }
        }
    }
    for (name, allowed) in rows {
        let of_row = sources.iter().filter(|(file, _)| row_name(rows, file) == *name);
        let imports: Vec<&Import> = of_row.clone().flat_map(|(_, imports)| imports).collect();
        if of_row.count() == 0 {
            violations.push(format!("src/{name} is in the table of imports, but does not exist"));
            continue;
        }
        let is_unused = |entry: &&&str| !imports.iter().any(|import| covers(entry, &import.path));
        violations.extend(
            allowed
                .iter()
                .filter(is_unused)
                .map(|entry| format!("src/{name} may import {entry}, but does not")),
        );
    }
    violations
}

/// The row of a file in `src/`: the innermost module around it that has a row, or else its top-level module.
fn row_name<'a>(rows: &[Row], file: &'a str) -> &'a str {
    let path: Vec<&str> = file.split(['/', '\\', '.']).collect();
    let is_around = |row: &&str| path.starts_with(&row.split('/').collect::<Vec<_>>());
    rows.iter().map(|row| row.0).filter(is_around).max_by_key(|row| row.len()).unwrap_or(path[0])
}

/// Whether an entry of the table allows a path: whether it is the path or one of its parents.
fn covers(entry: &str, path: &[String]) -> bool {
    let mut path = path.iter();
    entry.split("::").all(|segment| path.next().is_some_and(|found| found == segment))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    /// The violations of a file, apart from those about rows without files.
    fn violations(file: &str, text: &str) -> Vec<String> {
        let crates = ["core", "std", "game", "gloo", "js_sys", "web_sys", "yew"].map(str::to_owned);
        let imports = imports(Path::new(file), text, &crates).unwrap();
        let mut found = compare(ROWS, &[(file.to_owned(), imports)]);
        found.retain(|violation| violation.starts_with(&format!("src/{file}:")));
        found
    }

    #[test]
    fn the_app_keeps_to_the_table() {
        assert_eq!(check(&Workspace::load().unwrap()).unwrap(), Vec::<String>::new());
    }

    #[test]
    fn a_view_may_not_use_storage_clock_or_sound() {
        let calls = [
            "crate::browser::storage::Memory::Tab.load(key)",
            "crate::browser::clock::now()",
            "crate::browser::sound::play(notes)",
            "super::super::browser::clock::now()",
            "web_sys::window()",
            "::web_sys::window()",
            "gloo::timers::callback::Timeout::new(1, f)",
            "js_sys::Date::now()",
            "std::time::Instant::now()",
        ];
        for folder in ["pages", "components"] {
            let file = format!("{folder}/view.rs");
            for call in calls {
                let code = format!("fn view() {{ let value = {call}; }}");
                assert_eq!(violations(&file, &code).len(), 1, "{code}");
                let macro_code = format!("fn view() {{ html! {{ <p>{{ {call} }}</p> }} }}");
                assert_eq!(violations(&file, &macro_code).len(), 1, "{macro_code}");
            }
            let item = "use crate::{browser::{clock, storage::Memory}, text};";
            let found = violations(&file, item);
            assert_eq!(found.len(), 2, "{found:?}");
            let clock = format!("src/{file}:1: {folder} may not import crate::browser::clock");
            assert_eq!(found[0], clock);
        }
    }

    #[test]
    fn a_view_may_use_its_own_folder_the_view_model_and_yew() {
        let code = "use yew::prelude::*;\nuse super::icon::icon;\nuse crate::view_model::{self, Page};\n\
                    use web_sys::HtmlInputElement;\n\
                    fn view(page: Page) -> Html { html! { <p>{ crate::text::words() }</p> } }";
        assert_eq!(violations("components/view.rs", code), Vec::<String>::new());
    }

    #[test]
    fn a_released_item_may_be_exported_at_its_old_path_but_not_used() {
        assert_eq!(violations("pages.rs", "pub use crate::compat::pages::lobby;").len(), 0);
        assert_eq!(violations("pages.rs", "use crate::compat::pages::lobby;").len(), 1);
        assert_eq!(violations("pages.rs", "pub use crate::driver::Driver;").len(), 1);
    }

    #[test]
    fn the_rules_of_the_cooldown_stay_plain_rust_within_their_folder() {
        let code = "use web_sys::Event;";
        assert_eq!(violations("input/cooldown/keys.rs", code).len(), 0);
        assert_eq!(violations("input/cooldown/rules/shields.rs", code).len(), 1);
    }

    #[test]
    fn an_entry_covers_its_children_but_not_its_parent() {
        let covered = |path: &str| {
            covers("web_sys::HtmlElement", &path.split("::").map(str::to_owned).collect::<Vec<_>>())
        };
        assert!(covered("web_sys::HtmlElement"));
        assert!(covered("web_sys::HtmlElement::focus"));
        assert!(!covered("web_sys"));
        assert!(!covered("web_sys::*"));
        assert!(!covered("web_sys::HtmlElementEvent"));
    }

    #[test]
    fn a_folder_without_a_row_and_a_loose_file_are_violations() {
        for file in ["attic/box.rs", "loose.rs"] {
            let found = violations(file, "");
            assert_eq!(found.len(), 1, "{found:?}");
            assert!(found[0].ends_with("is not in the table of imports"), "{found:?}");
        }
    }

    #[test]
    fn a_row_without_files_and_an_entry_without_use_are_violations() {
        let rows: &[Row] = &[("text", &["game"]), ("attic", &[])];
        let found = compare(rows, &[("text.rs".to_owned(), Vec::new())]);
        let expected = [
            "src/text may import game, but does not",
            "src/attic is in the table of imports, but does not exist",
        ];
        assert_eq!(found, expected);
    }
}
