//! The texts of a scorecard. On the podium, they add up to the numbers on the steps.

use game::team::Team;
use game::{Phase, PlayerSnapshot, Snapshot};

use super::Words;
use super::number::{is_rounded, team_numbers};
use crate::view_model::{Entry, Scorecard};

/// The most rounds whose points get a plus sign. In a longer table the signs would make the type too small for a phone.
const ROUNDS_WITH_SIGN: usize = 5;

/// A number in a row of the scorecard.
#[derive(Debug, Default)]
pub(crate) struct Cell {
    pub(crate) number: String,
    pub(crate) has_won: bool,
    /// Whether the total has this number twice.
    pub(crate) counts_double: bool,
}

/// Writes the headings, the cells and the note of a scorecard.
#[derive(Clone, Copy)]
pub(crate) struct ScorecardText<'a> {
    pub(crate) words: &'a Words,
    pub(crate) snapshot: &'a Snapshot,
    pub(crate) card: Scorecard<'a>,
}

impl ScorecardText<'_> {
    /// The name of the table, for screen readers.
    pub(crate) fn title(self) -> &'static str {
        if self.shows_points() {
            self.words.course_of_match()
        } else {
            self.words.scores_by_round()
        }
    }

    /// The heading of each column of numbers.
    pub(crate) fn headings(self) -> Vec<String> {
        let heading = |round: u8| {
            if self.is_final(round) { self.words.final_round().into() } else { round.to_string() }
        };
        let mut headings: Vec<_> = self.card.rounds().map(heading).collect();
        if self.has_totals() {
            let total = if self.shows_points() { self.words.points() } else { self.words.total() };
            headings.push(total.into());
        }
        headings
    }

    /// Whether the last column has the sum of its row. Before the podium, the sums would give away the winner.
    pub(crate) fn has_totals(self) -> bool {
        self.is_on_podium() && (self.snapshot.teams.is_some() || self.snapshot.settings.party())
    }

    pub(crate) fn of_player(self, player: &PlayerSnapshot) -> Vec<Cell> {
        let entries = self.card.of_player(player.id).into_iter();
        if !self.shows_points() {
            return entries.map(|entry| cell(entry, |it| it.score.to_string())).collect();
        }
        let sign = if entries.len() <= ROUNDS_WITH_SIGN { "+" } else { "" };
        let rounds = entries.map(|entry| cell(entry, |it| format!("{sign}{}", it.points)));
        rounds.chain([Cell { number: player.points.to_string(), ..Cell::default() }]).collect()
    }

    pub(crate) fn of_team(self, team: Team) -> Vec<Cell> {
        let average = |entry: Entry| {
            let [own, ..] = team_numbers(self.words, [entry.score, entry.against]);
            own
        };
        let mut cells = Vec::new();
        for (round, entry) in self.card.rounds().zip(self.card.of_team(team)) {
            cells.push(Cell { counts_double: self.is_final(round), ..cell(entry, average) });
        }
        if self.has_totals()
            && let Some(teams) = self.snapshot.teams
        {
            let totals = team_numbers(self.words, teams.map(|it| it.match_per_head));
            cells.push(Cell { number: totals[team as usize].clone(), ..Cell::default() });
        }
        cells
    }

    /// The pot of each round, on the podium of a match in which the winner of a round takes it.
    pub(crate) fn pots(self) -> Option<Vec<u64>> {
        if !self.is_on_podium() || self.has_totals() {
            return None;
        }
        Some(self.snapshot.result.rounds.iter().map(|round| round.outcome.pot).collect())
    }

    /// What a reader must know to add up a row, if anything.
    pub(crate) fn note(self) -> Option<String> {
        if !self.has_totals() {
            return None;
        }
        let has_final = self.card.rounds().any(|round| self.is_final(round));
        if self.shows_points() {
            return has_final.then(|| self.words.final_had_double_pot().into());
        }

        let mut sentences = Vec::new();
        if has_final {
            sentences.push(self.words.final_counts_double());
        }
        let entries = self.card.of_team(Team::Left);
        if entries.iter().flatten().any(|it| is_rounded(it.score) || is_rounded(it.against)) {
            sentences.push(self.words.averages_are_rounded());
        }
        (!sentences.is_empty()).then(|| sentences.join(" "))
    }

    /// Under the Party rules, the scores do not tell who has the most points.
    fn shows_points(self) -> bool {
        self.has_totals() && self.snapshot.teams.is_none()
    }

    fn is_on_podium(self) -> bool {
        matches!(self.snapshot.phase, Phase::Podium { .. })
    }

    fn is_final(self, round: u8) -> bool {
        self.snapshot.settings.is_final(round)
    }
}

