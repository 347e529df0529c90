//! While the guests' messages queue up, the host sends less. The simulation has the whole matches on a slow page and
//! behind a narrow line.

use std::time::Duration;

use game::message::Message;
use game::{Direction, Phase};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_room::Input;
use sessions::Clients;
use sessions::clients::{LiveDelivery, Sent, player};

use crate::{SECOND, await_result, started};

const GUEST: usize = 2;

/// Lets every guest report a round trip that is this much longer than usual.
fn report_delay(clients: &mut Clients, delay_ms: u16) {
    let ping = Message::Room(RoomMessage::Ping { nonce: 0, round_trip_ms: Some(delay_ms) });
    for guest in 1..clients.count() {
        clients.forge(guest, 0, Channel::Live, &ping);
    }
}

/// Lets everybody press ten times in a second. Returns how many live messages [`GUEST`] gets meanwhile.
fn press_for_a_second(clients: &mut Clients, delay_ms: u16) -> usize {
    let players = clients.count();
    clients.forget(0);
    for turn in 0..10 {
        report_delay(clients, delay_ms);
        for client in 0..players {
            clients.press(client, [Direction::Left, Direction::Right][turn % 2], 1);
            clients.pass(SECOND / u32::try_from(10 * players).expect("a few hundred"));
        }
    }

    let is_live =
        |sent: &&Sent| matches!(sent.message, Message::Counts { .. } | Message::Broadcast { .. });
    let link = clients.link(0, GUEST);
    clients.sent(0).iter().filter(is_live).filter(|sent| Some(sent.link) == link).count()
}

#[test]
fn counts_become_rare_while_the_guests_are_late_and_frequent_again_afterwards() {
    for (players, usual) in [(8, 50), (30, 25)] {
        let mut clients = started(players, 4_000);
        assert!(press_for_a_second(&mut clients, 0) >= usual, "{players} players");

        press_for_a_second(&mut clients, 300);
        let late = press_for_a_second(&mut clients, 300);
        assert!((2..=3).contains(&late), "{late} messages with {players} players");

        for _ in 0..10 {
            press_for_a_second(&mut clients, 0);
        }
        assert!(press_for_a_second(&mut clients, 0) >= usual, "{players} players");
    }
}

#[test]
fn one_slow_frame_without_a_backlog_does_not_slow_a_crowd_down() {
    let mut clients = started(30, 4_000);
    press_for_a_second(&mut clients, 0);

    clients.sleep(SECOND / 2);
    clients.input(0, Input::Tick);

    let messages = press_for_a_second(&mut clients, 0);
    assert!(messages >= 25, "{messages} messages");
}

/// A host that has nothing to say is not behind. The clocks here are as coarse as can be: an echo takes no time at all.
#[test]
fn the_only_player_who_presses_is_heard_at_once() {
    for (players, pause) in [(30, SECOND / 10), (12, SECOND / 5)] {
        let mut clients = started(players, 6_000);
        for presses in 1..=10 {
            clients.press(GUEST, Direction::Right, 1);
            clients.pass(pause);
            let seen = clients.snapshot(5).player(player(GUEST)).map(|guest| guest.positive);
            assert_eq!(seen, Some(presses), "{players} players");
        }
    }
}

#[test]
fn the_presses_that_wait_at_the_host_at_the_end_of_a_round_count() {
    let mut clients = started(30, 16_300);
    for _ in 0..2 {
        press_for_a_second(&mut clients, 700);
    }

    await_result(&mut clients, GUEST, 4);

    let result = clients.snapshot(GUEST);
    let scores: Vec<u64> = result.players.iter().map(|player| player.balanced).collect();
    assert_eq!(scores, [10; 30]);
}

#[test]
fn the_presses_that_wait_at_a_guest_at_the_end_of_a_round_count() {
    let mut clients = started(30, 16_500);
    // A guest of a crowd holds its messages back while its pong is overdue.
    clients.set_live_delivery(LiveDelivery::Never);
    clients.pass(Duration::from_millis(1_400));
    clients.forget(GUEST);
    for direction in [Direction::Left, Direction::Right].repeat(5) {
        clients.press(GUEST, direction, 1);
        clients.pass(SECOND / 50);
    }
    let is_count = |sent: &&Sent| matches!(sent.message, Message::Counts { .. });
    assert_eq!(clients.sent(GUEST).iter().filter(is_count).count(), 1, "nine presses wait");

    await_result(&mut clients, GUEST, 4);

    for client in [0, 1, GUEST] {
        let score = clients.snapshot(client).player(player(GUEST)).map(|guest| guest.balanced);
        assert_eq!(score, Some(5), "client {client}");
    }
}

/// Sent at once, they would overflow the router's queue, and some guests would hear nothing for seconds.
#[test]
fn a_host_whose_guests_are_late_spreads_the_seals_and_then_calls_the_result() {
    let mut clients = started(60, 17_300);
    press_for_a_second(&mut clients, 200);

    let step = Duration::from_millis(100);
    let mut most_seals = 0;
    for _ in 0..50 {
        if matches!(clients.snapshot(0).phase, Phase::Result { .. }) {
            break;
        }
        clients.forget(0);
        clients.pass(step);
        let seals = clients.sent(0).iter().map(|sent| match &sent.message {
            Message::Delta(delta) => delta.rounds.iter().map(|round| round.seals.len()).sum(),
            _ => 0,
        });
        most_seals = most_seals.max(seals.sum());
    }

    assert!((1..60 * 59 / 4).contains(&most_seals), "{most_seals} seals in {step:?}");
    assert!(matches!(clients.snapshot(59).phase, Phase::Result { .. }));
}
