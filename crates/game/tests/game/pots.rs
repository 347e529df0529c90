//! What rounds are played for, in seeded matches with any settings.

use game::result::MatchResult;
use game::rules::Tally;
use game::settings::{Settings, Twist};
use game::stage::RoundId;
use game::twist::Rule;
use seesaw_protocol::id::{PlayerId, RoomId};

const SEEDS: u64 = 2_000;

fn round(round_no: u8) -> RoundId {
    RoundId { match_no: 1, round_no }
}

/// The result of a match in which three players have these scores, round by round.
fn result(settings: Settings, scores: &[[u64; 3]]) -> MatchResult {
    let tallies = |scores: &[u64; 3]| {
        let tally =
            |(seat, &it)| (PlayerId::from_random(seat), Tally { positive: it, negative: it });
        (0..).zip(scores).map(tally).collect()
    };
    MatchResult::new(settings, &[], (1..).zip(scores).map(|(no, it)| (round(no), tallies(it))))
}

fn pots(result: &MatchResult) -> Vec<u64> {
    result.rounds.iter().map(|round| round.outcome.pot).collect()
}

/// Any settings without teams, and the scores of their rounds.
fn any_match(seed: u64) -> (Settings, Vec<[u64; 3]>) {
    let mut rng = fastrand::Rng::with_seed(seed);
    let twists = [Twist::Blind, Twist::Light, Twist::Arrow, Twist::Beat, Twist::Mix];
    let twist = twists.get(rng.usize(..=twists.len())).copied();
    let settings =
        Settings::default().with_rounds(rng.u8(1..=9)).with_party(rng.bool()).with_twist(twist);
    let scores = (0..settings.rounds()).map(|_| [(); 3].map(|()| rng.u64(1..60))).collect();
    (settings, scores)
}

#[test]
fn the_beat_between_a_plain_round_and_the_final_is_worth_the_plain_round() {
    let party = Settings::default().with_party_switched(true);

    let result = result(party, &[[40, 33, 30], [10, 9, 8], [20, 20, 20]]);

    assert_eq!(pots(&result), [103, 103, 206]);
}

#[test]
fn a_twisted_round_is_played_for_the_largest_pot_so_far_and_a_plain_round_for_its_own() {
    for (settings, scores) in (0..SEEDS).map(any_match) {
        let own_pots: Vec<u64> = scores.iter().map(|it| it.iter().sum()).collect();

        let result = result(settings, &scores);

        for (index, played) in result.rounds.iter().enumerate() {
            let is_twisted = Rule::of(RoomId::from_random(1), settings, played.id).is_some();
            let is_final = settings.party() && played.id.round_no == settings.rounds();
            let largest = *own_pots[..=index].iter().max().expect("there is its own");
            let pot = if is_twisted { largest } else { own_pots[index] };
            let pot = if is_final { 2 * pot } else { pot };
            assert_eq!(played.outcome.pot, pot, "{settings:?}, {scores:?}");

            let points = played.players.iter().map(|player| player.points);
            if settings.party() {
                assert!(points.sum::<u64>().abs_diff(pot) <= 2, "{settings:?}, {scores:?}");
            } else {
                assert_eq!(points.max(), Some(pot), "{settings:?}, {scores:?}");
            }
        }
    }
}

#[test]
fn between_teams_a_twist_changes_no_result() {
    for (settings, scores) in (0..SEEDS).map(any_match) {
        let teams = settings.with_teams(true);

        assert_eq!(result(teams, &scores), result(teams.with_twist(None), &scores));
    }
}
