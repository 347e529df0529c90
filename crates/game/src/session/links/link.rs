//! A link to a peer, from the first offer until it is closed.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use proof::key::Statement;
use protocol::handshake::{Side, number_of_restart, prove_restart};
use protocol::id::Address;
use protocol::peer::{Hello, Message};
use protocol::signalling::{Candidate, Envelope, Kind, Payload};
use protocol::time::Instant;

use super::allowance::Allowance;
use super::greeting::{Descriptions, Greeting};
use super::negotiation::Negotiation;
use super::peer::Peer;
use super::unverified::Unverified;
use crate::input::SocketId;
use crate::limits;
use crate::output::{Command, RefusalReason};
use crate::session::discovery::DialEnd;

/// A connection to a peer, or an attempt at one.
#[derive(Clone, Debug)]
pub(crate) struct Link {
    address: Address,
    /// The socket that the signalling messages of this link go through.
    socket: SocketId,
    connection: String,
    /// Whether this side made the offer or the answer.
    side: Side,
    started_at: Instant,
    descriptions: Descriptions,
    /// A secret of the two ends, from their handshake. It proves the descriptions that restart ICE.
    restart_key: Option<Statement>,
    /// The number of the last restart of ICE.
    restarts: u32,
    /// The latest exchange of descriptions and candidates. It goes on after the channels are open:
    /// a browser looks for further paths, and ICE may be restarted.
    negotiation: Negotiation,
    progress: Progress,
    /// A message whose signatures are being verified, and those after it.
    unverified: Option<Unverified>,
    /// Since when the peer had been silent when ICE was last restarted.
    restarted_for: Option<Instant>,
    /// How many messages of the peer were refused, without those that count as late.
    refusals: u32,
    /// How many messages with late or too fast counts were refused.
    late_counts: u32,
    /// How much more the peer may send.
    pub(crate) allowance: Allowance,
}

/// How far a link is.
#[derive(Clone, Debug)]
enum Progress {
    /// The channels are not both open here yet. These control messages have arrived meanwhile, at most
    /// [`limits::EARLY_MESSAGES`].
    Negotiating(Vec<Vec<u8>>),
    /// The channels are open, and the two sides tell each other who they are.
    Greeting(Greeting),
    /// The peer has proved who it is, and was accepted.
    Established(Box<Peer>),
}

impl Link {
    /// A link to whoever is registered at `address`. This side makes the offer, or the peer has made it.
    pub(crate) fn new(
        side: Side,
        address: Address,
        socket: SocketId,
        connection: String,
        now: Instant,
    ) -> Self {
        Self {
            address,
            socket,
            connection,
            side,
            started_at: now,
            descriptions: Descriptions::default(),
            restart_key: None,
            restarts: 0,
            negotiation: Negotiation::new(side == Side::Answerer),
            progress: Progress::Negotiating(Vec::new()),
            unverified: None,
            restarted_for: None,
            refusals: 0,
            late_counts: 0,
            allowance: Allowance::new(now),
        }
    }

    /// The address to which this side dialled, or from which the peer did.
    pub(crate) fn address(&self) -> Address {
        self.address
    }

    /// The name of the connection in signalling messages, which the offerer chose.
    pub(crate) fn connection(&self) -> &str {
        &self.connection
    }

    /// The socket that the signalling messages of this link go through.
    pub(crate) fn socket(&self) -> SocketId {
        self.socket
    }

    /// Whether this side made the offer.
    pub(crate) fn is_offerer(&self) -> bool {
        self.side == Side::Offerer
    }

    /// Orders the links that one player offered by age. A player numbers its connections, so a
    /// longer name, or a greater name of equal length, is the later one.
    pub(crate) fn number(&self) -> (usize, &str) {
        (self.connection.len(), &self.connection)
    }

    /// A signalling message to the peer of this link.
    pub(crate) fn signal(&self, kind: Kind, payload: Payload) -> Command {
        let payload = Payload {
            connection_type: Some("data".into()),
            connection_id: Some(self.connection.clone()),
            ..payload
        };
        let dst = Some(self.address.to_peer_id());
        let envelope = Envelope { kind, src: None, dst, payload: Some(payload) };
        Command::Signal { socket: self.socket, envelope }
    }

    /// A message with a candidate of this side.
    pub(crate) fn signal_candidate(&self, candidate: Candidate) -> Command {
        let payload = Payload { candidate: Some(candidate), ..Payload::default() };
        self.signal(Kind::Candidate, payload)
    }

    /// Counts a refused message. Returns whether the peer has now sent too many of its kind. An honest
    /// player may send counts of a closed round for a while, and counts that seem too fast when it has
    /// played the round with another group.
    pub(crate) fn record_refusal(&mut self, reason: RefusalReason) -> bool {
        if matches!(reason, RefusalReason::ClosedRound | RefusalReason::TooFast) {
            self.late_counts += 1;
            self.late_counts > limits::LATE_COUNTS
        } else {
            self.refusals += 1;
            self.refusals > limits::REFUSALS
        }
    }

