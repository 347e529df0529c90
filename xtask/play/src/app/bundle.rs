//! Writes the page and its files, under the names that trunk would give them.
//!
//! A file that the page links has the hash of its contents in its name, so that browsers may cache it for ever.

use std::{
    env::consts,
    hash::{DefaultHasher, Hash, Hasher},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use fs_err as fs;
use serde::Deserialize;

use super::{
    compile::{Profile, bindgen},
    page::{Asset, Kind, Page, Segment},
    shrink, split,
};
use crate::{
    files::{copy_below, files_below},
    process::{command, run_quietly},
    progress::Step,
    tools::Toolbox,
    workspace::Workspace,
};

/// A bundle that is being written into `folder`. Whichever `tools` are installed are used to shrink it.
pub(super) struct Bundle<'a> {
    pub(super) step: &'a Step,
    pub(super) workspace: &'a Workspace,
    pub(super) tools: &'a Toolbox,
    pub(super) profile: Profile,
    pub(super) folder: &'a Path,
}

/// The part of `Trunk.toml` that xtask follows too.
#[derive(Deserialize)]
struct TrunkToml {
    hooks: Vec<Hook>,
}

#[derive(Deserialize)]
struct Hook {
    stage: Option<String>,
    command: String,
    command_arguments: Vec<String>,
    windows: Option<Box<Hook>>,
}

impl Bundle<'_> {
    /// Writes all files.
    ///
    /// # Errors
    /// A file that the page names is missing, or a tool fails.
    pub(super) fn write(&self, page: &Page) -> Result<()> {
        self.run_hooks()?;
        let mut html = String::new();
        let mut preload = String::new();
        for segment in &page.segments {
            match segment {
                Segment::Html(text) => html += text,
                Segment::Asset(asset) => html += &self.add_asset(asset, &mut preload)?,
            }
        }

        // Over HTTP/1.1 only the first request after the page reuses an open connection. Give that connection to the
        // WebAssembly, which takes longest to load.
        let preload_position = html.find("<style>").or(html.find("</head>"));
        html.insert_str(preload_position.context("the page has no head")?, &preload);
        Ok(fs::write(self.folder.join("index.html"), shrink::compact_html(&html))?)
    }

    /// Runs the commands that `Trunk.toml` runs before a build. They join the style sheets and the service worker.
    fn run_hooks(&self) -> Result<()> {
        let root = self.workspace.root();
        let TrunkToml { hooks } = toml::from_str(&fs::read_to_string(root.join("Trunk.toml"))?)?;
        for hook in hooks.iter().filter(|hook| hook.stage.as_deref() == Some("pre_build")) {
            let hook = match &hook.windows {
                Some(windows) if consts::OS == "windows" => windows,
                _ => hook,
            };
            let mut program = command(&hook.command, "");
            program.args(&hook.command_arguments).current_dir(root);
            run_quietly(self.step, program)?;
        }
        Ok(())
    }

    /// Writes the files of an asset, and returns the HTML that replaces its element. For the app's WebAssembly, also
    /// sets `preload` to the HTML that fetches it early.
    fn add_asset(&self, asset: &Asset, preload: &mut String) -> Result<String> {
        let attributes = asset.output_attributes();
        let copy_hashed = || rename_with_hash(&self.copy(asset)?);
        Ok(match asset.kind {
            Kind::Copy => {
                self.copy(asset)?;
                String::new()
            }
            Kind::Icon => format!("<link rel=\"icon\" href=\"./{}\"{attributes}>", copy_hashed()?),
            Kind::Script => format!("<script src=\"./{}\"{attributes}>", copy_hashed()?),
            // These styles would block the first paint, so they are inlined.
            Kind::Styles if asset.attribute("media").is_none() => {
                let file = self.copy(asset)?;
                let styles = fs::read_to_string(&file)?;
                fs::remove_file(file)?;
                format!("<style>{styles}</style>")
            }
            Kind::Styles => {
                format!("<link rel=\"stylesheet\" href=\"./{}\"{attributes}>", copy_hashed()?)
            }
            Kind::InlineScript => {
                let file = self.workspace.root().join(asset.source());
                format!("<script>\n{}</script>", fs::read_to_string(file)?)
            }
            Kind::Module => {
                self.add_module(asset.program()?)?;
                String::new()
            }
            Kind::App => self.add_app(asset.program()?, preload)?,
        })
    }

    /// Copies an asset's file or folder into the bundle, minified, and returns the path of the copy.
    fn copy(&self, asset: &Asset) -> Result<PathBuf> {
        let copy = self.folder.join(asset.source().file_name().context("an asset has no file")?);
        copy_below(&self.workspace.root().join(asset.source()), &copy)?;
        for file in files_below(&copy)? {
            shrink::minify(self.step, self.tools, &file)?;
        }
        Ok(copy)
    }

    /// Writes a WebAssembly module and its JavaScript. The app loads them by name, so their names get no hash.
    fn add_module(&self, name: &str) -> Result<()> {
        self.step.note(&format!("bundling {name}"));
        bindgen(&self.profile.wasm_path(self.workspace, name), name).generate(self.folder)?;
        let (wasm, script) = self.bindgen_outputs(name);
        shrink::optimise_wasm(self.step, self.tools, &wasm)?;
        shrink::minify(self.step, self.tools, &script)
    }

    /// Writes the app's WebAssembly, in two parts if the tools allow it, and its JavaScript. Returns the HTML that
    /// starts the app, and sets `preload` to the HTML that fetches it early.
    fn add_app(&self, name: &str, preload: &mut String) -> Result<String> {
        self.step.note(&format!("bundling {name}"));
        let compiled = self.profile.wasm_path(self.workspace, name);
        let (wasm, script) = self.bindgen_outputs(name);
        let mut html = String::new();
        if split::is_possible(self.tools) {
            let second_part = split::split(self.step, self.tools, &compiled, name, self.folder)?;
            shrink::optimise_wasm(self.step, self.tools, &second_part)?;
            // The loader and the service worker find the file by this element, which a browser does not load.
            html = format!(
                "<script type=\"text/plain\" id=\"second-part\" src=\"./{}\"></script>\n",
                rename_with_hash(&second_part)?
            );
        } else {
            bindgen(&compiled, name).omit_default_module_path(true).generate(self.folder)?;
        }

        shrink::optimise_wasm(self.step, self.tools, &wasm)?;
        shrink::minify(self.step, self.tools, &script)?;
        let wasm_name = rename_with_hash(&wasm)?;
        let script_name = rename_with_hash(&script)?;

        *preload = format!(
            "<link rel=\"preload\" href=\"./{wasm_name}\" crossorigin=\"anonymous\" as=\"fetch\" \
             type=\"application/wasm\">"
        );
        // The event is the one that trunk's own script sends.
        Ok(format!(
            "{html}<link rel=\"modulepreload\" href=\"./{script_name}\" crossorigin=\"anonymous\">
            <script type=\"module\">
            import init from './{script_name}';
            const wasm = await init({{ module_or_path: './{wasm_name}' }});
            dispatchEvent(new CustomEvent('TrunkApplicationStarted', {{ detail: {{ wasm }} }}));
            </script>"
        ))
    }

    /// The WebAssembly and the JavaScript that wasm-bindgen writes under a name.
    fn bindgen_outputs(&self, name: &str) -> (PathBuf, PathBuf) {
        (self.folder.join(format!("{name}_bg.wasm")), self.folder.join(format!("{name}.js")))
    }
}

