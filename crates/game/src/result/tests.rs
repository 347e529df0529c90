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
