//! Texts about places: those of players and teams, the winners, and the steps of the podium.

use game::{Phase, PlayerSnapshot, Snapshot, TeamSnapshot};
use protocol::delta::{Colour, Team};
use protocol::id::PlayerId;

use super::{decimal, fill, fill_in, listing, name, words};
use crate::view_model::{self, Gap, Place};

/// How many players of a team are shown on its step.
const BEST: usize = 3;

/// The winners of the matches so far, each with the number of matches won. Empty in the first match, and if
/// nobody has won any.
#[must_use]
pub(crate) fn matches_won(snapshot: &Snapshot) -> String {
    let winner = |&(player, wins): &(PlayerId, u8)| {
        Some(with_number(snapshot, snapshot.player(player)?, wins.into()))
    };
    let winners = snapshot.wins.iter().filter(|_| snapshot.match_no > 1).filter_map(winner);
    naming(words().matches_won(), &winners.collect::<Vec<_>>())
}

/// Who leads the match after a round, or the sums of its teams. Empty after the first round, where that is the
/// result, and after the last one, which the podium follows.
#[must_use]
pub(crate) fn so_far(snapshot: &Snapshot) -> String {
    let is_between =
        snapshot.outcomes.len() > 1 && matches!(snapshot.phase, Phase::Result { last: false, .. });
    if !is_between {
        return String::new();
    }
    if snapshot.teams.is_some() {
        return fill(words().so_far(), &[&averages(snapshot, |team| team.match_per_head)]);
    }
    let most = snapshot.players.iter().map(|player| player.points).max().filter(|&most| most > 0);
    let leaders = snapshot.players.iter().filter(|player| Some(player.points) == most);
    let leaders = leaders.map(|player| with_number(snapshot, player, player.points));
    naming(words().so_far(), &leaders.collect::<Vec<_>>())
}

fn with_number(snapshot: &Snapshot, player: &PlayerSnapshot, number: u64) -> String {
    fill_in("{0}\u{a0}{1}", &[&name(snapshot, player)], &[number])
}

/// A sentence that names players. Empty without players.
fn naming(template: &str, players: &[String]) -> String {
    if players.is_empty() {
        return String::new();
    }
    fill(template, &[&listing(players)])
}

/// This player's place, "3rd of 8, 4 behind Ana", or that it has won: "You win the match, 6 ahead of Ben".
/// Empty if it has none, and for the players of a team that has not won.
#[must_use]
pub(crate) fn own_place(snapshot: &Snapshot) -> String {
    match own_standing(snapshot) {
        [place, rival] if rival.is_empty() => place,
        [place, rival] => format!("{place}, {rival}"),
    }
}

/// The two parts of [`own_place`]: the place, and the distance to the nearest rival.
#[must_use]
pub(crate) fn own_standing(snapshot: &Snapshot) -> [String; 2] {
    let has_won = match &snapshot.phase {
        Phase::Result { winners, .. } | Phase::Podium { winners } => {
            view_model::has_won(snapshot, winners, snapshot.me)
        }
        _ => false,
    };
    let is_over = usize::from(matches!(snapshot.phase, Phase::Podium { .. }));
    if snapshot.teams.is_some() {
        return [
            if has_won { words().your_team_wins()[is_over] } else { "" }.into(),
            String::new(),
        ];
    }
    let Some(Place { rank, of, rival }) = view_model::own_place(snapshot) else {
        return Default::default();
    };
    let place = match has_won {
        true => words().you_win()[is_over].into(),
        false => fill_in(words().place_of(), &[&ordinal(rank)], &[of]),
    };
    let distance = rival.map(|rival| {
        let (template, by) = match rival.gap {
            // Equal scores whose order other counts decide.
            Gap::Ahead(0) => (words().just_ahead_of(), 0),
            Gap::Behind(0) => (words().just_behind(), 0),
            Gap::Ahead(by) => (words().ahead_of(), by),
            Gap::Behind(by) => (words().behind(), by),
            Gap::Level => (words().level_with(), 0),
        };
        fill_in(template, &[&name(snapshot, rival.player)], &[by])
    });
    [place, distance.unwrap_or_default()]
}

