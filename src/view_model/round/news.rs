//! The moments of a game that a screen reader announces and that have sounds. Single presses are not among them,
//! because they come sixty times a second.

use core::time::Duration;

use game::limits::COUNTDOWN;
use game::settings::Twist;
use game::twist::{Foul, Light, Rule, Signal};
use game::{Direction, Phase, Snapshot};
use seesaw_protocol::id::PlayerId;

use crate::view_model::{GameView, arrow, count, has_won};

/// The time left when a screen reader announces that the round is soon over.
const SOON_OVER: Duration = Duration::from_secs(5);

/// A moment of the game that is announced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum News {
    /// The countdown of a twisted round has begun.
    Rule(Twist),
    /// The countdown shows 3, 2 or 1.
    Count(u64),
    /// Presses count from now on.
    Go,
    /// The round runs, but this player starts later.
    StartsLate,
    /// The light has turned green for the others, but this player has pressed on red and must wait.
    HeldBack,
    /// Five seconds are left.
    SoonOver,
    /// The light has changed.
    Light(Light),
    /// Presses of this side count from now on.
    Arrow(Direction),
    /// This player has begun to miss the beat in this way.
    OffBeat(Foul),
    /// Presses no longer count.
    TimeUp,
    /// The round has a result.
    RoundOver {
        /// Whether this player is among the winners.
        won: bool,
    },
    /// The match is over.
    MatchOver {
        /// Whether this player is among the winners.
        won: bool,
    },
    /// The host has ended the match early, and no winner is named.
    MatchEnded,
    /// A countdown to the end of the pause has started.
    PauseEnds,
}

impl News {
    /// Whether it tells who has won.
    pub(crate) const fn names_winners(self) -> bool {
        matches!(self, Self::RoundOver { .. } | Self::MatchOver { .. })
    }
}

/// The news between two views, if any. A player who must wait for a foul is told to go only when the wait ends, and no
/// winner is named while the result is undecided.
#[must_use]
pub(crate) fn news_of_view(before: Option<&GameView>, after: &GameView) -> Option<News> {
    let is_held = after.penalty.is_held;
    let is_released = !is_held && before.is_some_and(|before| before.penalty.is_held);
    let may_go =
        matches!(after.snapshot.signal(), Some(Signal::Light(Light::Green) | Signal::Arrow(_)));
    if is_released && may_go {
        return Some(go(&after.snapshot));
    }
    if let Some(foul) = after.penalty.last_foul.filter(|foul| foul.is_off_beat())
        && before.is_some_and(|before| before.penalty.last_foul != Some(foul))
        && after.snapshot.signal().is_some()
    {
        return Some(News::OffBeat(foul));
    }
    match news(before.map(|before| &*before.snapshot), &after.snapshot)? {
        News::Light(Light::Green) if is_held => Some(News::HeldBack),
        news if news.names_winners() && after.is_undecided => None,
        news => Some(news),
    }
}

/// The news between two snapshots, if any.
#[must_use]
pub(crate) fn news(before: Option<&Snapshot>, after: &Snapshot) -> Option<News> {
    use Phase::{Countdown, Lobby, Playing, Podium, Result, Tally};
    // A big screen celebrates whoever wins.
    let is_display = after.player(after.me).is_none();
    let won = |winners: &[PlayerId]| {
        has_won(after, winners, after.me) || (is_display && !winners.is_empty())
    };
    match (before.map_or(&Phase::Unknown, |before| &before.phase), &after.phase) {
        (was, Countdown { left }) => news_of_countdown(was, after, *left),
        (Playing { .. }, Playing { .. }) if after.starts_late => None,
        (_, Playing { .. }) if after.starts_late => Some(News::StartsLate),
        (Playing { .. }, Playing { .. }) => news_of_round(before?, after),
        (_, Playing { .. }) => Some(go(after)),
        (Playing { .. }, Tally { .. }) => Some(News::TimeUp),
        (Result { .. }, Result { .. }) | (Podium { .. }, Podium { .. }) | (Lobby, Lobby) => {
            let had_no_end = before.is_some_and(|before| before.next_in.is_none());
            (had_no_end && after.next_in.is_some()).then_some(News::PauseEnds)
        }
        (_, Result { winners, .. }) => Some(News::RoundOver { won: won(winners) }),
        (_, Podium { winners }) => Some(News::MatchOver { won: won(winners) }),
        _ => None,
    }
}

