//! `Session::handle_input` with arbitrary inputs in arbitrary order: it does not panic, its links
//! and outputs stay bounded, its counts do not fall, and it does not ask to be woken in the past.
//!
//! The session is one of several clients on a network in memory, which carries out its commands: the
//! others answer, and their links must stay bounded too.

use std::collections::BTreeSet;
use std::time::Duration;

use bolero::check;
use game::commitment::SealHash;
use game::delta::{Checksum, Delta, Digest, LiveCount, PlacedReplica, Section};
use game::gesture::{Gesture, REACTIONS, Reaction};
use game::message::{self, Message, Report, Verdict, Vote};
use game::settings::{Settings, Twist};
use game::stage::{RoundId, Stage, StageRecord, StageTag};
use game::{Action, Admission, Control, Direction, GameEvent, GameState, limits};
use practice::random::Rng;
use seesaw_proof::hash::Purpose;
use seesaw_proof::key::{Signature, Statement};
use seesaw_protocol::id::{Address, PlayerId, Replica};
use seesaw_protocol::limits::PROTOCOL_VERSION;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{self, Channel, Hello, Present, Refusal};
use seesaw_protocol::signalling::{Candidate, Description, Envelope, Kind, Payload};
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::{Instant, RoomTime};
use seesaw_room::engine::Queued;
use seesaw_room::{Config, Input, LinkId, Opening, SocketId};
use sessions::clients::{self, Clients, GAME};

/// Bytes as a source of choices. When there are no more bytes, every choice is the first.
struct Choices<'a>(&'a [u8]);

impl<'a> Choices<'a> {
    fn byte(&mut self) -> u8 {
        match self.0.split_first() {
            Some((&byte, rest)) => {
                self.0 = rest;
                byte
            }
            None => 0,
        }
    }

    fn below(&mut self, bound: u8) -> u8 {
        self.byte() % bound.max(1)
    }

    fn bytes(&mut self) -> &'a [u8] {
        let len = usize::from(self.byte()).min(self.0.len());
        let (taken, rest) = self.0.split_at(len);
        self.0 = rest;
        taken
    }

    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

fn player(index: u8) -> PlayerId {
    clients::player(index.into())
}

fn envelope(choices: &mut Choices) -> Envelope<Payload> {
    let kinds = [
        Kind::Open,
        Kind::IdTaken,
        Kind::Error,
        Kind::Offer,
        Kind::Answer,
        Kind::Candidate,
        Kind::Leave,
        Kind::Expire,
    ];
    // A taken address mostly ends the session, which would end most runs early.
    let kind =
        if choices.below(8) > 0 { Kind::Offer } else { kinds[usize::from(choices.below(8))] };
    let from = match choices.below(4) {
        0 => Address::Host { room: GAME, index: choices.below(4) },
        index => Address::Player { room: GAME, player: player(index) },
    };
    let payload = Payload {
        connection_id: Some(format!("1-{}", choices.below(6))),
        sdp: Some(Description { kind: "offer".into(), sdp: String::new() }),
        candidate: Some(Candidate::default()),
        ..Payload::default()
    };
    Envelope { kind, src: Some(from.to_peer_id()), dst: None, payload: Some(payload) }
}

/// A message in seven cases of eight, since random bytes seldom are one.
fn message(choices: &mut Choices) -> Vec<u8> {
    let message = match choices.below(8) {
        0 => return choices.bytes().to_vec(),
        1 | 2 => {
            let profile = seesaw_room::profile("Ben", 1).expect("a name");
            let profile =
                seesaw_protocol::profile::StampedProfile { stamp: 0, profile, signed_by: None };
            let claim = claim(choices);
            let sender = choices.below(4);
            Message::Room(RoomMessage::Hello(Hello {
                version: PROTOCOL_VERSION,
                room: GAME,
                application: game::application_id(),
                key: clients::key(sender.into()),
                nonce: Default::default(),
                incarnation: 0,
                request: sessions::entries::member(player(sender), 0).request,
                profile,
                claim,
                has_guests: choices.below(2) == 0,
            }))
        }
        3 => Message::Push { delta: delta(choices), last: choices.below(2) == 0 },
        4 => game_message(choices),
        5 => Message::Room(room_message(choices)),
        _ => Message::Delta(delta(choices)),
    };
    message::encode(&message).expect("small")
}

