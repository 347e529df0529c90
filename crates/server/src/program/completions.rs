//! Prints the script by which a shell completes the options.

use anstream::print;
use clap::CommandFactory;
use clap_complete::Shell;

use crate::cli::Cli;

pub(super) fn print(shell: Shell) {
    let mut command = Cli::command();
    let name = command.get_name().to_owned();
    // Generate into a buffer, because `generate` would panic on a closed pipe.
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut command, name, &mut script);
    print!("{}", String::from_utf8_lossy(&script));
}
