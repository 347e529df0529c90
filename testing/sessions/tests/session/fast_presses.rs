//! Unmodified pages whose keys are pressed faster than the limit, as by an auto-clicker.

use std::time::Duration;

use game::Direction::{Left, Right};
use game::{Action, Control, Direction, GameEvent, Phase};
use seesaw_room::engine::Queued;
use seesaw_room::{Event, Opening};
use sessions::Clients;
use sessions::clients::player;

use crate::{SECOND, started};

/// For a second, each of these clients presses the keys in turn, `pace` times in all.
fn hammer(clients: &mut Clients, players: &[usize], keys: &[Direction], pace: u32) {
    for (_, &key) in (0..pace).zip(keys.iter().cycle()) {
        for &client in players {
            clients.press(client, key, 1);
        }
        clients.pass(SECOND / pace);
    }
}

/// The → and ← presses of a player, as a client shows them.
fn count(clients: &Clients, client: usize, of: usize) -> (u64, u64) {
    let snapshot = clients.snapshot(client);
    let shown = snapshot.player(player(of)).expect("it plays");
    (shown.positive, shown.negative)
}

/// Call this at the end of a round.
fn assert_prompt_result(clients: &mut Clients, pages: &[usize]) {
    clients.pass(SECOND / 4);
    for &page in pages {
        let refusal = clients
            .events(page)
            .iter()
            .find(|it| matches!(it, GameEvent::Room(Event::Refused { .. })));
        assert_eq!(refusal, None);
        assert!(matches!(clients.snapshot(page).phase, Phase::Result { .. }));
        assert!(!clients.session(page).is_result_provisional());
    }
}

#[test]
fn the_scores_of_a_fast_host_and_a_fast_guest_rise_alike_on_all_screens() {
    for pace in [56, 100, 150, 1_000] {
        let mut clients = started(3, 3_400);
        for _round in 0..3 {
            for second in 1..=15 {
                hammer(&mut clients, &[0, 1], &[Left, Right], pace);
                for (screen, of) in [(0, 1), (1, 0), (2, 1)] {
                    let (right, left) = count(&clients, screen, of);
                    assert!(right.min(left) >= 25 * second, "{pace}: {right} and {left}");
                }
            }

            assert_prompt_result(&mut clients, &[0, 1, 2]);
            let [host, guest] = [0, 1].map(|of| count(&clients, 2, of));
            assert_eq!(host, guest, "{pace}");
            assert!(matches!(guest, (386..=387, 386..=387)), "{pace}: {guest:?}");

            clients.control(0, Control::Next);
            clients.pass(Duration::from_millis(3_400));
        }
    }
}

#[test]
fn every_press_counts_at_fifty_a_second_whichever_keys_they_are() {
    for (keys, expected) in [(&[Left, Right][..], (375, 375)), (&[Right], (750, 0))] {
        let mut clients = started(2, 3_400);
        for _ in 0..15 {
            hammer(&mut clients, &[1], keys, 50);
        }
        assert_prompt_result(&mut clients, &[0, 1]);
        assert_eq!(count(&clients, 0, 1), expected);
    }
}

#[test]
fn fifty_presses_count_in_the_first_instant() {
    let mut clients = started(2, 3_400);
    for key in [Left, Right].repeat(40) {
        clients.press(1, key, 1);
    }
    clients.pass(15 * SECOND);
    assert_prompt_result(&mut clients, &[0, 1]);
    assert_eq!(count(&clients, 0, 1), (25, 25));
}

#[test]
fn a_fast_key_does_not_crowd_out_a_slow_one() {
    let mut clients = started(2, 4_400);
    let keys = [[Left].repeat(19), vec![Right]].concat();
    for _ in 0..14 {
        hammer(&mut clients, &[1], &keys, 200);
    }
    assert_prompt_result(&mut clients, &[0, 1]);
    assert_eq!(count(&clients, 0, 1).0, 140);
}

#[test]
fn a_fast_guest_who_reloads_again_and_again_is_not_refused() {
    let mut clients = started(2, 3_400);
    let mut guest = 1;

    for second in 0..15 {
        if second % 3 == 2 {
            guest = clients.reload(guest, Opening::Join, Duration::ZERO);
        }
        hammer(&mut clients, &[guest], &[Left, Right], 200);
    }

    assert_prompt_result(&mut clients, &[0, guest]);
    assert_eq!(count(&clients, 0, 1), (387, 387));
}

/// The page crashes before it has saved its presses, and the next page presses before it hears of them.
#[test]
fn a_fast_guest_who_has_forgotten_its_presses_is_not_refused() {
    let mut clients = started(2, 3_400 + 13_000);
    clients.press(1, Left, 1);
    let saved = clients.saved(1).map(Vec::from);
    hammer(&mut clients, &[1], &[Left, Right], 1_000);
    clients.vanish(1);

    let config = sessions::clients::config(1, Opening::Join);
    let config = seesaw_room::Config { incarnation: 1, saved, saved_age: SECOND, ..config };
    let guest = clients.open(config, Duration::ZERO);
    for direction in [Left, Right].repeat(100) {
        clients
            .handle(guest, Queued::Action(Action::Press { direction, at: clients.local(guest) }));
    }
    assert_eq!(count(&clients, guest, 1), (13, 13));

    clients.deliver(usize::MAX);
    clients.pass(SECOND);
    assert_prompt_result(&mut clients, &[0, guest]);
    assert_eq!(count(&clients, 0, 1), count(&clients, guest, 1));
}

#[test]
fn quick_hands_lose_no_press_after_a_reload() {
    let mut clients = started(2, 3_400);
    for _ in 0..5 {
        hammer(&mut clients, &[1], &[Left, Right], 20);
    }
    let guest = clients.reload(1, Opening::Join, Duration::ZERO);
    for _ in 0..10 {
        hammer(&mut clients, &[guest], &[Left, Right], 20);
    }
    assert_prompt_result(&mut clients, &[0, guest]);
    assert_eq!(count(&clients, 0, 1), (150, 150));
}
