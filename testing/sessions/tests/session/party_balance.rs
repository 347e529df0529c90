//! How often the fastest of four wins a match, among the bots of a practice. Their paces differ by about a fifth,
//! as those of people do, and their attention and rhythm are independent of their paces. The bots play by the rules'
//! pure functions, so that a thousand matches take a moment.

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

/// The result of a match among the users with these seeds.
fn play_match(settings: Settings, seeds: [u64; 4]) -> MatchResult {
    let mut players =
        seeds.map(|it| (PlayerId::from_random(it), User::new(it), Attention::new(!it)));
    // The game's id decides the order of Mix, and consecutive ids have all its orders.
    let game = RoomId::from_random(seeds[0] / 4);
    let mut rounds = Vec::new();
    for round_no in 1..=settings.rounds() {
        let round = RoundId { match_no: 1, round_no };
        let rule = Rule::of(game, settings, round);
        let leaders = MatchResult::new(settings, &[], rounds.clone()).winners;
        let late = party::late_start(settings, round_no, rule);
        let tallies = players.iter_mut().map(|(id, user, attention)| {
            let late = if leaders == [*id] { late } else { Duration::ZERO };
            (*id, play(user, attention, late, rule))
        });
        rounds.push((round, tallies.collect()));
    }
    MatchResult::new(settings, &[], rounds)
}

fn seeds_of_match(number: u64) -> [u64; 4] {
    [0, 1, 2, 3].map(|seat| 4 * number + seat)
}

fn percent_won_by_the_fastest(settings: Settings) -> u64 {
    let is_won = |number: &u64| {
        let seeds = seeds_of_match(*number);
        let fastest = seeds.into_iter().max_by_key(|&seed| speed(seed)).expect("there are four");
        play_match(settings, seeds).winners.contains(&PlayerId::from_random(fastest))
    };
    let percent = (0..MATCHES).filter(is_won).count() as u64 * 100 / MATCHES;
    println!("{settings:?}: the fastest wins {percent} % of the matches");
    percent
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
    assert!((85..=95).contains(&percent_won_by_the_fastest(Settings::default())));
}

#[test]
fn the_fastest_of_four_wins_a_little_more_than_half_of_the_party_matches_without_mix() {
    assert!((50..=65).contains(&percent_won_by_the_fastest(Settings::default().with_party(true))));
}

#[test]
fn with_mix_the_fastest_of_four_wins_about_three_party_matches_in_five() {
    let party = Settings::default().with_party_switched(true);
    assert!((55..=62).contains(&percent_won_by_the_fastest(party)));
}

#[test]
fn speed_matters_less_in_each_twist_and_hardly_at_all_with_the_beat() {
    let percent =
        |twist| percent_won_by_the_fastest(Settings::default().with_rounds(1).with_twist(twist));
    let plain = percent(None);
    assert!(percent(Some(Twist::Light)) < plain);
    assert!(percent(Some(Twist::Arrow)) < plain);
    assert!(percent(Some(Twist::Beat)) < 40);
}

#[test]
fn the_beat_has_one_winner_in_most_rounds_of_four() {
    let settings = Settings::default().with_rounds(1).with_twist(Some(Twist::Beat));
    let is_tied = |&number: &u64| play_match(settings, seeds_of_match(number)).winners.len() > 1;

    let ties = (0..MATCHES).filter(is_tied).count() as u64;

    println!("the beat ends in a tie in {ties} of {MATCHES} rounds");
    assert!(ties * 10 < MATCHES, "{ties} of {MATCHES}");
}
