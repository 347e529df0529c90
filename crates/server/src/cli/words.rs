//! Normalizes the command line and the environment variables into one list of arguments (*words*) for clap. People and
//! platforms spell the same setting in many ways. These rules apply to every option, based on its clap definition:
//!
//! - An empty variable counts as unset. Quotes around its value are dropped, except from a secret.
//! - White space around a value, and around the items of a list, is ignored.
//! - Option names and URL schemes are case-insensitive, and an option name may have `_` for `-`.
//! - A switch may be followed by `true` or `false`, or an equivalent such as `yes` or `0`.
//! - The variables that Kubernetes and Docker set for a service named `seesaw` are ignored.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::path::Path;

use clap::builder::{BoolishValueParser, TypedValueParser};
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Arg, Command};

/// Pairs of one of our variables and its fallback, which is read if ours is not set. The fallbacks are the names that
/// hosting platforms and `PeerServer` use, and the name that an operator would guess for `--log`.
const OTHER_VARIABLES: [(&str, &str); 3] =
    [("SEESAW_PORT", "PORT"), ("SEESAW_PATH", "PEERSERVER_PATH"), ("RUST_LOG", "SEESAW_LOG")];

/// Variables of the project's other programs, which a server inherits from them.
const NOT_OURS: [&str; 5] =
    ["SEESAW_APP_IS_BUILT", "SEESAW_BOT", "SEESAW_CACHE", "SEESAW_SERVER", "SEESAW_ZIP"];

/// The placeholder for a secret in an error message.
const HIDDEN: &str = "…";

/// The normalized arguments. They include the variables' values, so clap must not read the variables again.
#[derive(Default)]
pub(super) struct Words {
    pub(super) words: Vec<OsString>,
    /// Warnings to log for the operator.
    pub(super) warnings: Vec<String>,
    /// A variable whose value ends in a comment, and another way to give that value.
    commented: Option<(String, String)>,
    /// The options that appear on the command line.
    given: BTreeSet<String>,
    /// Maps each option that was set by a variable to the name of that variable.
    variables: BTreeMap<String, String>,
    /// The options whose values are never printed.
    secret: BTreeSet<String>,
    /// Unrecognized words after a secret option. They may be part of the secret, so errors hide them.
    strays: Vec<String>,
}

impl Words {
    /// `arguments` begin with the name of the program. An argument wins over a variable.
    pub(super) fn new(
        mut command: &Command,
        arguments: &[OsString],
        variables: &BTreeMap<OsString, OsString>,
    ) -> Self {
        let mut this =
            Self { words: arguments.iter().take(1).cloned().collect(), ..Self::default() };
        let mut rest = arguments.get(1..).unwrap_or_default();
        this.note_unknown(command, variables);
        while let Some(inner) = rest.first().and_then(|word| command.find_subcommand(word)) {
            this.words.push(rest[0].clone());
            command = inner;
            rest = &rest[1..];
        }
        let secret = command.get_arguments().filter(|option| option.is_hide_env_values_set());
        this.secret = secret.map(long).collect();
        while let Some((word, later)) = rest.split_first() {
            let consumed = this.take_argument(command, word, later);
            rest = &later[consumed..];
        }
        // clap adds the subcommand `help` later, so the search above has not found it.
        if arguments.get(1).is_none_or(|first| first != "help") {
            for option in command.get_arguments() {
                this.take_variable(option, variables);
            }
        }
        this
    }

    /// Handles one word of the command line. Returns how many of the `later` words it has consumed as values.
    fn take_argument(&mut self, command: &Command, word: &OsStr, later: &[OsString]) -> usize {
        let Some((option, attached)) = word.to_str().and_then(|word| find(command, word)) else {
            if self.given.iter().any(|given| self.secret.contains(given)) {
                self.strays
                    .extend(word.to_str().filter(|it| !it.starts_with("--")).map(Into::into));
            }
            self.words.push(word.to_owned());
            return 0;
        };
        self.given.insert(long(option));
        if let Some(value) = attached {
            self.push(option, value.as_ref());
            return 0;
        }
        let max_values = option.get_num_args().map_or(1, |range| range.max_values());
        let is_value = |word: &&OsString| {
            let word = word.as_encoded_bytes();
            !word.starts_with(b"--") && (option.is_hide_env_values_set() || !word.starts_with(b"-"))
        };
        let values: Vec<_> = if is_switch(option) {
            later.iter().take(1).filter(|word| switch(word).is_some()).collect()
        } else {
            later.iter().take(max_values).take_while(is_value).collect()
        };
        if values.is_empty() {
            self.words.push(long(option).into());
        }
        for value in &values {
            self.push(option, value);
        }
        values.len()
    }

