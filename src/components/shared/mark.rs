//! A player's [`Character`] in the document.

use game::Snapshot;
use game::team::Team;
use seesaw_protocol::profile::Colour;
use yew::prelude::*;

use crate::view_model::{Character, Mood, Stroke};

/// The maximum number of characters that stand for a team.
const FACES: usize = 4;

/// The character of a colour. It is hidden from screen readers: the name is beside it.
pub(crate) fn character(colour: Colour, mood: Mood) -> Html {
    let character = Character { colour, mood };
    let [x, y, size] = character.place_of_face();
    let transform = format!("translate({x} {y})scale({size})");
    mark(character, html! { <g {transform}>{ for character.face().map(path) }</g> })
}

/// The characters of a team's best players.
pub(crate) fn characters_of_team(snapshot: &Snapshot, team: Team, are_glad: bool) -> Html {
    let mood = if are_glad { Mood::Glad } else { Mood::Calm };
    let members = snapshot.players.iter().filter(|it| it.team == Some(team) && it.rank > 0);
    members.take(FACES).map(|it| character(it.colour, mood)).collect()
}

/// The shape without a face, for the labels of a chart.
pub(crate) fn shape(colour: Colour) -> Html {
    mark(Character { colour, mood: Mood::Calm }, Html::default())
}

fn mark(character: Character, face: Html) -> Html {
    let colour = u8::from(character.colour);
    let square = format!("0 0 {0} {0}", Character::SIZE);
    html! {
        <svg class="mark" data-colour={colour.to_string()} viewBox={square}
            preserveAspectRatio="xMidYMax" aria-hidden="true">
            { path(character.body()) }{ face }
        </svg>
    }
}

fn path(Stroke { path, width, is_filled }: Stroke) -> Html {
    html! { <path d={path} stroke-width={width.to_string()} fill={(!is_filled).then_some("none")} /> }
}
