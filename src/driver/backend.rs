//! The backends that carry out a session's commands: the network of browsers, or the bots of a practice.

use game::{Command, Input};
use practice::Practice;
use protocol::id::{Address, GameId, PlayerId};
use protocol::time::Instant;
use room::transport::Incoming;
use seesaw_yew::shell::net;
use seesaw_yew::shell::online::Online;
use seesaw_yew::shell::queue::Queued;

use crate::browser;
use crate::memory::identity::Identity;

/// Makes the key pair of the new player who will have this token, starts WebRTC and fetches the ICE servers. This is
/// small enough for the app's first part, so it runs while the second part is loaded.
pub(crate) fn warm_up(token: &str) {
    // Starting WebRTC blocks the thread, so it waits until the key is there and the page has been painted.
    browser::open_keys(token, |_| net::warm_up());
}

/// Prepares the offer and the socket of a new player while the person types a name. `token` is the token that the player
/// will have in the game.
pub(crate) fn prepare(game: GameId, token: String) {
    net::prepare_offer();
    browser::open_keys(&token.clone(), move |keys| {
        // If the player has joined meanwhile, a second socket would take the address from its session.
        if let Some(keys) = keys
            && Identity::load(game).is_none()
        {
            let player = PlayerId::of(game, keys.public());
            net::preconnect(Address::Player { game, player }, &token);
        }
    });
}

/// The network or the practice in which a session plays.
pub(crate) enum Backend {
    /// The network of browsers.
    Online(Box<Online>),
    /// Bots in this tab. Nothing is stored, and a reload starts a new practice.
    Practice(Practice),
}

impl Backend {
    /// Carries out a command of the session.
    pub(crate) fn carry_out(&mut self, command: Command) {
        match self {
            Self::Online(online) => online.carry_out(command),
            Self::Practice(practice) => practice.carry_out(command),
        }
    }

    /// Handles an event from the browser. Returns it if it goes to the session unchanged.
    pub(crate) fn handle(&mut self, now: Instant, queued: Queued<Input>) -> Option<Input> {
        match (self, queued) {
            (Self::Online(online), Queued::Incoming(incoming)) => online.handle(now, incoming),
            (Self::Online(online), Queued::Action(action)) => {
                online.record_action(now);
                return Some(action);
            }
            (Self::Practice(_), Queued::Action(action)) => return Some(action),
            (Self::Practice(practice), Queued::Incoming(Incoming::Input(input))) => {
                if matches!(input, room::Input::Tick) {
                    practice.tick(now);
                }
                return Some(input.into());
            }
            (Self::Practice(_), Queued::Incoming(Incoming::Frame { .. })) => {}
        }
        None
    }

    /// The backend's next input for the session.
    pub(crate) fn poll_input(&mut self, now: Instant) -> Option<Input> {
        match self {
            Self::Online(online) => online.poll_input().map(Input::from),
            Self::Practice(practice) => practice.poll_input(now),
        }
    }

    /// When the backend next needs a tick, regardless of the session's timers.
    #[must_use]
    pub(crate) fn next_wake(&self) -> Option<Instant> {
        match self {
            Self::Online(online) => online.transport().next_wake(),
            Self::Practice(practice) => practice.next_wake(),
        }
    }

    /// The online backend; `None` in a practice or a duel.
    #[must_use]
    pub(crate) fn online(&self) -> Option<&Online> {
        match self {
            Self::Online(online) => Some(online),
            Self::Practice(_) => None,
        }
    }
}
