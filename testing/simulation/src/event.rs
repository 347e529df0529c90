//! The events of the simulated world, and the inputs of sessions that result from them.

use seesaw_protocol::kept::{Request, Response};
use seesaw_room::Input;
use seesaw_room::shared::{ServerTime, Store};
use seesaw_room::transport::Incoming;

use crate::fault::Repair;
use crate::ids::{EndId, SocketNo, TabId};

/// Something that is going to happen at a planned time.
#[derive(Debug)]
pub(crate) enum Event {
    /// A page is opened in a tab, for the first time or again.
    OpenPage { tab: TabId },
    /// The alarm of a tab's session goes off, unless a newer alarm has replaced it.
    Wake { tab: TabId, ticket: u64 },
    /// A slow page may be free for its next callback.
    Turn { tab: TabId },
    /// A user presses a key, unless the user has begun another round.
    Press { tab: TabId, run: u32 },
    /// A user looks at the screen and decides what to do.
    Look { tab: TabId },
    /// A byzantine player sends something that breaks the protocol.
    Misbehave { tab: TabId },

    /// The browser has signed or verified something for the page that was loaded as the `life`th.
    Signature { tab: TabId, life: u16, input: Box<Input> },
    /// The browser has made a connection's own description.
    Described { end: EndId },
    /// The browser has found a candidate for a connection.
    Gathered { end: EndId },
    /// Two ends try to reach each other.
    Connect { offerer: EndId, tries: u32 },
    /// The channels of an end open.
    Up { end: EndId },
    /// The connection of an end is closed or has failed.
    Down { end: EndId },
    /// An end has received nothing for too long, if its path has been cut ever since `epoch`.
    ConsentExpires { end: EndId, epoch: u32 },
    /// The next control message arrives, unless its sender closed before it could send it again.
    Control { end: EndId, last_sent_us: u64 },
    /// A live message arrives.
    Live { end: EndId, bytes: Vec<u8> },

    /// The request to open a socket reaches the server.
    SocketOpens { socket: SocketNo },
    /// The next message on a socket reaches the server.
    ToServer { socket: SocketNo },
    /// The next message on a socket reaches its page.
    ToPage { socket: SocketNo },
    /// The server notices that a socket is closed.
    SocketGone { socket: SocketNo },
    /// A page notices that a socket cannot be opened, or is broken.
    SocketFails { socket: SocketNo },
    /// A page gives up a socket, if its path has been cut ever since `epoch`.
    SocketStale { socket: SocketNo, epoch: u32 },
    /// A page learns that a socket leads to another site.
    SocketIsForeign { socket: SocketNo },
    /// The public server is done with a socket's message to an absent id.
    MissEnds { socket: SocketNo },
    /// The server's alarm goes off.
    ServerWake { ticket: u64 },

    /// A request reaches a store of a kept room, or the answer reaches its page.
    StoreRequest { trip: Box<Trip> },
    /// The server's time reaches the page that was loaded as the `life`th.
    ServerTime { tab: TabId, life: u16, answer: Box<ServerTime> },

    /// A planned fault strikes, named by its index in the plan.
    Strike { fault: usize },
    /// The effect of a fault ends. The box keeps all other events small.
    Repair { repair: Box<Repair> },
    /// The periodic checks are due.
    Check,
}

/// A request of the page that was loaded as the `life`th in a tab.
#[derive(Debug)]
pub(crate) struct Trip {
    pub(crate) tab: TabId,
    pub(crate) life: u16,
    pub(crate) store: Store,
    pub(crate) leg: Leg,
}

#[derive(Debug)]
pub(crate) enum Leg {
    There {
        request: Request,
        is_awaited: bool,
    },
    /// The answer, and how often the server had lost its data before.
    Back {
        response: Option<Response>,
        losses: u32,
    },
}

/// Something for the page in a tab.
#[derive(Debug)]
pub(crate) struct Delivery {
    pub(crate) tab: TabId,
    pub(crate) incoming: Incoming,
}

impl Delivery {
    pub(crate) fn new(tab: TabId, incoming: impl Into<Incoming>) -> Self {
        Self { tab, incoming: incoming.into() }
    }
}
