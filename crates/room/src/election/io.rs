//! The inputs and the events of the election.

use protocol::id::{Address, PlayerId};
use protocol::peer::Refusal;
use protocol::stage::{Claim, Term};

use super::case::Via;
use crate::connections::Failure;
use crate::input::LinkId;
use crate::peers::LostPeer;
use crate::status::Ending;

/// Something that has happened.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input {
    /// The session begins with nobody else in the room.
    Alone,
    /// Time has passed.
    Tick,
    /// A peer names the highest term that it knows, if it knows any.
    Claim(LinkId, Option<Claim>, Via),
    /// A delta of this guest's host was merged. This was the highest term before it.
    Merged(Option<Term>),
    /// A link was established while this player does not host. `stays` is false if another link to the same player is
    /// kept instead. `is_known` is false if the peer is neither a member nor invited.
    Met {
        link: LinkId,
        stays: bool,
        is_known: bool,
    },
    /// A dial has led to a peer that is neither a member nor invited.
    MetStranger(LinkId),
    Lost(Lost),
    /// A peer closes its link.
    Refused(LinkId, Refusal),
    /// A peer hears nothing of the host with this term.
    Suspect(LinkId, Term),
    /// A beacon has come, or may have been lost.
    Beacon,
    /// The answer to an [`Event::Echo`] has come.
    Echo,
    /// This player wants another one to host.
    HandOver(PlayerId),
    /// The host asks this player to take over.
    Asked,
    /// The page slept, or its network was gone.
    Woke,
    /// The page is shown again.
    Resumed,
}

/// A link that is gone.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lost {
    pub(crate) link: LinkId,
    pub(crate) failure: Failure,
    /// `None` if the link was never established.
    pub(crate) peer: Option<LostPeer>,
}

/// What the rest of the session must do, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Event {
    BecameHost(Term),
    BecameGuest(LinkId),
    SteppedDown,
    /// Another player's claim is the highest from now on.
    Learned(Claim),
    /// This host goes on in a higher term.
    Outbid(Term),
    /// The host has changed to this player.
    HostChanged(PlayerId),
    /// The host was lost without a goodbye, and may come back.
    HostVanished(PlayerId),
    /// This guest has hosted as well. It may have let players in, or decided something for its group.
    WasRival(LinkId),
    /// Tell a peer the highest term that is known.
    Tell(LinkId),
    Dial(Address),
    /// Dial, and report the link to [`Election::record_dial`](super::Election::record_dial).
    Search(Address),
    /// Send the successor a beacon.
    Beacon(PlayerId),
    /// Send this player a message through the server.
    Echo,
    /// Ping at once.
    Probe(LinkId),
    Close(LinkId),
    /// Tell a peer that this player does not host, and close its link.
    Dismiss(LinkId),
    /// Refuse a claim whose term number is implausibly high.
    Refuse(LinkId),
    End(Ending),
}
