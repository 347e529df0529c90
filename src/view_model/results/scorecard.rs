//! The scores of a match, round by round. Points hide how close a round was, because its winner takes the whole pot.

use game::Snapshot;
use game::party::RoundKind;
use game::result::RoundResult;
use game::team::Team;
use seesaw_protocol::id::PlayerId;

use crate::view_model::shared::page::Page;

/// The rounds of the game's result that a page lists.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Scorecard<'snapshot> {
    rounds: &'snapshot [RoundResult],
}

/// The score of a player or a team in one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Entry {
    /// For a team, the score per head in millionths.
    pub(crate) score: u64,
    /// The best score of the others.
    pub(crate) against: u64,
    pub(crate) has_won: bool,
    /// The points that the round has brought. A team gets none.
    pub(crate) points: u64,
}

impl Entry {
    /// Whether the round was lost by at most a tenth of the winner's score.
    pub(crate) const fn came_close(self) -> bool {
        !self.has_won && self.score > 0 && self.score >= self.against - self.against / 10
    }
}

impl<'snapshot> Scorecard<'snapshot> {
    /// The scorecard of a match whose rounds are all played, or that was ended. It is empty before that, and if a
    /// single round says all.
    pub(crate) fn of(snapshot: &'snapshot Snapshot) -> Self {
        let rounds = &snapshot.result.rounds;
        let is_over =
            snapshot.next_round_kind().is_none() && Page::of(snapshot).section() != Page::Playing;
        // The podium of teams shows twice the scores of a final, which needs explaining even after a single round.
        let has_doubled_scores =
            snapshot.teams.is_some() && snapshot.round_kind() == RoundKind::Final;
        if !is_over || (rounds.len() < 2 && !has_doubled_scores) {
            return Self::default();
        }
        Self { rounds }
    }

    pub(crate) const fn is_empty(self) -> bool {
        self.rounds.is_empty()
    }

    /// The numbers of the rounds.
    pub(crate) fn rounds(self) -> impl Iterator<Item = u8> {
        self.rounds.iter().map(|round| round.id.round_no)
    }

    /// A player's entry for each round; `None` for a round that the player did not play.
    pub(crate) fn of_player(self, player: PlayerId) -> Vec<Option<Entry>> {
        let entry = |round: &RoundResult| {
            let own = round.player(player)?;
            let others = round.players.iter().filter(|other| other.id != player);
            Some(Entry {
                score: own.tally.balanced(),
                against: others.map(|other| other.tally.balanced()).max().unwrap_or(0),
                has_won: round.outcome.winners.contains(&player),
                points: own.points,
            })
        };
        self.rounds.iter().map(entry).collect()
    }

    /// A team's entry for each round.
    pub(crate) fn of_team(self, team: Team) -> Vec<Option<Entry>> {
        let entry = |round: &RoundResult| {
            let teams = round.teams?;
            let own = teams[team as usize];
            let other = teams[1 - team as usize];
            Some(Entry {
                score: own.per_head,
                against: other.per_head,
                has_won: own.has_won,
                points: 0,
            })
        };
        self.rounds.iter().map(entry).collect()
    }

    /// The numbers of the rounds that this player, or this player's team, has lost narrowly.
    pub(crate) fn close_rounds(self, snapshot: &Snapshot) -> Vec<u8> {
        let entries = match snapshot.player(snapshot.me).and_then(|me| me.team) {
            Some(team) => self.of_team(team),
            None => self.of_player(snapshot.me),
        };
        let close = self.rounds().zip(entries).filter(|(_, it)| it.is_some_and(Entry::came_close));
        close.map(|(round, _)| round).collect()
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use game::result::MatchResult;
    use game::rules::Tally;
    use game::stage::RoundId;
    use game::{Phase, TeamSnapshot};

    use super::*;
    use crate::view_model::tests::snapshot;

    /// The podium after rounds in which the first players of a test's snapshot have these scores.
    pub(crate) fn podium_after(mut snapshot: Snapshot, rounds: &[&[u64]]) -> Snapshot {
        let tally = |(id, it)| (PlayerId::from_random(id), Tally { positive: it, negative: it });
        let round = |(round_no, scores): (u8, &&[u64])| {
            (RoundId { match_no: 1, round_no }, (0..).zip(scores.to_vec()).map(tally).collect())
        };
        let members = snapshot.players.iter().filter_map(|it| Some((it.id, it.team?)));
        let members: Vec<_> = members.collect();
        snapshot.settings = snapshot.settings.with_teams(!members.is_empty());
        let result = MatchResult::new(snapshot.settings, &members, (1..).zip(rounds).map(round));

        for player in &mut snapshot.players {
            let standing = result.standing(player.id);
            player.points = standing.points;
            player.total_balanced = standing.balanced;
            player.total_presses = standing.presses;
            player.rank = result.player(player.id).map_or(0, |it| it.place);
        }
        snapshot.teams = result.teams.map(|teams| {
            teams.map(|it| TeamSnapshot {
                per_head: it.per_head,
                match_per_head: it.per_head,
                won: it.has_won,
                ..TeamSnapshot::default()
            })
        });
        snapshot.round = rounds.len().try_into().unwrap();
        Snapshot { phase: Phase::Podium { winners: result.winners.clone() }, result, ..snapshot }
    }

    fn three_players() -> Snapshot {
        snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0)])
    }

    fn ana_and_cid_against_ben() -> Snapshot {
        let mut snapshot = three_players();
        for (player, team) in snapshot.players.iter_mut().zip([Team::Left, Team::Right, Team::Left])
        {
            player.team = Some(team);
        }
        snapshot
    }

    fn scores(entries: &[Option<Entry>]) -> Vec<Option<(u64, bool)>> {
        entries.iter().map(|entry| entry.map(|it| (it.score, it.has_won))).collect()
    }

    #[test]
    fn the_loser_of_every_pot_sees_which_rounds_were_close() {
        let snapshot = podium_after(three_players(), &[&[35, 36], &[18, 35], &[30, 32, 0]]);
        let card = Scorecard::of(&snapshot);
        assert_eq!(card.close_rounds(&snapshot), [1, 3]);
        let [ben, latecomer] = [1, 2].map(|at| scores(&card.of_player(snapshot.players[at].id)));
        assert_eq!(ben, [36, 35, 32].map(|it| Some((it, true))));
        assert_eq!(latecomer, [None, None, Some((0, false))]);
    }

    #[test]
    fn a_team_has_the_average_of_those_who_played_the_round() {
        let snapshot = podium_after(ana_and_cid_against_ben(), &[&[30, 20], &[30, 20, 7]]);
        let card = Scorecard::of(&snapshot);
        let expected = [Some((30_000_000, true)), Some((18_500_000, false))];
        assert_eq!(scores(&card.of_team(Team::Left)), expected);
        assert_eq!(card.close_rounds(&snapshot), [2]);
    }

    #[test]
    fn a_player_who_left_without_a_press_stays_in_the_average_of_the_team() {
        let mut snapshot = podium_after(ana_and_cid_against_ben(), &[&[10, 6, 0], &[6, 6]]);
        snapshot.players.pop();
        let expected = [Some((5_000_000, false)), Some((6_000_000, true))];
        assert_eq!(scores(&Scorecard::of(&snapshot).of_team(Team::Left)), expected);
    }
}
