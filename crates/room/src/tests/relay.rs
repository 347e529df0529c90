//! Links through the server's relay, which stall when packets are lost.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::Address;
use seesaw_protocol::peer::Message;
use seesaw_protocol::signalling::{Envelope, Kind};

use super::Script;
use crate::count;
use crate::testing::{SECOND, address, claim, player, term};
use crate::{Command, Input, LinkId, SocketId, limits};

/// The peer of a link is heard through the relay once more, and then falls silent.
fn stall(script: &mut Script, link: LinkId) {
    script.input(Input::PathChanged { link, is_relayed: true });
    script.receive(link, Message::Ping { nonce: 0, round_trip_ms: None });
    script.silent.push(link);
    script.clear();
}

/// The signalling messages to player 1 since the script was cleared, as they arrive from an address.
fn signals(script: &Script, from: Address) -> Vec<(SocketId, Input)> {
    let signal = |command: &Command| match command {
        Command::Signal { socket, envelope } if envelope.dst == Some(address(1).to_peer_id()) => {
            let envelope = Envelope { src: Some(from.to_peer_id()), ..envelope.clone() };
            Some((*socket, Input::Signalled { socket: SocketId(1), envelope }))
        }
        _ => None,
    };
    script.commands.iter().filter_map(signal).collect()
}

/// A host of this many players, a second after it has last heard its successor on this path.
fn host(players: u64, is_relayed: bool) -> Script {
    let mut host = Script::incumbent(players);
    host.input(Input::PathChanged { link: host.link(1), is_relayed });
    host.clear();
    host.pass(SECOND);
    host
}

/// The sockets on which a host has sent beacons, with a socket for each beacon.
fn beacon_sockets(host: &Script) -> Vec<u32> {
    signals(host, address(9)).into_iter().map(|(socket, _)| socket.0).collect()
}

/// A relayed successor whose host has been silent until an echo is due, and its link to another guest.
fn successor_of_silent_host(mut script: Script) -> (Script, LinkId) {
    let host = script.link(0);
    let witness = script.connect_guest(2);
    stall(&mut script, host);
    script.pass(limits::CLOCK_INTERVAL + limits::RELAYED_SUSPICION);
    (script, witness)
}

/// Delivers the echo that the successor has asked for.
fn echo(script: &mut Script) {
    let (_, echo) = signals(script, address(1)).pop().expect("it has asked for one");
    script.clear();
    script.input(echo);
}

#[test]
fn a_relayed_link_outlasts_a_long_stall_and_is_pinged_once_a_second_meanwhile() {
    let mut script = Script::guest(2, 3).urgent();
    let host = script.link(0);
    stall(&mut script, host);
    script.pass(limits::RELAYED_TIMEOUT);
    assert!(script.is_open(host));
    assert_eq!(count!(script.sent(host), Message::Ping { .. }), 10);
    script.pass(SECOND);
    assert!(!script.is_open(host));
}

#[test]
fn a_handshake_has_more_time_on_the_relay() {
    for is_relayed in [false, true] {
        let mut script = Script::host(1);
        let link = script.attempt(Side::Answerer, address(1));
        script.input(Input::LinkUp { link });
        script.input(Input::PathChanged { link, is_relayed });
        script.pass(limits::HANDSHAKE_TIMEOUT);
        assert_eq!(script.is_open(link), is_relayed);
    }
}

#[test]
fn a_message_of_the_host_counts_as_much_as_a_beacon() {
    let mut script = Script::guest(1, 3).urgent();
    let host = script.link(0);
    stall(&mut script, host);
    script.pass(limits::BEACON_TIMEOUT - Duration::from_millis(1));
    assert_eq!(signals(&script, address(1)).len(), 0);
    script.pass(Duration::from_millis(1));
    assert_eq!(signals(&script, address(1)).len(), 1, "it asks for an echo");
}

#[test]
fn a_host_sends_beacons_on_three_sockets_to_a_relayed_successor_that_has_a_witness() {
    assert_eq!(beacon_sockets(&host(3, true)), [3, 4, 2].repeat(4));
    assert_eq!(beacon_sockets(&host(3, false)).len(), 0);
    assert_eq!(beacon_sockets(&host(2, true)).len(), 0);
}

#[test]
fn a_socket_for_beacons_is_opened_again_after_a_pause_and_closed_with_the_others() {
    for kind in [Kind::IdTaken, Kind::Error] {
        let mut host = host(3, true);

        host.signal(SocketId(3), kind);
        assert!(host.room().connections.has_first_host_address());

        host.pass(limits::BACKOFF.1 - SECOND - limits::BEACON_INTERVAL);
        assert_eq!(count!(host.commands, Command::OpenSocket { .. }), 0);

        host.clear();
        host.pass(limits::BEACON_INTERVAL);
        assert_eq!(beacon_sockets(&host), [5, 4, 2]);

        host.input(Input::Unloading);
        assert_eq!(count!(host.commands, Command::CloseSocket { .. }), 4);
    }
}

