//! Installs the game in each way that the README names, and lets two browsers play a round on it. The installed
//! programs run in an empty folder outside the repository.

mod pebble;
mod readme;
mod share;

use std::{
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use clap::{Args, ValueEnum};
use harness::{Process, is_open, wait_until};
use xtask_play::{
    app,
    files::files_below,
    process::{capture, command, run_openly},
    program::{self, Build, ROUND, SERVER},
    progress, trunk_hook,
    workspace::{APP_IS_BUILT, Workspace},
};

use self::pebble::Pebble;
use crate::{counterparts, dist, e2e::Setup, suite::Suite};

/// The host name that the tests' browsers resolve to this machine.
const NAME: &str = "seesaw.test";

/// The port of `trunk serve`, in `Trunk.toml`.
const TRUNK_PORT: u16 = 8081;

/// The most that a friend downloads of the app's WebAssembly under `trunk serve`, in bytes.
const SERVED_WASM_BYTES: u64 = 2_000_000;

/// How soon the signalling server must be gone after trunk.
const END_TIMEOUT: Duration = Duration::from_secs(10);

/// A command of the README may first build everything, on a busy machine.
const BUILD_TIMEOUT: Duration = Duration::from_secs(1_800);

/// The selection of ways.
#[derive(Args)]
pub(crate) struct Options {
    /// Try only these ways [default: all]
    #[arg(value_name = "WAY", value_delimiter = ',')]
    ways: Vec<Way>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Way {
    /// The archive of `cargo xtask dist`
    Archive,
    /// The Debian package, unpacked
    Debian,
    /// `seesaw-server --domain`, with pebble as the authority
    Domain,
    /// `cargo install --git`, of the last commit
    Git,
    /// The same with the feature `without-game`; the game's files come from `--dist`
    WithoutGame,
    /// The README's `trunk serve`, on its usual ports
    TrunkServe,
    /// The README's `trunk build --release` and the server for its files, over plain HTTP
    TrunkBuild,
    /// The README's `play --share`, with a stand-in for cloudflared and without a round
    Share,
}

/// The empty folder for one way of installing, and the programs needed to play a round on it.
struct Trial<'a> {
    workspace: &'a Workspace,
    setup: &'a Setup,
    round: &'a Path,
    folder: &'a Path,
}

/// Tries the ways, and prints what each took.
///
/// # Errors
/// No round was played on one of them.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    let mut suite = Suite::new(&workspace);
    let ways = if options.ways.is_empty() { Way::value_variants() } else { &options.ways };
    try_ways(&mut suite, &workspace, ways);
    suite.finish()
}

/// Tries every way, each as a step of `suite`.
pub(crate) fn try_all(suite: &mut Suite<'_>, workspace: &Workspace) {
    try_ways(suite, workspace, Way::value_variants());
}

