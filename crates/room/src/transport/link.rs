//! Chooses the path of each message on a link whose ends can both use the relay.
//!
//! | direct path | messages take |
//! | --- | --- |
//! | not open | the relay |
//! | open and heard | the direct path |
//! | open, and doubted by either end | both |
//!
//! There is one exception. If a guest doubts a path on which its host still hears it, and that host is
//! [behind](crate::Room::is_behind), the host's messages are probably just late. A second copy of each would make that
//! worse, so only pongs take both paths. A guest that goes on hearing nothing else closes its direct path.

use core::time::Duration;

use crate::input::{Input, LinkId, SocketId};
use crate::output::Command;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::{self, Channel, Message};
use seesaw_protocol::relay::Frame;
use seesaw_protocol::signalling::Candidate;
use seesaw_protocol::time::Instant;
use seesaw_protocol::transport::{Content, Header, Note, Packet, Record, Route};

use super::cipher::Cipher;
use super::direct::{self, AttemptEnd, Direct};
use super::duplicates::{Duplicates, Path};
use super::limits;
use super::outbox::Outbox;
use super::path_health::PathHealth;
use super::stream::Stream;

/// The maximum length of a ping or a pong. Longer messages need not be decoded to look for one.
const MAX_PING_BYTES: usize = 16;

/// What a link needs to act.
pub(super) struct Context<'a> {
    pub(super) now: Instant,
    /// The socket to the relay, while it is open.
    pub(super) relay_socket: Option<SocketId>,
    pub(super) outbox: &'a mut Outbox,
}

/// One end of a link.
#[derive(Debug)]
pub(super) struct Link {
    id: LinkId,
    peer: PlayerId,
    opened_at: Instant,
    cipher: Cipher,
    stream: Stream,
    direct: Direct,
    health: PathHealth,
    duplicates: Duplicates,
    /// Whether messages take the relay.
    is_relaying: bool,
    /// Whether the session was last told that the peer is heard through the relay.
    is_reported_as_relayed: bool,
    /// Whether a packet has arrived through the relay.
    has_used_relay: bool,
    /// Whether a direct path has opened, and nothing has arrived on it yet.
    is_direct_path_new: bool,
    resends: Resends,
    congestion: Congestion,
    is_over: bool,
}

/// Rate limits for retransmissions through the relay, and for requests for them.
#[derive(Debug, Default)]
struct Resends {
    /// Whether the unacknowledged items are to be sent again.
    is_pending: bool,
    /// The earliest time of the next retransmission.
    next_send_at: Instant,
    /// The earliest time at which a gap leads to another request.
    next_request_at: Instant,
}

/// Whether the direct path is congested, and whether the session was told so and therefore holds back its deltas.
#[derive(Debug, Default)]
struct Congestion {
    is_direct_congested: bool,
    is_reported: bool,
}

/// Commands of the session.
impl Link {
    pub(super) fn new(
        now: Instant,
        id: LinkId,
        peer: PlayerId,
        cipher: Cipher,
        direct: Direct,
    ) -> Self {
        Self {
            id,
            peer,
            opened_at: now,
            cipher,
            stream: Stream::default(),
            direct,
            health: PathHealth::default(),
            duplicates: Duplicates::default(),
            is_relaying: true,
            is_reported_as_relayed: false,
            has_used_relay: false,
            is_direct_path_new: false,
            resends: Resends::default(),
            congestion: Congestion::default(),
            is_over: false,
        }
    }

    /// Sends a message of the session on the direct path, the relay or both. A control message is buffered for
    /// retransmission, while a live message may be lost.
    pub(super) fn send(&mut self, channel: Channel, bytes: peer::Bytes, cx: &mut Context<'_>) {
        self.choose_paths(cx);
        if channel == Channel::Control {
            self.send_reliably(Content::Control, &bytes, cx);
            return;
        }

        let is_short = bytes.len() <= MAX_PING_BYTES;
        let short_message = if is_short { peer::decode(&bytes).ok() } else { None };
        // The peer answers each ping, so the session's pings show whether a path works.
        if matches!(short_message, Some(Message::Ping { .. })) {
            self.health.record_ping(cx.now, self.direct.is_open());
        }
        let is_pong = matches!(short_message, Some(Message::Pong { .. }));
        if self.is_relaying || (is_pong && self.health.is_peer_waiting(cx.now)) {
            self.send_relayed(&Packet { header: self.header(Content::Live), body: &bytes }, cx);
        }
        if let Some(link) = self.direct.open_connection() {
            // On the direct path, a live message has no packet header.
            cx.outbox.command(Command::Send { link, channel, bytes });
        }
    }

