//! The host goes, with and without a goodbye, in every stage. Players return after a reload.

use std::ops::Range;
use std::time::Duration;

use game::delta::{Delta, RoundDelta};
use game::message::Message;
use game::settings::Settings;
use game::stage::RoundId;
use game::{Control, Direction, GameEvent, Phase};
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::profile::Participation;
use seesaw_room::{Connection, Event, Input, Opening};
use sessions::clients::{config, player};
use sessions::{Clients, entries};

use crate::{SECOND, await_result, started};

/// Starts the match, and waits until the first round runs.
fn begin(clients: &mut Clients) {
    clients.control(0, Control::Start);
    clients.pass(Duration::from_millis(3_500));
}

/// Those of the clients that host.
fn hosts(clients: &Clients, among: Range<usize>) -> Vec<usize> {
    among.filter(|&client| clients.snapshot(client).is_host()).collect()
}

/// The counts of all players in the order of their numbers, as a client sees them.
fn counts(clients: &Clients, client: usize) -> Vec<(u64, u64)> {
    let mut players = clients.snapshot(client).players;
    players.sort_by_key(|shown| (0..clients.count()).position(|index| player(index) == shown.id));
    players.iter().map(|player| (player.positive, player.negative)).collect()
}

#[test]
fn the_longest_present_player_hosts_at_once_when_the_host_leaves() {
    let mut clients = started(4, 3_500);
    for client in 0..4 {
        clients.press(client, Direction::Right, client + 1);
    }

    clients.control(0, Control::Leave);

    for client in 1..4 {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.host, Some(player(1)), "client {client}, at the same instant");
        assert_eq!(snapshot.connection, Connection::Connected { server: true });
        assert!(matches!(snapshot.phase, Phase::Playing { .. }));
        let changed = GameEvent::Room(Event::HostChanged { host: player(1) });
        assert!(clients.events(client).contains(&changed));
    }

    for client in 1..4 {
        clients.press(client, Direction::Left, 1);
    }
    clients.pass(16 * SECOND);

    for client in 1..4 {
        assert!(matches!(clients.snapshot(client).phase, Phase::Result { .. }));
        assert_eq!(counts(&clients, client), [(1, 0), (2, 1), (3, 1), (4, 1)], "client {client}");
    }
}

#[test]
fn a_vanished_host_is_replaced_in_every_stage() {
    type Reach = fn(&mut Clients);
    let stages: [(&str, Reach); 5] = [
        ("lobby", |_| {}),
        ("countdown", |clients| clients.control(0, Control::Start)),
        ("tally", |clients| {
            begin(clients);
            clients.pass(15 * SECOND - Duration::from_millis(90));
        }),
        ("result", |clients| {
            begin(clients);
            clients.pass(16 * SECOND);
        }),
        ("second round", |clients| {
            begin(clients);
            clients.pass(16 * SECOND);
            clients.control(0, Control::Next);
            clients.pass(4 * SECOND);
        }),
    ];
    for (name, reach) in stages {
        let mut clients = Clients::connected(3);
        clients.control(0, Control::Settings(Settings::default().with_pause_secs(None)));
        reach(&mut clients);

        clients.vanish(0);
        clients.pass(25 * SECOND);
        assert_eq!(hosts(&clients, 1..3), [1], "{name}");

        match clients.snapshot(1).phase {
            Phase::Lobby => clients.control(1, Control::Start),
            Phase::Result { .. } => clients.control(1, Control::Next),
            other => panic!("{name}: {other:?}"),
        }
        clients.pass(20 * SECOND);
        for client in 1..3 {
            assert!(matches!(clients.snapshot(client).phase, Phase::Result { .. }), "{name}");
        }
    }
}

#[test]
fn a_newcomer_joins_under_the_new_host() {
    let mut clients = Clients::connected(3);
    clients.control(0, Control::Leave);
    clients.pass(SECOND);
    let newcomer = clients.join(config(3, Opening::Join), Duration::ZERO);
    clients.pass(2 * SECOND);
    assert_eq!(clients.snapshot(newcomer).host, Some(player(1)));
    assert_eq!(clients.snapshot(2).players.len(), 3);
}

