//! Strings about places: those of players and teams, the winners, and the steps of the podium.

use game::team::Team;
use game::{Phase, PlayerSnapshot, Snapshot};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::profile::Colour;

use super::name::with_number;
use super::number::{points, team_numbers};
use super::{Words, fill, fill_in, joined, listing, name};
use crate::view_model::canvas::Drawable;
use crate::view_model::{self, Gap, Place, Scorecard, TieBreak};

/// How many players of a team are shown on its step: all of them, if four play against four.
const BEST: usize = 4;

/// The winners of the matches so far, each with the number of matches won. `None` in the first match, and if nobody has
/// won any.
#[must_use]
pub(crate) fn matches_won(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let winner = |&(player, wins): &(PlayerId, u8)| {
        Some(with_number(&name(words, snapshot, snapshot.player(player)?), wins.into()))
    };
    let winners: Vec<_> = snapshot.wins.iter().filter_map(winner).collect();
    (snapshot.match_no > 1 && !winners.is_empty())
        .then(|| fill(words.matches_won(), &[&listing(words, &winners)]))
}

/// This player's place ("3rd of 8") or victory, and the distance to the nearest rival. `None` if the player has no
/// place, or is in a team that has not won.
#[must_use]
pub(crate) fn own_place(words: &Words, snapshot: &Snapshot) -> Option<(String, Option<String>)> {
    let has_won = match &snapshot.phase {
        Phase::Result { winners, .. } | Phase::Podium { winners } => {
            view_model::has_won(snapshot, winners, snapshot.me)
        }
        _ => false,
    };
    let is_match_over = matches!(snapshot.phase, Phase::Podium { .. });
    if snapshot.teams.is_some() {
        if !has_won {
            return None;
        }
        let victory =
            if is_match_over { words.your_team_wins_match() } else { words.your_team_wins_round() };
        return Some((victory.into(), None));
    }

    let me = snapshot.player(snapshot.me)?;
    let place = view_model::place_of(snapshot, me)?;
    let said = match has_won {
        true if is_match_over => words.you_win_match().into(),
        true => words.you_win_round().into(),
        false => fill_in(words.place_of(), &[&ordinal(words, place.rank)], &[place.of]),
    };
    Some((said, distance(words, snapshot, me, &place)))
}

/// Both parts of [`own_place`] in one line. A comma or a dot between two numbers would read as a decimal.
#[must_use]
pub(crate) fn place_in_a_line(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let (place, distance) = own_place(words, snapshot)?;
    Some(distance.map_or_else(|| place.clone(), |distance| format!("{place} ({distance})")))
}

/// Tells a player who has not won the match which rounds were close. `None` if none was.
#[must_use]
pub(crate) fn came_close(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let rounds = Scorecard::of(snapshot).close_rounds(snapshot);
    let rounds: Vec<_> = rounds.iter().map(u8::to_string).collect();
    let has_won = view_model::has_won(snapshot, view_model::winners(snapshot), snapshot.me);
    if has_won || rounds.is_empty() {
        return None;
    }
    let template =
        if rounds.len() == 1 { words.came_close_once() } else { words.came_close_repeatedly() };
    Some(fill(template, &[&joined(&rounds, words.and())]))
}

/// A player's distance to its nearest rival, "4 behind Ana", or what has decided a tie between them.
fn distance(
    words: &Words,
    snapshot: &Snapshot,
    me: &PlayerSnapshot,
    place: &Place<'_>,
) -> Option<String> {
    let rival = place.rival?;
    let numbers: &[u64] = match rival.gap {
        Gap::Ahead(by) | Gap::Behind(by) => &[by],
        Gap::WinsTie(_) | Gap::LosesTie(_) => &[me.total_balanced, rival.player.total_balanced],
        Gap::Level => &[],
    };
    let template = match rival.gap {
        // Only a leader is compared with a player behind, and a leader has points.
        Gap::LosesTie(TieBreak::Score) if me.points == 0 => words.outscored_without_points(),
        gap => gap_template(words, gap),
    };
    Some(fill_in(template, &[&name(words, snapshot, rival.player)], numbers))
}

