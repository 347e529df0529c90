//! Two sessions, joined in memory, play a round: `cargo run -p game --example two_players`.
//!
//! [`Relay`] is the smallest shell that a session can have. It stands for the signalling server and
//! for WebRTC, and its time is a number that jumps to whatever is due next.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use game::{Action, Control, Direction, Phase, Session, Snapshot};
use seesaw_proof::hash::{Purpose, hash};
use seesaw_proof::key::{PublicKey, Secret};
use seesaw_protocol::id::{Address, RoomId};
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::signalling::{Description, Envelope, Kind};
use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Engine, Task};
use seesaw_room::{Command, Config, Connection, Input, LinkId, Opening, SocketId};

const ADA: usize = 0;
const BEN: usize = 1;

fn main() {
    let mut relay = Relay::new();
    relay.open("Ada", Opening::Create);
    relay.open("Ben", Opening::Join);
    relay.run_until(|relay| {
        let is_connected = |player: &Snapshot| {
            matches!(player.connection, Connection::Connected { .. }) && player.players.len() == 2
        };
        [ADA, BEN].iter().all(|&player| is_connected(&relay.snapshot(player)))
    });

    relay.act(ADA, Action::Control(Control::Start));
    relay.run_until(|relay| matches!(relay.snapshot(BEN).phase, Phase::Playing { .. }));
    relay.press(ADA, Direction::Right, 2);
    relay.press(ADA, Direction::Left, 4);
    relay.press(BEN, Direction::Right, 5);
    relay.press(BEN, Direction::Left, 4);
    relay.run_until(|relay| matches!(relay.snapshot(BEN).phase, Phase::Result { .. }));

    let result = relay.snapshot(ADA);
    for player in &result.players {
        let name = &player.name;
        let rank = player.rank;
        println!(
            "{rank}. {name}: min({}, {}) = {}, {} points",
            player.positive, player.negative, player.balanced, player.points
        );
    }
    assert_eq!(result.players, relay.snapshot(BEN).players, "both see the same result");
    assert_eq!(result.players[0].id, relay.engines[BEN].session().replica().player, "Ben has won");
    assert_eq!(result.players[0].points, 7, "min(2 + 5, 4 + 4)");
}

/// One side of a link: a session, by its position, and its id of the link.
type End = (usize, LinkId);

/// Sessions, and whatever is on its way between them.
struct Relay {
    now: Instant,
    /// Sessions in one process need no transport.
    engines: Vec<Engine<Session>>,
    /// The key of each session. A real shell has the private key.
    keys: Vec<PublicKey>,
    inputs: VecDeque<(usize, Input)>,
    /// The addresses that are registered at the signalling server.
    registered: BTreeMap<Address, (usize, SocketId)>,
    /// The two ends of each connection.
    connections: BTreeMap<End, End>,
}

impl Relay {
    fn new() -> Self {
        Self {
            now: Instant::from_micros(0),
            engines: Vec::new(),
            keys: Vec::new(),
            inputs: VecDeque::new(),
            registered: BTreeMap::new(),
            connections: BTreeMap::new(),
        }
    }

    fn open(&mut self, name: &str, opening: Opening) {
        let index = self.engines.len();
        let config = Config {
            invitation: Invitation::public(RoomId::from_random(1)),
            key: seesaw_proof::ideal::key(index as u64),
            incarnation: 0,
            token: format!("{name}'s secret"),
            profile: seesaw_room::profile(name, 0).expect("the name is visible"),
            opening,
            saved: None,
            saved_age: Duration::ZERO,
            seed: 1,
            secret: Secret(hash(Purpose::Ideal, &[name.as_bytes()])),
        };
        self.keys.push(config.key);
        self.engines.push(Engine::new(Session::new(config, self.now), None));
        self.carry_out_commands(index);
    }

    fn snapshot(&self, index: usize) -> Snapshot {
        self.engines[index].session().snapshot(self.now)
    }

    fn press(&mut self, index: usize, direction: Direction, times: usize) {
        for _ in 0..times {
            self.act(index, Action::Press { direction, at: self.now });
        }
    }

    fn act(&mut self, index: usize, action: Action) {
        self.engines[index].act(self.now, |session| session.act(self.now, action));
        self.carry_out_commands(index);
    }

