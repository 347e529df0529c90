//! How often the fastest of four wins a match, among the bots of a practice. Their paces differ by about a fifth,
//! as those of people do, and their attention and rhythm are independent of their paces. The bots play by the rules'
//! pure functions, so that a thousand matches take a moment.
//!
//! Each bound is a goal for the rules. If a change misses one, change the rules and not the bound.

use std::sync::LazyLock;
use std::time::Duration;

use game::Direction;
use game::party;
use game::result::MatchResult;
use game::rules::Tally;
use game::settings::{Settings, Twist};
use game::stage::RoundId;
use game::twist::{Press, Referee, Rule};
use practice::{Attention, User};
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::time::Instant;

const MATCHES: u64 = 1_000;
const LENGTH: Duration = Duration::from_secs(15);

/// The presses of a round that count.
fn play(user: &mut User, attention: &mut Attention, late: Duration, rule: Option<Rule>) -> Tally {
    let mut at = user.start_round();
    let mut referee = Referee::default();
    let mut tally = Tally::default();
    while at < LENGTH {
        if let Some(wait) = attention.wait(rule, at) {
            at += wait;
            continue;
        }
        let (direction, pause) = attention.adapt(rule, at, user.press());
        let press = Press { direction, since_start: at, at: Instant::from_micros(0) + at };
        if at >= late && rule.is_none_or(|rule| referee.judge(rule, press)) {
            tally.positive += u64::from(direction == Direction::Right);
            tally.negative += u64::from(direction == Direction::Left);
        }
        at += pause;
    }
    tally
}

/// A user's mean score in ten plain rounds.
fn speed(seed: u64) -> u64 {
    let mut user = User::new(seed);
    let mut attention = Attention::new(seed);
    (0..10).map(|_| play(&mut user, &mut attention, Duration::ZERO, None).balanced()).sum::<u64>()
        / 10
}

/// How the fastest player loses a round on purpose, to escape the late start.
#[derive(Clone, Copy, Debug)]
enum Feint {
    /// The player stops just short of the highest score of the others.
    Narrow,
    /// The player stops at this percentage of the score that it could have reached.
    Percent(u64),
}

impl Feint {
    /// The score at which the player stops.
    fn limit(self, own: u64, others: impl Iterator<Item = u64>) -> u64 {
        match self {
            Self::Narrow => others.max().unwrap_or(0).saturating_sub(1),
            Self::Percent(percent) => own * percent / 100,
        }
    }
}

/// The result of a match among the users with these seeds, the fastest of whom is the first. `feint` has the number of
/// a round that this user loses on purpose.
fn play_match(settings: Settings, seeds: [u64; 4], feint: Option<(u8, Feint)>) -> MatchResult {
    let ids = seeds.map(PlayerId::from_random);
    let mut players =
        seeds.map(|it| (PlayerId::from_random(it), User::new(it), Attention::new(!it)));
    // The game's id decides the order of Mix, and consecutive ids have all its orders.
    let game = RoomId::from_random(seeds[0] / 4);
    let mut rounds = Vec::new();
    for round_no in 1..=settings.rounds() {
        let round = RoundId { match_no: 1, round_no };
        let rule = Rule::of(game, settings, round);
        let so_far = MatchResult::new(settings, &[], rounds.clone());
        let late = party::late_start(settings, round_no, rule);
        let mut tallies = players.each_mut().map(|(id, user, attention)| {
            let late = if so_far.starts_late(*id, ids) { late } else { Duration::ZERO };
            (*id, play(user, attention, late, rule))
        });
        if let Some((lost_round, feint)) = feint
            && lost_round == round_no
        {
            let [(_, own), others @ ..] = &mut tallies;
            let limit =
                feint.limit(own.balanced(), others.iter().map(|(_, tally)| tally.balanced()));
            own.positive = own.positive.min(limit);
            own.negative = own.negative.min(limit);
        }
        rounds.push((round, tallies.into_iter().collect()));
    }
    MatchResult::new(settings, &[], rounds)
}

/// The seeds of the users of each match, from the fastest user to the slowest.
static SEEDS: LazyLock<Vec<[u64; 4]>> = LazyLock::new(|| {
    let of_match = |number| {
        let mut seeds = [0, 1, 2, 3].map(|seat| 4 * number + seat);
        seeds.sort_by_cached_key(|&seed| speed(seed));
        seeds.reverse();
        seeds
    };
    (0..MATCHES).map(of_match).collect()
});

