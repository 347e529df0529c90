//! The rules of a match, as its settings make them.

use game::settings::Settings;
use game::twist;

use super::Words;

/// The Party rules in one sentence.
#[must_use]
pub(crate) fn party_rule(words: &Words, settings: Settings) -> &'static str {
    if settings.teams() { words.party_rule_of_teams() } else { words.party_rule() }
}

/// The rules below "How to play" that say who wins a match with these settings.
#[must_use]
pub(crate) fn how_to_win(words: &Words, settings: Settings) -> Vec<&'static str> {
    let mut rules = Vec::new();
    match (settings.teams(), settings.party()) {
        (false, false) => rules.push(words.how_to_win()),
        (false, true) => rules.extend([words.how_to_win_party(), words.crowd_earns_more()]),
        (true, _) => rules.push(words.how_teams_win()),
    }

    // The first round has no earlier pot, and the final has a rule of its own.
    let takes_earlier_pot = |round| twist::is_twisted(settings, round) && !settings.is_final(round);
    if !settings.teams() && (2..=settings.rounds()).any(takes_earlier_pot) {
        rules.push(words.how_twists_pay());
    }

    if settings.party() && settings.teams() {
        rules.extend([words.how_team_waits(), words.final_counts_double()]);
    } else if settings.party() {
        rules.extend([words.how_fastest_waits(), words.how_final_pays()]);
    }
    rules
}

#[cfg(test)]
mod tests {
    use game::settings::Twist;

    use super::*;

    #[test]
    fn how_to_play_gives_the_rules_of_the_match() {
        let classic = Settings::default();
        let party = classic.with_party_switched(true);
        let phrases =
            ["best score takes it", "half as much", "average", "the arrow", "starts late"];
        for (settings, expected) in [
            (classic, &["best score takes it"][..]),
            (classic.with_twist(Some(Twist::Mix)), &["best score takes it", "the arrow"]),
            (party, &["half as much", "the arrow", "starts late"]),
            (classic.with_teams(true), &["average"]),
            (party.with_teams(true), &["average", "starts late"]),
        ] {
            let rules = how_to_win(&Words::english(), settings).join(" ");

            let found: Vec<_> = phrases.into_iter().filter(|it| rules.contains(it)).collect();
            assert_eq!(found, expected, "{settings:?}");
            assert_eq!(rules.contains("pot"), !settings.teams(), "{settings:?}");
        }
    }
}
