//! Builds the programs as they are released: fully optimised, and on Linux linked statically.

use std::{
    env::consts,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use which::which;
use xtask_play::{
    process::{command, run_quietly},
    program::{BOT, Program, SERVER},
    progress::{self, Step},
    rust,
    workspace::Workspace,
};

use crate::packages::find_or_install;

/// The cargo profile, in `Cargo.toml`.
const PROFILE: &str = "dist";

/// The largest server, in bytes, with the app inside it. The limit holds only for the target on which it was measured.
const MAX_BYTES: u64 = 20_000_000;
const MEASURED_TARGET: &str = "x86_64-unknown-linux-musl";

/// Links the C runtime into programs for Windows, which otherwise need `VCRUNTIME140.dll`. Cargo adds these flags to
/// those of its configuration files.
const STATIC_RUNTIME: &str = "target.'cfg(windows)'.rustflags=['-Ctarget-feature=+crt-static']";

/// Stores the addresses that a program adjusts at its start as a bitmap (`DT_RELR`), which makes the server a twentieth
/// smaller. The program's own copy of musl reads the bitmap, so this asks nothing of the system that runs the program.
const PACKED_RELOCATIONS: &str = "-Clink-arg=-Wl,-z,pack-relative-relocs";

/// The C compiler for Linux, which the allocator and the libraries for cryptography need, and Debian's package of it.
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
    /// Builds the server and the bot, with the app that is in `dist/`.
    ///
    /// # Errors
    /// A tool is missing, a build fails, or the server is too large or needs other files.
    pub(super) fn build(workspace: &Workspace) -> Result<Self> {
        let toolchain = Toolchain::obtain()?;
        // Build one at a time, because cargo would otherwise unify the features of their dependencies.
        let server = toolchain.build_server(workspace)?;
        let bot = toolchain.build(workspace, BOT, "")?;
        Ok(Self { target: toolchain.target, server, bot })
    }

    /// The name and the path of each program.
    pub(super) fn each(&self) -> [(&'static str, &Path); 2] {
        [(SERVER.1, &self.server), (BOT.1, &self.bot)]
    }
}

/// What compiles the released programs for this machine's system and processor.
pub(super) struct Toolchain {
    target: String,
    /// The C compiler, if it is not the system's default.
    gcc: Option<PathBuf>,
}

impl Toolchain {
    /// Finds or installs Rust's target and the C compiler.
    ///
    /// # Errors
    /// One of them is missing and can't be installed.
    pub(super) fn obtain() -> Result<Self> {
        let target =
            if IS_STATIC { format!("{}-unknown-linux-musl", consts::ARCH) } else { rust::host()? };
        progress::step("Rust's target", |step| rust::ensure_target(step, &target))?;
        let gcc = if IS_STATIC { Some(obtain_musl()?) } else { None };
        Ok(Self { target, gcc })
    }

    /// Builds the server with the app that is in `dist/`, and returns its path.
    ///
    /// # Errors
    /// The build fails, or the server is too large or needs other files.
    pub(super) fn build_server(&self, workspace: &Workspace) -> Result<PathBuf> {
        let server = self.build(workspace, SERVER, "--features packed")?;
        check_size(&self.target, fs::metadata(&server)?.len())?;
        progress::step("the server alone", |step| check(step, &server))?;
        Ok(server)
    }

    fn build(
        &self,
        workspace: &Workspace,
        (package, program): Program,
        features: &str,
    ) -> Result<PathBuf> {
        let Self { target, gcc } = self;
        progress::step(program, |step| {
            let mut build = workspace.cargo(&format!(
                "rustc --locked --profile {PROFILE} --target {target} --package {package} \
                 --bin {program} {features}"
            ));
            build.args(["--config", STATIC_RUNTIME]);
            if target == MEASURED_TARGET {
                build.args(["--", PACKED_RELOCATIONS]);
            }
            if let Some(gcc) = gcc {
                build.env(format!("CC_{}", target.replace('-', "_")), gcc);
            }
            run_quietly(step, build)?;

            let folder = workspace.target().join(target).join(PROFILE);
            let built = folder.join(format!("{program}{}", consts::EXE_SUFFIX));
            let bytes = fs::read(&built)?;
            check_runtime(target, &bytes)?;
            step.outcome(&format!("{} bytes", bytes.len()));
            Ok(built)
        })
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

fn check_size(target: &str, bytes: u64) -> Result<()> {
    let is_small = target != MEASURED_TARGET || bytes <= MAX_BYTES;
    ensure!(is_small, "the server has {bytes} bytes; at most {MAX_BYTES} are allowed");
    Ok(())
}

/// Checks that a program for Windows does not import the C runtime. The machine that builds it has that library, so
/// starting the program there would prove nothing.
fn check_runtime(target: &str, program: &[u8]) -> Result<()> {
    let library = b"VCRUNTIME140";
    let imports_it = target.contains("windows")
        && program.windows(library.len()).any(|bytes| bytes.eq_ignore_ascii_case(library));
    ensure!(
        !imports_it,
        "it needs VCRUNTIME140.dll; unset RUSTFLAGS, which replaces `+crt-static`"
    );
    Ok(())
}

/// Does what the Dockerfile does, without Docker: runs the binary alone, in an empty root, as nobody.
fn check(step: &Step, server: &Path) -> Result<()> {
    let name = SERVER.1;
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_size_is_limited_only_where_it_was_measured() {
        assert!(check_size("x86_64-unknown-linux-musl", MAX_BYTES).is_ok());
        assert!(check_size("x86_64-unknown-linux-musl", MAX_BYTES + 1).is_err());
        for target in
            ["aarch64-unknown-linux-musl", "x86_64-apple-darwin", "x86_64-pc-windows-msvc"]
        {
            assert!(check_size(target, 2 * MAX_BYTES).is_ok(), "{target}");
        }
    }

    #[test]
    fn a_program_for_windows_must_not_import_the_c_runtime() {
        assert!(check_runtime("x86_64-pc-windows-msvc", b"\0vcruntime140.dll\0").is_err());
        assert!(check_runtime("x86_64-pc-windows-msvc", b"\0KERNEL32.dll\0").is_ok());
    }
}
