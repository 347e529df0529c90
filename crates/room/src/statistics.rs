//! What a session reports about itself: statistics of links and of the clock for bug reports, and its view
//! of the election, which tests compare with a model.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::term::Term;
use seesaw_protocol::time::Offset;

use crate::input::LinkId;

/// The links and the clock of a session at one instant. They are only to be shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionStatistics {
    /// This replica.
    pub me: Replica,
    /// The highest term that is known.
    pub term: Option<Term>,
    /// The difference that must be added to this session's clock to get the room's.
    pub offset: Offset,
    /// The number of ping-pong exchanges that the offset was estimated from. It is 0 for the first
    /// host of a room, whose clock is the room's.
    pub clock_samples: usize,
    /// All links, including those that are still being made.
    pub links: Vec<LinkStatistics>,
}

/// One link at one instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkStatistics {
    /// The link's id.
    pub link: LinkId,
    /// The peer, once it has proved who it is.
    pub peer: Option<Replica>,
    /// The round trip of the last ping that was answered. A host hardly ever pings a guest that sends all the
    /// time.
    pub round_trip: Option<Duration>,
    /// Whether live messages wait because too many bytes wait on the live channel.
    pub congested: bool,
}

/// A session's knowledge of who hosts, apart from the term in its [state](crate::RoomState).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Leadership<'a> {
    /// The player's role in the room.
    pub role: LeadershipRole<'a>,
    /// The players who are connected with the host, as far as this session knows: in order of arrival,
    /// displays last.
    pub presence: &'a [PlayerId],
}

/// The player's role in the room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeadershipRole<'a> {
    /// It hosts.
    Host,
    /// It is a guest.
    Guest {
        /// The replica at the other end of the link to the host.
        host: Option<Replica>,
    },
    /// It looks for the host.
    Discovering {
        /// The players who may claim the next term, in this order.
        line: &'a [PlayerId],
    },
    /// The page is hidden and may come back.
    Unloaded,
    /// The session is over.
    Ended,
}
