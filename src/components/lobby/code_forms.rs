//! The forms that accept a code or a link: the player's form on the landing page, and the form for a big screen.

use seesaw_protocol::join_code::{ALPHABET, JoinCode};
use seesaw_protocol::profile::Profile;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::name_form::{NameField, accept_again, entered, handle_no_name, refuse};
use crate::components::shared::icon::{LEFT, icon_button};
use crate::components::shared::sheet::show_sheet_around;
use crate::components::use_words;
use crate::text::Words;
use crate::view_model::{Pasted, Route};

#[derive(PartialEq, Properties)]
pub(crate) struct StartFormProps {
    /// The profile that the form starts with.
    pub(crate) suggestion: Profile,
    /// The code that the form starts with.
    pub(crate) code: Option<JoinCode>,
    /// Receives the profile whenever the name changes, and before the form joins a game.
    pub(crate) on_change: Callback<Profile>,
    /// The person starts a game.
    pub(crate) on_start: Callback<Profile>,
    /// The person joins a game under the entered name.
    pub(crate) on_join: Callback<Pasted>,
    /// The person has entered a link in the name field.
    pub(crate) on_link: Callback<Pasted>,
}

/// A name field, a code field and one button. Submitting from either field joins a game if a code is entered, and
/// otherwise starts a game. The button's label says which.
#[component]
pub(crate) fn StartForm(props: &StartFormProps) -> Html {
    let words = use_words();
    let name = use_node_ref();
    let code = use_node_ref();
    let has_code = use_state_eq(|| props.code.is_some());
    let onchange = {
        let name = name.clone();
        let profile = props.suggestion.clone();
        let on_change = props.on_change.clone();
        move |_| {
            if let Ok(changed) = entered(&name, &profile) {
                on_change.emit(changed);
            }
        }
    };
    let oninput = {
        let code = code.clone();
        let has_code = has_code.clone();
        move |_| has_code.set(!text_of(&code).trim().is_empty())
    };
    let onsubmit = {
        let name = name.clone();
        let code = code.clone();
        let profile = props.suggestion.clone();
        let on_change = props.on_change.clone();
        let on_start = props.on_start.clone();
        let on_join = props.on_join.clone();
        let on_link = props.on_link.clone();
        move |event: SubmitEvent| {
            event.prevent_default();
            match entered(&name, &profile) {
                Err(link) => handle_no_name(words, &name, link, Some(&on_link)),
                Ok(profile) if text_of(&code).trim().is_empty() => on_start.emit(profile),
                Ok(profile) => {
                    on_change.emit(profile);
                    follow(words, &code, &on_join);
                }
            }
        }
    };
    html! {
        <form class="name-form" novalidate=true {onsubmit} {onchange} {oninput}>
            <NameField field={name} suggestion={props.suggestion.name.clone()} />
            <CodeField field={code} code={props.code} placeholder={words.code_to_join()} />
            <button class="primary">{ if *has_code { words.join() } else { words.start_a_game() } }</button>
        </form>
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct TvChoiceProps {
    /// The code that the form starts with.
    pub(crate) code: Option<JoinCode>,
    /// The person starts a game that this screen only shows.
    pub(crate) on_screen: Callback<MouseEvent>,
    /// Gets the route to the display of the game that was entered.
    pub(crate) on_link: Callback<Pasted>,
}

/// Offers to start a game on this screen, or to show an existing game by its code. An on-screen keypad lets a remote
/// control enter the code.
#[component]
pub(crate) fn TvChoice(TvChoiceProps { code, on_screen, on_link }: &TvChoiceProps) -> Html {
    let words = use_words();
    let field = use_node_ref();
    use_effect_with((*code, field.clone()), |(code, field)| {
        if code.is_some() {
            // Otherwise the person would type the corrected code into the players' form.
            show_sheet_around(field);
        }
    });
    let edit = |letter: Option<char>| {
        let field = field.clone();
        Callback::from(move |_| {
            let Some(field) = field.cast::<HtmlInputElement>() else { return };
            let mut text = field.value();
            match letter {
                Some(letter) => text.push(letter),
                None => drop(text.pop()),
            }
            field.set_value(&text);
            field.set_custom_validity("");
        })
    };
    let key = |letter| html! { <button onclick={edit(Some(letter))}>{ letter }</button> };
    let on_link = on_link.reform(|link: Pasted| Pasted { route: link.route.on_display(), ..link });
    let onsubmit = {
        let field = field.clone();
        move |event: SubmitEvent| {
            event.prevent_default();
            follow(words, &field, &on_link);
        }
    };
    html! {
        <>
            <p class="hint">{ words.tv_sentence() }</p>
            <button class="primary" onclick={on_screen}>{ words.start_on_tv() }</button>
            <h3>{ words.tv_has_game() }</h3>
            <form class="code-form" novalidate=true {onsubmit}>
                <CodeField field={field.clone()} code={*code} placeholder={words.code_or_link()} />
                <button>{ words.show_the_game() }</button>
            </form>
            <div class="keypad">
                { for ALPHABET.chars().map(key) }
                { icon_button(LEFT, words.delete(), edit(None)) }
            </div>
        </>
    }
}

#[derive(PartialEq, Properties)]
struct CodeFieldProps {
    field: NodeRef,
    code: Option<JoinCode>,
    placeholder: &'static str,
}

#[component]
fn CodeField(CodeFieldProps { field, code, placeholder }: &CodeFieldProps) -> Html {
    let words = use_words();
    html! {
        <input ref={field} type="text" name="code" aria-label={words.code_or_link()} placeholder={*placeholder}
            autocomplete="off" autocapitalize="characters" spellcheck="false" enterkeyhint="go"
            ~defaultValue={code.map(|code| code.to_string()).unwrap_or_default()} oninput={accept_again} />
    }
}

fn text_of(field: &NodeRef) -> String {
    field.cast::<HtmlInputElement>().map(|field| field.value()).unwrap_or_default()
}

/// Emits the code or link in `field`, or shows a validation error if the field holds neither.
fn follow(words: &Words, field: &NodeRef, on_link: &Callback<Pasted>) {
    match Pasted::read(&text_of(field)) {
        Pasted { route: Route::Wrong, .. } => refuse(field, words.no_code()),
        link => on_link.emit(link),
    }
}
