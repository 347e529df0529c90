//! A session, and the shell, the signalling server and the peers around it.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::ideal;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::Address;
use seesaw_protocol::invitation::InviteCodes;
use seesaw_protocol::peer::{self, Channel, Hello, Message, Present};
use seesaw_protocol::relay;
use seesaw_protocol::signalling::{Envelope, Kind};
use seesaw_protocol::term::Claim;
use seesaw_protocol::time::Instant;

use super::{ROOM, SECOND, config, founding, hello, player, term};
use crate::config::{Config, Opening};
use crate::connections::Link;
use crate::election::{self, Via};
use crate::engine::{Driven, Task};
use crate::input::{Input, LinkId, SocketId};
use crate::output::{Command, RefusalReason};
use crate::room::{Application, Room};
use crate::status::Ending;

/// A session as a [`Script`] drives it.
pub trait Subject: Driven {
    /// The messages on its links.
    type Message: From<Message>;
    /// The deltas of its state.
    type Delta;

    /// Starts the session, with the id [`application`](super::application).
    fn start(config: Config, now: Instant) -> Self;

    /// The reason in an [`Event::Refused`](crate::Event::Refused).
    fn refusal(event: &Self::Event) -> Option<RefusalReason>;

    /// The session's room.
    fn room(&self) -> &Room;

    /// The session's application and its room.
    fn parts(&mut self) -> (&mut dyn Application, &mut Room);

    /// The room's message that carries `message`, and its channel.
    fn wrap(message: Self::Message) -> (Channel, Message);

    /// The message that a message of the room carries.
    fn unwrap(message: Message) -> Self::Message;

    /// Merges a delta as if this player had written it.
    fn merge(&mut self, delta: &Self::Delta);

    /// A host's report that these players are connected.
    fn presence(players: Vec<Present>) -> Self::Message {
        Message::Presence(players).into()
    }

    /// The first delta that a guest gets, with these entries of the room.
    fn first_delta(delta: RoomDelta) -> Self::Message {
        Message::from(delta).into()
    }
}

/// A session whose peers say what the test lets them say. By themselves they only answer pings. The shell finds
/// every signature valid, and the server registers only the player's own address.
pub struct Script<S: Subject> {
    /// The session.
    pub session: S,
    /// The present time.
    pub now: Instant,
    /// The commands since [`Self::clear`].
    pub commands: Vec<Command>,
    /// The events since [`Self::clear`].
    pub events: Vec<S::Event>,
    /// The addresses that were dialled since [`Self::clear`].
    pub dialled: Vec<Address>,
    /// The links on which pings get no answer.
    pub silent: Vec<LinkId>,
    /// Whether the shell answers a request to verify signatures.
    pub verifies: bool,
    /// Whether the shell answers a request to sign.
    pub signs: bool,
    has_server: bool,
}

/// Constructors.
impl<S: Subject> Script<S> {
    /// A new session. Without a server, every socket that it opens fails.
    pub fn new(config: Config, has_server: bool) -> Self {
        let now = Instant::from_micros(1_000_000);
        let mut script = Self {
            session: S::start(config, now),
            now,
            commands: Vec::new(),
            events: Vec::new(),
            dialled: Vec::new(),
            silent: Vec::new(),
            verifies: true,
            signs: true,
            has_server,
        };
        script.input(Input::Tick);
        script
    }

    /// Player 0 hosts a room of this many players in term 1. It is not the incumbent.
    pub fn host(players: u64) -> Self {
        let mut script = Self::new(config(0, Opening::Create), true);
        for index in 1..players {
            let link = script.connect(Side::Answerer, &hello(index, None));
            script.receive(link, Message::Claim(super::claim(term(1, 0))));
        }
        script.clear();
        script
    }

    /// As [`Self::host`], with the first host address.
    pub fn incumbent(players: u64) -> Self {
        let mut script = Self::host(players);
        script.signal(SocketId(2), Kind::Open);
        script
    }

