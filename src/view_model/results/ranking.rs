//! The short ranking on a result page, and the one remark that the page makes about the reader's round.

use game::team::Team;
use game::twist::Rule;
use game::{Direction, Phase, PlayerSnapshot, Snapshot, order};
use seesaw_protocol::id::PlayerId;

use super::facts::{self, Best};
use crate::view_model::shared::place;

/// The maximum number of rows of the list.
const ROWS: usize = 8;

/// The same on a display, where nobody can open the table of all scores.
const ROWS_ON_DISPLAY: usize = 12;

/// How many of the best players a table lists on every screen.
const LEADERS: usize = 3;

/// The minimum number of unmatched presses that a player is told about.
const WASTED: u64 = 5;

/// A row of the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Row<'snapshot> {
    pub(crate) player: &'snapshot PlayerSnapshot,
    /// The place from 1, which equal players share. `None` for a player without a press.
    pub(crate) place: Option<u32>,
    /// The number that orders the list: the player's score or its points.
    pub(crate) number: u64,
    /// The points that the round has brought, in a list of points.
    pub(crate) gain: Option<u64>,
    /// Whether this is one of the three rows in a phone's line-up: the leader's, this player's and the nearest rival's.
    pub(crate) is_near: bool,
    /// Whether a table has this row on every screen: it is one of the first three players, or this player.
    pub(crate) is_essential: bool,
}

/// The best players of a round, or on the podium those of the match, and this player in any case.
pub(crate) fn ranking(snapshot: &Snapshot) -> Vec<Row<'_>> {
    let ranked = snapshot.players.iter().filter(|player| player.rank > 0);
    let rows: Vec<_> = ranked.map(|player| row_by_rank(player, snapshot)).collect();
    let leaders = first_players(&rows);
    shortened(rows, &leaders, snapshot)
}

/// The rows of the table of a match's rounds. The match's first three players are among them, even if they have missed
/// the last round. The order is that of [`ranking`], because the order of the match would give away the podium.
pub(crate) fn rows_of_scorecard(snapshot: &Snapshot) -> Vec<Row<'_>> {
    let in_match = |player: &PlayerSnapshot| snapshot.result.player(player.id);
    let players = snapshot.players.iter().filter(|player| in_match(player).is_some());
    let rows: Vec<_> = players.map(|player| row_by_rank(player, snapshot)).collect();

    let mut by_place = rows.clone();
    order::sort_by_key(&mut by_place, |row| in_match(row.player).map(|it| it.place));
    shortened(rows, &first_players(&by_place), snapshot)
}

fn row_by_rank<'a>(player: &'a PlayerSnapshot, snapshot: &Snapshot) -> Row<'a> {
    Row {
        player,
        place: place::earned_place(snapshot, player),
        number: place::score(player, snapshot),
        gain: None,
        is_near: false,
        is_essential: false,
    }
}

/// The best players of the match by their points, and this player in any case. `None` between teams, where points
/// decide nothing, and outside of a result.
pub(crate) fn standing(snapshot: &Snapshot) -> Option<Vec<Row<'_>>> {
    if snapshot.teams.is_some() || !matches!(snapshot.phase, Phase::Result { .. }) {
        return None;
    }
    let row = |player| {
        let &PlayerSnapshot { id, .. } = player;
        let in_match = snapshot.result.player(id)?;
        let in_round = snapshot.round_result().and_then(|round| round.player(id));
        Some(Row {
            player,
            place: (in_match.standing.presses > 0).then_some(in_match.place),
            number: in_match.standing.points,
            gain: in_round.map(|it| it.points).filter(|&gain| gain > 0),
            is_near: false,
            is_essential: false,
        })
    };
    let mut rows: Vec<_> = snapshot.players.iter().filter_map(row).collect();
    order::sort_by_key(&mut rows, |row| snapshot.result.player(row.player.id).map(|it| it.place));
    let leaders = first_players(&rows);
    Some(shortened(rows, &leaders, snapshot))
}

/// How many players are missing from the list that a display shows on a result or beside the podium.
pub(crate) fn omitted_on_display(snapshot: &Snapshot) -> usize {
    if snapshot.teams.is_some() {
        return 0;
    }
    let shows_standing = snapshot.next_round_kind().is_some();
    let is_listed = |player: &&PlayerSnapshot| {
        if shows_standing { snapshot.result.player(player.id).is_some() } else { player.rank > 0 }
    };
    snapshot.players.iter().filter(is_listed).count().saturating_sub(ROWS_ON_DISPLAY)
}

