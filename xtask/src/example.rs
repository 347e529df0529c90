//! Builds an example as its reader does: copied out of the repository, with a git dependency, and by a plain
//! `trunk build --release`.

mod project;

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use fs_err as fs;
use xtask_play::{
    app::compress,
    files::{copy_below, files_below, has_extension, update},
    process::{capture, command, run_quietly},
    progress::Step,
    trunk,
    workspace::Workspace,
};

use self::project::PATH_DEPENDENCY;
pub(crate) use self::project::Project;

const FILES: [&str; 4] = ["Cargo.toml", "Trunk.toml", "index.html", "src/main.rs"];

/// A project in the folder `examples`.
#[derive(Clone, Copy)]
pub(crate) struct Example {
    name: &'static str,
    /// Its files besides [`FILES`].
    assets: &'static [&'static str],
}

/// The smallest application.
pub(crate) const SHARED_COUNTER: Example = Example { name: "shared-counter", assets: &[] };

/// The classic game in one file.
pub(crate) const MINI_GAME: Example = Example { name: "mini-game", assets: &["style.css"] };

/// The application that the tutorial builds.
pub(crate) const SHOPPING_LIST: Example = Example {
    name: "shopping-list",
    assets: &[
        "icon.svg",
        "manifest.webmanifest",
        "offline.js",
        "src/correction.rs",
        "src/items.rs",
        "src/lists.rs",
        "src/row.rs",
    ],
};

/// Builds an example unless it is up to date, and returns its `dist` folder. The step's outcome is the download. All
/// examples share one target folder, so that their dependencies are compiled once.
///
/// # Errors
/// A tool can't be installed, or the example does not build or depends on the game.
pub(crate) fn build(step: &Step, workspace: &Workspace, example: Example) -> Result<PathBuf> {
    let folder = workspace.scratch().join("example");
    let repository = folder.join("git");
    let dist = folder.join(example.name);
    let stamp = dist.with_extension("built");
    let hashes = publish(workspace.root(), &repository)?;
    if fs::read_to_string(&stamp).unwrap_or_default() != hashes {
        let project = tempfile::tempdir()?;
        example.copy_out(workspace.root(), project.path(), &repository)?;
        let mut trunk = trunk::command(step, workspace, project.path())?;
        trunk.args(["build", "--release"]).env("CARGO_TARGET_DIR", folder.join("target"));
        run_quietly(step, trunk)?;
        let lock = fs::read_to_string(project.path().join("Cargo.lock"))?;
        ensure!(!lock.contains(r#"name = "game""#), "the example depends on the game");
        if dist.exists() {
            fs::remove_dir_all(&dist)?;
        }
        copy_below(&project.path().join("dist"), &dist)?;
        fs::write(stamp, hashes)?;
    }
    step.outcome(&format!("{} kB after brotli", download(&dist)? / 1_000));
    Ok(dist)
}

/// Makes a git repository of the workspace's sources as they are now, committed or not. Returns the hashes of
/// the parts that the example can depend on.
fn publish(root: &Path, repository: &Path) -> Result<String> {
    if repository.exists() {
        fs::remove_dir_all(repository)?;
    }
    let mut list = command("git", "ls-files --cached --others --exclude-standard");
    list.current_dir(root);
    for name in capture(list)?.lines().filter(|name| is_source(name) && root.join(name).is_file()) {
        update(&repository.join(name), &fs::read(root.join(name))?)?;
    }
    let git = |line: &str| {
        let mut git = command("git", &format!("-c commit.gpgsign=false {line}"));
        git.current_dir(repository);
        for role in ["AUTHOR", "COMMITTER"] {
            git.env(format!("GIT_{role}_NAME"), "xtask").env(format!("GIT_{role}_EMAIL"), "");
            git.env(format!("GIT_{role}_DATE"), "2000-01-01T00:00:00Z");
        }
        capture(git)
    };
    for line in ["init", "add --all --force", "commit --no-verify --message sources"] {
        git(line)?;
    }
    git("rev-parse HEAD:crates HEAD:examples HEAD:Cargo.toml")
}

/// Whether cargo or trunk may need a file.
fn is_source(name: &str) -> bool {
    name.starts_with("examples/") || has_extension(Path::new(name), &["rs", "toml", "js"])
}

impl Example {
    fn copy_out(self, root: &Path, project: &Path, repository: &Path) -> Result<()> {
        let path = repository.display().to_string().replace('\\', "/");
        let dependency = format!(r#"git = "file:///{}""#, path.trim_start_matches('/'));
        let Self { name, assets } = self;
        for file in FILES.iter().chain(assets) {
            let text = fs::read_to_string(root.join("examples").join(name).join(file))?;
            update(&project.join(file), text.replace(PATH_DEPENDENCY, &dependency).as_bytes())?;
        }
        Ok(())
    }
}

/// The bytes of all files after brotli.
fn download(dist: &Path) -> Result<u64> {
    let copy = tempfile::tempdir()?;
    copy_below(dist, copy.path())?;
    compress::compress_below(copy.path(), true)?;
    let files = files_below(copy.path())?;
    let compressed = files.iter().filter(|file| has_extension(file, &["br"]));
    compressed.map(|file| Ok(fs::metadata(file)?.len())).sum()
}
