//! The programs and packages that the commands need beyond the Rust toolchain, in pinned versions.
//!
//! Each is looked for on `PATH`, then in the project's cache (`$SEESAW_CACHE`, or `seesaw` in the
//! user's cache folder), where every version has a folder of its own. A missing tool is installed
//! there, so that nothing of the user's is replaced. A crate is compiled only if it can't be had prebuilt: from
//! conda-forge, where micromamba, mamba or conda is installed, or from GitHub through cargo-binstall.
//!
//! A command obtains only the tools that it runs. `cargo xtask play` runs none.

use std::{
    env::{self, consts},
    ffi::OsString,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, ensure};
use etcetera::base_strategy::{BaseStrategy as _, choose_native_strategy};
use fs_err as fs;
use which::{which, which_in};

use crate::{
    npm::Project,
    process::{capture, command, run_quietly},
    progress::Step,
    snap::is_snap,
    workspace::Workspace,
};

/// A package with programs or files that the commands use.
#[derive(Debug)]
pub struct Tool {
    name: &'static str,
    source: Source,
    /// The programs to look for on `PATH`. A tool with plugins names none, because it must be installed beside them.
    programs: &'static [&'static str],
}

/// The registry that a tool is installed from.
#[derive(Debug)]
enum Source {
    /// The Rust package registry: the name of the crate, and flags for `cargo install`.
    Crates(&'static str, &'static str),
    /// npm, under the tool's own name: the folder in `xtask/npm` whose packages are installed together.
    Npm(&'static str),
}

/// Whether a crate is compiled if it can't be downloaded.
#[derive(Clone, Copy)]
pub(crate) enum Compile {
    IfNeeded,
    Never,
}

/// Bundles the app without xtask. It is built without the features that download tools and check for updates.
pub(crate) const TRUNK: Tool = Tool {
    name: "trunk",
    source: Source::Crates("trunk", "--locked --no-default-features"),
    programs: &["trunk"],
};

/// The command of wasm-bindgen, which trunk runs. It is not compiled with its lock file, which names a withdrawn
/// version of a dependency.
pub(crate) const WASM_BINDGEN: Tool = Tool {
    name: "wasm-bindgen",
    source: Source::Crates("wasm-bindgen-cli", "--bin wasm-bindgen"),
    programs: &["wasm-bindgen"],
};

/// Contains wasm-opt, which makes the app a quarter smaller.
pub(crate) const BINARYEN: Tool = Tool::npm("binaryen", "binaryen", &["wasm-opt"]);

/// Minifies JavaScript and CSS.
pub const ESBUILD: Tool = Tool::npm("esbuild", "esbuild", &["esbuild"]);

/// Cuts the app's WebAssembly in two.
pub(crate) const WASM_SPLIT: Tool = Tool {
    name: "wasm-split-cli",
    source: Source::Crates("wasm_split_cli_support", "--features build-binary"),
    programs: &["wasm-split-cli"],
};

/// Drives Firefox in tests.
pub const GECKODRIVER: Tool = Tool {
    name: "geckodriver",
    source: Source::Crates("geckodriver", "--locked"),
    programs: &["geckodriver"],
};

/// Checks the licences, sources and security advisories of all dependencies.
pub const CARGO_DENY: Tool = Tool {
    name: "cargo-deny",
    source: Source::Crates("cargo-deny", "--locked"),
    programs: &["cargo-deny"],
};

/// Changes the code in one place at a time, and runs the tests.
pub const CARGO_MUTANTS: Tool = Tool {
    name: "cargo-mutants",
    source: Source::Crates("cargo-mutants", "--locked"),
    programs: &["cargo-mutants"],
};

/// Lists the public API of a crate.
pub const CARGO_PUBLIC_API: Tool = Tool {
    name: "cargo-public-api",
    source: Source::Crates("cargo-public-api", "--locked"),
    programs: &["cargo-public-api"],
};

/// Checks the links in the documents.
pub const LYCHEE: Tool =
    Tool { name: "lychee", source: Source::Crates("lychee", "--locked"), programs: &["lychee"] };

/// Lints JavaScript.
pub const BIOME: Tool = Tool::npm("@biomejs/biome", "linters", &["biome"]);

/// Checks the types that JavaScript states in its comments.
pub const TYPESCRIPT: Tool = Tool::npm("typescript", "linters", &["tsc"]);

/// Checks styles against the supported browsers.
pub const STYLELINT: Tool = Tool::npm("stylelint", "linters", &[]);

/// Checks scripts against the supported browsers.
pub const ESLINT: Tool = Tool::npm("eslint", "linters", &[]);

/// A script that checks the accessibility of the page that it is loaded into.
pub const AXE_CORE: Script = Script("axe-core", "axe-core/axe.min.js");

/// The extension that darkens pages.
pub const DARK_READER: Script = Script("e2e", "darkreader/darkreader.js");

/// The official signalling server, which our app must work with.
const PEER_SERVER: Tool = Tool::npm("peer", "e2e", &["peerjs"]);

/// The official client, which must work with our server.
pub const PEERJS: Script = Script("e2e", "peerjs/dist/peerjs.min.js");

/// The frameworks in which `<seesaw-counter>` must work.
pub const FRAMEWORKS: Tool = Tool::npm("react", "e2e", &[]);

/// The library beside which ours is measured, with its network and its store.
pub const YJS: Tool = Tool::npm("yjs", "yjs", &[]);

/// The tools that make the released app small. It can be built without them.
pub(crate) const SHRINKING: [&Tool; 3] = [&BINARYEN, &ESBUILD, &WASM_SPLIT];

/// Trunk, and the tools that it runs.
pub const WITH_TRUNK: [&Tool; 3] = [&TRUNK, &WASM_BINDGEN, &BINARYEN];

/// The crates whose programs conda-forge has under the same name.
const ON_CONDA_FORGE: [&Tool; 4] = [&TRUNK, &GECKODRIVER, &CARGO_DENY, &LYCHEE];

/// The profile in which `cargo install` compiles a tool, apart from its [level of optimisation](Tool::opt_level).
/// Link-time optimisation would take more time than it saves: the tools run for seconds in each build.
const COMPILE_PROFILE: [(&str, &str); 2] =
    [("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16"), ("CARGO_PROFILE_RELEASE_LTO", "off")];

/// The C compiler's flags for a tool. Trunk's lock file names a libdeflate whose code for AVX-512 does not compile with
/// GCC 16, and these flags leave that code out.
const C_FLAGS: &str = "-DLIBDEFLATE_ASSEMBLER_DOES_NOT_SUPPORT_AVX512VNNI \
                       -DLIBDEFLATE_ASSEMBLER_DOES_NOT_SUPPORT_VPCLMULQDQ";

/// Options of curl that give up early: after 5 s without a connection, or 20 s below 10 kB/s.
const CURL_OPTIONS: &str = "--fail --silent --show-error --location --connect-timeout 5 --speed-time 20 \
                    --speed-limit 10000 --output";

/// Tools that were found or installed.
#[derive(Default)]
pub struct Toolbox {
    /// The tools, without the optional ones that are missing.
    pub installed: Vec<Installed>,
}

/// A tool in its pinned version, with the folder of its programs.
pub struct Installed {
    /// The name of its package.
    pub name: &'static str,
    /// Its version, as three numbers.
    pub version: String,
    /// The folder to add to `PATH`.
    pub folder: PathBuf,
}

impl Toolbox {
    /// Finds or installs `tools`. A missing optional tool is only a warning.
    ///
    /// # Errors
    /// A tool can't be installed.
    pub fn obtain(step: &Step, workspace: &Workspace, tools: &[&Tool]) -> Result<Self> {
        let mut installed = Vec::new();
        for tool in tools {
            match tool.obtain(step, workspace) {
                Ok(found) => installed.push(found),
                Err(error) if tool.is_optional() => step.warn(format!(
                    "{error:#}\nWithout {}, the app works, but is larger to download.",
                    tool.name
                )),
                Err(error) => return Err(error),
            }
        }
        Ok(Self { installed })
    }