fn gap_template(words: &Words, gap: Gap) -> &'static str {
    match gap {
        Gap::Ahead(_) => words.ahead_of(),
        Gap::Behind(_) => words.behind(),
        Gap::WinsTie(TieBreak::Balance) => words.wins_tie_by_balance(),
        Gap::WinsTie(TieBreak::Score) => words.wins_tie_by_score(),
        Gap::LosesTie(TieBreak::Balance) => words.loses_tie_by_balance(),
        Gap::LosesTie(TieBreak::Score) => words.loses_tie_by_score(),
        Gap::Level => words.level_with(),
    }
}

/// A place as an ordinal number.
pub(crate) fn ordinal(words: &Words, place: u32) -> String {
    // 11th, 12th and 13th; but 21st, 22nd and 23rd.
    let template = match (place % 10, place % 100) {
        (_, 11..=13) => words.ordinal_other(),
        (1, _) => words.ordinal_first(),
        (2, _) => words.ordinal_second(),
        (3, _) => words.ordinal_third(),
        _ => words.ordinal_other(),
    };
    fill_in(template, &[], &[place.into()])
}

/// The names of those who won: of the players, or of the teams if there are any.
#[must_use]
pub(crate) fn winners(words: &Words, snapshot: &Snapshot, winners: &[PlayerId]) -> Vec<String> {
    let Some(teams) = &snapshot.teams else { return names(words, snapshot, winners) };
    let winning = Team::ALL.iter().filter(|&&team| teams[team as usize].won);
    winning.map(|&team| words.team_name(team).into()).collect()
}

/// The names of these players.
pub(super) fn names(words: &Words, snapshot: &Snapshot, players: &[PlayerId]) -> Vec<String> {
    players.iter().filter_map(|&id| Some(name(words, snapshot, snapshot.player(id)?))).collect()
}

/// The text of a part of a round's canvas, if it has one that depends on the language.
#[must_use]
pub(crate) fn caption(words: &Words, part: Drawable, snapshot: &Snapshot) -> Option<String> {
    match part {
        Drawable::Place => {
            team_scores(words, snapshot).or_else(|| place_in_a_line(words, snapshot))
        }
        Drawable::TeamScore(team) => {
            let per_head = snapshot.teams?.map(|team| team.per_head);
            team_numbers(words, per_head).into_iter().nth(team as usize)
        }
        _ => None,
    }
}

/// The name of each team with its score in the running round; `None` without teams.
fn team_scores(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let [left, right, _] = team_numbers(words, snapshot.teams?.map(|team| team.per_head));
    Some(format!("{} {left} · {} {right}", words.left_team_name(), words.right_team_name()))
}

/// A step of the podium, on which a player stands, or a team.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Step {
    /// The place, from 1. Ties share a place.
    pub(crate) place: u32,
    pub(crate) name: String,
    /// The player's points. For teams and after a single round, all steps have the score instead.
    pub(crate) number: String,
    /// The colour of the player, or those of the team's best players.
    pub(crate) colours: Vec<Colour>,
}

/// The steps of the podium. The second one is drawn to the left of the first, so the left team comes
/// second.
#[must_use]
pub(crate) fn steps(words: &Words, snapshot: &Snapshot) -> Vec<Step> {
    let Some(teams) = snapshot.teams.filter(|teams| teams.iter().any(|team| team.won)) else {
        return view_model::on_podium(snapshot)
            .map(|player| step_of(words, snapshot, player))
            .collect();
    };
    let scores = team_numbers(words, teams.map(|team| team.per_head));
    let step = |team: Team| {
        let members = snapshot.players.iter().filter(|it| it.team == Some(team) && it.rank > 0);
        Step {
            place: if teams[team as usize].won { 1 } else { 2 },
            name: words.team_name(team).into(),
            number: fill(words.score_of(), &[&scores[team as usize]]),
            colours: members.take(BEST).map(|player| player.colour).collect(),
        }
    };
    Vec::from([Team::Right, Team::Left].map(step))
}

