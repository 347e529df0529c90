//! The inputs and the events of the election.

use seesaw_protocol::id::{Address, PlayerId};
use seesaw_protocol::peer::Refusal;
use seesaw_protocol::term::{Claim, Term};

use super::case::Via;
use crate::connections::{CloseCause, Failure};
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
    /// A delta from this guest's host was merged. The value is the highest term that was known before the merge.
    Merged(Option<Term>),
    /// A link was established while this player does not host. `is_chosen_link` is false if another link to the same
    /// player is kept instead. `is_known` is false if the peer is neither a member nor invited.
    Met {
        link: LinkId,
        is_chosen_link: bool,
        is_known: bool,
    },
    /// A dial has led to a peer that is neither a member nor invited.
    MetStranger(LinkId),
    Lost(Lost),
    /// The peer of this link has sent a refusal, and is closing the link.
    Refused(LinkId, Refusal),
    /// The peer of this link reports that the holder of this term is silent.
    Suspect(LinkId, Term),
    /// A beacon has arrived, or this player has opened a new socket and may have missed beacons.
    Beacon,
    /// The answer to an [`Event::Echo`] has come.
    Echo,
    /// The application asks this host to hand over to the given player.
    HandOver(PlayerId),
    /// The host asks this player to take over.
    AskedToHost,
    /// The page slept, or its network was gone.
    Woke,
    /// The page has not run for so long that its peers may have given up on it. `Woke` follows.
    Slept,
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
    /// The given player is the new host. It may be the local player or another one.
    HostChanged(PlayerId),
    /// The host was lost without a goodbye, and may come back.
    HostVanished(PlayerId),
    /// The peer of this link has been hosting too. It may have admitted players, or made decisions for its own group.
    WasRival(LinkId),
    /// Tell a peer the highest term that is known.
    SendClaim(LinkId),
    Dial(Address),
    /// Dial, and report the link to [`Election::record_dial`](super::Election::record_dial).
    Search(Address),
    /// Send the successor a beacon.
    Beacon(PlayerId),
    /// Send a message through the server back to the local player, to test the local player's socket.
    Echo,
    /// Ping at once.
    Probe(LinkId),
    Close(LinkId, CloseCause),
    /// Tell a peer that this player does not host, and close its link.
    Dismiss(LinkId),
    /// Refuse a claim whose term number is implausibly high.
    Refuse(LinkId),
    End(Ending),
}
