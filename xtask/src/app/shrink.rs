<<<<<<< Updated upstream
//! Makes the files that trunk writes smaller.
//!
//! Functions that report a panic become traps ([`traps`]), and wasm-opt optimises what is left.
//! Trunk can run wasm-opt itself, but not after another program.
=======
//! Makes the files of the app smaller, with wasm-opt and esbuild. A step whose tool is missing is left out.
>>>>>>> Stashed changes
//!
//! wasm-bindgen gives each function that the wasm and its JavaScript call in each other a name of
//! some forty characters. The name is in both files and, being half hash, hardly compresses.
//! wasm-opt replaces the names in the wasm by names of one or two characters and lists them; this
<<<<<<< Updated upstream
//! module replaces them in the JavaScript, which no published tool does. Then esbuild minifies the
//! scripts and the style sheet, and comments and indentation are removed from the page. Together
//! that is a twentieth of what a player downloads.

use std::{
    ffi::OsStr,
    path::{Path, PathBuf},
};
=======
//! module replaces them in the JavaScript, which no published tool does.

use std::{ffi::OsStr, path::Path};
>>>>>>> Stashed changes

use anyhow::{Context, Result, bail};
use fs_err as fs;
use serde::Deserialize;

use crate::{
<<<<<<< Updated upstream
    files::{files_below, fingerprint},
=======
>>>>>>> Stashed changes
    floor,
    process::{capture, run_quietly},
    progress::Step,
    tools::{BINARYEN, ESBUILD, Toolbox},
<<<<<<< Updated upstream
    traps,
=======
>>>>>>> Stashed changes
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

/// wasm-opt's passes, chosen by the size after brotli. Functions are ordered by name, because similar
/// functions compress best side by side. A large function compresses worse inside its only caller
/// than by itself, and a tiny one better inside of all callers. The last passes order the locals by
/// their use. A repeated expression compresses better than the local that `local-cse` would make of it.
const PASSES: &str = "--low-memory-unused --skip-pass=local-cse \
                      --one-caller-inline-max-function-size=30 \
                      --always-inline-max-function-size=6 -Oz --flatten --rereloop -Oz \
                      --dae-optimizing -Oz -Oz --reorder-functions-by-name --strip-producers \
                      --strip-target-features --coalesce-locals-learning --reorder-locals";

/// The pass that shortens the names that the wasm and its JavaScript share, and prints them.
const SHORT_NAMES: &str = "--minify-imports-and-exports-and-modules";

/// The new name of the module that the wasm imports from; wasm-opt always takes this one.
const MODULE: &str = "a";

<<<<<<< Updated upstream
/// The WebAssembly modules beside the app, as `index.html` names them: Ed25519 for browsers that lack it, and the lab.
/// Each is the program of this name in the package `seesaw-NAME`.
pub(crate) const OTHER_MODULES: [&str; 2] = ["ed25519", "lab"];

=======
>>>>>>> Stashed changes
/// The names that wasm-opt replaced.
#[derive(Debug, Deserialize)]
struct Names {
    /// Module, old name, new name.
    imports: Vec<(String, String, String)>,
    /// Old name, new name.
    exports: Vec<(String, String)>,
}

<<<<<<< Updated upstream
/// The files of the app in `dist`, as trunk names them.
pub(crate) struct App {
    /// The beginning of their names: the app's name and a hash.
    pub(crate) name: String,
    wasm: PathBuf,
    pub(crate) script: PathBuf,
}

impl App {
    /// Finds them.
    ///
    /// # Errors
    /// There is no app, or more than one.
    pub(crate) fn find(dist: &Path) -> Result<Self> {
        let files = files_below(dist)?;
        let mut apps = files.iter().filter_map(|wasm| {
            let name = wasm
                .file_name()?
                .to_str()?
                .strip_suffix("_bg.wasm")
                .filter(|name| !OTHER_MODULES.contains(name))?;
            let script = wasm.with_file_name(format!("{name}.js"));
            Some(Self { name: name.to_owned(), wasm: wasm.clone(), script })
        });
        match (apps.next(), apps.next()) {
            (Some(app), None) => Ok(app),
            (app, _) => {
                let found = if app.is_some() { "more than one app" } else { "no app" };
                bail!("there is {found} in {}", dist.display())
            }
        }
    }

    fn hash(&self) -> &str {
        self.name.rsplit('-').next().unwrap_or_default()
    }

    /// The file with the second part of the WebAssembly, if the app is split.
    pub(crate) fn second_part(&self) -> PathBuf {
        self.wasm.with_file_name(format!("game-{}.wasm", self.hash()))
    }

    /// Gives the files a hash of their present contents. The parts fit only each other, so a browser
    /// must never take one of them from another build out of its cache.
    fn rename(&self, dist: &Path) -> Result<()> {
        let files = [self.wasm.clone(), self.script.clone(), self.second_part()];
        let hash = fingerprint("", &files)?;
        for file in [self.script.clone(), dist.join("index.html")] {
            let text = fs::read_to_string(&file)?;
            fs::write(&file, text.replace(self.hash(), &hash))?;
        }
        for file in files.iter().filter(|file| file.exists()) {
            let name = file.file_name().and_then(|name| name.to_str()).unwrap_or_default();
            fs::rename(file, file.with_file_name(name.replace(self.hash(), &hash)))?;
        }
        Ok(())
    }
}

/// Shrinks the files that trunk left in `dist`. Steps whose tool is missing are left out.
///
/// # Errors
/// A tool fails, or a file is not what wasm-bindgen writes.
pub(crate) fn shrink(step: &Step, tools: &Toolbox, dist: &Path) -> Result<()> {
    let app = App::find(dist)?;
    if tools.has(&BINARYEN) {
        let names = serde_json::from_str(&optimise(tools, &app.wasm, SHORT_NAMES)?);
        let names = names.context("can't read wasm-opt's list of names")?;
        fs::write(&app.script, renamed(&fs::read_to_string(&app.script)?, &names)?)?;
        if app.second_part().exists() {
            optimise(tools, &app.second_part(), "")?;
        }
        for module in OTHER_MODULES.map(|name| dist.join(format!("{name}_bg.wasm"))) {
            let mut wasm_opt = tools.command("wasm-opt", "-Oz --strip-producers")?;
            wasm_opt.args(WASM_FEATURES).arg(&module).arg("--output").arg(&module);
            run_quietly(step, wasm_opt)?;
        }
    }
    for file in files_below(dist)? {
        match file.extension().and_then(OsStr::to_str) {
            Some("js" | "css") => minify(step, tools, &file)?,
            Some("html") => fs::write(&file, without_comments(&fs::read_to_string(&file)?))?,
            _ => {}
        }
    }
    app.rename(dist)
}

/// Replaces panics in a module by traps, and optimises it. Returns what the `last` passes print.
fn optimise(tools: &Toolbox, wasm: &Path, last: &str) -> Result<String> {
    fs::write(wasm, traps::in_place_of_panics(&fs::read(wasm)?)?)?;
    let mut wasm_opt = tools.command("wasm-opt", &format!("{PASSES} {last}"))?;
    wasm_opt.args(WASM_FEATURES).arg(wasm).arg("--output").arg(wasm);
    capture(wasm_opt)
}

/// Minifies a script or a style sheet for the oldest supported browsers, if esbuild is there.
fn minify(step: &Step, tools: &Toolbox, file: &Path) -> Result<()> {
    if !tools.has(&ESBUILD) {
        return Ok(());
    }
    let mut esbuild = tools.command("esbuild", "--minify --allow-overwrite --format=esm")?;
    esbuild.arg(floor::esbuild_target()).arg(file).arg(format!("--outfile={}", file.display()));
    run_quietly(step, esbuild).map(drop)
}

/// The page without comments, indentation and empty lines. Of its scripts' comments, those are removed that are
/// a whole line. No quoted text in it looks like a comment.
fn without_comments(html: &str) -> String {
    let mut parts = html.split("<!--");
    let mut kept = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        kept.push_str(part.split_once("-->").map_or("", |(_, after)| after));
    }
    let is_comment =
        |line: &str| line.starts_with("//") || line.starts_with("/**") && line.ends_with("*/");
    let kept = kept.replace("<script>//", "<script>\n//");
    let lines = kept.lines().map(str::trim).filter(|line| !line.is_empty() && !is_comment(line));
    lines.fold(String::new(), |page, line| page + line + "\n")
}

