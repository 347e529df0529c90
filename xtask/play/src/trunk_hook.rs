//! The hook of `Trunk.toml` that gives `trunk serve` a signalling server.
//!
//! Trunk runs the hook after every build and waits for it, but does not tell the hook which subcommand is running or
//! when trunk exits. So the hook looks for `trunk serve` among its ancestors, and spawns a *supervisor*: a second
//! process that runs the server for as long as that trunk lives.

use std::{
    env,
    ffi::OsString,
    io::{Read, Write},
    iter,
    net::{Ipv4Addr, TcpStream},
    path::{Path, PathBuf},
    process::{self, Command, Stdio},
    thread,
    time::Duration,
};

use anstream::{eprintln, println};
use anyhow::{Context, Result, bail, ensure};
use clap::Parser;
use sysinfo::{Pid, ProcessRefreshKind, ProcessStatus, ProcessesToUpdate, System, UpdateKind};

use crate::{
    arguments, poll,
    program::{self, Build, SERVER},
    serve::{self, ServerProcess, Stopper},
    workspace::Workspace,
};

/// The port to which `Trunk.toml` passes requests on.
pub const PORT: u16 = 8080;

/// How long another program on the port may take to say whether it is our server.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);

/// What the hook tells its supervisor.
#[derive(Parser)]
pub struct Options {
    /// Run this server, as the supervisor
    #[arg(long, requires = "trunk")]
    server: Option<PathBuf>,
    /// The process with which the server ends
    #[arg(long)]
    trunk: Option<u32>,
}

/// As trunk's hook, makes sure that `trunk serve` has a signalling server. The hook must exit, so it runs this program
/// again with both options set. That second process supervises the server until trunk exits.
///
/// # Errors
/// The server can't be built or started.
pub fn run(options: &Options) -> Result<()> {
    if let (Some(server), Some(trunk)) = (&options.server, options.trunk) {
        return supervise_server(serve::command(server), Pid::from_u32(trunk));
    }

    let Some((trunk, args)) = find_trunk_serve_ancestor() else {
        // `trunk build` and `trunk watch` need no server.
        return Ok(());
    };
    if let Err(error) = check_port(&args) {
        // Trunk was told to serve on the port to which it proxies, so it would forward requests to itself. A failed
        // hook does not stop trunk, so terminate it.
        eprintln!("Error: {error}");
        serve::terminate(trunk.as_u32());
        process::exit(1);
    }
    // A server may already be running, from an earlier build or started by hand.
    if is_our_server_listening()? {
        return Ok(());
    }

    // Start the supervisor, and wait until its server responds.
    let server = program::build(&Workspace::load()?, SERVER, Build::Played)?;
    let mut supervisor = Command::new(env::current_exe()?);
    supervisor.args(["--trunk", &trunk.to_string(), "--server"]).arg(server);
    let mut supervisor =
        supervisor.stdin(Stdio::null()).spawn().context("can't start the server")?;
    poll::until(|| match supervisor.try_wait()? {
        Some(status) => bail!("the server failed ({status}); its last messages are above"),
        None => Ok(is_our_server_listening()?.then_some(())),
    })
}

/// Refuses a command line with which trunk would take the server's port.
pub(crate) fn check_port(args: &[OsString]) -> Result<()> {
    let port = arguments::option_value(args, &["--port", "-p"], "TRUNK_SERVE_PORT");
    ensure!(
        !is_serve_command(args) || port != Some(PORT.to_string()),
        "trunk can't serve on port {PORT}, because the signalling server needs that port: give trunk another \
         `--port`, or none. The server shows the game at http://localhost:{PORT} too."
    );
    Ok(())
}

/// Runs the server until the process `trunk` exits or the user presses Ctrl-C.
fn supervise_server(mut server: Command, trunk: Pid) -> Result<()> {
    server.args(["--port", &PORT.to_string()]);
    // Pass `--dist` only for another folder than the default. A development build of the server finds the default by
    // itself, and then does not warn that trunk has not filled the folder yet.
    let default_dist = Workspace::load()?.dist();
    if let Some(dist) = env::var_os("TRUNK_DIST_DIR").filter(|dist| *dist != default_dist) {
        copy_staged_page(dist.as_ref())?;
        server.arg("--dist").arg(dist);
    }

    println!("Friends in other networks need a tunnel to port {PORT}: see docs/PLAYING.md.");
    let stopper = Stopper::on_ctrl_c()?;
    let server = ServerProcess::start(server, &stopper)?;
    thread::spawn(move || {
        let mut system = System::new();
        poll::until(|| {
            if is_running(&mut system, trunk) {
                return Ok(None);
            }
            stopper.stop();
            Ok(Some(()))
        })
    });
    server.wait(|_| {})
}

/// Trunk fills `dist` only after this hook. At the first build, the server would warn that it has no page to serve.
fn copy_staged_page(dist: &Path) -> Result<()> {
    let Some(staging) = env::var_os("TRUNK_STAGING_DIR") else { return Ok(()) };
    let page = Path::new(&staging).join("index.html");
    if page.is_file() {
        fs_err::copy(page, dist.join("index.html"))?;
    }
    Ok(())
}

