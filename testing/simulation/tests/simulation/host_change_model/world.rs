//! A state of the modelled game: what each tab knows, the messages between them, and the
//! registrations at the signalling server.

use std::fmt;

/// The number of players: a host, its successor, and one more guest.
pub(crate) const PLAYERS: usize = 3;

/// The number of host addresses, one less than in reality. With two addresses, a host without one
/// needs either a third host, or a registration of a tab that is gone.
pub(crate) const HOST_ADDRESSES: usize = 2;

/// A player, by its position in the order of succession.
pub(crate) type PlayerIndex = usize;

/// A set of players. Read as a list, it has the order of succession.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Players(u8);

impl Players {
    pub(crate) const NOBODY: Self = Self(0);
    pub(crate) const ALL: Self = Self((1 << PLAYERS) - 1);

    pub(crate) fn with(self, player: PlayerIndex) -> Self {
        Self(self.0 | (1 << player))
    }

    pub(crate) fn without(self, player: PlayerIndex) -> Self {
        Self(self.0 & !(1 << player))
    }

    pub(crate) fn contains(self, player: PlayerIndex) -> bool {
        self.with(player) == self
    }

    pub(crate) fn first(self) -> Option<PlayerIndex> {
        self.iter().next()
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = PlayerIndex> {
        (0..PLAYERS).filter(move |&player| self.contains(player))
    }
}

impl FromIterator<PlayerIndex> for Players {
    fn from_iter<T: IntoIterator<Item = PlayerIndex>>(players: T) -> Self {
        players.into_iter().fold(Self::NOBODY, Self::with)
    }
}

impl fmt::Debug for Players {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

/// A player's page: each reload is a new incarnation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Replica {
    pub(crate) player: PlayerIndex,
    pub(crate) incarnation: u8,
}

/// A host's term. The order of terms is one of the [`rules`](super::rules).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Term {
    pub(crate) number: u8,
    pub(crate) host: Replica,
}

/// A player's part in the game, as in `crates/room/src/election.rs`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Role {
    Host,
    /// The host link leads to this player.
    Guest(PlayerIndex),
    /// The player looks for the host. These players may claim the next term, in this order.
    Discovering(Players),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Life {
    /// The page runs.
    There,
    /// The page is hidden, and may come back as the same replica.
    Hidden,
    /// The tab is gone; the player may come back in a new one.
    Gone,
}

/// The knowledge of a player's tab or, while the tab is gone, its saved state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Tab {
    pub(crate) life: Life,
    pub(crate) incarnation: u8,
    pub(crate) role: Role,
    /// The highest term that the tab knows.
    pub(crate) host_term: Term,
    /// The players that the host is connected with, as far as the tab knows.
    pub(crate) presence: Players,
    /// As the host: the former host, whose place this player took because it was lost, or the guest
    /// that it has asked to take over.
    pub(crate) former: Option<PlayerIndex>,
    /// The players from which it receives nothing. They may still receive from it.
    pub(crate) receives_nothing_from: Players,
}

/// A message on a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Message {
    Hello { incarnation: u8, host_term: Term, has_guests: bool },
    Claim(Term),
    Presence(Players),
}

/// How far a link is established.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) enum Progress {
    #[default]
    Closed,
    /// The channels are open; no hello was received.
    Open,
    /// The hello of this incarnation of the peer was received.
    Established(u8),
}

/// One player's end of its link with another, with the messages that are on their way to it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct End {
    pub(crate) progress: Progress,
    /// Whether this player dialled the link.
    pub(crate) offered: bool,
    /// The oldest first.
    pub(crate) inbox: Vec<Message>,
}

impl End {
    /// Adds a message. It replaces one that it repeats or makes outdated, so the inbox is bounded.
    fn push(&mut self, message: Message) {
        let is_claim = |message: &&Message| matches!(message, Message::Claim(_));
        if matches!(message, Message::Presence(_)) {
            self.inbox.retain(|message| !matches!(message, Message::Presence(_)));
        }
        if self.inbox.iter().rfind(is_claim) != Some(&message) {
            self.inbox.push(message);
        }
    }
}

/// A host address at the signalling server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum HostAddress {
    Free,
    Held(PlayerIndex),
    /// Held by a tab that is gone, which the server has not noticed.
    Stale(PlayerIndex),
}

/// A state of the model.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct World {
    pub(crate) tabs: [Tab; PLAYERS],
    /// `ends[a][b]` is a's end of its link with b.
    pub(crate) ends: [[End; PLAYERS]; PLAYERS],
    pub(crate) server_up: bool,
    pub(crate) addresses: [HostAddress; HOST_ADDRESSES],
    /// How many faults may still happen.
    pub(crate) faults: u8,
    /// The promise that a step has broken, if any.
    pub(crate) broken: Option<&'static str>,
}