#[test]
fn the_round_survives_four_hosts_that_vanish_one_after_another() {
    let mut clients = started(5, 3_500);

    for client in 0..4 {
        clients.press(4, Direction::Right, 1);
        clients.vanish(client);
        clients.pass(Duration::from_millis(3_200));
    }

    assert_eq!(hosts(&clients, 4..5), [4]);
    clients.pass(4 * SECOND);
    assert!(matches!(clients.snapshot(4).phase, Phase::Result { .. }));
    assert_eq!(clients.snapshot(4).player(player(4)).unwrap().positive, 4);
}

#[test]
fn the_host_can_change_while_the_signalling_server_is_down() {
    let mut clients = started(4, 3_500);
    clients.stop_server();
    clients.control(0, Control::Leave);
    clients.press(3, Direction::Right, 1);
    clients.pass(16 * SECOND);
    for client in 1..4 {
        assert!(matches!(clients.snapshot(client).phase, Phase::Result { .. }), "client {client}");
        assert_eq!(clients.snapshot(client).player(player(3)).unwrap().positive, 1);
    }
}

#[test]
fn a_host_whose_sockets_closed_can_be_joined_again_after_a_pause() {
    let mut clients = Clients::connected(2);
    clients.drop_sockets(0);
    assert_eq!(clients.snapshot(0).connection, Connection::Connected { server: false });
    clients.pass(2 * SECOND);
    assert_eq!(clients.snapshot(0).connection, Connection::Connected { server: true });
    let newcomer = clients.join(config(2, Opening::Join), Duration::ZERO);
    assert_eq!(clients.snapshot(newcomer).host, Some(player(0)));
}

#[test]
fn a_reloaded_guest_is_the_same_player_with_its_counts() {
    let mut clients = started(3, 3_500);
    clients.press(2, Direction::Right, 3);

    clients.input(2, Input::Unloading);
    assert!(!clients.snapshot(0).player(player(2)).unwrap().connected, "at the same instant");

    let reloaded = clients.reload(2, Opening::Join, Duration::from_secs(50));
    clients.pass(2 * SECOND);
    clients.press(reloaded, Direction::Left, 2);
    clients.pass(15 * SECOND);

    for client in [0, 1, reloaded] {
        assert!(matches!(clients.snapshot(client).phase, Phase::Result { .. }));
        assert_eq!(counts(&clients, client), [(0, 0), (0, 0), (3, 2)], "client {client}");
    }
}

#[test]
fn a_host_that_is_reloaded_in_the_lobby_hosts_again_and_nobody_is_said_to_have_left() {
    let mut clients = Clients::connected(4);
    for client in 1..4 {
        clients.forget(client);
    }

    clients.input(0, Input::Unloading);
    assert_eq!(hosts(&clients, 1..4), [1]);

    clients.pass(2 * SECOND);
    let reloaded = clients.reload(0, Opening::Create, Duration::ZERO);
    clients.pass(8 * SECOND);

    for client in [1, 2, 3, reloaded] {
        assert_eq!(clients.snapshot(client).host, Some(player(0)), "client {client}");
        let moves = |event: &&GameEvent| {
            matches!(
                event,
                GameEvent::Room(Event::Left { .. }) | GameEvent::Room(Event::Joined { .. })
            )
        };
        assert_eq!(clients.events(client).iter().find(moves), None, "client {client}");
    }
}

