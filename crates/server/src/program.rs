//! The program `seesaw-server`: reads the command line, opens the port, prints the address, and
//! serves until it receives a signal to stop. `seesaw-server counter` and `rooms` work on a store instead, and
//! `seesaw-server health` checks a running server.

mod announce;
mod completions;
#[cfg(target_os = "linux")]
mod health_command;
mod startup;

use std::env;
use std::error::Error;
use std::io::{self, IsTerminal, stdin, stdout};
use std::process::ExitCode;
use std::time::Duration;

use anstream::{eprintln, println};
use clap::CommandFactory;
use tokio::runtime::{Builder, Runtime};
use tracing::{Level, info, warn};
use tracing_subscriber::filter::Targets;

use self::startup::Startup;
use crate::cli::rooms::RoomsCommand;
use crate::cli::{Cli, Command};
use crate::config::Config;
use crate::kept::RoomsError;
use crate::logs;
use crate::service::{RealmFailed, Reload, Server};
use crate::system::file_limit::raise_file_limit;
use crate::system::{permission, systemd};

/// How long the program waits at its end for work that can't be cancelled, such as reading a file
/// from a network drive that does not respond.
const LAST_WAIT: Duration = Duration::from_millis(50);

/// How many ready sockets the runtime takes from the system at a time. The others wait in the system's queue, in order.
/// With many more, a thread's own queue would overflow into the global queue, whose tasks then overtake the older ones.
const READY_SOCKETS: usize = 16;

/// The most threads for blocking work, such as reading the files of `--dist`. Each has a stack of 2 MiB, so tokio's
/// default of 512 would let a burst of downloads exceed a small machine's limit on data. `site/disk.rs` keeps some of
/// them free for other work.
const BLOCKING_THREADS: usize = 16;

/// Does what this process's arguments and variables say, and returns the exit status.
#[must_use]
pub fn run_program() -> ExitCode {
    let has_subcommand =
        env::args_os().nth(1).is_some_and(|it| Cli::command().find_subcommand(it).is_some());
    let startup = if has_subcommand { None } else { Startup::begin() };
    let (cli, warnings) = match Cli::read(env::args_os(), env::vars_os()) {
        Ok(read) => read,
        Err(error) => return reject_options(&error, startup),
    };
    if let Some(shell) = cli.completions {
        completions::print(shell);
        return ExitCode::SUCCESS;
    }
    if cli.command.is_some() {
        for warning in &warnings {
            eprintln!("warning: {warning}");
        }
    }
    let outcome = match &cli.command {
        Some(Command::Counter(command)) => command.run(stdin(), &mut stdout()).map_err(Into::into),
        Some(Command::Rooms(command)) => run_on_rooms(command).map_err(Into::into),
        #[cfg(target_os = "linux")]
        Some(Command::Health) => health_command::run().map_err(Into::into),
        None => start(&cli, &warnings),
    };
    let status = match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => report_failure(&*error, startup),
    };
    logs::flush();
    status
}

/// Prints clap's error, which may also be the help or the version, and returns the exit status.
fn reject_options(error: &clap::Error, startup: Option<Startup>) -> ExitCode {
    if !error.use_stderr() || (startup.is_none() && !systemd::logs_to_journal()) {
        error.exit();
    }
    let message = error.to_string();
    print_error(message.trim_end().to_owned());
    match startup {
        Some(startup) => startup.fail(error, &message),
        None => startup::WRONG_OPTION.into(),
    }
}

