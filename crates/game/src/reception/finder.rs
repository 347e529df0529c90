//! The side of a former player, who wants to know whether a game still runs. The holder of the game's code must prove
//! that it hosts this game, because another game may have the code.

use alloc::string::String;
use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::{self, Call, JoinCode, Reply};
use seesaw_protocol::signalling::Kind;
use seesaw_protocol::time::Instant;

use super::connection::{Connection, text_of};
use super::{Action, Heard, Side};

/// The timeout of one question.
const WAIT: Duration = Duration::from_secs(3);

/// How many questions are sent before giving up. A new host has taken the code over by then.
const QUESTIONS: usize = 9;

/// Asks the holder of the game's first code, and closes its socket once it has the answer. It leaves the other codes
/// alone: if the game has ended, asking for them would count as wrong guesses.
#[derive(Debug)]
pub struct Finder {
    invitation: Invitation,
    secret: Secret,
    connection: Connection,
    /// The finder's own signalling id.
    id: String,
    asked: usize,
    /// When the next question is due; `None` once the search has ended.
    next: Option<Instant>,
    has_found_host: bool,
}

impl Finder {
    /// Starts to ask. `secret` is new for each finder.
    #[must_use]
    pub fn new(now: Instant, invitation: Invitation, secret: Secret) -> Self {
        let mut finder = Self {
            invitation,
            secret,
            connection: Connection::default(),
            id: String::new(),
            asked: 0,
            next: None,
            has_found_host: false,
        };
        finder.ask(now);
        finder
    }

    /// Whether the game's host has answered.
    #[must_use]
    pub const fn has_found_host(&self) -> bool {
        self.has_found_host
    }

    fn ask(&mut self, now: Instant) {
        if self.asked == QUESTIONS {
            return self.end();
        }
        if !self.connection.is_open() {
            self.id = self.connection.open_as_caller(now, &self.secret);
        }
        let code = JoinCode::of(self.invitation, 0);
        self.connection.send(Kind::Offer, code.to_peer_id(), Call::Which.encode());
        self.asked += 1;
        self.next = Some(now + WAIT);
    }

    fn end(&mut self) {
        self.next = None;
        self.connection.close();
    }
}

impl Side for Finder {
    fn handle_input(&mut self, now: Instant, heard: Heard) {
        let Some(due) = self.next else { return };
        self.connection.record(&heard);
        match heard {
            Heard::Signal(envelope) => {
                if let Some(Reply::Here(proof)) = Reply::decode(text_of(&envelope)) {
                    self.has_found_host = proof == join_code::proof(self.invitation, &self.id);
                    self.end();
                }
            }
            Heard::Closed => self.next = Some(due.max(self.connection.lose_as_caller(WAIT))),
            Heard::NetworkChanged => self.connection.close(),
            Heard::Tick if due <= now => self.ask(now),
            Heard::Tick | Heard::ForeignServer => {}
        }
        self.connection.advance(now);
    }

    fn poll_output(&mut self) -> Option<Action> {
        self.connection.poll_output()
    }

    fn next_wake(&self) -> Option<Instant> {
        self.connection.next_wake(self.next)
    }
}
