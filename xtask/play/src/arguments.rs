//! Reads one option from the command line of another program, whose other options are unknown.

use std::{env, ffi::OsString};

/// The value of the option with one of these `names` among `args`, or else that of the environment `variable`.
///
/// An empty variable counts as unset.
pub(crate) fn option_value(args: &[OsString], names: &[&str], variable: &str) -> Option<String> {
    let args: Vec<_> = args.iter().map(|word| word.to_string_lossy().into_owned()).collect();
    match value_in(&args, names) {
        Some(value) => Some(value.to_owned()),
        None => env::var(variable).ok().filter(|value| !value.is_empty()),
    }
}

/// The value of the option with one of these `names`. Accepts `--name value`, `--name=value` and `-nvalue`.
pub(crate) fn value_in<'a>(args: &'a [String], names: &[&str]) -> Option<&'a str> {
    for (index, word) in args.iter().enumerate() {
        for name in names {
            let Some(rest) = word.strip_prefix(name) else { continue };
            let is_short = name.len() == 2;
            let value = match rest.strip_prefix('=') {
                Some(value) => Some(value),
                None if rest.is_empty() => args.get(index + 1).map(AsRef::as_ref),
                None if is_short => Some(rest),
                // Another option, whose name only begins with this one.
                None => None,
            };
            if value.is_some() {
                return value;
            }
        }
    }
    None
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) fn words(line: &str) -> Vec<OsString> {
        line.split_whitespace().map(Into::into).collect()
    }

    #[test]
    fn an_option_is_found_in_each_spelling() {
        let port = |line| option_value(&words(line), &["--port", "-p"], "NO_SUCH_VARIABLE");
        for line in ["serve --port 80", "--port=80 --open", "-p 80", "-p80", "-p=80"] {
            assert_eq!(port(line).as_deref(), Some("80"), "{line}");
        }
        for line in ["", "--port", "--portal 80", "--http-port 80"] {
            assert_eq!(port(line), None, "{line}");
        }
    }
}
