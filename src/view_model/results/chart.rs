//! Charts as plain data: lines over time, of which the best are labelled. The unit of the horizontal
//! axis is the chart's own; that of the vertical axis is a thousandth of the height, from the top.

use game::{PlayerSnapshot, Snapshot};
use seesaw_protocol::id::PlayerId;

use crate::view_model::round::recording::{Recording, moments};

/// The number of labelled lines, so that names don't touch: the best ones and this player's own.
const LABELS: usize = 8;

/// The height in thousandths.
const TOP_TO_BOTTOM: u64 = 1_000;

/// The height of a label in thousandths; all labels together fit.
const LABEL_HEIGHT: u64 = TOP_TO_BOTTOM / LABELS as u64;

/// The greatest number of marks of the horizontal axis: on a phone more would touch.
const MARKS_ACROSS: u64 = 5;

/// The greatest number of marks of the vertical axis. They are lines through the whole chart, and
/// more would distract.
const MARKS_UP: u64 = 3;

/// The width of a round in the chart of a match, which is drawn in whole units.
const ROUND_WIDTH: u64 = 100;

/// A point of a curve: its horizontal position, and the value there.
type Point = (u64, u64);

/// A chart, to be drawn.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Chart<'snapshot> {
    /// The width, in the unit of the horizontal axis.
    pub(crate) width: u64,
    /// The lines, the best first.
    pub(crate) lines: Vec<Line<'snapshot>>,
    /// The marks of the horizontal axis: position and number.
    pub(crate) across: Vec<(u64, u64)>,
    /// The marks of the vertical axis: position and number.
    pub(crate) down: Vec<(u64, u64)>,
    /// The leader at each mark of the horizontal axis, from which the chart is described in words.
    pub(crate) leaders: Vec<Leader<'snapshot>>,
}

/// A player's line.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Line<'snapshot> {
    pub(crate) player: &'snapshot PlayerSnapshot,
    /// Whether it is this player's.
    pub(crate) mine: bool,
    /// The points that the line connects: horizontal and vertical position.
    pub(crate) points: Vec<(u64, u64)>,
    /// The last value.
    pub(crate) end: u64,
    /// The vertical position of its label, if it has one.
    pub(crate) label: Option<u64>,
}

/// The leading player at a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Leader<'snapshot> {
    /// The number of the mark.
    pub(crate) mark: u64,
    pub(crate) player: &'snapshot PlayerSnapshot,
    pub(crate) number: u64,
}

/// The values of a player.
type Curve<'snapshot> = (&'snapshot PlayerSnapshot, Vec<Point>);

/// All players' balanced counts over the seconds of the snapshot's round; `None` if this page saw
/// nothing of it.
#[must_use]
pub(crate) fn of_round<'snapshot>(
    snapshot: &'snapshot Snapshot,
    recording: &Recording,
) -> Option<Chart<'snapshot>> {
    let length = snapshot.round_length();
    let width = u64::from(moments(length));
    let mut curves = Vec::new();
    for player in &snapshot.players {
        let points = staircase(recording, player.id, width);
        if !points.is_empty() {
            curves.push((player, points));
        }
    }
    chart(snapshot.me, &curves, width, length.as_secs())
}

/// The points after each round of the match, of all players who have any; `None` before the second
/// round has a result.
#[must_use]
pub(crate) fn of_match(snapshot: &Snapshot) -> Option<Chart<'_>> {
    let last = u64::from(snapshot.result.rounds.last()?.id.round_no);
    // One straight line says nothing, and the podium's table already adds up the rounds of a Party match or of teams.
    let has_contest = snapshot.players.iter().filter(|player| player.points > 0).count() > 1;
    if last < 2 || !has_contest || snapshot.settings.party() || snapshot.teams.is_some() {
        return None;
    }
    let mut curves = Vec::new();
    for player in snapshot.players.iter().filter(|player| player.points > 0) {
        let mut points = vec![(0, 0)];
        let totals = snapshot.result.points_after_each_round(player.id);
        for (round, total) in snapshot.result.rounds.iter().zip(totals) {
            points.push((u64::from(round.id.round_no) * ROUND_WIDTH, total));
        }
        curves.push((player, points));
    }
    chart(snapshot.me, &curves, last * ROUND_WIDTH, last)
}

/// A player's count as a line with a step at each change, continued to the end.
fn staircase(recording: &Recording, player: PlayerId, end: u64) -> Vec<Point> {
    let mut line: Vec<Point> = Vec::new();
    for point in recording.points(player) {
        let across = point.moment.into();
        if let Some(&(_, before)) = line.last() {
            line.push((across, before));
        }
        line.push((across, point.balanced));
    }
    if let Some(&(_, last)) = line.last() {
        line.push((end, last));
    }
    line
}