    fn take_variable(&mut self, option: &Arg, variables: &BTreeMap<OsString, OsString>) {
        let Some(ours) = option.get_env().and_then(OsStr::to_str) else { return };
        if self.given.contains(&long(option)) {
            return;
        }
        let others = OTHER_VARIABLES.iter().filter(|(name, _)| *name == ours).map(|(_, it)| *it);
        for name in [ours].into_iter().chain(others) {
            let Some(value) = variables.get(OsStr::new(name)) else { continue };
            let value = unquoted(option, value);
            let is_gap = |c: char| is_space(c) || Some(c) == option.get_value_delimiter();
            let is_empty = value.to_str().is_some_and(|text| text.chars().all(is_gap));
            if !is_empty && !is_service_link(name, value) {
                if has_comment(value) && !is_existing_path(option, value) {
                    self.commented = Some((name.to_owned(), other_way(option, ours)));
                }
                self.variables.insert(long(option), name.to_owned());
                return self.push(option, value);
            }
        }
    }

    /// Fails if a comment would become part of a value, such as a store's name or a secret.
    pub(super) fn check_comments(&self) -> Result<(), String> {
        let Some((name, other_way)) = &self.commented else { return Ok(()) };
        Err(format!(
            "the value of {name} includes `#` and the text after it; move that comment to a line of its own, or if it \
             is no comment, {other_way}"
        ))
    }

    /// Whether an option, such as `--nats`, appears on the command line, as opposed to in a variable.
    pub(super) fn is_typed(&self, option: &str) -> bool {
        self.given.contains(option)
    }

    /// Adds an option with its value.
    fn push(&mut self, option: &Arg, value: &OsStr) {
        let mut word = OsString::from(long(option));
        let is_on = if is_switch(option) { switch(value) } else { None };
        match is_on {
            Some(false) => return,
            Some(true) => {}
            None => word.extend([OsStr::new("="), &tidy(option, value)]),
        }
        self.words.push(word);
    }

    /// Warns of `SEESAW_` variables that no option reads, which are most likely typos.
    fn note_unknown(&mut self, command: &Command, variables: &BTreeMap<OsString, OsString>) {
        let known = command.get_arguments().filter_map(|option| option.get_env()?.to_str());
        let others = OTHER_VARIABLES.map(|(_, other)| other);
        let known: BTreeSet<_> = known.chain(others).chain(NOT_OURS).collect();
        for (name, value) in variables {
            let name = name.to_string_lossy();
            let is_like_ours = name.trim_matches(is_space).to_uppercase().starts_with("SEESAW_");
            if is_like_ours && !known.contains(&*name) && !is_service_link(&name, value) {
                self.warnings.push(format!("the variable {name:?} is ignored; `--help` lists all"));
            }
        }
    }

    /// Removes secrets from a parse error, and names the variable that the bad value came from, if any.
    pub(super) fn explain(&self, mut error: clap::Error) -> clap::Error {
        let named = error.get(ContextKind::InvalidArg).map(ToString::to_string).unwrap_or_default();
        let option = named.split([' ', '=']).next().unwrap_or_default();
        let is_secret = self.secret.contains(option);
        let quoted =
            [ContextKind::InvalidValue, ContextKind::InvalidArg, ContextKind::InvalidSubcommand];
        for kind in quoted {
            let Some(ContextValue::String(text)) = error.get(kind) else { continue };
            let is_value = kind == ContextKind::InvalidValue && is_secret && !text.is_empty();
            let shown = match text.rsplit_once('@') {
                _ if is_value || self.strays.contains(text) || has_private_key(text) => {
                    HIDDEN.to_owned()
                }
                Some((_, host)) => format!("{HIDDEN}@{host}"),
                None => continue,
            };
            error.insert(kind, ContextValue::String(shown));
        }
        let variable = self.variables.get(option);
        let mut tips = Vec::from_iter(
            variable.map(|name| format!("the value is that of the variable {name}").into()),
        );
        // The log will not start, and a warning may explain the error.
        tips.extend(self.warnings.iter().map(Into::into));
        if error.kind() == ErrorKind::TooManyValues {
            tips.push("a switch may be followed by true or false".into());
        }
        if !tips.is_empty() {
            error.insert(ContextKind::Suggested, ContextValue::StyledStrs(tips));
        }
        error
    }
}

/// Whether a text contains a private key in PEM.
pub(super) fn has_private_key(text: &str) -> bool {
    text.contains("PRIVATE KEY-----")
}

/// Stops `command` and its subcommands from reading environment variables.
pub(super) fn without_variables(command: Command) -> Command {
    command.mut_args(|option| option.env(None)).mut_subcommands(without_variables)
}

/// The option that a word names, and the value after its `=`.
fn find<'a, 'b>(command: &'a Command, word: &'b str) -> Option<(&'a Arg, Option<&'b str>)> {
    let mut options = command.get_arguments();
    let Some(word) = word.strip_prefix("--") else {
        let mut letters = word.strip_prefix('-')?.chars();
        let letter = letters.next()?;
        let option = options.find(|option| option.get_short() == Some(letter))?;
        let value = Some(letters.as_str()).filter(|value| !value.is_empty());
        return Some((option, value.map(|value| value.strip_prefix('=').unwrap_or(value))));
    };
    let (name, value) = word.split_once('=').map_or((word, None), |(name, it)| (name, Some(it)));
    let bare = |name: &str| name.replace(['-', '_'], "").to_ascii_lowercase();
    let is_named = |option: &&Arg| {
        let aliases = option.get_all_aliases().unwrap_or_default();
        option.get_long().into_iter().chain(aliases).any(|known| bare(known) == bare(name))
    };
    Some((options.find(is_named)?, value))
}