    /// Handles a candidate that came through the signalling server. Only the first attempt sends them that way.
    pub(super) fn receive_candidate(&mut self, candidate: Candidate, outbox: &mut Outbox) {
        self.direct.receive_candidate(direct::FIRST_ATTEMPT, candidate, outbox);
    }

    /// Closes the direct path. Also tells the peer that the link is closing, unless the link is over already.
    pub(super) fn close(&mut self, cx: &mut Context<'_>) {
        if !self.is_over {
            self.send_reliably(Content::Note, &Note::Close.encode(), cx);
        }
        self.direct.close(cx.outbox);
    }
}

/// Receiving.
impl Link {
    /// Handles the shell's input about the present peer connection.
    pub(super) fn handle_connection_input(&mut self, input: Input, cx: &mut Context<'_>) {
        match input {
            Input::Described { description, .. } => {
                self.direct.send_description_in_band(description.sdp, cx.outbox);
            }
            Input::Gathered { candidate, .. } => self.direct.send_candidate(candidate, cx.outbox),
            Input::LinkUp { link } => {
                self.direct.mark_open();
                self.is_direct_path_new = true;
                // Control messages may still be in flight on the relay, and the peer drops any that arrive out of
                // order. Repeat the unacknowledged ones on the direct path, so that later ones can't overtake them.
                for item in self.stream.unacknowledged() {
                    let header = Header { sent: item.number, ..self.header(item.content) };
                    send_directly(link, &Packet { header, body: &item.body }, cx.outbox);
                }
            }
            Input::LinkDown { .. } => {
                if self.direct.is_open() && cx.relay_socket.is_none() {
                    self.end("its WebRTC path closed while the relay is out of reach", cx);
                }
                self.direct.give_up(cx.now, AttemptEnd::Failed, cx.outbox);
            }
            Input::Received { channel, bytes, .. } => {
                self.health.record_direct_arrival(cx.now);
                self.report_path(false, cx.outbox);
                self.log_new_direct_path(cx);
                if channel == Channel::Control {
                    self.receive_packet(&bytes, cx);
                } else if !self.duplicates.check_duplicate(Path::Direct, &bytes) {
                    cx.outbox.notify_session(Input::Received { link: self.id, channel, bytes });
                }
            }
            Input::Congested { .. } => self.congestion.is_direct_congested = true,
            Input::Drained { .. } => self.congestion.is_direct_congested = false,
            _ => {}
        }
    }

    /// Decrypts and handles a packet from the relay, and asks for a retransmission if its header reveals a loss. A
    /// forged, repeated or outdated record is ignored.
    pub(super) fn handle_record(&mut self, record: &Record<'_>, cx: &mut Context<'_>) {
        let Some(packet) = self.cipher.open(record) else { return };
        let Some(header) = self.receive_packet(&packet, cx) else { return };

        self.health.record_relayed_arrival(cx.now, header.needs_relay);
        // While the direct path works, a relayed packet does not count as a change of path.
        if !self.direct.is_open() || self.health.is_direct_unresponsive() {
            self.report_path(true, cx.outbox);
        } else if !self.has_used_relay {
            // The direct path has overtaken the first packet. The session must still learn that the relay works.
            self.report_path(true, cx.outbox);
            self.report_path(false, cx.outbox);
        }
        self.has_used_relay = true;

        if header.wants_resend {
            self.resends.is_pending = true;
        }
        // The header says how many reliable messages the peer has sent. The relay preserves order, so any of them that
        // have not arrived by now are lost.
        if header.sent > self.stream.received() && self.resends.next_request_at <= cx.now {
            self.ask_for_resend(cx);
        }
    }

    /// Recovers after this player's socket to the relay was replaced, which suggests a change of network. Frames in
    /// flight on the old socket are lost, so both ends must retransmit if the relay is in use.
    pub(super) fn handle_new_socket(&mut self, cx: &mut Context<'_>) {
        self.direct.handle_network_change(cx.now);
        if self.is_relaying {
            self.resends.is_pending = true;
            self.ask_for_resend(cx);
        }
    }

    /// Marks the link as over, which makes the transport close it and tell the session.
    fn end(&mut self, cause: &str, cx: &mut Context<'_>) {
        if !self.is_over {
            cx.outbox.path_log.info(cx.now, format_args!("link {} is down: {cause}", self.id.0));
        }
        self.is_over = true;
    }

    /// Tells the session on which path the peer is heard, if that has changed.
    fn report_path(&mut self, is_relayed: bool, outbox: &mut Outbox) {
        if self.is_reported_as_relayed != is_relayed {
            self.is_reported_as_relayed = is_relayed;
            outbox.report_path(self.id, is_relayed);
        }
    }

