//! Strings of the show: the rule that is announced before a round, what a result says of its reader, and the title of
//! the tab.

use game::party::RoundKind;
use game::settings::Twist;
use game::twist::Rule;
use game::{Phase, Snapshot};

use super::attendance::who_waits;
use super::number::seconds;
use super::{Words, arrow, decimal, fill, fill_in, name, round_of};
use crate::view_model::{self, Feat, Penalty};

/// The name and the rule of what makes the present round special, if anything does.
#[must_use]
pub(crate) fn special(words: &Words, snapshot: &Snapshot) -> Option<(&'static str, &'static str)> {
    let settings = snapshot.settings;
    let of_twist = |twist| (words.twist_name(Some(twist)), words.twist_rule(twist));
    if let Some(twist) = snapshot.rule().map(Rule::twist) {
        return Some(of_twist(twist));
    }
    if snapshot.round_kind() == RoundKind::Chase {
        let rule = if settings.teams() { words.chase_rule_of_teams() } else { words.chase_rule() };
        return Some((words.chase(), rule));
    }
    if settings.twist() == Some(Twist::Blind) {
        return Some(of_twist(Twist::Blind));
    }
    settings.teams().then(|| (words.two_teams(), words.team_rule()))
}

/// The rule of a blind finish, in a round that is [announced](special) by another name.
#[must_use]
pub(crate) fn blind_finish(words: &Words, snapshot: &Snapshot) -> Option<String> {
    if snapshot.settings.twist() != Some(Twist::Blind) || snapshot.round_kind() == RoundKind::Plain
    {
        return None;
    }
    Some(format!("{}. {}", words.twist_blind(), words.blind_rule()))
}

/// What the present round is played for, if it is a final or takes the pot of an earlier round.
#[must_use]
pub(crate) fn stakes(words: &Words, snapshot: &Snapshot) -> Option<String> {
    if snapshot.round_kind() == RoundKind::Final {
        return Some(format!("{}. {}", words.final_round(), final_rule(words, snapshot)));
    }
    earlier_pot(words, snapshot)
}

/// The sentence that names the earlier round whose pot a twisted round is played for, if there is one.
pub(super) fn earlier_pot(words: &Words, snapshot: &Snapshot) -> Option<String> {
    if snapshot.teams.is_some() {
        // Teams play for no pot.
        return None;
    }
    let round = snapshot.earlier_pot()?;
    Some(fill_in(words.for_earlier_pot(), &[], &[round.id.round_no.into(), round.outcome.pot]))
}

/// How this player's last press has met the beat; `None` before the first press.
#[must_use]
pub(crate) fn timing(words: &Words, snapshot: &Snapshot, penalty: Penalty) -> Option<&'static str> {
    if let Some(foul) = penalty.last_foul {
        return Some(words.foul(foul));
    }
    let me = snapshot.player(snapshot.me)?;
    (me.positive + me.negative > 0).then(|| words.on_the_beat())
}

/// The rule of a final. Teams play for no pot, so their scores count double instead.
pub(super) fn final_rule(words: &Words, snapshot: &Snapshot) -> &'static str {
    if snapshot.settings.teams() { words.final_rule_of_teams() } else { words.final_rule() }
}

/// The sentence that names who starts late, if anybody does.
#[must_use]
pub(crate) fn late_start(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let late = snapshot.late_start()?;
    let player = snapshot.player(*late.players.first()?)?;
    let by = seconds(words, late.by);
    Some(match super::team(words, player.team) {
        Some(team) => fill(words.team_starts_late(), &[team, &by]),
        None => fill(words.fastest_starts_late(), &[&name(words, snapshot, player), &by]),
    })
}

/// What a player is told who starts late.
#[must_use]
pub(crate) fn own_late_start(words: &Words, snapshot: &Snapshot) -> &'static str {
    if snapshot.settings.teams() { words.your_team_starts_late() } else { words.you_start_late() }
}

/// The sentence about a player's round.
#[must_use]
pub(crate) fn feat(words: &Words, feat: Feat) -> String {
    match feat {
        Feat::NewBest => words.new_best().into(),
        Feat::Fouls(rule, presses) => {
            let template = match rule {
                Rule::Light(_) => words.feat_on_red(),
                Rule::Arrow(_) => words.feat_wrong_side(),
                Rule::Beat(_) => words.feat_off_beat(),
            };
            fill_in(template, &[], &[presses.into()])
        }
        Feat::Wasted(side, presses) => fill_in(words.feat_wasted(), &[arrow(side)], &[presses]),
        Feat::Improved(by) => fill_in(words.feat_improved(), &[], &[by]),
        Feat::Fastest => words.feat_fastest().into(),
        Feat::Even => words.feat_even().into(),
        Feat::Pace(tenths) => fill(words.feat_pace(), &[&decimal(words, tenths)]),
    }
}

