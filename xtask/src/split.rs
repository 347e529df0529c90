//! Cuts the app's WebAssembly in two: what the first pages need, and the game. `src/app/second_part.rs`
//! marks the function at which it is cut, and ADR 0008 tells why.
//!
//! wasm-split-cli does the cutting. It moves the functions and data that only the marked function
//! reaches into a module of its own, which uses the memory and the function table of the first one.
//! The JavaScript that loads it is ours: a few lines in the app's own script.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use wasmparser::{Parser, Payload};

use crate::{
    files::{files_below, has_extension},
    process::run_quietly,
    progress::Step,
    shrink::App,
    tools::{BINARYEN, Toolbox, WASM_SPLIT},
};

/// The feature of the app that marks the function.
pub(crate) const FEATURE: &str = "split";

/// The module from which the second part imports the memory, the table and the globals.
const SHARED: &str = "__wasm_split";

/// The function by which the first part asks for the second one.
const LOAD: &str = "__wasm_split_load_game";

/// The JavaScript's import of that function from a script that wasm-split-cli writes.
const TOOLS_LOADER: [&str; 2] = ["import * as import1 from ", "\"./__wasm_split.js\": import1,"];

/// The beginning of the list of functions that the first part imports.
const IMPORTS: &str = "const import0 = {\n";

/// Whether the tools for it are there. The module must be optimised afterwards, or the parts together
/// would be much larger than the whole.
pub(crate) fn is_possible(tools: &Toolbox) -> bool {
    tools.has(&WASM_SPLIT) && tools.has(&BINARYEN)
}

/// Cuts `wasm`, which the compiler wrote, and puts both parts and their JavaScript in place of the app
/// that trunk left in `dist`. Uses and empties the folder `scratch`.
///
/// # Errors
/// A tool fails, or writes something else than expected.
pub(crate) fn split(
    step: &Step,
    tools: &Toolbox,
    wasm: &Path,
    scratch: &Path,
    dist: &Path,
) -> Result<()> {
    let app = App::find(dist)?;
    if scratch.exists() {
        fs::remove_dir_all(scratch)?;
    }
    fs::create_dir_all(scratch)?;
    let mut cut = tools.command("wasm-split-cli", "--target web --out-name")?;
    cut.arg(&app.name).arg(wasm).arg(scratch);
    run_quietly(step, cut)?;

    let line =
        "--target web --no-typescript --keep-lld-exports --omit-default-module-path --out-name";
    let mut bindgen = tools.command("wasm-bindgen", line)?;
    let first = scratch.join(format!("{}.wasm", app.name));
    bindgen.arg(&app.name).arg("--out-dir").arg(dist).arg(&first);
    run_quietly(step, bindgen)?;

    let second = fs::read(second_part(scratch, &first)?)?;
    let file = app.second_part();
    let name = file.file_name().and_then(|name| name.to_str()).context("the name is not UTF-8")?;
    let script = with_loader(&fs::read_to_string(&app.script)?, name, &shared(&second)?)?;
    fs::write(&app.script, script)?;
    fs::write(&file, second)?;
    let page = dist.join("index.html");
    Ok(fs::write(&page, with_reference(&fs::read_to_string(&page)?, name)?)?)
}

/// The one module that wasm-split-cli wrote beside the `first`.
fn second_part(scratch: &Path, first: &Path) -> Result<PathBuf> {
    let files = files_below(scratch)?.into_iter();
    let mut parts = files.filter(|file| has_extension(file, &["wasm"]) && file != first);
    let part = parts.next().context("the app was not cut")?;
    ensure!(parts.next().is_none(), "the app was cut into more than two parts");
    Ok(part)
}

/// The names of what the second part imports from the first.
fn shared(second: &[u8]) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for payload in Parser::new(0).parse_all(second) {
        if let Payload::ImportSection(imports) = payload? {
            for import in imports.into_imports() {
                let import = import?;
                ensure!(import.module == SHARED, "the second part imports from {}", import.module);
                names.push(import.name.to_owned());
            }
        }
    }
    Ok(names)
}

