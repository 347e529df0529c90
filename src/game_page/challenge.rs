//! Ghosts of recorded rounds: a challenge's ghost, from the page's address, and the ghost of the person's best round.

use game::Snapshot;
use game::settings::Settings;
use practice::{Ghost, GhostError, Opponent};
use seesaw_protocol::profile::{Colour, Profile};

use super::bots;
use crate::browser::address;
use crate::storage::scores::Scores;
use crate::text;
use crate::view_model::{FinishedRound, PlayedRound, Route};

/// The other side of a practice.
pub(super) struct Opposition {
    pub(super) opponents: Vec<Opponent>,
    /// The settings of the match.
    pub(super) settings: Settings,
}

/// The ghost of the challenge in the page's address, or why it can't be read; `None` if there is none.
pub(super) fn in_address() -> Option<Result<Ghost, GhostError>> {
    let Route::Challenge(encoded) = address::route() else { return None };
    Some(Ghost::decode(&encoded))
}

/// A match of one round, whose result is shown until the player continues.
fn one_round(secs: u8) -> Settings {
    Settings::default().with_rounds(1).with_round_secs(secs).with_pause_secs(None)
}

/// The opponents of a practice: bots, and the ghost of the person's own best round.
pub(super) fn practice(me: &Profile, seed: u64) -> Opposition {
    let words = text::current_language().words();
    let bot_count = address::bots();
    let settings = one_round(Settings::default().round_secs());
    let mut opponents: Vec<_> =
        bots::profiles(bot_count, seed, me.colour).map(Opponent::Simulated).collect();

    let best_round = Scores::of(&me.name).best_round(settings.round_length().as_secs());
    if let Some(ghost) = decode(best_round) {
        // The bots have the colours that follow the player's, and the ghost gets the next one.
        let colour = Colour::from(u8::from(me.colour).wrapping_add(bot_count + 1));
        opponents.push(Opponent::Recorded(ghost.renamed(words.your_ghost(), colour)));
    }
    Opposition { opponents, settings }
}

/// The opponent and the settings of a challenge: a single round against the ghost, as long as its recording. If the
/// ghost has the player's colour, it gets the next colour.
pub(super) fn challenge(ghost: Ghost, own_colour: Colour) -> Opposition {
    let name = ghost.profile().name.to_string();
    let colour = ghost.profile().colour;
    let colour = if colour == own_colour { Colour::from(u8::from(own_colour) + 1) } else { colour };
    let settings = one_round(ghost.round_secs());
    Opposition { opponents: vec![Opponent::Recorded(ghost.renamed(&name, colour))], settings }
}

/// The round that a person can send from a solo result: the best one of that length, or else of the usual length. The
/// result's own round counts too, because a browser may store nothing.
pub(super) fn best_round(round: &FinishedRound) -> Option<Ghost> {
    let me = round.snapshot.player(round.snapshot.me)?;
    let scores = Scores::of(&me.name);
    let of_this_length = scores.best_round(round.snapshot.round_length().as_secs());
    let of_usual_length = || scores.best_round(Settings::default().round_length().as_secs());
    let best = best_of([of_this_length, round.challenge.clone()].into_iter().filter_map(decode))
        .or_else(|| decode(of_usual_length()))?;
    // The stored round may have been played under a suggested name.
    Some(best.renamed(me.name.as_str(), me.colour))
}

/// The best of this player's recorded rounds that the result of the match confirms. It lacks a round that was cut short.
pub(super) fn best_of_match(
    snapshot: &Snapshot,
    recorded: impl IntoIterator<Item = Ghost>,
) -> Option<Ghost> {
    let is_in_result = |ghost: &Ghost| {
        let mut own = snapshot.result.rounds.iter().filter_map(|round| round.player(snapshot.me));
        ghost.round_secs() == snapshot.settings.round_secs()
            && own.any(|own| own.tally == ghost.tally())
    };
    best_of(recorded.into_iter().filter(is_in_result))
}

/// The round that would win against the others, by the game's rules. Of equal rounds, the first.
pub(super) fn best_of(rounds: impl IntoIterator<Item = Ghost>) -> Option<Ghost> {
    rounds.into_iter().min_by_key(|ghost| ghost.tally().rank_key())
}

/// A stored round, if there is one and it can be read.
pub(super) fn decode(stored: Option<String>) -> Option<Ghost> {
    Ghost::decode(&stored?).ok()
}

/// A played round as a ghost. `None` if it has too many presses.
#[must_use]
pub(super) fn ghost_of(round: &PlayedRound, me: &Profile) -> Option<Ghost> {
    let secs = u8::try_from(round.secs).ok()?;
    Ghost::new(me.clone(), secs, round.presses.iter().copied()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::tests::{podium_after, snapshot};
    use core::time::Duration;
    use game::Direction;

    fn ghost(colour: u8) -> Ghost {
        let round = PlayedRound {
            secs: 20,
            presses: vec![
                (Duration::from_millis(400), Direction::Left),
                (Duration::from_millis(480), Direction::Right),
            ],
        };
        ghost_of(&round, &seesaw_room::profile("Ana", colour).unwrap()).unwrap()
    }

    /// A round with so many ← and → presses.
    fn pressing(left: usize, right: usize) -> Ghost {
        let sides = [vec![Direction::Left; left], vec![Direction::Right; right]].concat();
        let presses = sides.into_iter().map(|side| (Duration::from_secs(9), side));
        Ghost::new(seesaw_room::profile("Ana", 0).unwrap(), 15, presses).unwrap()
    }

    #[test]
    fn of_two_rounds_with_one_score_the_more_even_is_the_better() {
        assert_eq!(best_of([pressing(15, 15), pressing(15, 22)]), Some(pressing(15, 15)));
        assert_eq!(best_of([pressing(15, 22), pressing(15, 15)]), Some(pressing(15, 15)));
        assert_eq!(best_of([pressing(15, 15), pressing(16, 40)]), Some(pressing(16, 40)));
    }

    #[test]
    fn a_round_that_was_cut_short_is_no_challenge() {
        let podium = podium_after(snapshot(&[("Ana", 0), ("Ben", 0)]), &[&[3, 20]]);
        let recorded = [pressing(3, 3), pressing(20, 20)];
        assert_eq!(best_of_match(&podium, recorded), Some(pressing(3, 3)));
        assert_eq!(best_of_match(&podium, [pressing(20, 20)]), None);
    }

    #[test]
    fn a_challenge_is_one_round_of_its_own_length_against_its_ghost() {
        let Opposition { opponents, settings } = challenge(ghost(3), Colour::from(4));
        assert_eq!(settings.rounds(), 1);
        assert_eq!(settings.round_length().as_secs(), 20);
        let [Opponent::Recorded(same)] = &opponents[..] else { panic!("{opponents:?}") };
        assert_eq!(*same, ghost(3));
    }

    #[test]
    fn a_ghost_leaves_its_colour_to_the_player() {
        let opponents = challenge(ghost(4), Colour::from(4)).opponents;
        let [Opponent::Recorded(other)] = &opponents[..] else { panic!("{opponents:?}") };
        assert_ne!(other.profile().colour, Colour::from(4));
    }
}