    /// Player `me` is a guest in the room of player 0, and has read its clock.
    pub fn guest(me: u64, players: u64) -> Self {
        let mut script = Self::new(config(me, Opening::Join), true);
        let host = script.connect(Side::Offerer, &hello(0, Some(term(1, 0))));
        script.receive(host, S::first_delta(RoomDelta { claim: None, ..founding(players) }));
        script.report_presence(&Vec::from_iter(0..players));
        script.pass(SECOND / 2);
        script.clear();
        script
    }
}

/// Inputs.
impl<S: Subject> Script<S> {
    /// Hands an input to the session, and then the answers to its commands.
    pub fn input(&mut self, input: Input) {
        self.session.handle_input(self.now, input);
        self.settle();
    }

    /// Records the session's commands and events, and hands it the answers to the commands.
    pub fn settle(&mut self) {
        let mut commands = Vec::new();
        while let Some(task) = self.session.poll_task() {
            match task {
                Task::Command(command) => commands.push(command),
                Task::Event(event) => self.events.push(event),
                Task::Frame { .. } => unreachable!("only a transport makes frames"),
            }
        }

        let answers: Vec<_> = commands.iter().filter_map(|command| self.answer(command)).collect();
        self.commands.extend(commands);
        for answer in answers {
            self.input(answer);
        }
    }

    /// The input with which the shell, the server or a peer answers a command, if any. Also records dialled addresses.
    fn answer(&mut self, command: &Command) -> Option<Input> {
        match *command {
            Command::Sign { statement } if self.signs => Some(Input::Signed {
                statement,
                signature: ideal::sign(self.room().view().identity.key, statement),
            }),
            Command::Verify { link, .. } if self.verifies => {
                Some(Input::Verified { link, are_valid: true })
            }
            Command::OpenSocket { socket, .. } if !self.has_server => {
                Some(Input::SocketClosed { socket })
            }
            Command::Signal { socket, .. }
                if self.room().connections.own_socket() == Some(socket) =>
            {
                let is_open = self.room().connections.has_server();
                let envelope =
                    if is_open { Envelope::bare(Kind::Heartbeat) } else { relay::announcement() };
                Some(Input::Signalled { socket, envelope })
            }
            Command::MakeOffer { link } => {
                let address = self.room().connections.get(link).map(Link::address);
                if let Some(address) = address {
                    self.dialled.push(address);
                }
                None
            }
            Command::Send { link, ref bytes, .. } if !self.silent.contains(&link) => {
                let Ok(Message::Ping { nonce, .. }) = peer::decode(bytes) else { return None };
                let now = self.room().view().clock.shared(self.now);
                Some(received(link, Channel::Live, &Message::Pong { nonce, now }))
            }
            _ => None,
        }
    }

    /// The server sends a message without content.
    pub fn signal(&mut self, socket: SocketId, kind: Kind) {
        self.input(Input::Signalled { socket, envelope: Envelope::bare(kind) });
    }

    /// A peer sends a message.
    pub fn receive(&mut self, link: LinkId, message: impl Into<S::Message>) {
        let (channel, message) = S::wrap(message.into());
        self.input(received(link, channel, &message));
    }

    /// Merges a delta without any check.
    pub fn merge(&mut self, delta: &S::Delta) {
        self.session.merge(delta);
        self.input(Input::Tick);
    }

    /// This host hears of a higher term in the hello of a guest, and goes on in the term after it.
    pub fn outbid(&mut self, link: LinkId, claim: Claim) {
        let (application, room) = self.session.parts();
        room.elect(application, election::Input::Claim(link, Some(claim), Via::Admission));
    }

    /// Player 0 reports that these players are connected.
    pub fn report_presence(&mut self, players: &[u64]) {
        let present = |&index| Present { player: player(index), round_trip_ms: None };
        let players = players.iter().map(present).collect();
        self.receive(self.link(0), S::presence(players));
    }