=======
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

/// Optimises the second part of the app.
///
/// # Errors
/// wasm-opt fails.
pub(super) fn second_part(tools: &Toolbox, wasm: &Path) -> Result<()> {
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

/// A page without indentation, empty lines, and those comments of its scripts that are a whole line.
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

>>>>>>> Stashed changes
/// The JavaScript with the new names of the wasm's imports, which are fields of one object, and of
/// its exports, which are read as fields of `wasm`.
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
<<<<<<< Updated upstream
    fn a_folder_must_contain_exactly_one_app() {
        let folder = tempfile::tempdir().unwrap();
        assert!(App::find(folder.path()).is_err());
        fs::write(folder.path().join("app-1a_bg.wasm"), "").unwrap();
        let app = App::find(folder.path()).unwrap();
        assert_eq!(app.script, folder.path().join("app-1a.js"));
        assert_eq!(app.second_part(), folder.path().join("game-1a.wasm"));
        fs::write(folder.path().join("more_bg.wasm"), "").unwrap();
        assert!(App::find(folder.path()).is_err());
    }

    #[test]
    fn other_contents_of_one_part_give_all_files_another_name() {
        let names = |second: &str| {
            let folder = tempfile::tempdir().unwrap();
            let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).unwrap();
            write("app-1a_bg.wasm", "");
            write("app-1a.js", "'game-1a.wasm'");
            write("game-1a.wasm", second);
            write("index.html", "app-1a.js");
            App::find(folder.path()).unwrap().rename(folder.path()).unwrap();
            let app = App::find(folder.path()).unwrap();
            let read = |file: &Path| fs::read_to_string(file).unwrap();
            assert!(read(&app.script).contains(&format!("game-{}.wasm", app.hash())));
            assert_eq!(read(&folder.path().join("index.html")), format!("{}.js", app.name));
            assert_eq!(read(&app.second_part()), second);
            app.name
        };
        assert_ne!(names("one"), names("other"));
    }

    #[test]
    fn a_page_keeps_all_but_comments_and_indentation() {
        let html =
            "<!doctype html>\n<!-- a\n  b -->\n  <script>// d\n/** e */\n    c();\n  </script>\n";
        assert_eq!(without_comments(html), "<!doctype html>\n<script>\nc();\n</script>\n");
=======
    fn a_page_keeps_all_but_comments_and_indentation() {
        let html = "<!doctype html>\n\n  <script>\n// d\n/** e */\n    c();\n  </script>\n";
        assert_eq!(compact(html), "<!doctype html>\n<script>\nc();\n</script>\n");
>>>>>>> Stashed changes
    }
}
