//! Connections that break and are made again: to the signalling server, and between players.

use std::time::Duration;

use game::message::Message;
use game::{Control, GameEvent};
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_room::{Connection, Ending, Event, Input, Opening, SocketId};
use sessions::Clients;
use sessions::clients::{config, player};

use crate::SECOND;

const CONNECTED: Connection = Connection::Connected { server: true };

/// `PeerServer` does not tell a client that it is registered again, if it takes the old socket to be
/// open still.
#[test]
fn a_player_whose_old_socket_is_half_open_at_the_server_is_registered_again() {
    let mut clients = Clients::connected(2);
    clients.half_close_sockets(1);
    assert_eq!(clients.snapshot(1).connection, Connection::Connected { server: false });
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(1).connection, CONNECTED);
}

#[test]
fn a_host_whose_old_sockets_are_half_open_at_the_server_can_be_found() {
    let mut clients = Clients::connected(1);
    clients.half_close_sockets(0);
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(0).connection, CONNECTED);
    let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(newcomer).connection, CONNECTED);
}

/// A host alone in its lobby has nothing else to do than to keep its sockets alive.
#[test]
fn a_host_whose_router_has_forgotten_its_sockets_can_be_found() {
    let mut clients = Clients::connected(1);
    clients.pass(60 * SECOND);
    clients.lose_sockets(0);
    clients.pass(12 * SECOND);
    let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(newcomer).connection, CONNECTED);
}

#[test]
fn a_link_whose_path_dies_goes_on_after_a_restart_of_ice() {
    for (offerer_hosts, host, guest) in [(false, 0, 1), (true, 1, 0)] {
        let mut clients = Clients::connected(2);
        if offerer_hosts {
            clients.control(0, Control::HandOver(player(1)));
            clients.pass(SECOND);
        }
        assert_eq!(clients.snapshot(guest).host, Some(player(host)));
        let link = clients.link(guest, host);
        clients.forget(guest);

        clients.cut_path(host, guest);
        clients.pass(10 * SECOND);

        assert_eq!(clients.link(guest, host), link, "the link was made again");
        assert_eq!(clients.snapshot(guest).connection, CONNECTED);
        let changed =
            |event: &GameEvent| matches!(event, GameEvent::Room(Event::HostChanged { .. }));
        assert!(!clients.events(guest).iter().any(changed), "the host changed");
        let answered = clients.sent(host).iter().rev().take(20);
        let pongs =
            answered.filter(|sent| matches!(sent.message, Message::Room(RoomMessage::Pong { .. })));
        assert!(pongs.count() > 0, "the host answers again");
    }
}

#[test]
fn a_player_knows_whom_it_waits_for() {
    let mut clients = Clients::connected(3);
    clients.vanish(0);
    clients.vanish(1);
    clients.pass_until("the host is lost", 5 * SECOND, |clients| {
        clients.snapshot(2).connection != CONNECTED
    });
    assert_eq!(clients.snapshot(2).connection, Connection::Reconnecting);

    let mut clients = Clients::connected(1);
    let newcomer = clients.open(config(1, Opening::Join), Duration::ZERO);
    assert_eq!(clients.snapshot(newcomer).connection, Connection::ReachingServer);
    clients.block_paths();
    clients.deliver(usize::MAX);
    assert_eq!(clients.snapshot(newcomer).connection, Connection::FindingHost);
}

/// A phone changes from one network to another: what it sends to the server gets lost until its socket is
/// closed.
#[test]
fn an_offer_that_was_lost_with_its_socket_is_made_again_on_the_next_one() {
    let mut clients = Clients::connected(2);
    clients.lose_sockets(1);
    clients.cut_path(0, 1);
    let is_alone = |clients: &Clients| clients.snapshot(1).is_host();
    clients.pass_until("it hosts alone", 4 * SECOND, is_alone);

    clients.input(1, Input::SocketClosed { socket: SocketId(1) });
    clients.pass(2 * SECOND);

    for client in 0..2 {
        let connected = clients.snapshot(client).players.iter().filter(|it| it.connected).count();
        assert_eq!(connected, 2, "client {client}");
    }
}

/// The page of a newcomer sleeps after the host has answered it, as on a phone that is locked.
#[test]
fn a_newcomer_that_slept_while_it_connected_connects_when_it_wakes_up() {
    let mut clients = Clients::connected(1);
    let newcomer = clients.open(config(1, Opening::Join), Duration::ZERO);
    while clients.link(newcomer, 0).is_none() {
        assert!(clients.deliver(1), "the host answers");
    }
    clients.deliver(2);

    clients.fall_asleep(newcomer);
    clients.deliver(usize::MAX);
    clients.pass(20 * SECOND);
    clients.wake_up(newcomer);
    clients.pass(3 * SECOND);

    assert_eq!(clients.snapshot(newcomer).connection, CONNECTED);
}

/// Without a path between the two, as between two networks without a relay.
#[test]
fn a_newcomer_without_a_path_to_the_host_knows_it_after_two_rounds_of_dials() {
    let mut clients = Clients::connected(1);
    clients.block_paths();

    let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
    clients.pass(10 * SECOND);
    assert_eq!(
        clients.snapshot(newcomer).connection,
        Connection::FindingHost,
        "the host may have slept"
    );

    clients.pass(11 * SECOND);
    assert_eq!(clients.snapshot(newcomer).connection, Connection::Ended(Ending::NoRoute));
}
