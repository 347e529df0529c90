//! Reads the options that the user has given to `seesaw-server`, after `--` or in the environment.
//!
//! The server accepts many spellings, which `crates/server/src/cli/words.rs` lists. This module follows the same rules,
//! so that `play` never overlooks a choice that the server obeys. Rejecting invalid values is left to the server.

use std::{collections::BTreeMap, ffi::OsString};

use clap::builder::{BoolishValueParser, TypedValueParser};

use crate::arguments;

/// The names of an option of the server, and its variable.
pub(crate) type ServerOption = (&'static [&'static str], &'static str);

/// The server's command line and environment.
pub(crate) struct ServerOptions {
    /// The arguments, each in its [`normalized`] spelling.
    words: Vec<String>,
    variables: BTreeMap<OsString, OsString>,
}

impl ServerOptions {
    pub(crate) fn new(
        words: &[OsString],
        variables: impl IntoIterator<Item = (OsString, OsString)>,
    ) -> Self {
        Self {
            words: words.iter().map(|word| normalized(&word.to_string_lossy())).collect(),
            variables: variables.into_iter().collect(),
        }
    }

    /// The value of an option, if it is set. An argument takes precedence over the variable.
    pub(crate) fn value(&self, (names, variable): ServerOption) -> Option<String> {
        let argument =
            names.iter().find_map(|name| arguments::value_in(&self.words, &[&normalized(name)]));
        let value = argument.or_else(|| self.variable(variable))?;
        Some(value.trim_matches(is_space).to_owned())
    }

    /// Whether a switch is on. An argument takes precedence over the variable.
    pub(crate) fn is_on(&self, (names, variable): ServerOption) -> bool {
        let mut is_turned_off = false;
        for (index, word) in self.words.iter().enumerate() {
            let (name, value) = match word.split_once('=') {
                Some((name, value)) => (name, Some(value)),
                None => (word.as_str(), self.words.get(index + 1).map(String::as_str)),
            };
            if !names.iter().any(|known| normalized(known) == name) {
                continue;
            }
            if !value.is_some_and(means_false) {
                return true;
            }
            is_turned_off = true;
        }
        !is_turned_off && self.variable(variable).is_some_and(|value| !means_false(value))
    }

    /// The value of a variable without its quotes. An empty value, or a list without items, counts as unset.
    fn variable(&self, name: &str) -> Option<&str> {
        let value = self.variables.get(&OsString::from(name))?.to_str()?.trim_matches(is_space);
        let between = |quote| value.strip_prefix(quote)?.strip_suffix(quote);
        let value = between('"').or_else(|| between('\'')).unwrap_or(value);
        let is_empty = value.chars().all(|character| is_space(character) || character == ',');
        (!is_empty).then_some(value)
    }
}

/// Spells the name of a long option in small letters, and without `-` or `_` between its words.
fn normalized(word: &str) -> String {
    let Some(option) = word.strip_prefix("--") else {
        return word.to_owned();
    };
    let (name, rest) = option.split_at(option.find('=').unwrap_or(option.len()));
    format!("--{}{rest}", name.replace(['-', '_'], "").to_ascii_lowercase())
}

/// Whether `value` is `false`, or an equivalent such as `no` or `0`.
fn means_false(value: &str) -> bool {
    let value = value.trim_matches(is_space).as_ref();
    matches!(BoolishValueParser::new().parse_ref(&clap::Command::new(""), None, value), Ok(false))
}

/// A value that was read from a file may begin with a byte order mark.
fn is_space(character: char) -> bool {
    character.is_whitespace() || character == '\u{feff}'
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::arguments::tests::words;

    /// The options of a command line, and of one variable in the form `NAME=value`, which may be omitted.
    pub(crate) fn given(line: &str, variable: &str) -> ServerOptions {
        let variable = variable.split_once('=').map(|(name, value)| (name.into(), value.into()));
        ServerOptions::new(&words(line), variable)
    }

    #[test]
    fn a_value_is_found_in_each_spelling_that_the_server_accepts() {
        let value = |line, variable| given(line, variable).value((&["--tls-cert"], "CERT"));
        for line in ["--tls-cert A_b", "--lan --TLS_Cert=A_b", "--tlscert A_b"] {
            assert_eq!(value(line, "CERT=other").as_deref(), Some("A_b"), "{line}");
        }
        for variable in ["CERT=A_b", "CERT=\u{feff}A_b\r\n", "CERT=\"A_b\"", "CERT= ' A_b' "] {
            assert_eq!(value("", variable).as_deref(), Some("A_b"), "{variable}");
        }
        for variable in ["", "CERT=", "CERT= ", "CERT=\"\"", "CERT=' , '"] {
            assert_eq!(value("--tls-certain A_b", variable), None, "{variable}");
        }
    }

    #[test]
    fn a_switch_is_read_as_the_server_reads_it() {
        let is_on = |line, variable| given(line, variable).is_on((&["--no-stun"], "NO"));
        for line in [
            "--no-stun",
            "--No_Stun --lan 0",
            "--nostun=1",
            "--no-stun yes",
            "--no-stun=0 --no-stun",
        ] {
            assert!(is_on(line, "NO=false"), "{line}");
        }
        for line in ["--no-stun=false", "--no-stun OFF", "--no_stun 0 --lan"] {
            assert!(!is_on(line, "NO=true"), "{line}");
        }
        for variable in ["NO=true", "NO=1", "NO= 'Yes' "] {
            assert!(is_on("", variable), "{variable}");
        }
        for variable in ["", "NO=", "NO=0", "NO=\"False\""] {
            assert!(!is_on("--no-stunt", variable), "{variable}");
        }
    }
}