    /// Whether a message was refused, other than a late count.
    pub(crate) fn has_refusals(&self) -> bool {
        self.refusals > 0
    }
}

/// Progress.
impl Link {
    /// The latest exchange of descriptions and candidates.
    pub(crate) fn negotiation_mut(&mut self) -> &mut Negotiation {
        &mut self.negotiation
    }

    /// Whether the channels are not open yet.
    pub(crate) fn is_negotiating(&self) -> bool {
        matches!(self.progress, Progress::Negotiating(_))
    }

    /// Whether the peer has answered this side's offer, or has made the offer itself.
    pub(crate) fn is_answered(&self) -> bool {
        !self.is_negotiating() || self.negotiation.is_answered()
    }

    /// What it means for a search if this link is lost now.
    pub(in crate::session) fn failure(&self) -> DialEnd {
        match self.progress {
            Progress::Negotiating(_) => DialEnd::Failed { answered: self.is_answered() },
            Progress::Greeting(_) | Progress::Established(_) => DialEnd::BrokenOff,
        }
    }

    /// Whether the peer has not proved who it is yet.
    pub(crate) fn is_attempt(&self) -> bool {
        !matches!(self.progress, Progress::Established(_))
    }

    /// Both channels are open, and this side sends its hello. Returns the messages that arrived
    /// before, or `None` if the channels were open already.
    pub(crate) fn open(&mut self, now: Instant, hello: &Hello) -> Option<Vec<Vec<u8>>> {
        let Progress::Negotiating(early) = &mut self.progress else { return None };
        let early = core::mem::take(early);
        let greeting = Greeting::new(self.side, self.descriptions, hello, now);
        self.progress = Progress::Greeting(greeting);
        Some(early)
    }

    /// Keeps a control message for which it is too early: the channels are not both open here yet, or the
    /// signatures of a message before it are being verified. Returns whether there was room for it, or `None`
    /// if it is not too early.
    pub(crate) fn keep(&mut self, bytes: &[u8]) -> Option<bool> {
        let Progress::Negotiating(early) = &mut self.progress else {
            return Some(self.unverified.as_mut()?.keep(bytes));
        };
        let has_room = early.len() < limits::EARLY_MESSAGES;
        if has_room {
            early.push(bytes.to_vec());
        }
        Some(has_room)
    }

    /// The state of the handshake, while it lasts.
    pub(crate) fn greeting(&self) -> Option<&Greeting> {
        match &self.progress {
            Progress::Greeting(greeting) => Some(greeting),
            _ => None,
        }
    }

    /// The state of the handshake, to be changed.
    pub(crate) fn greeting_mut(&mut self) -> Option<&mut Greeting> {
        match &mut self.progress {
            Progress::Greeting(greeting) => Some(greeting),
            _ => None,
        }
    }

    /// The peer was accepted.
    pub(crate) fn establish(&mut self, peer: Peer) {
        self.restart_key = self.greeting().and_then(Greeting::restart_key);
        self.progress = Progress::Established(Box::new(peer));
    }

    /// The peer, once it has proved who it is.
    pub(crate) fn peer(&self) -> Option<&Peer> {
        match &self.progress {
            Progress::Established(peer) => Some(peer),
            _ => None,
        }
    }

    /// The peer, to be changed.
    pub(crate) fn peer_mut(&mut self) -> Option<&mut Peer> {
        match &mut self.progress {
            Progress::Established(peer) => Some(peer),
            _ => None,
        }
    }

    /// Whether the link has existed for as long as an attempt at it may take.
    pub(crate) fn is_older_than_an_attempt(&self, now: Instant) -> bool {
        now >= self.started_at + limits::LINK_TIMEOUT
    }

    /// When the link is closed, unless something happens before: the attempt took too long, or the
    /// peer fell silent. `None` if the peer was heard since the last ping.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        match &self.progress {
            Progress::Negotiating(_) => Some(self.started_at + limits::LINK_TIMEOUT),
            Progress::Greeting(greeting) => Some(greeting.since() + limits::HANDSHAKE_TIMEOUT),
            Progress::Established(peer) => peer.liveness.deadline(),
        }
    }
}

/// Session descriptions. The handshake covers the first ones. The signalling server could put others in the
/// place of those that restart ICE, and so end the link; these have a proof of their own.
impl Link {
    /// This side has described its end. Returns the proof that goes with the description, if it restarts ICE.
    pub(crate) fn describe(&mut self, sdp: &str) -> Option<String> {
        self.descriptions.set_own(sdp);
        self.restart_key.map(|key| prove_restart(key, self.side, self.restarts, sdp))
    }