    /// Whether the optional `tool` is in the toolbox.
    pub(crate) fn has(&self, tool: &Tool) -> bool {
        self.installed.iter().any(|installed| installed.name == tool.name)
    }

    /// The folder `node_modules` that has the plugins of `tool`.
    ///
    /// # Errors
    /// The tool is not in the toolbox.
    pub fn packages(&self, tool: &Tool) -> Result<&Path> {
        let installed = self.installed.iter().find(|installed| installed.name == tool.name);
        let packages = installed.and_then(|installed| installed.folder.parent());
        packages.with_context(|| format!("{} is missing", tool.name))
    }

    /// The path of `program`.
    ///
    /// # Errors
    /// Neither the toolbox nor `PATH` has it.
    pub fn program(&self, program: &str) -> Result<PathBuf> {
        which_in(program, Some(self.search_path()?), ".")
            .with_context(|| format!("{program} is missing; `cargo xtask setup` installs it"))
    }

    /// `program` with the arguments in `line`, which are separated by spaces. It finds the toolbox's
    /// tools before those on `PATH`.
    ///
    /// # Errors
    /// Neither the toolbox nor `PATH` has it.
    pub fn command(&self, program: &str, line: &str) -> Result<Command> {
        let mut command = command(self.program(program)?, line);
        command.env("PATH", self.search_path()?);
        Ok(command)
    }

