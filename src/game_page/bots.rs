//! The names and colours of the bots in a practice.

use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Profile};

use crate::text;

/// The profiles of `count` bots, with distinct names that mark them as bots. While there are enough colours, each bot's
/// colour differs from the player's and from the other bots'.
pub(super) fn profiles(count: u8, seed: u64, own_colour: Colour) -> impl Iterator<Item = Profile> {
    let words = text::current_language().words();
    (0..count).map(move |index| {
        let animals = words.animals();
        let first_animal = usize::from(seed.to_le_bytes()[0]);
        let animal = animals[(first_animal + usize::from(index)) % animals.len()];
        let mut name = text::fill(words.bot_name(), &[animal]);
        // When the animals run out, they are used again with a number.
        let repetition = usize::from(index) / animals.len();
        if repetition > 0 {
            name = format!("{name} {}", repetition + 1);
        }

        let name = Name::clean(&name).expect("the name of a bot has visible characters");
        let colour = Colour::from(u8::from(own_colour).wrapping_add(index + 1));
        Profile::new(name, colour)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forty_bots_are_marked_and_have_different_names_and_the_first_eleven_different_colours() {
        for seed in [0, 7, u64::MAX] {
            let mine = Colour::from(5);
            let bots: Vec<Profile> = profiles(40, seed, mine).collect();
            for (at, bot) in bots.iter().enumerate() {
                assert!(!bots[..at].iter().any(|other| other.name == bot.name), "{bot:?}");
                assert!(bot.name.as_str().starts_with("Bot "), "{bot:?}");
            }
            let first = &bots[..11];
            for (at, bot) in first.iter().enumerate() {
                assert_ne!(bot.colour, mine);
                assert!(!first[..at].iter().any(|b| b.colour == bot.colour));
            }
        }
    }
}
