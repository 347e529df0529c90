//! The story between two rounds: how the round went, who leads the match, and what comes next. A player's page tells it
//! about that player, and a shared screen about the leader.

use game::party::RoundKind;
use game::{Phase, PlayerSnapshot, Snapshot, TeamSnapshot};

use super::name::with_number;
use super::number::{points, team_numbers};
use super::place::names;
use super::show::final_rule;
use super::{Words, fill, fill_in, late_start, listing, name};
use crate::view_model::{self, Gap, Goal};

/// What the scores of a round do not say by themselves: that those of teams are averages, why there are points without
/// a score, or what has broken a tie with the reader's nearest rival. A shared screen speaks of the winner's tie.
#[must_use]
pub(crate) fn round_note(words: &Words, snapshot: &Snapshot) -> Option<String> {
    if let Some(teams) = snapshot.teams {
        let [left, right] = teams.map(|team| team.per_head);
        let [better, worse, _] = team_numbers(words, [left.max(right), left.min(right)]);
        let mut note = fill(words.average_scores(), &[&better, &worse]);
        if snapshot.round_kind() == RoundKind::Final {
            note = format!("{note}. {}", words.final_counts_double());
        }
        return (left + right > 0).then_some(note);
    }
    if let Some(round) = snapshot.round_result()
        && round.outcome.winners.is_empty()
        && round.players.iter().any(|player| player.points > 0)
    {
        return Some(words.shares_without_score().into());
    }
    let player = reader(snapshot).or(snapshot.players.first())?;
    let rival = view_model::place_of(snapshot, player)?.rival?;
    let loser = match rival.gap {
        Gap::WinsTie(_) => rival.player,
        Gap::LosesTie(_) => player,
        Gap::Ahead(_) | Gap::Behind(_) | Gap::Level => return None,
    };
    Some(fill(words.as_many(), &[&name(words, snapshot, loser)]))
}

/// The standings of the match for a screen reader: both teams, or the first three players and the reader. `None` after
/// the last round, where they would reveal the winner before the podium does.
#[must_use]
pub(super) fn spoken_standings(words: &Words, snapshot: &Snapshot) -> Option<String> {
    const LEADERS: usize = 3;

    let rows = match snapshot.phase {
        Phase::Podium { .. } => view_model::ranking(snapshot),
        Phase::Result { last: false, .. } => view_model::standing(snapshot).unwrap_or_default(),
        _ => return None,
    };
    let mut entries = Vec::new();
    if let Some(teams) = snapshot.teams {
        let per_head = teams.map(|team| team.match_per_head);
        let numbers = team_numbers(words, per_head);
        for team in view_model::better_first(per_head) {
            entries.push(format!("{} {}", words.team_name(team), numbers[team as usize]));
        }
    } else {
        for (index, row) in rows.iter().enumerate() {
            if index < LEADERS || row.player.id == snapshot.me {
                entries.push(with_number(&name(words, snapshot, row.player), row.number));
            }
        }
    }
    (entries.len() > 1).then(|| fill(words.standings_are(), &[&entries.join(", ")]))
}

/// Who leads the match, or what the reader can still achieve. `None` after the last round.
#[must_use]
pub(crate) fn outlook(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let is_last_round = snapshot.next_round_kind().is_none();
    if is_last_round {
        return None;
    }
    if let Some(teams) = snapshot.teams {
        return Some(outlook_of_teams(words, snapshot, &teams));
    }
    let rows = view_model::standing(snapshot)?;
    let [leader, second, ..] = rows[..] else { return None };
    let leaders_name = name(words, snapshot, leader.player);
    let lead = leader.number - second.number;
    Some(match reader(snapshot) {
        Some(me) if me.points < leader.number => {
            let gap = leader.number - me.points;
            // Under the Party rules the leader earns points too, so nobody knows how many the lead takes.
            let to_lead = if snapshot.settings.party() {
                fill(words.you_trail(), &[&leaders_name, &points(words, gap)])
            } else {
                fill_in(words.you_need(), &[&leaders_name], &[gap + 1])
            };
            goal(words, snapshot, me, to_lead)
        }
        _ if leader.number == 0 => words.nobody_has_scored().into(),
        _ if lead == 0 => {
            let level = names(words, snapshot, &snapshot.result.winners);
            fill(words.are_level(), &[&listing(words, &level)])
        }
        Some(_) => fill(words.own_lead(), &[&points(words, lead)]),
        None => fill(words.leads_by(), &[&leaders_name, &points(words, lead)]),
    })
}

