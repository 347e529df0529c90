//! A page shows a result as final only if the other pages show the same one.

use std::time::Duration;

use game::{Control, Direction, Phase, limits};
use seesaw_room::{Input, Opening};
use sessions::Clients;
use sessions::clients::{config, player};

use crate::{SECOND, await_result};

/// Clients a tenth of a second before the end of a round, in which player 0 leads with a score of 1.
fn near_the_end(players: usize) -> Clients {
    let mut clients = Clients::connected(players);
    let settings = clients.snapshot(0).settings.with_round_secs(5).with_pause_secs(None);
    clients.control(0, Control::Settings(settings));
    clients.control(0, Control::Start);
    clients.pass(Duration::from_millis(4_400));
    score(&mut clients, 0, 1);
    clients.pass(Duration::from_millis(3_900));
    clients
}

fn score(clients: &mut Clients, client: usize, balanced: usize) {
    clients.press(client, Direction::Left, balanced);
    clients.press(client, Direction::Right, balanced);
}

/// The client whose player a page names as the winner, if it shows a final result.
fn winner(clients: &Clients, client: usize) -> Option<usize> {
    let Phase::Result { winners, .. } = clients.snapshot(client).phase else { return None };
    let is_final = !clients.session(client).is_result_provisional();
    (0..clients.count()).find(|&it| is_final && winners == [player(it)])
}

#[test]
fn an_ordinary_result_is_final_from_its_first_instant_and_so_is_the_podium() {
    let mut clients = near_the_end(3);
    await_result(&mut clients, 0, 1);
    assert_eq!([0, 1, 2].map(|client| winner(&clients, client)), [Some(0); 3]);
    clients.control(0, Control::EndMatch);
    assert!((0..3).all(|client| !clients.session(client).is_result_provisional()));
}

#[test]
fn a_page_that_stalls_with_the_winning_presses_never_contradicts_a_final_result() {
    for (stalling, seconds) in [(0, 2), (0, 6), (1, 2), (1, 6), (2, 4)] {
        let mut clients = near_the_end(3);
        score(&mut clients, (stalling + 1) % 3, 2);
        score(&mut clients, stalling, 4);

        clients.fall_asleep(stalling);
        clients.pass(seconds * SECOND);
        clients.wake_up(stalling);

        for _ in 0..150 {
            let mut named: Vec<usize> = (0..3).filter_map(|it| winner(&clients, it)).collect();
            named.dedup();
            assert!(named.len() <= 1, "client {stalling} stalls for {seconds} s: {named:?}");
            clients.pass(SECOND / 10);
        }
        assert_eq!([0, 1, 2].map(|client| winner(&clients, client)), [Some(stalling); 3]);
    }
}

#[test]
fn a_group_names_no_winner_while_half_of_the_players_may_have_played_on() {
    for (gone, say_goodbye, expected) in [(1, false, Some(0)), (2, false, None), (2, true, Some(0))]
    {
        let mut clients = near_the_end(4);

        for client in 4 - gone..4 {
            if say_goodbye {
                clients.input(client, Input::Unloading);
            }
            clients.vanish(client);
        }
        clients.pass(limits::FINAL_TIMEOUT + 5 * SECOND);

        assert_eq!([0, 1].map(|client| winner(&clients, client)), [expected; 2], "{gone} are gone");
    }
}

#[test]
fn a_result_is_final_at_once_if_a_minority_of_those_who_stayed_has_vanished() {
    for (players, vanished, expected) in [(4, 1, Some(0)), (5, 2, None)] {
        let mut clients = near_the_end(players);
        clients.input(players - 1, Input::Unloading);
        for client in players - 1 - vanished..players {
            clients.vanish(client);
        }
        clients.pass(5 * SECOND);
        assert_eq!(winner(&clients, 0), expected, "of {players} players");
    }
}