    /// The user's `PATH`, with the folders of the tools in front.
    fn search_path(&self) -> Result<OsString> {
        let user_path = env::var_os("PATH").unwrap_or_default();
        let folders = self.installed.iter().map(|installed| installed.folder.clone());
        let folders = folders.chain(env::split_paths(&user_path));
        env::join_paths(folders).context("a folder of the tools can't be added to PATH")
    }
}

impl Tool {
    const fn npm(
        name: &'static str,
        folder: &'static str,
        programs: &'static [&'static str],
    ) -> Self {
        Self { name, source: Source::Npm(folder), programs }
    }

    /// Whether the app can be built without it.
    fn is_optional(&self) -> bool {
        SHRINKING.iter().any(|tool| tool.name == self.name)
    }

    /// Finds or installs the pinned version.
    pub(crate) fn obtain(&self, step: &Step, workspace: &Workspace) -> Result<Installed> {
        self.obtain_version(step, workspace, self.version(workspace)?, Compile::IfNeeded)
    }

    /// Finds `version` on `PATH` or in the cache, or else installs it in the cache.
    pub(crate) fn obtain_version(
        &self,
        step: &Step,
        workspace: &Workspace,
        version: String,
        compile: Compile,
    ) -> Result<Installed> {
        let name = self.name;
        let folder = match (self.folder_on_path(&version), &self.source) {
            (Some(folder), _) => folder,
            (None, Source::Crates(package, flags)) => {
                let install_folder = cache()?.join(format!("{name}-{version}"));
                if !self.is_installed_in(&install_folder) {
                    step.begin(&format!("looking for a download of {name} {version}"));
                    let manual_command =
                        format!("cargo install {package} --version {version} {flags}");
                    // Try the downloads first. Only the error of the last attempt is reported.
                    let mut result = self.install_from_conda_forge(step, &version, &install_folder);
                    if result.is_err() {
                        result =
                            install_prebuilt(step, workspace, package, &version, &install_folder);
                    }
                    if result.is_err() && matches!(compile, Compile::IfNeeded) {
                        result = self.compile(step, package, &version, flags, &install_folder);
                    }
                    result
                        .with_context(|| format!("can't install {name}: run `{manual_command}`"))?;
                    step.outcome(&format!("{name} {version} installed"));
                }
                install_folder.join("bin")
            }
            (None, Source::Npm(folder)) => Project::read(workspace, folder)?
                .install(step, &cache()?)
                .with_context(|| format!("can't install {name} {version}"))?,
        };
        Ok(Installed { name, version, folder })
    }

