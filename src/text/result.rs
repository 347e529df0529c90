//! Texts about the end of a round and of a match.

use game::{PlayerSnapshot, Snapshot};
use protocol::id::PlayerId;

use super::place::names;
use super::{Step, fill, fill_in, isolated, match_won, name, steps, words};
use crate::view_model::Best;
use crate::view_model::chart::Leader;

/// The medals of the first three places, in the text that is shared.
const MEDALS: [&str; 3] = ["🥇 ", "🥈 ", "🥉 "];

/// The sentences that say why the winners won a round, what they won, and which presses came late or are left
/// out. Between teams only the average scores decide, which are shown above.
#[must_use]
pub(crate) fn why(snapshot: &Snapshot, winners: &[PlayerId]) -> String {
    let why = if snapshot.teams.is_none() { reason(snapshot, winners) } else { String::new() };
    why + &remarks(snapshot)
}

/// The sentences that say which presses came late or are left out, each after a space. Mostly there are none.
#[must_use]
pub(crate) fn remarks(snapshot: &Snapshot) -> String {
    let mut remarks = String::new();
    if snapshot.late > 0 {
        remarks.push(' ');
        remarks.push_str(&fill_in(words().late(), &[], &[snapshot.late]));
    }
    for name in names(snapshot, &snapshot.contradicted) {
        remarks.push(' ');
        remarks.push_str(&fill(words().contradicted(), &[&name]));
    }
    remarks
}

fn reason(snapshot: &Snapshot, winners: &[PlayerId]) -> String {
    let pot = snapshot.pot;
    if snapshot.settings.party() {
        return fill_in(words().pot_is_shared(), &[], &[pot]);
    }
    let Some(winner) = winners.first().and_then(|&id| snapshot.player(id)) else {
        return fill_in(words().nobody_takes_pot(), &[], &[pot]);
    };
    let &PlayerSnapshot { balanced, negative, positive, .. } = winner;
    if winners.len() > 1 {
        return fill_in(words().each_takes_pot(), &[], &[balanced, pot]);
    }
    let mut why = fill_in(words().one_takes_pot(), &[], &[balanced, negative, positive, pot]);
    let is_level = |player: &&PlayerSnapshot| player.id != winner.id && player.balanced == balanced;
    if let Some(other) = snapshot.players.iter().find(is_level) {
        why.push(' ');
        why.push_str(&fill(words().as_many(), &[&name(snapshot, other)]));
    }
    why
}

/// The sentence about a new personal best, for screen readers; empty if there is none.
#[must_use]
pub(crate) fn new_best(best: Option<Best>) -> String {
    match best {
        Some(Best { balanced, new: true }) => {
            fill_in(" {0}: {1}.", &[words().new_best()], &[balanced])
        }
        _ => String::new(),
    }
}

/// The sentence for whoever opens a challenge: who has played the round, and with how many balanced
/// presses.
#[must_use]
pub(crate) fn challenged(name: &str, balanced: u64) -> String {
    fill_in(words().challenged(), &[name], &[balanced])
}

/// A number of tenths, written as a decimal.
#[must_use]
pub(crate) fn decimal(tenths: u64) -> String {
    fill_in("{1}{0}{2}", &[words().decimal()], &[tenths / 10, tenths % 10])
}

