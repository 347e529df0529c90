//! Chooses the path of each message on a link whose ends can both use the relay.
//!
//! | direct path | messages take |
//! | --- | --- |
//! | not open | the relay |
//! | open and heard | the direct path |
//! | open, and doubted by either end | both |

use core::time::Duration;

use crate::input::{Input, LinkId, SocketId};
use crate::output::Command;
use protocol::id::PlayerId;
use protocol::peer::{self, Channel, Message};
use protocol::relay::Frame;
use protocol::signalling::Candidate;
use protocol::time::Instant;
use protocol::transport::{Content, Header, Note, Packet, Record, Route};

use super::cipher::Cipher;
use super::direct::{self, Direct};
use super::duplicates::{Duplicates, Path};
use super::hearing::Hearing;
use super::limits;
use super::shell::Shell;
use super::stream::Stream;

/// The maximum length of a ping. Longer messages need not be decoded to look for one.
const PING_BYTES: usize = 12;

/// What a link needs to act.
pub(super) struct Context<'a> {
    pub(super) now: Instant,
    /// The socket to the relay, while it is open.
    pub(super) relay: Option<SocketId>,
    pub(super) shell: &'a mut Shell,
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
    hearing: Hearing,
    duplicates: Duplicates,
    /// Whether messages take the relay.
    is_relaying: bool,
    /// Whether the session was last told that the peer is heard through the relay.
    is_heard_relayed: bool,
    resends: Resends,
    congestion: Congestion,
    is_over: bool,
}

/// Rate limits for retransmissions through the relay, and for requests for them.
#[derive(Debug, Default)]
struct Resends {
    /// Whether the unacknowledged items are to be sent again.
    is_wanted: bool,
    /// The earliest time of the next retransmission.
    send_from: Instant,
    /// The earliest time at which a gap leads to another request.
    ask_from: Instant,
}

/// Whether the direct path is congested, and whether the session was told so and therefore holds back its deltas.
#[derive(Debug, Default)]
struct Congestion {
    of_direct: bool,
    reported: bool,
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
            hearing: Hearing::default(),
            duplicates: Duplicates::default(),
            is_relaying: true,
            is_heard_relayed: false,
            resends: Resends::default(),
            congestion: Congestion::default(),
            is_over: false,
        }
    }

    /// Sends a message of the session on the paths in use. Only a control message is retransmitted if it is lost.
    pub(super) fn send(&mut self, channel: Channel, bytes: peer::Bytes, cx: &mut Context<'_>) {
        self.choose_paths(cx);
        if channel == Channel::Control {
            self.send_item(Content::Control, &bytes, cx);
            return;
        }

        // The peer answers each ping, so the session's pings show whether a path works.
        let is_ping =
            bytes.len() <= PING_BYTES && matches!(peer::decode(&bytes), Ok(Message::Ping { .. }));
        if is_ping {
            self.hearing.record_ping(cx.now, self.direct.is_open());
        }
        if self.is_relaying {
            self.relay(&Packet { header: self.header(Content::Live), body: &bytes }, cx);
        }
        if let Some(link) = self.direct.open_connection() {
            // On the direct path, a live message has no packet header.
            cx.shell.command(Command::Send { link, channel, bytes });
        }
    }

    /// Handles a candidate that came through the signalling server. Only the first attempt sends them that way.
    pub(super) fn take_candidate(&mut self, candidate: Candidate, shell: &mut Shell) {
        self.direct.take_candidate(direct::FIRST, candidate, shell);
    }

    /// Tells the peer, and closes the direct path.
    pub(super) fn close(&mut self, cx: &mut Context<'_>) {
        if !self.is_over {
            self.send_item(Content::Note, &Note::Close.encode(), cx);
        }
        self.direct.close(cx.shell);
    }
}

/// What arrives.
impl Link {
    /// Handles the shell's input about the present peer connection.
    pub(super) fn handle_connection(&mut self, input: Input, cx: &mut Context<'_>) {
        match input {
            Input::Described { description, .. } => {
                self.direct.note_description(description.sdp, cx.shell);
            }
            Input::Gathered { candidate, .. } => self.direct.pass_candidate(candidate, cx.shell),
            Input::LinkUp { link } => {
                self.direct.open();
                // The peer accepts items only in order, so the new path must first repeat those that it may lack.
                for item in self.stream.unacknowledged() {
                    let header = Header { sent: item.number, ..self.header(item.content) };
                    send_directly(link, &Packet { header, body: &item.body }, cx.shell);
                }
            }
            Input::LinkDown { .. } => {
                if self.direct.is_open() && cx.relay.is_none() {
                    // The link has lost its only path.
                    self.is_over = true;
                }
                self.direct.give_up(cx.now, cx.shell);
            }
            Input::Received { channel, bytes, .. } => {
                self.hearing.hear_directly();
                self.report_path(false, cx.shell);
                if channel == Channel::Control {
                    self.receive(&bytes, cx);
                } else if !self.duplicates.is_duplicate(Path::Direct, &bytes) {
                    cx.shell.report(Input::Received { link: self.id, channel, bytes });
                }
            }
            Input::Congested { .. } => self.congestion.of_direct = true,
            Input::Drained { .. } => self.congestion.of_direct = false,
            _ => {}
        }
    }

