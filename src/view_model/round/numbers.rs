//! The numbers of a running round: for the countdown, the clock, the seesaw and the bars.

use core::time::Duration;

use game::limits::COUNTDOWN;
use game::settings::Twist;
use game::twist::{self, Rule, Signal};
use game::{Direction, Phase, PlayerSnapshot, Snapshot, TeamSnapshot};

use crate::view_model::{ConnectionQuality, Page};

/// The greatest tilt of the seesaw, in hundredths of a degree: the plank's end touches the ground.
const STEEPEST: i64 = 1_600;

/// The lean at which half of [`STEEPEST`] is reached, in presses. With this value a lean of one can
/// be seen, and twenty differ from ten.
const HALF_TILT: i64 = 6;

/// The score per second of a fast player: ten presses a second, which few players reach.
pub(super) const FAST_PACE: u64 = 5;

/// The time at the end of a round in which a blind finish hides the scores.
const BLIND: Duration = Duration::from_secs(5);

/// The `|P − N|` at which a player is told which side to press.
const LOPSIDED: i64 = 6;

/// The number that a countdown shows: 3, 2 or 1, and before a twisted round the time to read its rule too. The host
/// calls the start a little earlier than the first number, so that all players know of it in time.
#[must_use]
pub(crate) fn count(snapshot: &Snapshot, left: Duration) -> u64 {
    seconds(left.min(COUNTDOWN + twist::reading_time(snapshot.settings, snapshot.round)))
}

/// The seconds left, rounded up, so that the last second is 1.
#[must_use]
pub(crate) fn seconds(left: Duration) -> u64 {
    left.as_secs() + u64::from(left.subsec_nanos() > 0)
}

/// What the clock of a round shows, in whole seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Time {
    UntilStart(u64),
    Left(u64),
    Up,
}

impl Time {
    pub(crate) fn of(snapshot: &Snapshot) -> Self {
        match snapshot.phase {
            Phase::Countdown { left } => Self::UntilStart(count(snapshot, left)),
            Phase::Playing { left } => Self::Left(seconds(left)),
            _ => Self::Up,
        }
    }

    /// The part of a round of this length that is left when the clock shows its next second, in thousandths.
    pub(crate) fn remaining_permille(self, length: Duration) -> u32 {
        match self {
            Self::UntilStart(_) => 1_000,
            Self::Left(seconds) => permille(seconds.saturating_sub(1), length.as_secs()),
            Self::Up => 0,
        }
    }
}

/// The time that the page's clock shows: of the countdown, the round or the pause. `None` if no clock
/// runs.
fn time_left(snapshot: &Snapshot) -> Option<Duration> {
    match snapshot.phase {
        Phase::Countdown { left } | Phase::Playing { left } => Some(left),
        _ => snapshot.next_in,
    }
}

/// The time until the page changes without any input, because the clock ticks or the signal changes.
/// `None` if no clock runs.
#[must_use]
pub(crate) fn next_change(snapshot: &Snapshot) -> Option<Duration> {
    let left = time_left(snapshot).filter(|left| !left.is_zero())?;
    let second = Duration::from_secs(seconds(left).saturating_sub(1));
    let next = left.saturating_sub(second);
    let running_rule = snapshot.rule().zip(snapshot.since_start());
    Some(running_rule.map_or(next, |(rule, since_start)| rule.next_change(since_start).min(next)))
}

/// Whether a page looks the same with both snapshots. The clock shows only whole seconds. Round-trip times change
/// several times a second, but show only as good or slow; if that rating is unchanged, the old time is copied to `new`.
#[must_use]
pub(crate) fn look_alike(old: &Snapshot, new: &mut Snapshot) -> bool {
    let old_time = time_left(old);
    let new_time = time_left(new);
    if !show_the_same_time(old, new) {
        return false;
    }
    for (player, old) in new.players.iter_mut().zip(&old.players) {
        if ConnectionQuality::of(player) == ConnectionQuality::of(old) {
            player.round_trip = old.round_trip;
        }
    }
    // Compare with the old time swapped in. Cloning the snapshot instead would copy every player's name.
    set_time(&mut new.phase, old_time);
    let are_equal = *new == *old;
    set_time(&mut new.phase, new_time);
    are_equal
}

