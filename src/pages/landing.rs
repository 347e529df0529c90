//! The landing page, whose seesaw can be played at once.

use seesaw_protocol::profile::Colour;
use yew::prelude::*;

use crate::components::{
    ArrowKeys, Frame, Paddles, PlainSeesaw, Rider, Sheet, keycaps, use_keys, use_words,
};
use crate::text;
use crate::view_model::{
    DUEL_LINK, FirstPresses, LAB_LINK, Lesson, Mood, PRACTICE_LINK, Page, Press,
};

#[derive(PartialEq, Properties)]
pub(crate) struct LandingProps {
    /// The presses so far.
    pub(crate) first_presses: FirstPresses,
    /// The person's character.
    pub(crate) colour: Colour,
    /// The person's best score.
    pub(crate) best: Option<u64>,
    /// The way back into a game that goes on.
    pub(crate) way_back: Html,
    /// The form that starts or joins a game with others.
    pub(crate) form: Html,
    /// The content of the sheet for a TV. `None` on a site without a signalling server, where no player can join a TV.
    pub(crate) tv: Option<Html>,
    pub(crate) on_press: Callback<Press>,
}

/// The page at an address without a game. `index.html` has a copy of it, which is shown until the app has arrived.
#[component]
pub(crate) fn Landing(props: &LandingProps) -> Html {
    let words = use_words();
    let keys = use_keys();
    let &LandingProps { first_presses, colour, best, .. } = props;
    let is_in_form = use_state_eq(|| false);
    let on_focus = |is_in| {
        let is_in_form = is_in_form.setter();
        move |_: FocusEvent| is_in_form.set(is_in)
    };
    let lesson = first_presses.lesson();
    let mood = if matches!(lesson, Lesson::ScoreStaysZero(_)) { Mood::Worried } else { Mood::Glad };
    html! {
        <Frame page={Page::Landing}>
            <div class="hero" data-tried={(lesson != Lesson::Rule).then_some("")}>
                <h1 id="heading">{ words.title() }</h1>
                <PlainSeesaw balance={first_presses.balance()} rider={Rider { colour, mood, presses: first_presses.presses() }} />
                <p class="tagline" aria-live="polite" aria-atomic="true">
                    if *is_in_form {
                        <span class="for-keys">{ keycaps(keys.choose(words.leave_the_form())) }</span>
                    }
                    <span>{ keycaps(&keys.lesson(words, lesson)) }</span>
                </p>
                // The link comes first, where a screen reader stands after reading the line. The Tab key skips it,
                // because nobody could see that it has the focus.
                <p class="said">
                    <a href={PRACTICE_LINK} tabindex="-1">{ words.race_the_bots() }</a>
                    { " " }<span id="heading-note">{ words.sounds_mark_rounds() }</span>
                </p>
                <ArrowKeys />
                <Paddles on_press={&props.on_press} />
            </div>
            <div class="actions" onfocusin={on_focus(true)} onfocusout={on_focus(false)}>
                <div class="corner">
                    { props.way_back.clone() }
                    <p class="best">{ best.map(|best| text::fill_in(words.your_best(), &[], &[best])) }</p>
                </div>
                { props.form.clone() }
                <div class="links">
                    <a href={DUEL_LINK}>{ words.two_players() }</a>
                    if let Some(tv) = &props.tv {
                        <Sheet name={words.tv()} button_class="quiet">{ tv.clone() }</Sheet>
                    }
                    <a href={LAB_LINK}>{ words.how_it_works() }</a>
                </div>
                // `static/counter.js` fills this in where the server has a world counter.
                <seesaw-world text={words.world()} text-of-one={words.world_once()} />
            </div>
        </Frame>
    }
}
