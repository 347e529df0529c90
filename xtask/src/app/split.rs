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

use super::compile::bindgen;
use crate::{
    files::{files_below, has_extension},
    process::run_quietly,
    progress::Step,
    tools::{BINARYEN, Toolbox, WASM_SPLIT},
};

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
pub(super) fn is_possible(tools: &Toolbox) -> bool {
    tools.has(&WASM_SPLIT) && tools.has(&BINARYEN)
}

/// Cuts `wasm`, which the compiler wrote. The first part and its JavaScript go into `folder` under `name`, as
/// wasm-bindgen writes them. Returns the path of the second part, which is beside them.
///
/// # Errors
/// A tool fails, or writes something else than expected.
pub(super) fn split(
    step: &Step,
    tools: &Toolbox,
    wasm: &Path,
    name: &str,
    folder: &Path,
) -> Result<PathBuf> {
    let parts = tempfile::tempdir()?;
    let mut cut = tools.command("wasm-split-cli", &format!("--target web --out-name {name}"))?;
    cut.arg(wasm).arg(parts.path());
    run_quietly(step, cut)?;
    let (first, second) = (parts.path().join(format!("{name}.wasm")), folder.join("game.wasm"));
    bindgen(&first, name).keep_lld_exports(true).omit_default_module_path(true).generate(folder)?;
    fs::copy(second_part(parts.path(), &first)?, &second)?;
    Ok(second)
}

/// Adds the function that loads the `second` part to the `script` of the first one.
///
/// # Errors
/// The script is not what wasm-bindgen writes.
pub(super) fn add_loader(script: &Path, second: &Path) -> Result<()> {
    let name = second.file_name().unwrap_or_default().to_string_lossy();
    let shared = shared(&fs::read(second)?)?;
    Ok(fs::write(script, with_loader(&fs::read_to_string(script)?, &name, &shared)?)?)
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
}
