//! Games that were saved in formats 16 to 18 go on with their counts. The name of each begins with its format.

use std::time::Duration;

use game::result::RoundResult;
use game::{Control, Direction, Phase};
use seesaw_room::{Config, Opening};
use sessions::Clients;
use sessions::clients::{config, player};

use crate::{SECOND, await_result};

const ANA: usize = 0;
const BEN: usize = 1;
const DEE: usize = 3;

/// Opens the page of a player with what it has saved in a game. Returns its client.
fn open(clients: &mut Clients, game: &str, index: usize) -> usize {
    let name = ["ana", "ben"][index];
    let path = format!("../../crates/game/tests/released/session-{game}-{name}.bin");
    let saved = Some(std::fs::read(path).expect("the fixture exists"));
    clients.join(Config { incarnation: 1, saved, ..config(index, Opening::Join) }, Duration::ZERO)
}

/// Both pages of a match of three rounds. Ben has won the first with a pot of 7.
fn reopen(game: &str) -> Clients {
    let mut clients = Clients::new();
    for index in [ANA, BEN] {
        open(&mut clients, game, index);
    }
    let have_met = |clients: &Clients| {
        [ANA, BEN].iter().all(|&it| clients.session(it).leadership().presence.len() == 2)
            && clients.link(ANA, BEN).is_some()
    };
    clients.pass_until("the two meet", 30 * SECOND, have_met);
    clients
}

fn points(clients: &Clients, client: usize) -> [u64; 2] {
    let snapshot = clients.snapshot(client);
    [ANA, BEN].map(|of| snapshot.player(player(of)).expect("it is listed").points)
}

/// The scores of Ana and Ben in each round.
fn scores(clients: &Clients, client: usize) -> Vec<[u64; 2]> {
    let of_round = |round: &RoundResult| {
        [ANA, BEN].map(|of| round.player(player(of)).expect("it has played").tally.balanced())
    };
    clients.snapshot(client).result.rounds.iter().map(of_round).collect()
}

/// Plays the round that is counted down. Ana scores 3 and Ben 1, in the round's first moment.
fn play_second_round(clients: &mut Clients) {
    let is_playing =
        |clients: &Clients| matches!(clients.snapshot(BEN).phase, Phase::Playing { .. });
    clients.pass_until("the round starts", 10 * SECOND, is_playing);
    clients.pass(SECOND / 10);
    for (client, pairs) in [(ANA, 3), (BEN, 1)] {
        clients.press(client, Direction::Left, pairs);
        clients.press(client, Direction::Right, pairs);
    }
    await_result(clients, BEN, 20);
}

#[test]
fn a_match_goes_on_from_a_result_with_its_points() {
    let mut clients = reopen("16-plain");
    for client in [ANA, BEN] {
        assert_eq!(points(&clients, client), [0, 7]);
        assert!(!clients.session(client).is_result_provisional());
    }

    for client in [ANA, BEN] {
        clients.control(client, Control::Next);
    }
    play_second_round(&mut clients);

    for client in [ANA, BEN] {
        assert_eq!(points(&clients, client), [4, 7]);
        assert_eq!(clients.session(client).caveats().corrected, []);
    }
}

/// The pages were closed in the countdown of the second round. Under its twist, Ben would start that round late.
#[test]
fn a_match_with_a_twist_that_is_gone_goes_on_with_its_points_and_without_a_twist() {
    for game in ["16-swapped-sides", "16-head-start"] {
        let mut clients = reopen(game);

        play_second_round(&mut clients);

        for client in [ANA, BEN] {
            assert_eq!(clients.snapshot(client).settings.twist(), None, "{game}");
            assert_eq!(points(&clients, client), [4, 7], "{game}");
        }
    }
}

