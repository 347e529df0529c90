//! Dials, candidates, and the end of links.

use alloc::string::ToString;
use alloc::vec::Vec;

use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::Address;
use seesaw_protocol::peer::Message;
use seesaw_protocol::signalling::{Candidate, Description, Envelope, Kind, Payload};

use super::Script;
use crate::count;
use crate::testing::{ROOM, SECOND, address, config, hello, player, renaming, replica, term};
use crate::{Command, Config, Ending, Input, LinkId, Opening, SocketId, limits};

const fn host_address(index: u8) -> Address {
    Address::Host { room: ROOM, index }
}

#[test]
fn a_host_dials_each_host_address_that_is_taken() {
    let mut script = Script::host(1);
    script.signal(SocketId(2), Kind::IdTaken);
    script.signal(SocketId(3), Kind::IdTaken);
    assert_eq!(script.dialled, [host_address(0), host_address(1)]);
}

#[test]
fn a_guest_gives_up_its_other_dials_when_it_has_found_the_host() {
    let mut script = Script::new(config(1, Opening::Join), true);
    assert_eq!(script.dialled, [host_address(0)]);
    let host = script.connect(Side::Offerer, &hello(0, Some(term(1, 0))));
    assert_eq!(Vec::from_iter(script.room().connections.iter().map(|(id, _)| id)), [host]);
}

#[test]
fn a_newcomer_that_wakes_up_begins_its_search_again() {
    let mut script = Script::new(config(1, Opening::Join), true);
    script.input(Input::Resumed);
    assert_eq!(script.dialled, [host_address(0); 2]);
}

#[test]
fn a_hidden_page_does_not_ask_to_be_woken() {
    let mut script = Script::host(2);
    script.lose(1);
    script.input(Input::Unloading);
    assert_eq!(script.session.next_wake(), None);
}

#[test]
fn a_search_dials_the_lost_host_unless_its_player_is_linked() {
    for is_linked in [false, true] {
        let mut script = Script::guest(2, 3);
        script.lose(0);
        if is_linked {
            let reloaded =
                seesaw_protocol::peer::Hello { incarnation: 1, ..hello(0, Some(term(1, 0))) };
            script.connect(Side::Answerer, &reloaded);
        }

        script.pass(limits::CLAIM_TIMEOUT / 2);

        assert_eq!(script.dialled[usize::from(!is_linked)..], [host_address(0)]);
        assert_eq!(script.dialled.contains(&address(0)), !is_linked);
    }
}

fn candidate() -> Candidate {
    Candidate {
        candidate: "a path".into(),
        sdp_mid: None,
        sdp_m_line_index: None,
        username_fragment: None,
    }
}

/// Player 1 signals a candidate for a link.
fn signal_candidate(script: &mut Script, link: LinkId) {
    let payload = Some(Payload {
        connection_id: Some(link.0.to_string()),
        candidate: Some(candidate()),
        ..Payload::default()
    });
    let src = Some(address(1).to_peer_id());
    let envelope = Envelope { src, payload, ..Envelope::bare(Kind::Candidate) };
    script.input(Input::Signalled { socket: SocketId(1), envelope });
}

#[test]
fn too_many_candidates_end_an_attempt_but_not_a_link_that_works() {
    let mut script = Script::host(2);
    let working = script.link(1);
    let attempt = script.attempt(Side::Answerer, address(1));

    for link in [working, attempt] {
        script.clear();
        for _ in 0..=limits::CANDIDATES {
            signal_candidate(&mut script, link);
        }

        assert_eq!(count!(script.commands, Command::TakeCandidate { .. }), limits::CANDIDATES);
        assert_eq!(script.is_open(link), link == working);
    }
}

#[test]
fn a_candidate_of_this_side_follows_its_description() {
    let mut script = Script::host(1);
    let link = script.attempt(Side::Offerer, address(1));

    script.input(Input::Gathered { link, candidate: candidate() });
    let description = Description { kind: "offer".into(), sdp: "a description".into() };
    script.input(Input::Described { link, description });

    let kind = |command: &Command| match command {
        Command::Signal { envelope, .. } => Some(envelope.kind),
        _ => None,
    };
    assert_eq!(
        Vec::from_iter(script.commands.iter().filter_map(kind)),
        [Kind::Offer, Kind::Candidate]
    );
}

