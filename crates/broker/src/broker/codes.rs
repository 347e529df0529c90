//! The broker's rules for join codes: ids that begin with [`CODE_PREFIX`], and are short enough to be guessed.
//!
//! A request that reveals whether a code is held is allowed only while its source has guesses left. After that, right
//! and wrong codes are refused alike. A code that was held recently does not count as a wrong guess.

use seesaw_protocol::signalling::CODE_PREFIX;
use seesaw_protocol::time::Instant;

use super::Broker;
use crate::guesses::Guess;
use crate::ids::{PeerId, Source};
use crate::io::{ConnectParams, ConnectRefusal, Event};
use crate::limits::{CODE_MEMORY, CODE_VACANCY};

/// Whether an id is that of a join code.
pub(super) fn is_code(id: &str) -> bool {
    id.starts_with(CODE_PREFIX)
}

impl<P> Broker<P> {
    /// Charges a source one guess if the id that it tries to register is a join code. The broker calls this for each
    /// client that connects. A node also calls it before it [claims](Self::id_to_claim) the id, because the answer to a
    /// claim reveals whether the code is held. The same code and token are charged only once.
    ///
    /// # Errors
    /// The source has no guess left, and the client must be refused.
    pub fn admit_code(
        &mut self,
        now: Instant,
        source: Source,
        ConnectParams { id, token, .. }: &ConnectParams,
    ) -> Result<(), ConnectRefusal> {
        if !is_code(id) {
            return Ok(());
        }
        // The guess includes the token, so that others at the host's address can't try the host's code for free.
        let guess = Guess::new(source, id, token);
        if !self.guesses.is_paid(now, guess) && !self.guesses.can_pay(now, guess) {
            return Err(ConnectRefusal::TooManyCodes);
        }
        self.charge_guess(now, guess);
        Ok(())
    }

    /// Charges for a guess that another node has [reported](Event::Guessed).
    pub fn note_guess(&mut self, now: Instant, guess: Guess) {
        self.guesses.charge(now, guess);
    }

    /// Whether a source may send a message to the join code `code`. Only a wrong code is charged.
    pub(super) fn may_try(&mut self, now: Instant, source: Source, code: &str) -> bool {
        let guess = Guess::new(source, code, "");
        let can_pay = self.guesses.can_pay(now, guess);
        if can_pay && self.is_wrong_code(now, code) {
            self.charge_guess(now, guess);
        }
        can_pay
    }

    /// Whether the code is not held at any node, and was not held recently.
    fn is_wrong_code(&self, now: Instant, code: &str) -> bool {
        self.registry.socket_of(code).is_none()
            && !self.remote.contains(code)
            && !self.vacancies.began_within(now, code, CODE_MEMORY)
    }

    /// Whether a message to an absent id may be queued. That is always allowed for an ordinary id. For a join code, it
    /// is allowed only shortly after the code has lost its holder.
    pub(super) fn is_expected(&self, now: Instant, id: &str) -> bool {
        !is_code(id) || self.vacancies.began_within(now, id, CODE_VACANCY)
    }

    /// Records that an id has lost its holder, at this node or at another. Only join codes are remembered.
    pub(super) fn vacate(&mut self, now: Instant, id: &PeerId) {
        if is_code(id.as_str()) {
            self.vacancies.insert(now, id);
        }
    }

    fn charge_guess(&mut self, now: Instant, guess: Guess) {
        if self.guesses.charge(now, guess) {
            self.event(Event::Guessed(guess));
        }
    }
}