/// The number of matches that the fastest user wins.
fn wins_of_the_fastest(settings: Settings, feint: Option<(u8, Feint)>) -> u64 {
    let is_won = |&&seeds: &&[u64; 4]| {
        play_match(settings, seeds, feint).winners.contains(&PlayerId::from_random(seeds[0]))
    };
    let wins = SEEDS.iter().filter(is_won).count() as u64;
    println!("{settings:?}, {feint:?}: the fastest wins {wins} of {MATCHES} matches");
    wins
}

fn party_with_mix() -> Settings {
    Settings::default().with_party_switched(true)
}

#[test]
fn the_paces_of_the_bots_differ_by_about_a_fifth() {
    let speeds: Vec<u64> = (0..MATCHES).map(speed).collect();
    let mean = speeds.iter().sum::<u64>() / MATCHES;
    let variance = speeds.iter().map(|speed| speed.abs_diff(mean).pow(2)).sum::<u64>() / MATCHES;
    let percent = (variance * 10_000).isqrt() / mean;
    assert!((17..=25).contains(&percent), "a standard deviation of {percent} %");
}

#[test]
fn the_fastest_of_four_wins_most_classic_matches() {
    assert!(wins_of_the_fastest(Settings::default(), None) * 100 >= 85 * MATCHES);
}

#[test]
fn with_mix_the_fastest_of_four_wins_at_most_52_percent_of_the_party_matches() {
    assert!(wins_of_the_fastest(party_with_mix(), None) * 100 <= 52 * MATCHES);
}

#[test]
fn without_mix_the_fastest_of_four_wins_at_most_65_percent_of_the_party_matches() {
    assert!(wins_of_the_fastest(Settings::default().with_party(true), None) * 100 <= 65 * MATCHES);
}

#[test]
fn the_fastest_of_four_still_wins_more_party_matches_than_chance_would_give() {
    for settings in [party_with_mix(), Settings::default().with_party(true)] {
        assert!(wins_of_the_fastest(settings, None) * 4 > MATCHES, "{settings:?}");
    }
}

#[test]
fn losing_a_round_narrowly_on_purpose_does_not_pay() {
    let honest_wins = wins_of_the_fastest(party_with_mix(), None);

    for round_no in [1, 2] {
        let wins = wins_of_the_fastest(party_with_mix(), Some((round_no, Feint::Narrow)));

        assert!(wins <= honest_wins, "round {round_no}: {wins} against {honest_wins}");
    }
}

/// The rules miss the goal that this feint should not pay: it passes the late start of the final on to a rival. Party
/// must at least remain a help for the slower players.
#[test]
fn a_fastest_player_who_gives_up_a_round_still_wins_less_often_than_in_classic_matches() {
    let classic_wins = wins_of_the_fastest(Settings::default(), None);

    for round_no in [1, 2] {
        for feint in [0, 10, 50].map(Feint::Percent) {
            let wins = wins_of_the_fastest(party_with_mix(), Some((round_no, feint)));

            assert!(wins < classic_wins, "{feint:?} in round {round_no}: {wins}");
        }
    }
}

#[test]
fn speed_matters_less_in_each_twist_and_hardly_at_all_with_the_beat() {
    let wins =
        |twist| wins_of_the_fastest(Settings::default().with_rounds(1).with_twist(twist), None);
    let plain = wins(None);
    assert!(wins(Some(Twist::Light)) < plain);
    assert!(wins(Some(Twist::Arrow)) < plain);
    assert!(wins(Some(Twist::Beat)) * 100 < 40 * MATCHES);
}

#[test]
fn the_beat_has_one_winner_in_most_rounds_of_four() {
    let settings = Settings::default().with_rounds(1).with_twist(Some(Twist::Beat));
    let is_tied = |&&seeds: &&[u64; 4]| play_match(settings, seeds, None).winners.len() > 1;

    let ties = SEEDS.iter().filter(is_tied).count() as u64;

    println!("the beat ends in a tie in {ties} of {MATCHES} rounds");
    assert!(ties * 10 < MATCHES, "{ties} of {MATCHES}");
}
