//! A connection to a peer, from the first offer until it is closed.

use alloc::string::String;
use core::time::Duration;

use seesaw_proof::hash::{Purpose, hash};
use seesaw_proof::key::{Secret, Statement};
use seesaw_protocol::handshake::{
    PartHash, Side, hash_description, number_of_restart, prove_restart,
};
use seesaw_protocol::id::{Address, PlayerId};
use seesaw_protocol::signalling::{Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;

use super::negotiation::Negotiation;
use crate::input::SocketId;
use crate::limits;
use crate::outbox::Outbox;
use crate::output::Command;

/// What ties a handshake to one connection.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Binding {
    pub(crate) side: Side,
    /// The hash of this side's first session description.
    pub(crate) own_description: PartHash,
    /// The hash of the peer's first session description.
    pub(crate) peers_description: PartHash,
    /// The player that the peer's address names; `None` for a host address.
    pub(crate) player: Option<PlayerId>,
}

impl Binding {
    /// Makes the handshake's statements depend on a secret. A peer that lacks the secret can't sign its own statement,
    /// and can't test guesses of the invite code against this side's proof.
    pub(crate) fn with_secret(self, secret: &Secret) -> Self {
        let keyed = |part: PartHash| hash(Purpose::Transcript, &[b"secret", &secret.0, &part]);
        Self {
            own_description: keyed(self.own_description),
            peers_description: keyed(self.peers_description),
            ..self
        }
    }
}

/// How far a link had come when it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    /// No connection was made, although the other side may have answered.
    NotOpened { answered: bool },
    /// Its channels were open, and the other side fell silent or closed them.
    BrokenOff,
    /// Its offer may not have reached the signalling server.
    OfferLost,
}

/// A connection to a peer, or an attempt at one.
#[derive(Clone, Debug)]
pub(crate) struct Link {
    address: Address,
    /// The socket that the signalling messages of this link go through.
    socket: SocketId,
    /// The name that the offerer has given the link. Every signalling message of the link carries it.
    connection: String,
    /// Whether this side made the offer or the answer.
    side: Side,
    started_at: Instant,
    /// The hash of this side's first session description.
    own_description: Option<PartHash>,
    /// The hash of the peer's first session description.
    peers_description: Option<PartHash>,
    /// Whether both channels have opened.
    is_open: bool,
    /// A secret of the two ends, once the peer is accepted. It proves the descriptions that restart ICE.
    restart_key: Option<Statement>,
    /// The number of the last restart of ICE.
    restarts: u32,
    /// The latest exchange of descriptions and candidates. It goes on after the channels are open:
    /// a browser looks for further paths, and ICE may be restarted.
    negotiation: Negotiation,
    /// The start of the silence that caused the last ICE restart.
    restarted_for: Option<Instant>,
}

impl Link {
    /// A link to whoever is registered at `address`. This side makes the offer, or the peer has made it.
    pub(super) fn new(
        side: Side,
        address: Address,
        socket: SocketId,
        connection: String,
        now: Instant,
    ) -> Self {
        let negotiation = match address {
            // A host has a further address only while a vanished host occupies the first.
            Address::Host { index: 1.., .. } => Negotiation::speculative(),
            _ => Negotiation::new(side == Side::Answerer),
        };
        Self {
            address,
            socket,
            connection,
            side,
            started_at: now,
            own_description: None,
            peers_description: None,
            is_open: false,
            restart_key: None,
            restarts: 0,
            negotiation,
            restarted_for: None,
        }
    }

    /// The address to which this side dialled, or from which the peer did.
    pub(crate) fn address(&self) -> Address {
        self.address
    }

    /// Whether a signalling message with this sender and connection name belongs to this link.
    pub(super) fn is_named(&self, address: Address, connection: &str) -> bool {
        self.address == address && self.connection == connection
    }

    /// The socket that the signalling messages of this link go through.
    pub(super) fn socket(&self) -> SocketId {
        self.socket
    }

    /// Whether this side made the offer.
    pub(crate) fn is_offerer(&self) -> bool {
        self.side == Side::Offerer
    }

    /// A key that sorts the links offered by one page from oldest to newest. Connection names end in a decimal counter,
    /// so comparing the length first sorts them numerically.
    pub(crate) fn creation_order(&self) -> (usize, &str) {
        (self.connection.len(), &self.connection)
    }