/// A chart as text, for screen readers: the leader at each mark, with its number. `mark` is the template
/// of a mark.
#[must_use]
pub(crate) fn in_words(title: &str, mark: &str, leaders: &[Leader<'_>]) -> String {
    let mut text = title.to_owned();
    for &Leader { mark: at, player, number } in leaders {
        let at = fill_in(mark, &[], &[at]);
        text.push_str(&fill_in("; {0}: {1} {2}", &[&at, &isolated(&player.name)], &[number]));
    }
    text
}

/// The result of a match as a text to share. A link follows it.
#[must_use]
pub(crate) fn to_share(snapshot: &Snapshot, winners: &[PlayerId]) -> String {
    let mut result = String::new();
    let mut steps = steps(snapshot);
    // The steps of two teams are in the order in which they are drawn.
    if let [first, second] = &mut *steps
        && first.place > second.place
    {
        core::mem::swap(first, second);
    }
    for Step { place, name, score, .. } in steps {
        let medal = usize::try_from(place).ok().and_then(|place| MEDALS.get(place - 1));
        let separator = if result.is_empty() { "" } else { ", " };
        let texts = [separator, medal.copied().unwrap_or_default(), &name, &score];
        result.push_str(fill("{0}{1}{2} {3}", &texts).trim_end());
    }
    if result.is_empty() {
        result = match_won(&names(snapshot, winners));
    }
    fill(words().shared_result(), &[&result])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::language::tests::load_and_use;
    use crate::view_model::tests::snapshot;

    #[test]
    fn the_result_explains_the_winner_and_an_equal_second() {
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 4), ("Cid", 1)]);
        snapshot.pot = 9;
        snapshot.players[0].positive = 5;
        let ana = [snapshot.players[0].id];
        assert_eq!(
            why(&snapshot, &ana),
            "A score of 4 (←\u{202f}4,\u{a0}→\u{202f}5) takes the pot of 9 as points. Ben has the same score, but leans more to one side."
        );
        snapshot.players[1].balanced = 3;
        assert_eq!(
            why(&snapshot, &ana),
            "A score of 4 (←\u{202f}4,\u{a0}→\u{202f}5) takes the pot of 9 as points."
        );
    }

    #[test]
    fn the_result_tells_of_presses_that_came_late_or_are_left_out() {
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 0)]);
        snapshot.late = 7;
        snapshot.contradicted = vec![snapshot.players[1].id];
        let why = why(&snapshot, &[]);
        let sentences = " A player was cut off for a while, so 7 of the presses arrived late. \
            The presses of Ben don’t count: that player’s browser sent contradictory numbers.";
        assert!(why.ends_with(sentences), "{why}");
    }

    #[test]
    fn the_result_explains_a_tie_and_no_winner() {
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 4)]);
        snapshot.pot = 8;
        let both = [snapshot.players[0].id, snapshot.players[1].id];
        assert_eq!(
            why(&snapshot, &both),
            "Each has a score of 4 and the same lean. Each takes the whole pot of 8."
        );
        assert_eq!(
            why(&snapshot, &[]),
            "It takes both ← and → to score. The pot of 8 goes to nobody."
        );
    }

    #[test]
    fn decimals_use_the_separator_of_the_language() {
        assert_eq!([decimal(56), decimal(100), decimal(7)], ["5.6", "10.0", "0.7"]);
        load_and_use("es");
        assert_eq!(decimal(56), "5,6");
    }

    #[test]
    fn a_chart_as_text_names_the_leader_at_each_mark() {
        let snapshot = snapshot(&[("Ana", 0), ("Ben", 0)]);
        let leader =
            |mark, at: usize, number| Leader { mark, player: &snapshot.players[at], number };
        let leaders = [leader(5, 0, 12), leader(10, 1, 30)];
        let text = in_words("Score", words().after_seconds(), &leaders);
        assert_eq!(text, "Score; 5 s: Ana 12; 10 s: Ben 30");
    }

    #[test]
    fn the_shared_text_names_the_first_three_places() {
        let mut snapshot = snapshot(&[("Ana", 9), ("Ben", 8), ("Cid", 7), ("Dan", 6), ("Eve", 5)]);
        for (player, (points, rank)) in
            snapshot.players.iter_mut().zip([(97, 1), (54, 2), (54, 2), (9, 4), (0, 5)])
        {
            (player.points, player.rank) = (points, rank);
        }
        let text = to_share(&snapshot, &[snapshot.players[0].id]);
        assert_eq!(text, "Seesaw: 🥇 Ana 97, 🥈 Ben 54, 🥈 Cid 54. Beat us:");
        for player in &mut snapshot.players {
            player.total_balanced = 0;
        }
        assert!(to_share(&snapshot, &[]).starts_with("Seesaw: Nobody wins the match."));
    }
}