    /// The link to a player is lost.
    pub fn lose(&mut self, index: u64) {
        self.input(Input::LinkDown { link: self.link(index) });
    }

    /// Lets time pass, with the ticks that the session asks for.
    pub fn pass(&mut self, span: Duration) {
        let end = self.now + span;
        while let Some(at) = self.room().next_wake().filter(|&at| at <= end) {
            assert!(at > self.now, "the session asks to be woken now or in the past");
            self.now = at;
            self.input(Input::Tick);
        }
        self.now = end;
    }
}

/// Links.
impl<S: Subject> Script<S> {
    /// A link whose channels are not open yet. `side` is that of the session.
    pub fn attempt(&mut self, side: Side, address: Address) -> LinkId {
        let (_, room) = self.session.parts();
        room.connections.attempt(side, address, self.now)
    }

    /// A link on which a peer with the room's invitation has finished its handshake.
    pub fn connect(&mut self, side: Side, hello: &Hello) -> LinkId {
        self.connect_with(side, hello, *self.room().membership.codes())
    }

    /// As [`Self::connect`], for a peer that knows these codes.
    pub fn connect_with(&mut self, side: Side, hello: &Hello, codes: InviteCodes) -> LinkId {
        let link =
            self.attempt(side, Address::Player { room: ROOM, player: hello.replica().player });
        self.input(Input::LinkUp { link });
        self.receive(link, Message::Hello(hello.clone()));
        if let Some(statement) = self.room().peers.awaited_proof(link) {
            self.receive(
                link,
                Message::Proof {
                    signature: ideal::sign(hello.key, statement),
                    invitation: codes.prove(statement),
                },
            );
        }
        link
    }

    /// The session's search reaches a peer with this hello at the first host address, and nobody at the others.
    pub fn answer_dials(&mut self, hello: &Hello) {
        let dials =
            |script: &Self| Vec::from_iter(script.room().connections.iter().map(|(link, _)| link));
        let link = dials(self)[0];
        self.input(Input::LinkUp { link });
        self.receive(link, Message::Hello(hello.clone()));
        for link in dials(self) {
            self.input(Input::LinkDown { link });
        }
    }

    /// A link that the session has offered to another guest of player 0.
    pub fn connect_guest(&mut self, index: u64) -> LinkId {
        self.connect(Side::Offerer, &hello(index, Some(term(1, 0))))
    }

    /// The first established link to a player.
    pub fn link(&self, index: u64) -> LinkId {
        self.room().peers.with_player(player(index)).expect("the player is linked")
    }

    /// Whether a link exists, if only as an attempt.
    pub fn is_open(&self, link: LinkId) -> bool {
        self.room().connections.get(link).is_some()
    }
}

/// Outputs.
impl<S: Subject> Script<S> {
    /// Forgets the commands, the events and the dials so far.
    pub fn clear(&mut self) {
        self.commands.clear();
        self.events.clear();
        self.dialled.clear();
    }

    /// The messages on a link since [`Self::clear`].
    pub fn sent(&self, on: LinkId) -> Vec<S::Message> {
        let message = |command: &Command| match command {
            Command::Send { link, bytes, .. } if *link == on => peer::decode(bytes).ok(),
            _ => None,
        };
        self.commands.iter().filter_map(message).map(S::unwrap).collect()
    }

    /// Why messages were refused since [`Self::clear`].
    pub fn refusals(&self) -> Vec<RefusalReason> {
        self.events.iter().filter_map(S::refusal).collect()
    }

    /// Why the session is over, if it is.
    pub fn ending(&self) -> Option<Ending> {
        self.room().ending()
    }

    /// The session's room.
    pub fn room(&self) -> &Room {
        self.session.room()
    }
}

/// The input for the arrival of a message.
fn received(link: LinkId, channel: Channel, message: &Message) -> Input {
    Input::Received { link, channel, bytes: peer::encode(message).expect("a small message") }
}
