//! The scores of a match, round by round. Points hide how close a round was, because its winner takes the whole pot.

use game::party::RoundKind;
use game::rules::{self, Tally};
use game::stage::RoundId;
use game::team::Team;
use game::{GameState, PlayerSnapshot, Snapshot};
use seesaw_protocol::id::PlayerId;

use crate::view_model::shared::page::Page;

/// The presses of the players in each round that has a result. A snapshot has only those of the round that is shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Scorecard {
    rounds: Vec<(RoundId, Vec<(PlayerId, Tally)>)>,
    /// The teams of the players whom the snapshot lacks. A player who left without a press still lowers the average.
    teams_of_absent: Vec<(PlayerId, Team)>,
}

/// The score of a player or a team in one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Entry {
    /// For a team, the score per head in millionths.
    pub(crate) score: u64,
    /// The best score of the others.
    pub(crate) against: u64,
    pub(crate) has_won: bool,
}

impl Entry {
    /// Whether the round was lost by at most a tenth of the winner's score.
    pub(crate) const fn came_close(self) -> bool {
        !self.has_won && self.score > 0 && self.score >= self.against - self.against / 10
    }
}

impl Scorecard {
    /// The scorecard of a match whose rounds are all played, or that was ended. It is empty before that, and if a
    /// single round says all.
    pub(crate) fn of(state: &GameState, snapshot: &Snapshot) -> Self {
        let is_over =
            snapshot.next_round_kind().is_none() && Page::of(snapshot).section() != Page::Playing;
        // The podium of teams shows twice the scores of a final, which needs explaining even after a single round.
        let has_doubled_scores =
            snapshot.teams.is_some() && snapshot.round_kind() == RoundKind::Final;
        if !is_over || (snapshot.outcomes.len() < 2 && !has_doubled_scores) {
            return Self::default();
        }
        let tallies = |&(round, _): &(RoundId, _)| {
            let mut tallies = state.tallies(round);
            for player in state.sealed(round).filter(|&it| state.is_member(it)) {
                tallies.entry(player).or_default();
            }
            (round, tallies.iter().map(|(&player, &tally)| (player, tally)).collect())
        };
        let teams = state.stage().into_iter().flat_map(|record| record.teams.iter().copied());
        Self {
            rounds: snapshot.outcomes.iter().map(tallies).collect(),
            teams_of_absent: teams.filter(|&(id, _)| snapshot.player(id).is_none()).collect(),
        }
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.rounds.is_empty()
    }

    /// The numbers of the rounds.
    pub(crate) fn rounds(&self) -> impl Iterator<Item = u8> {
        self.rounds.iter().map(|(round, _)| round.round_no)
    }

    /// A player's entry for each round; `None` for a round that the player did not play.
    pub(crate) fn of_player(&self, player: PlayerId) -> Vec<Option<Entry>> {
        let entry = |(_, tallies): &(_, Vec<(PlayerId, Tally)>)| {
            let (_, own) = tallies.iter().find(|(it, _)| *it == player)?;
            let others = tallies.iter().filter(|(it, _)| *it != player);
            Some(Entry {
                score: own.balanced(),
                against: others.map(|(_, it)| it.balanced()).max().unwrap_or(0),
                has_won: rules::outcome_of(tallies.iter().copied()).winners.contains(&player),
            })
        };
        self.rounds.iter().map(entry).collect()
    }

    /// The points that a player has earned in each round.
    pub(crate) fn points(&self, player: &PlayerSnapshot, snapshot: &Snapshot) -> Vec<u64> {
        let mut points = Vec::new();
        // A snapshot computes the shares of its own round only, so a copy gets the counts and the pot of each round.
        let mut round = snapshot.clone();
        let with_tally = |&(id, Tally { positive, negative }): &(PlayerId, Tally)| PlayerSnapshot {
            id,
            positive,
            negative,
            ..player.clone()
        };
        for ((_, tallies), (_, outcome)) in self.rounds.iter().zip(&snapshot.outcomes) {
            round.players = tallies.iter().map(with_tally).collect();
            round.pot = outcome.pot;
            let own = tallies.iter().zip(round.shares()).find(|((id, _), _)| *id == player.id);
            points.push(own.map_or(0, |(_, share)| share));
        }
        points
    }

