//! What the pages of a lobby show while its host, player 0, is away, and when that host returns.

use game::Control;
use game::settings::Settings;
use seesaw_protocol::id::PlayerId;
use seesaw_room::{Connection, Opening};
use sessions::Clients;
use sessions::clients::{config, player};

use crate::SECOND;

const CONNECTED: Connection = Connection::Connected { server: true };

/// Lets a newcomer join, and checks whom it and the clients 1 and 2 show as away.
#[track_caller]
fn assert_away(clients: &mut Clients, expected: &[PlayerId]) {
    let newcomer = clients.join(config(clients.count(), Opening::Join), SECOND);
    clients.pass(15 * SECOND);
    for client in [1, 2, newcomer] {
        let page = clients.snapshot(client);
        let away: Vec<_> = page.players.iter().filter(|it| !it.connected).map(|it| it.id).collect();
        assert_eq!(page.connection, CONNECTED, "client {client}");
        assert_eq!(away, expected, "client {client}");
    }
}

fn lobby(players: usize) -> Clients {
    let mut clients = Clients::connected(players);
    clients.pass(5 * SECOND);
    clients
}

#[test]
fn everybody_sees_a_lost_host_as_away_for_five_minutes() {
    let mut clients = lobby(3);

    clients.vanish(0);
    clients.pass(5 * SECOND);
    assert_away(&mut clients, &[player(0)]);

    clients.pass(300 * SECOND);
    assert_away(&mut clients, &[]);
}

#[test]
fn nobody_waits_for_a_host_who_has_left_or_handed_over() {
    // After a hand-over, the former host is a guest like any other.
    for (control, away) in [(Control::Leave, None), (Control::HandOver(player(2)), Some(player(0)))]
    {
        let mut clients = lobby(3);

        clients.control(0, control);
        clients.pass(5 * SECOND);
        clients.vanish(0);

        assert_away(&mut clients, away.as_slice());
        for client in 1..clients.count() {
            let away_host = clients.snapshot(client).away.host;
            assert_eq!(away_host, None, "client {client}");
        }
    }
}

#[test]
fn nobody_waits_for_an_away_host_who_was_removed() {
    let mut clients = lobby(3);
    clients.vanish(0);
    clients.pass(5 * SECOND);

    clients.control(1, Control::Remove(player(0)));

    assert_away(&mut clients, &[]);
}

#[test]
fn a_guest_who_was_cut_off_for_long_does_not_bring_old_settings_back() {
    let mut clients = lobby(2);
    let settings = Settings::default().with_rounds(7);
    clients.lose_network(1);
    clients.control(0, Control::Settings(settings));
    clients.pass(320 * SECOND);

    clients.restore_network(1);
    clients.pass(30 * SECOND);

    assert_eq!(clients.snapshot(0).settings, settings);
    assert_eq!(clients.snapshot(1).settings, settings);
}

#[test]
fn a_host_who_hands_over_or_wakes_up_alone_has_nothing_to_wait_for() {
    let mut two = lobby(2);
    two.control(0, Control::HandOver(player(1)));
    assert_eq!(two.snapshot(0).connection, CONNECTED);

    let mut alone = lobby(1);
    alone.sleep(20 * SECOND);
    alone.pass(SECOND);
    assert_eq!(alone.snapshot(0).connection, CONNECTED);
}

#[test]
fn a_host_whose_guests_have_gone_meanwhile_gets_an_empty_lobby_after_some_seconds() {
    let mut clients = lobby(2);
    clients.fall_asleep(0);
    clients.vanish(1);
    clients.pass(20 * SECOND);

    clients.wake_up(0);
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(0).connection, Connection::Reconnecting);

    clients.pass(5 * SECOND);
    assert_eq!(clients.snapshot(0).connection, CONNECTED);
}

#[test]
fn a_host_whose_page_has_only_stalled_keeps_the_lobby_before_a_guest_answers() {
    let mut clients = lobby(2);
    clients.fall_asleep(0);
    clients.fall_asleep(1);
    clients.pass(4 * SECOND);

    clients.wake_up(0);
    clients.pass(SECOND / 10);

    assert_eq!(clients.snapshot(0).connection, CONNECTED);
}
