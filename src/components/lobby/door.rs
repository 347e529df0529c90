//! The host's choice of who may join.

use game::{Admission, Control};
use yew::prelude::*;

use crate::components::{ControlProps, use_room, use_words};

/// One choice between an open game, a host who is asked and a closed game, and the button that replaces the link.
#[component]
pub(crate) fn WhoMayJoin(ControlProps { snapshot, on_control }: &ControlProps) -> Html {
    let words = use_words();
    let room = use_room();
    let chosen = snapshot.admission.unwrap_or(Admission::usual(room.has_display));
    let radio = |admission: Admission| {
        // The browser also fires `click` when an arrow key selects a radio button.
        let onclick = on_control.reform(move |_| Control::Admit(admission));
        let label = match admission {
            Admission::Open => words.admit_everybody(),
            Admission::Ask => words.ask_about_code(),
            Admission::Closed => words.admit_nobody(),
        };
        html! {
            <label>
                <input type="radio" name="admission" checked={admission == chosen} {onclick} />
                <span>{ label }</span>
            </label>
        }
    };
    html! {
        <fieldset class="group door">
            <legend>{ words.who_may_join() }</legend>
            { for [Admission::Open, Admission::Ask, Admission::Closed].map(radio) }
            <button onclick={on_control.reform(|_| Control::ReplaceInvitation)}>{ words.replace_link() }</button>
        </fieldset>
    }
}
