//! While the host of a large game is behind, live counts become rarer in both directions. The simulation has the whole
//! matches on a slow page.

use game::{Direction, Input};
use practice::Clients;
use practice::clients::{Sent, player};
use seesaw_protocol::peer::Message;

use crate::{SECOND, await_result, started};

const GUEST: usize = 2;

/// The live messages between the host and [`GUEST`] in one second.
#[derive(Debug)]
struct Traffic {
    from_host: usize,
    to_host: usize,
}

/// Lets everybody press ten times in a second.
fn press_for_a_second(clients: &mut Clients) -> Traffic {
    let players = clients.count();
    clients.forget(0);
    clients.forget(GUEST);
    for press in 0..10 * players {
        let direction = [Direction::Left, Direction::Right][press / players % 2];
        clients.press(press % players, direction, 1);
        clients.pass(SECOND / u32::try_from(10 * players).expect("a few hundred"));
    }

    let is_live =
        |sent: &&Sent| matches!(sent.message, Message::Counts { .. } | Message::Broadcast { .. });
    let live_messages = |from, to| {
        let link = clients.link(from, to);
        clients.sent(from).iter().filter(is_live).filter(|sent| Some(sent.link) == link).count()
    };
    Traffic { from_host: live_messages(0, GUEST), to_host: live_messages(GUEST, 0) }
}

/// Keeps the host busy with other inputs for two seconds, so that its timers are late. The guests' timers wait too, so
/// that nobody suspects the host.
fn fall_behind(clients: &mut Clients) {
    let link = clients.link(0, GUEST).expect("they are connected");
    for _ in 0..20 {
        clients.sleep(SECOND / 10);
        clients.input(0, Input::Drained { link });
    }
    clients.input(0, Input::Tick);
}

#[test]
fn counts_become_rare_while_the_host_is_behind_and_frequent_again_afterwards() {
    let mut clients = started(30, 4_000);
    let usual = press_for_a_second(&mut clients);
    assert!(usual.from_host >= 25, "{usual:?}");
    assert_eq!(usual.to_host, 10);

    fall_behind(&mut clients);
    let behind = press_for_a_second(&mut clients);
    assert!((1..=3).contains(&behind.from_host), "{behind:?}");
    assert!((1..=4).contains(&behind.to_host), "{behind:?}");

    for _ in 0..3 {
        press_for_a_second(&mut clients);
    }
    let caught_up = press_for_a_second(&mut clients);
    assert!(caught_up.from_host >= 25, "{caught_up:?}");
    assert_eq!(caught_up.to_host, 10);
}

#[test]
fn a_game_of_eight_keeps_its_pace_although_the_host_is_behind() {
    let mut clients = started(8, 4_000);
    press_for_a_second(&mut clients);

    fall_behind(&mut clients);

    let traffic = press_for_a_second(&mut clients);
    assert!(traffic.from_host >= 50, "{traffic:?}");
    assert_eq!(traffic.to_host, 10);
}

#[test]
fn one_slow_frame_without_a_backlog_does_not_slow_a_crowd_down() {
    let mut clients = started(30, 4_000);
    press_for_a_second(&mut clients);

    clients.sleep(SECOND / 2);
    clients.input(0, Input::Tick);

    let traffic = press_for_a_second(&mut clients);
    assert!(traffic.from_host >= 25, "{traffic:?}");
}

/// A host that has nothing to say is not behind.
#[test]
fn the_only_player_who_presses_in_a_quiet_crowd_is_heard_at_once() {
    let mut clients = started(30, 6_000);
    for presses in 1..=10 {
        clients.press(GUEST, Direction::Right, 1);
        clients.pass(SECOND / 10);
        let seen = clients.snapshot(5).player(player(GUEST)).map(|guest| guest.positive);
        assert_eq!(seen, Some(presses));
    }
}

#[test]
fn the_presses_that_wait_at_the_end_of_a_round_count() {
    let mut clients = started(30, 14_300);
    press_for_a_second(&mut clients);
    fall_behind(&mut clients);
    press_for_a_second(&mut clients);

    await_result(&mut clients, GUEST, 4);

    let result = clients.snapshot(GUEST);
    let scores: Vec<u64> = result.players.iter().map(|player| player.balanced).collect();
    assert_eq!(scores, [10; 30]);
}