fn outlook_of_teams(words: &Words, snapshot: &Snapshot, teams: &[TeamSnapshot; 2]) -> String {
    let [left, right] = teams.map(|team| team.match_per_head);
    let [leader, _] = view_model::better_first([left, right]);
    let [.., lead] = team_numbers(words, [left, right]);
    match reader(snapshot).and_then(|me| Some((me, me.team?))) {
        _ if left == 0 && right == 0 => words.nobody_has_scored().into(),
        _ if left == right => fill(words.are_level(), &[&listing(words, words.teams())]),
        Some((_, own)) if own == leader => fill(words.own_teams_lead(), &[&lead]),
        Some((me, _)) => goal(words, snapshot, me, fill(words.your_team_trails(), &[&lead])),
        None => fill(words.leads_by(), &[words.team_name(leader), &lead]),
    }
}

/// The goal of a reader who trails. `to_lead` says what the lead takes.
fn goal(words: &Words, snapshot: &Snapshot, me: &PlayerSnapshot, to_lead: String) -> String {
    let is_last_next = snapshot.round + 1 == snapshot.settings.rounds();
    match view_model::goal(snapshot, me) {
        Goal::Lead => to_lead,
        Goal::Round if is_last_next => words.win_last_round().into(),
        Goal::Round => words.win_next_round().into(),
        Goal::Score if me.balanced == 0 => words.takes_both_sides().into(),
        Goal::Score => fill_in(words.beat_score(), &[], &[me.balanced]),
    }
}

/// What follows this round: the rule of a final, who starts late, or how many rounds are left. `None` after the last
/// round.
#[must_use]
pub(crate) fn coming_up(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let left = snapshot.settings.rounds().saturating_sub(snapshot.round);
    Some(match snapshot.next_round_kind()? {
        RoundKind::Final => fill(words.final_is_next(), &[final_rule(words, snapshot)]),
        _ if snapshot.late_start().is_some() => late_start(words, snapshot)?,
        _ if left == 1 => words.one_round_to_go().into(),
        _ => fill_in(words.several_rounds_to_go(), &[], &[left.into()]),
    })
}

/// The player who reads the page, if it has played the round.
fn reader(snapshot: &Snapshot) -> Option<&PlayerSnapshot> {
    snapshot.player(snapshot.me).filter(|me| me.rank > 0)
}

#[cfg(test)]
mod tests {
    use game::result::PlayerStanding;
    use game::rules::{self, Standing};
    use game::team::Team;
    use seesaw_protocol::id::PlayerId;

    use super::*;
    use crate::text::language::tests::words_of;
    use crate::view_model::tests::snapshot;

    fn set_points(snapshot: &mut Snapshot, points: &[u64]) {
        let standing = |&points| Standing { points, ..Standing::default() };
        let standings: Vec<_> = points.iter().map(standing).collect();
        let places = rules::match_ranks(&standings);
        snapshot.result = game::result::MatchResult::default();
        for ((player, standing), place) in snapshot.players.iter_mut().zip(standings).zip(places) {
            player.points = standing.points;
            snapshot.result.standings.push(PlayerStanding { id: player.id, standing, place });
            if place == 1 && standing.points > 0 {
                snapshot.result.winners.push(player.id);
            }
        }
    }

    /// Ben has won the second of three rounds, and Ana still leads.
    fn result(reader: u64) -> Snapshot {
        let mut snapshot = snapshot(&[("Ben", 76), ("Ana", 73)]);
        snapshot.phase = Phase::Result { winners: vec![snapshot.me], last: false };
        snapshot.me = PlayerId::from_random(reader);
        snapshot.round = 2;
        set_points(&mut snapshot, &[149, 170]);
        snapshot.players[1].rank = 2;
        snapshot.pot = 149;
        snapshot
    }

