//! The places on the canvas. The page has an element for each part, and the style sheet lays these out.

use core::fmt;

use game::Direction;
use game::team::Team;
use seesaw_protocol::id::PlayerId;

/// Something that the canvas draws. Its text form is the value of its element's attribute `data-draws`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Drawable {
    /// A player's racer, with its trail.
    Lane(PlayerId),
    /// The score of a racer, where it has a place of its own and does not run along.
    LaneScore(PlayerId),
    /// The racers without a lane of their own.
    Field(Option<Team>),
    /// The large seesaw: this player's, or everybody's for a spectator.
    Seesaw,
    /// The seesaw of a player in a duel.
    Duellist(PlayerId),
    Score(PlayerId),
    /// The average score of a team.
    TeamScore(Team),
    /// The sentence with this player's place, or with the scores of both teams.
    Place,
    Pot,
    /// The presses of all players on each side.
    Sums,
    /// The bar of the time that is left.
    Sand,
    /// The ball of the beat, and how this player's last press has met it.
    Metronome,
    /// This player's count of one side, on its paddle. If the page has both, the ball lands on the paddles.
    Paddle(Direction),
}

impl Drawable {
    /// Reads the text form.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (kind, number) = text.split_once(' ').unwrap_or((text, ""));
        let player = number.parse().ok().map(PlayerId::from_random);
        let team = number.parse().ok().and_then(|at: usize| Team::ALL.get(at).copied());
        match kind {
            "lane" => player.map(Self::Lane),
            "lane-score" => player.map(Self::LaneScore),
            "field" => Some(Self::Field(team)),
            "seesaw" => Some(player.map_or(Self::Seesaw, Self::Duellist)),
            "score" => player.map(Self::Score),
            "team-score" => team.map(Self::TeamScore),
            "place" => Some(Self::Place),
            "pot" => Some(Self::Pot),
            "sums" => Some(Self::Sums),
            "sand" => Some(Self::Sand),
            "metronome" => Some(Self::Metronome),
            "left-paddle" => Some(Self::Paddle(Direction::Left)),
            "right-paddle" => Some(Self::Paddle(Direction::Right)),
            _ => None,
        }
    }
}

impl fmt::Display for Drawable {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Lane(player) => write!(out, "lane {}", player.to_bits()),
            Self::LaneScore(player) => write!(out, "lane-score {}", player.to_bits()),
            Self::Field(None) => out.write_str("field"),
            Self::Field(Some(team)) => write!(out, "field {}", team as usize),
            Self::Seesaw => out.write_str("seesaw"),
            Self::Duellist(player) => write!(out, "seesaw {}", player.to_bits()),
            Self::Score(player) => write!(out, "score {}", player.to_bits()),
            Self::TeamScore(team) => write!(out, "team-score {}", team as usize),
            Self::Place => out.write_str("place"),
            Self::Pot => out.write_str("pot"),
            Self::Sums => out.write_str("sums"),
            Self::Sand => out.write_str("sand"),
            Self::Metronome => out.write_str("metronome"),
            Self::Paddle(Direction::Left) => out.write_str("left-paddle"),
            Self::Paddle(Direction::Right) => out.write_str("right-paddle"),
        }
    }
}

/// How the style sheet wants a part to be drawn, by the property `--drawn`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Manner {
    Usual,
    /// A racer on a phone is only its character.
    Compact,
    /// One of a few racers in a laptop's window is large, and its score has a place of its own.
    Large,
    /// For the player at the far side of a tablet.
    UpsideDown,
}

/// A rectangle, in pixels of the screen.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Area {
    pub(crate) left: f64,
    pub(crate) top: f64,
    pub(crate) right: f64,
    pub(crate) bottom: f64,
}

impl Area {
    pub(crate) fn width(self) -> f64 {
        self.right - self.left
    }

    pub(crate) fn height(self) -> f64 {
        self.bottom - self.top
    }
}

/// A part and its place. The size of the place sets the scale of the part.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Slot {
    pub(crate) part: Drawable,
    pub(crate) area: Area,
    /// The pixels of the screen in a CSS pixel.
    pub(crate) pixel_ratio: f64,
    pub(crate) manner: Manner,
    /// The words beside a racer, such as "takes the lead". Mostly empty.
    pub(crate) call: String,
}

impl Slot {
    /// The area that a canvas needs for these slots: whole pixels, and no more than the `page`.
    pub(crate) fn cover(slots: &[Self], page: Area) -> Area {
        let all = slots.iter().map(Self::reach).reduce(|one, other| Area {
            left: one.left.min(other.left),
            top: one.top.min(other.top),
            right: one.right.max(other.right),
            bottom: one.bottom.max(other.bottom),
        });
        all.map_or_else(Area::default, |all| Area {
            left: all.left.max(page.left).floor(),
            top: all.top.max(page.top).floor(),
            right: all.right.ceil().min(page.right.floor()),
            bottom: all.bottom.ceil().min(page.bottom.floor()),
        })
    }

    /// The area with the space for hops, glows, and the score ahead of a racer.
    fn reach(&self) -> Area {
        let Area { left, top, right, bottom } = self.area;
        let [wider, higher] = match self.part {
            Drawable::Lane(_) | Drawable::Field(_) => [2.4, 0.3],
            Drawable::Seesaw
            | Drawable::Duellist(_)
            | Drawable::Pot
            | Drawable::LaneScore(_)
            | Drawable::Metronome => [0.1, 0.1],
            Drawable::Score(_) => [0.7, 0.7],
            Drawable::Sand
            | Drawable::Sums
            | Drawable::Place
            | Drawable::TeamScore(_)
            | Drawable::Paddle(_) => [0.0, 0.0],
        }
        .map(|heights| heights * self.area.height());
        Area {
            left: left - wider,
            top: top - higher,
            right: right + wider,
            bottom: bottom + higher,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_part_is_read_as_it_is_written() {
        let player = PlayerId::from_random(u64::MAX);
        let of_player = [Drawable::Lane, Drawable::LaneScore, Drawable::Duellist, Drawable::Score]
            .map(|it| it(player));
        let fields = [None, Some(Team::Left), Some(Team::Right)].map(Drawable::Field);
        let single = [
            Drawable::Seesaw,
            Drawable::Place,
            Drawable::Pot,
            Drawable::Sums,
            Drawable::Sand,
            Drawable::Metronome,
            Drawable::Paddle(Direction::Left),
            Drawable::Paddle(Direction::Right),
        ];
        for part in [&of_player[..], &fields, &Team::ALL.map(Drawable::TeamScore), &single].concat()
        {
            assert_eq!(Drawable::parse(&part.to_string()), Some(part));
        }
    }

    #[test]
    fn a_canvas_lies_on_whole_pixels_and_never_widens_the_page() {
        let area = Area { left: 5.0, top: 50.5, right: 355.0, bottom: 150.5 };
        let slot = Slot {
            part: Drawable::Seesaw,
            area,
            pixel_ratio: 1.0,
            manner: Manner::Usual,
            call: String::new(),
        };
        let page = Area { right: 360.5, bottom: 640.0, ..Area::default() };
        let expected = Area { left: 0.0, top: 40.0, right: 360.0, bottom: 161.0 };
        assert_eq!(Slot::cover(&[slot], page), expected);
    }
}