/// Builds a chart from `curves`, which are sorted best first. `number` is the value of the horizontal axis at `width`.
/// `None` if all values are zero.
fn chart<'snapshot>(
    me: PlayerId,
    curves: &[Curve<'snapshot>],
    width: u64,
    number: u64,
) -> Option<Chart<'snapshot>> {
    let height = curves.iter().map(|(_, points)| value_at(points, width)).max().unwrap_or(0);
    if height == 0 {
        return None;
    }
    let mut lines = Vec::new();
    for (player, points) in curves {
        let end = value_at(points, width);
        let points = points.iter().map(|&(across, value)| (across, from_top(value, height)));
        let points = points.collect();
        lines.push(Line { player, mine: player.id == me, points, end, label: None });
    }
    label(&mut lines, height);

    let mut across = Vec::new();
    let mut leaders = Vec::new();
    for mark in marks(number, MARKS_ACROSS) {
        let at = mark * width / number;
        across.push((at, mark));
        leaders.extend(leader(curves, at, mark));
    }
    let down = marks(height, MARKS_UP).map(|mark| (from_top(mark, height), mark)).collect();
    Some(Chart { width, lines, across, down, leaders })
}

/// The vertical position of a value.
fn from_top(value: u64, height: u64) -> u64 {
    TOP_TO_BOTTOM - value.min(height).saturating_mul(TOP_TO_BOTTOM) / height
}

/// The marks of an axis up to `max`: multiples of the smallest round step that gives at most `count` marks.
fn marks(max: u64, count: u64) -> impl Iterator<Item = u64> {
    // 1, 2, 5, 10, 20, 50, …
    let mut step = 1;
    let mut decade = 1;
    while max / step > count {
        step = if step == 2 * decade { 5 * decade } else { 2 * step };
        decade = if step == 10 * decade { step } else { decade };
    }
    (1..=max / step).map(move |nth| nth * step)
}

/// The value of a curve at a horizontal position; zero before its first point.
fn value_at(points: &[Point], across: u64) -> u64 {
    points.iter().rev().find(|&&(at, _)| at <= across).map_or(0, |&(_, value)| value)
}

/// The leader at a horizontal position, with this mark. `None` while all values are zero.
fn leader<'snapshot>(
    curves: &[Curve<'snapshot>],
    across: u64,
    mark: u64,
) -> Option<Leader<'snapshot>> {
    // On a tie the first curve wins, because its player has the better rank.
    let (player, points) =
        curves.iter().rev().max_by_key(|(_, points)| value_at(points, across))?;
    let number = value_at(points, across);
    (number > 0).then_some(Leader { mark, player, number })
}