    /// Logs a direct path at its first message. The session counts the link as relayed until then, and may log that too.
    fn log_new_direct_path(&mut self, cx: &mut Context<'_>) {
        if self.is_direct_path_new {
            self.is_direct_path_new = false;
            cx.outbox.path_log.info(cx.now, format_args!("link {} now uses WebRTC", self.id.0));
        }
    }

    /// Handles a packet from the direct path or the relay, and returns its header. If the packet is malformed, ends the
    /// link and returns `None`.
    fn receive_packet(&mut self, bytes: &[u8], cx: &mut Context<'_>) -> Option<Header> {
        let Some(Packet { header, body }) = Packet::decode(bytes) else {
            self.end("the other page sent a malformed packet", cx);
            return None;
        };
        self.stream.acknowledge(header.received);

        let link = self.id;
        let received = |channel| Input::Received { link, channel, bytes: body.to_vec() };
        match header.content {
            Content::Nothing => {}
            Content::Live => {
                // This packet came through the relay, because the direct path sends live messages without a header.
                let is_duplicate = self.duplicates.check_duplicate(Path::Relay, body);
                if !is_duplicate {
                    cx.outbox.notify_session(received(Channel::Live));
                }
            }
            Content::Control => {
                let is_next = self.stream.accept(header.sent, body);
                if is_next {
                    cx.outbox.notify_session(received(Channel::Control));
                }
            }
            Content::Note => {
                let is_next = self.stream.accept(header.sent, body);
                if is_next {
                    self.receive_note(body, cx);
                }
            }
        }
        Some(header)
    }

    /// Handles a message from the peer's transport. Unknown kinds, which a later version may send, are ignored.
    fn receive_note(&mut self, body: &[u8], cx: &mut Context<'_>) {
        match Note::decode(body) {
            Some(Note::Close) => self.end("the other page closed it", cx),
            Some(Note::Description { attempt, sdp }) => {
                self.direct.receive_description(cx.now, attempt, sdp, cx.outbox);
            }
            Some(Note::Candidate { attempt, candidate }) => {
                self.direct.receive_candidate(attempt, candidate, cx.outbox);
            }
            Some(Note::GivenUp { attempt }) => {
                self.direct.end_attempt(cx.now, attempt, AttemptEnd::PeerGaveUp, cx.outbox);
            }
            Some(Note::Retry) => self.direct.retry_soon(cx.now),
            None => {}
        }
    }
}

/// Timeouts and retransmission.
impl Link {
    /// Applies the timeouts, sends pending signalling messages and acknowledgements, and reports changes of congestion.
    /// Call this after every command or input for the link, and at [`Self::next_wake`].
    pub(super) fn advance(&mut self, cx: &mut Context<'_>) {
        if self.is_over {
            return;
        }

        let is_direct_dead = self.health.advance(cx.now);
        if is_direct_dead {
            self.direct.give_up(cx.now, AttemptEnd::Unresponsive, cx.outbox);
        }
        self.direct.advance(cx.now, cx.outbox);
        self.choose_paths(cx);

        for note in self.direct.take_outgoing_notes() {
            self.send_reliably(Content::Note, &note.encode(), cx);
        }
        if self.stream.owes_acknowledgement() {
            self.send_packet(Content::Nothing, &[], cx);
        }

        // A session holds messages back from a congested link. That is needless while the relay carries them too.
        let is_congested = self.congestion.is_direct_congested && !self.is_relaying;
        if self.congestion.is_reported != is_congested {
            self.congestion.is_reported = is_congested;
            let link = self.id;
            let input =
                if is_congested { Input::Congested { link } } else { Input::Drained { link } };
            cx.outbox.notify_session(input);
        }
    }

    /// Returns `true`, once, when a ping has gone unanswered on all paths. This page's socket may then be dead.
    pub(super) fn poll_ping_timeout(&mut self, now: Instant) -> bool {
        self.health.poll_ping_timeout(now)
    }

    pub(super) fn next_wake(&self) -> Option<Instant> {
        let resend = self.resends.is_pending.then_some(self.resends.next_send_at);
        [self.health.next_wake(), self.direct.next_wake(), resend].into_iter().flatten().min()
    }

    /// Decides whether messages take the relay, and retransmits through it if that is due. A switch to the relay calls
    /// for a retransmission, because the direct path may have lost the latest control messages.
    fn choose_paths(&mut self, cx: &mut Context<'_>) {
        if !self.direct.is_open() {
            // A later direct path must not inherit the overdue pings or the congestion of the closed one.
            self.health.reset_direct();
            self.congestion.is_direct_congested = false;
        }

        let is_only_late = cx.outbox.is_behind && self.health.is_peer_waiting(cx.now);
        let takes_both_paths = self.health.wants_both_paths(cx.now) && !is_only_late;
        let is_relaying = !self.direct.is_open() || takes_both_paths;
        if is_relaying && !self.is_relaying {
            self.resends.is_pending = true;
        }
        self.is_relaying = is_relaying;

        if self.resends.is_pending && self.resends.next_send_at <= cx.now {
            self.resend(cx);
        }
    }