#[test]
fn only_a_dial_to_a_further_host_address_holds_its_candidates_until_it_is_answered() {
    for (index, before_answer) in [(0, 2), (1, 1), (2, 1)] {
        let mut script = Script::host(1);
        let link = script.attempt(Side::Offerer, host_address(index));
        let description = Description { kind: "offer".into(), sdp: "a description".into() };
        let count_signals = |script: &Script| count!(script.commands, Command::Signal { .. });

        script.input(Input::Described { link, description: description.clone() });
        script.input(Input::Gathered { link, candidate: candidate() });
        assert_eq!(count_signals(&script), before_answer, "address {index}");

        let connection_id = Some(link.0.to_string());
        let payload = Some(Payload { connection_id, sdp: Some(description), ..Payload::default() });
        let src = Some(host_address(index).to_peer_id());
        let envelope = Envelope { src, payload, ..Envelope::bare(Kind::Answer) };
        script.input(Input::Signalled { socket: SocketId(1), envelope });
        assert_eq!(count_signals(&script), 2, "address {index}");
    }
}

#[test]
fn a_message_counts_although_its_link_is_lost_while_it_is_verified() {
    let mut script = Script::host(2);
    let link = script.link(1);
    assert_eq!(script.room().peers.get(link).map(crate::Peer::replica), Some(replica(1)));

    script.verifies = false;
    script.receive(link, Message::from(renaming(1)));
    script.lose(1);
    assert!(script.room().statistics(script.now, script.state(), &|_| false).links.is_empty());
    assert!(script.room().peers.get(link).is_some());

    script.input(Input::Verified { link, are_valid: true });
    assert_eq!(script.state().profile(player(1)), Some(&crate::testing::profile("Bo")));
    assert!(script.room().peers.get(link).is_none());
}

#[test]
fn a_player_that_leaves_closes_every_link() {
    let mut script = Script::host(3);
    script.attempt(Side::Offerer, host_address(1));
    script.act(|plain, room| room.end(plain, Ending::Left));
    assert_eq!(count!(script.commands, Command::Close { .. }), 3);
}

#[test]
fn each_ping_has_a_number_of_its_own_and_reports_the_last_round_trip() {
    let mut script = Script::guest(1, 2);
    assert_eq!(
        script.room().statistics(script.now, script.state(), &|_| false).clock_samples,
        limits::CLOCK_BURST
    );

    let host = script.link(0);
    script.silent.push(host);
    script.receive(host, Message::Ping { nonce: 0, round_trip_ms: Some(40) });
    script.clear();

    script.pass(limits::CLOCK_INTERVAL + limits::CLOCK_RETRY);

    let ping = |message| match message {
        Message::Ping { nonce, round_trip_ms } => Some((nonce, round_trip_ms)),
        _ => None,
    };
    let pings = Vec::from_iter(script.sent(host).into_iter().filter_map(ping));
    assert!(matches!(pings[..], [(first, Some(40)), (second, _)] if first != second), "{pings:?}");
}

#[test]
fn a_host_that_never_reached_the_server_gives_up_only_if_it_is_alone() {
    for has_guest in [false, true] {
        let mut script = Script::new(config(0, Opening::Create), false);
        script.conditions().needs_newcomers = true;
        if has_guest {
            script.connect(Side::Answerer, &hello(1, None));
        }
        script.pass(5 * SECOND);
        assert_eq!(script.ending(), (!has_guest).then_some(Ending::ServerUnreachable));
    }
}

#[test]
fn pages_with_different_seeds_dial_a_lost_server_at_different_times() {
    let retry = |seed| Script::new(Config { seed, ..config(1, Opening::Join) }, false);
    assert_ne!(retry(2).session.next_wake(), retry(4).session.next_wake());
}

#[test]
fn a_hidden_page_is_told_apart_from_an_ended_session() {
    use crate::LeadershipRole::{Ended, Unloaded};
    let mut script = Script::host(1);
    script.input(Input::Unloading);
    assert_eq!(script.room().leadership().role, Unloaded);
    script.act(|plain, room| room.end(plain, Ending::Left));
    assert_eq!(script.room().leadership().role, Ended);
}