    /// A description of the peer's end arrived. Returns whether it is to be used.
    pub(crate) fn accept_description(&mut self, sdp: &str, proof: Option<&str>) -> bool {
        let Some(key) = self.restart_key else { return self.descriptions.set_peers(sdp) };
        let Some(proof) = proof else { return false };
        let Some(number) = number_of_restart(proof) else { return false };
        // The answer is for the last offer, and a new offer has a new number.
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

/// Signatures that are being verified.
impl Link {
    /// The signatures of a message are being verified from now on.
    pub(crate) fn start_verification(&mut self, message: Message) {
        self.unverified = Some(Unverified::new(message));
    }

    /// The messages that wait for a verification, while one is going on.
    pub(crate) fn unverified_mut(&mut self) -> Option<&mut Unverified> {
        self.unverified.as_mut()
    }

    /// Whether the link is closed, and only a verification still goes on.
    pub(crate) fn is_down(&self) -> bool {
        self.unverified.as_ref().is_some_and(Unverified::is_link_down)
    }

    /// The verification is over. Returns the messages that waited for it, if there was one.
    pub(crate) fn end_verification(&mut self) -> Option<Unverified> {
        self.unverified.take()
    }
}

/// Restarts of ICE.
impl Link {
    /// When ICE should be restarted because the peer is silent; `None` if it is not silent, if ICE
    /// was restarted for this silence, or if that is the peer's task: only the side that made the
    /// offer does it, so that the two never do it at once.
    pub(crate) fn restart_due(&self) -> Option<Instant> {
        let silent_since = self.peer().filter(|_| self.is_offerer())?.liveness.silent_since();
        silent_since
            .filter(|_| self.restarted_for != silent_since)
            .map(|since| since + limits::ICE_RESTART_AFTER)
    }

    /// This side restarts ICE by an offer to the peer's own `address`, through `socket`: the host
    /// address that was dialled may be another player's by now, and the first socket closed.
    pub(crate) fn restart(&mut self, address: Address, socket: SocketId) {
        self.restarted_for = self.peer().and_then(|peer| peer.liveness.silent_since());
        self.restarts += 1;
        self.address = address;
        self.socket = socket;
        self.negotiation = Negotiation::new(false);
    }

    /// The peer restarts ICE by an offer that arrived on `socket`.
    pub(crate) fn answer_restart(&mut self, socket: SocketId) {
        self.socket = socket;
        self.negotiation = Negotiation::new(true);
    }
}

#[cfg(test)]
mod tests {
    use proof::hash::Purpose;
    use protocol::id::{GameId, PlayerId};

    use super::*;

    /// The two ends of an established link.
    fn ends() -> [Link; 2] {
        let player = PlayerId::from_random(1);
        let address = Address::Player { game: GameId::from_random(1), player };
        let now = Instant::from_micros(0);
        [Side::Offerer, Side::Answerer].map(|side| {
            let mut link = Link::new(side, address, SocketId(1), String::new(), now);
            link.restart_key = Some(Statement::new(Purpose::Handshake, &[]));
            link
        })
    }

    #[test]
    fn early_messages_are_kept_in_order_and_bounded() {
        let [mut link, _] = ends();
        let messages: Vec<Vec<u8>> =
            (0_u8..).take(limits::EARLY_MESSAGES + 1).map(|n| alloc::vec![n]).collect();
        let (last, first) = messages.split_last().unwrap();
        assert!(first.iter().all(|bytes| link.keep(bytes) == Some(true)));
        assert_eq!(link.keep(last), Some(false));
        assert!(matches!(link.progress, Progress::Negotiating(kept) if kept == first));
    }

    /// The signalling server passes them on, and can keep them.
    #[test]
    fn a_description_that_restarts_ice_is_used_once_and_only_if_the_peer_has_made_it() {
        let [mut offerer, mut answerer] = ends();
        let socket = SocketId(1);
        let mut restart = |sdp: &str| {
            offerer.restart(offerer.address(), socket);
            let proof = offerer.describe(sdp);
            assert!(!answerer.accept_description("another", proof.as_deref()));
            assert!(!answerer.accept_description(sdp, None));
            assert!(answerer.accept_description(sdp, proof.as_deref()));
            assert!(!answerer.accept_description(sdp, proof.as_deref()), "the same again");
            let answer = answerer.describe("answer");
            assert!(!offerer.accept_description(sdp, proof.as_deref()), "its own offer");
            assert!(offerer.accept_description("answer", answer.as_deref()));
            (proof, answer)
        };
        let (offer, answer) = restart("first");
        restart("second");
        assert!(!answerer.accept_description("first", offer.as_deref()));
        assert!(!offerer.accept_description("answer", answer.as_deref()));
    }
}
