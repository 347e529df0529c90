//! The terms that a session believes, and its answers to claims.

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::Message;

use super::Script;
use crate::election::{Input, Via};
use crate::testing::SECOND;
use crate::testing::{address, claim, hello, player, removal, term};
use crate::{SocketId, count, limits};

#[test]
fn a_peer_that_names_a_lower_term_is_told_the_present_one() {
    let digest = |claim| Message::Digest(Some(claim));
    for message in [Message::Claim, digest] {
        for (number, answers) in [(0, 1), (1, 0)] {
            let mut script = Script::host(2);
            script.receive(script.link(1), message(claim(term(number, 0))));
            assert_eq!(count!(script.sent(script.link(1)), Message::Claim(_)), answers);
        }
    }
}

#[test]
fn a_guest_that_comes_back_from_another_host_gets_the_presence_once() {
    let mut script = Script::host(2);
    let link = script.link(1);
    let reports = [term(0, 1), term(0, 1), term(1, 0), term(1, 0)].map(|term| {
        script.clear();
        script.receive(link, Message::Claim(claim(term)));
        count!(script.sent(link), Message::Presence(..))
    });
    assert_eq!(reports, [0, 0, 1, 0]);
}

#[test]
fn a_guest_that_connects_again_does_not_change_the_term() {
    let mut script = Script::host(2);
    script.lose(1);
    script.connect(Side::Answerer, &hello(1, Some(term(1, 0))));
    assert_eq!(script.state().host_term(), Some(term(1, 0)));
}

#[test]
fn the_incumbent_sends_its_next_claim_to_the_rival_alone() {
    let mut script = Script::incumbent(3);
    script.receive(script.link(2), Message::Claim(claim(term(2, 2))));
    let next = Message::Claim(claim(term(3, 0)));
    assert_eq!([1, 2].map(|index| script.sent(script.link(index)).contains(&next)), [false, true]);
}

/// Player 2 takes itself for the incumbent too. It outbids each term of player 0, for this many seconds.
fn contest(script: &mut Script, seconds: u32) {
    let mut outbid = 0;
    for _ in 0..100 * seconds {
        let known = script.state().host_term().unwrap();
        if script.is_host() && known.number > outbid {
            outbid = known.number;
            script.receive(script.link(2), Message::Claim(claim(term(outbid + 1, 2))));
        } else {
            script.pass(SECOND / 100);
        }
    }
}

#[test]
fn of_two_hosts_that_outbid_each_other_the_one_without_the_server_steps_down() {
    let mut script = Script::incumbent(3);
    script.input(crate::Input::SocketClosed { socket: SocketId(2) });
    contest(&mut script, 1);
    assert_eq!(script.room().role().host_link(), Some(script.link(2)));
    assert_eq!(script.state().host_term(), Some(term(4, 2)));
}

/// The script's server never answers a heartbeat on the socket of the host address.
#[test]
fn a_host_whose_socket_has_died_unnoticed_steps_down_before_its_rival_loses_the_link() {
    let mut script = Script::incumbent(3);
    contest(&mut script, 4);
    assert!(script.is_host(), "a host with the address stays");

    contest(&mut script, 8);
    assert_eq!(script.room().role().host_link(), Some(script.link(2)));
    assert!(script.state().host_term().unwrap().number < 30);
    assert!(script.refusals().is_empty());
}

#[test]
fn an_incumbent_without_the_server_keeps_its_place_against_a_rival_that_gives_way() {
    let mut script = Script::incumbent(3);
    script.input(crate::Input::SocketClosed { socket: SocketId(2) });
    for number in [2, 4] {
        script.receive(script.link(2), Message::Claim(claim(term(number, 2))));
        script.receive(script.link(2), Message::Claim(claim(term(number + 1, 0))));
        script.pass(limits::OUTBID_PAUSE);
        assert_eq!(script.state().host_term(), Some(term(number + 1, 0)));
    }
}

#[test]
fn a_host_dials_one_absent_member_at_a_time_that_is_said_to_host() {
    let mut script = Script::host(5);
    script.lose(3);
    script.lose(4);
    script.attempt(Side::Answerer, address(8));

    // Player 2 is connected, and player 9 is a stranger.
    for holder in [2, 9, 3, 4] {
        script.receive(script.link(1), Message::Claim(claim(term(2, holder))));
    }

    assert_eq!(script.dialled, [address(3)]);
    assert!(script.is_host());
    assert!(script.refusals().is_empty());
}

#[test]
fn a_guest_takes_over_only_if_its_own_host_names_a_term_that_is_over() {
    for sender in [0, 1] {
        let mut script = Script::guest(2, 4);
        script.connect_guest(1);
        script.merge(&removal(3));
        script.elect(Input::Claim(script.link(sender), Some(claim(term(2, 3))), Via::Deferred));
        assert_eq!(script.is_host(), sender == 0);
    }
}

#[test]
fn a_guest_follows_the_term_in_a_delta_of_its_host() {
    let delta = |host| RoomDelta { claim: Some(claim(term(2, host))), ..RoomDelta::default() };
    let mut script = Script::guest(2, 3);
    let standby = script.connect_guest(1);
    script.receive(script.link(0), Message::from(delta(1)));
    assert_eq!(script.room().election.role().host_link(), Some(standby));

    let mut script = Script::guest(2, 3);
    script.receive(script.link(0), Message::from(delta(2)));
    assert!(script.is_host());
    assert_eq!(script.known_host(), Some(player(2)));
}