/// wasm-bindgen's `script` with the function that loads the second part, the file `name`.
///
/// The function takes a callback, as an index into the table of functions, and calls it with the
/// given data and whether the part is loaded. If the address names a game, the file is fetched as soon
/// as the script runs.
fn with_loader(script: &str, name: &str, shared: &[String]) -> Result<String> {
    let mut lines: Vec<&str> = script.lines().collect();
    let before = lines.len();
    lines.retain(|line| !TOOLS_LOADER.iter().any(|part| line.trim_start().starts_with(part)));
    ensure!(lines.len() + TOOLS_LOADER.len() == before, "the script does not import the loader");
    let script = lines.join("\n");
    let (before, after) = script.split_once(IMPORTS).context("the script has no imports")?;
    let shared = shared.iter().map(|name| format!("{name}: wasm.{name}")).collect::<Vec<_>>();
    let shared = shared.join(", ");
    Ok(format!(
        "{before}{IMPORTS}        {LOAD}: loadSecondPart,\n{after}
const secondPart = new URL('{name}', import.meta.url);
let fetched = location.hash ? fetch(secondPart, {{ priority: 'low' }}).catch(() => {{}}) : undefined;
async function loadSecondPart(callback, data) {{
    let isLoaded = false;
    try {{
        const response = (await fetched) ?? (await fetch(secondPart));
        fetched = undefined;
        await __wbg_load(response, {{ {SHARED}: {{ {shared} }} }});
        isLoaded = true;
    }} catch (error) {{
        console.warn(error);
    }}
    wasm.__indirect_function_table.get(callback)(data, isLoaded);
}}
"
    ))
}

/// The page with a reference to the second part, by which the service worker knows the file. A browser
/// does not load a script of this type.
fn with_reference(page: &str, name: &str) -> Result<String> {
    let (head, body) = page.split_once("</head>").context("the page has no head")?;
    Ok(format!("{head}<script type=\"text/plain\" src=\"./{name}\"></script>\n</head>{body}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str = "import * as import1 from \"./__wasm_split.js\"\n\
        let wasm;\n    const import0 = {\n        a: b,\n    };\n    return {\n        \
        \"./app_bg.js\": import0,\n        \"./__wasm_split.js\": import1,\n    };\n";

    #[test]
    fn the_script_loads_the_second_part_with_what_the_first_one_shares() {
        let shared = ["memory", "table"].map(str::to_owned);
        let script = with_loader(SCRIPT, "game-1.wasm", &shared).unwrap();
        assert!(
            script.contains("__wasm_split_load_game: loadSecondPart,\n        a: b"),
            "{script}"
        );
        assert!(script.contains("{ memory: wasm.memory, table: wasm.table }"), "{script}");
        assert!(script.contains("new URL('game-1.wasm', import.meta.url)"), "{script}");
        assert!(!script.contains("import1"), "{script}");
    }

    #[test]
    fn a_script_without_the_loader_is_an_error() {
        assert!(with_loader("const import0 = {\n};", "game-1.wasm", &[]).is_err());
    }

    #[test]
    fn an_app_must_be_cut_into_exactly_two_parts() {
        let folder = tempfile::tempdir().unwrap();
        let [first, second, third] =
            ["a.wasm", "b.wasm", "c.wasm"].map(|name| folder.path().join(name));
        fs::write(&first, "").unwrap();
        assert!(second_part(folder.path(), &first).is_err());
        fs::write(&second, "").unwrap();
        assert_eq!(second_part(folder.path(), &first).unwrap(), second);
        fs::write(&third, "").unwrap();
        assert!(second_part(folder.path(), &first).is_err());
    }

    #[test]
    fn the_page_names_the_second_part_in_its_head() {
        let page = with_reference("<head></head><body>", "game-1.wasm").unwrap();
        assert!(page.contains(" src=\"./game-1.wasm\"></script>\n</head><body>"), "{page}");
    }
}
