//! What the game has announced stays true.

use std::time::Duration;

use game::settings::Settings;
use game::{Control, Direction, Phase};
use seesaw_room::{Input, Opening};
use sessions::Clients;
use sessions::clients::player;

use crate::{SECOND, await_result};

const ANA: usize = 0;
const BEN: usize = 1;
const CLEO: usize = 2;
const DEE: usize = 3;

fn rounds(number: u8) -> Settings {
    Settings::default().with_rounds(number).with_round_secs(5).with_pause_secs(None)
}

/// Clients in the countdown of their first round.
fn counting_down(players: usize, settings: Settings) -> Clients {
    let mut clients = Clients::connected(players);
    clients.control(ANA, Control::Settings(settings));
    clients.control(ANA, Control::Start);
    clients
}

/// Waits for the countdown and for any late start, and lets the first clients press so many pairs.
fn score(clients: &mut Clients, pairs: &[usize]) {
    clients.pass(5 * SECOND);
    for (client, &pairs) in pairs.iter().enumerate() {
        clients.press(client, Direction::Left, pairs);
        clients.press(client, Direction::Right, pairs);
    }
    clients.pass(SECOND / 10);
}

/// Plays a round from its countdown, and goes on to the stage after its result.
fn play(clients: &mut Clients, pairs: &[usize]) {
    score(clients, pairs);
    await_result(clients, ANA, 10);
    clients.control(ANA, Control::Next);
}

fn points(clients: &Clients, client: usize) -> [u64; 2] {
    let snapshot = clients.snapshot(client);
    [ANA, BEN].map(|of| snapshot.player(player(of)).expect("it is listed").points)
}

/// Both teams' scores in whole pairs per head.
fn team_scores(clients: &Clients, client: usize) -> [u64; 2] {
    clients.snapshot(client).teams.expect("teams").map(|team| team.per_head / 1_000_000)
}

/// Ana has won 20 : 13. Without Cleo's presses, Ben would have won 13 : 11.
fn on_close_podium() -> Clients {
    let mut clients = counting_down(3, rounds(2));
    play(&mut clients, &[10, 1, 9]);
    play(&mut clients, &[1, 12, 0]);
    clients
}

#[test]
fn a_removal_on_the_podium_changes_neither_the_match_nor_the_matches_won() {
    let mut clients = on_close_podium();

    clients.control(ANA, Control::Remove(player(CLEO)));

    for client in [ANA, BEN] {
        assert_eq!(clients.snapshot(client).phase, Phase::Podium { winners: vec![player(ANA)] });
        assert_eq!(points(&clients, client), [20, 13]);
        assert!(!clients.session(client).is_result_provisional());
        assert_eq!(clients.session(client).caveats().corrected, []);
    }
    clients.control(ANA, Control::ToLobby);
    assert_eq!(clients.snapshot(BEN).wins, [(player(ANA), 1)]);
    assert!(clients.snapshot(BEN).player(player(CLEO)).is_none());
}

#[test]
fn a_winner_who_is_removed_on_the_podium_has_still_won() {
    let mut clients = counting_down(3, rounds(1));
    play(&mut clients, &[1, 2, 3]);

    clients.control(ANA, Control::Remove(player(CLEO)));
    let ben = clients.reload(BEN, Opening::Join, Duration::ZERO);

    let podium = clients.snapshot(ben);
    assert_eq!(podium.phase, Phase::Podium { winners: vec![player(CLEO)] });
    assert_eq!(podium.players[0].id, player(CLEO));
    assert!(podium.players[0].is_removed);
}

#[test]
fn a_removal_between_rounds_is_told_as_a_correction_and_holds_on_the_podium() {
    let mut clients = counting_down(3, rounds(2));
    score(&mut clients, &[10, 1, 9]);
    await_result(&mut clients, ANA, 10);

    clients.control(ANA, Control::Remove(player(CLEO)));
    assert_eq!(clients.session(BEN).caveats().corrected.len(), 1);

    clients.control(ANA, Control::Next);
    play(&mut clients, &[1, 12]);
    assert_eq!(points(&clients, BEN), [11, 13]);
}

#[test]
fn a_correction_is_still_told_after_a_reload() {
    let mut clients = counting_down(3, rounds(2));
    score(&mut clients, &[10, 1, 9]);
    await_result(&mut clients, ANA, 10);
    clients.control(ANA, Control::Remove(player(CLEO)));

    clients.input(BEN, Input::Unloading);
    let ben = clients.reload(BEN, Opening::Join, Duration::ZERO);

    assert_eq!(clients.session(ben).caveats().corrected.len(), 1);
}