    /// A signalling message to the peer of this link.
    pub(super) fn signal(&self, kind: Kind, payload: Payload) -> Command {
        let payload = Payload {
            connection_type: Some("data".into()),
            connection_id: Some(self.connection.clone()),
            ..payload
        };
        let dst = Some(self.address.to_peer_id());
        let envelope = Envelope { kind, src: None, dst, payload: Some(payload) };
        Command::Signal { socket: self.socket, envelope }
    }

    /// Sends the candidates of this side that need not wait any longer.
    pub(super) fn send_candidates(&mut self, out: &mut Outbox) {
        for candidate in self.negotiation.take_own_candidates() {
            let payload = Payload { candidate: Some(candidate), ..Payload::default() };
            out.command(self.signal(Kind::Candidate, payload));
        }
    }
}

/// Progress.
impl Link {
    /// The latest exchange of descriptions and candidates.
    pub(super) fn negotiation_mut(&mut self) -> &mut Negotiation {
        &mut self.negotiation
    }

    /// Whether the channels are not open yet.
    pub(crate) fn is_negotiating(&self) -> bool {
        !self.is_open
    }

    /// Whether the peer has answered this side's offer, or has made the offer itself.
    pub(crate) fn is_answered(&self) -> bool {
        self.is_open || self.negotiation.is_answered()
    }

    /// Whether this side's latest offer has no answer yet.
    pub(super) fn awaits_answer(&self) -> bool {
        !self.negotiation.is_answered()
    }

    /// How far the link has come, as it is reported if the link ends now.
    pub(super) fn failure(&self) -> Failure {
        if self.is_open {
            Failure::BrokenOff
        } else {
            Failure::NotOpened { answered: self.is_answered() }
        }
    }

    /// Whether the link is not established yet: it is still connecting, or in its handshake.
    pub(crate) fn is_pending(&self) -> bool {
        self.restart_key.is_none()
    }

    /// Marks both channels as open. Returns the data that the handshake must cover, or `None` if they were open
    /// already.
    pub(super) fn open(&mut self) -> Option<Binding> {
        if self.is_open {
            return None;
        }
        self.is_open = true;
        Some(Binding {
            side: self.side,
            own_description: self.own_description.unwrap_or_default(),
            peers_description: self.peers_description.unwrap_or_default(),
            player: self.address.player(),
        })
    }

    pub(super) fn establish(&mut self, restart_key: Statement) {
        self.restart_key = Some(restart_key);
    }

    /// Whether the link is at least [`limits::LINK_TIMEOUT`] old, which is the time that a link gets to open.
    pub(crate) fn is_older_than_link_timeout(&self, now: Instant) -> bool {
        now >= self.started_at + limits::LINK_TIMEOUT
    }

    /// Extends the timeout by a span in which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        self.started_at = self.started_at + span;
        // The start of the peer's silence moves by the same span, and `was_restarted_for` must still recognise it.
        self.restarted_for = self.restarted_for.map(|since| since + span);
    }

    /// The time at which the link times out; `None` once its channels are open.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        (!self.is_open).then(|| self.started_at + limits::LINK_TIMEOUT)
    }
}

/// Session descriptions. The handshake authenticates the first pair. The descriptions of an ICE restart carry their own
/// proof, because the signalling server could otherwise replace them and so break the link.
impl Link {
    /// Records a description of this side. Returns the proof that goes with the description, if it restarts ICE.
    pub(super) fn record_own_description(&mut self, sdp: &str) -> Option<String> {
        if self.own_description.is_none() {
            self.own_description = Some(hash_description(sdp));
        }
        self.restart_key.map(|key| prove_restart(key, self.side, self.restarts, sdp))
    }