    fn story(snapshot: &Snapshot) -> String {
        let parts = [round_note, outlook, coming_up].map(|tell| tell(&Words::english(), snapshot));
        parts.into_iter().flatten().collect::<Vec<_>>().join(". ")
    }

    #[test]
    fn the_spoken_standings_name_the_leaders_and_the_reader_but_not_before_the_podium() {
        let mut game = snapshot(&["Ana", "Ben", "Cy", "Dan", "Eva"].map(|name| (name, 1)));
        set_points(&mut game, &[0, 13, 20, 5, 7]);
        let spoken = |last| {
            let phase = Phase::Result { winners: Vec::new(), last };
            spoken_standings(&Words::english(), &Snapshot { phase, ..game.clone() })
        };

        assert_eq!(
            spoken(false).unwrap(),
            "Standings: Cy\u{a0}(20), Ben\u{a0}(13), Eva\u{a0}(7), Ana\u{a0}(0)."
        );
        assert_eq!(spoken(true), None);
    }

    #[test]
    fn each_screen_tells_the_round_the_match_and_what_is_next() {
        let expected = [
            "You need 22 points to pass Ana. One round to go",
            "You lead by 21 points. One round to go",
            "Ana leads by 21 points. One round to go",
        ];
        assert_eq!([0, 1, 2].map(|reader| story(&result(reader))), expected);
        let mut level = result(0);
        set_points(&mut level, &[170, 170]);
        level.settings = level.settings.with_party(true);
        assert!(story(&level).ends_with("Ben and Ana are level. Next is the final. Double pot."));
    }

    #[test]
    fn a_goal_that_is_out_of_reach_gives_way_to_a_nearer_one() {
        let mut snapshot = result(1);
        set_points(&mut snapshot, &[300, 0]);
        assert_eq!(story(&snapshot), "Win the last round. One round to go");
        snapshot.players[1].balanced = 12;
        snapshot.players[1].total_balanced = 20;
        assert_eq!(story(&snapshot), "Beat your score of 12. One round to go");
    }

    #[test]
    fn every_screen_says_what_has_broken_a_tie() {
        for reader in 0..3 {
            let mut snapshot = result(reader);
            snapshot.players[1].balanced = 76;
            assert!(story(&snapshot).starts_with("Ana has the same score, but leans more"));
        }
    }

    #[test]
    fn points_without_a_score_are_explained() {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0)]);
        let tallies = [(snapshot.me, rules::Tally { positive: 3, negative: 0 })];
        for (is_party, is_explained) in [(true, true), (false, false)] {
            snapshot.settings = snapshot.settings.with_party(is_party);
            let round = (snapshot.round_id(), tallies.into_iter().collect());
            snapshot.result = game::result::MatchResult::new(snapshot.settings, &[], [round]);

            assert_eq!(round_note(&Words::english(), &snapshot).is_some(), is_explained);
        }
    }

    #[test]
    fn teams_get_the_same_story() {
        let mut snapshot = result(0);
        let team = |per_head, match_per_head| TeamSnapshot {
            per_head,
            match_per_head,
            ..Default::default()
        };
        snapshot.teams = Some([team(24_300_000, 60_000_000), team(28_000_000, 55_666_666)]);
        snapshot.players[0].team = Some(Team::Right);
        assert_eq!(
            story(&snapshot),
            "Average score 28 to 24.3. Your team must make up 4.33. One round to go"
        );
    }

    #[test]
    fn under_the_party_rules_no_number_of_points_promises_the_lead() {
        let mut snapshot = result(0);
        snapshot.settings = snapshot.settings.with_party(true);
        assert_eq!(outlook(&Words::english(), &snapshot).unwrap(), "You are 21 points behind Ana");
        assert_eq!(outlook(words_of("de"), &snapshot).unwrap(), "Du liegst 21 Punkte hinter Ana");
    }

    #[test]
    fn players_and_teams_who_have_nothing_are_not_called_level() {
        let mut snapshot = result(0);
        set_points(&mut snapshot, &[0, 0]);
        for teams in [None, Some(Default::default())] {
            snapshot.teams = teams;
            assert_eq!(outlook(&Words::english(), &snapshot).unwrap(), "Nobody has scored yet");
        }
    }
}
