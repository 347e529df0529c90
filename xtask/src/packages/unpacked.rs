//! Unpacks Debian's packages into the project's cache. Installing the package of a server would start and enable a
//! service. Unpacking runs none of a package's scripts, changes nothing in the system, and needs no root.

use std::{
    env::consts,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use fs_err as fs;
use xtask_play::{
    files::{files_below, permit},
    process::{capture, command, run_quietly},
    progress::Step,
};

use super::apt::apt_get;

/// Unpacks `packages`, with the dependencies that the system lacks, below `home`. Each of the `programs` gets a script
/// in [`launchers`] that runs it with those libraries.
///
/// # Errors
/// This system has no apt, a download fails, or the packages lack one of the programs.
pub(crate) fn unpack(step: &Step, packages: &str, programs: &[&str], home: &Path) -> Result<()> {
    fs::create_dir_all(launchers(home))?;
    // Container images switch apt's index off, so each call would take seconds to build it.
    let index = format!("-oDir::Cache::pkgcache={}", home.join("index").display());
    let line = format!("install --simulate --reinstall --no-install-recommends {packages}");
    let mut simulate = apt_get(step, &line)?;
    simulate.arg(&index);
    let plan = capture(simulate)?;

    step.begin(&format!("unpacking {packages} into {}", home.display()));
    let archives = tempfile::tempdir()?;
    let root = home.join("root");
    let mut download = apt_get(step, "download")?;
    download.arg(&index).args(planned(&plan)).current_dir(archives.path());
    run_quietly(step, download)?;
    extract(step, archives.path(), &root)?;

    for program in programs {
        write_launcher(home, program)?;
    }
    Ok(())
}

/// Unpacks the program of the same name as its `package` from another `suite` of the system's mirror of Debian, and puts
/// it at `target`. The program must need no library of that suite.
///
/// # Errors
/// This system is not Debian, or a download fails.
pub(crate) fn unpack_from(step: &Step, suite: &str, package: &str, target: &Path) -> Result<()> {
    let mut mirrors = apt_get(step, "indextargets --format $(REPO_URI)")?;
    mirrors.arg("Label: Debian");
    let mirrors = capture(mirrors)?;
    let mirror = mirrors.lines().next().context("apt has no mirror of Debian")?;
    step.begin(&format!("unpacking {package} of {suite} to {}", target.display()));
    let scratch = tempfile::tempdir()?;
    let folder = scratch.path();
    fs::create_dir_all(folder.join("lists/partial"))?;
    let keys = "/usr/share/keyrings/debian-archive-keyring.gpg";
    fs::write(
        folder.join("sources.list"),
        format!("deb [signed-by={keys}] {mirror} {suite} main\n"),
    )?;
    let own = [
        ("Etc::sourcelist", "sources.list"),
        ("Etc::sourceparts", "none"),
        ("State::lists", "lists"),
        ("Cache", ""),
    ];
    let own = own.map(|(key, name)| format!("-oDir::{key}={}", folder.join(name).display()));
    let archives = tempfile::tempdir()?;
    for line in ["update -oAcquire::Languages=none", &format!("download {package}")] {
        let mut apt_get = apt_get(step, line)?;
        apt_get.args(&own).current_dir(archives.path());
        run_quietly(step, apt_get)?;
    }
    extract(step, archives.path(), folder)?;
    let unfinished = target.with_added_extension("new");
    fs::create_dir_all(target.parent().context("the target has no folder")?)?;
    fs::copy(folder.join("usr/sbin").join(package), &unfinished)?;
    Ok(fs::rename(unfinished, target)?)
}

/// The folder with the scripts that run the unpacked programs.
pub(crate) fn launchers(home: &Path) -> PathBuf {
    home.join("bin")
}

fn extract(step: &Step, archives: &Path, root: &Path) -> Result<()> {
    for archive in files_below(archives)? {
        let mut extract = command("dpkg-deb", "--extract");
        extract.arg(archive).arg(root);
        run_quietly(step, extract)?;
    }
    Ok(())
}

/// The packages that a simulated run of apt would install.
fn planned(plan: &str) -> impl Iterator<Item = &str> {
    plan.lines().filter_map(|line| line.strip_prefix("Inst ")?.split(' ').next())
}

fn write_launcher(home: &Path, program: &str) -> Result<()> {
    let has_it = |folder: &&str| home.join("root").join(folder).join(program).is_file();
    let folder = ["usr/bin", "usr/sbin", "bin", "sbin"].into_iter().find(has_it);
    let folder = folder.with_context(|| format!("the packages have no {program}"))?;
    let libraries = format!("lib/{}-linux-gnu", consts::ARCH);
    let script = format!(
        r#"#!/bin/sh
root="${{0%/*}}/../root"
export LD_LIBRARY_PATH="$root/usr/{libraries}:$root/{libraries}"
exec "$root/{folder}/{program}" "$@"
"#
    );
    let launcher = launchers(home).join(program);
    fs::write(&launcher, script)?;
    permit(&launcher, 0o755)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_apt_would_install_is_downloaded() {
        let plan = "Remv old [1]\nInst libpq5 (15 Debian)\nInst coturn [4] (4)\nConf coturn (4)\n";
        assert_eq!(planned(plan).collect::<Vec<_>>(), ["libpq5", "coturn"]);
    }

    #[cfg(unix)]
    #[test]
    fn a_launcher_works_in_a_folder_of_any_name() {
        let home = tempfile::tempdir().unwrap();
        let home = home.path().join("Ana's $cache");
        fs::create_dir_all(home.join("root/usr/sbin")).unwrap();
        fs::create_dir_all(launchers(&home)).unwrap();
        fs::os::unix::fs::symlink("/bin/echo", home.join("root/usr/sbin/echo")).unwrap();
        write_launcher(&home, "echo").unwrap();
        let mut shell = command("sh", "");
        shell.arg(launchers(&home).join("echo")).arg("two  spaces");
        assert_eq!(capture(shell).unwrap(), "two  spaces\n");
    }
}
