//! The reception at somebody else's server, which may return no probes and may refuse a busy address.

use super::server::OwnMessages;
use super::*;

fn public_server(own_messages: OwnMessages) -> Server {
    Server { own_messages, is_foreign: true, ..Server::default() }
}

fn hosting(echoes: Echoes) -> Member {
    let mut host = Member::new(link(), None);
    let situation = Situation { is_host: true, is_connected: true, echoes, ..Situation::default() };
    host.follow(START, situation, || Secret([1; 32]));
    host.keeper_mut().expect("it hosts").set_admission(Admission::Open);
    host
}

#[test]
fn a_host_keeps_the_code_whatever_becomes_of_its_probes() {
    for (own_messages, sessions_finding, sockets) in [
        (OwnMessages::Delivered, Echoes::Unknown, 1),
        (OwnMessages::Dropped, Echoes::Unknown, 1),
        (OwnMessages::CloseSocket, Echoes::Unknown, 2),
        (OwnMessages::CloseSocket, Echoes::Missing, 1),
    ] {
        let case = (own_messages, sessions_finding);
        let mut server = public_server(own_messages);
        let mut host = hosting(sessions_finding);

        server.run(120, &mut [&mut host]);
        assert_eq!(server.opened, sockets, "{case:?}");

        let mut friend = knocker(server.now(), 2);
        server.run(1, &mut [&mut host, &mut friend]);
        assert_eq!(friend.answer(), Answer::Admitted(link()), "{case:?}");
    }
}

#[test]
fn a_host_whose_session_gets_echoes_replaces_a_socket_that_gets_none() {
    let mut server = public_server(OwnMessages::Dropped);
    let mut host = hosting(Echoes::Work);

    server.run(12, &mut [&mut host]);

    assert_eq!(server.opened, 2);
}

#[test]
fn a_host_without_echoes_holds_the_code_again_after_a_sleep_or_in_a_new_network() {
    for (sleep_secs, heard) in [(20, Heard::Tick), (0, Heard::NetworkChanged)] {
        let mut server = public_server(OwnMessages::CloseSocket);
        let mut host = hosting(Echoes::Missing);
        server.run(30, &mut [&mut host]);

        server.ids.clear();
        server.run(sleep_secs, &mut []);
        host.handle_input(server.now(), heard);
        server.run(2, &mut [&mut host]);

        assert_eq!(server.ids.len(), 1, "after a sleep of {sleep_secs} s");
    }
}

#[test]
fn pauses_grow_for_each_side_and_keep_their_limits_at_our_server() {
    for (is_foreign, expected) in [(true, [6, 5, 5]), (false, [14, 24, 9])] {
        let sides: [Box<dyn Side>; 3] = [
            Box::new(keeper()),
            Box::new(knocker(START, 2)),
            Box::new(Finder::new(START, link(), Secret([3; 32]))),
        ];

        let in_a_minute = sides.map(|mut side| {
            let mut server = Server { is_foreign, is_refusing: true, ..Server::default() };
            server.run(60, &mut [&mut *side]);
            server.opened
        });

        assert_eq!(in_a_minute, expected);
    }
}

#[test]
fn a_friend_gets_in_when_the_server_stops_refusing() {
    let mut server = Server { is_refusing: true, ..public_server(OwnMessages::CloseSocket) };
    let mut host = hosting(Echoes::Unknown);
    let mut friend = knocker(START, 2);
    server.run(100, &mut [&mut host, &mut friend]);
    assert_eq!(friend.answer(), Answer::Unreachable);

    server.is_refusing = false;
    server.run(60, &mut [&mut host, &mut friend]);

    assert_eq!(friend.answer(), Answer::Admitted(link()));
}
