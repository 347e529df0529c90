//! A match has one result: its rows add up to its totals, and every page has the same one.

use std::time::Duration;

use game::result::MatchResult;
use game::rules::{Standing, Tally};
use game::settings::Settings;
use game::team::Team;
use game::{Control, Direction, Phase, Snapshot};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use sessions::Clients;
use sessions::clients::player;

use crate::{SECOND, await_result};

/// Something that happens in a round. Client 0 hosts throughout.
#[derive(Clone, Copy, Debug)]
enum Incident {
    None,
    LeavesInCountdown(usize),
    LeavesAfterPressing(usize),
    RemovedAtResult(usize),
    /// The host ends the match before the round has a result.
    Cut,
}

/// Each client's ← and → presses, and an incident.
type Round = (Vec<(usize, usize)>, Incident);

const PLAYERS: usize = 5;

fn round() -> impl Strategy<Value = Round> {
    // Few presses give many ties, and many players without a score.
    let presses = vec(prop_oneof![1 => Just((0, 0)), 4 => (0..5_usize, 0..5_usize)], PLAYERS);
    let incident = prop_oneof![
        2 => Just(Incident::None),
        2 => (1..PLAYERS).prop_map(Incident::LeavesInCountdown),
        1 => (1..PLAYERS).prop_map(Incident::LeavesAfterPressing),
        1 => (1..PLAYERS).prop_map(Incident::RemovedAtResult),
        1 => Just(Incident::Cut),
    ];
    (presses, incident)
}

/// Plays a match to its podium. Returns the snapshots of the clients who are still there.
fn play(mut clients: Clients, settings: Settings, rounds: &[Round]) -> Vec<Snapshot> {
    let mut present: Vec<usize> = (0..clients.count()).collect();
    let settings = settings.with_round_secs(5).with_pause_secs(None);
    let round_count = rounds.len().try_into().expect("a match has few rounds");
    clients.control(0, Control::Settings(settings.with_rounds(round_count)));
    clients.control(0, Control::Start);

    for (presses, incident) in rounds {
        if !matches!(clients.snapshot(0).phase, Phase::Countdown { .. }) {
            // Nobody is left to play against.
            break;
        }
        if let Incident::LeavesInCountdown(client) = *incident {
            clients.control(client, Control::Leave);
            present.retain(|&other| other != client);
        }
        let has_begun = |it: &Clients| it.snapshot(0).since_start() > Some(SECOND + SECOND / 10);
        clients.pass_until("the end of a late start", 20 * SECOND, has_begun);
        for &client in &present {
            let (left, right) = presses[client];
            clients.press(client, Direction::Left, left);
            clients.press(client, Direction::Right, right);
        }
        clients.pass(Duration::from_millis(200));
        match *incident {
            Incident::Cut => break,
            Incident::LeavesAfterPressing(client) => {
                clients.control(client, Control::Leave);
                present.retain(|&other| other != client);
            }
            _ => {}
        }

        await_result(&mut clients, 0, 20);
        if let Incident::RemovedAtResult(client) = *incident {
            clients.control(0, Control::Remove(player(client)));
            present.retain(|&other| other != client);
        }
        clients.pass(SECOND);
        for &client in &present {
            check(&clients.snapshot(client));
        }
        clients.control(0, Control::Next);
    }
    clients.control(0, Control::EndMatch);
    clients.pass(SECOND);
    present.into_iter().map(|client| clients.snapshot(client)).collect()
}

fn check(snapshot: &Snapshot) {
    check_players(&snapshot.result);
    check_teams(&snapshot.result);
    check_copies(snapshot);
}

/// Each player's rounds add up to its standing, and the match goes to the most points.
fn check_players(result: &MatchResult) {
    for player in &result.standings {
        let mut sum = Standing::default();
        for row in result.rounds.iter().filter_map(|round| round.player(player.id)) {
            sum.points += row.points;
            sum.balanced += row.tally.balanced();
            sum.presses += row.tally.presses();
        }
        assert_eq!(player.standing, sum);
        if result.teams.is_none() {
            let has_won = player.place == 1 && sum.points > 0;
            assert_eq!(result.winners.contains(&player.id), has_won);
        }
    }
    for row in result.rounds.iter().flat_map(|round| &round.players) {
        assert!(result.player(row.id).is_some(), "{row:?} has no total");
    }
}