#[test]
fn a_newcomer_who_is_left_alone_before_it_has_the_counts_shows_no_final_draw() {
    let mut provisional = 0;
    for delivered in 0.. {
        let mut clients = near_the_end(2);
        await_result(&mut clients, 0, 1);
        let newcomer = clients.open(config(2, Opening::Join), SECOND);
        let has_more = clients.deliver(delivered);
        clients.vanish(0);
        clients.vanish(1);
        clients.pass(limits::FINAL_TIMEOUT + 30 * SECOND);

        if clients.session(newcomer).is_result_provisional() {
            provisional += 1;
        } else if matches!(clients.snapshot(newcomer).phase, Phase::Result { .. }) {
            assert_eq!(winner(&clients, newcomer), Some(0), "after {delivered} inputs");
        }
        if !has_more {
            assert_eq!(winner(&clients, newcomer), Some(0), "it has all counts");
            break;
        }
    }
    assert!(provisional > 0, "the newcomer never had the stage without the counts");
}

#[test]
fn a_result_is_final_after_a_newcomer_who_hosts_has_removed_all_its_players() {
    let mut clients = near_the_end(2);
    await_result(&mut clients, 0, 1);
    let newcomer = clients.join(config(2, Opening::Join), SECOND);
    clients.pass(2 * SECOND);
    clients.control(0, Control::HandOver(player(2)));
    clients.pass(5 * SECOND);
    for removed in [0, 1] {
        clients.control(newcomer, Control::Remove(player(removed)));
    }
    clients.pass(5 * SECOND);

    assert_eq!(clients.session(newcomer).state().members(), [player(2)]);
    assert!(!clients.session(newcomer).is_result_provisional());
}

/// The rounds that a page shows as corrected, each with its pot.
fn corrected(clients: &Clients, client: usize) -> Vec<(u8, u64)> {
    let rounds = clients.session(client).caveats().corrected;
    rounds.iter().map(|(round, outcome)| (round.round_no, outcome.pot)).collect()
}

/// The first three pages show final scores that lack the presses of these players.
fn assert_missing(clients: &Clients, players: &[usize]) {
    let expected: Vec<_> = players.iter().copied().map(player).collect();
    for client in 0..3 {
        assert!(!clients.session(client).is_result_provisional(), "client {client}");
        assert_eq!(clients.session(client).caveats().missing, expected, "client {client}");
    }
}

/// A result of four players, the last of whom sleeps with so many hidden pairs of presses.
fn without_the_last(hidden: usize) -> Clients {
    let mut clients = near_the_end(4);
    score(&mut clients, 3, hidden);
    clients.fall_asleep(3);
    clients.pass(5 * SECOND);
    clients
}

fn play_next_round(clients: &mut Clients) {
    clients.control(0, Control::Next);
    clients.pass(10 * SECOND);
}

#[test]
fn a_result_says_whose_presses_it_lacks_and_that_it_was_corrected() {
    for (hidden, expected) in [(4, vec![(1, 5)]), (0, vec![])] {
        let mut clients = without_the_last(hidden);
        assert_missing(&clients, &[3]);
        assert_eq!(winner(&clients, 1), Some(0));
        assert_eq!(corrected(&clients, 1), []);

        clients.wake_up(3);
        clients.pass(5 * SECOND);
        assert_missing(&clients, &[]);
        for client in 0..3 {
            assert_eq!(corrected(&clients, client), expected);
        }
        assert_eq!(corrected(&clients, 3), [], "it has shown no other result");

        play_next_round(&mut clients);
        assert_eq!(corrected(&clients, 1), []);
    }
}

#[test]
fn the_podium_tells_of_an_earlier_round_too() {
    let mut clients = without_the_last(4);
    play_next_round(&mut clients);
    assert_missing(&clients, &[]);
    clients.control(0, Control::EndMatch);
    assert_missing(&clients, &[3]);
    clients.wake_up(3);
    clients.pass(5 * SECOND);
    assert_missing(&clients, &[]);
    assert_eq!(corrected(&clients, 2), [(1, 5)]);
}

