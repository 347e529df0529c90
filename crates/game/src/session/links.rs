//! The session's links: connections to peers, and attempts at one, each under its id.
//!
//! [`Links`] is the only place that numbers links and finds them. The folder holds the parts of a
//! link: its [`Negotiation`](negotiation::Negotiation), its [`Greeting`] once the channels are open, and its
//! [`Peer`] once the peer has proved who it is.

mod allowance;
mod anti_entropy;
mod delta_queue;
mod greeting;
mod link;
mod liveness;
mod negotiation;
mod peer;
mod round_trip;
mod unverified;

use alloc::vec::Vec;

use litemap::LiteMap;
use proof::key::Statement;
use protocol::id::{Address, PlayerId, Replica};
use protocol::time::Instant;

use crate::input::LinkId;
use crate::limits;

use allowance::Account;
pub(super) use greeting::Greeting;
pub(super) use link::Link;
pub(super) use liveness::PingPace;
pub(super) use negotiation::RemoteCandidate;
pub(super) use peer::Peer;

/// All links of a session, in the order of their ids.
#[derive(Clone, Debug)]
pub(super) struct Links {
    links: LiteMap<LinkId, Link>,
    accounts: LiteMap<PlayerId, Account>,
    last_id: u32,
    last_nonce: u32,
}

impl Links {
    pub(super) const fn new() -> Self {
        Self { links: LiteMap::new(), accounts: LiteMap::new(), last_id: 0, last_nonce: 0 }
    }

    /// An id that no link had before, or `None` if there are already [`limits::LINKS`] links.
    pub(super) fn allocate_id(&mut self) -> Option<LinkId> {
        if self.links.len() >= limits::LINKS {
            return None;
        }
        self.last_id += 1;
        Some(LinkId(self.last_id))
    }

    /// A number for a ping that no other ping of this session has.
    pub(super) fn next_nonce(&mut self) -> u32 {
        self.last_nonce = self.last_nonce.wrapping_add(1);
        self.last_nonce
    }

    pub(super) fn insert(&mut self, id: LinkId, link: Link) {
        self.links.insert(id, link);
    }

    pub(super) fn remove(&mut self, id: LinkId) -> Option<Link> {
        self.links.remove(&id)
    }

    /// The account of a player, which outlasts its links.
    pub(super) fn account(&mut self, now: Instant, player: PlayerId) -> &mut Account {
        if self.accounts.len() >= 2 * limits::MEMBERS && !self.accounts.contains_key(&player) {
            let links = &self.links;
            let is_open =
                |player| links.values().filter_map(Link::peer).any(|peer| peer.player() == player);
            self.accounts.retain(|&player, _| is_open(player));
        }
        self.accounts.entry(player).or_insert_with(|| Account::new(now))
    }

    /// Removes every link and returns their ids.
    pub(super) fn take_all(&mut self) -> Vec<LinkId> {
        core::mem::take(&mut self.links).iter().map(|(&id, _)| id).collect()
    }
}

/// Looking up one link.
impl Links {
    pub(super) fn get(&self, id: LinkId) -> Option<&Link> {
        self.links.get(&id)
    }

    pub(super) fn get_mut(&mut self, id: LinkId) -> Option<&mut Link> {
        self.links.get_mut(&id)
    }

    /// The peer of an established link.
    pub(super) fn peer(&self, id: LinkId) -> Option<&Peer> {
        self.links.get(&id).and_then(Link::peer)
    }

    /// The peer of an established link, to be changed.
    pub(super) fn peer_mut(&mut self, id: LinkId) -> Option<&mut Peer> {
        self.links.get_mut(&id).and_then(Link::peer_mut)
    }

    /// The link on which this side still has to prove itself with a signature of this statement. From
    /// now on that counts as done.
    pub(super) fn record_own_proof(&mut self, statement: Statement) -> Option<LinkId> {
        let mut links = self.links.iter_mut();
        let is_awaited = |link: &mut Link| {
            link.greeting_mut().is_some_and(|greeting| greeting.record_own_proof(statement))
        };
        links.find_map(|(&id, link)| is_awaited(link).then_some(id))
    }

    /// The first established link to a player.
    pub(super) fn with_player(&self, player: PlayerId) -> Option<LinkId> {
        self.find(&|link| link.peer().is_some_and(|peer| peer.player() == player))
    }

    /// The latest established link to a replica. The replica may have lost an earlier one.
    pub(super) fn with_replica(&self, replica: Replica) -> Option<LinkId> {
        self.find_all(&|link| link.peer().is_some_and(|peer| peer.replica() == replica)).pop()
    }

    /// The link that a signalling message from this address is about.
    pub(super) fn named(&self, address: Address, connection: &str) -> Option<LinkId> {
        self.find(&|link| link.address() == address && link.connection() == connection)
    }

    /// The id at this position, counted from 0. A loop by position allocates nothing and leaves
    /// `self` free between two steps; it must add and remove no link.
    pub(super) fn id_at(&self, position: usize) -> Option<LinkId> {
        self.links.get_indexed(position).map(|(&id, _)| id)
    }

    /// The oldest link for which the condition holds.
    pub(super) fn find(&self, is_wanted: &dyn Fn(&Link) -> bool) -> Option<LinkId> {
        self.links.iter().find(|(_, link)| is_wanted(link)).map(|(&id, _)| id)
    }
}

/// Looking at all links.
impl Links {
    pub(super) fn iter(&self) -> impl Iterator<Item = (LinkId, &Link)> {
        self.links.iter().map(|(&id, link)| (id, link))
    }

    /// The peers of all established links.
    pub(super) fn peers(&self) -> impl Iterator<Item = &Peer> {
        self.links.values().filter_map(Link::peer)
    }

    /// The peers of all established links, to be changed, each with its link.
    pub(super) fn peers_mut(&mut self) -> impl Iterator<Item = (LinkId, &mut Peer)> {
        self.links.iter_mut().filter_map(|(&id, link)| Some((id, link.peer_mut()?)))
    }

    /// The established links.
    pub(super) fn established(&self) -> Vec<LinkId> {
        self.find_all(&|link| link.peer().is_some())
    }

    /// The links for which the condition holds.
    pub(super) fn find_all(&self, is_wanted: &dyn Fn(&Link) -> bool) -> Vec<LinkId> {
        self.links.iter().filter(|(_, link)| is_wanted(link)).map(|(&id, _)| id).collect()
    }
}
