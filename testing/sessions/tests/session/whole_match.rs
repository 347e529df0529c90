//! A game is made, joined and played to the end, without faults.

use std::time::Duration;

use game::settings::Settings;
use game::{Action, Admission, Control, Direction, GameEvent, Phase, StartGate};
use seesaw_room::{Connection, Ending, Event, Input, Opening};
use sessions::Clients;
use sessions::clients::{config, player};

use crate::{SECOND, started};

/// Waits from the countdown until the round runs, for every client.
fn play(clients: &mut Clients) {
    for client in 0..clients.count() {
        let phase = clients.snapshot(client).phase;
        assert!(matches!(phase, Phase::Countdown { .. }), "client {client}");
    }
    clients.pass(Duration::from_millis(3_450));
    for client in 0..clients.count() {
        let phase = clients.snapshot(client).phase;
        assert!(matches!(phase, Phase::Playing { .. }), "client {client}");
    }
}

/// The numbers in a player's row of the scoreboard.
#[derive(Debug, PartialEq)]
struct Row {
    positive: u64,
    negative: u64,
    balanced: u64,
    points: u64,
}

const ZEROS: Row = Row { positive: 0, negative: 0, balanced: 0, points: 0 };

/// A player's row, as a client sees it.
fn row(clients: &Clients, client: usize, of: usize) -> Row {
    let snapshot = clients.snapshot(client);
    let row = snapshot.player(player(of)).expect("everybody knows every player");
    Row {
        positive: row.positive,
        negative: row.negative,
        balanced: row.balanced,
        points: row.points,
    }
}

#[test]
fn the_worked_example_is_played_over_a_whole_match() {
    let mut clients = Clients::connected(3);
    clients.control(0, Control::Start);

    for round in 1..=3_u8 {
        play(&mut clients);
        assert_eq!(row(&clients, 2, 0).positive, 0, "round {round} starts from zero");

        clients.press(0, Direction::Right, 2);
        clients.press(0, Direction::Left, 4);
        clients.press(1, Direction::Right, 5);
        clients.press(1, Direction::Left, 4);
        clients.pass(SECOND);
        for client in 0..3 {
            assert_eq!(
                row(&clients, client, 1).balanced,
                4,
                "client {client}, while the round runs"
            );
        }

        clients.pass(15 * SECOND);
        for client in 0..3 {
            let snapshot = clients.snapshot(client);
            let result = Phase::Result { winners: vec![player(1)], last: round == 3 };
            assert_eq!(snapshot.phase, result, "client {client}");
            assert_eq!(snapshot.round, round);
            assert_eq!(snapshot.pot, 7);
            let loser = Row { positive: 2, negative: 4, balanced: 2, points: 0 };
            assert_eq!(row(&clients, client, 0), loser);
            let winner =
                Row { positive: 5, negative: 4, balanced: 4, points: 7 * u64::from(round) };
            assert_eq!(row(&clients, client, 1), winner);
            assert_eq!(snapshot.players[0].id, player(1), "in order of rank");
            assert_eq!(snapshot.players.iter().map(|p| p.rank).collect::<Vec<_>>(), [1, 2, 3]);
        }

        clients.control(0, Control::Next);
    }

    for (client, pressed) in [(6, 12), (15, 12), (0, 0)].into_iter().enumerate() {
        let podium = Phase::Podium { winners: vec![player(1)] };
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.phase, podium);
        assert_eq!((snapshot.pressed.positive, snapshot.pressed.negative), pressed);
    }

    clients.control(0, Control::ToLobby);
    for client in 0..3 {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.phase, Phase::Lobby, "client {client}");
        assert_eq!(snapshot.players.len(), 3, "client {client}");
        assert_eq!(row(&clients, client, 1), ZEROS, "a new match has no points yet");
    }
}

#[test]
fn every_client_sees_every_player_in_the_lobby() {
    let clients = Clients::connected(4);

    for client in 0..4 {
        let snapshot = clients.snapshot(client);
        let ids: Vec<_> = snapshot.players.iter().map(|player| player.id).collect();
        assert_eq!(ids, (0..4).map(player).collect::<Vec<_>>(), "in order of arrival");
        assert_eq!(snapshot.connection, Connection::Connected { server: true });
        assert_eq!(snapshot.host, Some(player(0)));
        let start = if client == 0 { StartGate::Ready } else { StartGate::NotHost };
        assert_eq!(snapshot.start, start);
    }

    let joined = |event: &&GameEvent| matches!(event, GameEvent::Room(Event::Joined { .. }));
    assert_eq!(clients.events(1).iter().filter(joined).count(), 2);
}

#[test]
fn a_host_alone_cannot_start() {
    let mut clients = Clients::connected(1);
    assert_eq!(clients.snapshot(0).start, StartGate::Alone);
    clients.control(0, Control::Start);
    clients.control(0, Control::Ready(true));
    clients.pass(20 * SECOND);
    assert_eq!(clients.snapshot(0).phase, Phase::Lobby);
}

