//! The controller of the landing page: counts the visitor's first presses, and starts a round once it has scored.

use std::rc::Rc;

use seesaw_protocol::profile::Colour;
use yew::prelude::*;

use crate::browser::focus;
use crate::input::key_sets;
use crate::input::one_key::OneKey;
use crate::pages::Landing;
use crate::storage::preferences;
use crate::view_model::{FirstPresses, Lesson, Press};

/// The properties of [`Home`]. Those passed on to [`Landing`] are described there.
#[derive(PartialEq, Properties)]
pub(super) struct HomeProps {
    pub(super) colour: Colour,
    pub(super) best: Option<u64>,
    pub(super) way_back: Html,
    pub(super) form: Html,
    pub(super) tv: Option<Html>,
    /// The visitor has pressed both sides.
    pub(super) on_play: Callback<()>,
}

/// The landing page with its keys and its counts.
#[component]
pub(super) fn Home(props: &HomeProps) -> Html {
    let first_presses = use_mut_ref(FirstPresses::default);
    let redraw = use_force_update();
    let on_press = use_callback((), {
        let first_presses = first_presses.clone();
        let on_play = props.on_play.clone();
        move |(direction, _): Press, ()| {
            let before = first_presses.replace_with(|first_presses| first_presses.after(direction));
            if before.after(direction).lesson() != Lesson::Learned {
                redraw.force_update();
            } else if before.lesson() != Lesson::Learned {
                // A paddle takes no focus, and a name is stored only when its field loses it.
                focus::focus_page();
                on_play.emit(());
            }
        }
    });
    use_effect_with(on_press.clone(), |on_press| {
        let on_press = on_press.clone();
        let press = move |press| on_press.emit(press);
        let keys = key_sets::listen_on_landing(preferences::wants_extra_keys, press.clone());
        let one_key = OneKey::listen(Rc::default(), preferences::wants_one_key, |_| None, press);
        move || drop((keys, one_key))
    });
    let first_presses = *first_presses.borrow();
    html! {
        <Landing {first_presses} colour={props.colour} best={props.best} way_back={props.way_back.clone()}
            form={props.form.clone()} tv={props.tv.clone()} {on_press} />
    }
}
