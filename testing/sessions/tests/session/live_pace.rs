//! How much a host sends while everybody presses as fast as people can. With few players it sends
//! what happened at every frame, with many players less often.

use std::time::Duration;

use game::limits::PRESSES_PER_SECOND;
use game::message::{self, Message};
use game::{Control, Direction, Phase};
use seesaw_room::Input;
use sessions::Clients;
use sessions::clients::{Sent, player};
use sessions::entries::bytes_without_proofs;

use crate::{SECOND, await_result, started};

/// The headers of a message on a data channel, in bytes: IP and UDP 28, DTLS 37, SCTP 28.
const PACKET_HEADERS: usize = 93;

/// The traffic of the host in a second in which everybody pressed evenly: the number of live deltas to one
/// guest, and the bits of all messages to all guests.
fn host_sends(players: usize) -> (usize, usize) {
    let mut clients = started(players, 3_450);
    clients.forget(0);
    let presses = players * PRESSES_PER_SECOND as usize;
    let step = SECOND / u32::try_from(presses).expect("a few thousand");
    for press in 0..presses {
        clients.press(press % players, Direction::Right, 1);
        clients.pass(step);
    }
    let is_live_delta =
        |sent: &&Sent| matches!(sent.message, Message::Counts { .. } | Message::Broadcast { .. });
    let size = |sent: &Sent| message::encode(&sent.message).expect("it was sent").len();
    let bytes: usize = clients.sent(0).iter().map(|sent| size(sent) + PACKET_HEADERS).sum();
    let guest = clients.link(0, 1);
    let deltas = clients.sent(0).iter().filter(is_live_delta);
    let to_one = deltas.filter(|sent| Some(sent.link) == guest).count();
    (to_one, 8 * bytes)
}

#[test]
fn with_a_few_players_a_guest_gets_a_delta_at_every_frame() {
    for players in [8, 16] {
        let (deltas, bits) = host_sends(players);
        assert!((58..=63).contains(&deltas), "{players} players: {deltas} deltas");
        assert!(bits < 2_000_000, "{players} players: {bits} bits a second");
    }
}

#[test]
fn with_a_hundred_players_a_guest_gets_a_delta_ten_times_a_second() {
    let (messages, bits) = host_sends(100);
    assert!((10..=11).contains(&messages), "{messages} messages");
    assert!(bits < 8_000_000, "{bits} bits a second");
}

#[test]
fn a_hundred_guests_hear_of_a_press_in_groups_within_a_tenth_of_a_second() {
    let mut clients = started(100, 5_000);
    let informed = |clients: &Clients| {
        let shown = |guest| clients.snapshot(guest).player(player(0)).map(|host| host.positive);
        (1..100).filter(|&guest| shown(guest) == Some(1)).count()
    };
    clients.press(0, Direction::Right, 1);
    assert!((20..30).contains(&informed(&clients)), "{} at once", informed(&clients));
    clients.pass(SECOND / 10);
    assert_eq!(informed(&clients), 99);
}

/// The host does not look at its links after each live message, but it must not miss the next frame.
#[test]
fn a_host_of_many_relays_a_press_that_comes_just_after_another_one() {
    let mut clients = started(10, 5_000);
    for guest in [1, 2] {
        clients.press(guest, Direction::Right, 1);
    }
    clients.pass(game::limits::LIVE_INTERVAL);
    assert_eq!(clients.snapshot(3).player(player(2)).map(|guest| guest.positive), Some(1));
}

/// The bytes of all messages of five seconds, without proofs, for each press and each player that hears of it.
/// Everybody presses ten times a second.
fn bytes_a_press(players: usize) -> f64 {
    const PRESSES: usize = 50;
    let pause = 5 * SECOND / u32::try_from(PRESSES * players).expect("a few thousand");
    let mut clients = started(players, 5_000);
    for client in 0..players {
        clients.forget(client);
    }
    for press in 0..PRESSES {
        for player in 0..players {
            clients.press(player, [Direction::Left, Direction::Right][press % 2], 1);
            clients.pass(pause);
        }
    }
    let sent = (0..players).flat_map(|client| clients.sent(client));
    let bytes: usize = sent.map(|sent| bytes_without_proofs(&sent.message)).sum();
    bytes as f64 / (PRESSES * players * (players - 1)) as f64
}

