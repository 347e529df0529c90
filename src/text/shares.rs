//! The sentences that say why each player of a Party round got their share of the pot.

use game::party::CROWD;
use game::result::{PlayerResult, RoundResult};
use game::settings::Settings;

use super::{Words, fill_in};

/// The rule of the shares, and each exception to it that this round has.
pub(super) fn explain_shares(words: &Words, settings: Settings, round: &RoundResult) -> String {
    let pot = round.outcome.pot;
    let pressed: Vec<_> = round.players.iter().filter(|it| it.tally.presses() > 0).collect();
    let any_two = |are_so: fn(&PlayerResult, &PlayerResult) -> bool| {
        pressed
            .iter()
            .any(|one| pressed.iter().any(|other| one.id != other.id && are_so(one, other)))
    };
    let is_crowd = settings.graded() && pressed.len() >= CROWD;
    let has_tie = any_two(|one, other| one.place == other.place);
    let has_broken_tie = any_two(|one, other| {
        one.place != other.place && one.tally.balanced() == other.tally.balanced()
    });
    let is_rounded = pressed.iter().map(|it| it.points).sum::<u64>() != pot
        || any_two(|one, other| one.place + 1 == other.place && one.points != 2 * other.points);

    let shared = fill_in(words.pot_is_shared(), &[], &[pot]);
    let mut sentences = vec![&*shared, words.shares_halve()];
    if has_tie {
        sentences.push(words.ties_split());
    }
    if has_broken_tie {
        sentences.push(words.even_ranks_first());
    }
    if is_rounded {
        sentences.push(words.shares_are_rounded());
    }
    if is_crowd {
        sentences.push(words.crowd_earns_more());
    } else if pressed.iter().any(|it| it.points == 1) {
        sentences.push(words.any_press_earns());
    }
    if pressed.len() < round.players.len() {
        sentences.push(words.no_press_no_share());
    }
    sentences.join(" ")
}

#[cfg(test)]
mod tests {
    use game::result::MatchResult;
    use game::rules::Tally;
    use game::stage::RoundId;
    use seesaw_protocol::id::PlayerId;

    use super::*;

    /// What is said of a first round with these presses, after the pot and the rule of halves.
    fn exceptions(settings: Settings, presses: &[(u64, u64)]) -> String {
        let tally =
            |(id, &(positive, negative))| (PlayerId::from_random(id), Tally { positive, negative });
        let tallies = (0..).zip(presses).map(tally).collect();
        let result =
            MatchResult::new(settings, &[], [(RoundId { match_no: 1, round_no: 1 }, tallies)]);
        let round = &result.rounds[0];

        let said = explain_shares(&Words::english(), settings, round);

        let pot = round.outcome.pot;
        let rule =
            format!("The pot of {pot} is shared. Each place gets half as much as the one above.");
        said.strip_prefix(&rule).expect("the rule comes first").trim().into()
    }

    #[test]
    fn a_round_names_only_the_exceptions_that_it_has() {
        let cases: [(&[(u64, u64)], &str); 6] = [
            (&[(40, 40), (20, 20), (10, 10)], ""),
            (&[(60, 60), (40, 40)], "Shares are rounded."),
            (&[(30, 30), (30, 30)], "Tied players split what their places get."),
            (&[(30, 30), (35, 30)], "With equal scores, the more even player ranks first."),
            (&[(3, 0)], "Shares are rounded. Whoever has pressed gets at least 1 point."),
            (&[(30, 30), (0, 0)], "Without a press, there is no share."),
        ];
        for (presses, expected) in cases {
            assert_eq!(exceptions(Settings::default().with_party(true), presses), expected);
        }
    }

    #[test]
    fn only_a_crowd_is_told_that_its_shares_can_exceed_the_pot() {
        let party = Settings::default().with_party(true);
        let is_told = |settings, players| {
            let presses: Vec<_> = (1..=players).map(|it| (it, it)).collect();
            exceptions(settings, &presses).contains("exceed the pot")
        };

        assert!(is_told(party.with_graded(true), 8));
        assert!(!is_told(party.with_graded(true), 7));
        assert!(!is_told(party, 8), "the match has begun with fewer");
    }
}