    /// Records a description from the peer. Returns `false` if it is a repeat or lacks a valid restart proof.
    pub(super) fn accept_description(&mut self, sdp: &str, proof: Option<&str>) -> bool {
        let Some(key) = self.restart_key else {
            // Until the link is established, only the first description counts. The handshake authenticates it.
            let is_first = self.peers_description.is_none();
            if is_first {
                self.peers_description = Some(hash_description(sdp));
            }
            return is_first;
        };

        let Some(proof) = proof else { return false };
        let Some(number) = number_of_restart(proof) else { return false };
        // Reject replays: an answer must carry the number of this side's latest offer, and an offer must carry a higher
        // number than any before.
        let is_new = match self.side {
            Side::Offerer => number == self.restarts,
            Side::Answerer => number > self.restarts,
        };
        let is_accepted = is_new && prove_restart(key, self.side.other(), number, sdp) == proof;
        if is_accepted {
            self.restarts = number;
        }
        is_accepted
    }
}

/// Restarts of ICE. Only the side that made the offer begins one, so that the two never do it at once.
impl Link {
    /// Whether ICE was restarted for the silence that began at this time.
    pub(super) fn was_restarted_for(&self, silent_since: Instant) -> bool {
        self.restarted_for == Some(silent_since)
    }

    /// Restarts ICE with an offer to the peer's own `address`, through `socket`. By now the dialled host address may
    /// belong to another player, and the original socket may be closed.
    pub(super) fn restart(&mut self, address: Address, socket: SocketId, silent_since: Instant) {
        self.restarted_for = Some(silent_since);
        self.restarts += 1;
        self.address = address;
        self.socket = socket;
        self.negotiation = Negotiation::new(false);
    }

    /// Starts a new negotiation, because the peer's offer to restart ICE has arrived on `socket`.
    pub(super) fn answer_restart(&mut self, socket: SocketId) {
        self.socket = socket;
        self.negotiation = Negotiation::new(true);
    }
}

#[cfg(test)]
mod tests {
    use seesaw_proof::hash::Purpose;
    use seesaw_protocol::id::RoomId;
    use seesaw_protocol::signalling::Candidate;

    use super::*;

    /// The two ends of an established link.
    fn ends() -> [Link; 2] {
        let player = PlayerId::from_random(1);
        let address = Address::Player { room: RoomId::from_random(1), player };
        let now = Instant::from_micros(0);
        [Side::Offerer, Side::Answerer].map(|side| {
            let mut link = Link::new(side, address, SocketId(1), String::new(), now);
            link.restart_key = Some(Statement::new(Purpose::Handshake, &[]));
            link
        })
    }

    /// The signalling server passes them on, and can keep them.
    #[test]
    fn a_description_that_restarts_ice_is_used_once_and_only_if_the_peer_has_made_it() {
        let [mut offerer, mut answerer] = ends();
        let socket = SocketId(1);
        let mut restart = |sdp: &str| {
            offerer.restart(offerer.address(), socket, Instant::default());
            let proof = offerer.record_own_description(sdp);

            assert!(!answerer.accept_description("another", proof.as_deref()));
            assert!(!answerer.accept_description(sdp, None));
            assert!(answerer.accept_description(sdp, proof.as_deref()));
            assert!(!answerer.accept_description(sdp, proof.as_deref()), "the same again");

            let answer = answerer.record_own_description("answer");
            assert!(!offerer.accept_description(sdp, proof.as_deref()), "its own offer");
            assert!(offerer.accept_description("answer", answer.as_deref()));
            (proof, answer)
        };

        let (offer, answer) = restart("first");
        restart("second");

        assert!(!answerer.accept_description("first", offer.as_deref()));
        assert!(!offerer.accept_description("answer", answer.as_deref()));
    }

    #[test]
    fn each_restart_of_ice_has_its_own_silence_socket_and_candidates() {
        let [mut offerer, mut answerer] = ends();
        let socket = SocketId(2);
        let since = Instant::default();

        offerer.restart(offerer.address(), socket, since);
        assert!(!offerer.was_restarted_for(since + limits::PING_TIMEOUT));

        answerer.negotiation_mut().record_description_sent();
        answerer.answer_restart(socket);
        assert_eq!(offerer.socket(), socket);
        assert_eq!(answerer.socket(), socket);

        let path = Candidate {
            candidate: "a path".into(),
            sdp_mid: None,
            sdp_m_line_index: None,
            username_fragment: None,
        };
        answerer.negotiation_mut().queue_own_candidate(path);
        assert_eq!(
            answerer.negotiation_mut().take_own_candidates(),
            [],
            "it waits for the new answer"
        );
    }
}