/// A place as an ordinal number.
fn ordinal(place: u32) -> String {
    // 11th, 12th and 13th; but 21st, 22nd and 23rd.
    let template = match (place % 10, place % 100) {
        (_, 11..=13) => 3,
        (1, _) => 0,
        (2, _) => 1,
        (3, _) => 2,
        _ => 3,
    };
    fill_in(words().ordinals()[template], &[], &[place.into()])
}

/// The names of those who won: of the players, or of the teams if there are any.
#[must_use]
pub(crate) fn winners(snapshot: &Snapshot, winners: &[PlayerId]) -> Vec<String> {
    let Some(teams) = &snapshot.teams else { return names(snapshot, winners) };
    let teams = teams.iter().zip(words().teams()).filter(|(team, _)| team.won);
    teams.map(|(_, &name)| name.into()).collect()
}

/// The names of these players.
pub(super) fn names(snapshot: &Snapshot, players: &[PlayerId]) -> Vec<String> {
    players.iter().filter_map(|&id| Some(name(snapshot, snapshot.player(id)?))).collect()
}

/// The average score of each team, as a sentence; empty without teams.
#[must_use]
pub(crate) fn team_scores(snapshot: &Snapshot) -> String {
    averages(snapshot, |team| team.per_head)
}

fn averages(snapshot: &Snapshot, per_head: fn(&TeamSnapshot) -> u64) -> String {
    let mut text = String::new();
    for (team, name) in snapshot.teams.iter().flatten().zip(words().teams()) {
        let separator = if text.is_empty() { "" } else { " · " };
        text.push_str(separator);
        let average = decimal(per_head(team) / 100_000);
        text.push_str(&fill(words().team_average(), &[name, &average]));
    }
    text
}

/// A step of the podium, on which a player stands, or a team.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Step {
    /// The place from 1, which equal ones share.
    pub(crate) place: u32,
    pub(crate) name: String,
    /// The player's [number](view_model::match_score), if it has one, or the team's average.
    pub(crate) score: String,
    /// The colour of the player, or those of the team's best players.
    pub(crate) colours: Vec<Colour>,
}

/// The steps of the podium. The second one is drawn to the left of the first, so the left team comes
/// second.
#[must_use]
pub(crate) fn steps(snapshot: &Snapshot) -> Vec<Step> {
    let Some(teams) = snapshot.teams.filter(|teams| teams.iter().any(|team| team.won)) else {
        return view_model::on_podium(snapshot).map(|player| step_of(snapshot, player)).collect();
    };
    let step = |team: Team| {
        let per_head = teams[team as usize].per_head;
        let is_second = teams.iter().any(|other| other.per_head > per_head);
        let members = snapshot.players.iter().filter(|it| it.team == Some(team) && it.rank > 0);
        Step {
            place: 1 + u32::from(is_second),
            name: words().teams()[team as usize].into(),
            score: decimal(per_head / 100_000),
            colours: members.take(BEST).map(|player| player.colour).collect(),
        }
    };
    Vec::from([Team::Right, Team::Left].map(step))
}

fn step_of(snapshot: &Snapshot, player: &PlayerSnapshot) -> Step {
    let score = view_model::match_score(snapshot, player);
    Step {
        place: player.rank,
        name: name(snapshot, player),
        score: if score > 0 { score.to_string() } else { String::new() },
        colours: Vec::from([player.colour]),
    }
}

/// The name of a player's team; `None` in a match without teams.
#[must_use]
pub(crate) fn team(team: Option<Team>) -> Option<&'static str> {
    team.map(|team| words().teams()[team as usize])
}

#[cfg(test)]
mod tests {
    use game::rules::Outcome;
    use protocol::stage::RoundId;

    use super::*;
    use crate::text::language::tests::load_and_use;
    use crate::view_model::tests::snapshot;
    use game::TeamSnapshot;

