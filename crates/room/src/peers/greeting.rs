//! The state of a handshake: the hellos and proofs that the two ends of a link have exchanged so far.

use alloc::boxed::Box;
use core::time::Duration;

use proof::key::Statement;
use protocol::handshake::{PartHash, Side, Transcript, hash_hello};
use protocol::id::PlayerId;
use protocol::peer::Hello;
use protocol::time::Instant;

use crate::connections::Binding;

/// The state of a handshake, until the link is established.
#[derive(Clone, Debug)]
pub(crate) struct Greeting {
    since: Instant,
    binding: Binding,
    own_hello: PartHash,
    peers_hello: Option<Box<Hello>>,
    restart_key: Option<Statement>,
    has_proved: bool,
    has_peer_proved: bool,
    is_peer_invited: bool,
}

impl Greeting {
    /// A handshake in which this side sends its hello now.
    pub(crate) fn new(binding: Binding, own_hello: &Hello, now: Instant) -> Self {
        Self {
            since: now,
            binding,
            own_hello: hash_hello(own_hello),
            peers_hello: None,
            restart_key: None,
            has_proved: false,
            has_peer_proved: false,
            is_peer_invited: false,
        }
    }

    /// Since when the channels have been open.
    pub(crate) fn since(&self) -> Instant {
        self.since
    }

    /// Extends the time for the handshake by a span in which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        self.since = self.since + span;
    }

    /// The player that the peer's address names; `None` for a host address.
    pub(crate) fn addressed(&self) -> Option<PlayerId> {
        self.binding.player
    }

    /// The peer's hello arrived. Returns the statement that this side has to sign, or `None` if the
    /// peer has sent a hello before.
    pub(crate) fn receive_hello(&mut self, hello: &Hello) -> Option<Statement> {
        if self.peers_hello.is_some() {
            return None;
        }
        self.peers_hello = Some(Box::new(hello.clone()));
        self.restart_key = self.statement(Side::Offerer);
        self.statement(self.binding.side)
    }

    /// A secret of the two ends, available once both hellos are known. It authenticates ICE restarts.
    pub(crate) fn restart_key(&self) -> Option<Statement> {
        self.restart_key
    }

    /// Returns `true` if the handshake was waiting for our signature of this statement, and marks our proof as given.
    pub(crate) fn record_own_proof(&mut self, statement: Statement) -> bool {
        let is_awaited = !self.has_proved && self.statement(self.binding.side) == Some(statement);
        self.has_proved |= is_awaited;
        is_awaited
    }

    /// The peer's hello, and the statement that the peer has to sign. `None` before its hello and after its proof.
    pub(crate) fn awaited_proof(&self) -> Option<(&Hello, Statement)> {
        if self.has_peer_proved {
            return None;
        }
        let hello = self.peers_hello.as_ref()?;
        Some((hello, self.statement(self.binding.side.other())?))
    }

    /// Records that the peer's proof was verified. `is_invited` says whether the proof also showed that the peer knows
    /// the room's invite code.
    pub(crate) fn record_peers_proof(&mut self, is_invited: bool) {
        self.is_peer_invited = is_invited;
        self.has_peer_proved = true;
    }

    /// Once both sides have proved themselves, takes the peer's hello and whether the peer knows the invite code.
    pub(crate) fn take_outcome(&mut self) -> Option<(Box<Hello>, bool)> {
        let is_over = self.has_proved && self.has_peer_proved;
        let hello = if is_over { self.peers_hello.take() } else { None };
        hello.map(|hello| (hello, self.is_peer_invited))
    }

    /// The statement of one side, once both hellos are known.
    fn statement(&self, signer: Side) -> Option<Statement> {
        let peers_hello = hash_hello(self.peers_hello.as_ref()?);
        let Binding { own, peers, .. } = self.binding;
        let own = (own, self.own_hello);
        let peers = (peers, peers_hello);
        let (offerers, answerers) =
            if self.binding.side == Side::Offerer { (own, peers) } else { (peers, own) };
        let transcript = Transcript {
            offer: offerers.0,
            answer: answerers.0,
            offerers_hello: offerers.1,
            answerers_hello: answerers.1,
        };
        Some(transcript.statement(signer))
    }
}