impl World {
    /// A game at rest: player 0 hosts, and the others are its guests and have a standby link.
    pub(crate) fn at_rest(faults: u8) -> Self {
        let tab = Tab {
            life: Life::There,
            incarnation: 0,
            role: Role::Guest(0),
            host_term: Term { number: 1, host: Replica { player: 0, incarnation: 0 } },
            presence: Players::ALL,
            former: None,
            receives_nothing_from: Players::NOBODY,
        };
        let mut world = Self {
            tabs: [tab; PLAYERS],
            ends: Default::default(),
            server_up: true,
            addresses: [HostAddress::Held(0), HostAddress::Free],
            faults,
            broken: None,
        };
        world.tabs[0].role = Role::Host;
        for (me, peer) in world.pairs() {
            // Each player has dialled those that were there before.
            world.ends[me][peer] =
                End { progress: Progress::Established(0), offered: me > peer, inbox: Vec::new() };
        }
        world
    }

    /// The players whose pages run.
    pub(crate) fn there(&self) -> Players {
        Players::ALL.iter().filter(|&player| self.tabs[player].life == Life::There).collect()
    }

    /// Each player whose page runs, paired with each other player.
    pub(crate) fn pairs(&self) -> impl Iterator<Item = (PlayerIndex, PlayerIndex)> + use<> {
        let others = |me| Players::ALL.without(me).iter().map(move |peer| (me, peer));
        self.there().iter().flat_map(others)
    }

    pub(crate) fn hosts(&self) -> impl Iterator<Item = PlayerIndex> {
        self.there().iter().filter(|&player| self.is_host(player))
    }

    pub(crate) fn is_host(&self, player: PlayerIndex) -> bool {
        self.tabs[player].role == Role::Host
    }

    pub(crate) fn replica(&self, player: PlayerIndex) -> Replica {
        Replica { player, incarnation: self.tabs[player].incarnation }
    }

    /// The players with which this one has an established link.
    pub(crate) fn established(&self, me: PlayerIndex) -> Players {
        let is_established =
            |peer: &PlayerIndex| matches!(self.ends[me][*peer].progress, Progress::Established(_));
        Players::ALL.iter().filter(is_established).collect()
    }

    /// The peers of a player that take it for the host.
    pub(crate) fn followers(&self, me: PlayerIndex) -> Players {
        let follows = |&peer: &PlayerIndex| self.tabs[peer].host_term.host == self.replica(me);
        self.established(me).iter().filter(follows).collect()
    }

    pub(crate) fn receives_from(&self, me: PlayerIndex, peer: PlayerIndex) -> bool {
        !self.tabs[me].receives_nothing_from.contains(peer)
    }

    /// Whether a dial of one player leads to a link with another.
    pub(crate) fn can_reach(&self, me: PlayerIndex, peer: PlayerIndex) -> bool {
        let receive_from_each_other = self.receives_from(me, peer) && self.receives_from(peer, me);
        self.server_up && self.there().contains(peer) && receive_from_each_other
    }

    /// Whether every fault is over, except that players may still be away.
    pub(crate) fn is_healed(&self) -> bool {
        self.server_up && self.tabs.iter().all(|tab| tab.receives_nothing_from == Players::NOBODY)
    }

    /// Sends a message on a link. It is lost if the other end is closed.
    pub(crate) fn send(&mut self, from: PlayerIndex, to: PlayerIndex, message: Message) {
        let end = &mut self.ends[to][from];
        if end.progress != Progress::Closed {
            end.push(message);
        }
    }

    /// Opens a new link, which replaces a former one.
    pub(crate) fn connect(&mut self, from: PlayerIndex, to: PlayerIndex) {
        for (me, peer) in [(from, to), (to, from)] {
            let Tab { incarnation, host_term, .. } = self.tabs[peer];
            let has_guests =
                self.is_host(peer) && self.tabs[peer].presence.without(peer) != Players::NOBODY;
            let inbox = vec![Message::Hello { incarnation, host_term, has_guests }];
            self.ends[me][peer] = End { progress: Progress::Open, offered: me == from, inbox };
        }
    }

    /// Closes one end of a link. Messages on their way to the other end may still arrive.
    pub(crate) fn close(&mut self, me: PlayerIndex, peer: PlayerIndex) {
        self.ends[me][peer] = End::default();
    }

    /// Changes the host addresses that a player holds.
    pub(crate) fn vacate(&mut self, player: PlayerIndex, becomes: HostAddress) {
        for address in
            self.addresses.iter_mut().filter(|address| **address == HostAddress::Held(player))
        {
            *address = becomes;
        }
    }
}
