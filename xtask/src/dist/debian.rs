//! Makes the Debian package with `dpkg-deb`, from the files in `deploy/debian/`.

use std::{
    env::consts,
    path::{Path, PathBuf},
};

use anyhow::{Result, ensure};
use fs_err as fs;
use which::which;
use xtask_play::{
    files::files_below,
    process::{command, run_quietly},
    progress::{Skip, Step},
};

use super::{
    UNIT, VERSION,
    binaries::{Binaries, IS_STATIC},
    tree::{EXECUTABLE, READABLE, Tree},
};

/// Makes the package in `out`, from the `repository`, and returns its path.
///
/// # Errors
/// `dpkg-deb` fails. It is a [`Skip`] if this machine can't make the package.
pub(super) fn pack(
    step: &Step,
    repository: &Path,
    binaries: &Binaries,
    out: &Path,
) -> Result<PathBuf> {
    ensure!(
        IS_STATIC && which("dpkg-deb").is_ok(),
        Skip("it needs Linux with dpkg-deb".to_owned())
    );
    let tree = Tree::new()?;
    for (name, program) in binaries.each() {
        tree.copy(&format!("usr/bin/{name}"), program, EXECUTABLE)?;
        for (shell, file) in [
            ("bash", format!("bash-completion/completions/{name}")),
            ("zsh", format!("zsh/vendor-completions/_{name}")),
            ("fish", format!("fish/vendor_completions.d/{name}.fish")),
        ] {
            tree.complete(&format!("usr/share/{file}"), program, shell)?;
        }
    }
    add_documents(step, &tree, repository)?;
    let deploy = repository.join("deploy");
    let unit = fs::read_to_string(deploy.join(UNIT))?.replace("/usr/local/bin/", "/usr/bin/");
    tree.write(&format!("usr/lib/systemd/system/{UNIT}"), unit, READABLE)?;
    // Only root may read it, because it may come to hold a secret.
    tree.copy("etc/seesaw/server.env", deploy.join("debian/server.env"), 0o600)?;
    let architecture = describe(&tree, &deploy.join("debian"))?;

    // The name has no `~`, which GitHub would replace in the name of a download.
    let package = out.join(format!("seesaw_{VERSION}_{architecture}.deb"));
    let mut dpkg = command("dpkg-deb", "--root-owner-group -Zxz --build");
    dpkg.arg(tree.root()).arg(&package);
    run_quietly(step, dpkg)?;
    Ok(package)
}

/// Adds the manual, and the files that Debian's policy requires.
fn add_documents(step: &Step, tree: &Tree, repository: &Path) -> Result<()> {
    let folder = "usr/share/doc/seesaw";
    tree.copy_manual(folder, repository)?;
    let templates = repository.join("deploy/debian");
    tree.copy("usr/share/lintian/overrides/seesaw", templates.join("lintian-overrides"), READABLE)?;

    let choice = fs::read_to_string(templates.join("copyright"))?;
    let mit = fs::read_to_string(repository.join("LICENSE-MIT"))?;
    tree.write(&format!("{folder}/copyright"), format!("{choice}\n{mit}"), READABLE)?;

    let changelog = format!("{folder}/changelog");
    tree.copy(&changelog, repository.join("CHANGELOG.md"), READABLE)?;
    let mut gzip = command("gzip", "--best --no-name");
    gzip.arg(tree.root().join(changelog));
    run_quietly(step, gzip).map(drop)
}

/// Converts a version of Cargo. In Debian, a pre-release follows `~`, and `-` would begin a later revision.
fn debian_version(version: &str) -> String {
    version.replace('-', "~")
}

/// Adds what dpkg reads about the package, and returns Debian's name of the processor.
fn describe(tree: &Tree, templates: &Path) -> Result<&'static str> {
    let architecture = match consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    };
    let mut bytes = 0;
    for file in files_below(tree.root())? {
        bytes += fs::metadata(file)?.len();
    }
    let control = fs::read_to_string(templates.join("control"))?;
    let size = bytes.div_ceil(1_024);
    let version = debian_version(VERSION);
    let fields =
        format!("Version: {version}\nArchitecture: {architecture}\nInstalled-Size: {size}\n");
    tree.write("DEBIAN/control", control + &fields, READABLE)?;
    tree.write("DEBIAN/conffiles", "/etc/seesaw/server.env\n", READABLE)?;
    for script in ["postinst", "prerm", "postrm"] {
        tree.copy(&format!("DEBIAN/{script}"), templates.join(script), EXECUTABLE)?;
    }
    Ok(architecture)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pre_release_sorts_below_its_release() {
        let versions = ["0.1.10", "0.2.0-rc.1", "0.2.0-rc.2", "0.2.0"].map(debian_version);
        for pair in versions.windows(2) {
            let comparison = format!("--compare-versions {} lt {}", pair[0], pair[1]);
            let Ok(status) = command("dpkg", &comparison).status() else {
                return harness::skip::because("there is no dpkg on PATH");
            };
            assert!(status.success(), "{comparison}");
        }
    }
}