/// A message of the game that is no delta.
fn game_message(choices: &mut Choices) -> Message {
    let round = RoundId { match_no: 1, round_no: choices.below(3) };
    let sections =
        [Section::Stage, Section::Members, Section::Commitments(round), Section::Counts(round)];
    let hash = SealHash::of_scores(&[choices.byte()]);
    let stage = stage_tag(choices);
    let count = live_count(choices);
    let proved = [(count, Default::default())].into_iter().collect();
    match choices.below(14) {
        0 => Message::Checksum(Checksum { counts: choices.byte().into(), rest: 0 }),
        1 => Message::Digest(Digest { sections: sections.map(|section| (section, 0)).into() }),
        2 => Message::Pull { sections: sections.into(), everything: choices.below(2) == 0 },
        3 => Message::Counts { stage, counts: proved },
        4 => Message::Broadcast { stage, proved, unproved: vec![count] },
        5 => Message::Presence(Report { players: present(choices), ..Report::default() }),
        6 => Message::Vote { pause: round, vote: Vote::Ready },
        7 => Message::Vote { pause: round, vote: Vote::Hold },
        8 => Message::Gesture(Gesture::React(reaction(choices))),
        9 => {
            let warm_up = Gesture::WarmUp { positive: u32::MAX, negative: 0 };
            Message::Gestures(vec![(player(choices.below(4)), warm_up)])
        }
        10 => Message::CountClosed { round, hash: Some(hash) },
        11 => Message::Reveal { round, hash: Some(hash) },
        12 => {
            let [missing, complete] = [(); 2].map(|()| vec![(round, player(choices.below(4)))]);
            Message::Verdict(Verdict { scores: hash, missing, complete })
        }
        _ => Message::GoingAway,
    }
}

/// A message of the room that is neither a hello nor a delta.
fn room_message(choices: &mut Choices) -> RoomMessage {
    let nonce = choices.byte().into();
    match choices.below(10) {
        0 => RoomMessage::Proof {
            signature: Signature::from([0; 64]),
            invitation: Default::default(),
        },
        1 => RoomMessage::Refused(Refusal::Removed),
        2 => RoomMessage::Bye,
        3 => RoomMessage::Ping { nonce, round_trip_ms: Some(u16::MAX) },
        4 => RoomMessage::Pong { nonce, now: RoomTime::from_micros(u64::MAX >> choices.below(64)) },
        5 => RoomMessage::Digest(claim(choices)),
        6 => RoomMessage::Claim(sessions::entries::claim(term(choices))),
        7 => RoomMessage::Presence(present(choices)),
        8 => RoomMessage::Suspect(term(choices)),
        _ => RoomMessage::HandOver,
    }
}

fn term(choices: &mut Choices) -> Term {
    let host = Replica { player: player(choices.below(4)), incarnation: 0 };
    Term { number: 1 + u32::from(choices.below(2)), host }
}

fn claim(choices: &mut Choices) -> Option<Claim> {
    (choices.below(2) == 0).then(|| sessions::entries::claim(term(choices)))
}

fn present(choices: &mut Choices) -> Vec<Present> {
    let present = |index| Present { player: player(index), round_trip_ms: None };
    (0..choices.below(5)).map(present).collect()
}

/// The tag of a stage that a host calls early in its term.
fn stage_tag(choices: &mut Choices) -> StageTag {
    let round = RoundId { match_no: 1, round_no: 1 };
    StageRecord::new(
        round,
        term(choices),
        choices.below(4).into(),
        Settings::default(),
        Stage::Result,
    )
    .tag()
}

fn live_count(choices: &mut Choices) -> LiveCount {
    let replica = PlacedReplica::at(choices.below(4), choices.below(2).into());
    LiveCount { replica, positive: choices.byte().into(), negative: u32::MAX >> choices.below(32) }
}

/// A delta decoded from the bytes themselves, in which counts belong to known players.
fn delta(choices: &mut Choices) -> Delta {
    let mut delta: Delta = postcard::from_bytes(choices.bytes()).unwrap_or_default();
    for round in &mut delta.rounds {
        for count in &mut round.counts {
            count.replica.player = player(choices.below(4));
        }
    }
    delta
}

fn settings(choices: &mut Choices) -> Settings {
    let twist = Twist::ALL.get(usize::from(choices.below(7))).copied();
    Settings::new(1, 5).expect("in bounds").with_teams(choices.below(2) == 0).with_twist(twist)
}