fn long(option: &Arg) -> String {
    format!("--{}", option.get_long().unwrap_or_default())
}

fn is_switch(option: &Arg) -> bool {
    !option.get_action().takes_values()
}

/// Whether the option's value name in the help, such as `FILE`, is one of `kinds`.
fn takes(option: &Arg, kinds: &[&str]) -> bool {
    option.get_value_names().unwrap_or_default().iter().any(|name| kinds.contains(&name.as_str()))
}

/// Parses a boolean in any usual spelling, such as `true`, `no` or `1`.
fn switch(value: &OsStr) -> Option<bool> {
    let value = value.to_str()?.trim_matches(is_space);
    BoolishValueParser::new().parse_ref(&Command::new(""), None, value.as_ref()).ok()
}

/// Whether a character is white space or a byte order mark, which a value may have if it was read from a file.
fn is_space(character: char) -> bool {
    character.is_whitespace() || character == '\u{feff}'
}

/// Whether a value seems to end in a comment. systemd and `docker --env-file` take such a comment as part of the value.
fn has_comment(value: &OsStr) -> bool {
    let text = value.to_string_lossy();
    // systemd drops the space before `#` after a quoted or empty value.
    [" #", "\t#", "# "].iter().any(|start| text.contains(start))
}

/// How to give a value with a `#`, which `variable` can't have. Other users can see a secret on the command line.
fn other_way(option: &Arg, variable: &str) -> String {
    match variable {
        "SEESAW_NATS" | "SEESAW_NATS_TOKEN" => {
            "write the login into the URL in SEESAW_NATS, with %23 for `#` and %20 for a space"
                .to_owned()
        }
        _ if takes(option, &["SECRET"]) => {
            format!("put the secret into a file, and name that file in {variable}_FILE instead")
        }
        _ => format!("pass the value with `{}`", long(option)),
    }
}

/// Whether the value is the path of an existing file or folder. Such a value is never normalized.
fn is_existing_path(option: &Arg, value: &OsStr) -> bool {
    takes(option, &["FILE", "DIR"]) && Path::new(value).exists()
}

/// The value of a variable without the quotes that `docker --env-file` leaves around it.
fn unquoted<'a>(option: &Arg, value: &'a OsStr) -> &'a OsStr {
    let inner =
        |quote| value.to_str()?.trim_matches(is_space).strip_prefix(quote)?.strip_suffix(quote);
    match inner('"').or_else(|| inner('\'')) {
        Some("") => OsStr::new(""),
        Some(_) if takes(option, &["SECRET"]) || is_existing_path(option, value) => value,
        inner => inner.map_or(value, OsStr::new),
    }
}

/// Normalizes a value: trims white space, lowercases the scheme of a URL, and drops the empty items of a list.
fn tidy(option: &Arg, value: &OsStr) -> OsString {
    let text = match value.to_str() {
        Some(text) if !is_existing_path(option, value) => text,
        _ => return value.to_owned(),
    };
    // Secrets are neither split at spaces nor lowercased: a password may contain a space, and the user in
    // `USER:PASSWORD@host` looks like a scheme.
    let is_public = !option.is_hide_env_values_set();
    let item = |item: &str| match item.trim_matches(is_space).split_once(':') {
        Some((scheme, rest)) if is_public && takes(option, &["URL"]) && !scheme.contains('/') => {
            format!("{}:{rest}", scheme.to_ascii_lowercase())
        }
        _ => item.trim_matches(is_space).to_owned(),
    };
    let Some(delimiter) = option.get_value_delimiter() else { return item(text).into() };
    let items = text.split(|c| c == delimiter || c == '\n' || (is_public && is_space(c)));
    let items: Vec<_> = items.map(item).filter(|item| !item.is_empty()).collect();
    items.join(&delimiter.to_string()).into()
}

/// Whether Kubernetes or Docker has set this variable to tell the address of a service, such as
/// `SEESAW_PORT=tcp://10.0.0.11:8080` or `SEESAW_NATS_SERVICE_HOST`.
fn is_service_link(name: &str, value: &OsStr) -> bool {
    let is_address = |scheme: &str| value.as_encoded_bytes().starts_with(scheme.as_bytes());
    let is_of_port = |rest: &str| rest.starts_with(|c: char| c.is_ascii_digit());
    (name.ends_with("_PORT") && ["tcp://", "udp://", "sctp://"].into_iter().any(is_address))
        || name.split_once("_PORT_").is_some_and(|(_, rest)| is_of_port(rest))
        || name.contains("_SERVICE_")
}
