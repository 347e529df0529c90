//! Players whose pages slept or whose networks were gone, and who come back to a later round or pause.

use game::settings::Settings;
use game::{Control, Direction, Phase};
use sessions::Clients;
use sessions::clients::player;

use crate::{SECOND, at_result, left, ready, started};

/// All clients are connected, and show a result.
fn assert_at_result(clients: &Clients, what: &str) {
    for client in 0..clients.count() {
        let snapshot = clients.snapshot(client);
        assert!(matches!(snapshot.phase, Phase::Result { .. }), "client {client}, {what}");
        assert!(snapshot.players.iter().all(|player| player.connected), "client {client}, {what}");
    }
}

/// It was next in the line of succession, so it takes the host's place until it meets the host.
#[test]
fn a_phone_that_slept_through_the_start_of_a_round_does_not_start_it_again() {
    for mut clients in [Clients::connected(4), at_result(4)] {
        ready(&mut clients, &[1, 2, 3]);
        clients.fall_asleep(1);
        clients.pass(16 * SECOND);
        let before = clients.snapshot(0);
        assert!(matches!(before.phase, Phase::Playing { .. }));

        clients.wake_up(1);
        clients.pass(SECOND);

        for client in 0..4 {
            let snapshot = clients.snapshot(client);
            assert!(matches!(snapshot.phase, Phase::Playing { .. }), "client {client}");
            assert_eq!(snapshot.round, before.round);
            assert!(snapshot.player(player(0)).expect("it hosts").plays, "client {client}");
        }
    }
}

#[test]
fn a_host_that_slept_does_not_end_a_pause_that_the_others_hold() {
    let mut clients = at_result(3);
    clients.fall_asleep(0);
    clients.pass(4 * SECOND);
    clients.control(2, Control::Hold);
    clients.pass(10 * SECOND);

    clients.wake_up(0);
    clients.pass(10 * SECOND);

    for client in 0..3 {
        let snapshot = clients.snapshot(client);
        assert!(matches!(snapshot.phase, Phase::Result { .. }), "client {client}");
        assert!(snapshot.player(player(0)).expect("it is back").connected, "client {client}");
    }
}

/// It has played the round to its end alone, and has a result with a deadline of its own.
#[test]
fn a_player_whose_network_comes_back_does_not_end_a_pause_that_the_others_hold() {
    for away in 0..3 {
        let mut clients = started(4, 10_000);
        clients.lose_network(away);
        clients.pass(10 * SECOND);
        clients.control(3, Control::Hold);
        clients.pass(SECOND);

        clients.restore_network(away);
        clients.pass(20 * SECOND);

        assert_at_result(&clients, &format!("{away} was away"));
    }
}

/// The first one has gone to the podium alone meanwhile.
#[test]
fn a_pause_stays_held_while_two_players_lose_their_networks() {
    let mut clients = Clients::connected(3);
    clients.control(0, Control::Settings(Settings::default().with_rounds(1)));
    clients.control(0, Control::Start);
    clients.pass(10 * SECOND);
    clients.lose_network(1);
    clients.pass(10 * SECOND);
    clients.control(2, Control::Hold);
    clients.lose_network(2);
    clients.pass(10 * SECOND);
    assert!(matches!(clients.snapshot(1).phase, Phase::Podium { .. }));

    for away in [1, 2] {
        clients.restore_network(away);
        clients.pass(10 * SECOND);
    }

    assert_at_result(&clients, "two were away");
}

#[test]
fn a_host_without_a_network_in_a_held_pause_learns_of_the_rounds_that_others_have_played() {
    let mut clients = at_result(3);
    clients.control(0, Control::Hold);
    clients.lose_network(0);
    clients.pass(6 * SECOND);
    ready(&mut clients, &[1, 2]);
    clients.pass(5 * SECOND);
    clients.press(1, Direction::Left, 3);
    clients.pass(16 * SECOND);
    clients.control(2, Control::Leave);

    clients.restore_network(0);
    clients.pass(12 * SECOND);

    for client in 0..2 {
        let snapshot = clients.snapshot(client);
        assert!(snapshot.round >= 2, "client {client}");
        let others = snapshot.player(player(1)).expect("it is there");
        assert!(others.connected, "client {client}: {others:?}");
        assert!(others.total_presses >= 7, "client {client}: {others:?}");
    }
}

#[test]
fn a_host_that_slept_through_two_matches_does_not_bring_the_first_one_back() {
    let mut clients = at_result(3);
    clients.fall_asleep(0);
    clients.pass(6 * SECOND);
    for _ in 0..2 {
        clients.control(1, Control::EndMatch);
        clients.control(1, Control::ToLobby);
        clients.control(1, Control::Start);
        clients.pass(60 * SECOND);
    }
    clients.control(2, Control::Leave);

    clients.wake_up(0);
    clients.pass(12 * SECOND);

    for client in 0..2 {
        assert_eq!(clients.snapshot(client).match_no, 3, "client {client}");
    }
}

#[test]
fn a_host_without_a_network_does_not_begin_the_next_round_alone() {
    let mut clients = at_result(3);
    let left = left(&clients, 0);
    clients.pass(left - 2 * SECOND);
    clients.lose_network(0);
    clients.pass(9 * SECOND);
    assert_eq!(clients.snapshot(1).round, 2);
    assert_eq!(clients.snapshot(0).round, 1);
}

#[test]
fn a_player_who_was_ready_at_the_podium_stays_there_without_a_network() {
    let mut clients = at_result(3);
    clients.control(0, Control::EndMatch);
    ready(&mut clients, &[2]);
    clients.lose_network(2);
    clients.pass(9 * SECOND);
    assert!(clients.snapshot(2).is_host(), "it is alone");
    assert!(matches!(clients.snapshot(2).phase, Phase::Podium { .. }));
}

/// One of them does not know that the pause is held, and may host when they meet.
#[test]
fn two_players_who_were_alone_hear_each_other_before_a_pause_ends() {
    let mut clients = at_result(2);
    clients.pass(SECOND);
    clients.lose_network(1);
    clients.pass(SECOND / 2);
    clients.control(0, Control::Hold);
    clients.pass(3 * SECOND / 2);
    clients.lose_network(0);
    clients.pass(5 * SECOND);

    clients.restore_network(1);
    clients.restore_network(0);

    for _ in 0..10 {
        clients.pass(SECOND);
        for client in 0..2 {
            assert_eq!(clients.snapshot(client).round, 1, "client {client}");
        }
    }
    assert!(clients.snapshot(1).players.iter().all(|player| player.connected));
}

#[test]
fn a_player_that_comes_back_in_the_second_half_of_a_pause_plays_the_next_round() {
    for away in 5..20 {
        let mut clients = Clients::connected(3);
        clients.control(0, Control::Start);
        clients.pass((24 - away) * SECOND);
        clients.lose_network(2);
        clients.pass(away * SECOND);

        clients.restore_network(2);
        clients.pass(5 * SECOND);

        for client in 0..3 {
            let snapshot = clients.snapshot(client);
            assert!(matches!(snapshot.phase, Phase::Countdown { .. }), "client {client}");
            let plays = snapshot.players.iter().all(|player| player.plays);
            assert!(plays, "client {client}, after {away} s without a network");
        }
    }
}