#[test]
fn a_correction_that_nobody_had_time_to_read_is_told_again_with_the_next_result() {
    for (time_to_read, corrections) in [(Duration::ZERO, 1), (3 * SECOND, 0)] {
        let mut clients = counting_down(3, rounds(2));
        score(&mut clients, &[10, 1, 9]);
        await_result(&mut clients, ANA, 10);

        clients.control(ANA, Control::Remove(player(CLEO)));
        clients.pass(time_to_read);
        clients.control(ANA, Control::Next);
        await_result(&mut clients, BEN, 10);

        assert_eq!(clients.session(BEN).caveats().corrected.len(), corrections);
    }
}

/// Ana and Cleo play against Ben and Dee.
#[test]
fn a_player_who_was_called_to_a_round_counts_for_her_team_whether_she_goes_or_returns() {
    for chooses_leave in [false, true] {
        let mut clients = counting_down(4, rounds(1).with_teams(true));
        clients.pass(4 * SECOND);
        if chooses_leave {
            clients.control(DEE, Control::Leave);
        } else {
            clients.input(DEE, Input::Unloading);
        }
        for (client, pairs) in [(ANA, 8), (BEN, 10), (CLEO, 8)] {
            clients.press(client, Direction::Left, pairs);
            clients.press(client, Direction::Right, pairs);
        }
        clients.pass(SECOND);
        assert_eq!(team_scores(&clients, BEN), [8, 5], "in the round");

        await_result(&mut clients, ANA, 10);
        assert_eq!(team_scores(&clients, BEN), [8, 5], "at the result");
        assert!(clients.snapshot(BEN).player(player(DEE)).is_some_and(|dee| dee.plays));

        clients.control(ANA, Control::Next);
        assert_eq!(team_scores(&clients, BEN), [8, 5], "on the podium");

        clients.reload(DEE, Opening::Join, Duration::ZERO);
        clients.pass(5 * SECOND);
        assert_eq!(team_scores(&clients, BEN), [8, 5], "after her return");
        assert_eq!(clients.session(BEN).caveats().corrected, []);
    }
}

#[test]
fn the_removal_of_a_player_without_presses_is_told_if_it_changes_the_score_of_her_team() {
    let mut clients = counting_down(4, rounds(2).with_teams(true));
    score(&mut clients, &[8, 10, 8]);
    await_result(&mut clients, ANA, 10);

    clients.control(ANA, Control::Remove(player(DEE)));

    assert_eq!(team_scores(&clients, BEN), [8, 10]);
    assert_eq!(clients.session(BEN).caveats().corrected.len(), 1);
}

#[test]
fn a_final_podium_stays_final_for_whoever_comes_back_alone() {
    for returning in [ANA, BEN] {
        let mut clients = counting_down(4, rounds(1));
        score(&mut clients, &[5, 4, 3, 2]);
        clients.vanish(DEE);
        await_result(&mut clients, ANA, 10);
        clients.control(ANA, Control::Next);
        assert!(!clients.session(returning).is_result_provisional());
        for client in [CLEO, BEN, ANA] {
            clients.input(client, Input::Unloading);
            clients.vanish(client);
        }

        let back = clients.reload(returning, Opening::Join, Duration::ZERO);
        clients.pass(30 * SECOND);

        assert!(!clients.session(back).is_result_provisional());
        assert_eq!(clients.snapshot(back).phase, Phase::Podium { winners: vec![player(ANA)] });
        assert_eq!(clients.session(back).caveats().missing, [player(DEE)]);
    }
}

/// The players of whom a client says that they start late.
fn late_starters(clients: &Clients, client: usize) -> Vec<usize> {
    let late = clients.snapshot(client).late_start().map(|late| late.players).unwrap_or_default();
    (0..clients.count()).filter(|&it| late.contains(&player(it))).collect()
}

/// The result of the first round of a Party match, which Cleo leads before Ben.
fn before_chase() -> Clients {
    let mut clients = counting_down(3, rounds(3).with_party(true));
    score(&mut clients, &[2, 5, 9]);
    await_result(&mut clients, ANA, 10);
    clients
}

#[test]
fn if_the_fastest_has_left_the_best_of_the_others_is_announced_and_starts_late() {
    let mut clients = before_chase();
    assert_eq!(late_starters(&clients, ANA), [CLEO]);

    clients.control(CLEO, Control::Leave);
    assert_eq!(late_starters(&clients, ANA), [BEN]);

    clients.control(ANA, Control::Next);
    clients.pass(Duration::from_millis(3_500));
    assert_eq!(late_starters(&clients, ANA), [BEN]);
    for client in [ANA, BEN] {
        clients.press(client, Direction::Left, 1);
    }
    let presses = |of| clients.snapshot(of).player(player(of)).map(|it| it.negative);
    assert_eq!([ANA, BEN].map(presses), [Some(1), Some(0)]);
}

#[test]
fn a_late_starter_who_leaves_during_the_countdown_is_no_longer_announced() {
    let mut clients = before_chase();
    clients.control(ANA, Control::Next);

    clients.control(CLEO, Control::Leave);

    assert_eq!(late_starters(&clients, ANA), []);
    assert!(!clients.snapshot(BEN).starts_late);
}
