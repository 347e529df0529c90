//! The pages of a game as public functions of a snapshot, for programs and tests outside of this crate.

use std::rc::Rc;

use game::{Control, Direction, Snapshot};
use yew::prelude::*;

use crate::components::{Canvas, Invitation, Room, SharedLink};
use crate::pages::{GameMenu, Lobby, Podium, Round, RoundResult};
use crate::view_model::{self, Away, Best, Highlights, Recording};

/// The lobby. `sounds` and `reactions` are the switches for those preferences. `on_press` receives the direction of the
/// touched paddle, and the event's time stamp in milliseconds.
pub fn lobby(
    snapshot: &Snapshot,
    link: &SharedLink,
    sounds: Html,
    reactions: Html,
    on_control: &Callback<Control>,
    on_press: &Callback<(Direction, f64)>,
) -> Html {
    let invitation = html! { <Invitation link={link.clone()} is_closed={snapshot.door_closed} /> };
    // A snapshot does not say who has hosted before. That is usually the player who came first.
    let absent = snapshot.players.iter().filter(|player| !player.connected);
    let host = snapshot.players.first().filter(|first| !first.connected).map(|first| first.id);
    let away = Away { players: absent.map(|player| player.id).collect(), host };
    html! {
        <ContextProvider<Rc<Room>> context={Rc::new(Room { away, ..Room::default() })}>
            <Lobby snapshot={Rc::new(snapshot.clone())} {invitation} sound_offer={Some(sounds)}
                reaction_switch={reactions} {on_control} {on_press} />
        </ContextProvider<Rc<Room>>>
    }
}

/// A round, from the countdown to the tally. `on_press` is the same as in [`lobby`].
pub fn round(
    snapshot: &Snapshot,
    highlights: Highlights,
    on_press: &Callback<(Direction, f64)>,
) -> Html {
    let snapshot = Rc::new(snapshot.clone());
    let canvas = Canvas::still(Rc::clone(&snapshot), highlights);
    html! { <Round {snapshot} {canvas} {on_press} /> }
}

/// The result of a round. `best` is this person's best score, `more` holds further links, and `reactions` is the switch
/// that shows or hides reactions.
pub fn result(
    snapshot: &Snapshot,
    recording: &Recording,
    best: Option<Best>,
    more: Html,
    reactions: Html,
    on_control: &Callback<Control>,
) -> Html {
    html! {
        <RoundResult snapshot={Rc::new(snapshot.clone())} recording={recording.clone()} {best}
            reaction_switch={Some(reactions)} {on_control}>{ more }</RoundResult>
    }
}

/// The podium. `link` is `Some` if the game has players at other devices. `more` holds further links, and `reactions`
/// is the switch that shows or hides reactions.
pub fn podium(
    snapshot: &Snapshot,
    link: Option<&SharedLink>,
    more: Html,
    reactions: Html,
    on_control: &Callback<Control>,
) -> Html {
    html! {
        <Podium snapshot={Rc::new(snapshot.clone())} reaction_switch={link.map(|_| reactions)} challenge={more}
            {on_control} />
    }
}

/// The entries of the menu in a game with people. `reactions` is the switch that shows or hides reactions.
pub fn game_menu(snapshot: &Snapshot, reactions: Html, on_control: &Callback<Control>) -> Html {
    let snapshot = Rc::new(snapshot.clone());
    let on_control = on_control.clone();
    let shown = Rc::clone(&snapshot);
    let on_control = move |control| {
        let follow_up = view_model::follow_up(&control, &shown);
        on_control.emit(control);
        if let Some(follow_up) = follow_up {
            on_control.emit(follow_up);
        }
    };
    html! { <GameMenu {snapshot} reaction_switch={reactions} {on_control} /> }
}
