//! A session, and the shell, the signalling server and the peers around it.

use alloc::vec::Vec;
use core::time::Duration;

use proof::ideal;
use protocol::delta::Delta;
use protocol::handshake::Side;
use protocol::id::Address;
use protocol::invitation::InviteCodes;
use protocol::peer::{self, Channel, Hello, Message, Present};
use protocol::signalling::{Envelope, Kind};
use protocol::stage::Stage;
use protocol::time::Instant;

use super::{GAME, SECOND, calling, config, hello, member, player, record, term};
use crate::session::connections::Link;
use crate::{
    Command, Config, Connection, Control, Ending, Event, Input, LinkId, Opening, Output,
    RefusalReason, Session, Snapshot, SocketId,
};

/// A session whose peers say what the test lets them say. By themselves they only answer pings. The shell finds
/// every signature valid, and the server registers only the player's own address.
pub(super) struct Script {
    pub(super) session: Session,
    pub(super) now: Instant,
    /// The commands since [`Self::clear`].
    pub(super) commands: Vec<Command>,
    /// The events since [`Self::clear`].
    pub(super) events: Vec<Event>,
    /// The addresses that were dialled since [`Self::clear`].
    pub(super) dialled: Vec<Address>,
    /// The links on which pings get no answer.
    pub(super) silent: Vec<LinkId>,
    /// Whether the shell answers a request to verify signatures.
    pub(super) verifies: bool,
    has_server: bool,
}

/// Beginnings.
impl Script {
    pub(super) fn new(config: Config, has_server: bool) -> Self {
        let now = Instant::from_micros(1_000_000);
        let mut script = Self {
            session: Session::new(config, now),
            now,
            commands: Vec::new(),
            events: Vec::new(),
            dialled: Vec::new(),
            silent: Vec::new(),
            verifies: true,
            has_server,
        };
        script.input(Input::Tick);
        script
    }

    /// Player 0 hosts the lobby of so many players in term 1. It is not the incumbent.
    pub(super) fn host(players: u64) -> Self {
        let mut script = Self::new(config(0, Opening::Create), true);
        for index in 1..players {
            let link = script.connect(Side::Answerer, &hello(index, None));
            script.receive(link, Message::Claim(super::claim(term(1, 0))));
        }
        script.clear();
        script
    }

    /// As [`Self::host`], with the first host address.
    pub(super) fn incumbent(players: u64) -> Self {
        let mut script = Self::host(players);
        script.signal(SocketId(2), Kind::Open);
        script
    }

    /// Player `me` is a guest in the lobby of player 0, and has read its clock.
    pub(super) fn guest(me: u64, players: u64) -> Self {
        let mut script = Self::new(config(me, Opening::Join), true);
        let host = script.connect(Side::Offerer, &hello(0, Some(term(1, 0))));
        let members = (0..players).map(member).collect();
        let profiles = (0..players).map(|it| (player(it), hello(it, None).profile)).collect();
        let lobby = calling(record(0, Stage::Lobby));
        script.receive(host, Message::Delta(Delta { members, profiles, ..lobby }));
        script.report_presence(&Vec::from_iter(0..players));
        script.pass(SECOND / 2);
        script.clear();
        script
    }

    /// Goes on to the first instant of the first round.
    pub(super) fn in_round(mut self) -> Self {
        if self.session.is_host() {
            self.control(Control::Start);
            self.pass(crate::limits::COUNTDOWN_LEAD + crate::limits::COUNTDOWN);
        } else {
            let starts_at = self.session.game_time(self.now);
            let roster = self.session.membership.presence().players().to_vec();
            let round = calling(record(1, Stage::Round { starts_at, roster }));
            self.receive(self.link(0), Message::Delta(round));
        }
        self.clear();
        self
    }
}

/// Inputs.
impl Script {
    /// Hands an input to the session, and then the answers to its commands.
    pub(super) fn input(&mut self, input: Input) {
        self.session.handle_input(self.now, input);
        let outputs: Vec<_> = core::iter::from_fn(|| self.session.poll_output()).collect();
        let mut answers = Vec::new();
        for output in outputs {
            match output {
                Output::Event(event) => self.events.push(event),
                Output::Command(command) => {
                    answers.extend(self.answer(&command));
                    self.commands.push(command);
                }
            }
        }
        for answer in answers {
            self.input(answer);
        }
    }

    fn answer(&mut self, command: &Command) -> Option<Input> {
        match *command {
            Command::Sign { statement } => Some(Input::Signed {
                statement,
                signature: ideal::sign(self.session.identity.key, statement),
            }),
            Command::Verify { link, .. } if self.verifies => {
                Some(Input::Verified { link, are_valid: true })
            }
            Command::OpenSocket { socket, .. } if !self.has_server => {
                Some(Input::SocketClosed { socket })
            }
            Command::Signal { socket, .. }
                if self.session.connections.own_socket() == Some(socket) =>
            {
                let is_open = self.session.connections.has_server();
                let kind = if is_open { Kind::Heartbeat } else { Kind::Open };
                Some(Input::Signalled { socket, envelope: Envelope::bare(kind) })
            }
            Command::MakeOffer { link } => {
                self.dialled.extend(self.session.connections.get(link).map(Link::address));
                None
            }
            Command::Send { link, ref bytes, .. } if !self.silent.contains(&link) => {
                let Ok(Message::Ping { nonce, .. }) = peer::decode(bytes) else { return None };
                Some(received(
                    link,
                    &Message::Pong { nonce, now: self.session.game_time(self.now) },
                ))
            }
            _ => None,
        }
    }

