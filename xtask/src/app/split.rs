//! Cuts the app's WebAssembly into three parts: the first pages, the game with its lobby, and the pages of a match.
//! `src/app/second_part.rs` and `src/game_page/match_pages.rs` mark the functions at which it is cut, and ADR 0008 says
//! why.
//!
//! wasm-split-cli does the cutting. It moves the functions and data that only a marked function reaches into a module
//! of their own, which uses the memory and the function table of the first part. What both marked functions reach goes
//! into a further module, which is downloaded with the second part. The JavaScript that loads the modules is ours: a
//! few lines in the app's own script.

use std::{
    borrow::Cow,
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use wasmparser::{Parser, Payload};

use super::compile::bindgen;
use crate::{
    files::{files_below, has_extension},
    process::run_quietly,
    progress::Step,
    tools::{BINARYEN, Toolbox, WASM_SPLIT},
};

/// The module from which the later parts import the memory, the table and the globals.
const SHARED: &str = "__wasm_split";

/// The beginning of the name of the function by which the app asks for a part.
const LOAD: &str = "__wasm_split_load_";

/// For each later module: the prefix of the name that wasm-split-cli gives it, our name for it, and the marked function
/// that loads it.
const MODULES: [(&str, &str, &str); 3] = [
    ("split_game", "game.wasm", "game"),
    ("chunk_", "game-shared.wasm", "game"),
    ("split_pages", "match.wasm", "pages"),
];

/// The loader that wasm-split-cli writes. wasm-bindgen's script imports it, and ours takes its place.
const TOOLS_LOADER: &str = "./__wasm_split.js";

/// The beginning of the list of functions that the first part imports.
const IMPORTS: &str = "const import0 = {\n";

/// The JavaScript that loads the modules of a part. `loader` returns a function that takes a callback (an index into
/// the function table) and its data, loads the part, and passes the callback that data and whether loading succeeded.
/// With `isEarly`, the files are prefetched at once.
const LOADER: &str = "function loader(names, isEarly) {
    const urls = names.map((name) => new URL(name, import.meta.url));
    const early = isEarly ? urls.map((url) => fetch(url, { priority: 'low' }).catch(() => {})) : [];
    return async (callback, data) => {
        const load = async (url) => __wbg_load((await early.shift()) ?? (await fetch(url)), sharedImports());
        const isLoaded = await Promise.all(urls.map(load)).then(() => true, (error) => console.warn(error));
        wasm.__indirect_function_table.get(callback)(data, isLoaded === true);
    };
}";

/// A module that is downloaded after the first part.
pub(super) struct Module {
    pub(super) file: PathBuf,
    /// The name of the marked function with which it is loaded.
    part: &'static str,
}

/// Whether the tools for splitting are installed. They include wasm-opt: without it, the parts together would be much
/// larger than the unsplit module.
pub(super) fn is_possible(tools: &Toolbox) -> bool {
    tools.has(&WASM_SPLIT) && tools.has(&BINARYEN)
}

/// Cuts `wasm`, which the compiler wrote. The first part and its JavaScript go into `folder` under `name`, as
/// wasm-bindgen writes them. Returns the later modules, which are beside them.
///
/// # Errors
/// A tool fails, or writes something else than expected.
pub(super) fn split(
    step: &Step,
    tools: &Toolbox,
    wasm: &Path,
    name: &str,
    folder: &Path,
) -> Result<Vec<Module>> {
    let parts = tempfile::tempdir()?;
    let mut cut = tools.command("wasm-split-cli", &format!("--target web --out-name {name}"))?;
    cut.arg(wasm).arg(parts.path());
    run_quietly(step, cut)?;
    let first = parts.path().join(format!("{name}.wasm"));
    bindgen(&first, name).keep_lld_exports(true).omit_default_module_path(true).generate(folder)?;
    fs::remove_file(first)?;
    copy_later_modules(parts.path(), folder)
}

/// Adds the functions that load the `later` modules to the `script` of the first part.
///
/// # Errors
/// The script is not what wasm-bindgen writes.
pub(super) fn add_loaders(script: &Path, later: &[Module]) -> Result<()> {
    let mut names = BTreeSet::new();
    for module in later {
        names.extend(shared(&fs::read(&module.file)?)?);
    }
    Ok(fs::write(script, with_loaders(&fs::read_to_string(script)?, later, &names)?)?)
}