fn step_of(words: &Words, snapshot: &Snapshot, player: &PlayerSnapshot) -> Step {
    let number = match snapshot.result.rounds.len() {
        1 => fill_in(words.score_of(), &[], &[player.total_balanced]),
        _ => points(words, player.points),
    };
    Step {
        place: player.rank,
        name: name(words, snapshot, player),
        number,
        colours: Vec::from([player.colour]),
    }
}

/// The name of a player's team; `None` in a match without teams.
#[must_use]
pub(crate) fn team(words: &Words, team: Option<Team>) -> Option<&'static str> {
    team.map(|team| words.team_name(team))
}

#[cfg(test)]
mod tests {
    use game::TeamSnapshot;

    use super::*;
    use crate::text::language::tests::words_of;
    use crate::view_model::tests::{podium_after, snapshot};

    fn own(snapshot: &Snapshot) -> String {
        let words = &Words::english();
        place_in_a_line(words, snapshot).unwrap_or_default()
    }

    fn ranked(players: &[(&str, u64)], ranks: &[u32]) -> Snapshot {
        let mut snapshot = snapshot(players);
        snapshot.players.iter_mut().zip(ranks).for_each(|(player, &rank)| player.rank = rank);
        snapshot
    }

    #[test]
    fn a_place_is_an_ordinal_with_the_gap_to_the_next() {
        let words = &Words::english();
        let mut snapshot = ranked(&[("Me", 5), ("Ana", 9), ("Ben", 1)], &[2, 1, 3]);
        assert_eq!(own(&snapshot), "2nd of 3 (4 behind Ana)");
        snapshot.players[1].balanced = 5;
        assert_eq!(own(&snapshot), "2nd of 3 (level with Ana, who was more even)");
        snapshot.players[0].rank = 0;
        assert_eq!(own_place(words, &snapshot), None);
        let winners = vec![snapshot.me];
        snapshot.players[0].rank = 1;
        snapshot.players[1].rank = 2;
        snapshot.players[0].balanced = 11;
        snapshot.phase = Phase::Result { winners, last: false };
        assert_eq!(own(&snapshot), "You win the round (6 ahead of Ana)");
        let places: Vec<String> =
            [1, 3, 11, 12, 13, 21, 22, 104].map(|it| ordinal(words, it)).into();
        assert_eq!(places, ["1st", "3rd", "11th", "12th", "13th", "21st", "22nd", "104th"]);
    }

    #[test]
    fn a_podium_says_what_orders_players_without_points_and_each_step_has_one_number() {
        let words = &Words::english();
        let mut snapshot = ranked(&[("Me", 86), ("Ana", 107), ("Ben", 120)], &[3, 2, 1]);
        snapshot.players[2].points = 313;
        snapshot.phase = Phase::Podium { winners: Vec::new() };
        assert_eq!(own(&snapshot), "3rd of 3 (Ana scored 107 in all, and you 86)");
        let steps = steps(words, &snapshot);
        let numbers = steps.iter().map(|step| step.number.as_str());
        let expected = ["0 points", "0 points", "313 points"];
        assert_eq!(numbers.collect::<Vec<_>>(), expected);
        snapshot.players[1].total_balanced = 86;
        assert_eq!(own(&snapshot), "3rd of 3 (level with Ana, who was more even)");
    }

    #[test]
    fn each_tie_break_is_explained_to_its_winner_and_to_its_loser() {
        let words = &Words::english();
        for (by, to_winner, to_loser) in [
            (TieBreak::Balance, "but more even", "who was more even"),
            (TieBreak::Score, "but you scored", "but {0} scored"),
        ] {
            assert!(gap_template(words, Gap::WinsTie(by)).contains(to_winner), "{by:?}");
            assert!(gap_template(words, Gap::LosesTie(by)).contains(to_loser), "{by:?}");
        }
    }

