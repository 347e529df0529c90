//! The side of a player who does not host, or of a display. It shows a code only after the code's holder has proved
//! that it hosts this game: another game may have the first code.

use alloc::string::String;
use alloc::vec::Vec;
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

/// How many questions are sent before giving up: about three for each of a game's three candidate codes.
const QUESTIONS: usize = 9;

/// Queries each code that the game may have, and closes its socket once it has found the right one.
#[derive(Debug)]
pub struct Finder {
    invitation: Invitation,
    secret: Secret,
    connection: Connection,
    /// The finder's own signalling id.
    id: String,
    /// The codes that the game can have, the likeliest first.
    candidates: Vec<JoinCode>,
    asked: usize,
    /// When the next question is due; `None` once the search has ended.
    next: Option<Instant>,
    code: Option<JoinCode>,
}

impl Finder {
    /// Asks only for the game's first code, to see whether the game still runs. If the game has ended, asking for the
    /// other codes would count as wrong guesses.
    #[must_use]
    pub fn glance(now: Instant, invitation: Invitation, secret: Secret) -> Self {
        let mut finder = Self::new(now, invitation, None, secret);
        finder.candidates.truncate(1);
        finder
    }

    /// Starts a search with `known`, the code that the game had before, if there is one. `secret` is new for each
    /// finder.
    #[must_use]
    pub fn new(
        now: Instant,
        invitation: Invitation,
        known: Option<JoinCode>,
        secret: Secret,
    ) -> Self {
        let others = JoinCode::candidates(invitation).filter(|&code| Some(code) != known);
        let candidates = known.into_iter().chain(others).collect();
        let mut finder = Self {
            invitation,
            secret,
            connection: Connection::default(),
            id: String::new(),
            candidates,
            asked: 0,
            next: None,
            code: None,
        };
        finder.ask(now);
        finder
    }

    /// The code, once it is found.
    #[must_use]
    pub const fn code(&self) -> Option<JoinCode> {
        self.code
    }

    fn ask(&mut self, now: Instant) {
        if self.asked == QUESTIONS {
            return self.end();
        }
        if !self.connection.is_open() {
            self.id = self.connection.open_as_caller(now, &self.secret);
        }
        // Ask for the first code twice: it is nearly always right, and its host may just have been late.
        let code = self.candidates[self.asked.saturating_sub(1) % self.candidates.len()];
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
        match heard {
            Heard::Signal(envelope) => match Reply::decode(text_of(&envelope)) {
                Some(Reply::Here(proof))
                    if proof == join_code::proof(self.invitation, &self.id) =>
                {
                    let mut codes = self.candidates.iter().copied();
                    self.code = codes.find(|code| envelope.src == Some(code.to_peer_id()));
                    self.end();
                }
                // Another game has this code.
                Some(Reply::Here(_)) if self.next.is_some() => self.ask(now),
                _ => {}
            },
            Heard::Closed => self.connection.close(),
            Heard::Tick if self.next.is_some_and(|due| due <= now) => self.ask(now),
            Heard::Tick => {}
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
