//! The command `seesaw-server rooms`. It is not a variant of the library's `Command`, because a new variant would break
//! programs that match on that enum.

use anstream::println;
use clap::{ArgMatches, Command, FromArgMatches, Subcommand};
use server::{RoomsCommand, RoomsError, logs};
use tracing::Level;
use tracing_subscriber::filter::Targets;

const NAME: &str = "rooms";

/// Adds `rooms` to `command`.
pub(crate) fn add_to(command: Command) -> Command {
    let rooms = RoomsCommand::augment_subcommands(Command::new(NAME));
    let rooms = rooms.subcommand_required(true).arg_required_else_help(true);
    command.subcommand(rooms.about("Back up or restore the kept rooms"))
}

/// The command, if it was given.
pub(crate) fn given(matches: &ArgMatches) -> Option<RoomsCommand> {
    let rooms = RoomsCommand::from_arg_matches(matches.subcommand_matches(NAME)?);
    Some(rooms.unwrap_or_else(|error| error.exit()))
}

/// Runs the command. The log has only warnings, such as why NATS can't be reached, because cron mails all output.
pub(crate) fn run(command: &RoomsCommand) -> Result<(), RoomsError> {
    logs::start(Targets::new().with_target("server", Level::WARN));
    let line = command.run()?;
    if !line.is_empty() {
        println!("{line}");
    }
    Ok(())
}
