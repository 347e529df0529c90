//! The field for a code or a link, and keys on the screen for a remote control.

use protocol::join_code::ALPHABET;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::button::button;
use super::icon::{LEFT, icon_button};
use super::name_form::{accept_again, refuse};
use crate::text::words;
use crate::view_model::{Pasted, Route};

/// A form that leads into a game as a player.
pub(crate) fn code_form(on_link: Callback<Pasted>) -> Html {
    form(NodeRef::default(), words().join(), on_link)
}

/// A form that shows a game on this screen, with a key for each character of a code.
pub(crate) fn display_form(on_link: &Callback<Pasted>) -> Html {
    let field = NodeRef::default();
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
    let key = |(at, letter)| button("", &ALPHABET[at..=at], edit(Some(letter)));
    let on_link = on_link.reform(|link: Pasted| Pasted { route: link.route.on_display(), ..link });
    html! {
        <>
            { form(field.clone(), words().show_the_game(), on_link) }
            <div class="keypad">
                { for ALPHABET.char_indices().map(key) }
                { icon_button(LEFT, words().delete(), edit(None)) }
            </div>
        </>
    }
}

fn form(field: NodeRef, label: &'static str, on_link: Callback<Pasted>) -> Html {
    let onsubmit = {
        let field = field.clone();
        move |event: SubmitEvent| {
            event.prevent_default();
            let text = field.cast::<HtmlInputElement>().map(|field| field.value());
            match Pasted::read(&text.unwrap_or_default()) {
                Pasted { route: Route::Wrong, .. } => refuse(&field, words().no_code()),
                link => on_link.emit(link),
            }
        }
    };
    html! {
        <form class="code-form" novalidate=true {onsubmit}>
            <input ref={field} type="text" name="code" aria-label={words().code_or_link()}
                placeholder={words().code_or_link()} autocomplete="off" autocapitalize="characters"
                spellcheck="false" enterkeyhint="go" oninput={accept_again} />
            { button("", label, Callback::noop()) }
        </form>
    }
}