fn try_ways(suite: &mut Suite<'_>, workspace: &Workspace, ways: &[Way]) {
    let programs = suite.open("programs that play a round", || {
        let server = program::build(workspace, SERVER, Build::Tested)?;
        Ok((Setup::obtain(workspace, server)?, program::build(workspace, ROUND, Build::Tested)?))
    });
    for way in ways {
        let (name, install): (_, fn(&Trial<'_>) -> Result<()>) = match way {
            Way::Archive => ("the archive", |trial| trial.archive()),
            Way::Debian => ("the Debian package", |trial| trial.debian()),
            Way::Domain => ("--domain", |trial| trial.domain()),
            Way::Git => ("cargo install --git", |trial| trial.git()),
            Way::WithoutGame => ("cargo install without the game", |trial| trial.without_game()),
            Way::TrunkServe => ("trunk serve", |trial| trial.trunk_serve()),
            Way::TrunkBuild => ("trunk build --release", |trial| trial.trunk_build()),
            Way::Share => ("play --share", |trial| trial.share()),
        };
        suite.open(name, || {
            let (setup, round) = programs.get()?;
            let folder = tempfile::tempdir()?;
            install(&Trial { workspace, setup, round, folder: folder.path() })
        });
    }
}

impl Trial<'_> {
    fn archive(&self) -> Result<()> {
        let archive = dist::build(self.workspace)?.archive;
        let mut checksums = command("sha256sum", "--check SHA256SUMS");
        checksums.current_dir(archive.parent().context("the archive is in no folder")?);
        run_openly(checksums)?;
        let mut tar = command("tar", "-xzf");
        tar.arg(archive).current_dir(self.folder);
        run_openly(tar)?;
        self.play_on_package()
    }

    fn debian(&self) -> Result<()> {
        let mut dpkg = command("dpkg-deb", "--extract");
        dpkg.arg(dist::build(self.workspace)?.debian?).arg(self.folder);
        run_openly(dpkg)?;
        self.play_on_package()
    }

    fn domain(&self) -> Result<()> {
        app::build(self.workspace)?;
        let pebble = progress::step("pebble", counterparts::obtain_pebble)?;
        let pebble = Pebble::start(&pebble, &self.setup.server, self.folder)?;
        let mut server = self.server(&self.setup.server);
        server.args(["--domain", NAME, "--state", "state"]).args(&pebble.options);
        let server = Process::start(&mut server)?;
        let address = server.wait_for_line("can players open:\n")?;
        server.wait_for_line("a new certificate is served")?;
        let mut round = self.round(&address);
        // Each run of pebble has a new root. The tests of the server check the certificate against it.
        round.env("CHROME_FLAGS", "--ignore-certificate-errors");
        run_openly(round)
    }

    fn git(&self) -> Result<()> {
        let program = self.install_from_git("")?;
        self.play_on(self.server(&program))
    }

    fn without_game(&self) -> Result<()> {
        const WORDS: &str = "This server has no game";
        let program = self.install_from_git("--features without-game")?;
        let bare = Process::start(&mut self.server(&program))?;
        bare.wait_for_line(WORDS)?;
        let mut curl = command("curl", "--silent --show-error --noproxy *");
        curl.arg(bare.wait_for_line("listening on")?);
        let page = capture(curl)?;
        ensure!(page.starts_with(WORDS), "the server answers `/` with: {page}");
        drop(bare);
        app::build(self.workspace)?;
        let mut server = self.server(&program);
        server.arg("--dist").arg(self.workspace.dist());
        self.play_on(server)
    }

    /// Installs the server of the last commit with these further `options`, and returns its path.
    fn install_from_git(&self, options: &str) -> Result<PathBuf> {
        let mut head = command("git", "rev-parse HEAD");
        head.current_dir(self.workspace.root());
        let head = capture(head)?;
        // Cargo takes the sources in a checkout for unchanged, and would reuse the crates of another commit.
        let target = self.workspace.scratch().join("installed");
        let mut clean = self.workspace.cargo("clean --release --workspace --target-dir");
        clean.arg(&target);
        run_openly(clean)?;
        let line = format!("install --locked server {options} --rev {head}");
        let mut install = self.workspace.cargo(&line);
        install.arg("--git").arg(format!("file://{}", self.workspace.root().display()));
        install.arg("--root").arg(self.folder).current_dir(self.folder).env_remove(APP_IS_BUILT);
        install.arg("--target-dir").arg(target);
        run_openly(install)?;
        self.find(SERVER.1)
    }

    fn trunk_serve(&self) -> Result<()> {
        for port in [trunk_hook::PORT, TRUNK_PORT] {
            ensure!(!is_open(port), "another program listens on port {port}");
        }
        let trunk = Process::start(&mut self.as_in_readme(readme::TRUNK_SERVE)?)?
            .with_timeout(BUILD_TIMEOUT);
        trunk.wait_for_line("listening on")?;
        trunk.wait_for_port(TRUNK_PORT)?;
        let log = trunk.log()?;
        ensure!(!log.contains("target_features"), "wasm-bindgen warns:\n{log}");
        self.check_first_download()?;
        run_openly(self.round(&format!("http://127.0.0.1:{TRUNK_PORT}/")))?;
        // Friends on other machines open the port of the server.
        run_openly(self.round(&format!("http://{NAME}:{}/", trunk_hook::PORT)))?;
        drop(trunk);
        wait_until(END_TIMEOUT, || Ok((!is_open(trunk_hook::PORT)).then_some(())))?
            .context("the server still listens after the end of trunk")
    }

    /// Downloads the app as the first friend does. Over plain HTTP, browsers accept no brotli.
    fn check_first_download(&self) -> Result<()> {
        let files = files_below(&self.workspace.dist())?;
        let mut names = files.iter().filter_map(|file| file.file_name()?.to_str());
        let name = names.find(|name| name.starts_with("seesaw-app") && name.ends_with(".wasm"));
        let name = name.context("trunk has built no app")?;
        let mut curl =
            command("curl", "--fail --noproxy * --header Accept-Encoding:gzip --remote-name");
        curl.arg(format!("http://127.0.0.1:{}/{name}", trunk_hook::PORT)).current_dir(self.folder);
        capture(curl)?;
        let bytes = fs_err::metadata(self.folder.join(name))?.len();
        ensure!(bytes <= SERVED_WASM_BYTES, "the first friend downloads {bytes} bytes of {name}");
        Ok(())
    }

    fn trunk_build(&self) -> Result<()> {
        run_openly(self.as_in_readme(readme::TRUNK_BUILD)?)?;
        let mut server = self.as_in_readme(readme::SERVE_DIST)?;
        server.env("SEESAW_PORT", "0");
        self.play_on(server)
    }

    fn share(&self) -> Result<()> {
        share::check(self.as_in_readme(readme::SHARE)?, self.workspace.root(), BUILD_TIMEOUT)
    }

    /// The README's command with these `words`, except that it opens no browser.
    fn as_in_readme(&self, words: &str) -> Result<Command> {
        let mut cargo = self.workspace.cargo(&readme::cargo_line(words)?.replace(" --open", ""));
        // Otherwise the lobby's link would lead the guest through the local network.
        cargo.env("SEESAW_LISTEN", "127.0.0.1");
        // Many systems set `NO_COLOR` to this value, which trunk itself refuses.
        cargo.env("NO_COLOR", "1").env_remove(APP_IS_BUILT);
        Ok(cargo)
    }

    /// Checks that an unpacked package is complete, and plays on its server.
    fn play_on_package(&self) -> Result<()> {
        for name in ["seesaw-server.service", "_seesaw-server", "seesaw-bot.fish"] {
            self.find(name)?;
        }
        run_openly(command(self.find("seesaw-bot")?, "--version"))?;
        self.play_on(self.server(&self.find(SERVER.1)?))
    }

    /// Plays a round at an address that is not a secure context, like an address in a local network.
    fn play_on(&self, mut server: Command) -> Result<()> {
        let server = Process::start(&mut server)?.with_timeout(BUILD_TIMEOUT);
        run_openly(self.round(&server.wait_for_line("listening on")?.replace("127.0.0.1", NAME)))
    }

    fn server(&self, program: &Path) -> Command {
        let mut server = command(program, "--listen 127.0.0.1 --port 0");
        server.current_dir(self.folder);
        server
    }

    fn round(&self, address: &str) -> Command {
        let mut round = command(self.round, address);
        self.setup.pass_to(&mut round);
        round
    }

    /// The first file of this name that was installed.
    fn find(&self, name: &str) -> Result<PathBuf> {
        let found = files_below(self.folder)?.into_iter().find(|file| file.ends_with(name));
        found.with_context(|| format!("{name} was not installed"))
    }
}
