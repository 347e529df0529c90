//! The role that this player has in the room: all that the other owners and the application know of the election.

use seesaw_protocol::peer::Message;

use crate::input::LinkId;

/// This player's role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// This player hosts.
    Host,
    /// The host is at the other end of this link.
    Guest(LinkId),
    /// This player is looking for the host, or its page is hidden, or its session is over.
    Neither,
}

/// The role of an established link's peer, as seen by this player.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// The host of this player.
    Host,
    /// A guest of this player.
    Guest,
    /// Another guest, on a standby link, or a former host.
    Other,
}

impl Relation {
    /// Whether to handle this message from a peer in this relation. An ignored message comes from a player that hosted
    /// a moment ago, or that mistakes this player for its guest or its host.
    pub(crate) fn may_send(self, message: &Message) -> bool {
        self == Self::Host || !matches!(message, Message::HandOver | Message::Presence(..))
    }
}

impl Role {
    /// Whether this player hosts.
    #[must_use]
    pub fn is_host(self) -> bool {
        self == Self::Host
    }

    /// The link to the host, if this player is a guest.
    #[must_use]
    pub const fn host_link(self) -> Option<LinkId> {
        if let Self::Guest(link) = self { Some(link) } else { None }
    }

    /// The role of the peer at the other end of a link.
    #[must_use]
    pub fn relation_to(self, link: LinkId) -> Relation {
        match self {
            Self::Host => Relation::Guest,
            Self::Guest(host_link) if host_link == link => Relation::Host,
            _ => Relation::Other,
        }
    }
}