/// Whether the document may show a new snapshot a little later than the canvas does. In a running round it may, unless
/// there is something that a player must act on, or a hint about a score of 0 has become wrong.
#[must_use]
pub(in crate::view_model) fn can_defer_render(old: &Snapshot, new: &Snapshot) -> bool {
    let is_playing = |it| Page::of(it) == Page::Playing;
    let has_score = |it: &Snapshot| it.player(it.me).is_some_and(|me| me.balanced > 0);
    is_playing(old)
        && is_playing(new)
        && has_score(old) == has_score(new)
        && show_the_same_time(old, new)
}

/// Whether the clock, and all that follows the clock, is the same in both snapshots.
fn show_the_same_time(old: &Snapshot, new: &Snapshot) -> bool {
    let timed = |it: &Snapshot| {
        // The canvas shows the beat by the clock, without a new snapshot.
        let signal = if has_beat(it) { None } else { it.signal() };
        (time_left(it).map(seconds), signal, it.late_start().is_some())
    };
    timed(old) == timed(new)
}

/// Sets the time left in a countdown or a round. A pause needs no change, because its time is in whole seconds.
fn set_time(phase: &mut Phase, time: Option<Duration>) {
    if let (Phase::Countdown { left } | Phase::Playing { left }, Some(time)) = (phase, time) {
        *left = time;
    }
}

/// Whether a round runs, or its countdown.
#[must_use]
pub(crate) fn is_running(snapshot: &Snapshot) -> bool {
    matches!(snapshot.phase, Phase::Countdown { .. } | Phase::Playing { .. })
}

/// Whether a blind finish hides the scores now.
#[must_use]
pub(crate) fn is_blind(snapshot: &Snapshot) -> bool {
    let is_late = match snapshot.phase {
        Phase::Playing { left } => left <= BLIND,
        Phase::Tally { .. } => true,
        _ => false,
    };
    is_late && snapshot.settings.twist() == Some(Twist::Blind)
}

/// Whether the round that is played or shown has a beat.
#[must_use]
pub(crate) fn has_beat(snapshot: &Snapshot) -> bool {
    matches!(snapshot.rule(), Some(Rule::Beat(_)))
}

/// The side that the arrow shows, while a round with an arrow is played.
#[must_use]
pub(crate) fn arrow(snapshot: &Snapshot) -> Option<Direction> {
    let Signal::Arrow(side) = snapshot.signal()? else { return None };
    Some(side)
}

/// The key that this player has neglected in the running round, if it leans far to one side. With an arrow everybody
/// leans, and must not press the other side.
#[must_use]
pub(crate) fn missing_side(snapshot: &Snapshot) -> Option<Direction> {
    let me = snapshot.player(snapshot.me).filter(|me| me.plays)?;
    let is_playing = matches!(snapshot.phase, Phase::Playing { .. });
    if !is_playing || me.value.abs() < LOPSIDED || arrow(snapshot).is_some() {
        return None;
    }
    Some(if me.value < 0 { Direction::Right } else { Direction::Left })
}

/// The ← and → presses of all players in the round: the two sums of the shared counter.
#[must_use]
pub(crate) fn sums(snapshot: &Snapshot) -> [u64; 2] {
    let (sums, _) = Balance::sum(&snapshot.players);
    sums
}

/// The state of the seesaw.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Balance {
    /// Clockwise, in hundredths of a degree.
    pub(crate) tilt: i32,
    /// The number of ← and → presses; `None` before the first press of a warm-up, in a blind
    /// finish, and outside of a game.
    pub(crate) counts: Option<[u64; 2]>,
    /// The lighter side, which this player must press next; `None` in balance, under an arrow and for spectators.
    pub(crate) press: Option<&'static str>,
}

impl Balance {
    /// The balance of this player. A spectator sees that of all players together, or that of the teams' average
    /// scores.
    #[must_use]
    pub(crate) fn of(snapshot: &Snapshot) -> Self {
        let own = snapshot.player(snapshot.me).filter(|me| me.plays);
        let players = own.map_or(snapshot.players.as_slice(), core::slice::from_ref);
        let (mut sides, mut lean) = Self::sum(players);
        let press = if arrow(snapshot).is_some() { None } else { own.and(side_to_press(lean)) };
        if let Some(teams) = &snapshot.teams
            && own.is_none()
            && !is_blind(snapshot)
        {
            (sides, lean) = Self::of_teams(teams);
        }
        let counts = (!is_blind(snapshot)).then_some(sides);
        Self { tilt: tilt(lean), counts, press }
    }

