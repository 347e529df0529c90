//! The pages for a person who is not in a game yet.

use protocol::delta::{Colour, Profile};
use yew::prelude::*;

use crate::components::{
    NameForm, Opener, Rider, button, code_form, display_form, frame, heading, keycaps, seesaw,
    sheet, status, world,
};
use crate::text::words;
use crate::view_model::{Balance, LAB_LINK, Mood, PRACTICE_LINK, Page, Pasted};

/// The form for a name, and what it leads to.
pub(crate) struct Entrance {
    pub(crate) suggestion: Profile,
    /// Gets each profile that the person chooses, which also holds for a practice and for a code.
    pub(crate) on_choice: Callback<Profile>,
    pub(crate) on_enter: Callback<Profile>,
    /// Gets a link or a code that was entered in place of a name.
    pub(crate) on_link: Option<Callback<Pasted>>,
}

impl Entrance {
    fn form(self, class: &'static str, label: &'static str) -> Html {
        let Self { suggestion, on_choice, on_enter, on_link } = self;
        html! { <NameForm {suggestion} button={(class, label)} on_change={on_choice} on_submit={on_enter} {on_link} /> }
    }
}

/// The page at an address without a game: starts one, or joins one by `on_code`. `on_screen` starts a game that this
/// screen only shows.
pub(crate) fn landing(
    entrance: Entrance,
    on_code: &Callback<Pasted>,
    on_screen: Callback<MouseEvent>,
) -> Html {
    let screen = html! {
        <>
            <p class="hint">{ words().tv_sentence() }</p>
            { button("primary", words().start_on_tv(), on_screen) }
            <h3>{ words().tv_has_game() }</h3>
            { display_form(on_code) }
        </>
    };
    let content = html! {
        <>
            { hero(words().title().into(), entrance.suggestion.colour, keycaps(words().tagline()), world()) }
            <div class="actions">
                { entrance.form("primary", words().start_a_game()) }
                { code_form(on_code.clone()) }
                <div class="links">
                    <a href={PRACTICE_LINK}>{ words().practise() }</a>
                    { sheet("", Opener::Text("quiet"), words().tv(), screen) }
                    <a href={LAB_LINK}>{ words().how_it_works() }</a>
                </div>
            </div>
        </>
    };
    frame(Page::Landing, content)
}

/// The page at the address of a game that this tab is not in: joins it. `hint` says what is known of
/// another tab of the browser that is in the game, or was. `on_continue` goes on as its player.
pub(crate) fn join(
    entrance: Entrance,
    hint: &'static str,
    on_continue: Option<Callback<MouseEvent>>,
) -> Html {
    // A player who opens the link a second time mostly wants to go on.
    let class = if on_continue.is_some() { "" } else { "primary" };
    let content = html! {
        <>
            { hero(words().join_the_game().into(), entrance.suggestion.colour, keycaps(words().tagline()), Html::default()) }
            <div class="actions">
                { status("hint", hint) }
                { on_continue.map(|on_click| button("primary", words().continue_here(), on_click)) }
                { entrance.form(class, words().join()) }
            </div>
        </>
    };
    frame(Page::Join, content)
}

/// The page of a challenge before its round: who challenges, with which score, and how to play.
pub(crate) fn challenge(entrance: Entrance, title: String, rival: Colour, dare: String) -> Html {
    let how = html! { <p class="hint">{ keycaps(words().tagline()) }{ " " }{ words().smaller_counts() }</p> };
    let content = html! {
        <>
            { hero(title, rival, dare.into(), how) }
            <div class="actions">{ entrance.form("primary", words().start_challenge()) }</div>
        </>
    };
    frame(Page::Join, content)
}

fn hero(title: String, colour: Colour, tagline: Html, more: Html) -> Html {
    html! {
        <div class="hero">
            { heading(title) }
            { seesaw(&Balance::default(), Some(Rider::at_rest(colour, Mood::Glad))) }
            <p class="tagline">{ tagline }</p>
            { more }
        </div>
    }
}