    /// Handles a record from the relay. A forged, repeated or outdated record is ignored.
    pub(super) fn handle_record(&mut self, record: &Record<'_>, cx: &mut Context<'_>) {
        let Some(packet) = self.cipher.open(record) else { return };
        let Some(header) = self.receive(&packet, cx) else { return };

        self.hearing.hear_relayed(cx.now, header.needs_relay);
        // While the direct path works, a relayed packet does not count as a change of path.
        if !self.direct.is_open() || self.hearing.doubts() {
            self.report_path(true, cx.shell);
        }

        if header.wants_resend {
            self.resends.is_wanted = true;
        }
        // The relay preserves order, so any earlier item that is still missing has been lost.
        if header.sent > self.stream.received() && self.resends.ask_from <= cx.now {
            self.ask_for_resend(cx);
        }
    }

    /// Handles the replacement of this player's socket to the relay. Anything in flight on the old socket is lost.
    pub(super) fn handle_new_socket(&mut self, cx: &mut Context<'_>) {
        self.direct.change_network(cx.now);
        if self.is_relaying {
            self.resends.is_wanted = true;
            self.ask_for_resend(cx);
        }
    }

    /// Tells the session on which path the peer is heard, if that has changed.
    fn report_path(&mut self, is_relayed: bool, shell: &mut Shell) {
        if self.is_heard_relayed != is_relayed {
            self.is_heard_relayed = is_relayed;
            shell.report_path(self.id, is_relayed);
        }
    }

