//! Builds the programs as they are released: small, and on Linux linked statically.

use std::{
    env::consts,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use which::which;

use crate::{
    packages::find_or_install,
    process::{command, run_quietly},
    program::{BOT, Program, SERVER},
    progress::{self, Step},
    rust,
    workspace::Workspace,
};

/// The cargo profile, in `Cargo.toml`.
const PROFILE: &str = "dist";

/// The largest server, in bytes, with the app inside it.
const MAX_BYTES: u64 = 11_000_000;

/// The C compiler for Linux, which the libraries for cryptography need, and Debian's package of it.
const MUSL_GCC: &str = "musl-gcc";
const MUSL_PACKAGE: &str = "musl-tools";

/// Whether the programs are linked with musl.
pub(super) const IS_STATIC: bool = cfg!(target_os = "linux");

/// The released programs for this machine's system and processor.
pub(super) struct Binaries {
    pub(super) target: String,
    pub(super) server: PathBuf,
    pub(super) bot: PathBuf,
}

impl Binaries {
    /// Builds them, with the app that is in `dist/`.
    ///
    /// # Errors
    /// A tool is missing, a build fails, or the server is too large or needs other files.
    pub(super) fn build(workspace: &Workspace) -> Result<Self> {
        let target =
            if IS_STATIC { format!("{}-unknown-linux-musl", consts::ARCH) } else { rust::host()? };
        progress::step("Rust's target", |step| rust::ensure_target(step, &target))?;
        let gcc = IS_STATIC.then(obtain_musl).transpose()?;
        // Build one at a time, because cargo would otherwise unify the features of their dependencies.
        let build = |(package, program): Program, features: &str| {
            progress::step(program, |step| {
                let mut build = workspace.cargo(&format!(
                    "build --locked --profile {PROFILE} --target {target} --package {package} \
                     --bin {program} {features}"
                ));
                build.envs(gcc.iter().map(|gcc| (format!("CC_{}", target.replace('-', "_")), gcc)));
                run_quietly(step, build)?;
                let folder = workspace.target().join(&target).join(PROFILE);
                let built = folder.join(format!("{program}{}", consts::EXE_SUFFIX));
                step.outcome(&format!("{} bytes", fs::metadata(&built)?.len()));
                Ok(built)
            })
        };
        let server = build(SERVER, "--features packed")?;
        progress::step("the server alone", |step| check(step, &server))?;
        let bot = build(BOT, "")?;
        Ok(Self { target, server, bot })
    }

    /// The name and the path of each program.
    pub(super) fn each(&self) -> [(&'static str, &Path); 2] {
        [(SERVER.1, &self.server), (BOT.1, &self.bot)]
    }
}

/// Finds or installs the C compiler for Linux.
///
/// # Errors
/// It is missing and can't be installed.
fn obtain_musl() -> Result<PathBuf> {
    progress::step("musl", |step| {
        let advice = format!("{MUSL_GCC} is missing: install the package {MUSL_PACKAGE}");
        find_or_install(step, || which(MUSL_GCC).ok(), MUSL_PACKAGE, &advice)
    })
}

/// Checks the server's size, and does what the Dockerfile does, without Docker: runs the binary alone, in an
/// empty root, as nobody.
fn check(step: &Step, server: &Path) -> Result<()> {
    let (name, bytes) = (SERVER.1, fs::metadata(server)?.len());
    ensure!(bytes <= MAX_BYTES, "the binary has {bytes} bytes; at most {MAX_BYTES} are allowed");
    let root = tempfile::tempdir()?;
    fs::copy(server, root.path().join(name))?;
    // An unprivileged user may change the root directory inside a user namespace. Some systems forbid those.
    let namespace = "--user --map-root-user";
    let probe = command("unshare", &format!("{namespace} true")).output();
    let mut start = if probe.is_ok_and(|probe| probe.status.success()) {
        let mut unshare = command("unshare", namespace);
        unshare.arg("--root").arg(root.path()).arg(format!("/{name}"));
        unshare
    } else {
        command(server, "")
    };
    start.arg("--version");
    let version = run_quietly(step, start).context("the binary does not run in an empty root")?;
    ensure!(version.contains(name), "it says {version:?}");
    Ok(())
}
