//! Recognises a secret that is the text of a shell's command or variable, such as `$(openssl rand -hex 16)`. Neither
//! systemd nor Docker expands those in a file of variables, so anybody can guess such a secret.

/// How a shell's substitutions begin and end.
const SUBSTITUTIONS: [(&str, &str); 3] = [("$(", ")"), ("${", "}"), ("`", "`")];

/// A random password can have a shorter name between such brackets by chance.
const MIN_NAME_CHARACTERS: usize = 4;

/// The error of [`check`]. It does not quote the secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the secret looks like a command or variable that no shell has expanded, so others can guess it; replace that \
     text with the secret itself"
)]
pub struct Unexpanded;

/// Fails if `secret` is a substitution, or has a command or a variable in it.
pub(crate) fn check(secret: &str) -> Result<(), Unexpanded> {
    let secret = secret.trim().trim_matches(['"', '\'']);
    let is_substitution = SUBSTITUTIONS.iter().any(|(start, end)| {
        between(secret, start, end).is_some() || encloses_words(secret, start, end)
    });
    // A shell's `$NAME`, PowerShell's `$env:NAME`, and the `%NAME%` of Windows.
    let is_variable = secret.starts_with("$env:")
        || secret.strip_prefix('$').or_else(|| between(secret, "%", "%")).is_some_and(is_name);
    if is_substitution || is_variable { Err(Unexpanded) } else { Ok(()) }
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> Option<&'a str> {
    text.strip_prefix(start)?.strip_suffix(end)
}

/// Whether a part of `text` is a command or a name between `start` and `end`. A random password has no spaces.
fn encloses_words(text: &str, start: &str, end: &str) -> bool {
    let inside = text.split_once(start).and_then(|(_, rest)| rest.split_once(end));
    inside.is_some_and(|(inside, _)| inside.contains(' ') || is_name(inside))
}

/// Whether `text` is written as people name variables: in one case, and with digits only beside an underscore.
fn is_name(text: &str) -> bool {
    let has = |test: fn(&u8) -> bool| text.as_bytes().iter().any(test);
    text.len() >= MIN_NAME_CHARACTERS
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        && has(u8::is_ascii_lowercase) != has(u8::is_ascii_uppercase)
        && (text.contains('_') || !has(u8::is_ascii_digit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_and_variables_are_recognised() {
        for secret in [
            "$(openssl rand -hex 16)",
            "'$(</run/secrets/counter)'",
            "seesaw-$(uuidgen)",
            "`head -c 16 /dev/urandom | base64`",
            "${SECRET:-default}",
            "${PREFIX}-production",
            "$SEESAW_COUNTER_SECRET",
            "\"$turn_secret_2\"",
            "$env:CounterSecret",
            "%COUNTER_SECRET%",
        ] {
            assert_eq!(check(secret), Err(Unexpanded), "{secret}");
        }
    }

    #[test]
    fn random_passwords_with_dollars_and_brackets_pass() {
        for secret in [
            "$aB3dE9fG2hJ4kL6m",
            "$K7Q2M9X4P1Z8R5T3",
            "$e03978e40d543e8a",
            "$qWe_rTyUiOpAsDfG",
            "$2b$12$R9h/cIPz0gi.URNNX3kh2O",
            "x$(9k)Q`7v`$2mZ${w}",
            "%x7Lp2$Qr9%",
            "correct horse (battery) staple $5",
        ] {
            assert_eq!(check(secret), Ok(()), "{secret}");
        }
    }
}
