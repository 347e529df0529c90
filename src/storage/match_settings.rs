//! The settings that the person last chose as a host. The next game that the person starts begins with them.

use game::settings::Settings;

use crate::browser::storage::Memory;

/// The value is six numbers with blanks between them: the rounds, their seconds, the seconds of the pause, the number of
/// the twist plus one, and whether there are teams and Party rules. 0 stands for none.
const KEY: &str = "seesaw.match-settings";

pub(crate) fn remember(settings: Settings) {
    Memory::Person.save(KEY, &encode(settings));
}

#[must_use]
pub(crate) fn last() -> Option<Settings> {
    decode(&Memory::Person.load(KEY)?)
}

fn encode(it: Settings) -> String {
    let pause = it.pause().map_or(0, |pause| pause.as_secs());
    let twist = it.twist_number().map_or(0, |number| number + 1);
    let teams = u8::from(it.teams());
    let party = u8::from(it.party());
    format!("{} {} {pause} {twist} {teams} {party}", it.rounds(), it.round_secs())
}

fn decode(text: &str) -> Option<Settings> {
    let numbers: Vec<u8> = text.split(' ').map(|it| it.parse().ok()).collect::<Option<_>>()?;
    let &[rounds, secs, pause, twist, teams, party] = numbers.as_slice() else { return None };
    let settings = Settings::new(rounds, secs).ok()?.with_pause_secs((pause > 0).then_some(pause));
    let settings = settings.with_teams(teams > 0).with_party(party > 0);
    match twist.checked_sub(1) {
        Some(number) => settings.with_twist_number(number),
        None => Some(settings),
    }
}

#[cfg(test)]
mod tests {
    use game::settings::Twist;

    use super::*;

    #[test]
    fn released_settings_with_swapped_sides_or_a_head_start_open_without_a_twist() {
        let expected = Settings::new(5, 10).unwrap().with_teams(true).with_party(true);
        for released in ["5 10 8 2 1 1", "5 10 8 3 1 1"] {
            assert_eq!(decode(released), Some(expected), "{released}");
        }
    }

    #[test]
    fn every_setting_is_stored_and_a_damaged_entry_is_none() {
        let chosen = Settings::new(5, 10).unwrap().with_pause_secs(None);
        let varied = Settings::default().with_twist(Some(Twist::Blind)).with_party(true);
        let party = Settings::default().with_party_switched(true);
        for (settings, text) in [
            (chosen.with_teams(true), "5 10 0 0 1 0"),
            (varied, "3 15 8 1 0 1"),
            (party, "3 15 8 8 0 1"),
        ] {
            assert_eq!(encode(settings).as_str(), text);
            assert_eq!(decode(text), Some(settings));
        }
        for damaged in ["", "5 10", "0 10 0 0 0 0", "5 10 0 9 0 0", "5 ten 0 0 0 0"] {
            assert_eq!(decode(damaged), None, "{damaged}");
        }
    }
}