#[test]
fn a_press_takes_few_bytes() {
    for (players, max_bytes) in [(2, 12.0), (8, 8.0), (100, 4.0)] {
        let bytes = bytes_a_press(players);
        assert!(bytes < max_bytes, "{players} players: {bytes:.1} bytes");
    }
}

/// If a host compared its state with all guests at the same time, presses would wait until it had done so.
#[test]
fn a_hundred_guests_take_turns_in_comparing_their_state() {
    let mut clients = started(101, 5_000);

    let digests = (0..60).map(|press| {
        clients.forget(0);
        clients.press(press, Direction::Right, 1);
        clients.pass(SECOND / 10);
        let sent = clients.sent(0).iter();
        sent.filter(|sent| matches!(sent.message, Message::Checksum(_))).count()
    });
    let digests: Vec<usize> = digests.collect();

    assert!(digests.iter().sum::<usize>() >= 90, "{digests:?}");
    assert!(digests.iter().all(|&at_once| at_once <= 3), "{digests:?}");
}

/// Guests merge no count without its proof, and with many players proofs are rare. So the last ones have to
/// come with the seals, and for a player that has left with the result.
#[test]
fn with_many_players_a_result_is_complete_as_soon_as_it_is_shown() {
    let mut clients = Clients::connected(10);
    clients.control(0, Control::Start);
    clients.pass_until("the round begins", 4 * SECOND, |clients| {
        matches!(clients.snapshot(0).phase, Phase::Playing { .. })
    });

    for press in 0..149 {
        for player in 0..10 {
            clients.press(player, [Direction::Left, Direction::Right][press % 2], 1);
        }
        clients.pass(SECOND / 10);
        if press == 129 {
            clients.control(9, Control::Leave);
        }
    }

    for guest in 1..9 {
        await_result(&mut clients, guest, 2);
        let result = clients.snapshot(guest);
        let balanced: Vec<u64> = result.players.iter().map(|player| player.balanced).collect();
        assert_eq!(balanced, [[74; 9].as_slice(), &[65]].concat(), "guest {guest}");
    }
}

/// The host sends the counts of nine players without all proofs, and those of eight with them.
#[test]
fn a_result_is_complete_although_the_ninth_player_leaves_in_the_last_moment() {
    let mut clients = started(9, 18_200);
    clients.press(8, Direction::Left, 7);
    clients.press(8, Direction::Right, 7);
    clients.pass(Duration::from_millis(50));

    clients.control(8, Control::Leave);

    for guest in 1..8 {
        await_result(&mut clients, guest, 2);
        let result = clients.snapshot(guest);
        let balanced = result.player(player(8)).map(|player| player.balanced);
        assert_eq!(balanced, Some(7), "guest {guest}");
    }
}

/// A host of many players reports counts that it will prove later.
#[test]
fn the_presses_of_a_removed_player_leave_the_pot_of_every_page() {
    let mut clients = started(10, 4_000);
    for press in 0..20 {
        clients.press(9, [Direction::Left, Direction::Right][press % 2], 1);
        clients.pass(SECOND / 20);
    }
    clients.control(0, Control::Remove(player(9)));
    clients.pass(SECOND / 20);
    let pots: Vec<u64> = (0..9).map(|client| clients.snapshot(client).pot).collect();
    assert_eq!(pots, [0; 9]);
}

/// Deltas that wait in the browser would arrive late and out of date; the latest counts go out once
/// the channel is free.
#[test]
fn while_the_live_channel_is_congested_nothing_is_sent_on_it() {
    let mut clients = started(2, 3_450);
    let link = clients.link(1, 0).expect("they are connected");
    let live_deltas = |clients: &Clients| {
        let sent = clients.sent(1).iter();
        sent.filter(|sent| matches!(sent.message, Message::Counts { .. })).count()
    };
    clients.input(1, Input::Congested { link });
    clients.forget(1);

    for _ in 0..10 {
        clients.press(1, Direction::Left, 1);
        clients.pass(Duration::from_millis(20));
    }
    assert_eq!(live_deltas(&clients), 0);

    clients.input(1, Input::Drained { link });
    assert_eq!(live_deltas(&clients), 1, "ten presses in one delta");
}
