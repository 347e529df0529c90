//! The program `seesaw-bot`: fills the lobby of a game with bots, or hosts a game of its own.

use std::fs::File;
use std::io::{IsTerminal, Write, stderr};
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Duration;

use anstream::println;
use anyhow::{Context, Result, ensure};
use bot::GameAddress;
use bot::crowd::{self, Hosting, News, Options};
use clap::{CommandFactory, Parser};
use clap_complete::Shell;
use game::settings::{Settings, Twist};
use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::{Invitation, InviteCode};
use tokio::task::LocalSet;
use tracing::Level;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::prelude::*;
use url::Url;

/// Lets bots join a game of Seesaw as players.
///
/// They are connected as browsers are, and play until the match is over or Ctrl-C is pressed. In a pause
/// they are ready as soon as a person is.
///
/// The figures of a round cover only the bots of this process. A delay is the time from a press until
/// another bot knows of it, and is measured at the first eight bots. If this process is too busy to press
/// on time, the wait before the press is not included.
#[derive(Parser)]
#[command(name = "seesaw-bot", version)]
struct Cli {
    /// The link to a game, as the lobby shows it; with --host, the address of a server
    #[arg(required_unless_present = "completions", default_value = "", hide_default_value = true)]
    link: String,
    /// Print the script by which a shell completes these options
    #[arg(long, value_name = "SHELL", exclusive = true)]
    completions: Option<Shell>,
    /// How many bots play
    #[arg(long, short, default_value = "1")]
    players: NonZeroUsize,
    /// How often a bot presses a key, on average, in presses a second
    #[arg(long, value_name = "NUMBER", default_value_t = 10.0)]
    presses: f64,
    /// Leave after this many rounds, unless the match ends first; with --host, the match has as many, up to 9
    #[arg(long, value_name = "NUMBER")]
    rounds: Option<u32>,
    /// The seed of the bots' presses
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Write a line of JSON for each round to this file, and another if late presses change its winners
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
    /// The URL of the signalling server's WebSocket, if the page has none beside it
    #[arg(long, value_name = "URL")]
    signalling: Option<Url>,
    /// Connect through the server's relay only
    #[arg(long)]
    relay_only: bool,
    /// Log each bot's connections, hosts and rounds to standard error, with the cause of each change
    #[arg(long, short)]
    verbose: bool,
    #[command(flatten)]
    host: HostOptions,
}

#[derive(clap::Args)]
struct HostOptions {
    /// Host a new game, and print its link
    #[arg(long)]
    host: bool,
    /// Start the match with this many players, not when people are ready
    #[arg(long, value_name = "PLAYERS", requires = "host")]
    start_with: Option<usize>,
    /// The length of a round in seconds, from 5 to 60
    #[arg(long, value_name = "SECONDS", requires = "host", default_value_t = 15)]
    round_length: u8,
    /// How long a result stands, in seconds, from 3 to 60
    #[arg(long, value_name = "SECONDS", requires = "host", default_value_t = 8)]
    pause: u8,
    /// Play by the Party rules, with Mix unless a twist is named
    #[arg(long, requires = "host")]
    party: bool,
    /// Play with this twist
    #[arg(long, requires = "host")]
    twist: Option<TwistName>,
}

#[derive(Clone, Copy, clap::ValueEnum)]
enum TwistName {
    Mix,
    Light,
    Arrow,
    Beat,
    Blind,
}

impl From<TwistName> for Twist {
    fn from(name: TwistName) -> Self {
        match name {
            TwistName::Mix => Self::Mix,
            TwistName::Light => Self::Light,
            TwistName::Arrow => Self::Arrow,
            TwistName::Beat => Self::Beat,
            TwistName::Blind => Self::Blind,
        }
    }
}

fn main() -> Result<()> {
    let cli = Cli::parse();
    if let Some(shell) = cli.completions {
        let mut script = Vec::new();
        clap_complete::generate(shell, &mut Cli::command(), "seesaw-bot", &mut script);
        anstream::print!("{}", String::from_utf8_lossy(&script));
        return Ok(());
    }
    if cli.verbose {
        start_log();
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(LocalSet::new().run_until(run(&cli)))
}

/// Logs the events of the sessions. The dependencies' events are left out, because they contain addresses and tokens.
fn start_log() {
    let targets = ["bot", "game", "seesaw_room"].map(|target| (target, Level::INFO));
    let lines = tracing_subscriber::fmt::layer()
        .with_writer(stderr)
        .with_ansi(stderr().is_terminal())
        .with_target(false);
    tracing_subscriber::registry().with(lines).with(Targets::from_iter(targets)).init();
}

async fn run(cli: &Cli) -> Result<()> {
    let address = address(cli)?;
    let options = options(cli)?;
    let create = |path: &PathBuf| {
        File::create(path).with_context(|| format!("can't write {}", path.display()))
    };
    let mut report = cli.report.as_ref().map(create).transpose()?;
    if cli.host.host {
        println!("{}", address.link());
    }
    let mut unwritten = None;
    let on_news = |news| {
        print(&news);
        if let (News::Finished(round), Some(file)) = (news, &mut report) {
            let line = serde_json::to_string(&round).expect("a report is plain data");
            if let Err(error) = writeln!(file, "{line}") {
                unwritten.get_or_insert(error);
            }
        }
    };
    let leave = async {
        // Without a handler, Ctrl-C ends the process at once.
        if tokio::signal::ctrl_c().await.is_err() {
            std::future::pending::<()>().await;
        }
    };
    crowd::play(address, options, leave, on_news).await?;
    unwritten.map_or(Ok(()), |error| Err(error).context("the report is not complete"))
}

fn address(cli: &Cli) -> Result<GameAddress> {
    let address = if cli.host.host {
        let invitation = Invitation {
            room: RoomId::from_random(getrandom::u64()?),
            code: InviteCode::from_random(getrandom::u64()?),
        };
        GameAddress::of_new_game(&cli.link, invitation)?
    } else {
        GameAddress::of_link(&cli.link)?
    };
    let address = if cli.relay_only { address.relay_only() } else { address };
    Ok(match &cli.signalling {
        Some(url) => address.with_signalling(url.clone()),
        None => address,
    })
}

fn options(cli: &Cli) -> Result<Options> {
    let pause = Duration::try_from_secs_f64(cli.presses.recip());
    let pause = pause.ok().filter(|pause| !pause.is_zero());
    let pause = pause.context("--presses must be a number above 0")?;
    ensure!(cli.rounds != Some(0), "--rounds must be above 0");
    let mut settings = Settings::default()
        .with_round_secs(cli.host.round_length)
        .with_pause_secs(Some(cli.host.pause))
        .with_twist(cli.host.twist.map(Twist::from))
        .with_party_switched(cli.host.party);
    if let Some(rounds) = cli.rounds {
        settings = settings.with_rounds(u8::try_from(rounds).unwrap_or(u8::MAX));
    }
    let hosting = Hosting { settings, start_with: cli.host.start_with };
    Ok(Options {
        players: cli.players,
        hosting: cli.host.host.then_some(hosting),
        pause,
        rounds: cli.rounds,
        seed: cli.seed,
    })
}

fn print(news: &News) {
    match news {
        News::Joined { name } => println!("{name} has joined"),
        News::Started { round, rounds } => println!("round {round} of {rounds} begins"),
        News::Finished(report) => println!("{report}"),
        News::Ended { name, ending } => println!("{name}: {}", bot::describe(*ending)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_names_the_program_and_not_its_package() {
        assert!(Cli::command().render_version().starts_with("seesaw-bot "));
    }
}