/// The rule of a twisted round, and then each of the last three numbers.
fn news_of_countdown(before: &Phase, after: &Snapshot, left: Duration) -> Option<News> {
    let number = count(after, left);
    let is_time_to_read = number > COUNTDOWN.as_secs();
    match before {
        Phase::Countdown { left } if is_time_to_read || count(after, *left) == number => None,
        _ if is_time_to_read => after.rule().map(|rule| News::Rule(rule.twist())),
        _ => Some(News::Count(number)),
    }
}

/// The news between two snapshots of a running round, for a player who need not wait for a late start.
fn news_of_round(before: &Snapshot, after: &Snapshot) -> Option<News> {
    match after.signal().filter(|&signal| before.signal() != Some(signal)) {
        Some(Signal::Light(light)) => return Some(News::Light(light)),
        Some(Signal::Arrow(side)) => return Some(News::Arrow(side)),
        // Beats come too often to be spoken.
        Some(Signal::Beat(_)) | None => {}
    }
    if before.starts_late {
        return Some(go(after));
    }
    // A tick would pass for an arrow or a beat.
    let needs_ear = matches!(after.rule(), Some(Rule::Arrow(_) | Rule::Beat(_)));
    let is_soon_over =
        |it: &Snapshot| matches!(it.phase, Phase::Playing { left } if left <= SOON_OVER);
    (is_soon_over(after) && !is_soon_over(before) && !needs_ear).then_some(News::SoonOver)
}