/// The two teams in the order of their scores.
pub(crate) const fn better_first([left, right]: [u64; 2]) -> [Team; 2] {
    if right > left { [Team::Right, Team::Left] } else { Team::ALL }
}

fn first_players(rows: &[Row<'_>]) -> Vec<PlayerId> {
    rows.iter().take(LEADERS).map(|row| row.player.id).collect()
}

/// At most [`ROWS`] or [`ROWS_ON_DISPLAY`] rows, among them those of the `leaders`, this player's and the one above it.
fn shortened<'a>(
    mut rows: Vec<Row<'a>>,
    leaders: &[PlayerId],
    snapshot: &Snapshot,
) -> Vec<Row<'a>> {
    let mine = rows.iter().position(|row| row.player.id == snapshot.me).unwrap_or(0).max(2);
    for (at, row) in rows.iter_mut().enumerate() {
        row.is_near = at == 0 || at + 1 == mine || at == mine;
        row.is_essential = row.player.id == snapshot.me || leaders.contains(&row.player.id);
    }

    let is_display = snapshot.player(snapshot.me).is_none();
    let limit = if is_display { ROWS_ON_DISPLAY } else { ROWS };
    while rows.len() > limit
        && let Some(last_spare) = rows.iter().rposition(|row| !row.is_near && !row.is_essential)
    {
        rows.remove(last_spare);
    }
    rows
}

/// A notable fact about a player's round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Feat {
    /// This many presses broke the rule of the round.
    Fouls(Rule, u32),
    /// This person has never scored as much.
    NewBest,
    /// This many presses of one key had no counterpart.
    Wasted(Direction, u64),
    /// The score is higher by this than in the first round, which had the same twist.
    Improved(u64),
    /// Nobody pressed as often.
    Fastest,
    /// Both counts are equal.
    Even,
    /// Tenths of presses a second.
    Pace(u64),
}

/// The most notable thing about a player's round; `None` if it has not pressed.
pub(crate) fn feat(
    snapshot: &Snapshot,
    player: &PlayerSnapshot,
    best: Option<Best>,
    fouls: u32,
) -> Option<Feat> {
    let presses = facts::presses(player);
    let first = player.total_balanced.saturating_sub(player.balanced);
    let repeats_first_round = snapshot.round == 2 && snapshot.twist_of(1) == snapshot.twist_of(2);
    let is_outdone =
        |other: &PlayerSnapshot| other.id == player.id || facts::presses(other) < presses;
    Some(match player.value.unsigned_abs() {
        _ if fouls > 0
            && let Some(rule) = snapshot.rule() =>
        {
            Feat::Fouls(rule, fouls)
        }
        _ if presses == 0 => return None,
        _ if best.is_some_and(|best| best.new) => Feat::NewBest,
        wasted @ WASTED.. if player.value > 0 => Feat::Wasted(Direction::Right, wasted),
        wasted @ WASTED.. => Feat::Wasted(Direction::Left, wasted),
        _ if repeats_first_round && (1..player.balanced).contains(&first) => {
            Feat::Improved(player.balanced - first)
        }
        _ if player.rank > 1
            && snapshot.rule().is_none()
            && snapshot.players.iter().all(is_outdone) =>
        {
            Feat::Fastest
        }
        0 => Feat::Even,
        _ => Feat::Pace(facts::pace_tenths(player, snapshot.round_length())),
    })
}

#[cfg(test)]
mod tests {
    use game::settings::Twist;

    use super::*;
    use crate::view_model::tests::{podium_after, snapshot};

    #[test]
    fn a_phones_line_up_has_the_winner_the_nearest_rival_and_its_own_player() {
        let mut snapshot = snapshot(&(0..20).map(|at| ("Ana", 99 - at)).collect::<Vec<_>>());
        for (me, near) in [(0, [0, 1, 2]), (2, [0, 1, 2]), (7, [0, 6, 7]), (15, [0, 14, 15])] {
            snapshot.me = PlayerId::from_random(me);
            let rows = ranking(&snapshot);
            let shown = rows.iter().filter(|row| row.is_near).map(|row| row.player.id.to_bits());
            assert_eq!(shown.collect::<Vec<_>>(), near.to_vec());
            assert_eq!(rows.len(), ROWS);
        }
    }

