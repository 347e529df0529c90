//! The option `--completions SHELL`, which prints a completion script for that shell and exits.

use anstream::print;
use clap::{Arg, ArgMatches, Command, value_parser};
use clap_complete::Shell;

const OPTION: &str = "completions";

/// Adds `--completions` to `command`.
pub(crate) fn with_option(command: Command) -> Command {
    let option = Arg::new(OPTION).long(OPTION).value_name("SHELL").help_heading(None);
    let help = "Print the script by which a shell completes these options";
    command.arg(option.value_parser(value_parser!(Shell)).help(help))
}

/// Prints the script if `--completions` was given. Returns whether it was given.
pub(crate) fn print_if_asked(command: &mut Command, matches: &ArgMatches) -> bool {
    let Some(&shell) = matches.get_one::<Shell>(OPTION) else { return false };
    // Generate into a buffer, because `generate` would panic on a closed pipe.
    let name = command.get_name().to_owned();
    let mut script = Vec::new();
    clap_complete::generate(shell, command, name, &mut script);
    print!("{}", String::from_utf8_lossy(&script));
    true
}