/// Copies the [`MODULES`] that wasm-split-cli wrote into `scratch`. It must have written no others.
fn copy_later_modules(scratch: &Path, folder: &Path) -> Result<Vec<Module>> {
    let mut files = files_below(scratch)?;
    files.retain(|file| has_extension(file, &["wasm"]));
    ensure!(files.len() == MODULES.len(), "the app was cut into other parts: {files:?}");
    let copy = |(start, name, part): (&str, &str, &'static str)| {
        let is_it = |file: &&PathBuf| file_name(file).starts_with(start);
        let source = files.iter().find(is_it).with_context(|| format!("{start}… is missing"))?;
        fs::copy(source, folder.join(name))?;
        Ok(Module { file: folder.join(name), part })
    };
    MODULES.into_iter().map(copy).collect()
}

fn file_name(file: &Path) -> Cow<'_, str> {
    file.file_name().unwrap_or_default().to_string_lossy()
}

/// The names of what a later module imports from the first part.
fn shared(module: &[u8]) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for payload in Parser::new(0).parse_all(module) {
        if let Payload::ImportSection(imports) = payload? {
            for import in imports.into_imports() {
                let import = import?;
                ensure!(import.module == SHARED, "a module imports from {}", import.module);
                names.push(import.name.to_owned());
            }
        }
    }
    Ok(names)
}

/// wasm-bindgen's `script` with the functions that load the `later` modules. If the page's address names a game, the
/// second part is fetched as soon as the script runs.
fn with_loaders(script: &str, later: &[Module], shared: &BTreeSet<String>) -> Result<String> {
    ensure!(script.contains(TOOLS_LOADER), "the script does not import the loader");
    let lines: Vec<&str> = script.lines().filter(|line| !line.contains(TOOLS_LOADER)).collect();
    let script = lines.join("\n");
    let (before, after) = script.split_once(IMPORTS).context("the script has no imports")?;
    let shared = shared.iter().map(|name| format!("{name}: wasm.{name}")).collect::<Vec<_>>();
    let shared = shared.join(", ");
    let files = |part| {
        let modules = later.iter().filter(|module| module.part == part);
        modules.map(|module| file_name(&module.file)).collect::<Vec<_>>()
    };
    let (game, pages) = (files("game"), files("pages"));
    Ok(format!(
        "{before}{IMPORTS}        {LOAD}game: loadGame,\n        {LOAD}pages: loadPages,\n{after}
{LOADER}
const sharedImports = () => ({{ {SHARED}: {{ {shared} }} }});
const loadGame = loader({game:?}, location.hash);
const loadPages = loader({pages:?}, false);
"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str = "import * as import1 from \"./__wasm_split.js\"\n\
        import * as import2 from \"./__wasm_split.js\"\n\
        let wasm;\n    const import0 = {\n        a: b,\n    };\n    return {\n        \
        \"./app_bg.js\": import0,\n        \"./__wasm_split.js\": import1,\n    };\n";

    #[test]
    fn the_script_loads_each_part_with_what_the_first_one_shares() {
        let later = MODULES.map(|(_, name, part)| Module { file: name.into(), part });
        let shared = ["memory", "table"].map(str::to_owned).into();
        let script = with_loaders(SCRIPT, &later, &shared).unwrap();
        for expected in [
            "__wasm_split_load_pages: loadPages,\n        a: b",
            "{ memory: wasm.memory, table: wasm.table }",
            r#"loadGame = loader(["game.wasm", "game-shared.wasm"], location.hash)"#,
            r#"loadPages = loader(["match.wasm"], false)"#,
        ] {
            assert!(script.contains(expected), "{script}");
        }
        assert!(!script.contains(TOOLS_LOADER), "{script}");
    }

    #[test]
    fn a_script_without_the_loader_is_an_error() {
        assert!(with_loaders("const import0 = {\n};", &[], &BTreeSet::new()).is_err());
    }

    #[test]
    fn an_app_must_be_cut_into_exactly_the_expected_modules() {
        let (scratch, folder) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let is_accepted_with = |name: &str| {
            fs::write(scratch.path().join(name), "").unwrap();
            copy_later_modules(scratch.path(), folder.path()).is_ok()
        };
        let names = ["split_game.wasm", "chunk_1.wasm", "split_pages.wasm", "chunk_2.wasm"];
        assert_eq!(names.map(is_accepted_with), [false, false, true, false]);
    }
}
