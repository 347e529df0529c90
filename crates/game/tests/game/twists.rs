//! In each twist, a player who follows it beats faster players who ignore it.

use core::time::Duration;

use game::Direction::{self, Left, Right};
use game::settings::{Settings, Twist};
use game::stage::RoundId;
use game::twist::{Light, Press, Referee, Rule, Signal};
use seesaw_protocol::id::RoomId;
use seesaw_protocol::time::Instant;

const ROUNDS: u64 = 200;
const LENGTH: Duration = Duration::from_secs(15);

/// The follower sees each signal this late.
const REACTION: Duration = Duration::from_millis(300);

/// The follower can press eight times a second, and the others press ten times.
const FOLLOWERS_PAUSE: Duration = Duration::from_millis(125);
const FAST_PAUSE: Duration = Duration::from_millis(100);

/// How a player presses.
#[derive(Clone, Copy, Debug)]
enum Style {
    Follows,
    Alternates,
    MashesOneKey,
    /// Hits both keys at once.
    MashesBothKeys,
}

/// The keys that a player presses now, and the pause after them. `next` is the key whose turn it is.
fn keys(style: Style, rule: Rule, now: Duration, next: Direction) -> (Vec<Direction>, Duration) {
    let seen_at = now.saturating_sub(REACTION);
    match (style, rule, rule.signal(seen_at)) {
        (Style::Alternates, ..) => (vec![next], FAST_PAUSE),
        (Style::MashesOneKey, ..) => (vec![Left], FAST_PAUSE),
        (Style::MashesBothKeys, ..) => (vec![next, next.opposite()], 2 * FAST_PAUSE),
        (Style::Follows, Rule::Beat(beats), _) => {
            let beat = beats.nearest(seen_at);
            (vec![next], (beat.at + beat.gap).saturating_sub(seen_at))
        }
        (Style::Follows, _, Signal::Arrow(side)) => (vec![side], FOLLOWERS_PAUSE),
        (Style::Follows, _, Signal::Light(Light::Green)) => (vec![next], FOLLOWERS_PAUSE),
        (Style::Follows, ..) => (Vec::new(), FOLLOWERS_PAUSE),
    }
}

/// A player's balanced count. Each pause strays by up to a fifth.
fn score(style: Style, rule: Rule, rng: &mut fastrand::Rng) -> u64 {
    let mut referee = Referee::default();
    let mut counts = [0; 2];
    let mut next = rng.choice([Left, Right]).expect("there are two");
    // Only the follower waits to see the first signal.
    let mut since_start = if matches!(style, Style::Follows) { REACTION } else { Duration::ZERO };
    while since_start < LENGTH {
        let (keys, pause) = keys(style, rule, since_start, next);
        for direction in keys {
            let at = Instant::from_micros(0) + since_start;
            let counts_it = referee.judge(rule, Press { direction, since_start, at });
            counts[direction as usize] += u64::from(counts_it);
            next = direction.opposite();
        }
        since_start += pause * rng.u32(80..=120) / 100;
    }
    counts[0].min(counts[1])
}

#[test]
fn eight_presses_a_second_that_follow_a_twist_beat_ten_that_do_not() {
    for twist in [Twist::Light, Twist::Arrow, Twist::Beat] {
        for rival in [Style::Alternates, Style::MashesOneKey, Style::MashesBothKeys] {
            let settings = Settings::default().with_twist(Some(twist));
            let follower_wins = |&seed: &u64| {
                let mut rng = fastrand::Rng::with_seed(seed);
                let round = RoundId { match_no: 1, round_no: 1 };
                let rule = Rule::of(RoomId::from_random(rng.u64(..)), settings, round)
                    .expect("it is twisted");
                score(Style::Follows, rule, &mut rng) > score(rival, rule, &mut rng)
            };

            let wins = (0..ROUNDS).filter(follower_wins).count() as u64;

            println!("{twist:?}, against {rival:?}: {wins} of {ROUNDS}");
            assert!(wins * 10 >= ROUNDS * 9, "{twist:?}, against {rival:?}: {wins} of {ROUNDS}");
        }
    }
}