fn reaction(choices: &mut Choices) -> Reaction {
    Reaction::try_from(choices.below(REACTIONS)).expect("in bounds")
}

fn input_or_action(choices: &mut Choices, now: Instant) -> Queued<Action> {
    if choices.below(6) == 5 { Queued::Action(action(choices, now)) } else { input(choices).into() }
}

fn action(choices: &mut Choices, now: Instant) -> Action {
    match choices.below(7) {
        0 if choices.below(2) == 0 => Action::Deciding(choices.below(2) == 0),
        0 => Action::NewcomerWaits(choices.below(2) == 0),
        1..=4 => {
            let direction = if choices.below(2) == 0 { Direction::Left } else { Direction::Right };
            Action::Press { direction, at: now - Duration::from_millis(u64::from(choices.byte())) }
        }
        _ => Action::Control(match choices.below(14) {
            0 => Control::Start,
            1 => Control::Next,
            2 => Control::ToLobby,
            3 => Control::Remove(player(choices.below(4))),
            4 => Control::Settings(settings(choices)),
            5 => Control::EndMatch,
            6 => Control::Ready(choices.below(2) == 0),
            7 => Control::Hold,
            8 => Control::HandOver(player(choices.below(4))),
            9 => {
                let admissions = [Admission::Open, Admission::Ask, Admission::Closed];
                Control::Admit(admissions[usize::from(choices.byte()) % admissions.len()])
            }
            10 => Control::React(reaction(choices)),
            11 => Control::Rematch(settings(choices)),
            12 => Control::RemoveAndReplaceInvitation(player(choices.below(4))),
            _ => Control::Profile(seesaw_room::profile("Cat", 2).expect("a name")),
        }),
    }
}

fn input(choices: &mut Choices) -> Input {
    let link = LinkId(u32::from(choices.below(6)));
    let socket = SocketId(u32::from(choices.below(5)));
    match choices.below(16) {
        0 => Input::Tick,
        1 => Input::PathChanged { link, is_relayed: choices.below(2) == 0 },
        2 | 3 => Input::Signalled { socket, envelope: envelope(choices) },
        4 => Input::SocketClosed { socket },
        5 => {
            let description = Description { kind: "offer".into(), sdp: String::new() };
            Input::Described { link, description }
        }
        6 => Input::Gathered { link, candidate: Candidate::default() },
        7 => Input::LinkUp { link },
        8 => match choices.below(4) {
            0 => Input::LinkDown { link },
            1 => Input::Congested { link },
            2 => Input::Drained { link },
            _ => Input::Unloading,
        },
        9 => Input::Resumed,
        10 => Input::Verified { link, are_valid: choices.below(2) == 0 },
        11 => {
            let statement = Statement::new(Purpose::Handshake, &[]);
            Input::Signed { statement, signature: Signature::from([0; 64]) }
        }
        _ => {
            let channel = Channel::ALL[usize::from(choices.below(2))];
            Input::Received { link, channel, bytes: message(choices) }
        }
    }
}

/// A session that has joined a game, so that its first inputs do not end it, and the clients around it.
struct Start {
    clients: Clients,
    /// The client that gets the inputs. It is player 0, in its second incarnation.
    subject: usize,
}

impl Start {
    /// A newcomer without a host, a guest of a host, and a host of two guests in a round, who answer
    /// or who have vanished.
    fn all() -> Vec<Self> {
        let join = |clients: &mut Clients, index, opening| {
            let incarnation = u16::from(index == 0);
            let config = Config { incarnation, ..clients::config(index, opening) };
            clients.join(config, Duration::ZERO)
        };
        let mut newcomer = Clients::new();
        join(&mut newcomer, 0, Opening::Join);
        let mut guest = Clients::new();
        join(&mut guest, 1, Opening::Create);
        let subject = join(&mut guest, 0, Opening::Join);
        let mut host = Clients::new();
        join(&mut host, 0, Opening::Create);
        for index in [1, 2] {
            join(&mut host, index, Opening::Join);
        }
        host.control(0, Control::Start);
        let mut alone = host.clone();
        for client in [1, 2] {
            alone.vanish(client);
        }
        let start = |clients, subject| Self { clients, subject };
        vec![start(newcomer, 0), start(guest, subject), start(host, 0), start(alone, 0)]
    }
}

