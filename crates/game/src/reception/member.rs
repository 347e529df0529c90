//! The side of a page that is in the game: a [`Keeper`] while the page hosts, and a [`Finder`] otherwise. It passes the
//! code from one to the next, so that the code stays the same through every change of host.

use alloc::boxed::Box;
use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::time::Instant;

use super::{Action, Finder, Heard, Keeper, Side};

/// The time from the start of a failed search for the code to the start of the next search.
const SEARCH_INTERVAL: Duration = Duration::from_secs(60);

/// What a page's session says about its place in the game.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Situation {
    /// The host, as far as this page knows.
    pub host: Option<PlayerId>,
    /// Whether this page is the host.
    pub is_host: bool,
    /// Whether the page reaches both the host and the server.
    pub is_connected: bool,
    /// Whether a round is being played. A round has better uses for the network than a search for the code.
    pub is_in_round: bool,
}

/// Holds or finds the code of one invitation, as the page's situation requires.
#[derive(Debug)]
pub struct Member {
    invitation: Invitation,
    /// The code that an earlier keeper or finder learned.
    known: Option<JoinCode>,
    duty: Duty,
    /// Whether the socket of the previous keeper or finder must still be closed.
    must_close: bool,
}

/// What the page does about the join code: nothing, keep it as the host, or find it as a guest.
#[derive(Debug)]
enum Duty {
    Idle,
    Keeps(Box<Keeper>),
    Finds { finder: Box<Finder>, host: Option<PlayerId>, since: Instant },
}

impl Member {
    /// Creates a member that is idle until [`Self::follow`] is called. `remembered` is the code that the page showed
    /// before a reload; it is ignored if it belongs to another invitation.
    #[must_use]
    pub fn new(invitation: Invitation, remembered: Option<JoinCode>) -> Self {
        let known = JoinCode::candidates(invitation).find(|&code| Some(code) == remembered);
        Self { invitation, known, duty: Duty::Idle, must_close: false }
    }

    /// The invitation whose code this is.
    #[must_use]
    pub const fn invitation(&self) -> Invitation {
        self.invitation
    }

    /// The code to show. Once it is known, it stays known.
    #[must_use]
    pub fn code(&self) -> Option<JoinCode> {
        match &self.duty {
            Duty::Idle => self.known,
            Duty::Keeps(keeper) => keeper.code(),
            Duty::Finds { finder, .. } => finder.code().or(self.known),
        }
    }

    /// Becomes a keeper, a finder or idle, as the situation requires. `secret` must return a new secret at each call.
    pub fn follow(&mut self, now: Instant, situation: Situation, secret: impl FnOnce() -> Secret) {
        self.choose_duty(now, situation, secret);
        if let Some(keeper) = self.keeper_mut() {
            keeper.set_in_round(situation.is_in_round);
        }
    }

    fn choose_duty(&mut self, now: Instant, situation: Situation, secret: impl FnOnce() -> Secret) {
        let Situation { host, is_host, is_connected, is_in_round } = situation;
        let is_outdated = match &self.duty {
            Duty::Idle => false,
            Duty::Keeps(_) => !is_host,
            Duty::Finds { finder, host: asked, since } => {
                let may_succeed = is_connected && now < *since + SEARCH_INTERVAL;
                is_host || *asked != host || !(finder.code().is_some() || may_succeed)
            }
        };
        if is_outdated {
            self.known = self.code();
            self.duty = Duty::Idle;
            self.must_close = true;
        }
        if !is_connected || !matches!(self.duty, Duty::Idle) {
            return;
        }
        if is_host {
            let keeper = Keeper::new(now, self.invitation, self.known, secret());
            self.duty = Duty::Keeps(keeper.into());
        } else if !is_in_round {
            // Ask a new host even if the code is known: a host that never learnt it may hold a different one.
            let finder = Finder::new(now, self.invitation, self.known, secret()).into();
            self.duty = Duty::Finds { finder, host, since: now };
        }
    }

    /// The keeper, while this page hosts.
    #[must_use]
    pub fn keeper(&self) -> Option<&Keeper> {
        if let Duty::Keeps(keeper) = &self.duty { Some(keeper) } else { None }
    }

    /// The keeper, to pass the host's decisions to.
    pub fn keeper_mut(&mut self) -> Option<&mut Keeper> {
        if let Duty::Keeps(keeper) = &mut self.duty { Some(keeper) } else { None }
    }

    fn side(&mut self) -> Option<&mut dyn Side> {
        match &mut self.duty {
            Duty::Idle => None,
            Duty::Keeps(keeper) => Some(&mut **keeper),
            Duty::Finds { finder, .. } => Some(&mut **finder),
        }
    }
}

impl Side for Member {
    fn handle_input(&mut self, now: Instant, heard: Heard) {
        if let Some(side) = self.side() {
            side.handle_input(now, heard);
        }
    }

    fn poll_output(&mut self) -> Option<Action> {
        if core::mem::take(&mut self.must_close) {
            return Some(Action::Close);
        }
        self.side()?.poll_output()
    }

    fn next_wake(&self) -> Option<Instant> {
        match &self.duty {
            Duty::Idle => None,
            Duty::Keeps(keeper) => keeper.next_wake(),
            Duty::Finds { finder, .. } => finder.next_wake(),
        }
    }
}