    /// Retransmits all unacknowledged messages through the relay. As a rate limit, the wait before the next
    /// retransmission grows with their size.
    fn resend(&mut self, cx: &mut Context<'_>) {
        let bytes = self.stream.unacknowledged_bytes() as u64;
        let transfer_time = Duration::from_millis(bytes * 1_000 / limits::RESEND_BYTES_PER_SECOND);
        self.resends.is_pending = false;
        self.resends.next_send_at = cx.now + limits::RESEND_INTERVAL + transfer_time;

        let base_header = self.header(Content::Nothing);
        if bytes == 0 {
            // Even with nothing to resend, the header tells the peer whether this end needs the relay.
            self.send_relayed(&Packet { header: base_header, body: &[] }, cx);
        }
        for item in self.stream.unacknowledged() {
            let header = Header { content: item.content, sent: item.number, ..base_header };
            send_relayed(self.peer, &mut self.cipher, &Packet { header, body: &item.body }, cx);
        }
    }

    fn ask_for_resend(&mut self, cx: &mut Context<'_>) {
        self.resends.next_request_at = cx.now + limits::RESEND_INTERVAL;
        let header = Header { wants_resend: true, ..self.header(Content::Nothing) };
        self.send_relayed(&Packet { header, body: &[] }, cx);
    }
}

/// Packets.
impl Link {
    /// Sends a message that must arrive in order, and buffers it until the peer acknowledges it. Ends the link if the
    /// buffer exceeds its limit.
    fn send_reliably(&mut self, content: Content, body: &[u8], cx: &mut Context<'_>) {
        self.stream.push(content, body);
        if self.stream.unacknowledged_bytes() > limits::UNACKNOWLEDGED_BYTES {
            self.end("too many of its messages are not acknowledged", cx);
        }
        self.send_packet(content, body, cx);
    }

    /// Sends a packet on the paths that are in use.
    fn send_packet(&mut self, content: Content, body: &[u8], cx: &mut Context<'_>) {
        let packet = Packet { header: self.header(content), body };
        // Every header acknowledges the items received so far.
        self.stream.record_acknowledgement();
        if self.is_relaying {
            self.send_relayed(&packet, cx);
        }
        if let Some(connection) = self.direct.open_connection() {
            send_directly(connection, &packet, cx.outbox);
        }
    }

    fn send_relayed(&mut self, packet: &Packet<'_>, cx: &mut Context<'_>) {
        send_relayed(self.peer, &mut self.cipher, packet, cx);
    }

    fn header(&self, content: Content) -> Header {
        Header {
            content,
            sent: self.stream.sent(),
            received: self.stream.received(),
            needs_relay: self.health.is_direct_unresponsive(),
            wants_resend: false,
        }
    }
}

/// Accessors.
impl Link {
    pub(super) const fn peer(&self) -> PlayerId {
        self.peer
    }

    pub(super) const fn route(&self) -> Route {
        self.cipher.route()
    }

    pub(super) fn connection(&self) -> Option<LinkId> {
        self.direct.connection()
    }

    /// Whether the peer has closed the link, has broken its rules, or can't be reached on any path.
    pub(super) const fn is_over(&self) -> bool {
        self.is_over
    }

    /// Whether the link has no direct path although it is old enough to have opened one.
    pub(super) fn is_relayed(&self, now: Instant) -> bool {
        !self.direct.is_open() && now >= self.opened_at + limits::SETTLING
    }
}

/// Sends a packet through the relay. Without a socket the packet is dropped, like one that is lost in transit.
fn send_relayed(peer: PlayerId, cipher: &mut Cipher, packet: &Packet<'_>, cx: &mut Context<'_>) {
    let Some(socket) = cx.relay_socket else { return };
    let Some(record) = cipher.seal(&packet.encode()) else { return };
    let is_live = packet.header.content == Content::Live;
    let channel = if is_live { Channel::Live } else { Channel::Control };
    cx.outbox.send_frame(
        socket,
        channel,
        Frame::Record { channel, peer, record: &record }.encode(),
    );
}

fn send_directly(link: LinkId, packet: &Packet<'_>, outbox: &mut Outbox) {
    outbox.command(Command::Send {
        link,
        channel: Channel::Control,
        bytes: packet.encode().into(),
    });
}
