//! Builds the release packages for this machine's system: an archive, on Linux a Debian package, and their checksums.
//! On Linux it also copies the server beside `deploy/Dockerfile`.

mod binaries;
mod debian;
mod tree;

use std::{
    env::consts,
    path::{Path, PathBuf},
};

use anstream::println;
use anyhow::{Context, Result};
use fs_err as fs;
use sha2::{Digest, Sha256};
use xtask_play::{
    app,
    files::{files_below, permit},
    process::{command, run_quietly},
    program::SERVER,
    progress::{self, Skip, Step},
    workspace::Workspace,
};

use self::{
    binaries::{Binaries, IS_STATIC, Toolchain},
    tree::{EXECUTABLE, READABLE, Tree},
};

/// Whether this machine is Linux on x86-64, and so can run the static builds for that target.
pub(crate) const IS_NATIVE: bool = cfg!(all(target_os = "linux", target_arch = "x86_64"));

/// The version of the workspace.
const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The file in `deploy/` with the unit for systemd.
const UNIT: &str = "seesaw-server.service";

/// The packages that were made.
pub(crate) struct Packages {
    pub(crate) archive: PathBuf,
    pub(crate) debian: Result<PathBuf, Skip>,
}

/// Makes the packages and prints where they are.
///
/// # Errors
/// Those of [`build`].
pub(crate) fn run() -> Result<()> {
    let workspace = Workspace::load()?;
    if let Err(skip) = build(&workspace)?.debian {
        println!("- Debian package · {skip}");
    }
    for file in files_below(&folder(&workspace))? {
        println!("{} ({} bytes)", file.display(), fs::metadata(&file)?.len());
    }
    Ok(())
}

/// Builds the app and the programs, checks them, and packs them.
///
/// # Errors
/// A tool is missing, a build fails, or the server is not what the Dockerfile needs.
pub(crate) fn build(workspace: &Workspace) -> Result<Packages> {
    app::build(workspace)?;
    let binaries = Binaries::build(workspace)?;
    let root = workspace.root();
    let out = folder(workspace);
    if IS_STATIC {
        let for_image = root.join("deploy").join(SERVER.1);
        fs::copy(&binaries.server, &for_image)?;
        permit(&for_image, EXECUTABLE)?;
    }
    if out.exists() {
        fs::remove_dir_all(&out)?;
    }
    fs::create_dir_all(&out)?;
    let archive = progress::step("archive", |step| pack_archive(step, root, &binaries, &out))?;
    let debian = progress::step("Debian package", |step| debian::pack(step, root, &binaries, &out));
    let debian = debian.map(Ok).or_else(|error| error.downcast::<Skip>().map(Err))?;
    fs::write(out.join("SHA256SUMS"), checksums(&out)?)?;
    Ok(Packages { archive, debian })
}

/// Builds the app, and the server as the packages contain it. Returns the server's path.
///
/// # Errors
/// A tool is missing, or a build fails.
pub(crate) fn build_server(workspace: &Workspace) -> Result<PathBuf> {
    app::build(workspace)?;
    Toolchain::obtain()?.build_server(workspace)
}

fn folder(workspace: &Workspace) -> PathBuf {
    workspace.target().join("packages")
}

/// Makes the archive in `out`, from the `repository`, and returns its path.
fn pack_archive(
    step: &Step,
    repository: &Path,
    binaries: &Binaries,
    out: &Path,
) -> Result<PathBuf> {
    let tree = Tree::new()?;
    let top = format!("seesaw-{VERSION}-{}", binaries.target);
    for (name, program) in binaries.each() {
        tree.copy(&format!("{top}/{name}{}", consts::EXE_SUFFIX), program, EXECUTABLE)?;
        for (shell, file) in [
            ("bash", format!("{name}.bash")),
            ("zsh", format!("_{name}")),
            ("fish", format!("{name}.fish")),
            ("powershell", format!("{name}.ps1")),
        ] {
            tree.complete(&format!("{top}/completions/{file}"), program, shell)?;
        }
    }
    tree.copy_manual(&top, repository)?;
    if IS_STATIC {
        tree.copy(&format!("{top}/{UNIT}"), repository.join("deploy").join(UNIT), READABLE)?;
    }
    // Use relative names, because GNU tar mistakes a Windows drive letter for a host name.
    let name = format!("{top}.tar.gz");
    let owner = if IS_STATIC { "--owner=0 --group=0" } else { "" };
    let mut tar = command("tar", &format!("{owner} -czf {name} {top}"));
    tar.current_dir(tree.root());
    run_quietly(step, tar)?;
    fs::copy(tree.root().join(&name), out.join(&name))?;
    Ok(out.join(name))
}

/// A line for each file in `folder`, as `sha256sum --check` reads it.
fn checksums(folder: &Path) -> Result<String> {
    let line = |file: PathBuf| {
        let name = file.file_name().context("a file has no name")?.display();
        Ok(format!("{:x}  {name}\n", Sha256::digest(fs::read(&file)?)))
    };
    files_below(folder)?.into_iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checksums_have_the_form_of_sha256sum() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("a.deb"), "abc").unwrap();
        // The first example of FIPS 180-2.
        let sum = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        assert_eq!(checksums(folder.path()).unwrap(), format!("{sum}  a.deb\n"));
    }

    #[test]
    fn the_packages_have_each_page_to_which_the_operators_manual_links() {
        let tree = Tree::new().unwrap();

        tree.copy_manual("manual", Workspace::load().unwrap().root()).unwrap();

        let docs = tree.root().join("manual/docs");
        let manual = fs::read_to_string(docs.join("OPERATING.md")).unwrap();
        let links = manual.split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next());
        let pages: Vec<_> = links.filter(|link| link.ends_with(".md")).collect();
        assert!(pages.contains(&"TROUBLESHOOTING.md"));
        for page in pages {
            assert!(docs.join(page).is_file(), "{page}");
        }
    }
}
