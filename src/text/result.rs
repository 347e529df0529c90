//! Strings about the end of a round and of a match.

use game::{PlayerSnapshot, Snapshot};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::name::Name;

use super::name::with_number;
use super::place::names;
use super::shares::explain_shares;
use super::{Words, fill, fill_in, isolated, joined, listing, name, round_won};
use crate::view_model::chart::Leader;
use crate::view_model::{self, Achievement, Award, Best, Deed, GameView, Progress, Scorecard};

/// The sentences for the details of a round: why its winners won, what they won, and how many presses came late.
#[must_use]
pub(crate) fn why(words: &Words, snapshot: &Snapshot, winners: &[PlayerId]) -> String {
    let mut why = match snapshot.teams {
        Some(_) => words.team_rule().into(),
        None => reason(words, snapshot, winners),
    };
    if snapshot.late > 0 {
        why = why + " " + &fill_in(words.late(), &[], &[snapshot.late]);
    }
    why
}

/// The line that says how the two sums make the pot. `None` between teams, who play for no pot.
#[must_use]
pub(crate) fn pot_from_sums(words: &Words, snapshot: &Snapshot) -> Option<String> {
    if snapshot.teams.is_some() {
        return None;
    }
    let [left, right] = view_model::sums(snapshot);
    let is_final = snapshot.round_kind().weight() > 1;
    let Some(earlier) = snapshot.earlier_pot() else {
        let template = if is_final { words.final_doubles_sum() } else { words.sums_make_pot() };
        return Some(fill_in(template, &[], &[left, right, snapshot.pot]));
    };
    let template =
        if is_final { words.final_doubles_earlier_pot() } else { words.twist_takes_earlier_pot() };
    Some(fill_in(template, &[], &[left, right, snapshot.pot, earlier.id.round_no.into()]))
}

/// The line about the pot that a group can read during a pause. How a final's pot comes about is left to the details.
#[must_use]
pub(crate) fn pot_in_short(words: &Words, snapshot: &Snapshot) -> Option<String> {
    if snapshot.teams.is_none() && snapshot.round_kind().weight() > 1 {
        return Some(fill_in(words.double_pot(), &[], &[snapshot.pot]));
    }
    super::show::earlier_pot(words, snapshot).or_else(|| pot_from_sums(words, snapshot))
}