    #[test]
    fn a_place_is_an_ordinal_with_the_gap_to_the_next() {
        let mut snapshot = snapshot(&[("Me", 5), ("Ana", 9), ("Ben", 1)]);
        for (player, rank) in snapshot.players.iter_mut().zip([2, 1, 3]) {
            player.rank = rank;
        }
        assert_eq!(own_place(&snapshot), "2nd of 3, 4 behind Ana");
        snapshot.players[1].balanced = 5;
        assert_eq!(
            own_place(&snapshot),
            "2nd of 3, behind Ana on the tie-break",
            "the lean decides"
        );
        snapshot.players[0].rank = 0;
        assert_eq!(own_place(&snapshot), "");
        let winners = vec![snapshot.me];
        (snapshot.players[0].rank, snapshot.players[1].rank) = (1, 2);
        (snapshot.players[0].balanced, snapshot.phase) =
            (11, Phase::Result { winners, last: false });
        assert_eq!(own_place(&snapshot), "You win the round, 6 ahead of Ana");
        let places: Vec<String> = [1, 3, 11, 12, 13, 21, 22, 104].map(ordinal).into();
        assert_eq!(places, ["1st", "3rd", "11th", "12th", "13th", "21st", "22nd", "104th"]);
    }

    #[test]
    fn from_the_second_match_on_the_winners_are_named() {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0)]);
        snapshot.wins = vec![(snapshot.players[1].id, 2), (snapshot.players[0].id, 1)];
        assert_eq!(matches_won(&snapshot), "");
        snapshot.match_no = 4;
        assert_eq!(matches_won(&snapshot), "Matches won: Ben\u{a0}2 and Ana\u{a0}1");
    }

    #[test]
    fn between_the_rounds_of_a_match_it_is_said_who_leads() {
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 5)]);
        let round = |round_no| (RoundId { match_no: 1, round_no }, Outcome::default());
        snapshot.phase = Phase::Result { winners: Vec::new(), last: false };
        snapshot.outcomes = vec![round(1), round(2)];
        assert_eq!(so_far(&snapshot), "", "nobody has points");
        snapshot.players[1].points = 60;
        assert_eq!(so_far(&snapshot), "So far: Ben\u{a0}60");
        snapshot.players[0].points = 60;
        assert_eq!(so_far(&snapshot), "So far: Ana\u{a0}60 and Ben\u{a0}60");
        let team = |match_per_head| TeamSnapshot { match_per_head, ..TeamSnapshot::default() };
        snapshot.teams = Some([team(28_000_000), team(18_000_000)]);
        assert_eq!(so_far(&snapshot), "So far: Team Fox: 28.0 · Team Owl: 18.0");
        snapshot.outcomes.truncate(1);
        assert_eq!(so_far(&snapshot), "", "the result says it");
    }

    #[test]
    fn teams_win_in_place_of_their_players() {
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 5)]);
        let ids = [snapshot.players[0].id];
        assert_eq!(winners(&snapshot, &ids), ["Ana"]);
        let team = |per_head, won| TeamSnapshot { per_head, won, ..TeamSnapshot::default() };
        snapshot.teams = Some([team(4_550_000, false), team(5_000_000, true)]);
        assert_eq!(winners(&snapshot, &ids), ["Team Owl"]);
        assert_eq!(team_scores(&snapshot), "Team Fox: 4.5 · Team Owl: 5.0");
        let steps = steps(&snapshot);
        let steps: Vec<_> =
            steps.iter().map(|it| (it.place, it.name.as_str(), it.score.as_str())).collect();
        assert_eq!(steps, [(1, "Team Owl", "5.0"), (2, "Team Fox", "4.5")]);
        snapshot.teams = Some([team(0, false), team(0, false)]);
        assert!(
            super::steps(&snapshot).iter().all(|step| step.name != "Team Fox"),
            "nobody scored"
        );
        snapshot.teams = Some([team(5_000_000, true), team(4_550_000, false)]);
        let shared = crate::text::to_share(&snapshot, &ids);
        assert!(shared.contains("🥇 Team Fox 5.0, 🥈 Team Owl 4.5"), "{shared}");
        snapshot.teams = Some([team(4_550_000, false), team(5_000_000, true)]);
        assert_eq!(crate::text::why(&snapshot, &ids), "", "the averages say it");
        snapshot.phase = Phase::Podium { winners: Vec::new() };
        let of_team = |snapshot: &mut Snapshot, team| {
            snapshot.players[0].team = Some(team);
            own_place(snapshot)
        };
        assert_eq!(of_team(&mut snapshot, Team::Right), "Your team wins the match");
        assert_eq!(of_team(&mut snapshot, Team::Left), "");
        load_and_use("de");
        assert_eq!(team_scores(&snapshot), "Team Fuchs: 4,5 · Team Eule: 5,0");
    }
}
