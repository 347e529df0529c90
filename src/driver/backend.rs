//! The backends that carry out a session's commands: the network of browsers, or the bots of a practice.

use std::rc::Rc;

use game::{Direction, GameEvent};
use practice::Practice;
use seesaw_protocol::id::{Address, PlayerId, RoomId};
use seesaw_protocol::time::Instant;
use seesaw_room::engine::Task;
use seesaw_room::transport::Incoming;
use seesaw_room::{Config, Input, Opening};
use seesaw_yew::shell::net;
use seesaw_yew::shell::platform::Platform;

use crate::browser::keys::KeyPair;
use crate::browser::{self, clock};
use crate::storage::identity::Identity;

/// Creates the key pair for a new player's token, starts WebRTC and fetches the ICE servers. This code is in the first
/// part of the app's download, so it can run while the second part is still loading.
pub(crate) fn warm_up(token: &str) {
    // Starting WebRTC blocks the thread, so it waits until the key is there and the page has been painted.
    browser::open_keys(token, |_| net::warm_up());
}

/// Prepares the WebRTC offer and the signalling socket of a new player while the person types a name. `token` is the
/// token that the player will have in the game.
pub(crate) fn prepare(game: RoomId, token: String) {
    net::prepare_offer();
    browser::open_keys(&token.clone(), move |keys| {
        // The person may have joined while the keys were loading, which stores an identity. The session then has its
        // own socket, and a second socket would take the player's signalling address away from it.
        if let Some(keys) = keys
            && Identity::load(game).is_none()
        {
            let player = PlayerId::of(game, keys.public());
            net::preconnect(Address::Player { room: game, player }, &token);
        }
    });
}

/// The backend that a session is to have: real peers, bots, or a second person.
pub(crate) enum BackendChoice {
    /// The network of browsers, in which the player has this key pair.
    Browser(KeyPair),
    /// Bots in this tab.
    Practice(Practice),
    /// A second person at this device, who has the first seat.
    Duel(Practice),
}

/// The network or the practice in which a session plays.
pub(crate) enum Backend {
    /// The network of browsers.
    Online(Box<Platform>),
    /// Bots in this tab. Nothing is stored, and a reload starts a new practice.
    Practice(Practice),
}

impl Backend {
    /// Creates the chosen backend. An online backend calls `on_incoming` with whatever arrives from the network.
    pub(crate) fn new(
        choice: BackendChoice,
        config: &Config,
        on_incoming: impl Fn(Incoming) + 'static,
    ) -> Self {
        match choice {
            BackendChoice::Practice(practice) | BackendChoice::Duel(practice) => {
                Self::Practice(practice)
            }
            BackendChoice::Browser(keys) => {
                if config.opening == Opening::Create {
                    net::warm_up();
                }
                Self::Online(Box::new(Platform::new(
                    config.invitation.room,
                    keys,
                    Rc::new(on_incoming),
                )))
            }
        }
    }

    /// Carries out a task of the session. If the task is an event, returns it for the page.
    pub(crate) fn carry_out(&mut self, task: Task<GameEvent>) -> Option<GameEvent> {
        match (self, task) {
            (Self::Online(platform), task) => platform.carry_out(task),
            (Self::Practice(_), Task::Event(event)) => Some(event),
            (Self::Practice(practice), Task::Command(command)) => {
                practice.carry_out(command);
                None
            }
            // A frame is meant for the relay, which a practice does not have.
            (Self::Practice(_), Task::Frame { .. }) => None,
        }
    }

    /// Lets the backend react to an input before the session gets it. In a practice, a tick advances the bots.
    pub(crate) fn before_input(&mut self, now: Instant, incoming: &Incoming) {
        match (self, incoming) {
            (Self::Online(platform), _) => platform.before_input(incoming),
            (Self::Practice(practice), Incoming::Input(Input::Tick)) => practice.tick(now),
            (Self::Practice(_), _) => {}
        }
    }

    /// The next input from the other players of a practice or a duel. Always `None` for an online backend, which
    /// delivers its inputs through a callback.
    pub(crate) fn poll_input(&mut self) -> Option<Input> {
        let Self::Practice(practice) = self else { return None };
        practice.poll_input(clock::now())
    }

    /// Passes on a press of the partner in a duel.
    pub(crate) fn press_for_partner(&mut self, direction: Direction, at: Instant) {
        if let Self::Practice(duel) = self {
            duel.press_for_partner(clock::now(), direction, at);
        }
    }

    /// When a practice or a duel next needs a tick, regardless of the session's timers. `None` for an online backend.
    #[must_use]
    pub(crate) fn next_wake(&self) -> Option<Instant> {
        if let Self::Practice(practice) = self { practice.next_wake() } else { None }
    }

    pub(crate) fn online_mut(&mut self) -> Option<&mut Platform> {
        if let Self::Online(platform) = self { Some(platform) } else { None }
    }

    /// The online backend; `None` in a practice or a duel.
    #[must_use]
    pub(crate) fn online(&self) -> Option<&Platform> {
        if let Self::Online(platform) = self { Some(platform) } else { None }
    }
}