/// A sentence for each player whose presses are excluded. `None` if there is none, as nearly always.
#[must_use]
pub(crate) fn excluded_presses(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let names = names(words, snapshot, &snapshot.contradicted);
    let sentences: Vec<_> = names.iter().map(|it| fill(words.contradicted(), &[it])).collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// The sentences that tell of corrected rounds and of missing presses. `None` if there are neither, as nearly always.
#[must_use]
pub(crate) fn caveats(words: &Words, view: &GameView) -> Option<String> {
    let snapshot = &*view.snapshot;
    let corrected = match &view.corrected[..] {
        [] => None,
        [(round, outcome)] if snapshot.teams.is_none() => {
            let won = round_won(words, &names(words, snapshot, &outcome.winners), round.round_no);
            Some(fill_in(words.corrected_round(), &[&won], &[outcome.pot]))
        }
        _ => Some(words.corrected_scores().into()),
    };
    let missing: Vec<_> = view.missing.iter().map(|it| known_name(words, snapshot, it)).collect();
    let missing =
        (!missing.is_empty()).then(|| fill(words.presses_missing(), &[&listing(words, &missing)]));
    corrected.into_iter().chain(missing).reduce(|first, second| first + " " + &second)
}

/// The sentence that names the host who has ended the match early.
#[must_use]
pub(crate) fn ended_by(words: &Words, snapshot: &Snapshot, host: &(PlayerId, Name)) -> String {
    let &(host_id, _) = host;
    let template =
        if host_id == snapshot.me { words.you_ended_match() } else { words.host_ended_match() };
    fill(template, &[&known_name(words, snapshot, host)])
}

/// The name of a player who may no longer be in the snapshot.
fn known_name(words: &Words, snapshot: &Snapshot, (id, plain): &(PlayerId, Name)) -> String {
    snapshot.player(*id).map_or_else(|| isolated(plain), |player| name(words, snapshot, player))
}

/// The heading after a challenge. It says "you" for the player, who may not know their generated name.
#[must_use]
pub(crate) fn won_alone(words: &Words, snapshot: &Snapshot, winners: &[PlayerId]) -> String {
    if let Some(draw) = draw(words, snapshot) {
        return draw;
    }
    match &names(words, snapshot, winners)[..] {
        _ if winners.contains(&snapshot.me) => words.you_win_round().into(),
        [winner] => fill(words.one_wins(), &[winner]),
        names => round_won(words, names, snapshot.round),
    }
}

/// Says with whom a lone player has drawn, if that is the result.
#[must_use]
pub(crate) fn draw(words: &Words, snapshot: &Snapshot) -> Option<String> {
    if !view_model::is_draw(snapshot) {
        return None;
    }
    let mut others = view_model::winners(snapshot).to_vec();
    others.retain(|&winner| winner != snapshot.me);
    Some(fill(words.draw_with(), &[&listing(words, &names(words, snapshot, &others))]))
}

/// How a score compares with the person's best one.
#[must_use]
pub(crate) fn against_best(words: &Words, progress: &Progress) -> String {
    match progress.achievement() {
        Achievement::NoScore => words.takes_both_sides().into(),
        Achievement::FirstScore => words.first_score().into(),
        Achievement::NewBest(_) => words.new_best().into(),
        Achievement::Matched => words.best_matched().into(),
        Achievement::Lacks(more) => fill_in(words.to_beat_best(), &[], &[more]),
    }
}

/// The best score that a round is compared with; `None` if there is none.
#[must_use]
pub(crate) fn best_before(words: &Words, progress: &Progress) -> Option<String> {
    let &Progress { score, best_before, .. } = progress;
    let template = if score > best_before { words.best_before() } else { words.your_best() };
    (best_before > 0).then(|| fill_in(template, &[], &[best_before]))
}

/// The sentence of an award for the player of this name.
#[must_use]
pub(crate) fn award(words: &Words, award: Award, name: &str, card: Scorecard<'_>) -> String {
    let rounds: Vec<_> = award.deed.rounds(award.player, card).iter().map(u8::to_string).collect();
    let template = match award.deed {
        Deed::PhotoFinish => words.award_photo_finish(),
        Deed::Comeback => words.award_comeback(),
        Deed::WonRound if rounds.len() > 1 => words.award_won_rounds(),
        Deed::WonRound => words.award_won_round(),
        Deed::Improved => words.award_improved(),
        Deed::CameClose if rounds.len() > 1 => words.award_came_close_repeatedly(),
        Deed::CameClose => words.award_came_close(),
        Deed::SteadiestHand => words.award_steadiest_hand(),
    };
    if rounds.is_empty() {
        fill_in(template, &[name], &[award.number])
    } else {
        fill(template, &[name, &joined(&rounds, words.and())])
    }
}

fn reason(words: &Words, snapshot: &Snapshot, winners: &[PlayerId]) -> String {
    let pot = snapshot.pot;
    if snapshot.settings.party()
        && let Some(round) = snapshot.round_result()
    {
        return explain_shares(words, snapshot.settings, round);
    }
    let Some(winner) = winners.first().and_then(|&id| snapshot.player(id)) else {
        return fill_in(words.nobody_takes_pot(), &[], &[pot]);
    };
    let &PlayerSnapshot { balanced, negative, positive, .. } = winner;
    if winners.len() > 1 {
        return fill_in(words.each_takes_pot(), &[], &[balanced, pot]);
    }
    let mut why = fill_in(words.one_takes_pot(), &[], &[balanced, negative, positive, pot]);
    let is_level = |player: &&PlayerSnapshot| player.id != winner.id && player.balanced == balanced;
    if let Some(other) = snapshot.players.iter().find(is_level) {
        why.push(' ');
        why.push_str(&fill(words.as_many(), &[&name(words, snapshot, other)]));
    }
    why
}

/// The sentence about a new personal best, for screen readers, if there is one.
#[must_use]
pub(crate) fn new_best(words: &Words, best: Best) -> Option<String> {
    best.new.then(|| fill_in(" {0}: {1}.", &[words.new_best()], &[best.balanced]))
}

/// The sentence shown on opening a challenge: who played the round, and with how many balanced presses.
#[must_use]
pub(crate) fn challenged(words: &Words, name: &str, balanced: u64) -> String {
    fill_in(words.challenged(), &[name], &[balanced])
}

/// A chart as text, for screen readers: the leader at each mark, with its number. `mark` is the template
/// of a mark.
#[must_use]
pub(crate) fn in_words(title: &str, mark: &str, leaders: &[Leader<'_>]) -> String {
    let mut text = title.to_owned();
    for &Leader { mark: at, player, number } in leaders {
        let at = fill_in(mark, &[], &[at]);
        let leader = with_number(&isolated(&player.name), number);
        text.push_str(&fill("; {0}: {1}", &[&at, &leader]));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::decimal;
    use crate::text::language::tests::words_of;
    use crate::view_model::tests::snapshot;

    #[test]
    fn the_result_explains_the_winner_and_an_equal_second() {
        let words = &Words::english();
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 4), ("Cid", 1)]);
        snapshot.pot = 9;
        snapshot.players[0].positive = 5;
        let ana = [snapshot.players[0].id];
        assert_eq!(
            why(words, &snapshot, &ana),
            "A score of 4 (←\u{202f}4,\u{a0}→\u{202f}5) takes the pot of 9 as points. Ben has the same score, but leans more to one side."
        );
        snapshot.players[1].balanced = 3;
        assert_eq!(
            why(words, &snapshot, &ana),
            "A score of 4 (←\u{202f}4,\u{a0}→\u{202f}5) takes the pot of 9 as points."
        );
    }

    #[test]
    fn each_award_has_its_sentence() {
        for (deed, sentence) in [
            (Deed::PhotoFinish, "Ana won a photo finish by 7."),
            (Deed::Comeback, "Ana came back from 7 behind."),
            (Deed::SteadiestHand, "Ana was the steadiest: 7\u{202f}% in balance."),
        ] {
            let earned = Award { player: PlayerId::from_random(0), deed, number: 7 };
            assert_eq!(award(&Words::english(), earned, "Ana", Scorecard::default()), sentence);
        }
    }

    #[test]
    fn an_award_names_all_its_rounds() {
        let players = snapshot(&[("Ana", 0), ("Ben", 0)]);
        let podium = view_model::tests::podium_after(players, &[&[40, 39], &[40, 38], &[59, 60]]);
        for (player, deed, number, sentence) in [
            (0, Deed::WonRound, 2, "Jo won rounds 1 and 2."),
            (1, Deed::WonRound, 1, "Jo won round 3."),
            (0, Deed::CameClose, 1, "Jo almost won round 3."),
            (1, Deed::CameClose, 2, "Jo almost won rounds 1 and 2."),
        ] {
            let earned = Award { player: PlayerId::from_random(player), deed, number };
            assert_eq!(award(&Words::english(), earned, "Jo", Scorecard::of(&podium)), sentence);
        }
    }

    #[test]
    fn the_result_tells_of_presses_that_came_late_or_are_excluded() {
        let words = &Words::english();
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 0)]);
        snapshot.late = 7;
        snapshot.contradicted = vec![snapshot.players[1].id];
        assert!(why(words, &snapshot, &[]).ends_with(" so 7 of the presses arrived late."));
        assert!(
            excluded_presses(words, &snapshot)
                .unwrap()
                .starts_with("The presses of Ben don’t count")
        );
    }

    #[test]
    fn the_result_explains_a_tie_and_no_winner() {
        let words = &Words::english();
        let mut snapshot = snapshot(&[("Ana", 4), ("Ben", 4)]);
        snapshot.pot = 8;
        let both = [snapshot.players[0].id, snapshot.players[1].id];
        assert_eq!(
            why(words, &snapshot, &both),
            "Each has a score of 4 and the same lean. Each takes the whole pot of 8."
        );
        assert_eq!(
            why(words, &snapshot, &[]),
            "It takes both ← and → to score. The pot of 8 goes to nobody."
        );
    }

    #[test]
    fn a_challenge_that_ends_in_an_exact_tie_is_a_draw() {
        let game = snapshot(&[("Ana", 4), ("Ben", 4)]);
        let both = [game.players[0].id, game.players[1].id];
        for (winners, heading) in
            [(&both[..], "A draw with Ben"), (&both[..1], "You win the round")]
        {
            let phase = game::Phase::Result { winners: winners.into(), last: true };
            let result = Snapshot { phase, ..game.clone() };
            assert_eq!(won_alone(&Words::english(), &result, winners), heading);
        }
    }

    #[test]
    fn decimals_use_the_separator_of_the_language() {
        let words = &Words::english();
        assert_eq!([56, 100, 7].map(|it| decimal(words, it)), ["5.6", "10.0", "0.7"]);
        let words = words_of("es");
        assert_eq!(decimal(words, 56), "5,6");
    }

    #[test]
    fn a_chart_as_text_names_the_leader_at_each_mark() {
        let words = &Words::english();
        let snapshot = snapshot(&[("Ana", 0), ("Ben", 0)]);
        let leader =
            |mark, at: usize, number| Leader { mark, player: &snapshot.players[at], number };
        let leaders = [leader(5, 0, 12), leader(10, 1, 30)];
        let text = in_words("Score", words.after_seconds(), &leaders);
        assert_eq!(text, "Score; 5 s: Ana\u{a0}(12); 10 s: Ben\u{a0}(30)");
    }

    #[test]
    fn a_lone_player_is_told_what_beats_its_best() {
        let words = &Words::english();
        for (score, before, heading, best) in [
            (41, 47, "7 more beats your best", Some("Your best: 47")),
            (47, 47, "You matched your best", Some("Your best: 47")),
            (48, 47, "New personal best", Some("Old best: 47")),
            (0, 47, "It takes both sides", Some("Your best: 47")),
            (31, 0, "Your first score. Now beat it!", None),
        ] {
            let progress = Progress { score, best_before: before, ..Progress::default() };
            assert_eq!(against_best(words, &progress), heading);
            assert_eq!(best_before(words, &progress).as_deref(), best);
        }
    }

    #[test]
    fn a_result_names_who_is_missing_and_what_was_corrected() {
        let words = &Words::english();
        let snapshot = snapshot(&[("Ana", 3), ("Ben", 4)]);
        let mut view = GameView::from(snapshot.clone());
        assert_eq!(caveats(words, &view), None);
        view.missing = vec![(PlayerId::from_random(9), Name::clean("Cleo").unwrap())];
        let outcome = game::rules::Outcome { winners: vec![PlayerId::from_random(1)], pot: 51 };
        view.corrected = vec![(snapshot.round_id(), outcome)];
        let expected =
            "Corrected: Ben wins round 1, and the pot is 51. The last presses of Cleo are missing.";
        assert_eq!(caveats(words, &view).unwrap(), expected);
        view.corrected.extend_from_within(..);
        assert!(caveats(words, &view).unwrap().starts_with("The scores were corrected."));
    }

    #[test]
    fn the_line_about_the_pot_adds_up_with_a_twist_and_in_a_final() {
        let mut snapshot = snapshot(&[("Ana", 2), ("Ben", 4)]);
        snapshot.players[0].negative = 4;
        snapshot.players[1].positive = 5;
        snapshot.round = snapshot.settings.rounds();
        let classic = snapshot.settings;
        let beat = classic.with_twist(Some(game::settings::Twist::Beat));
        let first_round = game::stage::RoundId { round_no: 1, ..snapshot.round_id() };
        let tallies = [(snapshot.me, game::rules::Tally { positive: 30, negative: 30 })];
        let rounds = [(first_round, tallies.into_iter().collect())];
        snapshot.result = game::result::MatchResult::new(classic, &[], rounds);
        for (settings, pot, rule) in [
            (classic, 7, "The smaller sum is the pot: 7."),
            (beat, 30, "With a twist, the larger pot of round 1 counts: 30."),
            (classic.with_party(true), 14, "The final doubles the smaller sum: 14."),
            (
                classic.with_party(true),
                60,
                "The final doubles the larger pot from round 1, which makes 60.",
            ),
        ] {
            snapshot.settings = settings;
            snapshot.pot = pot;
            let line = pot_from_sums(&Words::english(), &snapshot).unwrap();
            assert_eq!(line, format!("Together ←\u{202f}8 and →\u{202f}7. {rule}"));
        }
        assert_eq!(pot_in_short(&Words::english(), &snapshot).unwrap(), "Double pot: 60");
        snapshot.teams = Some(Default::default());
        assert_eq!(pot_from_sums(&Words::english(), &snapshot), None);
        assert_eq!(pot_in_short(&Words::english(), &snapshot), None);
    }
}
