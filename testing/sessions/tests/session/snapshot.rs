//! The part of a snapshot about each player's connection and choices.

use game::{Control, Direction, Phase, PlayerSnapshot};
use seesaw_protocol::profile::{Participation, Profile};
use seesaw_room::{Config, Opening};
use sessions::Clients;
use sessions::clients::{config, player};
use std::time::Duration;

use crate::{SECOND, started};

/// A player in the snapshot of a client.
fn row(clients: &Clients, client: usize, of: usize) -> PlayerSnapshot {
    clients.snapshot(client).player(player(of)).expect("everybody is in the lobby").clone()
}

#[test]
fn every_snapshot_contains_every_round_trip_to_the_host() {
    let mut clients = Clients::connected(3);
    clients.pass(2 * SECOND);
    // The network takes no time.
    let measured = Some(Duration::ZERO);
    for client in [0, 2] {
        let round_trips = [0, 1, 2].map(|of| row(&clients, client, of).round_trip);
        assert_eq!(round_trips, [None, measured, measured], "client {client}");
    }
}

#[test]
fn every_snapshot_contains_who_chose_to_watch() {
    let mut clients = Clients::connected(2);
    let PlayerSnapshot { name, colour, .. } = row(&clients, 1, 1);
    let profile = Profile::new(name, colour);
    let participation = Participation::Spectator;

    clients.control(1, Control::Profile(Profile { participation, ..profile }));

    for client in [0, 1] {
        let watching = row(&clients, client, 1);
        assert_eq!(watching.participation, participation, "client {client}");
        assert!(!watching.plays, "client {client}");
        assert_eq!(row(&clients, client, 0).participation, Participation::Player);
    }
}

/// The page that chose the name in use was closed, and what it had saved is gone.
#[test]
fn a_player_who_returns_has_the_name_that_it_chose_last() {
    let mut clients = Clients::connected(3);
    let profile_named = |name| seesaw_room::profile(name, 1).expect("letters are a name");
    clients.control(1, Control::Profile(profile_named("Ana")));
    clients.vanish(1);
    clients.pass(SECOND);

    let profile = profile_named("Anna");
    let returned = clients
        .join(Config { incarnation: 1, profile, ..config(1, Opening::Join) }, Duration::ZERO);
    clients.pass(SECOND);

    for client in [0, 2, returned] {
        assert_eq!(row(&clients, client, 1).name.as_str(), "Anna", "client {client}");
    }
}

/// The others have seen the profile change step by step.
#[test]
fn a_newcomer_knows_a_player_that_has_changed_its_name_two_thousand_times() {
    let mut clients = Clients::connected(2);
    for _ in 0..1_000 {
        for name in ["Anna", "Ana"] {
            let profile = seesaw_room::profile(name, 1).expect("letters are a name");
            clients.control(1, Control::Profile(profile));
        }
        clients.pass(Duration::from_millis(100));
    }

    let newcomer = clients.join(config(2, Opening::Join), Duration::ZERO);
    clients.pass(SECOND);

    assert_eq!(row(&clients, newcomer, 1).name.as_str(), "Ana");
}

/// A program presses each key ten times a second, and its timer is late by up to half a millisecond. Hands
/// vary more.
#[test]
fn a_result_shows_whose_presses_are_as_regular_as_those_of_a_program() {
    let mut clients = started(3, 3_500);

    for press in 0..130 {
        clients.press(1, Direction::Left, 1);
        clients.pass(Duration::from_micros(50_000 + press % 2 * 500));
        clients.press(1, Direction::Right, 1);
        let early = Duration::from_millis(press * press % 11 * 4);
        clients.pass(early);
        clients.press(2, Direction::Right, 1);
        clients.pass(Duration::from_millis(50) - early);
    }
    clients.pass(8 * SECOND);

    for client in [0, 1, 2] {
        assert!(matches!(clients.snapshot(client).phase, Phase::Result { .. }), "client {client}");
        let is_mechanical = [0, 1, 2].map(|of| row(&clients, client, of).is_mechanical);
        assert_eq!(is_mechanical, [false, true, false], "client {client}");
    }

    clients.control(0, Control::Next);
    clients.pass(SECOND);
    assert!(!row(&clients, 0, 1).is_mechanical, "the next round has just begun");
}

#[test]
fn regular_presses_are_not_held_against_a_player_in_the_next_round_or_match() {
    for controls in [vec![Control::Next], vec![Control::ToLobby, Control::Start]] {
        let mut clients = started(2, 3_500);
        for press in 0..100 {
            clients.press(1, Direction::Left, 1);
            clients.pass(Duration::from_micros(100_000 + press % 2 * 500));
        }
        crate::await_result(&mut clients, 0, 20);
        assert!(row(&clients, 0, 1).is_mechanical);

        for control in controls {
            clients.control(0, control);
        }
        crate::await_result(&mut clients, 0, 20);
        assert!(!row(&clients, 0, 1).is_mechanical);
    }
}