    #[test]
    fn only_a_loser_is_told_of_close_rounds() {
        let words = &Words::english();
        let told = |rounds: &[&[u64]]| {
            came_close(words, &podium_after(snapshot(&[("Ana", 0), ("Ben", 0)]), rounds))
        };
        assert_eq!(
            told(&[&[35, 36], &[18, 35], &[30, 32]]).unwrap(),
            "You came close in rounds 1 and 3"
        );
        assert_eq!(told(&[&[35, 36][..]; 5]).unwrap(), "You came close in rounds 1, 2, 3, 4 and 5");
        assert_eq!(told(&[&[35, 36], &[50, 35]]), None);
    }

    #[test]
    fn from_the_second_match_on_the_winners_are_named() {
        let words = &Words::english();
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0)]);
        snapshot.wins = vec![(snapshot.players[1].id, 2), (snapshot.players[0].id, 1)];
        assert_eq!(matches_won(words, &snapshot), None);
        snapshot.match_no = 4;
        assert_eq!(
            matches_won(words, &snapshot).unwrap(),
            "Matches won: Ben\u{a0}(2) and Ana\u{a0}(1)"
        );
    }

    #[test]
    fn a_team_of_four_stands_on_its_step_together() {
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 3), ("Cid", 2), ("Dee", 1)]);
        for player in &mut snapshot.players {
            player.team = Some(Team::Right);
        }
        let winner = TeamSnapshot { per_head: 2_500_000, won: true, ..TeamSnapshot::default() };
        snapshot.teams = Some([TeamSnapshot::default(), winner]);
        assert_eq!(steps(&Words::english(), &snapshot)[0].colours.len(), 4);
    }

    #[test]
    fn teams_win_in_place_of_their_players() {
        let words = &Words::english();
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 5)]);
        let ids = [snapshot.players[0].id];
        assert_eq!(winners(words, &snapshot, &ids), ["Ana"]);
        let team = |per_head, won| TeamSnapshot { per_head, won, ..TeamSnapshot::default() };
        snapshot.teams = Some([team(0, false), team(0, false)]);
        assert!(
            steps(words, &snapshot).iter().all(|step| step.name != "Team Fox"),
            "nobody scored"
        );
        snapshot.teams = Some([team(4_500_000, false), team(5_000_000, true)]);
        assert_eq!(winners(words, &snapshot, &ids), ["Team Owl"]);
        let steps = steps(words, &snapshot);
        let steps: Vec<_> =
            steps.iter().map(|it| (it.place, it.name.as_str(), it.number.as_str())).collect();
        assert_eq!(steps, [(1, "Team Owl", "Score 5"), (2, "Team Fox", "Score 4.5")]);
        snapshot.phase = Phase::Podium { winners: Vec::new() };
        snapshot.players[0].team = Some(Team::Right);
        assert_eq!(own(&snapshot), "Your team wins the match");
        snapshot.players[0].team = Some(Team::Left);
        assert_eq!(own_place(words, &snapshot), None);
        let words = words_of("de");
        assert_eq!(team_scores(words, &snapshot).unwrap(), "Team Fuchs 4,5 · Team Eule 5");
        assert_eq!(caption(words, Drawable::TeamScore(Team::Left), &snapshot).unwrap(), "4,5");
    }

    #[test]
    fn only_players_who_have_points_are_level_on_points() {
        let mut snapshot = ranked(&[("Me", 86), ("Ana", 107), ("Ben", 120)], &[3, 2, 1]);
        snapshot.players[2].points = 313;
        snapshot.phase = Phase::Podium { winners: Vec::new() };
        assert!(!own(&snapshot).contains("level"));
        snapshot.players[0].points = 40;
        snapshot.players[1].points = 40;
        assert_eq!(own(&snapshot), "3rd of 3 (level on points, but Ana scored 107 to your 86)");
    }
}
