//! The secret that this server shares with TURN servers.

use std::fmt;
use std::path::Path;
use std::str::FromStr;

use thiserror::Error;

use crate::system::text_file;
use crate::system::unexpanded::{self, Unexpanded};

/// The secret of TURN servers, coturn's `static-auth-secret`. It does not show in debug output.
#[derive(Clone, PartialEq, Eq)]
pub struct TurnSecret(String);

/// Why a string is not a [`TurnSecret`].
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum TurnSecretError {
    /// It is empty.
    #[error("the secret is empty")]
    Empty,
    /// It has more than one line, or a character that can't be seen.
    #[error("the secret has several lines or an invisible character; give the secret alone")]
    Invisible,
    /// The text is the whole line from coturn's configuration, not only the value.
    #[error("the secret begins with `static-auth-secret=`; give only what follows")]
    Setting,
    /// Anybody could guess it.
    #[error(transparent)]
    Unexpanded(#[from] Unexpanded),
    /// The file can't be read as text.
    #[error("can't read the file: {0}")]
    File(#[from] std::io::Error),
}

impl FromStr for TurnSecret {
    type Err = TurnSecretError;

    /// White space and a byte order mark at the ends are ignored: files usually have them.
    fn from_str(text: &str) -> Result<Self, TurnSecretError> {
        let is_invisible = |c: char| matches!(c, '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}');
        match text.trim_matches(|c: char| c.is_whitespace() || is_invisible(c)) {
            "" => Err(TurnSecretError::Empty),
            secret if secret.contains(|c: char| c.is_control() || is_invisible(c)) => {
                Err(TurnSecretError::Invisible)
            }
            secret if secret.starts_with("static-auth-secret=") => Err(TurnSecretError::Setting),
            secret => {
                unexpanded::check(secret)?;
                Ok(Self(secret.to_owned()))
            }
        }
    }
}

impl TurnSecret {
    /// Reads the secret from a file.
    ///
    /// # Errors
    ///
    /// If the file is empty, or can't be read as text.
    pub fn read(file: impl AsRef<Path>) -> Result<Self, TurnSecretError> {
        text_file::read(file.as_ref())?.parse()
    }

    pub(crate) fn as_bytes(&self) -> &[u8] {
        self.0.as_bytes()
    }
}

impl fmt::Debug for TurnSecret {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("TurnSecret")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_read_without_its_line_break_and_not_printed() {
        let file = tempfile::NamedTempFile::new().unwrap();
        for (form, bytes) in text_file::saved_forms("north\n") {
            std::fs::write(file.path(), bytes).unwrap();
            let secret = TurnSecret::read(file.path()).unwrap();
            assert_eq!(secret.as_bytes(), b"north", "{form}");
            assert_eq!(format!("{secret:?}"), "TurnSecret");
        }
    }

    #[test]
    fn an_empty_secret_is_refused() {
        assert!(matches!(" \n".parse::<TurnSecret>(), Err(TurnSecretError::Empty)));
        assert!(matches!(TurnSecret::read("/no/such/file"), Err(TurnSecretError::File(_))));
    }

    #[test]
    fn what_was_pasted_with_a_secret_is_refused() {
        for text in ["# ours\nnorth", "no\u{200b}rth"] {
            assert!(matches!(text.parse::<TurnSecret>(), Err(TurnSecretError::Invisible)));
        }
        let line = "static-auth-secret=north".parse::<TurnSecret>();
        assert!(matches!(line, Err(TurnSecretError::Setting)));
    }
}