/// The news that a player may press. With an arrow, it names the side.
fn go(snapshot: &Snapshot) -> News {
    arrow(snapshot).map_or(News::Go, News::Arrow)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::Penalty;
    use crate::view_model::shared::player::tests::snapshot;

    fn turns(phases: &[Phase]) -> Vec<News> {
        let snapshot = |phase: &Phase| Snapshot { phase: phase.clone(), ..snapshot(&[("Ana", 0)]) };
        phases
            .windows(2)
            .filter_map(|pair| news(Some(&snapshot(&pair[0])), &snapshot(&pair[1])))
            .collect()
    }

    fn countdown(millis: u64) -> Phase {
        Phase::Countdown { left: Duration::from_millis(millis) }
    }

    fn playing(millis: u64) -> Phase {
        Phase::Playing { left: Duration::from_millis(millis) }
    }

    #[test]
    fn a_player_who_starts_late_goes_later() {
        let at = |phase, starts_late| Snapshot { phase, starts_late, ..snapshot(&[("Ana", 0)]) };
        let snapshots =
            [at(countdown(5), true), at(playing(14_990), true), at(playing(11_990), false)];
        assert_eq!(news(Some(&snapshots[0]), &snapshots[1]), Some(News::StartsLate));
        assert_eq!(news(Some(&snapshots[1]), &snapshots[2]), Some(News::Go));
    }

    #[test]
    fn each_turn_of_a_match_is_news_once() {
        let ana = PlayerId::from_random(0);
        let ben = PlayerId::from_random(1);
        let result = Phase::Result { winners: vec![ben], last: true };
        let podium = Phase::Podium { winners: vec![ana, ben] };
        let tally = Phase::Tally { waiting_for: Vec::new() };
        let phases = [
            Phase::Lobby,
            countdown(3_400),
            countdown(2_990),
            countdown(1_990),
            countdown(990),
            countdown(10),
            playing(14_990),
            playing(5_010),
            playing(4_990),
            playing(10),
            tally.clone(),
            tally,
            result.clone(),
            result,
            podium.clone(),
            podium,
            Phase::Lobby,
        ];
        let expected = [
            News::Count(3),
            News::Count(2),
            News::Count(1),
            News::Go,
            News::SoonOver,
            News::TimeUp,
            News::RoundOver { won: false },
            News::MatchOver { won: true },
        ];
        assert_eq!(turns(&phases), expected);
    }

    fn twisted(twist: Twist, phase: Phase) -> Snapshot {
        let snapshot = snapshot(&[("Ana", 0)]);
        Snapshot {
            phase,
            round: 1,
            settings: snapshot.settings.with_twist(Some(twist)),
            ..snapshot
        }
    }

    #[test]
    fn a_round_with_an_arrow_can_be_played_by_ear() {
        let phases = (1..=6_400).rev().map(countdown).chain((1..=15_000).rev().map(playing));
        let snapshots: Vec<_> = [Phase::Lobby]
            .into_iter()
            .chain(phases.step_by(50))
            .map(|it| twisted(Twist::Arrow, it))
            .collect();

        let heard: Vec<_> =
            snapshots.windows(2).filter_map(|it| news(Some(&it[0]), &it[1])).collect();

        let Some(Rule::Arrow(arrows)) = snapshots[1].rule() else { panic!("there is no arrow") };
        let mut expected =
            vec![News::Rule(Twist::Arrow), News::Count(3), News::Count(2), News::Count(1)];
        expected.extend(arrows.turns().map(|turn| News::Arrow(turn.side)));
        assert_eq!(heard, expected);
    }

    #[test]
    fn a_leader_who_starts_late_is_told_the_side_of_the_arrow() {
        let waiting = Snapshot { starts_late: true, ..twisted(Twist::Arrow, playing(13_001)) };
        let released = twisted(Twist::Arrow, playing(13_000));
        assert_eq!(news(Some(&waiting), &released), Some(News::Arrow(arrow(&released).unwrap())));
    }

    #[test]
    fn being_off_the_beat_is_said_once() {
        let view = |last_foul| GameView {
            penalty: Penalty { last_foul, ..Penalty::default() },
            ..twisted(Twist::Beat, playing(9_000)).into()
        };
        let hasty = view(Some(Foul::TooFast));
        assert_eq!(news_of_view(Some(&view(None)), &hasty), Some(News::OffBeat(Foul::TooFast)));
        assert_eq!(news_of_view(Some(&hasty), &hasty), None);
    }

    #[test]
    fn a_round_of_five_seconds_is_not_soon_over_at_its_start() {
        assert_eq!(turns(&[countdown(5), playing(4_995), playing(4_000)]), [News::Go]);
    }

    #[test]
    fn a_page_that_opens_during_a_round_says_that_it_runs() {
        let after = Snapshot { phase: playing(9_000), ..snapshot(&[("Ana", 0)]) };
        assert_eq!(news(None, &after), Some(News::Go));
        assert_eq!(news(None, &snapshot(&[("Ana", 0)])), None);
    }

    #[test]
    fn a_pause_that_gets_an_end_is_news_once() {
        let waiting = Snapshot { phase: Phase::Lobby, ..snapshot(&[("Ana", 0)]) };
        let at = |secs| Snapshot { next_in: Some(Duration::from_secs(secs)), ..waiting.clone() };
        assert_eq!(news(Some(&waiting), &at(10)), Some(News::PauseEnds));
        assert_eq!(news(Some(&at(10)), &at(9)), None);
        assert_eq!(news(Some(&at(9)), &waiting), None);
    }

    #[test]
    fn turns_that_a_hidden_page_missed_are_omitted() {
        let result = Phase::Result { winners: Vec::new(), last: false };
        assert_eq!(turns(&[countdown(900), result]), [News::RoundOver { won: false }]);
    }

    #[test]
    fn a_player_who_has_pressed_on_red_is_not_told_to_go_before_the_penalty_ends() {
        let view = |left, is_held| {
            let mut snapshot =
                Snapshot { phase: playing(left), round: 3, ..snapshot(&[("Ana", 0)]) };
            snapshot.settings = snapshot.settings.with_party(true);
            GameView {
                penalty: Penalty { fouls: 1, is_held, ..Penalty::default() },
                ..snapshot.into()
            }
        };
        let is_red = |left| view(left, false).snapshot.signal() == Some(Signal::Light(Light::Red));
        let green = (0..15_000).rev().find(|&left| is_red(left + 1) && !is_red(left)).unwrap();
        let red = view(green + 1, false);
        let held = view(green, true);
        assert_eq!(news_of_view(Some(&red), &view(green, false)), Some(News::Light(Light::Green)));
        assert_eq!(news_of_view(Some(&red), &held), Some(News::HeldBack));
        assert_eq!(news_of_view(Some(&held), &view(green - 1_000, false)), Some(News::Go));
    }
}
