//! Makes the files of the app smaller, with wasm-opt and esbuild. A step whose tool is missing is left out.
//!
//! wasm-bindgen names each function at the boundary between wasm and JavaScript with some forty characters. The name is
//! in both files and, being half hash, hardly compresses. wasm-opt shortens the names in the wasm to one or two
//! characters and prints the mapping. This module applies the mapping to the JavaScript, which no published tool does.

use std::{ffi::OsStr, path::Path};

use anyhow::{Context, Result, bail};
use fs_err as fs;
use serde::Deserialize;

use crate::{
    floor,
    process::{capture, run_quietly},
    progress::Step,
    tools::{BINARYEN, ESBUILD, Toolbox},
};

/// The features with which the app is compiled, and which all supported browsers have. wasm-opt refuses a module
/// that uses another one. It can't read them from the file, because the section that lists them was stripped.
const WASM_FEATURES: [&str; 5] = [
    "--enable-bulk-memory",
    "--enable-multivalue",
    "--enable-mutable-globals",
    "--enable-nontrapping-float-to-int",
    "--enable-sign-ext",
];

/// wasm-opt's passes, chosen for the size after brotli. Functions are ordered by name, because similar functions
/// compress best side by side. Inlining a large function into its only caller compresses worse; inlining a tiny one
/// into all callers compresses better. The last passes order the locals by their use. `local-cse` is skipped, because a
/// repeated expression compresses better than a local that holds it.
const PASSES: &str = "--low-memory-unused --skip-pass=local-cse \
                      --one-caller-inline-max-function-size=30 \
                      --always-inline-max-function-size=6 -Oz --flatten --rereloop -Oz \
                      --dae-optimizing -Oz -Oz --reorder-functions-by-name --strip-producers \
                      --strip-target-features --coalesce-locals-learning --reorder-locals";

/// The pass that shortens the names that the wasm and its JavaScript share, and prints them.
const SHORT_NAMES: &str = "--minify-imports-and-exports-and-modules";

/// The new name of the module that the wasm imports from; wasm-opt always takes this one.
const MODULE: &str = "a";

/// The names that wasm-opt replaced.
#[derive(Debug, Deserialize)]
struct Names {
    /// Module, old name, new name.
    imports: Vec<(String, String, String)>,
    /// Old name, new name.
    exports: Vec<(String, String)>,
}

/// Optimises the app's module, and shortens the names that it shares with its `script`.
///
/// # Errors
/// wasm-opt fails, or the script is not what wasm-bindgen writes.
pub(super) fn app(tools: &Toolbox, wasm: &Path, script: &Path) -> Result<()> {
    let Some(names) = optimise(tools, wasm, &format!("{PASSES} {SHORT_NAMES}"))? else {
        return Ok(());
    };
    let names = serde_json::from_str(&names).context("can't read wasm-opt's list of names")?;
    Ok(fs::write(script, renamed(&fs::read_to_string(script)?, &names)?)?)
}

/// Optimises a module of the app's later parts.
///
/// # Errors
/// wasm-opt fails.
pub(super) fn later_part(tools: &Toolbox, wasm: &Path) -> Result<()> {
    optimise(tools, wasm, PASSES).map(drop)
}

/// Optimises a module that few players load, with quicker passes.
///
/// # Errors
/// wasm-opt fails.
pub(super) fn module(tools: &Toolbox, wasm: &Path) -> Result<()> {
    optimise(tools, wasm, "-Oz --strip-producers").map(drop)
}

/// Minifies a script, a style sheet or a page for the oldest supported browsers. Other files stay as they are.
///
/// # Errors
/// esbuild fails.
pub(super) fn minify(step: &Step, tools: &Toolbox, file: &Path) -> Result<()> {
    match file.extension().and_then(OsStr::to_str) {
        Some("js" | "css") if tools.has(&ESBUILD) => {
            let mut esbuild =
                tools.command("esbuild", "--minify --allow-overwrite --format=esm")?;
            esbuild.arg(floor::esbuild_target()).arg(file);
            esbuild.arg(format!("--outfile={}", file.display()));
            run_quietly(step, esbuild).map(drop)
        }
        Some("html") => Ok(fs::write(file, compact(&fs::read_to_string(file)?))?),
        _ => Ok(()),
    }
}

