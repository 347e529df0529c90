//! Links through the server's relay, which stall when packets are lost.

use core::time::Duration;

use protocol::id::Address;
use protocol::peer::Message;
use protocol::signalling::Envelope;

use super::script::count;
use super::{GAME, SECOND, Script, address, claim, player, term};
use crate::{Command, Input, LinkId, SocketId, limits};

/// The peer of a link is heard through the relay once more, and then falls silent.
fn stall(script: &mut Script, link: LinkId) {
    script.input(Input::path_changed(link, true));
    script.receive(link, Message::Ping { nonce: 0, round_trip_ms: None });
    script.silent.push(link);
    script.clear();
}

/// What a host of so many players sends its successor through the signalling server in a second.
fn beacons(players: u64, is_relayed: bool) -> alloc::vec::Vec<Input> {
    let mut host = Script::incumbent(players);
    host.input(Input::path_changed(host.link(1), is_relayed));
    host.clear();
    host.pass(SECOND);
    let beacon = |command| match command {
        Command::Signal { socket: SocketId(2), envelope }
            if envelope.dst == Some(address(1).to_peer_id()) =>
        {
            let src = Some(Address::Host { game: GAME, index: 0 }.to_peer_id());
            Some(Input::Signalled { socket: SocketId(1), envelope: Envelope { src, ..envelope } })
        }
        _ => None,
    };
    host.commands.into_iter().filter_map(beacon).collect()
}

#[test]
fn a_relayed_link_outlasts_a_long_stall_and_is_pinged_once_a_second_meanwhile() {
    let mut script = Script::guest(2, 3).in_round();
    let host = script.link(0);
    stall(&mut script, host);
    script.pass(limits::RELAYED_TIMEOUT);
    assert!(script.is_open(host));
    assert_eq!(count!(script.sent(host), Message::Ping { .. }), 10);
    script.pass(SECOND);
    assert!(!script.is_open(host));
}

#[test]
fn a_host_sends_beacons_only_to_a_relayed_successor_that_has_a_witness() {
    assert_eq!(
        [beacons(3, true), beacons(3, false), beacons(2, true)].map(|it| it.len()),
        [4, 0, 0]
    );
}

#[test]
fn a_relayed_successor_takes_over_only_when_the_beacons_have_stopped_too() {
    let beacon = beacons(3, true).remove(0);
    for mut script in [Script::guest(1, 3), Script::guest(1, 3).in_round()] {
        let (host, witness) = (script.link(0), script.connect_guest(2));
        stall(&mut script, host);
        for _ in 0..4 {
            script.input(beacon.clone());
            script.pass(limits::BEACON_TIMEOUT - Duration::from_millis(1));
            script.receive(witness, Message::Suspect(term(1, 0)));
        }
        assert!(!script.session.is_host());
        assert_eq!(count!(script.sent(witness), Message::Suspect(_)), 0);
        script.pass(Duration::from_millis(1));
        assert_eq!(count!(script.sent(witness), Message::Suspect(_)), 1);
        script.receive(witness, Message::Suspect(term(1, 0)));
        assert!(script.session.is_host());
    }
}

#[test]
fn a_relayed_witness_counts_only_after_many_lost_pings_of_the_successor() {
    let mut script = Script::guest(1, 3).in_round();
    let (host, witness) = (script.link(0), script.connect_guest(2));
    script.input(Input::path_changed(witness, true));
    script.silent.push(host);
    for takes_over in [false, true] {
        script.pass(limits::WATCH_QUIET + limits::SUSPICION);
        assert_eq!(count!(script.sent(witness), Message::Suspect(_)) > 0, takes_over);
        script.receive(witness, Message::Suspect(term(1, 0)));
        assert_eq!(script.session.is_host(), takes_over);
    }
}

#[test]
fn between_rounds_a_relayed_guest_confirms_a_silence_and_follows_the_successor() {
    let mut script = Script::guest(2, 3);
    let (host, successor) = (script.link(0), script.connect_guest(1));
    stall(&mut script, host);
    script.pass(limits::BEACON_TIMEOUT);
    script.receive(successor, Message::Suspect(term(1, 0)));
    assert_eq!(count!(script.sent(successor), Message::Suspect(_)), 1);
    script.receive(successor, Message::Claim(claim(term(2, 1))));
    assert_eq!(script.snapshot().host, Some(player(1)));
}
