//! Tests of the connections without the other owners.

use seesaw_protocol::limits::SIGNAL_HEARTBEAT;
use seesaw_protocol::signalling::{Description, Envelope, Kind, Payload};

use super::*;
use crate::Output;
use crate::testing::{Owners, ROOM, address, player, removal};

/// A message about a player arrives on the own socket. Returns its event and its outputs.
fn signal(owners: &mut Owners, kind: Kind, from: u64) -> (Option<Event>, Vec<Output>) {
    let sdp = Some(Description { kind: "offer".into(), sdp: "a description".into() });
    let payload = Some(Payload { connection_id: Some("dc".into()), sdp, ..Payload::default() });
    let envelope =
        Envelope { src: Some(address(from).to_peer_id()), payload, ..Envelope::bare(kind) };
    let state = &owners.state;
    let mut out = Outbox::default();
    let event =
        owners.connections.handle_signal(owners.now, SocketId(1), envelope, state, &mut out);
    (event, out.take_all())
}

#[test]
fn the_oldest_attempt_of_a_stranger_makes_space_for_a_dial() {
    let Owners { mut connections, state, now, .. } = Owners::new(0, 2);
    connections.attempt(Side::Offerer, Address::Host { room: ROOM, index: 1 }, now);
    connections.attempt(Side::Answerer, address(1), now);
    let strangers: Vec<_> =
        (3..limits::LINKS).map(|_| connections.attempt(Side::Answerer, address(9), now)).collect();

    assert!(connections.dial(now, address(1), &state, &mut Outbox::default()).is_some());

    assert_eq!(
        connections.poll_closed(),
        Some((strangers[0], Failure::NotOpened { answered: true }, CloseCause::TooManyLinks))
    );
    assert_eq!(connections.poll_closed(), None);
}

#[test]
fn a_link_is_reported_once_with_how_far_it_had_come() {
    let mut owners = Owners::new(0, 2);
    let dial = owners.connections.attempt(Side::Offerer, address(5), owners.now);

    signal(&mut owners, Kind::Expire, 5);
    for _ in 0..2 {
        owners.connections.lose(LinkId(1), CloseCause::Down);
    }

    let closed: Vec<_> = core::iter::from_fn(|| owners.connections.poll_closed()).collect();
    assert_eq!(
        closed,
        [
            (dial, Failure::NotOpened { answered: false }, CloseCause::NobodyAtAddress),
            (LinkId(1), Failure::BrokenOff, CloseCause::Down)
        ]
    );
}

#[test]
fn an_offer_that_has_waited_for_the_first_socket_is_not_given_up() {
    let mut owners = Owners::new(0, 1);
    owners.connections.attempt(Side::Offerer, address(5), owners.now);
    signal(&mut owners, Kind::Open, 9);
    assert_eq!(owners.connections.poll_closed(), None);
}

#[test]
fn an_answer_to_no_offer_and_a_candidate_of_no_link_are_ignored() {
    let mut owners = Owners::new(0, 1);
    let link = Link::new(Side::Answerer, address(5), SocketId(1), "dc".into(), owners.now);
    owners.connections.links.insert(LinkId(9), link);

    for (kind, from) in [(Kind::Answer, 5), (Kind::Candidate, 6)] {
        let (event, outputs) = signal(&mut owners, kind, from);

        assert_eq!(event, None, "{kind:?}");
        assert_eq!(outputs, [], "{kind:?}");
    }
}

#[test]
fn each_member_has_a_rate_limit_on_offers_and_strangers_share_one() {
    let mut owners = Owners::new(0, 3);
    let mut answered =
        |from| (0..300).filter(|_| !signal(&mut owners, Kind::Offer, from).1.is_empty()).count();
    let member = limits::OFFERS.burst as usize;
    let strangers = limits::STRANGERS.burst as usize;
    assert_eq!([1, 8, 9, 2].map(&mut answered), [member, strangers, 0, member]);
}

#[test]
fn a_taken_address_replaces_only_a_player_without_links() {
    for (players, event) in [(1, Some(Event::Replaced)), (2, None)] {
        assert_eq!(signal(&mut Owners::new(0, players), Kind::IdTaken, 9).0, event);
    }
}

#[test]
fn ice_is_restarted_once_for_a_silence() {
    let mut owners = Owners::new(0, 2);
    signal(&mut owners, Kind::Open, 9);
    let since = owners.now;
    let mut out = Outbox::default();
    let due = since + limits::ICE_RESTART_AFTER;

    for now in [since, due, due] {
        owners.connections.advance_links(now, &|_| Some((player(1), since)), &mut out);
    }

    assert_eq!(out.next_wake(), Some(due));
    assert_eq!(out.take_all(), [Output::Command(Command::MakeOffer { link: LinkId(1) })]);
}

#[test]
fn the_pauses_begin_again_only_for_a_socket_that_has_stayed_open() {
    let mut now = Instant::default();
    let mut signalling = Signalling::new(ROOM, player(0), "token".into(), 7, now);

    signalling.handle_closed(now, SocketId(1));
    signalling.retry(now);
    signalling.advance(now);
    assert_eq!(signalling.failures(), 1, "the second socket is not open yet");

    signalling.start_hosting(now);
    for socket in 3..7 {
        signalling.handle_closed(now, SocketId(socket));
        signalling.retry(now);
        signalling.advance(now);
    }

    for socket in [2, 7] {
        signalling.handle_message(now, SocketId(socket), Envelope::bare(Kind::Open));
    }
    now = now + SIGNAL_HEARTBEAT;
    signalling.advance(now);

    signalling.handle_closed(now, SocketId(7));
    assert!(signalling.advance(now) <= Some(now + limits::BACKOFF.0));
}

#[test]
fn the_rate_limit_of_a_former_member_is_forgotten() {
    let mut owners = Owners::new(0, 3);
    signal(&mut owners, Kind::Offer, 1);
    owners.state.merge(&removal(1));
    signal(&mut owners, Kind::Offer, 2);
    assert!(owners.connections.member_offer_limits.keys().eq([&player(2)]));
}
