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
    tree::{DOCUMENTS, EXECUTABLE, READABLE, Tree},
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
    for name in DOCUMENTS {
        tree.copy(&format!("usr/share/doc/seesaw/{name}"), repository.join(name), READABLE)?;
    }
    let deploy = repository.join("deploy");
    let unit = fs::read_to_string(deploy.join(UNIT))?.replace("/usr/local/bin/", "/usr/bin/");
    tree.write(&format!("lib/systemd/system/{UNIT}"), unit, READABLE)?;
    // Only root may read it, because it may come to hold a secret.
    tree.copy("etc/seesaw/server.env", deploy.join("debian/server.env"), 0o600)?;
    let architecture = describe(&tree, &deploy.join("debian"))?;

    let package = out.join(format!("seesaw_{VERSION}_{architecture}.deb"));
    let mut dpkg = command("dpkg-deb", "--root-owner-group -Zxz --build");
    dpkg.arg(tree.root()).arg(&package);
    run_quietly(step, dpkg)?;
    Ok(package)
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
    let fields =
        format!("Version: {VERSION}\nArchitecture: {architecture}\nInstalled-Size: {size}\n");
    tree.write("DEBIAN/control", control + &fields, READABLE)?;
    tree.write("DEBIAN/conffiles", "/etc/seesaw/server.env\n", READABLE)?;
    for script in ["postinst", "prerm", "postrm"] {
        tree.copy(&format!("DEBIAN/{script}"), templates.join(script), EXECUTABLE)?;
    }
    Ok(architecture)
}