/// The title of the tab, which a player reads while it waits in another one. `knocker` wants to be let in.
#[must_use]
pub(crate) fn title(words: &Words, snapshot: Option<&Snapshot>, knocker: Option<&str>) -> String {
    let news = match (snapshot.map(|snapshot| (snapshot, &snapshot.phase)), knocker) {
        (Some((snapshot, Phase::Countdown { left })), _) => {
            fill_in(words.round_starts_in(), &[], &[view_model::count(snapshot, *left)])
        }
        (Some((snapshot, Phase::Playing { .. })), _) if snapshot.starts_late => {
            own_late_start(words, snapshot).into()
        }
        (Some((snapshot, Phase::Playing { .. })), _) => {
            format!("{} {}", words.go(), round_of(words, snapshot))
        }
        (_, Some(knocker)) => fill(words.knocks(), &[knocker]),
        (Some((snapshot, _)), None) if let Some(waiting) = who_waits(words, snapshot) => waiting,
        _ => return words.title().into(),
    };
    format!("{news} · {}", words.title())
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use game::Direction;

    use super::super::language::tests::words_of;
    use super::*;
    use crate::view_model::tests::snapshot;

    #[test]
    fn the_title_says_that_a_round_starts() {
        let words = &Words::english();
        let mut snapshot = snapshot(&[("Ana", 0)]);
        assert_eq!(title(words, Some(&snapshot), None), "Seesaw");
        assert_eq!(title(words, Some(&snapshot), Some("Ben")), "Ben wants to join · Seesaw");
        snapshot.round = 1;
        snapshot.phase = Phase::Countdown { left: Duration::from_secs(2) };
        assert_eq!(title(words, Some(&snapshot), Some("Ben")), "The round starts in 2 · Seesaw");
        snapshot.phase = Phase::Playing { left: Duration::from_secs(2) };
        assert_eq!(title(words, Some(&snapshot), None), "Go! Round 1 of 3 · Seesaw");
        snapshot.starts_late = true;
        assert!(!title(words, Some(&snapshot), None).contains("Go!"));
    }

    #[test]
    fn each_feat_has_its_sentence_also_in_a_translation() {
        let fouls = |twist| {
            let mut snapshot = Snapshot { round: 1, ..snapshot(&[]) };
            snapshot.settings = snapshot.settings.with_twist(Some(twist));
            Feat::Fouls(snapshot.rule().unwrap(), 3)
        };
        for (achieved, english, german) in [
            (fouls(Twist::Light), "Presses on red: 3", "Bei Rot gedrückt: 3"),
            (
                fouls(Twist::Arrow),
                "Presses on the wrong side: 3",
                "Auf der falschen Seite gedrückt: 3",
            ),
            (fouls(Twist::Beat), "Presses off the beat: 3", "Neben dem Takt gedrückt: 3"),
            (
                Feat::Wasted(Direction::Left, 7),
                "7 of your ← presses had no partner",
                "7 deiner ← hatten kein Gegenstück",
            ),
            (Feat::Improved(9), "9 more than in round 1", "9 mehr als in Runde 1"),
            (Feat::Fastest, "Nobody pressed faster", "Niemand war schneller"),
            (Feat::Even, "Perfectly balanced", "Perfekt im Gleichgewicht"),
            (Feat::Pace(85), "8.5 presses a second", "8,5 Anschläge pro Sekunde"),
        ] {
            assert_eq!(feat(&Words::english(), achieved), english);
            assert_eq!(feat(words_of("de"), achieved), german);
        }
    }

    #[test]
    fn each_twist_is_announced_with_its_rule() {
        let mut snapshot = Snapshot { round: 1, ..snapshot(&[("Ana", 0)]) };
        for (twist, beginning) in [
            (Twist::Blind, "In the last five seconds"),
            (Twist::Light, "Press on green"),
            (Twist::Arrow, "Press fast where"),
            (Twist::Beat, "Press each time the ball lands"),
        ] {
            snapshot.settings = snapshot.settings.with_twist(Some(twist));
            let (_, rule) = special(&Words::english(), &snapshot).unwrap();
            assert!(rule.starts_with(beginning), "{twist:?}: {rule}");
        }
    }

    #[test]
    fn each_special_round_is_announced_by_its_name() {
        let words = &Words::english();
        let mut snapshot = snapshot(&[("Ana", 0)]);
        let classic = snapshot.settings;
        let mut announced = |settings, round| {
            snapshot.settings = settings;
            snapshot.round = round;
            special(words, &snapshot).map(|(name, _)| name)
        };
        let party = [1, 2, 3].map(|round| announced(classic.with_party(true), round));
        assert_eq!(party, [None, Some("Chase"), Some("Traffic light")]);
        assert_eq!(announced(classic.with_twist(Some(Twist::Mix)), 1), None);
        assert_eq!(announced(classic, 3), None);
        assert_eq!(announced(classic.with_twist(Some(Twist::Blind)), 1), Some("Blind finish"));
    }

    #[test]
    fn each_card_of_a_party_match_names_its_blind_finish_once() {
        let words = &Words::english();
        let mut snapshot = snapshot(&[("Ana", 0)]);
        snapshot.settings = snapshot.settings.with_party(true).with_twist(Some(Twist::Blind));
        for round in 1..=3 {
            snapshot.round = round;

            let (name, _) = special(words, &snapshot).unwrap();
            let card = name.to_owned() + &blind_finish(words, &snapshot).unwrap_or_default();

            assert_eq!(card.matches("Blind finish").count(), 1, "round {round}");
        }
    }

    #[test]
    fn the_late_start_of_a_short_round_is_not_rounded_up() {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0)]);
        snapshot = view_model::tests::podium_after(snapshot, &[&[9, 4]]);
        snapshot.phase = Phase::Result { winners: Vec::new(), last: false };
        for (secs, language, expected) in [
            (5, "en", "Fastest so far: Ana starts 1 s late"),
            (8, "en", "Fastest so far: Ana starts 1.6 s late"),
            (9, "de", "Bisher am schnellsten: Ana startet 1,8 s später"),
            (60, "en", "Fastest so far: Ana starts 3 s late"),
        ] {
            snapshot.settings = snapshot.settings.with_party(true).with_round_secs(secs);
            assert_eq!(late_start(words_of(language), &snapshot).unwrap(), expected);
        }
    }

    #[test]
    fn the_final_of_teams_promises_no_pot() {
        let mut snapshot = Snapshot { round: 3, ..snapshot(&[("Ana", 0)]) };
        snapshot.settings = snapshot.settings.with_party(true).with_teams(true);
        assert_eq!(stakes(&Words::english(), &snapshot).unwrap(), "Final. It counts double.");
    }
}