/// Labels the best lines and this player's own, as close to their ends as labels can be without
/// touching. Lines that end at one value share one label.
fn label(lines: &mut [Line<'_>], height: u64) {
    let mine = lines.iter().position(|line| line.mine);
    let best = if mine.is_some_and(|at| at >= LABELS) { LABELS - 1 } else { LABELS };
    // From the top: each label moves down until it is clear of the one above.
    let mut free = 0;
    let mut above = None;
    for (at, line) in lines.iter_mut().enumerate() {
        if at < best || Some(at) == mine {
            let place = match above {
                Some((end, place)) if end == line.end => place,
                _ => from_top(line.end, height).max(free),
            };
            line.label = Some(place);
            free = place + LABEL_HEIGHT;
            above = Some((line.end, place));
        }
    }
    // From the bottom: labels that were pushed out of the chart move up again.
    let mut below = None;
    for line in lines.iter_mut().rev() {
        if let Some(place) = &mut line.label {
            *place = match below {
                Some((end, lower)) if end == line.end => lower,
                Some((_, lower)) => (*place).min(u64::saturating_sub(lower, LABEL_HEIGHT)),
                None => (*place).min(TOP_TO_BOTTOM),
            };
            below = Some((line.end, *place));
        }
    }
}

/// The lines of each label, from the highest label to the lowest.
#[must_use]
pub(crate) fn labels<'lines, 'snapshot>(
    lines: &'lines [Line<'snapshot>],
) -> Vec<(u64, Vec<&'lines Line<'snapshot>>)> {
    let mut labels: Vec<(u64, Vec<&Line<'_>>)> = Vec::new();
    for line in lines {
        match (line.label, labels.last_mut()) {
            (Some(place), Some((last, tied))) if place == *last => tied.push(line),
            (Some(place), _) => labels.push((place, vec![line])),
            (None, _) => {}
        }
    }
    labels
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::round::recording::tests::recorded;
    use crate::view_model::shared::player::tests::snapshot;
    use crate::view_model::tests::podium_after;
    use core::time::Duration;
    use game::Phase;
    use game::settings::Settings;
    use seesaw_protocol::id::PlayerId;

    const NAMES: [&str; 12] = ["A", "B", "C", "D", "E", "F", "G", "H", "I", "J", "K", "L"];

    /// Players with these counts, the best first; the first is this player.
    fn playing(millis: u64, counts: &[u64]) -> Snapshot {
        let players: Vec<_> = NAMES.into_iter().zip(counts.iter().copied()).collect();
        let phase = Phase::Playing { left: Duration::from_millis(5_000 - millis) };
        Snapshot { phase, settings: Settings::new(3, 5).unwrap(), ..snapshot(&players) }
    }

    fn round(snapshots: &[Snapshot]) -> Option<Chart<'_>> {
        of_round(snapshots.last().unwrap(), &recorded(snapshots))
    }

    fn places(chart: &Chart<'_>) -> Vec<Option<u64>> {
        chart.lines.iter().map(|line| line.label).collect()
    }

    #[test]
    fn a_line_rises_in_steps_and_continues_to_the_end() {
        let snapshots = [playing(0, &[0, 0]), playing(1_000, &[2, 0]), playing(4_000, &[4, 1])];
        let chart = round(&snapshots).unwrap();
        assert_eq!(chart.width, 50);
        let best = [(0, 1000), (10, 1000), (10, 500), (40, 500), (40, 0), (50, 0)];
        assert_eq!(chart.lines[0].points, best);
        assert_eq!(chart.lines[1].points, [(0, 1000), (40, 1000), (40, 750), (50, 750)]);
        assert_eq!(chart.across, [(10, 1), (20, 2), (30, 3), (40, 4), (50, 5)]);
        assert_eq!(chart.down, [(500, 2), (0, 4)]);
    }

    #[test]
    fn a_round_that_was_not_seen_or_has_no_score_has_no_chart() {
        assert_eq!(of_round(&playing(0, &[3]), &Recording::default()), None);
        assert_eq!(round(&[playing(0, &[0, 0])]), None);
    }

    #[test]
    fn each_mark_has_its_leader_and_among_equals_the_better_ranked() {
        let snapshots = [playing(0, &[0, 0]), playing(1_500, &[0, 1]), playing(2_500, &[1, 1])];
        let chart = round(&snapshots).unwrap();
        let leaders = chart.leaders;
        let found: Vec<_> =
            leaders.iter().map(|l| (l.mark, l.player.name.as_str(), l.number)).collect();
        assert_eq!(found, [(2, "B", 1), (3, "A", 1), (4, "A", 1), (5, "A", 1)]);
    }

    #[test]
    fn labels_keep_apart_and_within_the_chart() {
        let snapshots = [playing(0, &[0; 8]), playing(4_000, &[99, 98, 97, 4, 3, 2, 1, 0])];
        let places: Vec<u64> = places(&round(&snapshots).unwrap()).into_iter().flatten().collect();
        assert_eq!(places, [0, 125, 250, 500, 625, 750, 875, 1000]);
    }

    #[test]
    fn players_with_one_value_share_a_label_at_the_end_of_their_lines() {
        let snapshots = [playing(0, &[0; 8]), playing(4_000, &[8, 8, 8, 4, 1, 1, 1, 0])];
        let chart = round(&snapshots).unwrap();
        let labels: Vec<_> =
            labels(&chart.lines).into_iter().map(|(place, tied)| (place, tied.len())).collect();
        assert_eq!(labels, [(0, 3), (500, 1), (875, 3), (1000, 1)]);
        let ends = chart.lines.iter().map(|line| *line.points.last().unwrap());
        assert!(ends.into_iter().all(|(across, _)| across == chart.width), "the last second");
    }

    #[test]
    fn of_many_lines_the_best_and_the_own_one_are_labelled() {
        let mut snapshots = [playing(0, &[0; 12]), playing(4_000, &[9; 12])];
        let labelled = |snapshots: &[Snapshot]| {
            let places = places(&round(snapshots).unwrap());
            (0..12).filter(|&at| places[at].is_some()).collect::<Vec<usize>>()
        };
        assert_eq!(labelled(&snapshots), [0, 1, 2, 3, 4, 5, 6, 7]);
        for snapshot in &mut snapshots {
            snapshot.me = PlayerId::from_random(10);
        }
        assert_eq!(labelled(&snapshots), [0, 1, 2, 3, 4, 5, 6, 10]);
    }

    #[test]
    fn an_axis_is_marked_with_round_numbers() {
        let marks = |max, count| marks(max, count).collect::<Vec<u64>>();
        assert_eq!(marks(15, 5), [5, 10, 15]);
        assert_eq!(marks(60, 5), [20, 40, 60]);
        assert_eq!(marks(7, 5), [2, 4, 6]);
        assert_eq!(marks(199, 3), [50, 100, 150]);
        assert_eq!(marks(1, 3), [1]);
        assert!(marks(0, 3).is_empty());
        assert_eq!(marks(u64::MAX, 3).len(), 3);
    }

    #[test]
    fn a_match_chart_adds_up_the_points_round_by_round() {
        let players = snapshot(&[("A", 0), ("B", 0), ("C", 0)]);
        let after_one_round = podium_after(players.clone(), &[&[5, 5]]);
        assert_eq!(of_match(&after_one_round), None, "one round has no course");
        let snapshot = podium_after(players, &[&[5, 15], &[20, 10], &[0, 0]]);
        let chart = of_match(&snapshot).unwrap();
        assert_eq!(chart.lines.len(), 2, "C has no points");
        assert_eq!(chart.lines[0].points, [(0, 1000), (100, 1000), (200, 0), (300, 0)]);
        assert_eq!(chart.lines[1].points, [(0, 1000), (100, 334), (200, 334), (300, 334)]);
    }
}
