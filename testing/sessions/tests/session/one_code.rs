//! A seeded simulation of a game's join code: the pages' real [`Member`]s and a newcomer's [`Knocker`] talk through the
//! real broker, while connections stall, sockets are lost, pages reload, the host changes and the server restarts.
//!
//! At every step, each page shows the game's first code or has not learned it yet. After the faults, every page shows
//! that code, and it admits a newcomer.

use std::collections::VecDeque;
use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use broker::{Broker, CloseReason, Command, Config, ConnectParams, Input, Output, SocketId};
use game::Admission;
use game::reception::{Action, Answer, Heard, Knocker, Member, Side, Situation};
use practice::random::Rng;
use seesaw_proof::key::Secret;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::{self, JoinCode};
use seesaw_protocol::limits::SIGNAL_LEASE;
use seesaw_protocol::name::Name;
use seesaw_protocol::relay;
use seesaw_protocol::signalling::{Envelope, Kind, Payload};
use seesaw_protocol::time::Instant;

const STEP: Duration = Duration::from_millis(100);
const PAGES: usize = 4;

/// The place of the newcomer's connection, after those of the pages.
const NEWCOMER: usize = PAGES;

/// The socket of another game's host. Ours count from 1.
const OTHER_GAME: SocketId = SocketId(0);

/// A page's connection to the server. Like TCP, it delays messages and keeps their order.
#[derive(Default)]
struct Connection {
    socket: Option<SocketId>,
    to_server: VecDeque<Input<Payload>>,
    to_page: VecDeque<Heard>,
    stalls_until: Instant,
    /// The socket carries nothing any more, and neither end is told.
    is_dead: bool,
}

struct Page {
    member: Member,
    /// The page that it takes for the host.
    host: usize,
}

struct World {
    seed: u64,
    rng: Rng,
    now: Instant,
    link: Invitation,
    code: JoinCode,
    broker: Broker<Payload>,
    sockets: u64,
    connections: [Connection; PAGES + 1],
    pages: [Page; PAGES],
    newcomer: Option<Knocker>,
    host: usize,
}

impl World {
    /// A game whose pages all show its code. In every third one, another game had the first choice and has ended since.
    fn new(seed: u64) -> Self {
        let mut rng = Rng::new(seed);
        let link = join_code::draw_invitation(|| rng.bits());
        let collides = seed.is_multiple_of(3);
        let mut world = Self {
            seed,
            rng,
            now: Instant::default(),
            link,
            code: JoinCode::of(link, collides.into()),
            broker: Broker::new(Config::default()),
            sockets: 0,
            connections: Default::default(),
            pages: [(); PAGES].map(|()| Page { member: Member::new(link, None), host: 0 }),
            newcomer: None,
            host: 0,
        };
        if collides {
            let params = ConnectParams::new(&JoinCode::of(link, 0).to_peer_id(), "another");
            world.serve(connected(OTHER_GAME, params));
        }
        world.run(Duration::from_secs(7));
        world.assert_all_show_the_code();
        assert_eq!(world.sockets, 1 + u64::from(collides), "only the host opens sockets");
        world.serve(Input::Closed { socket: OTHER_GAME });
        world
    }

    fn cause_fault(&mut self) {
        let page = self.rng.index(PAGES);
        let span = self.rng.millis(500, 25_000);
        match self.rng.below(7) {
            0 => self.connections[page].stalls_until = self.now + span,
            1 => self.connections[page].is_dead = true,
            2 => self.cut(page),
            3 => self.elect(page),
            4 => {
                // It misses the host for a while, and hosts too.
                self.pages[page].host = page;
                self.run(span);
                self.elect(self.host);
            }
            5 => {
                self.cut(page);
                self.connections[page].to_page.clear();
                self.pages[page].member = Member::new(self.link, self.pages[page].member.code());
            }
            _ => {
                self.broker = Broker::new(Config::default());
                (0..PAGES).for_each(|page| self.cut(page));
            }
        }
    }

    fn elect(&mut self, host: usize) {
        self.host = host;
        self.pages.iter_mut().for_each(|page| page.host = host);
    }

    /// Closes a socket, and tells both ends.
    fn cut(&mut self, page: usize) {
        let connection = &mut self.connections[page];
        connection.to_server.clear();
        if let Some(socket) = connection.socket.take() {
            connection.to_page = [Heard::Closed].into();
            self.serve(Input::Closed { socket });
        }
    }

    fn knock(&mut self) {
        let name = Name::clean("Newcomer").expect("it is visible");
        self.newcomer = Some(Knocker::new(self.now, self.code, name, None, secret(&mut self.rng)));
    }

    fn run(&mut self, span: Duration) {
        let end = self.now + span;
        while self.now < end {
            self.now = self.now + STEP;
            self.serve(Input::Tick);
            (0..PAGES).for_each(|page| self.follow(page));
            (0..=NEWCOMER).for_each(|place| self.exchange(place));
            for shown in self.pages.iter().filter_map(|page| page.member.code()) {
                assert_eq!(shown, self.code, "seed {} at {}", self.seed, self.now);
            }
        }
    }

    fn follow(&mut self, place: usize) {
        let host = self.pages[place].host;
        let is_connected = self.connections[place].stalls_until <= self.now;
        let situation = Situation {
            is_host: host == place,
            is_connected,
            // The host's report arrives over the link between the two pages.
            reported_code: if is_connected { self.pages[host].member.code() } else { None },
            ..Situation::default()
        };
        let member = &mut self.pages[place].member;
        member.follow(self.now, situation, || secret(&mut self.rng));
        member.keeper_mut().into_iter().for_each(|keeper| keeper.set_admission(Admission::Open));
    }

