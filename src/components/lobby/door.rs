//! The host's choice of who may join.

use game::Control;
use yew::prelude::*;

use crate::components::{ControlProps, use_room, use_words};

/// Whom the host lets in.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Admission {
    Everybody,
    AskAboutCode,
    Nobody,
}

/// One choice between an open game, a host who is asked and a closed game, and the button that replaces the link.
#[component]
pub(crate) fn WhoMayJoin(ControlProps { snapshot, on_control }: &ControlProps) -> Html {
    let words = use_words();
    let room = use_room();
    let chosen = match room.reception {
        _ if snapshot.door_closed => Admission::Nobody,
        Some((true, _)) => Admission::Everybody,
        _ => Admission::AskAboutCode,
    };
    let radio = |admission: Admission| {
        let on_control = on_control.clone();
        let reception = room.reception.clone();
        // The browser also fires `click` when an arrow key selects a radio button.
        let onclick = move |_| {
            if admission != Admission::Nobody
                && let Some((_, on_open)) = &reception
            {
                on_open.emit(admission == Admission::Everybody);
            }
            on_control.emit(Control::CloseDoor(admission == Admission::Nobody));
        };
        let label = match admission {
            Admission::Everybody => words.admit_everybody(),
            Admission::AskAboutCode => words.ask_about_code(),
            Admission::Nobody => words.admit_nobody(),
        };
        // Until the host holds the game's code, nobody can join by it.
        let disabled = admission == Admission::Everybody && room.reception.is_none();
        html! {
            <label>
                <input type="radio" name="admission" checked={admission == chosen} {disabled} {onclick} />
                <span>{ label }</span>
            </label>
        }
    };
    html! {
        <fieldset class="group door">
            <legend>{ words.who_may_join() }</legend>
            { for [Admission::Everybody, Admission::AskAboutCode, Admission::Nobody].map(radio) }
            <button onclick={on_control.reform(|_| Control::ReplaceInvitation)}>{ words.replace_link() }</button>
        </fieldset>
    }
}