    /// Handles a packet from either path, and returns its header. A malformed packet ends the link.
    fn receive(&mut self, bytes: &[u8], cx: &mut Context<'_>) -> Option<Header> {
        let Some(Packet { header, body }) = Packet::decode(bytes) else {
            self.is_over = true;
            return None;
        };
        self.stream.acknowledge(header.received);

        let link = self.id;
        let received = |channel| Input::Received { link, channel, bytes: body.to_vec() };
        match header.content {
            Content::Nothing => {}
            Content::Live => {
                // Live messages are wrapped in packets only on the relay.
                let is_duplicate = self.duplicates.is_duplicate(Path::Relay, body);
                if !is_duplicate {
                    cx.shell.report(received(Channel::Live));
                }
            }
            Content::Control => {
                let is_next = self.stream.accept(header.sent, body);
                if is_next {
                    cx.shell.report(received(Channel::Control));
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

    /// Handles a note. Unknown notes, which a later version may send, are ignored.
    fn receive_note(&mut self, body: &[u8], cx: &mut Context<'_>) {
        match Note::decode(body) {
            Some(Note::Close) => self.is_over = true,
            Some(Note::Description { attempt, sdp }) => {
                self.direct.take_description(cx.now, attempt, sdp, cx.shell);
            }
            Some(Note::Candidate { attempt, candidate }) => {
                self.direct.take_candidate(attempt, candidate, cx.shell);
            }
            Some(Note::GivenUp { attempt }) => self.direct.end(cx.now, attempt, cx.shell),
            Some(Note::Retry) => self.direct.retry_soon(cx.now),
            None => {}
        }
    }
}

/// What is due.
impl Link {
    /// Applies the timeouts, sends pending notes and acknowledgements, and reports changes of congestion. To be called
    /// after anything happened to the link, and at [`Self::next_wake`].
    pub(super) fn advance(&mut self, cx: &mut Context<'_>) {
        if self.is_over {
            return;
        }

        let is_direct_dead = self.hearing.advance(cx.now);
        if is_direct_dead {
            self.direct.give_up(cx.now, cx.shell);
        }
        self.direct.advance(cx.now, cx.shell);
        self.choose_paths(cx);

        for note in self.direct.take_notes() {
            self.send_item(Content::Note, &note.encode(), cx);
        }
        if self.stream.owes_acknowledgement() {
            self.send_packet(Content::Nothing, &[], cx);
        }

        // The session need not hold back while the relay carries its messages too.
        let is_congested = self.congestion.of_direct && !self.is_relaying;
        if self.congestion.reported != is_congested {
            self.congestion.reported = is_congested;
            let link = self.id;
            let input =
                if is_congested { Input::Congested { link } } else { Input::Drained { link } };
            cx.shell.report(input);
        }
    }

    /// Whether an answer is overdue on all paths, so that the socket may be dead.
    pub(super) fn take_silence(&mut self, now: Instant) -> bool {
        self.hearing.take_silence(now)
    }

    pub(super) fn next_wake(&self) -> Option<Instant> {
        let resend = self.resends.is_wanted.then_some(self.resends.send_from);
        [self.hearing.next_wake(), self.direct.next_wake(), resend].into_iter().flatten().min()
    }

    /// Decides whether messages take the relay. On a switch to the relay, unacknowledged items are resent first.
    fn choose_paths(&mut self, cx: &mut Context<'_>) {
        if !self.direct.is_open() {
            // The next direct path must not inherit the doubt or the congestion of a closed one.
            self.hearing.forget_direct();
            self.congestion.of_direct = false;
        }

        let is_relaying = !self.direct.is_open() || self.hearing.wants_both_paths(cx.now);
        if is_relaying && !self.is_relaying {
            self.resends.is_wanted = true;
        }
        self.is_relaying = is_relaying;

        if self.resends.is_wanted && self.resends.send_from <= cx.now {
            self.resend(cx);
        }
    }

    /// Sends all unacknowledged items through the relay. The larger they are, the longer the next resend must wait.
    fn resend(&mut self, cx: &mut Context<'_>) {
        let bytes = self.stream.unacknowledged_bytes() as u64;
        let transfer_time = Duration::from_millis(bytes * 1_000 / limits::RESEND_BYTES_PER_SECOND);
        self.resends.is_wanted = false;
        self.resends.send_from = cx.now + limits::RESEND_INTERVAL + transfer_time;

        let bare = self.header(Content::Nothing);
        if bytes == 0 {
            // Even with nothing to resend, the header tells the peer whether this end needs the relay.
            self.relay(&Packet { header: bare, body: &[] }, cx);
        }
        for item in self.stream.unacknowledged() {
            let header = Header { content: item.content, sent: item.number, ..bare };
            relay(self.peer, &mut self.cipher, &Packet { header, body: &item.body }, cx);
        }
    }

    fn ask_for_resend(&mut self, cx: &mut Context<'_>) {
        self.resends.ask_from = cx.now + limits::RESEND_INTERVAL;
        let header = Header { wants_resend: true, ..self.header(Content::Nothing) };
        self.relay(&Packet { header, body: &[] }, cx);
    }
}

/// Packets.
impl Link {
    /// Sends a control message or a note, and holds it until it is acknowledged. Too large a backlog ends the link.
    fn send_item(&mut self, content: Content, body: &[u8], cx: &mut Context<'_>) {
        self.stream.push(content, body);
        if self.stream.unacknowledged_bytes() > limits::UNACKNOWLEDGED_BYTES {
            self.is_over = true;
        }
        self.send_packet(content, body, cx);
    }

    /// Sends a packet on the paths that are in use.
    fn send_packet(&mut self, content: Content, body: &[u8], cx: &mut Context<'_>) {
        let packet = Packet { header: self.header(content), body };
        // Every header acknowledges the items received so far.
        self.stream.record_acknowledgement();
        if self.is_relaying {
            self.relay(&packet, cx);
        }
        if let Some(connection) = self.direct.open_connection() {
            send_directly(connection, &packet, cx.shell);
        }
    }

    fn relay(&mut self, packet: &Packet<'_>, cx: &mut Context<'_>) {
        relay(self.peer, &mut self.cipher, packet, cx);
    }

    fn header(&self, content: Content) -> Header {
        Header {
            content,
            sent: self.stream.sent(),
            received: self.stream.received(),
            needs_relay: self.hearing.doubts(),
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

    /// Whether the link has had time for a direct path, and has none.
    pub(super) fn is_relayed(&self, now: Instant) -> bool {
        !self.direct.is_open() && now >= self.opened_at + limits::SETTLING
    }
}

/// Sends a packet through the relay. Without a socket the packet is dropped, like one that is lost in transit.
fn relay(peer: PlayerId, cipher: &mut Cipher, packet: &Packet<'_>, cx: &mut Context<'_>) {
    let Some(socket) = cx.relay else { return };
    let Some(record) = cipher.seal(&packet.encode()) else { return };
    let is_live = packet.header.content == Content::Live;
    let channel = if is_live { Channel::Live } else { Channel::Control };
    cx.shell.frame(socket, channel, Frame::Record { channel, peer, record: &record }.encode());
}

fn send_directly(link: LinkId, packet: &Packet<'_>, shell: &mut Shell) {
    shell.command(Command::Send { link, channel: Channel::Control, bytes: packet.encode().into() });
}
