//! One transport whose session, shell, server and peer the test plays. The package `transport` tests several together.

mod attempts;
mod logging;
mod paths;
mod sockets;

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::{self, Channel, Message};
use seesaw_protocol::relay::{self, Frame};
use seesaw_protocol::signalling::Description;
use seesaw_protocol::time::Instant;
use seesaw_protocol::transport::{Content, Header, Introduction, Note, Packet};

use super::cipher::{Cipher, KeyPair};
use super::{Incoming, Output, Transport, WebRtc, limits};
use crate::testing::{SECOND, address, config, player};
use crate::{Command, Input, LinkId, Opening, SocketId, count};

const LINK: LinkId = LinkId(1);
const SOCKET: SocketId = SocketId(1);

/// The transport of player 0, and what it has put out.
struct Page {
    transport: Transport,
    now: Instant,
    commands: Vec<Command>,
    inputs: Vec<Input>,
    /// The socket of each frame that was sent.
    frames: Vec<SocketId>,
    /// What the session was last told of the peer's path.
    is_relayed: bool,
}

impl Page {
    /// A page whose socket the server has not registered yet.
    fn new(webrtc: WebRtc) -> Self {
        let mut page = Self {
            transport: Transport::new(&config(0, Opening::Join), webrtc),
            now: Instant::default(),
            commands: Vec::new(),
            inputs: Vec::new(),
            frames: Vec::new(),
            is_relayed: false,
        };
        page.command(Command::OpenSocket {
            socket: SOCKET,
            address: address(0),
            token: "token".into(),
        });
        page
    }

    /// A page that has offered a link through a server with a relay.
    fn offering(webrtc: WebRtc) -> Self {
        let mut page = Self::new(webrtc);
        page.register(SOCKET);
        page.command(Command::MakeOffer { link: LINK });
        page.describe();
        page
    }

    /// A page whose link is on the relay, and its peer.
    fn linked() -> (Self, Peer) {
        let mut page = Self::offering(WebRtc::Available);
        let peer = Peer::answer(&mut page);
        (page, peer)
    }

    fn register(&mut self, socket: SocketId) {
        self.input(Input::Signalled { socket, envelope: relay::announcement() });
    }

    /// WebRTC describes the link's peer connection, if there is one.
    fn describe(&mut self) {
        if let Some(link) = self.transport.connection(LINK) {
            let description = Description { kind: "offer".into(), sdp: "v=0\r\n".into() };
            self.input(Input::Described { link, description });
        }
    }

    fn connection(&self) -> LinkId {
        self.transport.connection(LINK).expect("an attempt has begun")
    }

    fn ping(&mut self) {
        let bytes = peer::encode(&Message::Ping { nonce: 0, round_trip_ms: None }).unwrap().into();
        self.command(Command::Send { link: LINK, channel: Channel::Live, bytes });
    }

    fn command(&mut self, command: Command) {
        self.transport.carry_out(self.now, command);
        self.collect();
    }

    fn input(&mut self, incoming: impl Into<Incoming>) {
        self.transport.handle_input(self.now, incoming.into());
        self.collect();
    }

    fn frame(&mut self, socket: SocketId, frame: &Frame<'_>) {
        self.input(Incoming::Frame { socket, bytes: frame.encode() });
    }

    /// Lets time pass, with the ticks that the transport asks for.
    fn pass(&mut self, span: Duration) {
        let end = self.now + span;
        while let Some(at) = self.transport.next_wake().filter(|&at| at <= end) {
            assert!(at > self.now, "the transport asks to be woken now or in the past");
            self.now = at;
            self.input(Input::Tick);
        }
        self.now = end;
    }

    fn clear(&mut self) {
        self.commands.clear();
        self.inputs.clear();
        self.frames.clear();
    }

    fn collect(&mut self) {
        while let Some(output) = self.transport.poll_output() {
            match output {
                Output::Command(command) => self.commands.push(command),
                Output::Input(Input::PathChanged { is_relayed, .. }) => {
                    self.is_relayed = is_relayed;
                }
                Output::Input(input) => self.inputs.push(input),
                Output::Frame { socket, .. } => self.frames.push(socket),
            }
        }
    }
}

/// Player 1, which talks through the relay.
struct Peer {
    cipher: Cipher,
    sent: u64,
    /// Whether it hears nothing on the direct path.
    needs_relay: bool,
}

impl Peer {
    /// Answers the page's offer.
    fn answer(page: &mut Page) -> Self {
        let [pages, own] =
            [config(0, Opening::Join).secret, Secret([1; 32])].map(|it| KeyPair::new(&it, LINK));
        let sdp = Introduction { player: player(1), key: own.public() }.append_to("");
        let answer = Description { kind: "answer".into(), sdp };
        page.command(Command::TakeAnswer { link: LINK, answer });
        assert!(page.inputs.contains(&Input::LinkUp { link: LINK }));
        page.clear();
        Self {
            cipher: own.agree(Side::Answerer, pages.public()).unwrap(),
            sent: 0,
            needs_relay: false,
        }
    }

    fn send(&mut self, page: &mut Page, content: Content, body: &[u8]) {
        self.sent += 1;
        let sent = self.sent;
        let needs_relay = self.needs_relay;
        let header = Header { content, sent, received: 0, needs_relay, wants_resend: false };
        let record = &self.cipher.seal(&Packet { header, body }.encode()).unwrap();
        page.frame(SOCKET, &Frame::Record { channel: Channel::Control, peer: player(1), record });
    }

    fn note(&mut self, page: &mut Page, note: &Note) {
        self.send(page, Content::Note, &note.encode());
    }
}