    /// The numbers of the players whose rows a phone shows.
    fn essential(rows: &[Row<'_>]) -> Vec<u64> {
        rows.iter().filter(|row| row.is_essential).map(|row| row.player.id.to_bits()).collect()
    }

    #[test]
    fn every_table_has_the_first_three_and_the_reader() {
        let scores: Vec<u64> = (0..20).map(|at| 99 - at).collect();
        let players = snapshot(&scores.iter().map(|&it| ("Ana", it)).collect::<Vec<_>>());
        let mut podium = podium_after(players, &[&scores, &scores]);
        for (me, expected) in [(1, &[0, 1, 2][..]), (3, &[0, 1, 2, 3]), (15, &[0, 1, 2, 15])] {
            podium.me = PlayerId::from_random(me);
            let phase = Phase::Result { winners: Vec::new(), last: false };
            let result = Snapshot { phase, ..podium.clone() };

            for rows in [ranking(&podium), rows_of_scorecard(&podium), standing(&result).unwrap()] {
                assert_eq!(essential(&rows), expected);
                assert_eq!(rows.len(), ROWS);
            }
        }
    }

    #[test]
    fn the_last_result_lists_a_leader_and_a_reader_who_have_missed_its_round() {
        let first_round = [[1; 10].as_slice(), &[2, 90]].concat();
        let last_round: Vec<u64> = (0..10).map(|at| 10 - at).collect();
        let mut result = podium_after(snapshot(&[("Ana", 0); 12]), &[&first_round, &last_round]);
        result.phase = Phase::Result { winners: Vec::new(), last: true };
        result.me = PlayerId::from_random(10);
        for (rank, player) in (1..).zip(&mut result.players) {
            player.rank = if rank <= 10 { rank } else { 0 };
        }

        let rows = rows_of_scorecard(&result);

        assert_eq!(result.result.winners, [PlayerId::from_random(11)]);
        assert_eq!(essential(&rows), [0, 1, 10, 11]);
        assert_eq!(rows.len(), ROWS);
    }

    #[test]
    fn the_standing_is_ordered_by_points_and_then_by_scores_as_the_podium_is() {
        let players = snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0), ("Dan", 0)]);
        // Dan has won the first round, and watches the second one.
        let mut snapshot = podium_after(players, &[&[0, 0, 0, 30], &[9, 5, 5]]);
        snapshot.phase = Phase::Result { winners: vec![snapshot.me], last: false };
        let rows = standing(&snapshot).unwrap();
        let rows = rows.iter().map(|row| (row.place.unwrap(), row.player.name.as_str(), row.gain));
        let expected = [(1, "Dan", None), (2, "Ana", Some(19)), (3, "Ben", None), (3, "Cid", None)];
        assert_eq!(rows.collect::<Vec<_>>(), expected);
        snapshot.phase = Phase::Result { winners: Vec::new(), last: true };
        assert_eq!(standing(&snapshot).unwrap()[0].number, 30);
    }

    #[test]
    fn what_is_said_of_a_player_follows_from_its_counts() {
        let mut snapshot = snapshot(&[("Ana", 30), ("Ben", 20)]);
        let bens = |snapshot: &Snapshot| feat(snapshot, &snapshot.players[1], None, 0);
        assert_eq!(bens(&snapshot), Some(Feat::Even));
        snapshot.round = 2;
        snapshot.players[1].total_balanced = 31;
        assert_eq!(bens(&snapshot), Some(Feat::Improved(9)));
        snapshot.players[1].negative = 27;
        snapshot.players[1].value = -7;
        assert_eq!(bens(&snapshot), Some(Feat::Wasted(Direction::Left, 7)));
        snapshot.players[1].negative = 0;
        snapshot.players[1].positive = 0;
        assert_eq!(bens(&snapshot), None);
    }

    #[test]
    fn a_score_is_not_compared_with_one_under_another_twist() {
        let mut snapshot = Snapshot { round: 2, ..snapshot(&[("Ana", 30)]) };
        snapshot.players[0].total_balanced = 39;
        for (twist, expected) in [(Twist::Mix, Feat::Even), (Twist::Arrow, Feat::Improved(21))] {
            snapshot.settings = snapshot.settings.with_twist(Some(twist));

            assert_eq!(feat(&snapshot, &snapshot.players[0], None, 0), Some(expected));
        }
    }

    #[test]
    fn a_display_lists_twelve_players_and_counts_the_rest() {
        for (players, listed, omitted) in [(10, 10, 0), (12, 12, 0), (15, 12, 3)] {
            let mut snapshot =
                podium_after(snapshot(&vec![("Ana", 5); players]), &[&vec![5; players]]);
            snapshot.me = PlayerId::from_random(99);
            snapshot.phase = Phase::Result { winners: Vec::new(), last: false };

            assert_eq!(ranking(&snapshot).len(), listed);
            assert_eq!(standing(&snapshot).unwrap().len(), listed);
            assert_eq!(omitted_on_display(&snapshot), omitted);
        }
    }
}