/// Strips a page of indentation, empty lines, and whole-line comments in its scripts.
pub(super) fn compact(html: &str) -> String {
    let is_comment =
        |line: &str| line.starts_with("//") || line.starts_with("/**") && line.ends_with("*/");
    let lines = html.lines().map(str::trim).filter(|line| !line.is_empty() && !is_comment(line));
    lines.fold(String::new(), |page, line| page + line + "\n")
}

/// Runs wasm-opt on a module and returns what it prints, or `None` if there is no wasm-opt.
fn optimise(tools: &Toolbox, wasm: &Path, passes: &str) -> Result<Option<String>> {
    if !tools.has(&BINARYEN) {
        return Ok(None);
    }
    let mut wasm_opt = tools.command("wasm-opt", passes)?;
    wasm_opt.args(WASM_FEATURES).arg(wasm).arg("--output").arg(wasm);
    capture(wasm_opt).map(Some)
}

/// Applies wasm-opt's new names to the JavaScript. Imports are fields of one object; exports are fields of `wasm`.
fn renamed(script: &str, names: &Names) -> Result<String> {
    let mut script = script.to_owned();
    let modules = names.imports.iter().take(1);
    let modules = modules.map(|(module, ..)| (format!("\"{module}\": "), format!("{MODULE}: ")));
    let imports =
        names.imports.iter().map(|(_, old, new)| (format!(" {old}: "), format!(" {new}: ")));
    for (old, new) in imports.chain(modules) {
        if !script.contains(&old) {
            bail!("the JavaScript does not define {old}");
        }
        script = script.replace(&old, &new);
    }
    for (old, new) in &names.exports {
        script = with_field_renamed(&script, &format!("wasm.{old}"), &format!("wasm.{new}"));
    }
    Ok(script)
}

/// The script with the field `old` renamed. Longer names that begin with `old` are left alone.
fn with_field_renamed(script: &str, old: &str, new: &str) -> String {
    let mut parts = script.split(old);
    let mut renamed = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let longer = part.starts_with(|next: char| next.is_alphanumeric() || next == '_');
        renamed.push_str(if longer { old } else { new });
        renamed.push_str(part);
    }
    renamed
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str = "const imports = {\n        __wbg_add_12: function(arg0) {\n            \
                          wasm.malloc(arg0); wasm.malloc_more;\n        },\n};\n\
                          return { \"./app_bg.js\": imports };\n";

    fn names() -> Names {
        serde_json::from_str(
            r#"{ "imports": [["./app_bg.js", "__wbg_add_12", "b"]],
                 "exports": [["malloc", "c"], ["malloc_more", "d"], ["main", "e"]] }"#,
        )
        .unwrap()
    }

    #[test]
    fn imports_and_exports_are_renamed() {
        let script = renamed(SCRIPT, &names()).unwrap();
        assert!(script.contains("  b: function(arg0)"), "{script}");
        assert!(script.contains("wasm.c(arg0); wasm.d;"), "{script}");
        assert!(script.contains("{ a: imports }"), "{script}");
    }

    #[test]
    fn an_import_that_the_script_does_not_define_is_an_error() {
        assert!(renamed("const imports = {};", &names()).is_err());
    }

    #[test]
    fn a_page_keeps_all_but_comments_and_indentation() {
        let html = "<!doctype html>\n\n  <script>\n// d\n/** e */\n    c();\n  </script>\n";
        assert_eq!(compact(html), "<!doctype html>\n<script>\nc();\n</script>\n");
    }
}
