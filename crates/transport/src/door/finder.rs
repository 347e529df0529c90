//! The side of a player who does not host, or of a display. It shows a code only after the code's holder has proved
//! that it hosts this game: another game may have the first code, and a host of an older version holds none.

use alloc::string::String;
use core::time::Duration;

use proof::key::Secret;
use protocol::invitation::Invitation;
use protocol::join_code::{self, Call, JoinCode, Reply};
use protocol::signalling::Kind;
use protocol::time::Instant;

use super::line::{Line, text_of};
use super::{ATTEMPTS, Action, Heard, Side};

/// The time for which a question waits for its answer.
const WAIT: Duration = Duration::from_secs(3);

/// The number of questions: each code is asked for three times.
const QUESTIONS: u8 = 3 * ATTEMPTS;

/// Asks for each code that the game may have, and closes its socket when it knows.
#[derive(Debug)]
pub struct Finder {
    invitation: Invitation,
    secret: Secret,
    line: Line,
    /// Its own signalling id.
    id: String,
    asked: u8,
    /// When the next question is due; `None` at the end.
    next: Option<Instant>,
    code: Option<JoinCode>,
}

impl Finder {
    /// Asks for the game's first code. `secret` is new for each finder.
    #[must_use]
    pub fn new(now: Instant, invitation: Invitation, secret: Secret) -> Self {
        let (line, id) = (Line::default(), String::new());
        let mut finder = Self { invitation, secret, line, id, asked: 0, next: None, code: None };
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
        if !self.line.is_open() {
            self.id = self.line.open_as_caller(now, &self.secret);
        }
        // The first code is nearly always the one, and its host may just have been late.
        let attempt = self.asked.saturating_sub(1) % ATTEMPTS;
        let code = JoinCode::of(self.invitation, attempt);
        self.line.send(Kind::Offer, code.to_peer_id(), Call::Which.encode());
        (self.asked, self.next) = (self.asked + 1, Some(now + WAIT));
    }

    fn end(&mut self) {
        self.next = None;
        self.line.close();
    }
}

impl Side for Finder {
    fn handle_input(&mut self, now: Instant, heard: Heard) {
        match heard {
            Heard::Signal(envelope) => {
                let proof = Reply::Here(join_code::proof(self.invitation, &self.id));
                if Reply::decode(text_of(&envelope)) == Some(proof) {
                    let mut codes = (0..ATTEMPTS).map(|at| JoinCode::of(self.invitation, at));
                    self.code = codes.find(|code| envelope.src == Some(code.to_peer_id()));
                    self.end();
                }
            }
            Heard::Closed => self.line.close(),
            Heard::Tick if self.next.is_some_and(|due| due <= now) => self.ask(now),
            Heard::Tick => {}
        }
        self.line.advance(now);
    }

    fn poll_output(&mut self) -> Option<Action> {
        self.line.poll_output()
    }

    fn next_wake(&self) -> Option<Instant> {
        self.line.next_wake(self.next)
    }
}
