//! No moment at which everybody acts costs the host the square of the number of players: a guest of 100 gets at most
//! twice as many messages as a guest of 16.

use std::collections::BTreeMap;
use std::time::Duration;

use game::gesture::Reaction;
use game::{Control, Direction, Phase};
use seesaw_room::Opening;
use sessions::Clients;
use sessions::clients::{config, player};

use crate::{SECOND, await_result, started};

/// Checks a moment, which returns the most messages that a guest gets in a game of so many players.
#[track_caller]
fn assert_scales(moment: fn(usize) -> usize) {
    let few = moment(16);
    let many = moment(100);
    assert!(many <= 2 * few, "{many} messages with 100 players, {few} with 16");
}

/// The most messages that `host` sends to any one guest during `act`, and in the two seconds after it.
fn most_messages(clients: &mut Clients, host: usize, act: impl FnOnce(&mut Clients)) -> usize {
    clients.forget(host);
    act(clients);
    clients.pass(2 * SECOND);

    let mut by_link = BTreeMap::new();
    for sent in clients.sent(host) {
        *by_link.entry(sent.link).or_default() += 1;
    }
    by_link.into_values().max().expect("the host has guests")
}

/// Lets the guests act one after the other, all within a second.
fn each_guest(clients: &mut Clients, players: usize, act: impl Fn(&mut Clients, usize)) {
    for guest in 1..players {
        act(clients, guest);
        clients.pass(SECOND / u32::try_from(players).expect("at most a hundred"));
    }
}

fn connected_players(clients: &Clients, client: usize) -> usize {
    clients.snapshot(client).players.iter().filter(|player| player.connected).count()
}

/// A game in the last second of its first round, in which everybody has pressed.
fn before_the_end(players: usize) -> Clients {
    let mut clients = started(players, 17_400);
    for client in 0..players {
        clients.press(client, Direction::Left, 1);
        clients.press(client, Direction::Right, 1);
    }
    clients.pass(SECOND / 2);
    clients
}

#[test]
fn arriving() {
    assert_scales(|players| {
        let mut clients = Clients::connected(1);
        let messages = most_messages(&mut clients, 0, |clients| {
            each_guest(clients, players, |clients, guest| {
                clients.join(config(guest, Opening::Join), Duration::ZERO);
            });
        });
        assert_eq!(connected_players(&clients, 2), players);
        messages
    });
}

#[test]
fn getting_ready() {
    assert_scales(|players| {
        let mut clients = Clients::connected(players);
        let messages = most_messages(&mut clients, 0, |clients| {
            each_guest(clients, players, |clients, guest| {
                clients.control(guest, Control::Ready(true));
            });
        });
        let ready = clients.snapshot(2).players.iter().filter(|player| player.ready).count();
        assert_eq!(ready, players - 1);
        messages
    });
}

#[test]
fn changing_profiles() {
    assert_scales(|players| {
        let mut clients = Clients::connected(players);
        most_messages(&mut clients, 0, |clients| {
            each_guest(clients, players, |clients, guest| {
                let profile = seesaw_room::profile(&format!("Q{guest}"), 1).expect("a name");
                clients.control(guest, Control::Profile(profile));
            });
        })
    });
}

#[test]
fn the_countdown() {
    assert_scales(|players| {
        let mut clients = Clients::connected(players);
        most_messages(&mut clients, 0, |clients| clients.control(0, Control::Start))
    });
}

/// The bytes that the host sends while this time passes, without headers.
fn bytes_sent_during(clients: &mut Clients, span: Duration) -> usize {
    clients.pass(span);
    let size = |message| game::message::encode(message).expect("it was sent").len();
    let bytes = clients.sent(0).iter().map(|sent| size(&sent.message)).sum();
    clients.forget(0);
    bytes
}

#[test]
fn the_commitments_of_sixty_players_are_spread_over_the_countdown_even_if_one_leaves() {
    let mut clients = Clients::connected(60);
    clients.pass(5 * SECOND);
    clients.forget(0);
    clients.control(0, Control::Start);

    for second in 0..4 {
        if second == 1 {
            clients.control(59, Control::Leave);
        }
        let bytes = bytes_sent_during(&mut clients, SECOND);
        assert!(bytes < 220_000, "{bytes} bytes in second {second}");
    }

    let whole_state = clients.session(0).state().digest();
    assert!((1..59).all(|guest| clients.session(guest).state().digest() == whole_state));
}

#[test]
fn an_idle_lobby_of_sixty_takes_little() {
    let mut clients = Clients::connected(60);
    bytes_sent_during(&mut clients, 5 * SECOND);

    let bytes = bytes_sent_during(&mut clients, 30 * SECOND);

    let kbit_per_second = 8 * bytes / 30 / 1_000;
    assert!(kbit_per_second < 35, "{kbit_per_second} kbit/s");
}

#[test]
fn the_end_of_a_round() {
    assert_scales(|players| {
        most_messages(&mut before_the_end(players), 0, |clients| await_result(clients, 2, 1))
    });
}

#[test]
fn reactions() {
    assert_scales(|players| {
        let mut clients = Clients::connected(players);
        let reaction = Reaction::try_from(0).expect("there are reactions");
        most_messages(&mut clients, 0, |clients| {
            each_guest(clients, players, |clients, guest| {
                clients.control(guest, Control::React(reaction));
            });
        })
    });
}

#[test]
fn the_podium_and_going_home() {
    assert_scales(|players| {
        let mut clients = before_the_end(players);
        await_result(&mut clients, 2, 1);
        let messages = most_messages(&mut clients, 0, |clients| {
            clients.control(0, Control::EndMatch);
            assert!(matches!(clients.snapshot(2).phase, Phase::Podium { .. }));
            each_guest(clients, players, |clients, turn| {
                // All but one leave, in another order than they came.
                let guest = 7 * turn % players;
                if guest != 2 {
                    clients.control(guest, Control::Leave);
                }
            });
        });
        assert_eq!(connected_players(&clients, 2), 2);
        messages
    });
}

#[test]
fn a_change_of_host() {
    assert_scales(|players| {
        let mut clients = started(players, 5_000);
        let messages = most_messages(&mut clients, 1, |clients| {
            clients.vanish(0);
            clients.pass_until("a new host", SECOND, |clients| clients.session(1).is_host());
        });
        assert_eq!(connected_players(&clients, 2), players - 1);
        messages
    });
}

#[test]
fn a_newcomer_to_a_crowd_sees_everybody_at_once() {
    let mut clients = Clients::connected(30);
    clients.join(config(30, Opening::Join), Duration::ZERO);

    let newcomer = clients.join(config(31, Opening::Join), Duration::ZERO);

    assert_eq!(connected_players(&clients, newcomer), 32);
}

/// Otherwise the guests would have no standby link if the host were lost next.
#[test]
fn a_crowd_learns_at_once_that_the_successor_has_left() {
    let mut clients = Clients::connected(30);
    clients.control(29, Control::Leave);

    clients.control(1, Control::Leave);

    assert!(!clients.session(5).leadership().presence.contains(&player(1)));
}