#[test]
fn a_guest_cannot_do_what_only_the_host_may_do() {
    let lobby = Clients::connected(2);
    let mut result = lobby.clone();
    result.control(0, Control::Start);
    result.pass(20 * SECOND);
    let mut podium = result.clone();
    podium.control(0, Control::EndMatch);

    for mut clients in [lobby, result, podium] {
        for control in [
            Control::Start,
            Control::Next,
            Control::ToLobby,
            Control::Rematch(Settings::default()),
            Control::EndMatch,
            Control::HandOver(player(1)),
            Control::Admit(Admission::Closed),
            Control::Settings(Settings::new(1, 5).unwrap()),
            Control::Remove(player(0)),
        ] {
            let before = clients.session(1).state().clone();
            clients.control(1, control.clone());
            assert_eq!(clients.session(1).state(), &before, "{control:?}");
        }
    }
}

#[test]
fn a_match_that_is_given_up_in_its_first_round_has_no_podium() {
    let mut clients = started(2, 4_000);
    clients.press(1, Direction::Left, 2);

    clients.control(0, Control::ToLobby);

    for snapshot in [0, 1].map(|client| clients.snapshot(client)) {
        assert_eq!(snapshot.phase, Phase::Lobby);
        assert_eq!(snapshot.match_no, 2);
        assert_eq!(snapshot.wins, []);
    }
}

#[test]
fn a_round_that_runs_keeps_its_settings_and_its_match() {
    let mut clients = crate::at_result(2);
    clients.control(0, Control::Next);
    clients.pass(4 * SECOND);
    let before = clients.session(1).state().clone();

    for control in [
        Control::Settings(Settings::new(1, 5).expect("within the bounds")),
        Control::ToLobby,
        Control::Rematch(Settings::default()),
        Control::Start,
        Control::Next,
    ] {
        clients.control(0, control);
        assert_eq!(clients.session(1).state(), &before);
    }
}

#[test]
fn a_round_is_counted_down_played_and_tallied_at_exact_instants() {
    let mut clients = Clients::connected(2);
    clients.control(0, Control::Start);
    let micro = Duration::from_micros(1);

    clients.pass(Duration::from_millis(3_400) - micro);
    assert_eq!(clients.snapshot(0).phase, Phase::Countdown { left: micro });

    clients.pass(micro);
    assert_eq!(clients.snapshot(0).phase, Phase::Playing { left: 15 * SECOND });

    clients.pass(15 * SECOND - micro);
    assert_eq!(clients.snapshot(0).phase, Phase::Playing { left: micro });

    clients.pass(micro);
    assert!(matches!(clients.snapshot(0).phase, Phase::Tally { .. }));
}

#[test]
fn the_hosts_settings_apply_to_everybody() {
    let mut clients = Clients::connected(2);
    let settings = Settings::new(1, 5).unwrap();
    clients.control(0, Control::Settings(settings));
    assert_eq!(clients.snapshot(1).settings, settings);
    clients.control(0, Control::Start);
    play(&mut clients);
    clients.pass(6 * SECOND);
    assert_eq!(clients.snapshot(1).phase, Phase::Result { winners: vec![], last: true });
}

#[test]
fn a_press_counts_if_its_own_time_stamp_is_within_the_round() {
    let mut clients = Clients::connected(2);
    clients.press(1, Direction::Right, 1);
    clients.control(0, Control::Start);
    clients.press(1, Direction::Right, 1);

    play(&mut clients);
    clients.press(1, Direction::Right, 1);
    clients.pass(Duration::from_millis(14_900));
    let in_time = clients.local(1);

    clients.pass(Duration::from_millis(70));
    assert!(matches!(clients.snapshot(1).phase, Phase::Tally { .. }));
    clients.press(1, Direction::Right, 1);
    // A key event that waited in the browser's queue.
    clients.act(1, Action::Press { direction: Direction::Left, at: in_time });
    clients.pass(SECOND);

    assert_eq!(row(&clients, 0, 1), Row { positive: 1, negative: 1, balanced: 1, points: 1 });
}

#[test]
fn a_newcomer_during_a_round_watches_until_the_next_one() {
    let mut clients = Clients::connected(2);
    clients.control(0, Control::Start);
    play(&mut clients);

    let late = clients.join(config(2, Opening::Join), Duration::from_secs(5));
    clients.pass(SECOND);
    assert!(matches!(clients.snapshot(late).phase, Phase::Playing { .. }));

    clients.press(late, Direction::Right, 1);
    clients.pass(16 * SECOND);
    assert_eq!(row(&clients, 0, 2), ZEROS);
    assert!(!clients.snapshot(0).player(player(2)).unwrap().plays);

    clients.control(0, Control::Next);
    play(&mut clients);
    clients.press(late, Direction::Right, 1);
    clients.pass(SECOND);
    assert_eq!(row(&clients, 0, 2).positive, 1);
}