/// It sees a button for that, since everybody else has left as far as it knows.
#[test]
fn a_player_without_a_network_does_not_end_the_match_of_the_others() {
    for (away, host) in [(0, 1), (1, 0), (2, 0)] {
        let mut clients = started(3, 3_500);
        clients.lose_network(away);
        clients.pass(6 * SECOND);
        assert!(clients.snapshot(away).is_host(), "client {away} is alone");

        clients.control(away, Control::EndMatch);
        assert!(matches!(clients.snapshot(away).phase, Phase::Podium { .. }));

        clients.restore_network(away);
        clients.press(host, Direction::Right, 1);
        clients.pass(6 * SECOND);

        for client in 0..3 {
            let snapshot = clients.snapshot(client);
            assert_eq!(snapshot.host, Some(player(host)), "client {client} of {away}");
            assert!(matches!(snapshot.phase, Phase::Playing { .. }), "client {client} of {away}");
            assert_eq!(counts(&clients, client)[host], (1, 0), "client {client} of {away}");
        }
        assert!(!clients.events(away).contains(&GameEvent::StartedOver), "client {away}");
    }
}

/// It has no buttons with which anybody could start the match.
#[test]
fn a_display_hosts_only_until_somebody_comes() {
    let mut clients = Clients::connected(1);
    let mut display = config(1, Opening::Join);
    display.profile.participation = Participation::Display;
    let display = clients.join(display, Duration::ZERO);
    clients.pass(SECOND);

    clients.vanish(0);
    clients.pass(5 * SECOND);
    assert!(clients.snapshot(display).is_host());

    let newcomer = clients.join(config(2, Opening::Join), Duration::ZERO);
    clients.pass(3 * SECOND);
    assert!(clients.snapshot(newcomer).is_host());
    assert_eq!(clients.snapshot(display).host, Some(player(newcomer)));
}

#[test]
fn a_display_that_was_lost_as_the_host_does_not_get_its_place_back() {
    let mut clients = Clients::connected(1);
    let displays = [1, 2].map(|index| {
        let mut display = config(index, Opening::Join);
        display.profile.participation = Participation::Display;
        let display = clients.join(display, Duration::ZERO);
        clients.pass(SECOND);
        display
    });

    for lost in [0, displays[0]] {
        clients.vanish(lost);
        clients.pass(5 * SECOND);
    }
    assert!(clients.snapshot(displays[1]).is_host());

    clients.reload(displays[0], Opening::Join, Duration::ZERO);
    let newcomer = clients.join(config(3, Opening::Join), Duration::ZERO);
    clients.pass(3 * SECOND);
    assert!(clients.snapshot(newcomer).is_host());
}

#[test]
fn a_host_that_stays_away_for_long_does_not_get_its_place_back() {
    let mut clients = Clients::connected(3);
    clients.forget(2);
    clients.input(0, Input::Unloading);
    clients.pass(31 * SECOND);
    let left = |event: &&GameEvent| matches!(event, GameEvent::Room(Event::Left { .. }));
    assert_eq!(clients.events(2).iter().filter(left).count(), 1);
    let reloaded = clients.reload(0, Opening::Create, Duration::ZERO);
    clients.pass(5 * SECOND);
    assert_eq!(clients.snapshot(reloaded).host, Some(player(1)));
}

#[test]
fn a_host_that_is_reloaded_in_a_round_is_a_guest_until_its_end() {
    let mut clients = started(3, 3_500);
    clients.press(0, Direction::Right, 3);

    clients.input(0, Input::Unloading);
    assert_eq!(hosts(&clients, 1..3), [1]);

    let reloaded = clients.reload(0, Opening::Create, Duration::ZERO);
    clients.pass(2 * SECOND);
    assert_eq!(clients.snapshot(reloaded).host, Some(player(1)));

    clients.press(reloaded, Direction::Left, 1);
    clients.pass(15 * SECOND);
    for client in [1, 2, reloaded] {
        assert_eq!(counts(&clients, client), [(3, 1), (0, 0), (0, 0)], "client {client}");
        assert_eq!(clients.snapshot(client).host, Some(player(0)), "client {client}");
    }
}

