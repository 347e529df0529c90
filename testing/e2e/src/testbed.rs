//! The testbed of one test: the real server, and the players who connect to it.

use std::{
    any::Any,
    cell::{Cell, RefCell},
    fs,
    panic::{AssertUnwindSafe, resume_unwind},
    path::{Path, PathBuf},
    rc::Rc,
    thread,
};

use anstream::eprintln;
use anyhow::{Context, Result, ensure};
use futures_util::{FutureExt as _, future::try_join_all};
use tempfile::TempDir;
use tokio::sync::{Mutex, Semaphore, SemaphorePermit};

use crate::{
    browser::{Browser, Device, Engine, Motion},
    element::RECORD_ANNOUNCEMENTS,
    internet::{self, Internet, Site},
    measurement::print_measurement,
    player::Player,
    players::gather_in_lobby,
    server::{self, Server},
    stand_ins::StandIns,
};

/// Where screenshots and logs of failed tests are saved.
const ARTIFACTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/artifacts");

/// The address of servers in tests without an internet.
const LOOPBACK: &str = "127.0.0.1";

/// Limits how many tests run at a time. Tests spend much of their time waiting, but each starts several browsers, so
/// more than three would overload a small machine.
static PERMITS: Semaphore = Semaphore::const_new(MAX_PARALLEL_TESTS);
const MAX_PARALLEL_TESTS: usize = 3;

/// Held by the next test that runs alone, while it waits for all the permits. Other such tests queue for permits only
/// after that, so they run back to back at the end. If they were spread among the parallel tests, each of them would
/// have to wait for three tests to end.
static NEXT_ALONE: Mutex<()> = Mutex::const_new(());

/// Runs the body of the current test on a testbed of its own, in parallel with other tests. The test also fails if a
/// browser's console shows a problem at the end.
///
/// If the test fails, `artifacts/<name>` holds the server's log, and each player's screenshot, HTML, console and driver
/// log. In every case, all processes end and their files are removed.
///
/// # Errors
/// Any error that `run` returns.
///
/// # Panics
/// If `run` panics.
pub fn run_test(run: impl AsyncFnOnce(&Testbed) -> Result<()>) -> Result<()> {
    run_on_testbed(&test_name(), 1, run)
}

/// Like [`run_test`], but no other test runs meanwhile, except those that only wait ([`Testbed::let_next_begin`]).
/// Use it for tests that measure time, or in which players must act within the game's own time limits.
///
/// # Errors
/// Any error that `run` returns.
///
/// # Panics
/// If `run` panics.
pub fn run_test_alone(run: impl AsyncFnOnce(&Testbed) -> Result<()>) -> Result<()> {
    run_on_testbed(&test_name(), MAX_PARALLEL_TESTS, run)
}

/// Like [`run_test`], but on a simulated [`Internet`], which also holds the server. The test is skipped, with the
/// reason, on a machine that can't create namespaces.
///
/// # Errors
/// Any error that `run` returns.
///
/// # Panics
/// If `run` panics.
pub fn run_test_on_internet(
    run: impl AsyncFnOnce(&Testbed, &Internet) -> Result<()>,
) -> Result<()> {
    if Internet::is_inside() {
        let internet = Internet::build()?;
        return run_test(async |testbed| run(testbed, &internet).await);
    }
    if let Some(reason) = Internet::obstacle() {
        harness::skip::because(&format!("it needs iproute2, nftables and namespaces ({reason})"));
        return Ok(());
    }

    // Run this test again, in a child process with new namespaces. The child takes the first branch above.
    let test = thread::current().name().context("a test has a thread with its name")?.to_owned();
    let runtime = tokio::runtime::Builder::new_current_thread().build()?;
    let _permit = runtime.block_on(PERMITS.acquire())?;
    let output = Internet::command(&test)?.output()?;
    let stdout = String::from_utf8_lossy(&output.stdout);
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(stdout.contains("ok. 1 passed"), "in the namespaces:\n{stdout}{stderr}");

    for line in stdout.lines() {
        let is_from_harness = line.is_empty() || line.contains("test");
        if !is_from_harness {
            print_measurement(line)?;
        }
    }
    Ok(())
}

/// Like [`run_test`], but for programs such as measurements: it takes a name, and returns the value of `run`.
/// The pages are [animated](Testbed::animate).
///
/// # Errors
/// Any error that `run` returns.
///
/// # Panics
/// If `run` panics.
pub fn run_scenario<T>(name: &str, run: impl AsyncFnOnce(&Testbed) -> Result<T>) -> Result<T> {
    run_on_testbed(name, 1, async |testbed| {
        testbed.animate();
        run(testbed).await
    })
}

/// The name of the test function, after which the test harness names the thread: `module::function`.
fn test_name() -> String {
    let thread = thread::current();
    let name = thread.name().and_then(|path| path.rsplit("::").next());
    name.expect("a test has a thread with its name").to_owned()
}

