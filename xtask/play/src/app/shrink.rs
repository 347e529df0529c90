//! Makes the files of the app smaller, with wasm-opt and esbuild. A step whose tool is missing is skipped.

use std::{ffi::OsStr, path::Path};

use anyhow::Result;
use fs_err as fs;

use super::browserslist;
use crate::{
    process::run_quietly,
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

/// Optimises a module for size.
///
/// # Errors
/// wasm-opt fails.
pub(super) fn optimise_wasm(step: &Step, tools: &Toolbox, wasm: &Path) -> Result<()> {
    if !tools.has(&BINARYEN) {
        return Ok(());
    }
    // The pass `local-cse` replaces repeated expressions, which brotli compresses better than their replacements.
    let mut wasm_opt = tools.command("wasm-opt", "-Oz --skip-pass=local-cse")?;
    wasm_opt.args(WASM_FEATURES).arg(wasm).arg("--output").arg(wasm);
    run_quietly(step, wasm_opt).map(drop)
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
            esbuild.arg(browserslist::esbuild_target()).arg(file);
            esbuild.arg(format!("--outfile={}", file.display()));
            run_quietly(step, esbuild).map(drop)
        }
        Some("html") => Ok(fs::write(file, compact_html(&fs::read_to_string(file)?))?),
        _ => Ok(()),
    }
}

/// Strips a page of indentation, empty lines, and whole-line comments in its scripts.
pub(super) fn compact_html(html: &str) -> String {
    let is_comment =
        |line: &str| line.starts_with("//") || (line.starts_with("/**") && line.ends_with("*/"));
    let lines = html.lines().map(str::trim).filter(|line| !line.is_empty() && !is_comment(line));
    lines.fold(String::new(), |page, line| page + line + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_keeps_all_but_comments_and_indentation() {
        let html = "<!doctype html>\n\n  <script>\n// d\n/** e */\n    c();\n  </script>\n";
        assert_eq!(compact_html(html), "<!doctype html>\n<script>\nc();\n</script>\n");
    }
}