#[test]
fn a_player_that_leaves_is_shown_as_gone_and_keeps_its_count() {
    let mut clients = Clients::connected(3);
    clients.control(0, Control::Start);
    play(&mut clients);
    clients.press(2, Direction::Right, 3);

    clients.control(2, Control::Leave);
    assert_eq!(clients.snapshot(2).connection, Connection::Ended(Ending::Left));
    for client in 0..2 {
        let row = clients.snapshot(client).player(player(2)).cloned();
        assert!(!row.unwrap().connected, "client {client}, at the same instant");
    }

    clients.pass(Duration::from_millis(16));
    for client in 0..2 {
        assert_eq!(
            row(&clients, client, 2).positive,
            3,
            "its last presses were sent before its goodbye"
        );
    }

    clients.pass(5 * SECOND);
    for client in 0..2 {
        assert!(
            clients
                .events(client)
                .iter()
                .any(|event| matches!(event, GameEvent::Room(Event::Left { .. })))
        );
    }
}

#[test]
fn a_removed_player_cannot_rejoin() {
    let mut clients = Clients::connected(3);

    clients.control(0, Control::Remove(player(2)));
    assert_eq!(clients.snapshot(2).connection, Connection::Ended(Ending::Removed));
    assert!(clients.snapshot(1).player(player(2)).is_none());
    assert!(
        clients
            .events(1)
            .iter()
            .any(|event| matches!(event, GameEvent::Room(Event::Removed { .. })))
    );

    let mut config = config(2, Opening::Join);
    config.incarnation = 1;
    let again = clients.join(config, Duration::ZERO);
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(again).connection, Connection::Ended(Ending::Removed));
    assert_eq!(clients.snapshot(0).players.len(), 2);
}

#[test]
fn a_newcomer_waits_for_a_host_who_has_switched_to_another_app() {
    let mut clients = Clients::connected(1);
    clients.input(0, Input::Unloading);

    let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
    clients.pass(10 * SECOND);
    assert_eq!(clients.snapshot(newcomer).connection, Connection::HostAbsent);

    clients.pass(60 * SECOND);
    clients.input(0, Input::Resumed);
    clients.pass(6 * SECOND);
    assert_eq!(clients.snapshot(newcomer).host, Some(player(0)));
    assert_eq!(clients.snapshot(newcomer).connection, Connection::Connected { server: true });
}

#[test]
fn a_newcomer_is_told_that_the_server_is_unreachable() {
    let mut clients = Clients::connected(1);
    clients.stop_server();
    let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
    assert_eq!(clients.snapshot(newcomer).connection, Connection::ReachingServer);
    clients.pass(10 * SECOND);
    let ended = Connection::Ended(Ending::ServerUnreachable);
    assert_eq!(clients.snapshot(newcomer).connection, ended);
}

#[test]
fn a_new_host_is_told_that_the_server_is_unreachable() {
    let mut clients = Clients::new();
    clients.stop_server();
    let host = clients.join(config(0, Opening::Create), Duration::ZERO);
    assert_eq!(clients.snapshot(host).connection, Connection::Connected { server: false });
    clients.pass(10 * SECOND);
    let ended = Connection::Ended(Ending::ServerUnreachable);
    assert_eq!(clients.snapshot(host).connection, ended);
}

#[test]
fn a_snapshot_contains_the_outcomes_of_the_match_so_far() {
    let mut clients = Clients::connected(2);
    // Of each round that is over: its number, the winners and the pot.
    let outcomes = |clients: &Clients, client: usize| -> Vec<(u8, Vec<usize>, u64)> {
        let snapshot = clients.snapshot(client);
        let winners = |ids: &[_]| (0..2).filter(|&of| ids.contains(&player(of))).collect();
        let outcomes = snapshot.result.rounds.iter();
        outcomes.map(|it| (it.id.round_no, winners(&it.outcome.winners), it.outcome.pot)).collect()
    };
    clients.control(0, Control::Settings(Settings::new(2, 5).unwrap()));
    clients.control(0, Control::Start);

    for (winner, rounds_over) in [(1, 0), (0, 1)] {
        play(&mut clients);
        assert_eq!(outcomes(&clients, 1).len(), rounds_over, "the running round has no outcome");
        clients.press(winner, Direction::Right, 3);
        clients.press(winner, Direction::Left, 2);
        clients.pass(6 * SECOND);
        clients.control(0, Control::Next);
    }

    for client in 0..2 {
        let expected = [(1, vec![1], 2), (2, vec![0], 2)];
        assert_eq!(outcomes(&clients, client), expected, "client {client}");
    }

    let first = clients.snapshot(1).match_no;
    clients.control(0, Control::ToLobby);
    let again = clients.snapshot(1);
    assert_eq!(again.match_no, first + 1);
    assert_eq!(again.result.rounds, []);
}
