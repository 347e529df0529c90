//! The signalling server, and who takes an address there: neither ends a game that stands.

use game::{Direction, Phase, limits};
use seesaw_protocol::id::{Address, RoomId};
use seesaw_protocol::limits::PROTOCOL_VERSION;
use seesaw_protocol::signalling::{Description, Envelope, Kind, Payload};
use seesaw_room::{Connection, Input, Opening, SocketId};
use sessions::Clients;
use sessions::clients::{GAME, config, player};

use super::{playing, presses};
use crate::SECOND;

/// Everybody plays on to the result, and each press counts.
fn assert_plays_on(clients: &mut Clients) {
    for client in 0..3 {
        assert!(matches!(clients.snapshot(client).connection, Connection::Connected { .. }));
        clients.press(client, Direction::Left, 1);
    }
    clients.pass(16 * SECOND);
    for client in 0..3 {
        assert!(matches!(clients.snapshot(client).phase, Phase::Result { .. }), "client {client}");
        for other in 0..3 {
            assert_eq!(presses(clients, client, player(other)), 2);
        }
    }
}

#[test]
fn somebody_takes_a_players_address_when_its_socket_drops() {
    let mut clients = playing();

    clients.drop_sockets(2);
    let thief = clients.join_mute(config(2, Opening::Join));
    clients.pass(2 * SECOND);
    assert_eq!(clients.snapshot(2).connection, Connection::Connected { server: false });

    clients.vanish(thief);
    clients.pass(8 * SECOND);
    assert_eq!(
        clients.snapshot(2).connection,
        Connection::Connected { server: true },
        "it is back"
    );
}

#[test]
fn somebody_takes_all_addresses_while_the_server_restarts() {
    let mut clients = playing();
    for client in 0..3 {
        clients.drop_sockets(client);
    }
    for client in 0..3 {
        clients.join_mute(config(client, Opening::Join));
    }
    clients.pass(2 * SECOND);
    assert_plays_on(&mut clients);
}

#[test]
fn the_server_says_that_every_address_is_taken() {
    let mut clients = playing();

    for client in 0..3 {
        for socket in (1..4).map(SocketId) {
            clients.input(
                client,
                Input::Signalled { socket, envelope: Envelope::bare(Kind::IdTaken) },
            );
        }
    }

    assert_plays_on(&mut clients);

    let newcomer = clients.join(config(7, Opening::Join), SECOND);
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(newcomer).host, Some(player(0)), "the game can still be found");
}

/// A client gets an offer from this address.
fn offer(clients: &mut Clients, client: usize, from: Address, connection: &str) {
    let payload = Payload {
        connection_id: Some(connection.into()),
        sdp: Some(Description { kind: "offer".into(), sdp: String::new() }),
        ..Payload::default()
    };
    let src = Some(from.to_peer_id());
    let envelope = Envelope { src, payload: Some(payload), ..Envelope::bare(Kind::Offer) };
    clients.handle(client, Input::Signalled { socket: SocketId(1), envelope });
}

/// The server names the senders of messages, and can name whom it likes.
#[test]
fn an_offer_comes_from_another_player_of_the_game() {
    let of = |game, index| Address::Player { room: game, player: player(index) };
    let long = "c".repeat(65);
    for (from, connection, is_answered) in [
        (of(GAME, 7), &long[1..], true),
        (of(GAME, 7), &long[..], false),
        (of(GAME, 0), "itself", false),
        (of(RoomId::from_random(5), 7), "another game", false),
        (Address::Host { room: GAME, index: 0 }, "an address that many can have", false),
    ] {
        let mut clients = Clients::connected(1);

        offer(&mut clients, 0, from, connection);

        assert_eq!(clients.open_links(0), usize::from(is_answered), "{connection}");
    }
}

/// Each offer takes a link for some seconds, and a browser can make only so many connections.
#[test]
fn strangers_have_the_host_make_connections_without_end() {
    let mut clients = Clients::connected(2);

    for index in 0..1_000 {
        offer(&mut clients, 0, Address::Player { room: GAME, player: player(1_000 + index) }, "c");
    }
    let burst = usize::try_from(limits::STRANGERS.burst).expect("small");
    assert_eq!(clients.open_links(0), 1 + burst);

    let guest = Address::Player { room: GAME, player: player(1) };
    for connection in 0..1_000 {
        offer(&mut clients, 0, guest, &connection.to_string());
    }
    assert!(clients.open_links(0) <= 2 + burst, "a later offer replaces the one before");

    clients.pass(SECOND);
    let returned = clients.reload(1, Opening::Join, SECOND);
    let newcomer = clients.join(config(7, Opening::Join), SECOND);
    let connection = |clients: &Clients, client| clients.snapshot(client).connection;
    assert_eq!(connection(&clients, returned), Connection::Connected { server: true });
    clients.pass_until("the newcomer is in the game", 20 * SECOND, |clients| {
        connection(clients, newcomer) == Connection::Connected { server: true }
    });
}

/// Somebody is registered at the game's first host address, and says that it has another version. The host has
/// to take the second one.
#[test]
fn somebody_turns_players_away_at_a_host_address() {
    let mut clients = Clients::new();
    let attacker = clients.open(config(9, Opening::Create), SECOND);
    clients.set_version(attacker, PROTOCOL_VERSION + 1);

    for (index, opening) in [(0, Opening::Create), (1, Opening::Join), (2, Opening::Join)] {
        clients.join(config(index, opening), SECOND);
        clients.pass(SECOND);
    }
    let reloaded = clients.reload(2, Opening::Join, SECOND);
    clients.pass(SECOND);

    for client in [2, reloaded] {
        assert_eq!(clients.snapshot(client).host, Some(player(0)), "client {client}");
    }
}

/// A browser closes a link if it can't use a new description of the other end.
#[test]
fn the_server_restarts_ice_on_links_that_stand() {
    let mut clients = playing();
    let links = [1, 2].map(|guest| clients.link(0, guest));
    for guest in [1, 2] {
        offer(&mut clients, 0, Address::Player { room: GAME, player: player(guest) }, "0-1");
    }
    clients.deliver(usize::MAX);
    assert_eq!([1, 2].map(|guest| clients.link(0, guest)), links);
    assert_plays_on(&mut clients);
}

/// A second page of a player that is in no game yet has nothing but the address.
#[test]
fn a_second_page_of_a_player_ends() {
    let mut clients = Clients::connected(2);
    let second = clients.join(config(1, Opening::Join), SECOND);
    let ended = Connection::Ended(seesaw_room::Ending::Replaced);
    assert_eq!(clients.snapshot(second).connection, ended);
}
