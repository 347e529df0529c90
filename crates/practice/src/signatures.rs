//! Answers a session's commands to sign and to verify, for sessions that run in one process.

use seesaw_proof::ideal;
use seesaw_proof::key::{Check, PublicKey, Signature, Statement};
use seesaw_room::{Command, Input};

/// How the sessions of one process sign and verify.
#[derive(Clone, Copy, Debug)]
pub struct Signatures {
    /// The signature of the holder of a key.
    pub sign: fn(PublicKey, Statement) -> Signature,
    /// Whether a signature is valid.
    pub verify: fn(&Check) -> bool,
}

/// The model of signatures in [`seesaw_proof::ideal`], for keys that it has made.
pub const IDEAL: Signatures = Signatures { sign: ideal::sign, verify: ideal::verify };

impl Signatures {
    /// The answer to a command of the session that has this key; `None` if the command is about
    /// something else.
    #[must_use]
    pub fn answer(&self, key: PublicKey, command: &Command) -> Option<Input> {
        match command {
            Command::Sign { statement } => {
                let signature = (self.sign)(key, *statement);
                Some(Input::Signed { statement: *statement, signature })
            }
            Command::Verify { link, checks } => {
                let are_valid = checks.iter().all(self.verify);
                Some(Input::Verified { link: *link, are_valid })
            }
            _ => None,
        }
    }
}