    /// The optimisation level at which the tool is compiled. Level 0 compiles in half the time, so level 1 is used only
    /// for the tools that process megabytes of WebAssembly.
    fn opt_level(&self) -> &'static str {
        if [WASM_BINDGEN.name, WASM_SPLIT.name].contains(&self.name) { "1" } else { "0" }
    }

    /// Installs the tool as a conda environment at `install_folder`. Fails if conda-forge lacks the tool or conda is
    /// missing.
    fn install_from_conda_forge(
        &self,
        step: &Step,
        version: &str,
        install_folder: &Path,
    ) -> Result<()> {
        let name = self.name;
        ensure!(ON_CONDA_FORGE.iter().any(|tool| tool.name == name), "conda-forge lacks {name}");
        let conda =
            ["micromamba", "mamba", "conda"].into_iter().find_map(|program| which(program).ok());
        let line = format!("create --yes --override-channels -c conda-forge {name}=={version} -p");
        let mut create = command(conda.context("conda is not installed")?, &line);
        create.arg(install_folder);
        run_quietly(step, create)?;
        ensure!(
            self.is_installed_in(install_folder),
            "the package of conda-forge has its programs elsewhere"
        );
        Ok(())
    }

    /// Installs the tool below `install_folder` with `cargo install`.
    fn compile(
        &self,
        step: &Step,
        package: &str,
        version: &str,
        flags: &str,
        install_folder: &Path,
    ) -> Result<()> {
        step.begin(&format!("compiling {package} {version}, once"));
        let mut cargo = command("cargo", &format!("install {package} --version {version} {flags}"));
        cargo.arg("--root").arg(install_folder).envs(COMPILE_PROFILE);
        cargo.env("CARGO_PROFILE_RELEASE_OPT_LEVEL", self.opt_level());
        let mut c_flags = env::var_os("CFLAGS").unwrap_or_default();
        c_flags.push(format!(" {C_FLAGS}"));
        cargo.env("CFLAGS", c_flags);
        run_quietly(step, cargo).map(drop)
    }

    /// The pinned version. wasm-bindgen must have the version of the library, which is in `Cargo.lock`.
    pub(crate) fn version(&self, workspace: &Workspace) -> Result<String> {
        match self.source {
            Source::Npm(folder) => Project::read(workspace, folder)?.version(self.name),
            Source::Crates(..) if self.name == WASM_BINDGEN.name => {
                let id = capture(workspace.cargo("pkgid wasm-bindgen"))?;
                let version = id.trim().rsplit_once('@').map(|(_, version)| version.to_owned());
                version.with_context(|| format!("no version in cargo's {id}"))
            }
            Source::Crates(..) => workspace.tool_version(self.name),
        }
    }

    /// The folder on `PATH` that has all of the programs in exactly this version.
    fn folder_on_path(&self, version: &str) -> Option<PathBuf> {
        let first_program = which(self.programs.first()?).ok()?;
        if is_snap(&first_program) {
            // A snap can't see the temporary files of a test.
            return None;
        }

        let folder = first_program.parent()?.to_owned();
        let has_pinned_version = |program: &&str| {
            capture(command(folder.join(program), "--version"))
                .is_ok_and(|text| names_version(&text, version))
        };
        self.programs.iter().all(has_pinned_version).then_some(folder)
    }

    /// Whether the installation of a crate below `install_folder` is complete. Its programs are written last.
    fn is_installed_in(&self, install_folder: &Path) -> bool {
        self.programs
            .iter()
            .all(|program| which_in(program, Some(install_folder.join("bin")), ".").is_ok())
    }
}

/// Finds or installs the official signalling server, and returns the path of its program.
///
/// # Errors
/// It can't be installed.
pub fn obtain_peer_server(step: &Step, workspace: &Workspace) -> Result<PathBuf> {
    Toolbox::obtain(step, workspace, &[&PEER_SERVER])?.program("peerjs")
}

/// A script for a page: its folder in `xtask/npm`, and its path among that folder's packages.
pub struct Script(&'static str, &'static str);

impl Script {
    /// Finds or installs the script, and returns its path.
    ///
    /// # Errors
    /// It can't be installed.
    pub fn obtain(&self, step: &Step, workspace: &Workspace) -> Result<PathBuf> {
        let Self(project, path) = self;
        let programs = Project::read(workspace, project)?.install(step, &cache()?)?;
        // `programs` is `node_modules/.bin`, so the packages are beside it.
        Ok(programs.with_file_name(path))
    }
}

/// The folder that tools are installed in.
///
/// # Errors
/// The user has no cache folder.
pub fn cache() -> Result<PathBuf> {
    let cache = match env::var_os("SEESAW_CACHE") {
        Some(named) => named.into(),
        None => choose_native_strategy()
            .context("the user has no cache folder; set SEESAW_CACHE to one")?
            .cache_dir()
            .join("seesaw"),
    };
    Ok(std::path::absolute(cache.join("tools"))?)
}

