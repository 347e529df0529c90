//! Players' names as they are shown: told apart, and kept in their place in a sentence.

use game::{PlayerSnapshot, Snapshot};
use seesaw_protocol::name::Name;

use super::{Words, fill, fill_in};

/// Each character of the first string looks like the Latin letter at the same index in the second.
const LOOKALIKES: [&str; 2] = [
    "аеорсухіјѕАВЕКМНОРСТХΑΒΕΖΗΙΚΜΝΟΡΤΥΧοàáâãäåçèéêëìíîïñòóôõöùúûüý",
    "aeopcyxljsabekmhopctxabezhlkmnoptyxoaaaaaaceeeellllnooooouuuuy",
];

/// A player's name. If another player's looks the same, the player's symbol follows it: "Alex (Star)". If the
/// symbols are the same too, a number follows that.
#[must_use]
pub(crate) fn name(words: &Words, snapshot: &Snapshot, player: &PlayerSnapshot) -> String {
    let name = isolated(&player.name);
    let is_namesake =
        |other: &&PlayerSnapshot| other.id != player.id && look(&other.name).eq(look(&player.name));
    let namesakes: Vec<_> = snapshot.players.iter().filter(is_namesake).collect();
    if namesakes.is_empty() {
        return name;
    }
    let symbol = words.symbol_name(player.colour);
    let twins = || namesakes.iter().filter(|other| other.colour == player.colour);
    if twins().next().is_none() {
        return fill("{0} ({1})", &[&name, symbol]);
    }
    let number = twins().filter(|other| other.id < player.id).count() + 1;
    fill_in("{0} ({1} {2})", &[&name, symbol], &[number as u64])
}

/// Wraps a right-to-left name in bidi isolates, so that it does not reorder the words around it (UAX #9).
#[must_use]
pub(crate) fn isolated(name: &Name) -> String {
    let is_leftwards = |c| {
        matches!(c, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}'
            | '\u{10800}'..='\u{10fff}' | '\u{1e800}'..='\u{1efff}')
    };
    if name.as_str().contains(is_leftwards) {
        format!("\u{2068}{name}\u{2069}")
    } else {
        name.to_string()
    }
}

/// A name and its number. The brackets keep the two apart, because a name such as "Bot 2" ends in a digit.
#[must_use]
pub(super) fn with_number(name: &str, number: u64) -> String {
    fill_in("{0}\u{a0}({1})", &[name], &[number])
}

/// The characters of a name, normalised so that names that look alike compare equal.
fn look(name: &Name) -> impl Iterator<Item = char> {
    let is_unseen =
        |c: &char| matches!(c, '\u{300}'..='\u{36f}' | '\u{200c}' | '\u{200d}' | '\u{fe0f}');
    name.as_str().chars().filter(move |c| !is_unseen(c)).map(|c| match c {
        // Each name is compared with every other one, so the usual characters skip the table.
        'I' | 'i' | '1' | '|' => 'l',
        '0' => 'o',
        _ if c.is_ascii() => c.to_ascii_lowercase(),
        _ => {
            let mut pairs = LOOKALIKES[0].chars().zip(LOOKALIKES[1].chars());
            pairs.find(|&(other, _)| other == c).map_or(c, |(_, latin)| latin)
        }
    })
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::profile::Colour;

    use super::*;
    use crate::view_model::tests::snapshot;

    fn names(players: &[(&str, u8)]) -> Vec<String> {
        let words = &Words::english();
        let mut snapshot =
            snapshot(&players.iter().map(|&(name, _)| (name, 0)).collect::<Vec<_>>());
        for (player, &(_, colour)) in snapshot.players.iter_mut().zip(players) {
            player.colour = Colour::from(colour);
        }
        snapshot.players.iter().map(|player| name(words, &snapshot, player)).collect()
    }

    #[test]
    fn two_players_called_alex_are_told_apart() {
        let expected = ["Alex (Circle)", "Alex (Star 1)", "Alex (Star 2)", "Alexa"];
        assert_eq!(names(&[("Alex", 0), ("Alex", 4), ("Alex", 4), ("Alexa", 0)]), expected);
    }

    #[test]
    fn names_that_only_look_the_same_are_told_apart() {
        assert_eq!(LOOKALIKES[0].chars().count(), LOOKALIKES[1].len());
        for [one, other] in
            [["Alex", "alex"], ["Milo", "MI10"], ["Alex", "\u{410}lex"], ["José", "Jose\u{301}"]]
        {
            assert_eq!(names(&[(one, 0), (other, 4)])[1], format!("{other} (Star)"));
        }
    }

    #[test]
    fn a_name_from_right_to_left_keeps_its_place_in_a_sentence() {
        assert_eq!(names(&[("דנה", 0), ("Zoë", 1)]), ["\u{2068}דנה\u{2069}", "Zoë"]);
    }
}