fn is_running(system: &mut System, id: Pid) -> bool {
    let remove_if_dead = true;
    system.refresh_processes_specifics(
        ProcessesToUpdate::Some(&[id]),
        remove_if_dead,
        ProcessRefreshKind::nothing(),
    );
    system.process(id).is_some_and(|process| process.status() != ProcessStatus::Zombie)
}

/// The `trunk serve` that has started this process, if one has, with its command line.
fn find_trunk_serve_ancestor() -> Option<(Pid, Vec<OsString>)> {
    let mut system = System::new();
    let commands = ProcessRefreshKind::nothing().with_cmd(UpdateKind::Always);
    system.refresh_processes_specifics(ProcessesToUpdate::All, true, commands);

    let this_process = system.process(sysinfo::get_current_pid().ok()?);
    // Skip this process, whose name begins with "trunk" too.
    let mut ancestors =
        iter::successors(this_process, |process| system.process(process.parent()?)).skip(1);
    let trunk = ancestors.find(|process| process.name().to_string_lossy().starts_with("trunk"))?;
    if !is_serve_command(trunk.cmd()) {
        return None;
    }
    Some((trunk.pid(), trunk.cmd().to_vec()))
}

/// Whether trunk's command line names the command `serve`.
fn is_serve_command(args: &[OsString]) -> bool {
    let is_command = |word: &&OsString| ["build", "watch", "serve"].iter().any(|name| word == name);
    // Only the first such word counts: in `build --dist serve`, the second one is a folder.
    args.iter().find(is_command).is_some_and(|command| command == "serve")
}

/// Whether our server listens on [`PORT`].
///
/// # Errors
/// Another program listens on [`PORT`].
fn is_our_server_listening() -> Result<bool> {
    let Ok(mut stream) = TcpStream::connect((Ipv4Addr::LOCALHOST, PORT)) else { return Ok(false) };
    stream.set_read_timeout(Some(RESPONSE_TIMEOUT))?;

    // Our server is recognised by its response on this route.
    let mut response = String::new();
    let asked = stream.write_all(b"GET /invite.json HTTP/1.0\r\n\r\n");
    let answered = asked.and_then(|()| stream.read_to_string(&mut response));
    ensure!(
        answered.is_ok() && response.contains(r#"{"origins":"#),
        "`trunk serve` needs port {PORT} for the signalling, but another program has it: stop that \
         program, or run `cargo xtask play`, which takes a free port"
    );
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::arguments::tests::words;

    #[test]
    fn only_the_command_serve_gets_a_server() {
        let serves = |line: &str| is_serve_command(&words(line));
        assert!(serves("trunk serve"));
        assert!(serves("/bin/trunk --config a.toml serve --dist build"));
        assert!(!serves("trunk build --dist serve"));
        assert!(!serves("trunk watch"));
    }

    #[test]
    fn trunk_watches_the_sources_of_each_crate_of_the_app_and_no_document() {
        let workspace = Workspace::load().unwrap();
        let config: toml::Table = include_str!("../../../Trunk.toml").parse().unwrap();
        let watched = config["watch"]["watch"].as_array().unwrap().iter();
        let watched: Vec<_> =
            watched.map(|path| workspace.root().join(path.as_str().unwrap())).collect();
        assert!(watched.iter().all(|path| path.exists() && !path.join("README.md").exists()));
        let packages = workspace.packages();
        let mut folders = vec![workspace.root().to_owned()];
        while let Some(folder) = folders.pop() {
            let sources = folder.join("src");
            assert!(
                watched.contains(&sources),
                "`watch` in Trunk.toml lacks {}",
                sources.display()
            );
            let package = packages.iter().find(|it| it.manifest_path == folder.join("Cargo.toml"));
            let used = package.unwrap().dependencies.iter();
            let used = used.filter(|it| it.kind == cargo_metadata::DependencyKind::Normal);
            folders.extend(used.filter_map(|it| Some(it.path.clone()?.into())));
        }
    }

    #[test]
    fn trunk_may_serve_on_any_port_but_the_servers() {
        for line in ["trunk serve", "trunk serve --port 3000", "trunk serve -p 18080"] {
            check_port(&words(line)).unwrap();
        }
        let error = check_port(&words("trunk serve --port 8080")).unwrap_err().to_string();
        assert!(error.contains("another `--port`"), "{error}");
    }

    #[test]
    fn trunk_passes_requests_on_to_the_servers_port_and_never_to_the_systems_proxy() {
        let workspace = Workspace::load().unwrap();
        let examples = fs_err::read_dir(workspace.root().join("examples")).unwrap();
        let examples = examples.map(|entry| entry.unwrap().path()).filter(|path| path.is_dir());
        for project in examples.chain([workspace.root().to_owned()]) {
            let config = fs_err::read_to_string(project.join("Trunk.toml")).unwrap();
            for proxy in config.parse::<toml::Table>().unwrap()["proxy"].as_array().unwrap() {
                let backend = proxy["backend"].as_str().unwrap();
                assert!(backend.contains(&format!(":{PORT}/")), "{proxy}");
                // Trunk opens WebSockets directly in any case.
                let is_direct = proxy.get("no_system_proxy") == Some(&true.into());
                assert!(is_direct || backend.starts_with("ws:"), "{}: {proxy}", project.display());
            }
        }
    }
}
