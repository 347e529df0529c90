//! The one control of a big screen. A browser allows sound only after a press, and nobody may ever touch a TV, so the
//! control asks for that press. It is the switch of the sounds only when they can be heard, or are turned off.

use gloo::timers::callback::Interval;
use yew::prelude::*;

use crate::browser::sound;
use crate::components::{Preference, sound_switch};
use crate::text::words;

/// How often the page looks whether sound is allowed, in milliseconds. The browser's own event would come between the
/// two halves of a click, which would then turn off the sound that it has just allowed.
const POLL_MS: u32 = 1_000;

/// The properties of [`DisplaySound`].
#[derive(PartialEq, Properties)]
pub(super) struct DisplaySoundProps {
    pub(super) is_wanted: bool,
    pub(super) on_preference: Callback<Preference>,
}

/// The request for a press, or the switch.
#[component]
pub(super) fn DisplaySound(
    DisplaySoundProps { is_wanted, on_preference }: &DisplaySoundProps,
) -> Html {
    let is_allowed = use_state_eq(sound::is_allowed);
    let setter = is_allowed.setter();
    use_effect_with((), move |()| {
        let poll = Interval::new(POLL_MS, move || setter.set(sound::is_allowed()));
        || drop(poll)
    });
    html! {
        <nav class="menu on-tv">
            if *is_wanted && !*is_allowed {
                <button key="request" type="button" class="request"
                    onclick={on_preference.reform(|_| Preference::Sounds(true))}>{ words().press_for_sound() }</button>
            } else {
                { sound_switch(*is_wanted, on_preference) }
            }
        </nav>
    }
}