    /// The balance of a player in its lane.
    #[must_use]
    pub(crate) fn of_player(player: &PlayerSnapshot) -> Self {
        let (sides, lean) = Self::sum(core::slice::from_ref(player));
        Self { tilt: tilt(lean), counts: Some(sides), press: None }
    }

    /// The balance of this player's warm-up in the lobby. There are no counts before the first press.
    #[must_use]
    pub(crate) fn of_warm_up((positive, negative): (u32, u32)) -> Self {
        let lean = i64::from(positive) - i64::from(negative);
        let counts = Some([negative, positive].map(u64::from)).filter(|counts| *counts != [0; 2]);
        Self { tilt: tilt(lean), counts, press: side_to_press(lean) }
    }

    /// The ← and → presses of these players, and their value.
    fn sum(players: &[PlayerSnapshot]) -> ([u64; 2], i64) {
        let mut left = 0_u64;
        let mut right = 0_u64;
        let mut lean = 0_i64;
        for player in players {
            left = left.saturating_add(player.negative);
            right = right.saturating_add(player.positive);
            lean = lean.saturating_add(player.value);
        }
        ([left, right], lean)
    }

    /// The average scores of two teams, and the lead of the right one.
    fn of_teams(teams: &[TeamSnapshot; 2]) -> ([u64; 2], i64) {
        let [left, right] = teams.map(|team| team.per_head / 1_000_000);
        let lean = i64::try_from(right.abs_diff(left)).unwrap_or(i64::MAX);
        ([left, right], if right < left { -lean } else { lean })
    }
}

/// The lighter side; none in balance.
fn side_to_press(lean: i64) -> Option<&'static str> {
    match lean {
        0 => None,
        1.. => Some("left"),
        _ => Some("right"),
    }
}

fn tilt(lean: i64) -> i32 {
    // Beyond a million the tilt no longer changes, and the product can't overflow.
    let lean = lean.clamp(-1_000_000, 1_000_000);
    let tilt = STEEPEST * lean / (lean.abs() + HALF_TILT);
    i32::try_from(tilt).expect("the tilt is less than `STEEPEST`")
}

/// Each player's share of a full pot: the score of a fast player. It grows by an eighth when a player exceeds it.
fn full_share(snapshot: &Snapshot) -> u64 {
    let max_score = snapshot.players.iter().map(|player| player.balanced).max().unwrap_or(0);
    let mut full = FAST_PACE * snapshot.round_length().as_secs();
    while full < max_score {
        full = full.saturating_add(full / 8);
    }
    full
}

/// How full the pot is, in thousandths.
#[must_use]
pub(crate) fn pot_permille(snapshot: &Snapshot) -> u32 {
    let players = snapshot.players.iter().filter(|player| player.plays).count() as u64;
    let whole = players * snapshot.round_kind().weight();
    permille(snapshot.pot, whole.saturating_mul(full_share(snapshot)))
}

/// A span in milliseconds, in 64 bits: WebAssembly has no division of `u128`, and the function for it takes a
/// kilobyte.
pub(super) fn millis(span: Duration) -> u64 {
    u64::try_from(span.as_millis()).unwrap_or(u64::MAX)
}

