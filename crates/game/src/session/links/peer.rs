//! The peer of an established link.

use proof::key::SignedBy;
use protocol::id::{PlayerId, Replica};
use protocol::invitation::InviteCode;
use protocol::stage::Claim;
use protocol::time::Instant;

use super::anti_entropy::AntiEntropy;
use super::delta_queue::DeltaQueue;
use super::liveness::Liveness;

/// A peer that has proved who it is.
#[derive(Clone, Debug)]
pub(crate) struct Peer {
    replica: Replica,
    said_it_hosts: bool,
    /// The invite code of the game that the peer has proved to know.
    proved_code: Option<InviteCode>,
    has_answered: bool,
    is_confirmed: bool,
    /// The peer's request to join, from its hello.
    pub(crate) request: Option<SignedBy>,
    /// The term that the peer has last named as the highest that it knows.
    pub(crate) claim: Option<Claim>,
    /// Whether the peer's hello says that it knows the Party rules.
    pub(crate) knows_party: bool,
    /// Whether the peer has said that it leaves.
    pub(crate) said_goodbye: bool,
    /// Pings, and when the peer was last heard.
    pub(crate) liveness: Liveness,
    /// Changes that wait to be sent to it.
    pub(crate) deltas: DeltaQueue,
    /// Digests, pulls and pushes.
    pub(crate) anti_entropy: AntiEntropy,
}

impl Peer {
    /// The peer that has proved who it is just now. `said_it_hosts` is whether it is a member
    /// whose hello says so, and `proved_code` the game's invite code, if the peer knows it.
    pub(crate) fn new(
        replica: Replica,
        said_it_hosts: bool,
        proved_code: Option<InviteCode>,
        now: Instant,
    ) -> Self {
        Self {
            replica,
            said_it_hosts,
            proved_code,
            has_answered: false,
            is_confirmed: false,
            request: None,
            claim: None,
            knows_party: false,
            said_goodbye: false,
            liveness: Liveness::new(now),
            deltas: DeltaQueue::new(now),
            anti_entropy: AntiEntropy::default(),
        }
    }

    pub(crate) fn replica(&self) -> Replica {
        self.replica
    }

    pub(crate) fn player(&self) -> PlayerId {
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
    pub(crate) fn claims_to_host(&self) -> bool {
        self.follows(self.replica)
    }

    /// Whether the peer has proved that it knows this invite code of the game.
    pub(crate) fn is_invited(&self, code: InviteCode) -> bool {
        self.proved_code == Some(code)
    }

    /// Whether the peer has sent anything since its hello, and so has accepted this side's.
    pub(crate) fn has_answered(&self) -> bool {
        self.has_answered
    }

    /// Whether the peer has sent anything since its hello, and since its last other link was established.
    pub(crate) fn is_confirmed(&self) -> bool {
        self.is_confirmed
    }

    /// The peer has sent something after its hello. Returns whether that confirms the link anew.
    pub(crate) fn confirm(&mut self) -> bool {
        self.has_answered = true;
        !core::mem::replace(&mut self.is_confirmed, true)
    }

    /// There is another link to the peer now. It may have lost this one.
    pub(crate) fn doubt(&mut self) {
        self.is_confirmed = false;
    }
}
