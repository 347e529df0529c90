//! Warns of a secret that is the text of a shell command, such as `$(openssl rand -hex 16)`. Neither systemd nor Docker
//! runs the commands in a file of variables, so anybody can guess such a secret.

use std::ffi::OsStr;
use std::path::Path;

use clap::{Arg, ArgMatches, Command};

use super::words::takes;
use crate::system::text_file;

/// The options that name a file in which any text is a valid secret.
const FILES: [&str; 2] = ["counter_secret_file", "turn_secret_file"];

/// How a shell's substitutions begin and end.
const SUBSTITUTIONS: [(&str, &str); 3] = [("$(", ")"), ("${", "}"), ("`", "`")];

/// A warning for each option with such a secret. No warning contains a value.
pub(super) fn warnings(command: &Command, matches: &ArgMatches) -> Vec<String> {
    let is_unexpanded = |option: &&Arg| {
        let values = matches.get_raw(option.get_id().as_str()).into_iter().flatten();
        values.filter_map(|value| secret(option, value)).any(|secret| has_substitution(&secret))
    };
    command.get_arguments().filter(is_unexpanded).map(warning).collect()
}

fn warning(option: &Arg) -> String {
    format!(
        "the secret of `--{}` ({}) looks like a command or variable that no shell has expanded, so others can guess \
         it; replace that text with the secret itself",
        option.get_long().unwrap_or_default(),
        option.get_env().unwrap_or_default().display()
    )
}

/// The text that contains the option's secret, if the option has one.
fn secret(option: &Arg, value: &OsStr) -> Option<String> {
    if !FILES.contains(&option.get_id().as_str()) {
        // The name of a file may be hidden too, but is not itself a secret.
        let is_secret = option.is_hide_env_values_set() && !takes(option, &["FILE"]);
        return is_secret.then(|| value.to_string_lossy().into_owned());
    }
    let path = Path::new(value);
    if !path.is_file() {
        // The parser has already read the secret, and opening a named pipe again would block.
        return None;
    }
    text_file::read(path).ok()
}

fn has_substitution(secret: &str) -> bool {
    let mut enclosed = SUBSTITUTIONS.iter().filter_map(|(start, end)| {
        let (_, rest) = secret.split_once(start)?;
        rest.split_once(end).map(|(inside, _)| inside)
    });
    enclosed.any(is_command_or_name)
}

/// A random password can have the same brackets, but has no spaces, and usually has other punctuation between them.
fn is_command_or_name(text: &str) -> bool {
    text.contains(' ') || text.chars().all(|c| c.is_ascii_alphanumeric() || "_-./<".contains(c))
}