#[test]
fn a_host_that_is_reloaded_early_in_a_long_round_hosts_again_after_it() {
    let mut clients = Clients::connected(3);
    clients.control(0, Control::Settings(Settings::default().with_round_secs(60)));
    begin(&mut clients);

    clients.input(0, Input::Unloading);
    clients.pass(2 * SECOND);
    let reloaded = clients.reload(0, Opening::Create, Duration::ZERO);
    clients.pass(50 * SECOND);
    assert_eq!(clients.snapshot(reloaded).host, Some(player(1)), "the round still runs");

    clients.pass(15 * SECOND);
    for client in [1, 2, reloaded] {
        assert_eq!(clients.snapshot(client).host, Some(player(0)), "client {client}");
    }
}

/// The host loses its network in a round until another player hosts.
fn fail_for_a_moment(clients: &mut Clients) {
    clients.lose_network(0);
    clients.pass_until("another host", 2 * SECOND, |clients| hosts(clients, 1..3) == [1]);
    clients.restore_network(0);
    clients.pass(5 * SECOND);
    for client in 0..3 {
        assert_eq!(clients.snapshot(client).host, Some(player(1)), "client {client}, in the round");
    }
    await_result(clients, 1, 15);
    clients.pass(2 * SECOND);
}

#[test]
fn a_host_that_was_away_for_a_moment_hosts_again_after_the_round_but_not_each_time() {
    let mut clients = Clients::connected(3);
    clients.control(0, Control::Settings(Settings::default().with_pause_secs(None)));
    begin(&mut clients);

    fail_for_a_moment(&mut clients);
    for client in 0..3 {
        assert_eq!(clients.snapshot(client).host, Some(player(0)), "client {client}");
    }

    clients.control(0, Control::Next);
    clients.pass(4 * SECOND);
    fail_for_a_moment(&mut clients);
    for client in 0..3 {
        assert_eq!(clients.snapshot(client).host, Some(player(1)), "client {client}");
    }
}

/// The first in the line of succession vanishes together with the host, so another player claims later.
#[test]
fn a_host_that_is_reloaded_hosts_again_whoever_has_taken_its_place() {
    let mut clients = Clients::connected(4);
    clients.pass(SECOND);
    clients.vanish(0);
    clients.vanish(1);
    clients.pass_until("another host", 10 * SECOND, |clients| hosts(clients, 2..4) == [2]);

    let reloaded = clients.reload(0, Opening::Create, Duration::ZERO);
    clients.pass(5 * SECOND);

    for client in [2, 3, reloaded] {
        assert_eq!(clients.snapshot(client).host, Some(player(0)), "client {client}");
    }
}

#[test]
fn a_host_alone_hosts_again_at_once_after_a_reload() {
    let mut clients = Clients::connected(1);
    clients.input(0, Input::Unloading);
    let reloaded = clients.reload(0, Opening::Join, Duration::ZERO);
    assert!(clients.snapshot(reloaded).is_host());
    assert_eq!(clients.snapshot(reloaded).phase, Phase::Lobby);
}

#[test]
fn a_page_that_was_hidden_and_is_shown_again_rejoins() {
    let mut clients = started(3, 3_500);
    clients.press(2, Direction::Right, 1);

    clients.input(2, Input::Unloading);
    clients.pass(3 * SECOND);
    clients.input(2, Input::Resumed);
    clients.pass(2 * SECOND);
    clients.press(2, Direction::Left, 1);
    clients.pass(12 * SECOND);

    for client in 0..3 {
        assert_eq!(counts(&clients, client)[2], (1, 1), "client {client}");
    }
}

