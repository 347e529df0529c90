//! The command `seesaw-server rooms`. It is no variant of the library's `Command`, because programs match on that enum.

use clap::{ArgMatches, Command, FromArgMatches, Subcommand};
use server::RoomsCommand;

const NAME: &str = "rooms";

/// Adds `rooms` to `command`.
pub(crate) fn add_to(command: Command) -> Command {
    let rooms = RoomsCommand::augment_subcommands(Command::new(NAME));
    let rooms = rooms.subcommand_required(true).arg_required_else_help(true);
    command.subcommand(rooms.about("Back up the store of kept rooms"))
}

/// The command, if it was given.
pub(crate) fn given(matches: &ArgMatches) -> Option<RoomsCommand> {
    let rooms = RoomsCommand::from_arg_matches(matches.subcommand_matches(NAME)?);
    Some(rooms.unwrap_or_else(|error| error.exit()))
}
