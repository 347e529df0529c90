//! The peer of an established link.

use seesaw_proof::key::SignedBy;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::invitation::InviteCode;
use seesaw_protocol::name::Name;
use seesaw_protocol::peer::Hello;
use seesaw_protocol::term::Claim;
use seesaw_protocol::time::Instant;

use super::liveness::Liveness;

/// A peer that has proved who it is.
#[derive(Clone, Debug)]
pub struct Peer {
    replica: Replica,
    /// The name in its hello. The log needs it until the state has the player's profile.
    pub(super) hello_name: Name,
    /// Its request to join, from its hello.
    request: Option<SignedBy>,
    said_it_hosts: bool,
    hosted_alone: bool,
    /// The invite code of the room that the peer has proved to know.
    proved_code: Option<InviteCode>,
    /// Whether the peer has sent anything after the handshake, which shows that it has accepted our hello.
    pub(super) has_accepted_link: bool,
    /// Whether the peer has sent anything on this link since the newest link to its player was established.
    pub(super) is_confirmed: bool,
    /// The highest term that the peer knows, as it last reported.
    pub(super) claim: Option<Claim>,
    pub(super) said_goodbye: bool,
    pub(super) liveness: Liveness,
}

/// The peer of a link that is gone.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LostPeer {
    pub(crate) replica: Replica,
    /// Whether the peer left on purpose.
    pub(crate) said_goodbye: bool,
}

impl Peer {
    /// The sender of a hello, which has proved who it is just now.
    pub(super) fn new(
        hello: &Hello,
        is_member: bool,
        proved_code: Option<InviteCode>,
        now: Instant,
    ) -> Self {
        let replica = hello.replica();
        let hosts = hello.host_term().is_some_and(|term| term.host == replica);
        Self {
            replica,
            hello_name: hello.profile.profile.name.clone(),
            request: hello.request,
            said_it_hosts: is_member && hosts,
            hosted_alone: hosts && !hello.has_guests,
            proved_code,
            has_accepted_link: false,
            is_confirmed: false,
            claim: hello.claim,
            said_goodbye: false,
            liveness: Liveness::new(now),
        }
    }

    /// The peer's signed request to join.
    pub(crate) fn request(&self) -> Option<SignedBy> {
        self.request
    }

    /// The highest term that the peer knows, as it last reported.
    #[must_use]
    pub fn claim(&self) -> Option<Claim> {
        self.claim
    }

    /// Whether a ping was sent to the peer, and nothing was heard of the peer since.
    #[must_use]
    pub fn is_silent(&self) -> bool {
        self.liveness.silent_since().is_some()
    }

    pub(crate) fn liveness(&self) -> &Liveness {
        &self.liveness
    }

    /// Whether the peer's hello says that it hosts, and that nobody else is there.
    #[must_use]
    pub fn hosted_alone(&self) -> bool {
        self.hosted_alone
    }

    /// The peer's page.
    #[must_use]
    pub fn replica(&self) -> Replica {
        self.replica
    }

    /// The peer's player.
    #[must_use]
    pub fn player(&self) -> PlayerId {
        self.replica.player
    }

    /// Whether the peer was a member when it said in its hello that it hosts.
    pub(crate) fn said_it_hosts(&self) -> bool {
        self.said_it_hosts
    }

    /// Whether the peer has last named this replica as the host.
    pub(crate) fn follows(&self, host: Replica) -> bool {
        self.claim.is_some_and(|claim| claim.term.host == host)
    }

    /// Whether the peer has last named itself as the host.
    #[must_use]
    pub fn claims_to_host(&self) -> bool {
        self.follows(self.replica)
    }

    /// Whether the peer has proved that it knows this invite code of the room.
    pub(crate) fn is_invited(&self, code: InviteCode) -> bool {
        self.proved_code == Some(code)
    }

    /// Whether the peer has sent anything but a refusal after the handshake, which shows that it has accepted our
    /// hello.
    pub(crate) fn has_accepted_link(&self) -> bool {
        self.has_accepted_link
    }
}