    /// Lets a side work, and moves the messages of its connection unless that stalls.
    fn exchange(&mut self, place: usize) {
        let side: &mut dyn Side = match (self.pages.get_mut(place), &mut self.newcomer) {
            (Some(page), _) => &mut page.member,
            (None, Some(newcomer)) => newcomer,
            (None, None) => return,
        };
        let connection = &mut self.connections[place];
        let flows = connection.stalls_until <= self.now;
        if side.next_wake().is_some_and(|due| due <= self.now) {
            side.handle_input(self.now, Heard::Tick);
        }
        loop {
            while let Some(action) = side.poll_output() {
                connection.carry_out(action, &mut self.sockets);
            }
            let heard =
                if flows && !connection.is_dead { connection.to_page.pop_front() } else { None };
            let Some(heard) = heard else { break };
            side.handle_input(self.now, heard);
        }
        if flows {
            std::mem::take(&mut connection.to_server)
                .into_iter()
                .for_each(|input| self.serve(input));
        }
    }

    /// Hands the broker an input, and reports its commands as the server and the browser's socket do.
    fn serve(&mut self, input: Input<Payload>) {
        self.broker.handle_input(self.now, input);
        while let Some(output) = self.broker.poll_output() {
            let signal = |kind| Heard::Signal(Envelope::bare(kind));
            let Output::Command(command) = output else { continue };
            let (socket, heard) = match command {
                Command::Send { socket, message, .. } if message.kind == Kind::Open => {
                    (socket, vec![Heard::Signal(relay::announcement())])
                }
                Command::Send { socket, message, .. } => (socket, vec![Heard::Signal(message)]),
                Command::Refuse { socket, refusal } => {
                    (socket, vec![signal(refusal.kind()), Heard::Closed])
                }
                Command::Close { socket, reason: CloseReason::Replaced } => {
                    (socket, vec![signal(Kind::IdTaken)])
                }
                Command::Close { socket, .. } => (socket, vec![Heard::Closed]),
                other => panic!("seed {}: {other:?}", self.seed),
            };
            if let Some(connection) =
                self.connections.iter_mut().find(|connection| connection.socket == Some(socket))
            {
                connection.to_page.extend(heard);
            }
        }
    }

    fn assert_all_show_the_code(&self) {
        let shown = self.pages.each_ref().map(|page| page.member.code());
        assert_eq!(shown, [Some(self.code); PAGES], "seed {}", self.seed);
    }

    fn assert_admitted(&self) {
        let answer = self.newcomer.as_ref().map(Knocker::answer);
        assert_eq!(answer, Some(Answer::Admitted(self.link)), "seed {}", self.seed);
    }
}

impl Connection {
    fn carry_out(&mut self, action: Action, sockets: &mut u64) {
        let socket = if self.is_dead { None } else { self.socket };
        if let Action::Send(message) = action {
            let received = |socket| Input::Received { socket, message, bytes: 200 };
            return self.to_server.extend(socket.map(received));
        }
        self.to_server.extend(socket.map(|socket| Input::Closed { socket }));
        self.socket = None;
        self.to_page = VecDeque::new();
        self.is_dead = false;
        if let Action::Open { id, token } = action {
            *sockets += 1;
            let params =
                ConnectParams { lease: Some(SIGNAL_LEASE), ..ConnectParams::new(&id, &token) };
            self.to_server.push_back(connected(*self.socket.insert(SocketId(*sockets)), params));
        }
    }
}

/// Everybody is at one address, as in a school.
fn connected(socket: SocketId, params: ConnectParams) -> Input<Payload> {
    Input::Connected { socket, source: IpAddr::from(Ipv4Addr::LOCALHOST).into(), params }
}

fn secret(rng: &mut Rng) -> Secret {
    Secret(std::array::from_fn(|_| rng.bits().to_le_bytes()[0]))
}

#[test]
fn a_game_keeps_its_code_through_any_change_of_host_or_network() {
    for seed in 0..200 {
        let mut world = World::new(seed);
        for _ in 0..12 {
            world.cause_fault();
            let pause = world.rng.millis(0, 8_000);
            world.run(pause);
            world.assert_all_show_the_code();
        }
        // The longest stall ends, and the host notices a dead socket.
        world.run(Duration::from_secs(45));
        world.knock();
        world.run(Duration::from_secs(1));
        world.assert_admitted();
    }
}

#[test]
fn a_knock_is_answered_whenever_a_second_host_gives_the_code_up() {
    for steps in 1..30 {
        let mut world = World::new(steps.into());
        world.pages[1].host = 1;
        world.run(STEP * steps);
        world.elect(0);
        world.knock();
        world.run(Duration::from_secs(4));
        world.assert_admitted();
    }
}

#[test]
fn a_display_that_loses_its_network_before_it_has_the_code_has_it_afterwards() {
    for outage in [20, 100] {
        let mut world = World::new(1);
        world.pages[1].member = Member::new(world.link, None);
        world.connections[1].stalls_until = world.now + Duration::from_secs(outage);
        world.run(Duration::from_secs(outage + 1));
        world.assert_all_show_the_code();
    }
}
