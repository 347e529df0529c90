//! The trace of a run: a hash, which is the same for every run of a seed, and on request a log.

use core::fmt::{self, Write as _};

use seesaw_room::Command;

use crate::session_log;
use crate::time::Moment;

/// A running hash of all steps and all outputs of sessions, and a log if one is kept.
#[derive(Debug)]
pub(crate) struct Trace {
    hash: u64,
    lines: Option<Vec<String>>,
}

impl Trace {
    pub(crate) fn new(verbose: bool) -> Self {
        session_log::begin_run(verbose);
        Self { hash: 0xcbf2_9ce4_8422_2325, lines: verbose.then(Vec::new) }
    }

    /// Adds a number to the hash.
    pub(crate) fn mix(&mut self, value: u64) {
        self.hash = (self.hash.rotate_left(5) ^ value).wrapping_mul(0x517c_c1b7_2722_0a95);
    }

    /// Adds bytes to the hash.
    fn mix_bytes(&mut self, bytes: &[u8]) {
        self.mix(bytes.len() as u64);
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.mix(u64::from_le_bytes(word));
        }
    }

    /// Adds a command to the hash.
    pub(crate) fn mix_command(&mut self, command: &Command) {
        // Frequent and large commands are hashed directly, because formatting them would take most of a run's time.
        match command {
            Command::Send { link, channel, bytes } => {
                self.mix(u64::from(link.0) << 16 | u64::from(channel.id()));
                self.mix_bytes(bytes);
            }
            Command::Save(bytes) => self.mix_bytes(bytes),
            Command::Sign { statement } => self.mix_bytes(statement.as_bytes()),
            Command::Verify { link, checks } => {
                self.mix(link.0.into());
                for check in checks {
                    self.mix_bytes(check.statement.as_bytes());
                }
            }
            _ => self.mix_text(command),
        }
    }

    /// Adds the debug form of a value to the hash.
    pub(crate) fn mix_text(&mut self, value: &dyn fmt::Debug) {
        write!(self, "{value:?}").expect("a hash takes any text");
    }

    /// Whether a log is kept.
    pub(crate) const fn is_verbose(&self) -> bool {
        self.lines.is_some()
    }

    /// Adds a line to the log, if one is kept.
    pub(crate) fn note(&mut self, now: Moment, line: impl FnOnce() -> String) {
        if let Some(lines) = &mut self.lines {
            lines.push(format!("{now} {}", line()));
        }
    }

    pub(crate) const fn hash(&self) -> u64 {
        self.hash
    }

    pub(crate) fn into_lines(self) -> Vec<String> {
        self.lines.unwrap_or_default()
    }
}

impl fmt::Write for Trace {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.mix_bytes(text.as_bytes());
        Ok(())
    }
}
