//! The side of a page that is in the game: a [`Keeper`] while the page hosts. A guest only remembers the code that its
//! host reports, so that the code stays the same through every change of host.

use seesaw_proof::key::Secret;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::time::Instant;
use seesaw_room::Echoes;

use super::{Action, Heard, Keeper, Side};

/// What a page's session says about its place in the game.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Situation {
    /// Whether this page is the host.
    pub is_host: bool,
    /// Whether the page reaches both the host and the server.
    pub is_connected: bool,
    /// Whether a round is being played.
    pub is_in_round: bool,
    /// The code that the host has [reported](crate::Session::join_code).
    pub reported_code: Option<JoinCode>,
    /// The session's finding about the server's echoes.
    pub echoes: Echoes,
}

/// Knows the code of one invitation, and holds it while the page hosts.
#[derive(Debug)]
pub struct Member {
    invitation: Invitation,
    /// The code that an earlier keeper held, or that a host has reported.
    known: Option<JoinCode>,
    keeper: Option<Keeper>,
    /// Whether the socket of the previous keeper must still be closed.
    must_close: bool,
}

impl Member {
    /// Creates a member that is idle until [`Self::follow`] is called. `remembered` is the code that the page showed
    /// before a reload; it is ignored if it belongs to another invitation.
    #[must_use]
    pub fn new(invitation: Invitation, remembered: Option<JoinCode>) -> Self {
        let mut member = Self { invitation, known: None, keeper: None, must_close: false };
        member.learn(remembered);
        member
    }

    /// The invitation whose code this is.
    #[must_use]
    pub const fn invitation(&self) -> Invitation {
        self.invitation
    }

    /// The code to show. Once it is known, it stays known.
    #[must_use]
    pub fn code(&self) -> Option<JoinCode> {
        self.keeper.as_ref().map_or(self.known, Keeper::code)
    }

    /// Starts or stops the keeper, as the situation requires. `secret` must return a new secret at each call.
    pub fn follow(&mut self, now: Instant, situation: Situation, secret: impl FnOnce() -> Secret) {
        if !situation.is_host
            && let Some(keeper) = self.keeper.take()
        {
            self.known = keeper.code();
            self.must_close = true;
        }
        if self.keeper.is_none() {
            // The report wins over a known code: a host that never learnt that code may hold a different one.
            self.learn(situation.reported_code);
        }
        if self.keeper.is_none() && situation.is_host && situation.is_connected {
            let keeper = Keeper::new(now, self.invitation, self.known, situation.echoes, secret());
            self.keeper = Some(keeper);
        }
        if let Some(keeper) = &mut self.keeper {
            keeper.set_in_round(situation.is_in_round);
            keeper.record_echoes(situation.echoes);
        }
    }

    /// Adopts a code, unless it belongs to another invitation.
    fn learn(&mut self, code: Option<JoinCode>) {
        if let Some(code) = code
            && self.known != Some(code)
            && JoinCode::candidates(self.invitation).any(|candidate| candidate == code)
        {
            self.known = Some(code);
        }
    }

    /// The keeper, while this page hosts.
    #[must_use]
    pub const fn keeper(&self) -> Option<&Keeper> {
        self.keeper.as_ref()
    }

    /// The keeper, to pass the host's decisions to.
    pub const fn keeper_mut(&mut self) -> Option<&mut Keeper> {
        self.keeper.as_mut()
    }
}

impl Side for Member {
    fn handle_input(&mut self, now: Instant, heard: Heard) {
        if let Some(keeper) = &mut self.keeper {
            keeper.handle_input(now, heard);
        }
    }

    fn poll_output(&mut self) -> Option<Action> {
        if core::mem::take(&mut self.must_close) {
            return Some(Action::Close);
        }
        self.keeper.as_mut()?.poll_output()
    }

    fn next_wake(&self) -> Option<Instant> {
        self.keeper.as_ref()?.next_wake()
    }
}