/// Prints why the program ends, and returns the exit status.
fn report_failure(error: &(dyn Error + 'static), startup: Option<Startup>) -> ExitCode {
    let message = with_causes(error);
    print_error(format!("seesaw-server: {message}"));
    let has_started = error.is::<RealmFailed>();
    match startup {
        Some(startup) if !has_started => startup.fail(error, &message),
        _ => ExitCode::FAILURE,
    }
}

fn print_error(text: String) {
    logs::print(&systemd::with_priority(Level::ERROR, text));
}

/// The log has only warnings, such as why NATS can't be reached, because cron mails all output.
fn run_on_rooms(command: &RoomsCommand) -> Result<(), RoomsError> {
    logs::start(Targets::new().with_target("server", Level::WARN));
    let line = command.run()?;
    if !line.is_empty() {
        println!("{line}");
    }
    Ok(())
}

fn start(cli: &Cli, warnings: &[String]) -> Result<(), Box<dyn Error>> {
    logs::start(cli.log.clone());
    std::panic::set_hook(Box::new(logs::print_panic));
    for warning in warnings {
        warn!("{warning}");
    }
    let runtime = runtime()?;
    let outcome = runtime.block_on(run(cli));
    runtime.shutdown_timeout(LAST_WAIT);
    outcome
}

/// A runtime that finishes the requests that it has begun before it reads more.
///
/// When a count is durable, the counter's thread wakes the request's task, which puts that task into tokio's global
/// queue. By default the task would wait there until the requests of all other connections have been read, and by then
/// its memory would have left the CPU cache. So this runtime polls the global queue first.
fn runtime() -> io::Result<Runtime> {
    let mut builder = Builder::new_multi_thread();
    builder.max_blocking_threads(BLOCKING_THREADS);
    builder.enable_all().global_queue_interval(1).max_io_events_per_tick(READY_SOCKETS).build()
}

async fn run(cli: &Cli) -> Result<(), Box<dyn Error>> {
    let files = raise_file_limit();
    let server = Server::bind(Config::from(cli))?;
    info!(files, "the limit of open files, which bounds the number of connections");
    #[cfg(target_os = "linux")]
    health_command::start_answering();
    let mut out = stdout();
    let with_qr = cli.qr || out.is_terminal() || has_no_options();
    if let Err(error) = announce::announce(&mut out, &server, with_qr) {
        warn!(%error, "can't print the address");
    }
    // A server that was started from a terminal keeps the default SIGHUP action, and exits with the terminal.
    if !stdin().is_terminal() {
        reload_at_hangup(server.reload())?;
    }
    let stop = shutdown_signal()?;
    // Only now may systemd send signals, because the handlers are installed.
    startup::report_ready();
    Ok(server.run(stop).await?)
}

/// Whether the program was started without arguments and without `SEESAW_` variables. If so, a person has started it,
/// even if its output is not a terminal.
fn has_no_options() -> bool {
    let mut variables = env::vars_os().map(|(name, _)| name);
    env::args_os().len() == 1
        && !variables.any(|name| name.to_string_lossy().starts_with("SEESAW_"))
}

/// Reads the certificate again at each SIGHUP.
#[cfg(unix)]
fn reload_at_hangup(reload: Reload) -> io::Result<()> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut hangup = signal(SignalKind::hangup())?;
    tokio::spawn(async move {
        while hangup.recv().await.is_some() {
            reload.reload();
        }
    });
    Ok(())
}

/// Does nothing, because only Unix has SIGHUP.
#[cfg(not(unix))]
fn reload_at_hangup(_: Reload) -> io::Result<()> {
    Ok(())
}

/// Completes at SIGINT (Ctrl-C) or SIGTERM (from a service manager).
#[cfg(unix)]
fn shutdown_signal() -> io::Result<impl Future<Output = ()>> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    })
}

/// Completes at Ctrl-C.
#[cfg(not(unix))]
fn shutdown_signal() -> io::Result<impl Future<Output = ()>> {
    Ok(async {
        if let Err(error) = tokio::signal::ctrl_c().await {
            warn!(%error, "can't handle Ctrl-C");
            std::future::pending().await
        }
    })
}

/// An error and its causes in one line. If a permission is missing, the line says which user lacks it.
fn with_causes(error: &(dyn Error + 'static)) -> String {
    let all = || std::iter::successors(Some(error), |cause| (*cause).source());
    let line = all().map(ToString::to_string).collect::<Vec<_>>().join(": ");
    let mut io_errors = all().filter_map(|cause| cause.downcast_ref::<io::Error>());
    let is_denied = io_errors.any(|cause| cause.kind() == io::ErrorKind::PermissionDenied);
    if is_denied { permission::with_hint(line) } else { line }
}