/// Waits for this many of the [`PERMITS`], and calls `run` on a new testbed. Saves the artifacts if it fails or panics.
fn run_on_testbed<T>(
    name: &str,
    permits: usize,
    run: impl AsyncFnOnce(&Testbed) -> Result<T>,
) -> Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let turn = if permits == MAX_PARALLEL_TESTS { Some(NEXT_ALONE.lock().await) } else { None };
        let permits = PERMITS.acquire_many(u32::try_from(permits)?).await?;
        drop(turn);

        let artifacts = Path::new(ARTIFACTS).join(name);
        if artifacts.exists() {
            fs::remove_dir_all(&artifacts)?;
        }
        let testbed = Testbed::start(permits).await?;
        let running = async {
            let value = run(&testbed).await?;
            testbed.check_consoles().await?;
            Ok(value)
        };
        let outcome = AssertUnwindSafe(running).catch_unwind().await;
        if let Ok(Ok(value)) = outcome {
            return Ok(value);
        }

        testbed.save_artifacts(&artifacts).await;
        eprintln!("screenshots and logs are in {}", artifacts.display());
        drop(testbed);
        outcome.unwrap_or_else(|panic| resume_unwind(panic))
    })
}

/// The server and the players of a test.
#[derive(Debug)]
pub struct Testbed {
    // Fields are dropped in this order: the processes write into the folder until they end.
    players: RefCell<Vec<Rc<Player>>>,
    programs: RefCell<Vec<Rc<dyn Any>>>,
    server: Server,
    /// The URL of the landing page of further players.
    home: RefCell<String>,
    /// The bot of the build that is served, if that build has its own.
    pub(crate) bot: RefCell<Option<PathBuf>>,
    motion: Cell<Motion>,
    stand_ins: RefCell<Option<Rc<StandIns>>>,
    folder: TempDir,
    /// This test's share of [`PERMITS`], until the test ends or lets the next one begin.
    permits: RefCell<Option<SemaphorePermit<'static>>>,
}

impl Testbed {
    async fn start(permits: SemaphorePermit<'static>) -> Result<Self> {
        let folder = tempfile::tempdir().context("can't create a temporary folder")?;
        let log = folder.path().join("server");
        let server = Server::start(&server::program()?, server_host(), &[], &log).await?;
        let home = RefCell::new(server.address().to_owned());
        let permits = RefCell::new(Some(permits));
        Ok(Self {
            players: RefCell::default(),
            programs: RefCell::default(),
            server,
            home,
            bot: RefCell::default(),
            motion: Cell::new(Motion::Reduced),
            stand_ins: RefCell::default(),
            folder,
            permits,
        })
    }

    /// Lets the pages of further players in Chromium show their animations. Without this they prefer reduced motion,
    /// which takes less CPU time.
    pub fn animate(&self) {
        self.motion.set(Motion::Full);
    }

    /// Lets the next test begin. For a test that from now on only waits, such as for the end of a
    /// round.
    pub fn let_next_begin(&self) {
        drop(self.permits.take());
    }

    /// Starts another server with these options, whose landing page further players open. It runs until
    /// the end of the test.
    pub async fn start_server(&self, options: &[String]) -> Result<Rc<Server>> {
        self.start_server_from(&server::program()?, options).await
    }

    /// Like [`start_server`](Self::start_server), with another build of the server.
    pub async fn start_server_from(
        &self,
        program: &Path,
        options: &[String],
    ) -> Result<Rc<Server>> {
        let folder = self.path(&format!("server-{}", self.programs.borrow().len()));
        let server = self.keep(Server::start(program, server_host(), options, &folder).await?);
        self.set_home(server.address());
        Ok(server)
    }

    /// Starts stand-ins for the public servers, which further players in Chromium reach under those servers' names.
    /// Returns `None`, and marks the test as skipped, on a machine that can't have them.
    pub async fn start_stand_ins(&self) -> Result<Option<Rc<StandIns>>> {
        let stand_ins = StandIns::start().await?.map(Rc::new);
        if stand_ins.is_none() {
            harness::skip::because("it needs loopback addresses besides 127.0.0.1");
        }
        self.stand_ins.borrow_mut().clone_from(&stand_ins);
        Ok(stand_ins)
    }

    /// Lets further players open another landing page.
    pub fn set_home(&self, url: &str) {
        url.clone_into(&mut self.home.borrow_mut());
    }