/// Renames `NAME.EXT` to `NAME-HASH.EXT`, and `NAME_bg.wasm` to `NAME-HASH_bg.wasm`. Returns the new name.
fn rename_with_hash(file: &Path) -> Result<String> {
    let mut hasher = DefaultHasher::new();
    fs::read(file)?.hash(&mut hasher);
    let mut name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let end = name.rfind("_bg.wasm").or(name.rfind('.')).unwrap_or(name.len());
    name.insert_str(end, &format!("-{:016x}", hasher.finish()));
    fs::rename(file, file.with_file_name(&name))?;
    Ok(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_named_for_its_contents_in_the_form_that_the_server_caches() {
        let folder = tempfile::tempdir().unwrap();
        let hashed = |name: &str, contents: &str| {
            fs::write(folder.path().join(name), contents).unwrap();
            rename_with_hash(&folder.path().join(name)).unwrap()
        };
        let script = hashed("app.js", "one");
        let hash = script.strip_prefix("app-").unwrap().strip_suffix(".js").unwrap();
        assert_eq!(hash.len(), 16, "{script}");
        assert!(u64::from_str_radix(hash, 16).is_ok(), "{script}");
        assert_eq!(fs::read_to_string(folder.path().join(&script)).unwrap(), "one");
        assert_eq!(hashed("app_bg.wasm", "one"), format!("app-{hash}_bg.wasm"));
        assert_ne!(hashed("app.js", "other"), script);
    }
}