/// A part of a whole in thousandths, at most all of them.
#[must_use]
pub(crate) fn permille(part: u64, whole: u64) -> u32 {
    let permille = part.saturating_mul(1_000) / whole.max(1);
    u32::try_from(permille.min(1_000)).expect("a thousand is small")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::shared::player::tests::snapshot;

    #[test]
    fn the_last_second_is_one() {
        let millis = |millis| seconds(Duration::from_millis(millis));
        assert_eq!(millis(15_000), 15);
        assert_eq!(millis(14_999), 15);
        assert_eq!(millis(14_000), 14);
        assert_eq!(millis(1), 1);
        assert_eq!(millis(0), 0);
    }

    #[test]
    fn a_round_runs_from_its_countdown_on() {
        let mut snapshot = snapshot(&[("Ana", 0)]);
        assert!(!is_running(&snapshot), "it is the lobby");
        let left = Duration::from_secs(1);
        for phase in [Phase::Countdown { left }, Phase::Playing { left }] {
            snapshot.phase = phase;
            assert!(is_running(&snapshot));
        }
    }

    #[test]
    fn a_countdown_starts_with_three() {
        let millis = |millis| count(&snapshot(&[]), Duration::from_millis(millis));
        assert_eq!(millis(3_300), 3);
        assert_eq!(millis(2_001), 3);
        assert_eq!(millis(2_000), 2);
        assert_eq!(millis(1), 1);
    }

    #[test]
    fn the_countdown_of_a_twisted_round_starts_with_six() {
        assert_eq!(count(&twisted(Twist::Beat, 0), Duration::from_millis(6_300)), 6);
    }

    #[test]
    fn no_hint_contradicts_the_arrow() {
        let round = twisted(Twist::Arrow, 9_000);
        assert_eq!(missing_side(&round), None);
        assert_eq!(Balance::of(&round).press, None);
    }

    #[test]
    fn the_seesaw_tilts_to_the_heavier_side_up_to_a_bound() {
        let tilt = |lean| i64::from(tilt(lean));
        assert_eq!(tilt(0), 0);
        assert!(tilt(1) > 100, "a degree can be seen");
        assert!(tilt(-1) < -100, "a degree can be seen");
        assert!(tilt(20) > tilt(10));
        assert!(tilt(i64::MAX) < STEEPEST);
        assert!(tilt(i64::MIN) > -STEEPEST);
    }

    #[test]
    fn a_spectator_sees_the_balance_of_all_players_and_no_side_to_press() {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 2), ("Cid", 3)]);
        snapshot.players[0].plays = false;
        snapshot.players[1].value = HALF_TILT;
        let Balance { tilt, counts, press } = Balance::of(&snapshot);
        assert_eq!(i64::from(tilt), STEEPEST / 2);
        assert_eq!(counts, Some([5, 5]));
        assert_eq!(press, None);
    }

    #[test]
    fn the_lighter_side_is_the_one_to_press() {
        let press = |value| {
            let mut snapshot = snapshot(&[("Ana", 3), ("Ben", 9)]);
            snapshot.players[0].value = value;
            let balance = Balance::of(&snapshot);
            assert_eq!(balance.counts, Some([3, 3]), "this player's own");
            balance.press
        };
        assert_eq!(press(-1), Some("right"));
        assert_eq!(press(0), None);
        assert_eq!(press(1), Some("left"));
    }

    /// A round of fifteen seconds with this twist and `left` milliseconds left, in which this player has
    /// pressed → seven times more than ←.
    fn twisted(twist: Twist, left: u64) -> Snapshot {
        let mut snapshot = snapshot(&[("Ana", 3), ("Ben", 9)]);
        snapshot.players[0].positive = 10;
        snapshot.players[0].value = 7;
        snapshot.settings = snapshot.settings.with_twist(Some(twist));
        Snapshot {
            phase: Phase::Playing { left: Duration::from_millis(left) },
            round: 1,
            ..snapshot
        }
    }

    #[test]
    fn a_player_who_leans_far_to_one_side_misses_the_other() {
        let mut round = twisted(Twist::Blind, 9_000);
        assert_eq!(missing_side(&round), Some(Direction::Left));
        round.players[0].value = -7;
        assert_eq!(missing_side(&round), Some(Direction::Right));
        round.players[0].value = 2;
        assert_eq!(missing_side(&round), None);
        assert_eq!(missing_side(&snapshot(&[("Ana", 3)])), None, "nothing counts in the lobby");
    }

    #[test]
    fn a_blind_finish_hides_the_counts_in_the_last_five_seconds() {
        let counts = |left| Balance::of(&twisted(Twist::Blind, left)).counts;
        assert_eq!(counts(5_001), Some([3, 10]));
        assert_eq!(counts(5_000), None);
        assert!(!is_blind(&playing(1)));
    }

    #[test]
    fn a_spectator_sees_two_teams_on_one_plank() {
        let mut round = twisted(Twist::Blind, 9_000);
        let team = |per_head| TeamSnapshot { per_head, ..TeamSnapshot::default() };
        round.teams = Some([team(12_500_000), team(6_000_000)]);
        let balance = Balance::of(&round);
        assert_eq!(balance.counts, Some([3, 10]), "its own");
        assert_eq!(balance.press, Some("left"), "its own");
        round.players[0].plays = false;
        let balance = Balance::of(&round);
        assert_eq!(balance.counts, Some([12, 6]));
        assert_eq!(balance.press, None);
        assert!(balance.tilt < 0, "the left team is heavier");
        round.phase = Phase::Playing { left: BLIND };
        let balance = Balance::of(&round);
        assert_eq!(balance.counts, None);
        assert!(balance.tilt > 0, "the plank shows everybody's presses");
    }

    #[test]
    fn the_scale_stays_until_a_player_exceeds_it() {
        let full = |balanced| full_share(&snapshot(&[("Ana", 0), ("Ben", balanced)]));
        assert_eq!(full(0), 75);
        assert_eq!(full(75), 75);
        assert_eq!(full(76), 84);
        assert_eq!(full(u64::MAX), u64::MAX);
    }

    #[test]
    fn a_bar_is_at_most_full() {
        assert_eq!(permille(15, 75), 200);
        assert_eq!(permille(0, 0), 0);
        assert_eq!(permille(u64::MAX, 1), 1_000);
    }

    #[test]
    fn the_bar_of_the_clock_heads_for_the_next_second() {
        let remaining =
            |millis| Time::of(&playing(millis)).remaining_permille(Duration::from_secs(10));
        assert_eq!(remaining(10_000), 900);
        assert_eq!(remaining(9_001), 900);
        assert_eq!(remaining(9_000), 800);
        assert_eq!(remaining(1), 0);
        assert_eq!(remaining(0), 0);
    }

    fn playing(millis: u64) -> Snapshot {
        Snapshot { phase: Phase::Playing { left: Duration::from_millis(millis) }, ..snapshot(&[]) }
    }

    #[test]
    fn a_second_ends_when_the_clock_changes() {
        let next = |millis| next_change(&playing(millis)).unwrap().as_millis();
        assert_eq!(next(2_500), 500);
        assert_eq!(next(2_001), 1);
        assert_eq!(next(2_000), 1_000);
        assert_eq!(next(1), 1);
        assert_eq!(next_change(&snapshot(&[])), None, "no clock runs in the lobby");
    }

    #[test]
    fn counts_can_wait_for_the_document_but_the_clock_and_the_light_can_not() {
        assert!(can_defer_render(&playing(2_900), &Snapshot { pot: 9, ..playing(2_100) }));
        assert!(!can_defer_render(&playing(2_100), &playing(2_000)));
        assert!(
            !can_defer_render(&snapshot(&[]), &snapshot(&[("Ana", 0)])),
            "a lobby has no canvas"
        );
        let settings = snapshot(&[]).settings.with_party(true);
        let of_final = |left| Snapshot { settings, round: settings.rounds(), ..playing(left) };
        let amber = 15_000 - millis(of_final(15_000).rule().unwrap().next_change(Duration::ZERO));
        assert_eq!(next_change(&of_final(amber + 1)), Some(Duration::from_millis(1)));
        assert!(!can_defer_render(&of_final(amber + 1), &of_final(amber)));
    }

    #[test]
    fn a_page_looks_the_same_within_a_second_unless_something_else_changes() {
        assert!(look_alike(&playing(2_900), &mut playing(2_100)));
        assert!(!look_alike(&playing(2_100), &mut playing(2_000)), "another second");
        let mut changed = Snapshot { pot: 9, ..playing(2_100) };
        assert!(!look_alike(&playing(2_900), &mut changed));
        assert_eq!(changed.phase, playing(2_100).phase, "the log of presses needs the exact time");
        let counting = Phase::Countdown { left: Duration::from_millis(2_900) };
        assert!(!look_alike(&Snapshot { phase: counting, ..playing(0) }, &mut playing(2_900)));
        assert!(look_alike(&snapshot(&[("Ana", 1)]), &mut snapshot(&[("Ana", 1)])));
        assert!(!look_alike(&snapshot(&[("Ana", 1)]), &mut snapshot(&[("Ana", 2)])));
        let connected = |millis| {
            let mut snapshot = snapshot(&[("Ana", 1)]);
            snapshot.players[0].round_trip = Some(Duration::from_millis(millis));
            snapshot
        };
        assert!(look_alike(&connected(20), &mut connected(25)), "another round trip");
        assert!(!look_alike(&connected(20), &mut connected(900)), "the connection is slow now");
    }

    #[test]
    fn the_hint_about_a_score_of_zero_does_not_outlast_the_first_score() {
        let phase = Phase::Playing { left: Duration::from_secs(9) };
        let [none, one, two] =
            [0, 1, 2].map(|it| Snapshot { phase: phase.clone(), ..snapshot(&[("Ana", it)]) });
        assert!(!can_defer_render(&none, &one));
        assert!(can_defer_render(&one, &two));
    }
}
