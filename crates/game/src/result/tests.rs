use alloc::collections::BTreeMap;

use super::*;

/// A match of two rounds between three players, with so few presses that many matches have equal sums.
fn small_match(random: &mut fastrand::Rng, settings: Settings) -> MatchResult {
    let players = [1, 2, 3].map(PlayerId::from_random);
    let teams = players.map(|player| (player, Team::ALL[random.usize(..2)]));
    let rounds = [1, 2].map(|round_no| {
        let tallies = players.map(|player| {
            let presses = random.u64(..3);
            (player, Tally { positive: presses, negative: presses })
        });
        (RoundId { match_no: 1, round_no }, tallies.into_iter().collect())
    });
    MatchResult::new(settings, &teams, rounds)
}

#[test]
fn results_with_the_same_hash_have_the_same_outcomes_and_winners() {
    let mut random = fastrand::Rng::with_seed(1);
    for has_teams in [false, true] {
        let settings = Settings::default().with_teams(has_teams);
        let mut first_with_hash = BTreeMap::new();
        for _ in 0..2_000 {
            let result = small_match(&mut random, settings);
            let hash = plain_bytes(&result.scores_hash(None));
            let outcomes: Vec<_> = result.rounds.iter().map(|it| it.outcome.clone()).collect();
            let shown = (outcomes, result.winners, result.standings);

            let first = first_with_hash.entry(hash).or_insert_with(|| shown.clone());

            assert_eq!(*first, shown);
        }
        assert!(first_with_hash.len() < 2_000, "some results have the same hash");
    }
}

/// The result of a Party match of five rounds, after rounds in which the players from 0 on have these scores.
fn party_after(rounds: &[&[u64]]) -> MatchResult {
    let tally = |(id, it)| (PlayerId::from_random(id), Tally { positive: it, negative: it });
    let round = |(round_no, scores): (u8, &&[u64])| {
        (RoundId { match_no: 1, round_no }, (0..).zip(scores.to_vec()).map(tally).collect())
    };
    let settings = Settings::default().with_party(true).with_rounds(5);
    MatchResult::new(settings, &[], (1..).zip(rounds).map(round))
}

/// Those of the next round's `players` who start late.
fn late_starters(result: &MatchResult, players: &[u64]) -> Vec<u64> {
    let ids = || players.iter().copied().map(PlayerId::from_random);
    let waits = |&player: &u64| result.starts_late(PlayerId::from_random(player), ids());
    players.iter().copied().filter(waits).collect()
}

#[test]
fn the_highest_total_score_starts_late_and_not_a_slower_player_who_leads() {
    let result = party_after(&[&[40, 39], &[10, 20]]);

    assert_eq!(result.winners, [PlayerId::from_random(0)]);
    assert_eq!(late_starters(&result, &[0, 1]), [1]);
}

#[test]
fn only_the_players_of_the_round_count_for_the_late_start() {
    let result = party_after(&[&[30, 20, 10]]);

    assert_eq!(late_starters(&result, &[1, 2, 3]), [1]);
}

#[test]
fn nobody_starts_late_after_a_tie_of_the_total_scores_or_without_a_score() {
    let tied = party_after(&[&[40, 30, 5], &[10, 20, 5]]);
    let scoreless = party_after(&[&[0, 9]]);

    assert_eq!(tied.winners.len(), 1);
    assert!(late_starters(&tied, &[0, 1, 2]).is_empty());
    assert!(late_starters(&scoreless, &[0]).is_empty());
}
