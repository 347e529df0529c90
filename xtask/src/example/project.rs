//! A copy of an example outside the repository, which is built as quickly as possible: without optimisation, and
//! without trunk.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use tempfile::TempDir;
use toml::Value;
use xtask_play::{
    app::compile::bindgen,
    files::copy_below,
    process::run_quietly,
    progress::Step,
    rust::{self, WASM_TARGET},
    workspace::Workspace,
};

/// What an example's manifest has where a reader writes the git URL.
pub(super) const PATH_DEPENDENCY: &str = r#"path = "../../crates/yew""#;

/// The copy, in a temporary folder.
pub(crate) struct Project<'a> {
    workspace: &'a Workspace,
    folder: TempDir,
    /// The name of the example's folder, which is also that of its program.
    name: String,
}

impl<'a> Project<'a> {
    /// Copies the example in this folder.
    ///
    /// # Errors
    /// A file can't be copied.
    pub(crate) fn copy(workspace: &'a Workspace, example: &Path) -> Result<Self> {
        let folder = tempfile::tempdir()?;
        for name in ["Cargo.toml", "index.html", "src"] {
            copy_below(&example.join(name), &folder.path().join(name))?;
        }
        // The wasm-bindgen of xtask fits only the version in this file.
        fs::copy(workspace.root().join("Cargo.lock"), folder.path().join("Cargo.lock"))?;
        let name = example.file_name().context("the example's folder has no name")?;
        Ok(Self { workspace, folder, name: name.to_string_lossy().into_owned() })
    }

    /// The folder of the copy.
    pub(crate) fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// Takes `seesaw-yew` from this folder.
    ///
    /// # Errors
    /// The manifest lacks the usual dependency.
    pub(crate) fn depend_on_path(&self, path: &Path) -> Result<()> {
        self.depend_on(&format!("path = {}", Value::from(path.display().to_string())))
    }

    /// Takes `seesaw-yew` from the registry.
    ///
    /// # Errors
    /// The manifest lacks the usual dependency.
    pub(crate) fn depend_on_version(&self, version: &str) -> Result<()> {
        self.depend_on(&format!(r#"version = "={version}""#))
    }

    /// Compiles the example for a browser, and returns the path of its WebAssembly. All projects share one target
    /// folder, so that their dependencies are compiled once.
    ///
    /// # Errors
    /// It does not compile.
    pub(crate) fn compile(&self, step: &Step) -> Result<PathBuf> {
        rust::ensure_wasm_target(step)?;
        let target = self.workspace.scratch().join("projects");
        let mut cargo = self.workspace.cargo(&format!("build --target {WASM_TARGET}"));
        cargo.current_dir(self.folder()).arg("--target-dir").arg(&target);
        // The user's flags are meant for this machine's processor and linker.
        cargo.env("CARGO_ENCODED_RUSTFLAGS", "");
        cargo.env("CARGO_PROFILE_DEV_DEBUG", "false").env("CARGO_INCREMENTAL", "0");
        run_quietly(step, cargo)?;
        Ok(target.join(WASM_TARGET).join(format!("debug/{}.wasm", self.name)))
    }

    /// Writes the page `NAME.html` into `site`, with the files by which it runs `wasm`. The page has no other files,
    /// and so no service worker.
    ///
    /// # Errors
    /// The example's page names no program, or a file can't be written.
    pub(crate) fn bundle(&self, wasm: &Path, name: &str, site: &Path) -> Result<()> {
        bindgen(wasm, name).generate(site)?;
        let page = fs::read_to_string(self.folder().join("index.html"))?;
        let link = page.lines().find(|line| line.contains(r#"data-trunk rel="rust""#));
        let script = format!("<script type=module>import run from './{name}.js'; run()</script>");
        let page = page.replace(link.context("the example's page names no program")?, &script);
        let names_asset = |line: &str| line.contains("<link") || line.contains("serviceWorker");
        let page = Vec::from_iter(page.lines().filter(|line| !names_asset(line))).join("\n");
        // Without an icon, browsers ask for `favicon.ico`.
        let page = page.replace("</head>", r#"<link rel="icon" href="data:,"></head>"#);
        Ok(fs::write(site.join(format!("{name}.html")), page)?)
    }

    fn depend_on(&self, source: &str) -> Result<()> {
        let manifest = fs::read_to_string(self.manifest())?;
        ensure!(manifest.contains(PATH_DEPENDENCY), "{} lacks `{PATH_DEPENDENCY}`", self.name);
        Ok(fs::write(self.manifest(), manifest.replace(PATH_DEPENDENCY, source))?)
    }

    fn manifest(&self) -> PathBuf {
        self.folder().join("Cargo.toml")
    }
}