    /// Keeps a program that the test has started, such as another server, until the consoles have been
    /// checked. If it ended with the test, a page could report that in its console.
    pub fn keep<T: 'static>(&self, program: T) -> Rc<T> {
        let program = Rc::new(program);
        self.programs.borrow_mut().push(Rc::<T>::clone(&program));
        program
    }

    /// A path in the test's own folder, for the files of a program that the test starts.
    #[must_use]
    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// The server.
    #[must_use]
    pub fn server(&self) -> &Server {
        &self.server
    }

    /// Starts a player in Chromium, who has not opened any page yet.
    pub async fn player(&self, name: &str, device: Device) -> Result<Rc<Player>> {
        self.player_in(Engine::Chromium, name, device).await
    }

    /// Starts a player in a browser with this engine.
    pub async fn player_in(
        &self,
        engine: Engine,
        name: &str,
        device: Device,
    ) -> Result<Rc<Player>> {
        let browser = self.start_browser(engine, device, None, None, &self.path(name)).await?;
        self.add_player(name, browser).await
    }

    /// Starts a player in Chromium or Firefox, whose profile stays on the disk. The next browser that is started
    /// under this name finds the profile.
    pub async fn player_with_profile(
        &self,
        engine: Engine,
        name: &str,
        device: Device,
    ) -> Result<Rc<Player>> {
        let profile = self.path(&format!("{name}-profile"));
        fs::create_dir_all(&profile)?;
        let folder = self.path(&format!("{name}-{}", self.players.borrow().len()));
        let browser = self.start_browser(engine, device, None, Some(&profile), &folder);
        self.add_player(name, browser.await?).await
    }

    /// Starts a player in Chromium, on a machine of its own at a new site.
    pub async fn player_at(
        &self,
        internet: &Internet,
        site: Site,
        name: &str,
    ) -> Result<Rc<Player>> {
        let launcher = internet.add_machine(name, site, self.folder.path())?;
        let folder = self.path(name);
        let browser =
            self.start_browser(Engine::Chromium, Device::Desktop, Some(&launcher), None, &folder);
        self.add_player(name, browser.await?).await
    }

    async fn start_browser(
        &self,
        engine: Engine,
        device: Device,
        launcher: Option<&Path>,
        profile: Option<&Path>,
        folder: &Path,
    ) -> Result<Browser> {
        let stand_ins = self.stand_ins.borrow().clone();
        let motion = self.motion.get();
        Browser::start(engine, device, motion, launcher, profile, stand_ins.as_deref(), folder)
            .await
    }

    async fn add_player(&self, name: &str, browser: Browser) -> Result<Rc<Player>> {
        if browser.engine() != Engine::WebKit {
            browser.add_preload_script(RECORD_ANNOUNCEMENTS).await?;
        }
        let player = Rc::new(Player::new(name, browser, &self.home.borrow()));
        self.players.borrow_mut().push(Rc::clone(&player));
        Ok(player)
    }

    /// Starts several players at desktops.
    ///
    /// # Panics
    /// Never: there are as many players as names.
    pub async fn players<const N: usize>(&self, names: [&str; N]) -> Result<[Rc<Player>; N]> {
        let players = try_join_all(names.map(|name| self.player(name, Device::Desktop))).await?;
        Ok(players.try_into().expect("as many players as names"))
    }

    /// Starts several players at desktops, and brings them into one lobby. The first is the host;
    /// the others join in this order.
    pub async fn game<const N: usize>(&self, names: [&str; N]) -> Result<[Rc<Player>; N]> {
        let players = self.players(names).await?;
        gather_in_lobby(&players).await?;
        Ok(players)
    }

    async fn check_consoles(&self) -> Result<()> {
        let players = self.players.borrow().clone();
        for player in players {
            let problems = player.browser().console_problems().await?;
            ensure!(problems.is_empty(), "the console of {player:?} shows {problems:#?}");
        }
        Ok(())
    }

    /// Writes what helps to explain a failed test. An artifact that is unavailable is reported and
    /// omitted, since the failure itself matters more. The text of each page is printed too, because the
    /// test's output may be all that a build server keeps.
    async fn save_artifacts(&self, folder: &Path) {
        let players = self.players.borrow().clone();
        if let Err(error) = fs::create_dir_all(folder) {
            return eprintln!("can't create {}: {error}", folder.display());
        }
        write_artifact(&folder.join("server.log"), self.server.log());
        for player in &players {
            let browser = player.browser();
            // A suspended browser answers no command.
            warn_on_error(browser.resume());
            warn_on_error(player.text().await.map(|text| {
                eprintln!("{} sees: {}", player.name(), text.replace('\n', " | "));
            }));
            let file = |kind: &str| folder.join(format!("{}{kind}", player.name()));
            warn_on_error(browser.screenshot(&file(".png")).await);
            write_artifact(&file(".html"), browser.page_source().await);
            write_artifact(&file("-console.log"), browser.console_text().await);
            write_artifact(&file("-driver.log"), browser.driver_log());
        }
    }
}

/// The address at which a test's servers listen.
fn server_host() -> &'static str {
    if Internet::is_inside() { internet::SERVER } else { LOOPBACK }
}

fn write_artifact(file: &Path, text: Result<String>) {
    warn_on_error(text.and_then(|text| Ok(fs::write(file, text)?)));
}

fn warn_on_error(outcome: Result<()>) {
    if let Err(error) = outcome {
        // The driver appends pages of stack traces to its messages.
        let error = format!("{error:#}");
        eprintln!("an artifact is missing: {}", error.lines().next().unwrap_or_default());
    }
}