/// The former page of player 3 sealed its count and then vanished together with the host, and only
/// client 1 has received the seal. The present page of player 3 does not know of the seal.
#[test]
fn the_seal_of_a_former_incarnation_reaches_everybody_once_the_round_is_over() {
    let mut clients = started(3, 3_500);
    let returned = clients.join(config(3, Opening::Join), SECOND);
    clients.pass(SECOND);
    let round = RoundId { match_no: 1, round_no: 1 };
    let replica = Replica { player: player(returned), incarnation: 0 };
    let seals =
        entries::writer(round, replica).and_then(|writer| writer.seal(0, 0)).into_iter().collect();
    let sealed = RoundDelta { seals, ..RoundDelta::new(round) };
    let delta = entries::committed(Delta { rounds: vec![sealed], ..Delta::default() });
    clients.forge(0, 1, Channel::Control, &Message::Delta(delta));
    let knows = |clients: &Clients, client: usize| {
        clients.session(client).state().is_sealed(round, player(returned))
    };

    clients.pass(5 * SECOND);
    assert!(knows(&clients, 1), "the forged message told it");
    assert!(!knows(&clients, 0), "while the round runs, only player 3 itself can seal its count");

    clients.pass(15 * SECOND);
    assert!(matches!(clients.snapshot(0).phase, Phase::Result { .. }));
    for client in 0..4 {
        assert!(knows(&clients, client), "client {client}");
    }
}

/// How long the others have the old host after the first page went away without a word.
fn time_to_another_host(clients: &mut Clients) -> Duration {
    let before = clients.now();
    clients.vanish(0);
    clients.pass_until("another host", 10 * SECOND, |clients| {
        hosts(clients, 1..clients.count()) == [1]
    });
    clients.pass_until("everybody follows it", SECOND, |clients| {
        let connected =
            |client| matches!(clients.snapshot(client).connection, Connection::Connected { .. });
        (1..clients.count()).all(connected)
    });
    clients.now().saturating_since(before)
}

#[test]
fn a_host_that_vanishes_is_replaced_within_a_second() {
    for offset in [0, 90, 170, 240] {
        let mut clients = started(4, 3_500);
        clients.pass(SECOND + Duration::from_millis(offset));
        let time = time_to_another_host(&mut clients);
        // Messages take no time here. The rest of the second is for those between the guests.
        assert!(time < SECOND * 4 / 5, "{time:?}");

        clients.press(3, Direction::Right, 2);
        clients.pass(Duration::from_millis(50));
        assert_eq!(clients.snapshot(1).player(player(3)).unwrap().positive, 2);
    }
}

/// Nothing is lost meanwhile, and a page that only stood still for a second goes on as the host.
#[test]
fn a_host_that_vanishes_between_rounds_is_replaced_within_three_seconds() {
    let mut clients = Clients::connected(4);
    let time = time_to_another_host(&mut clients);
    assert!(2 * SECOND < time, "{time:?}");
    assert!(time < 3 * SECOND, "{time:?}");
}

/// Its silence may be the fault of the path or of the guest's own page, so a lone guest waits longer.
#[test]
fn a_host_with_one_guest_is_replaced_within_three_seconds() {
    let mut clients = started(2, 3_500);
    clients.pass(SECOND);
    let time = time_to_another_host(&mut clients);
    assert!(2 * SECOND < time, "{time:?}");
    assert!(time < 3 * SECOND, "{time:?}");
}

/// Only the successor's path is gone. The others hear the host and say nothing.
#[test]
fn a_guest_that_alone_hears_nothing_of_the_host_does_not_take_over() {
    let mut clients = started(4, 3_500);
    clients.cut_path(0, 1);
    clients.pass(Duration::from_millis(1_500));
    assert_eq!(hosts(&clients, 0..4), [0]);
}

/// Its hello names that term, and waits for the signature.
#[test]
fn a_page_that_crashed_before_it_had_signed_its_term_comes_back() {
    let mut clients = Clients::connected(3);
    clients.pass(2 * SECOND);
    clients.vanish(0);
    let link = clients.link(1, 0).expect("it is a guest");
    clients.handle(1, Input::LinkDown { link });
    assert_eq!(clients.session(1).state().claim().map(|claim| claim.signed_by), Some(None));
    let saved = clients.saved(1).map(<[u8]>::to_vec);
    clients.vanish(1);
    clients.pass(15 * SECOND);

    let config = seesaw_room::Config { saved, incarnation: 1, ..config(1, Opening::Join) };
    let client = clients.join(config, Duration::ZERO);
    clients.pass(SECOND);

    assert_eq!(clients.snapshot(client).host, Some(player(2)));
}
