//! The state of a handshake: the hellos and proofs that the two ends of a link have exchanged so far.

use alloc::boxed::Box;
use core::time::Duration;

use seesaw_proof::key::Statement;
use seesaw_protocol::handshake::{PartHash, Side, Transcript, hash_hello};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Hello;
use seesaw_protocol::time::Instant;

use crate::connections::Binding;

/// The state of a handshake, until the link is established.
#[derive(Clone, Debug)]
pub(crate) struct Handshake {
    started_at: Instant,
    binding: Binding,
    own_hello_hash: PartHash,
    peers_hello: Option<Box<Hello>>,
    restart_key: Option<Statement>,
    has_sent_proof: bool,
    has_peer_proved: bool,
    is_peer_invited: bool,
}

impl Handshake {
    /// A handshake in which this side sends its hello now.
    pub(crate) fn new(binding: Binding, own_hello_hash: &Hello, now: Instant) -> Self {
        Self {
            started_at: now,
            binding,
            own_hello_hash: hash_hello(own_hello_hash),
            peers_hello: None,
            restart_key: None,
            has_sent_proof: false,
            has_peer_proved: false,
            is_peer_invited: false,
        }
    }

    /// Since when the channels have been open.
    pub(crate) fn started_at(&self) -> Instant {
        self.started_at
    }

    /// Extends the time for the handshake by a span in which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        self.started_at = self.started_at + span;
    }

    /// The player that the peer's address names; `None` for a host address.
    pub(crate) fn addressed_player(&self) -> Option<PlayerId> {
        self.binding.player
    }

    /// Records the peer's hello. Returns the statement that this side has to sign, or `None` if the
    /// peer has sent a hello before.
    pub(crate) fn receive_hello(&mut self, hello: &Hello) -> Option<Statement> {
        if self.peers_hello.is_some() {
            return None;
        }
        self.peers_hello = Some(Box::new(hello.clone()));
        // Both ends need the same key, so both use the offerer's statement.
        self.restart_key = self.statement(Side::Offerer);
        self.statement(self.binding.side)
    }

    /// A secret of the two ends, available once both hellos are known. It authenticates ICE restarts.
    pub(crate) fn restart_key(&self) -> Option<Statement> {
        self.restart_key
    }

    /// Whether the handshake waits for this side's signature of `statement`.
    pub(crate) fn awaits_own_proof(&self, statement: Statement) -> bool {
        !self.has_sent_proof && self.statement(self.binding.side) == Some(statement)
    }

    /// Records that this side has sent its proof.
    pub(crate) fn record_own_proof(&mut self) {
        self.has_sent_proof = true;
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
    pub(crate) fn take_handshake_outcome(&mut self) -> Option<(Box<Hello>, bool)> {
        if !self.has_sent_proof || !self.has_peer_proved {
            return None;
        }
        let hello = self.peers_hello.take()?;
        Some((hello, self.is_peer_invited))
    }

    /// The statement that `signer` must sign, which covers both session descriptions and both hellos. `None` without
    /// the peer's hello.
    fn statement(&self, signer: Side) -> Option<Statement> {
        let peers_hello = hash_hello(self.peers_hello.as_ref()?);
        let transcript = match self.binding.side {
            Side::Offerer => Transcript {
                offer: self.binding.own_description,
                answer: self.binding.peers_description,
                offerers_hello: self.own_hello_hash,
                answerers_hello: peers_hello,
            },
            Side::Answerer => Transcript {
                offer: self.binding.peers_description,
                answer: self.binding.own_description,
                offerers_hello: peers_hello,
                answerers_hello: self.own_hello_hash,
            },
        };
        Some(transcript.statement(signer))
    }
}
