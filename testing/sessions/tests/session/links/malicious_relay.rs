//! The server can neither read, change, replay nor reorder what is played.

use proptest::prelude::*;
use seesaw_proof::key::Secret;
use seesaw_protocol::peer::{self, Channel, Message};
use seesaw_protocol::relay::Frame;
use seesaw_protocol::signalling::Description;
use seesaw_protocol::time::Instant;
use seesaw_protocol::transport::Introduction;
use seesaw_room::transport::{Incoming, Output, Transport, WebRtc};
use seesaw_room::{Config, Input, LinkId, SocketId};

use super::world::{CODE, GUEST, HOST, NAMES, World, config};

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}

#[test]
fn it_sees_no_name_and_no_invite_code() {
    let mut world = World::new(false);
    world.talk_ms(2_000);
    let played = world.pages.iter().flat_map(|page| page.sent.concat()).collect::<Vec<u8>>();
    let code = peer::plain_bytes(&CODE);
    for secret in [NAMES[HOST].as_bytes(), NAMES[GUEST].as_bytes(), &code] {
        assert!(contains(&played, secret), "{secret:?}");
        assert!(!contains(&world.seen, secret), "{secret:?}");
    }
}

/// What the server does with one record.
#[derive(Clone, Copy, Debug)]
enum Trick {
    Pass,
    Drop,
    /// It flips a bit, and passes the true record on after the false one.
    Change(usize),
    /// It sends an earlier record of either direction again.
    Replay(usize),
    /// It lets the next record overtake this one.
    Delay,
}

fn tricks() -> impl Strategy<Value = Vec<Trick>> {
    let trick = prop_oneof![
        4 => Just(Trick::Pass),
        1 => Just(Trick::Drop),
        2 => any::<usize>().prop_map(Trick::Change),
        2 => any::<usize>().prop_map(Trick::Replay),
        1 => Just(Trick::Delay),
    ];
    prop::collection::vec(trick, 1..40)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn whatever_it_does_with_records_each_message_arrives_once_and_in_order(tricks in tricks()) {
        let mut world = World::new(false);
        world.pass_ms(1_000);
        let mut tricks = tricks.into_iter();
        let mut earlier = Vec::new();
        let mut held = [None, None];
        world.tamper = Box::new(move |from, record| {
            earlier.push(record.clone());
            let mut passed = match tricks.next().unwrap_or(Trick::Pass) {
                Trick::Pass => vec![record],
                Trick::Drop => return Vec::new(),
                Trick::Change(bit) => {
                    let mut changed = record.clone();
                    changed[bit / 8 % record.len()] ^= 1 << (bit % 8);
                    vec![changed, record]
                }
                Trick::Replay(which) => vec![record, earlier[which % earlier.len()].clone()],
                Trick::Delay => return held[from].replace(record).into_iter().collect(),
            };
            passed.extend(held[from].take());
            passed
        });
        world.talk_ms(3_000);
        world.assert_nothing_lost();
    }
}

/// The server's own end of a link with each player, with keys of its own.
struct Middle {
    ends: [Transport; 2],
    /// The control messages that it has read.
    read: Vec<Message>,
}

const LINK: LinkId = LinkId(1);
const SOCKET: SocketId = SocketId(1);
const NOW: Instant = Instant::from_micros(0);

impl Middle {
    /// The end that faces a player poses as the other player.
    fn new() -> Self {
        let end = |facing: usize| {
            let config = Config { secret: Secret([9; 32]), ..config(1 - facing) };
            let mut end = Transport::new(&config, WebRtc::Missing);
            let address = seesaw_protocol::id::Address::Player {
                room: config.invitation.room,
                player: config.player(),
            };
            end.carry_out(
                NOW,
                seesaw_room::Command::OpenSocket { socket: SOCKET, address, token: config.token },
            );
            let envelope = seesaw_protocol::relay::announcement();
            end.handle_input(NOW, Input::Signalled { socket: SOCKET, envelope }.into());
            end
        };
        Self { ends: [HOST, GUEST].map(end), read: Vec::new() }
    }

    /// Takes a player's description, and returns that of the server's end which faces the other player.
    fn replace(&mut self, from: usize, sdp: &str) -> Option<String> {
        let description = Description { kind: String::new(), sdp: sdp.into() };
        if from == GUEST {
            self.ends[GUEST].carry_out(
                NOW,
                seesaw_room::Command::MakeAnswer { link: LINK, offer: description },
            );
            self.ends[HOST].carry_out(NOW, seesaw_room::Command::MakeOffer { link: LINK });
        } else {
            self.ends[HOST].carry_out(
                NOW,
                seesaw_room::Command::TakeAnswer { link: LINK, answer: description },
            );
        }
        std::iter::from_fn(|| self.ends[1 - from].poll_output()).find_map(|output| match output {
            Output::Input(Input::Described { description, .. }) => Some(description.sdp),
            _ => None,
        })
    }

    /// Opens a player's record, and seals its message for the other player.
    fn pass(&mut self, from: usize, record: &[u8]) -> Vec<Vec<u8>> {
        let frame =
            Frame::Record { channel: Channel::Control, peer: config(from).player(), record };
        self.ends[from]
            .handle_input(NOW, Incoming::Frame { socket: SOCKET, bytes: frame.encode() });
        while let Some(output) = self.ends[from].poll_output() {
            if let Output::Input(Input::Received { link, channel, bytes }) = output {
                self.read.extend(peer::decode(&bytes));
                self.ends[1 - from].carry_out(
                    NOW,
                    seesaw_room::Command::Send { link, channel, bytes: bytes.into() },
                );
            }
        }
        let outputs = std::iter::from_fn(|| self.ends[1 - from].poll_output());
        let record = |output| match output {
            Output::Frame { bytes, .. } => match Frame::decode(&bytes)? {
                Frame::Record { record, .. } => Some(record.to_vec()),
                Frame::Probe => None,
            },
            _ => None,
        };
        outputs.filter_map(record).collect()
    }
}

#[test]
fn with_its_own_keys_in_between_it_reads_the_handshake_and_nothing_is_played() {
    let middle = std::rc::Rc::new(std::cell::RefCell::new(Middle::new()));
    let mut world = World::new(false);
    let describing = middle.clone();
    let passing = middle.clone();
    world.rewrite = Box::new(move |from, sdp| {
        *sdp = describing.borrow_mut().replace(from, sdp).unwrap_or_default();
    });
    world.tamper = Box::new(move |from, record| passing.borrow_mut().pass(from, &record));
    world.pass_ms(900);
    let read = &middle.borrow().read;
    assert!(read.iter().any(|message| matches!(message, Message::Proof { .. })), "{read:?}");
    let is_handshake = |it: &Message| {
        matches!(it, Message::Hello(_) | Message::Proof { .. } | Message::Refused(_))
    };
    assert!(read.iter().all(is_handshake), "{read:?}");
    assert!(!world.is_joined(), "{read:?}");
}

#[test]
fn it_can_not_take_the_keys_out_of_the_descriptions() {
    let mut world = World::new(true);
    world.rewrite = Box::new(|_, sdp| {
        if let Some((_, plain)) = Introduction::split_from(sdp) {
            *sdp = plain.to_owned();
        }
    });
    world.pass_ms(900);
    assert!(!world.pages[GUEST].received.is_empty());
    assert!(!world.is_joined());
}
