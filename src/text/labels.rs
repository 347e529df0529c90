//! The names of teams, sides and symbols, and the names, rules and fouls of twists.

use game::Direction;
use game::settings::Twist;
use game::team::Team;
use game::twist::Foul;
use seesaw_protocol::profile::Colour;

use super::Words;

impl Words {
    pub(crate) fn team_name(&self, team: Team) -> &'static str {
        match team {
            Team::Left => self.left_team_name(),
            Team::Right => self.right_team_name(),
        }
    }

    /// The name of a twist, or of the choice to play without one.
    pub(crate) fn twist_name(&self, twist: Option<Twist>) -> &'static str {
        match twist {
            None => self.twist_none(),
            Some(Twist::Blind) => self.twist_blind(),
            Some(Twist::Light) => self.twist_light(),
            Some(Twist::Arrow) => self.twist_arrow(),
            Some(Twist::Beat) => self.twist_beat(),
            Some(Twist::Mix) => self.twist_mix(),
        }
    }

    /// The rule of a twist, in about six words.
    pub(crate) fn twist_rule(&self, twist: Twist) -> &'static str {
        match twist {
            Twist::Blind => self.blind_rule(),
            Twist::Light => self.light_rule(),
            Twist::Arrow => self.arrow_rule(),
            Twist::Beat => self.beat_rule(),
            Twist::Mix => self.mix_rule(),
        }
    }

    /// What a player is told about a press that broke the rule.
    pub(crate) fn foul(&self, foul: Foul) -> &'static str {
        match foul {
            Foul::OnRed => self.held_back(),
            Foul::WrongSide => self.wrong_side(),
            Foul::TooFast => self.too_fast(),
            Foul::TooEarly => self.too_early(),
            Foul::TooLate => self.too_late(),
        }
    }

    pub(crate) fn side_name(&self, side: Direction) -> &'static str {
        match side {
            Direction::Left => self.left(),
            Direction::Right => self.right(),
        }
    }

    /// The name of the symbol that belongs to a colour. Colours have only numbers, by which the symbols are listed.
    pub(crate) fn symbol_name(&self, colour: Colour) -> &'static str {
        self.symbols()[usize::from(u8::from(colour))]
    }
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::profile::COLOURS;

    use super::*;

    #[test]
    fn each_team_has_its_name() {
        let words = Words::english();
        assert_eq!(words.team_name(Team::Left), "Team Fox");
        assert_eq!(words.team_name(Team::Right), "Team Owl");
    }

    #[test]
    fn each_twist_has_its_name() {
        let words = Words::english();
        assert_eq!(words.twist_name(None), "None");
        assert_eq!(words.twist_name(Some(Twist::Blind)), "Blind finish");
    }

    #[test]
    fn the_symbols_run_from_the_first_colour_to_the_last() {
        let words = Words::english();
        assert_eq!(words.symbol_name(Colour::from(0)), "Circle");
        assert_eq!(words.symbol_name(Colour::from(COLOURS - 1)), "Pentagon");
    }
}
