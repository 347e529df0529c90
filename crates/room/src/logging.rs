//! Rate-limited logging through the [`log`] facade, and the formatting of text that a remote has chosen.
//!
//! Players paste these lines into public bug reports. A line must therefore never contain a room's id, an invite code,
//! a key, a token, an IP address, or any of the application's data. Logging never influences a decision.

#[cfg(test)]
pub(crate) mod tests;

use core::fmt::{self, Write as _};
use core::time::Duration;

use log::Level;
use seesaw_protocol::join_code;
use seesaw_protocol::name::Name;
use seesaw_protocol::time::Instant;

use crate::input::LinkId;
use crate::limits::{LOG_LINE_COST, LOG_LINES};
use crate::token_bucket::TokenBucket;

/// Writes the log lines of one topic, at a limited rate, because remotes cause most of them. Each topic has its own
/// `Log`, so that a flood of one kind of event does not hide the other kinds.
#[derive(Clone, Debug)]
pub struct Log {
    target: &'static str,
    limit: TokenBucket,
    /// Whether the log has said that it drops lines, and has not been quiet for long since.
    has_warned_of_drops: bool,
}

impl Log {
    /// A log whose records have this target.
    #[must_use]
    pub const fn new(target: &'static str) -> Self {
        let limit = TokenBucket::new(LOG_LINES, Instant::from_micros(0));
        Self { target, limit, has_warned_of_drops: false }
    }

    /// Logs an event that also happens when all is well.
    pub fn info(&mut self, now: Instant, message: fmt::Arguments<'_>) {
        self.write(now, Level::Info, message);
    }

    /// Logs a sign of trouble.
    pub fn warn(&mut self, now: Instant, message: fmt::Arguments<'_>) {
        self.write(now, Level::Warn, message);
    }

    pub(crate) fn write(&mut self, now: Instant, level: Level, message: fmt::Arguments<'_>) {
        if !log::log_enabled!(target: self.target, level) {
            return;
        }
        if self.limit.holds(now, LOG_LINES.burst) {
            self.has_warned_of_drops = false;
        }

        let is_within_rate = self.limit.take(now, LOG_LINE_COST);
        if is_within_rate {
            log::log!(target: self.target, level, "{message}");
        } else if !self.has_warned_of_drops {
            self.has_warned_of_drops = true;
            log::warn!(target: self.target, "too many events in {}: some are not logged", self.target);
        }
    }
}

/// Formats a player's name in quotes, which the name itself can't close. A [`Name`] has no line breaks.
#[must_use]
pub fn player_name(name: Option<&Name>) -> impl fmt::Display {
    fmt::from_fn(move |f| {
        let Some(name) = name else { return f.write_str("an unknown player") };
        f.write_char('"')?;
        for c in name.as_str().chars() {
            if matches!(c, '"' | '\\') {
                f.write_char('\\')?;
            }
            f.write_char(c)?;
        }
        f.write_char('"')
    })
}

/// Formats a server's error message in quotes. Only ordinary words are kept, because a server may repeat the client's
/// id, token, join code or IP address in its message.
#[must_use]
pub fn server_text(text: &str) -> impl fmt::Display {
    /// More than any message of our server or of `PeerServer` has.
    const MAX_WORDS: usize = 20;
    /// Fewer letters than an id or a token has.
    const MAX_LETTERS: usize = 11;

    fmt::from_fn(move |f| {
        f.write_char('"')?;
        for (index, word) in text.split_ascii_whitespace().take(MAX_WORDS).enumerate() {
            if index > 0 {
                f.write_char(' ')?;
            }
            let letters = word.strip_suffix([',', '.', ':', ';']).unwrap_or(word);
            let is_ordinary = letters.len() <= MAX_LETTERS
                && letters.bytes().all(|byte| byte.is_ascii_alphabetic())
                && !could_be_join_code(letters);
            f.write_str(if is_ordinary { word } else { "…" })?;
        }
        f.write_char('"')
    })
}

fn could_be_join_code(word: &str) -> bool {
    let is_symbol = |byte: u8| join_code::ALPHABET.as_bytes().contains(&byte.to_ascii_uppercase());
    word.len() == join_code::LENGTH && word.bytes().all(is_symbol)
}

/// Formats a link as `link 3 to "Ben"`, or as `link 3` if the name of its peer is not known.
pub(crate) fn link_label(link: LinkId, peer: Option<&Name>) -> impl fmt::Display {
    fmt::from_fn(move |f| {
        write!(f, "link {}", link.0)?;
        if peer.is_some() {
            write!(f, " to {}", player_name(peer))?;
        }
        Ok(())
    })
}

/// Formats a duration as `2.5 s`. It avoids floats, whose formatting would add kilobytes to a page's download.
pub(crate) fn seconds(span: Duration) -> impl fmt::Display {
    fmt::from_fn(move |f| write!(f, "{}.{} s", span.as_secs(), span.subsec_millis() / 100))
}