#[test]
fn a_correction_during_the_next_round_is_told_with_its_result() {
    let mut clients = without_the_last(4);

    clients.control(0, Control::Next);
    clients.wake_up(3);
    clients.pass(10 * SECOND);

    assert_eq!(clients.snapshot(2).round, 2);
    assert_eq!(corrected(&clients, 2), [(1, 5)]);
}

#[test]
fn a_player_who_said_goodbye_is_not_missing_even_under_the_next_host() {
    let mut clients = near_the_end(4);
    clients.control(3, Control::Leave);
    await_result(&mut clients, 0, 1);
    assert_missing(&clients, &[]);
    clients.control(0, Control::HandOver(player(2)));
    clients.pass(5 * SECOND);
    assert_missing(&clients, &[]);
}

#[test]
fn a_player_who_is_back_without_a_seal_is_not_missing() {
    let mut clients = without_the_last(0);
    clients.reload(3, Opening::Join, Duration::ZERO);
    clients.pass(3 * SECOND);
    assert_missing(&clients, &[]);
}

#[test]
fn a_page_that_reloads_in_the_next_round_is_told_when_late_presses_change_the_first() {
    let mut clients = without_the_last(4);
    clients.control(0, Control::Next);
    clients.pass(SECOND);
    clients.input(1, Input::Unloading);
    let reloaded = clients.reload(1, Opening::Join, Duration::ZERO);
    clients.pass(SECOND);

    clients.wake_up(3);
    await_result(&mut clients, reloaded, 30);
    clients.pass(SECOND);

    assert_eq!(corrected(&clients, 0).len(), 1);
    assert_eq!(corrected(&clients, reloaded), corrected(&clients, 0));
}

#[test]
fn late_presses_are_told_at_one_result_and_on_the_podium() {
    for arrives_in_next_round in [false, true] {
        let mut clients = without_the_last(4);
        if arrives_in_next_round {
            clients.control(0, Control::Next);
        }
        clients.wake_up(3);
        clients.pass(3 * SECOND);
        await_result(&mut clients, 0, 30);
        clients.pass(SECOND);
        assert_eq!([0, 1, 2].map(|client| clients.snapshot(client).late), [8; 3]);

        clients.input(2, Input::Unloading);
        let reloaded = clients.reload(2, Opening::Join, Duration::ZERO);
        clients.pass(3 * SECOND);
        let late = |clients: &Clients| [0, 1, reloaded].map(|it| clients.snapshot(it).late);
        assert_eq!(late(&clients), [8; 3], "after a reload");

        play_next_round(&mut clients);
        await_result(&mut clients, 0, 30);
        assert_eq!(late(&clients), [0; 3], "at the next result");

        clients.input(1, Input::Unloading);
        let reloaded = clients.reload(1, Opening::Join, Duration::ZERO);
        clients.pass(3 * SECOND);
        assert_eq!(clients.snapshot(reloaded).late, 0, "after a reload at the next result");

        clients.control(0, Control::EndMatch);
        clients.pass(SECOND);
        assert_eq!([0, reloaded].map(|client| clients.snapshot(client).late), [8; 2]);
    }
}

#[test]
fn only_the_host_says_that_a_count_is_complete() {
    let mut clients = without_the_last(4);
    let hosts = clients.sent(0).iter().rev().find_map(|sent| match &sent.message {
        game::message::Message::Verdict(verdict) => Some(verdict.clone()),
        _ => None,
    });
    let mut verdict = hosts.expect("the result is final");
    verdict.complete.append(&mut verdict.missing);
    let message = game::message::Message::Verdict(verdict);

    for to in [0, 1] {
        clients.forge(2, to, seesaw_protocol::peer::Channel::Control, &message);
    }

    assert_missing(&clients, &[3]);
}