/// Whether `text`, the output of `--version`, names this version. wasm-opt prints only its major version.
fn names_version(text: &str, version: &str) -> bool {
    let mut words = text.split_whitespace();
    words.any(|word| word == version || Some(word) == version.strip_suffix(".0.0"))
}

/// Downloads a crate's prebuilt programs into `install_folder` with cargo-binstall.
fn install_prebuilt(
    step: &Step,
    workspace: &Workspace,
    package: &str,
    version: &str,
    install_folder: &Path,
) -> Result<()> {
    let line = format!(
        "{package}@{version} --no-confirm --disable-telemetry --disable-strategies compile --root"
    );
    let mut binstall = command(obtain_binstall(step, workspace)?, &line);
    binstall.arg(install_folder);
    run_quietly(step, binstall).map(drop)
}

/// Finds cargo-binstall on `PATH`, or downloads its release from GitHub.
fn obtain_binstall(step: &Step, workspace: &Workspace) -> Result<PathBuf> {
    if let Ok(program) = which("cargo-binstall") {
        return Ok(program);
    }
    let version = workspace.tool_version("cargo-binstall")?;
    let install_folder = cache()?.join(format!("cargo-binstall-{version}"));
    let program = install_folder.join(format!("cargo-binstall{}", consts::EXE_SUFFIX));
    if !program.is_file() {
        let archive = match consts::OS {
            "linux" => format!("{}-unknown-linux-musl.tgz", consts::ARCH),
            "macos" => "universal-apple-darwin.zip".to_owned(),
            _ => format!("{}-pc-windows-msvc.zip", consts::ARCH),
        };
        let releases = "https://github.com/cargo-bins/cargo-binstall/releases/download";
        let file = install_folder.join("archive");
        fs::create_dir_all(&install_folder)?;
        let mut curl = command("curl", CURL_OPTIONS);
        curl.arg(&file).arg(format!("{releases}/v{version}/cargo-binstall-{archive}"));
        run_quietly(step, curl)?;

        let mut tar = command("tar", "-xf");
        tar.arg(&file).arg("-C").arg(&install_folder);
        run_quietly(step, tar)?;
    }
    Ok(program)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_tool_has_a_pinned_version() {
        let workspace = Workspace::load().unwrap();
        for tool in SHRINKING.into_iter().chain(WITH_TRUNK).chain([
            &GECKODRIVER,
            &CARGO_DENY,
            &CARGO_MUTANTS,
            &CARGO_PUBLIC_API,
            &LYCHEE,
            &BIOME,
            &TYPESCRIPT,
            &STYLELINT,
            &ESLINT,
            &PEER_SERVER,
            &FRAMEWORKS,
            &YJS,
        ]) {
            let version = tool.version(&workspace).unwrap();
            let numbers = version.split('.').filter(|number| number.parse::<u32>().is_ok());
            assert_eq!(numbers.count(), 3, "{} {version}", tool.name);
        }
    }

    #[test]
    fn trunk_asks_for_the_wasm_opt_that_is_installed() {
        let version = BINARYEN.version(&Workspace::load().unwrap()).unwrap();
        let line = format!("wasm_opt = \"version_{}\"", version.trim_end_matches(".0.0"));
        assert!(include_str!("../../../Trunk.toml").contains(&line), "Trunk.toml lacks {line}");
    }

    #[test]
    fn a_program_must_state_exactly_the_pinned_version() {
        assert!(names_version("trunk 0.21.14\n", "0.21.14"));
        assert!(names_version("wasm-opt version 132 (version_132)\n", "132.0.0"));
        assert!(names_version("geckodriver 0.37.1 (a1b2 2026-01-01)\n\nMPL", "0.37.1"));
        assert!(!names_version("trunk 0.21.14\n", "0.21.1"));
        assert!(!names_version("trunk 0.21.1\n", "0.21.14"));
    }

    #[test]
    fn an_interrupted_installation_does_not_count() {
        let install_folder = tempfile::tempdir().unwrap();
        fs::create_dir_all(install_folder.path().join("bin")).unwrap();
        assert!(!GECKODRIVER.is_installed_in(install_folder.path()), "no program");
    }
}