/// Of five players, Dee has vanished during the only round, and another has left with a goodbye.
#[test]
fn a_final_podium_stays_final_and_misses_the_same_player() {
    for (game, expected) in [("16-podium", [15, 0]), ("16-party-teams-podium", [15, 8])] {
        let mut clients = Clients::new();

        let ben = open(&mut clients, game, BEN);
        clients.pass(30 * SECOND);

        assert!(matches!(clients.snapshot(ben).phase, Phase::Podium { .. }), "{game}");
        assert_eq!(points(&clients, ben), expected, "{game}");
        assert!(!clients.session(ben).is_result_provisional(), "{game}");
        assert_eq!(clients.session(ben).caveats().missing, [player(DEE)], "{game}");
        assert_eq!(clients.session(ben).caveats().corrected, [], "{game}");
    }
}

/// The pages were closed at the final result of the second round.
#[test]
fn a_result_in_format_17_stays_final_and_uncorrected() {
    let clients = reopen("17-second-result");

    for client in [ANA, BEN] {
        assert_eq!(points(&clients, client), [4, 7]);
        assert!(!clients.session(client).is_result_provisional());
        assert_eq!(clients.session(client).caveats().corrected, []);
    }
}

/// The pages were closed at the final result of the second round, which had a twist. Ben has won the first round's pot
/// of 30, and Ana the second round. In format 17 that gave her its own pot of 8.
#[test]
fn a_twisted_round_has_the_largest_pot_and_stays_final_and_uncorrected() {
    for game in ["17-mix-second-result", "18-mix-second-result"] {
        let clients = reopen(game);

        for client in [ANA, BEN] {
            assert_eq!(scores(&clients, client), [[10, 20], [5, 3]], "{game}");
            assert_eq!(points(&clients, client), [30, 30], "{game}");
            assert!(!clients.session(client).is_result_provisional(), "{game}");
            assert_eq!(clients.session(client).caveats().corrected, [], "{game}");
        }
    }
}

/// Of four players, Dee has vanished during the final. The pots were 45, 15 and 90. Ben's page is alone, so it could not
/// declare any scores final by itself.
#[test]
fn a_podium_with_twisted_rounds_stays_final_and_only_teams_keep_their_pots() {
    for (game, expected) in
        [("17-party-mix-podium", [45, 45, 90]), ("17-party-mix-teams-podium", [45, 15, 90])]
    {
        let mut clients = Clients::new();

        let ben = open(&mut clients, game, BEN);
        clients.pass(30 * SECOND);

        let snapshot = clients.snapshot(ben);
        let pots: Vec<_> = snapshot.result.rounds.iter().map(|round| round.outcome.pot).collect();
        assert!(matches!(snapshot.phase, Phase::Podium { .. }), "{game}");
        assert_eq!(scores(&clients, ben), [[24, 12], [2, 6], [5, 4]], "{game}");
        assert_eq!(pots, expected, "{game}");
        assert!(!clients.session(ben).is_result_provisional(), "{game}");
        assert_eq!(clients.session(ben).caveats().missing, [player(DEE)], "{game}");
        assert_eq!(clients.session(ben).caveats().corrected, [], "{game}");
    }
}

/// The pages were closed at the final result of the second round. Ana has started it 2 seconds late, and has made all
/// her presses in its third second.
#[test]
fn a_party_match_with_a_late_start_keeps_its_points() {
    let clients = reopen("18-party-second-result");

    for client in [ANA, BEN] {
        assert_eq!(scores(&clients, client), [[20, 19], [4, 8]]);
        assert_eq!(points(&clients, client), [30, 21]);
        assert!(!clients.session(client).is_result_provisional());
        assert_eq!(clients.session(client).caveats().corrected, []);
    }
}

/// The saved match has two rounds of 10 seconds, each with a beat 61 ms before its end. Ana's counts include that beat,
/// and Ben's do not. Ana has the late start in the final.
#[test]
fn a_match_with_a_beat_in_the_last_moment_of_its_rounds_keeps_its_points() {
    let clients = reopen("18-party-beat-podium");

    for client in [ANA, BEN] {
        assert_eq!(clients.snapshot(client).phase, Phase::Podium { winners: vec![player(BEN)] });
        assert_eq!(scores(&clients, client), [[14, 13], [11, 13]]);
        assert_eq!(points(&clients, client), [36, 45]);
        assert!(!clients.session(client).is_result_provisional());
        assert_eq!(clients.session(client).caveats().corrected, []);
    }
}
