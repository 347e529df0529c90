//! Builds the server as one static binary, with the app inside it, for `deploy/Dockerfile` and for
//! machines without Rust; and checks what the Dockerfile relies on.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use which::which;

use crate::{
    app,
    packages::find_or_install,
    process::{command, run_quietly},
    progress::{self, Step},
    rust,
    workspace::Workspace,
};

/// The target whose C library is linked statically.
pub(crate) const TARGET: &str = "x86_64-unknown-linux-musl";

/// Whether this machine can run what is built for the target.
pub(crate) const IS_NATIVE: bool = cfg!(all(target_os = "linux", target_arch = "x86_64"));

/// The cargo profile, in `Cargo.toml`.
const PROFILE: &str = "dist";

/// The largest binary, in bytes, with the app inside it.
const MAX_BYTES: u64 = 10_000_000;

/// Makes the table of relocations, which a binary at a random address needs, 3 kB in place of 280 kB.
const PACKED_RELOCATIONS: &str = "link-arg=-Wl,-z,pack-relative-relocs";

/// The C compiler for the target, which `ring` needs, and Debian's package of it.
const MUSL_GCC: &str = "musl-gcc";
const MUSL_PACKAGE: &str = "musl-tools";

/// The server's binary, and where it is put.
const SERVER: &str = "seesaw-server";

/// Builds the app and the binary, checks it and prints where it is.
///
/// # Errors
/// A tool is missing, a build fails, or the binary is not what the Dockerfile needs.
pub(crate) fn run() -> Result<()> {
    let workspace = Workspace::load()?;
    app::build(&workspace)?;
    let (binary, bytes) = build(&workspace)?;
    println!("{} ({bytes} bytes)", binary.display());
    check_size(&binary)
}

/// Builds the binary with the app that is in `dist/`, checks it, puts it beside the Dockerfile, and
/// returns its path and its size.
///
/// # Errors
/// Those of [`run`].
pub(crate) fn build(workspace: &Workspace) -> Result<(PathBuf, u64)> {
    progress::step("Rust's static target", |step| rust::ensure_target(step, TARGET))?;
    let gcc = obtain_musl()?;
    progress::step("static server", |step| {
        let line = format!("rustc --profile {PROFILE} --target {TARGET}");
        let mut build = workspace.cargo(&line);
        build.args(["--package", "server", "--bin", SERVER, "--features", "packed"]);
        build.args(["--", "-C", PACKED_RELOCATIONS]);
        build.env(format!("CC_{}", TARGET.replace('-', "_")), gcc);
        run_quietly(step, build)?;
        let built = workspace.target().join(TARGET).join(PROFILE).join(SERVER);
        check(step, &built)?;
        let bytes = fs::metadata(&built)?.len();
        let beside_dockerfile = workspace.root().join("deploy").join(SERVER);
        fs::copy(built, &beside_dockerfile)?;
        Ok((beside_dockerfile, bytes))
    })
}

/// Finds or installs the C compiler for the target.
///
/// # Errors
/// It is missing and can't be installed.
pub(crate) fn obtain_musl() -> Result<PathBuf> {
    progress::step("musl", |step| {
        find_or_install(step, || which(MUSL_GCC).ok(), MUSL_PACKAGE)
            .with_context(|| format!("{MUSL_GCC} is missing: install the package {MUSL_PACKAGE}"))
    })
}

/// Does what the Dockerfile does, without Docker: the binary alone, in an empty root, as nobody.
fn check(step: &Step, binary: &Path) -> Result<()> {
    let root = tempfile::tempdir()?;
    fs::copy(binary, root.path().join(SERVER))?;
    // A user of a namespace of its own may change the root. Some systems allow no such namespaces.
    let namespace = "--user --map-root-user";
    let probe = command("unshare", &format!("{namespace} true")).output();
    let mut start = if probe.is_ok_and(|probe| probe.status.success()) {
        let mut unshare = command("unshare", namespace);
        unshare.arg("--root").arg(root.path()).arg(format!("/{SERVER}"));
        unshare
    } else {
        command(binary, "")
    };
    start.arg("--version");
    let version = run_quietly(step, start).context("the binary does not run in an empty root")?;
    ensure!(version.contains(SERVER), "it says {version:?}");
    Ok(())
}

/// Checks the size of the static server.
///
/// # Errors
/// It is larger than it may be.
pub(crate) fn check_size(binary: &Path) -> Result<()> {
    let bytes = fs::metadata(binary)?.len();
    ensure!(bytes <= MAX_BYTES, "the binary has {bytes} bytes; at most {MAX_BYTES} are allowed");
    Ok(())
}