/// Each team's score in a round is the average of its rows, and its rounds add up to its total before rounding.
fn check_teams(result: &MatchResult) {
    /// A multiple of every size of a team, so that the sums are exact.
    const PARTS: u64 = 60;

    let Some(totals) = result.teams else { return };
    let mut sums = [0; 2];
    for round in &result.rounds {
        let teams = round.teams.expect("the match has teams");
        let averages = Team::ALL.map(|team| {
            let rows = round.players.iter().filter(|row| row.team == Some(team));
            let heads = rows.clone().count() as u64;
            rows.map(|row| row.tally.balanced() * PARTS / heads).sum::<u64>()
        });
        for at in 0..2 {
            assert_eq!(teams[at].per_head, averages[at] * 1_000_000 / PARTS);
            assert_eq!(teams[at].has_won, averages[at] > 0 && averages[at] >= averages[1 - at]);
            sums[at] += averages[at] * round.weight;
        }
        for row in &round.players {
            let team = row.team.expect("every player has a team");
            assert_eq!(round.outcome.winners.contains(&row.id), teams[team as usize].has_won);
        }
    }
    for at in 0..2 {
        assert_eq!(totals[at].per_head, sums[at] * 1_000_000 / PARTS);
        assert_eq!(totals[at].has_won, sums[at] > 0 && sums[at] >= sums[1 - at]);
    }
}

/// The other fields of a snapshot say what its result says.
fn check_copies(snapshot: &Snapshot) {
    let result = &snapshot.result;
    let (winners, expected_winners, teams) = match &snapshot.phase {
        Phase::Podium { winners } => (winners, &result.winners, result.teams),
        Phase::Result { winners, .. } => {
            let round = snapshot.round_result().expect("the round has a result");
            assert_eq!(snapshot.pot, round.outcome.pot);
            (winners, &round.outcome.winners, round.teams)
        }
        other => panic!("{other:?}"),
    };
    assert_eq!(winners.len(), expected_winners.len());
    assert!(winners.iter().all(|winner| expected_winners.contains(winner)));
    assert_eq!(
        snapshot.teams.map(|both| both.map(|team| (team.per_head, team.won))),
        teams.map(|both| both.map(|team| (team.per_head, team.has_won)))
    );
    for player in &snapshot.players {
        let standing = result.standing(player.id);
        assert_eq!((player.points, player.total_balanced), (standing.points, standing.balanced));
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 96, rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn each_row_adds_up_to_its_total_on_every_page(
        has_teams: bool,
        is_party: bool,
        rounds in vec(round(), 1..=4),
    ) {
        let settings = Settings::default().with_teams(has_teams).with_party(is_party);

        let podiums = play(Clients::connected(PLAYERS), settings, &rounds);

        let first_cut = rounds.iter().position(|(_, incident)| matches!(incident, Incident::Cut));
        for podium in &podiums {
            check(podium);
            prop_assert_eq!(&podium.result, &podiums[0].result);
            prop_assert!(podium.result.rounds.len() <= first_cut.unwrap_or(rounds.len()));
        }
    }
}

#[test]
fn a_player_who_leaves_in_the_countdown_lowers_her_team_in_that_round_only() {
    let scores = |scores: [usize; 4]| scores.map(|score| (score, score)).to_vec();
    let rounds =
        [(scores([6, 10, 6, 0]), Incident::LeavesInCountdown(3)), (scores([6; 4]), Incident::None)];

    let podiums = play(Clients::connected(4), Settings::default().with_teams(true), &rounds);

    for Snapshot { result, .. } in podiums {
        let whole = |teams: Option<[game::result::TeamResult; 2]>| {
            teams.unwrap().map(|team| (team.per_head / 1_000_000, team.has_won))
        };
        assert_eq!(whole(result.rounds[0].teams), [(6, true), (5, false)]);
        assert_eq!(whole(result.rounds[1].teams), [(6, true), (6, true)]);
        assert_eq!(whole(result.teams), [(12, true), (11, false)]);
        assert_eq!(result.rounds[0].player(player(3)).unwrap().tally, Tally::default());
        assert_eq!(result.rounds[1].player(player(3)), None);
    }
}
