//! What a big screen needs because nobody touches it: it stays on, it retries after a failure, and it asks for the
//! press without which a browser allows no sound.

use gloo::timers::callback::Interval;
use yew::prelude::*;

use crate::browser::{address, sound};
use crate::components::{Preference, sound_switch, use_wake_lock, use_words};
use crate::storage::preferences;

/// The interval for polling whether sound is allowed, in milliseconds. The browser's own event would fire in the middle
/// of the click that allows sound. The sound switch would then replace the button under the pointer, and the same click
/// would turn the sound off again.
const POLL_MS: u32 = 1_000;

/// The interval at which a display that has failed tries again, in milliseconds. Somebody may start the game,
/// or the server, in the meantime.
const RETRY_MS: u32 = 10_000;

#[derive(PartialEq, Properties)]
pub(super) struct UnattendedProps {
    pub(super) has_failed: bool,
    pub(super) wants_sounds: bool,
    pub(super) on_choice: Callback<Preference>,
}

/// The one control of a display. It asks for a press until the browser allows sound, and is then the sound switch.
#[component]
pub(super) fn Unattended(props: &UnattendedProps) -> Html {
    let words = use_words();
    use_wake_lock(true);
    let &UnattendedProps { has_failed, wants_sounds, ref on_choice } = props;

    // The memo owns the interval, so the retries stop when the failure ends.
    use_memo(has_failed, |&has_failed| {
        if has_failed {
            Some(Interval::new(RETRY_MS, address::reload_if_server_responds))
        } else {
            None
        }
    });

    // As the initialiser of a state, this runs only in the first render.
    use_state(preferences::unlock_sounds);
    let is_sound_allowed = use_state_eq(sound::is_allowed);
    let setter = is_sound_allowed.setter();
    use_effect_with((), move |()| {
        let poll = Interval::new(POLL_MS, move || setter.set(sound::is_allowed()));
        || drop(poll)
    });

    html! {
        <nav class="menu on-tv">
            if wants_sounds && !*is_sound_allowed {
                <button key="request" type="button" class="request"
                    onclick={on_choice.reform(|_| Preference::Sounds(true))}>{ words.press_for_sound() }</button>
            } else {
                { sound_switch(words, wants_sounds, on_choice) }
            }
        </nav>
    }
}
