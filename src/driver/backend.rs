//! The backends that carry out a session's commands: the browser's network with the tab's memory, or
//! the bots of a practice.

use std::rc::Rc;

use game::{Command, Input, LinkId};
use practice::Practice;
use protocol::id::{Address, GameId, PlayerId};
use protocol::time::Instant;

use crate::browser::keys::KeyPair;
use crate::memory::identity::{self, Identity};
use crate::net::{self, Network, Sink};

/// Does ahead of time what the backend of a new player needs first, while that player types its name.
/// `token` is the one that it will have in the game.
pub(crate) fn prepare(game: GameId, token: String) {
    net::warm_up();
    net::prepare_offer();
    KeyPair::open(&token.clone(), move |keys| {
        // If the player has joined meanwhile, a second socket would take the address from its session.
        if let Some(keys) = keys.filter(|_| Identity::load(game).is_none()) {
            let player = PlayerId::of(game, keys.public());
            net::preconnect(Address::Player { game, player }, &token);
        }
    });
}

/// The network or the practice in which a session plays.
pub(crate) enum Backend {
    /// The network of browsers. The tab stores the session until it is closed.
    Browser {
        /// The game under which the session is stored.
        game: GameId,
        network: Network,
        /// The player's key pair, with which the session signs.
        keys: KeyPair,
        /// Takes the key pair's answers.
        sink: Sink,
    },
    /// Bots in this tab. Nothing is stored, and a reload starts a new practice.
    Practice(Practice),
}

impl Backend {
    /// The network of browsers, which reports to `sink`. Marks this tab's identity in the game as in use.
    #[must_use]
    pub(crate) fn of_browser(game: GameId, keys: KeyPair, sink: Sink) -> Self {
        identity::hold(game);
        Self::Browser { game, network: Network::new(Rc::clone(&sink)), keys, sink }
    }

    /// Carries out a command of the session.
    pub(crate) fn carry_out(&mut self, command: Command) {
        match (self, command) {
            (Self::Browser { game, .. }, Command::Save(bytes)) => {
                identity::save_session(*game, &bytes);
            }
            (Self::Browser { keys, sink, .. }, Command::Sign { statement }) => {
                let sink = Rc::clone(sink);
                keys.sign(&statement, move |signature| {
                    sink(Input::Signed { statement, signature });
                });
            }
            (Self::Browser { keys, sink, .. }, Command::Verify { link, checks }) => {
                let sink = Rc::clone(sink);
                keys.verify(&checks, move |are_valid| sink(Input::Verified { link, are_valid }));
            }
            (Self::Browser { network, .. }, command) => network.carry_out(command),
            (Self::Practice(practice), command) => practice.carry_out(command),
        }
    }

    /// The next input of a practice. Inputs of the browser come through the driver's queue.
    pub(crate) fn poll_input(&mut self, now: Instant) -> Option<Input> {
        match self {
            Self::Browser { .. } => None,
            Self::Practice(practice) => practice.poll_input(now),
        }
    }

    /// To be called before the session handles an input: drops what is closed, and lets the bots know
    /// the time.
    pub(crate) fn before_input(&mut self, now: Instant, input: &Input) {
        match (self, input) {
            (Self::Browser { network, .. }, Input::LinkDown { link }) => network.drop_link(*link),
            (Self::Browser { network, .. }, Input::SocketClosed { socket }) => {
                network.drop_socket(*socket);
            }
            (Self::Practice(practice), Input::Tick) => practice.tick(now),
            _ => {}
        }
    }

    /// When the backend needs to be called next, apart from the session's own wish.
    #[must_use]
    pub(crate) fn next_wake(&self) -> Option<Instant> {
        match self {
            Self::Browser { .. } => None,
            Self::Practice(practice) => practice.next_wake(),
        }
    }

    /// Whether a link leads through a relay, as of the last time that this was asked.
    #[must_use]
    pub(crate) fn is_relayed(&self, link: LinkId) -> bool {
        match self {
            Self::Browser { network, .. } => network.is_relayed(link),
            Self::Practice(_) => false,
        }
    }

    /// Whether the game goes on without this page, and so must be told when the page is unloaded.
    #[must_use]
    pub(crate) fn outlasts_page(&self) -> bool {
        matches!(self, Self::Browser { .. })
    }

    /// The page is hidden. Returns the inputs that the session needs if it is shown again.
    pub(crate) fn page_hides(&mut self) -> Vec<Input> {
        match self {
            Self::Browser { game, network, .. } => {
                identity::release(*game);
                network.close_all()
            }
            Self::Practice(_) => Vec::new(),
        }
    }

    /// A page that was hidden is shown again.
    pub(crate) fn page_returns(&self) {
        if let Self::Browser { game, .. } = self {
            identity::hold(*game);
        }
    }
}