#[test]
fn a_host_that_sends_beacons_notices_that_its_host_address_is_taken() {
    let mut host = host(3, true);
    host.signal(SocketId(2), Kind::IdTaken);
    assert!(!host.room().connections.has_first_host_address());
}

#[test]
fn a_relayed_successor_takes_over_only_when_the_beacons_have_stopped_too() {
    let (_, beacon) = signals(&host(3, true), address(9)).remove(0);
    for script in [Script::guest(1, 3), Script::guest(1, 3).urgent()] {
        let (mut script, witness) = successor_of_silent_host(script);

        script.input(beacon.clone());
        script.pass(limits::BEACON_TIMEOUT - Duration::from_millis(1));
        echo(&mut script);
        script.receive(witness, Message::Suspect(term(1, 0)));
        assert!(!script.is_host());

        script.pass(Duration::from_millis(1));
        echo(&mut script);
        assert_eq!(count!(script.sent(witness), Message::Suspect(_)), 1);

        script.receive(witness, Message::Suspect(term(1, 0)));
        assert!(script.is_host());
    }
}

/// The witness has a direct path to the successor, so its answer shows nothing about the successor's socket.
#[test]
fn a_successor_whose_own_socket_stalls_does_not_replace_a_living_host() {
    let (mut script, witness) = successor_of_silent_host(Script::guest(1, 3));
    script.pass(2 * SECOND);
    assert_eq!(count!(script.sent(witness), Message::Suspect(_)), 0);
    script.receive(witness, Message::Suspect(term(1, 0)));
    assert!(!script.is_host());
}

#[test]
fn a_successor_that_lost_the_beacons_with_its_socket_does_not_replace_a_living_host() {
    let (mut script, witness) = successor_of_silent_host(Script::guest(1, 3));
    script.signal(SocketId(1), Kind::Open);
    echo(&mut script);
    script.receive(witness, Message::Suspect(term(1, 0)));
    assert!(!script.is_host());
}

/// The transport replaces a socket that stalls, and the session sees only that it is registered once more.
#[test]
fn a_guest_whose_offers_were_lost_with_its_socket_dials_again_and_does_not_claim() {
    let mut script = Script::guest(2, 4);
    script.receive(script.link(0), Message::Claim(claim(term(2, 3))));
    script.pass(limits::NEXT_HOST_ADDRESS_AFTER);
    script.clear();

    script.signal(SocketId(1), Kind::Open);
    assert!(script.is_open(script.link(0)));

    script.pass(limits::DISCOVERY_RETRY);
    assert!(script.dialled.contains(&address(3)));
    assert!(!script.is_host());
}

#[test]
fn a_relayed_witness_counts_only_after_many_lost_pings_of_the_successor() {
    let mut script = Script::guest(1, 3).urgent();
    let host = script.link(0);
    let witness = script.connect_guest(2);
    script.input(Input::PathChanged { link: witness, is_relayed: true });
    script.silent.push(host);

    for takes_over in [false, true] {
        script.pass(limits::WATCH_QUIET + limits::SUSPICION);
        assert_eq!(count!(script.sent(witness), Message::Suspect(_)) > 0, takes_over);
        script.receive(witness, Message::Suspect(term(1, 0)));
        assert_eq!(script.is_host(), takes_over);
    }
}

#[test]
fn without_urgency_a_relayed_guest_confirms_a_silence_and_follows_the_successor() {
    let mut script = Script::guest(2, 3);
    let host = script.link(0);
    let successor = script.connect_guest(1);
    stall(&mut script, host);

    script.receive(successor, Message::Suspect(term(1, 0)));
    script.pass(limits::RELAYED_SUSPICION - Duration::from_millis(1));
    assert_eq!(count!(script.sent(successor), Message::Suspect(_)), 0);

    script.pass(Duration::from_millis(1));
    assert_eq!(count!(script.sent(successor), Message::Suspect(_)), 1);

    script.receive(successor, Message::Claim(claim(term(2, 1))));
    assert_eq!(script.known_host(), Some(player(1)));
}

/// The successor has found the first address taken, because the other nodes had not missed the host's node yet.
#[test]
fn a_host_that_is_back_at_the_server_looks_for_a_rival_at_once() {
    let later = [1, 2].map(|index| Address::Host { room: crate::testing::ROOM, index });
    for (mut script, looks) in
        [(host(3, true), true), (Script::incumbent(1), false), (Script::guest(1, 3), false)]
    {
        script.input(Input::SocketClosed { socket: SocketId(1) });
        script.pass(limits::BACKOFF.0);
        assert_eq!(script.dialled, if looks { &later[..] } else { &[] });
    }
}