    fn input(&mut self, index: usize, input: Input) {
        self.engines[index].handle_input(self.now, input.into());
        self.carry_out_commands(index);
    }

    /// Hands over everything that is on its way, and lets time pass, until the condition holds.
    fn run_until(&mut self, is_reached: impl Fn(&Self) -> bool) {
        while !is_reached(self) {
            if let Some((index, input)) = self.inputs.pop_front() {
                self.input(index, input);
                continue;
            }
            let wakes = self.engines.iter().enumerate();
            let next = wakes.filter_map(|(index, engine)| Some((engine.next_wake()?, index)));
            let (at, index) = next.min().expect("a session that plays wants to be woken");
            self.now = self.now.max(at);
            self.input(index, Input::Tick);
        }
    }

    fn carry_out_commands(&mut self, index: usize) {
        while let Some(task) = self.engines[index].poll_task(self.now) {
            if let Task::Command(command) = task {
                self.carry_out(index, command);
            }
        }
    }

    fn carry_out(&mut self, index: usize, command: Command) {
        match command {
            Command::OpenSocket { socket, address, .. } => {
                self.registered.insert(address, (index, socket));
                let envelope = Envelope::bare(Kind::Open);
                self.inputs.push_back((index, Input::Signalled { socket, envelope }));
            }
            Command::CloseSocket { socket } => {
                self.registered.retain(|_, holder| *holder != (index, socket));
            }
            Command::Signal { socket, mut envelope } => {
                let from = self.registered.iter().find(|&(_, holder)| *holder == (index, socket));
                envelope.src = from.map(|(address, _)| address.to_peer_id());
                let to = envelope.dst.as_deref().and_then(|dst| dst.parse().ok());
                if let Some(&(to, socket)) = to.and_then(|to: Address| self.registered.get(&to)) {
                    self.inputs.push_back((to, Input::Signalled { socket, envelope }));
                }
            }
            // The description of a link names its offerer; that is all that this relay needs.
            Command::MakeOffer { link } => {
                let sdp = format!("{index} {}", link.0);
                self.describe(index, link, &sdp);
            }
            Command::MakeAnswer { link, offer } => {
                let (to, their_link) = offer.sdp.split_once(' ').expect("it was written above");
                let number = "it was written above";
                let end = (to.parse().expect(number), LinkId(their_link.parse().expect(number)));
                self.connections.insert((index, link), end);
                self.connections.insert(end, (index, link));
                self.describe(index, link, "answer");
            }
            Command::TakeAnswer { link, .. } => {
                self.inputs.push_back((index, Input::LinkUp { link }));
                self.pass_on(index, link, |link| Input::LinkUp { link });
            }
            Command::Send { link, channel, bytes } => {
                let bytes = bytes.into_vec();
                self.pass_on(index, link, |link| Input::Received { link, channel, bytes });
            }
            Command::Close { link } => {
                self.pass_on(index, link, |link| Input::LinkDown { link });
                self.connections.remove(&(index, link));
            }
            // A browser signs and verifies with Ed25519.
            Command::Sign { statement } => {
                let signature = seesaw_proof::ideal::sign(self.keys[index], statement);
                self.inputs.push_back((index, Input::Signed { statement, signature }));
            }
            Command::Verify { link, checks } => {
                let are_valid = checks.iter().all(seesaw_proof::ideal::verify);
                self.inputs.push_back((index, Input::Verified { link, are_valid }));
            }
            // There are no candidates in memory, and nobody reloads.
            Command::TakeCandidate { .. } | Command::Save(_) => {}
        }
    }

    fn describe(&mut self, index: usize, link: LinkId, sdp: &str) {
        let description = Description { kind: String::new(), sdp: sdp.to_owned() };
        self.inputs.push_back((index, Input::Described { link, description }));
    }

    /// Hands something to the other end of a link.
    fn pass_on(&mut self, index: usize, link: LinkId, input: impl FnOnce(LinkId) -> Input) {
        if let Some(&(to, their_link)) = self.connections.get(&(index, link)) {
            self.inputs.push_back((to, input(their_link)));
        }
    }
}

#[test]
fn two_sessions_play_a_round() {
    main();
}