    pub(super) fn control(&mut self, control: Control) {
        self.input(Input::Control(control));
    }

    pub(super) fn signal(&mut self, socket: SocketId, kind: Kind) {
        self.input(Input::Signalled { socket, envelope: Envelope::bare(kind) });
    }

    #[expect(clippy::needless_pass_by_value, reason = "the tests are shorter")]
    pub(super) fn receive(&mut self, link: LinkId, message: Message) {
        self.input(received(link, &message));
    }

    /// Merges a delta without any check.
    pub(super) fn merge(&mut self, delta: &Delta) {
        self.session.merge(delta, None);
        self.input(Input::Tick);
    }

    /// Player 0 reports that these players are connected.
    pub(super) fn report_presence(&mut self, players: &[u64]) {
        let present = |&it| Present { player: player(it), round_trip_ms: None, ready: false };
        let players = players.iter().map(present).collect();
        self.receive(self.link(0), Message::Presence { pause: None, players });
    }

    /// The link to a player is lost.
    pub(super) fn lose(&mut self, index: u64) {
        self.input(Input::LinkDown { link: self.link(index) });
    }

    /// Lets time pass, with the ticks that the session asks for.
    pub(super) fn pass(&mut self, span: Duration) {
        let end = self.now + span;
        while let Some(at) = self.session.next_wake().filter(|&at| at <= end) {
            assert!(at > self.now, "the session asks to be woken now or in the past");
            self.now = at;
            self.input(Input::Tick);
        }
        self.now = end;
    }
}

/// Links.
impl Script {
    /// A link whose channels are not open yet. `side` is that of the session.
    pub(super) fn attempt(&mut self, side: Side, address: Address) -> LinkId {
        self.session.connections.attempt(side, address, self.now)
    }

    /// A link on which a peer with the game's invitation has finished its handshake.
    pub(super) fn connect(&mut self, side: Side, hello: &Hello) -> LinkId {
        self.connect_with(side, hello, *self.session.membership.codes())
    }

    /// As [`Self::connect`], for a peer that knows these codes.
    pub(super) fn connect_with(&mut self, side: Side, hello: &Hello, codes: InviteCodes) -> LinkId {
        let link =
            self.attempt(side, Address::Player { game: GAME, player: hello.replica().player });
        self.input(Input::LinkUp { link });
        self.receive(link, Message::Hello(hello.clone()));
        if let Some(statement) = self.session.peers.awaited_proof(link) {
            let (signature, invitation) =
                (ideal::sign(hello.key, statement), codes.prove(statement));
            self.receive(link, Message::Proof { signature, invitation });
        }
        link
    }

    /// A link that the session has offered to another guest of player 0.
    pub(super) fn connect_guest(&mut self, index: u64) -> LinkId {
        self.connect(Side::Offerer, &hello(index, Some(term(1, 0))))
    }

    /// The first established link to a player.
    pub(super) fn link(&self, index: u64) -> LinkId {
        self.session.peers.with_player(player(index)).expect("the player is linked")
    }

    pub(super) fn is_open(&self, link: LinkId) -> bool {
        self.session.connections.get(link).is_some()
    }
}

/// Outputs.
impl Script {
    pub(super) fn clear(&mut self) {
        self.commands.clear();
        self.events.clear();
        self.dialled.clear();
    }

    /// The messages on a link since [`Self::clear`].
    pub(super) fn sent(&self, on: LinkId) -> Vec<Message> {
        let message = |command: &Command| match command {
            Command::Send { link, bytes, .. } if *link == on => peer::decode(bytes).ok(),
            _ => None,
        };
        self.commands.iter().filter_map(message).collect()
    }

    /// Why messages were refused since [`Self::clear`].
    pub(super) fn refusals(&self) -> Vec<RefusalReason> {
        let reason = |event: &Event| match event {
            Event::Refused { reason, .. } => Some(*reason),
            _ => None,
        };
        self.events.iter().filter_map(reason).collect()
    }

    pub(super) fn snapshot(&self) -> Snapshot {
        self.session.snapshot(self.now)
    }

    pub(super) fn ending(&self) -> Option<Ending> {
        let Connection::Ended(ending) = self.snapshot().connection else { return None };
        Some(ending)
    }
}

/// How many elements of a list match a pattern.
macro_rules! count {
    ($list:expr, $pattern:pat) => {
        $list.iter().filter(|element| matches!(element, $pattern)).count()
    };
}
pub(super) use count;

/// A message arrives on the channel that is meant for it.
fn received(link: LinkId, message: &Message) -> Input {
    let channel = match message {
        Message::Ping { .. }
        | Message::Pong { .. }
        | Message::Suspect(_)
        | Message::Gesture(_)
        | Message::Broadcast { .. } => Channel::Live,
        _ => Channel::Control,
    };
    Input::Received { link, channel, bytes: peer::encode(message).expect("a small message") }
}
