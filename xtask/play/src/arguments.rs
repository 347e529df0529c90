//! Reads one option from the command line of another program, whose other options are unknown.

use std::{env, ffi::OsString};

/// The value of the option with one of these `names` among `words`, or else that of its `variable`.
pub(crate) fn value(words: &[OsString], names: &[&str], variable: &str) -> Option<String> {
    let words: Vec<_> = words.iter().map(|word| word.to_string_lossy()).collect();
    let value_at = |at: usize, name: &str| match words[at].strip_prefix(name)? {
        "" => words.get(at + 1).map(ToString::to_string),
        // Only a short option may touch its value.
        rest => rest.strip_prefix('=').or((name.len() == 2).then_some(rest)).map(Into::into),
    };
    let given = (0..words.len()).find_map(|at| names.iter().find_map(|name| value_at(at, name)));
    given.or_else(|| env::var(variable).ok().filter(|value| !value.is_empty()))
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) fn words(line: &str) -> Vec<OsString> {
        line.split_whitespace().map(Into::into).collect()
    }

    #[test]
    fn an_option_is_found_in_each_spelling() {
        let port = |line| value(&words(line), &["--port", "-p"], "NO_SUCH_VARIABLE");
        for line in ["serve --port 80", "--port=80 --open", "-p 80", "-p80", "-p=80"] {
            assert_eq!(port(line).as_deref(), Some("80"), "{line}");
        }
        for line in ["", "--port", "--portal 80", "--http-port 80"] {
            assert_eq!(port(line), None, "{line}");
        }
    }
}