    /// A team's entry for each round.
    pub(crate) fn of_team(&self, team: Team, snapshot: &Snapshot) -> Vec<Option<Entry>> {
        let entry = |(_, tallies): &(_, Vec<(PlayerId, Tally)>)| {
            let members =
                tallies.iter().filter_map(|&(id, it)| Some((self.team_of(id, snapshot)?, it)));
            let scores = rules::team_scores(members).map(|score| rules::per_head([score]));
            let at = team as usize;
            Some(Entry {
                score: scores[at],
                against: scores[1 - at],
                has_won: rules::teams_won(scores)[at],
            })
        };
        self.rounds.iter().map(entry).collect()
    }

    /// The numbers of the rounds that this player, or this player's team, has lost narrowly.
    pub(crate) fn close_rounds(&self, snapshot: &Snapshot) -> Vec<u8> {
        let entries = match snapshot.player(snapshot.me).and_then(|me| me.team) {
            Some(team) => self.of_team(team, snapshot),
            None => self.of_player(snapshot.me),
        };
        let close = self.rounds().zip(entries).filter(|(_, it)| it.is_some_and(Entry::came_close));
        close.map(|(round, _)| round).collect()
    }

    fn team_of(&self, id: PlayerId, snapshot: &Snapshot) -> Option<Team> {
        match snapshot.player(id) {
            Some(player) => player.team,
            None => self.teams_of_absent.iter().find(|(it, _)| *it == id).map(|&(_, team)| team),
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::view_model::tests::snapshot;

    /// The rounds in which the first players of a test's snapshot have these scores.
    pub(crate) fn scorecard(rounds: &[&[u64]]) -> Scorecard {
        let tally = |(id, it)| (PlayerId::from_random(id), Tally { positive: it, negative: it });
        let round = |(round_no, scores): (u8, &&[u64])| {
            (RoundId { match_no: 1, round_no }, (0..).zip(scores.to_vec()).map(tally).collect())
        };
        Scorecard { rounds: (1..).zip(rounds).map(round).collect(), ..Scorecard::default() }
    }

    fn scores(entries: &[Option<Entry>]) -> Vec<Option<(u64, bool)>> {
        entries.iter().map(|entry| entry.map(|it| (it.score, it.has_won))).collect()
    }

    #[test]
    fn the_loser_of_every_pot_sees_which_rounds_were_close() {
        let snapshot = snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0)]);
        let card = scorecard(&[&[35, 36], &[18, 35], &[30, 32, 0]]);
        assert_eq!(card.close_rounds(&snapshot), [1, 3]);
        let [ben, latecomer] = [1, 2].map(|at| scores(&card.of_player(snapshot.players[at].id)));
        assert_eq!(ben, [36, 35, 32].map(|it| Some((it, true))));
        assert_eq!(latecomer, [None, None, Some((0, false))]);
    }

    #[test]
    fn a_team_has_the_average_of_those_who_played_the_round() {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0)]);
        for (player, team) in snapshot.players.iter_mut().zip([Team::Left, Team::Right, Team::Left])
        {
            player.team = Some(team);
        }
        let card = scorecard(&[&[30, 20], &[30, 20, 7]]);
        let expected = [Some((30_000_000, true)), Some((18_500_000, false))];
        assert_eq!(scores(&card.of_team(Team::Left, &snapshot)), expected);
        assert_eq!(card.close_rounds(&snapshot), [2]);
    }

    #[test]
    fn the_points_of_a_party_match_show_why_the_lower_sum_of_scores_wins() {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0)]);
        snapshot.settings = snapshot.settings.with_party(true).with_rounds(2);
        let card = scorecard(&[&[12, 30], &[11, 10, 5]]);
        for ((round, _), pot) in card.rounds.iter().zip([42, 84]) {
            snapshot.outcomes.push((*round, rules::Outcome { winners: Vec::new(), pot }));
        }
        let points = [0, 1, 2].map(|at| card.points(&snapshot.players[at], &snapshot));
        assert_eq!(points, [[14, 48], [28, 24], [0, 12]]);
    }

    #[test]
    fn a_player_who_left_without_a_press_stays_in_the_average_of_the_team() {
        let mut snapshot = snapshot(&[("Ana", 0)]);
        snapshot.players[0].team = Some(Team::Left);
        let mut card = scorecard(&[&[30, 0]]);
        card.teams_of_absent.push((PlayerId::from_random(1), Team::Left));
        assert_eq!(scores(&card.of_team(Team::Left, &snapshot)), [Some((15_000_000, true))]);
    }
}