/// The cell of a round, which has a dash if the player did not take part.
fn cell(entry: Option<Entry>, number: impl FnOnce(Entry) -> String) -> Cell {
    match entry {
        Some(entry) => Cell { number: number(entry), has_won: entry.has_won, counts_double: false },
        None => Cell { number: "–".into(), ..Cell::default() },
    }
}

#[cfg(test)]
mod tests {
    use game::settings::Settings;

    use super::*;
    use crate::view_model::tests::{podium_after, snapshot};

    /// The players of a Party match of two rounds.
    fn party() -> Snapshot {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0), ("Dan", 0)]);
        snapshot.settings = snapshot.settings.with_party(true).with_rounds(2);
        snapshot
    }

    /// The podium of Ana against all others.
    fn podium_of_teams(settings: Settings, rounds: &[&[u64]]) -> Snapshot {
        let mut snapshot = Snapshot { settings, ..party() };
        for player in &mut snapshot.players {
            player.team = Some(if player.host { Team::Left } else { Team::Right });
        }
        podium_after(snapshot, rounds)
    }

    /// The headings, the row of Ana or her team, and the note.
    fn table(snapshot: &Snapshot) -> [String; 3] {
        let card = Scorecard::of(snapshot);
        let text = ScorecardText { words: &Words::english(), snapshot, card };
        let ana = &snapshot.players[0];
        let row = ana.team.map_or_else(|| text.of_player(ana), |team| text.of_team(team));
        let written = |cell: Cell| cell.number + if cell.counts_double { "×2" } else { "" };
        let row: Vec<_> = row.into_iter().map(written).collect();
        [text.headings().join(" "), row.join(" "), text.note().unwrap_or_default()]
    }

    #[test]
    fn a_team_that_wins_by_its_final_has_a_row_that_adds_up() {
        let shown = table(&podium_of_teams(party().settings, &[&[20, 25], &[17, 14]]));
        assert_eq!(shown, ["1 Final Total", "20 17×2 54", "The final counts double."]);
    }

    #[test]
    fn nothing_is_doubled_in_a_classic_match_or_in_one_that_ended_before_its_final() {
        for settings in [party().settings.with_party(false), party().settings.with_rounds(3)] {
            let podium = podium_of_teams(settings, &[&[20, 25], &[17, 14]]);
            assert_eq!(table(&podium), ["1 2 Total", "20 17 37", ""]);
        }
    }

    #[test]
    fn thirds_that_miss_their_total_by_a_hundredth_are_called_rounded() {
        let [.., note] = table(&podium_of_teams(party().settings, &[&[4, 4, 4, 5][..]; 2]));
        assert_eq!(note, "The final counts double. Averages are rounded.");
    }

    #[test]
    fn a_players_party_points_add_up_on_the_podium_and_are_secret_before_it() {
        let mut snapshot = podium_after(party(), &[&[12, 30], &[11, 10]]);
        assert_eq!(
            table(&snapshot),
            ["1 Final Points", "+14 +56 70", "The final had a double pot."]
        );
        snapshot.phase = Phase::Result { winners: Vec::new(), last: true };
        assert_eq!(table(&snapshot), ["1 Final", "12 11", ""]);
    }
}