/// How many inputs the network delivers after each forged one. The others stay on their way. Without
/// a bound, two clients that were told in each other's name who hosts would dial each other for ever,
/// since neither a dial nor its answer takes time.
const DELIVERIES: usize = 64;

/// Time passes. In one case of eight every client then gets a tick.
fn pass(choices: &mut Choices, clients: &mut Clients) {
    clients.sleep(Duration::from_millis(u64::from(choices.byte()) * 8));
    if choices.below(8) == 0 {
        for client in 0..clients.count() {
            clients.handle(client, Input::Tick);
        }
    }
}

/// Panics if a player's count is lower than before, and the player was not removed.
fn assert_no_count_fell(before: &GameState, after: &GameState) {
    let match_no = |state: &GameState| state.stage().map(|record| record.round.match_no);
    if match_no(before) != match_no(after) {
        return;
    }
    for round in before.rounds() {
        let tallies = after.tallies(round);
        for (player, tally) in before.tallies(round) {
            let now = tallies.get(&player).copied().unwrap_or_default();
            let fell = now.positive < tally.positive || now.negative < tally.negative;
            assert!(!fell || after.is_removed(player), "a count fell");
        }
    }
}

#[test]
fn the_forged_messages_are_of_every_kind() {
    let mut rng = Rng::new(0);
    let mut forged = BTreeSet::new();
    for _ in 0..10_000 {
        let bytes = [rng.bits(), rng.bits(), rng.bits()].map(u64::to_le_bytes).concat();
        // A first choice of zero makes arbitrary bytes, which don't count.
        if Choices(&bytes).below(8) != 0 {
            forged.insert(message(&mut Choices(&bytes))[0]);
        }
    }

    let unknown = [Ok(Message::Unknown), Ok(Message::Room(RoomMessage::Unknown))];
    for kind in 0..=u8::MAX {
        assert!(
            forged.contains(&kind) || unknown.contains(&message::decode(&[kind])),
            "kind {kind}"
        );
    }
}

#[test]
fn session_inputs() {
    let starts = Start::all();
    let bytes = bolero::produce::<Vec<u8>>().with().len(0..2_048_usize);
    check!().with_iterations(20_000).with_generator(bytes).for_each(|bytes: &Vec<u8>| {
        let mut choices = Choices(bytes);
        let Start { clients, subject } = &starts[usize::from(choices.below(4))];
        let mut clients = clients.clone();
        let subject = *subject;
        while !choices.is_empty() {
            pass(&mut choices, &mut clients);
            let before = clients.session(subject).state().clone();
            clients.forget(subject);
            // `Clients` panics at too many outputs, and at a message that can't be decoded.
            clients.handle(subject, input_or_action(&mut choices, clients.local(subject)));
            clients.deliver(DELIVERIES);
            // A guest that has given its state up for its host's has yet to get the counts.
            if !clients.events(subject).contains(&GameEvent::StartedOver) {
                assert_no_count_fell(&before, clients.session(subject).state());
            }
            for client in 0..clients.count() {
                let links = clients.session(client).statistics(clients.local(client)).links.len();
                assert_eq!(clients.open_links(client), links, "no connection is forgotten");
                assert!(links <= limits::LINKS, "links are bounded");
                let _ = clients.snapshot(client);
            }
            if let Some(wake) = clients.session(subject).next_wake() {
                assert!(wake > clients.local(subject), "a wake-up that is not ahead");
            }
        }
    });
}

/// Random bytes would not get past the first fields, which name the game and the player.
#[test]
fn saved_session() {
    let starts = Start::all();
    let Start { clients, subject } = &starts[2];
    let saved = clients.saved(*subject).expect("a host in a round has saved").to_vec();
    let fixed = peer::plain_bytes(&(PROTOCOL_VERSION, GAME, player(0))).len();
    check!().with_iterations(10_000).for_each(|bytes: &[u8]| {
        let mut saved = saved.clone();
        for change in bytes.chunks_exact(3) {
            let at = usize::from(u16::from_be_bytes([change[0], change[1]]));
            let at = fixed + at % (saved.len() - fixed);
            saved[at] = change[2];
        }
        let mut clients = Clients::new();
        let config =
            Config { incarnation: 2, saved: Some(saved), ..clients::config(0, Opening::Join) };
        let client = clients.join(config, Duration::ZERO);
        let _ = clients.snapshot(client);
    });
}
