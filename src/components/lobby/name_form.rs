//! The form for a player's name and character.

use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{COLOURS, Colour, Profile};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::components::shared::icon::{AFTER, BEFORE, icon_button};
use crate::components::shared::mark::character;
use crate::components::{use_device, use_words};
use crate::text::Words;
use crate::view_model::{Mood, Pasted, Route, shortened_name};

#[derive(PartialEq, Properties)]
pub(crate) struct NameFormProps {
    /// The profile that the form starts with.
    pub(crate) suggestion: Profile,
    /// The colours that can't be chosen, as bits.
    #[prop_or_default]
    pub(crate) taken: u16,
    /// The label of the button.
    pub(crate) label: &'static str,
    /// Whether the page has another button that most people want.
    #[prop_or_default]
    pub(crate) is_secondary: bool,
    /// Gets each valid choice.
    #[prop_or_default]
    pub(crate) on_change: Callback<Profile>,
    pub(crate) on_submit: Callback<Profile>,
    /// Receives a link that was entered in the name field. If this is `None`, the form rejects such a link.
    #[prop_or_default]
    pub(crate) on_link: Option<Callback<Pasted>>,
}

/// Asks for a name and a character. Only a valid name submits the form, which also closes any enclosing dialog. The
/// input survives a re-render.
#[component]
pub(crate) fn NameForm(props: &NameFormProps) -> Html {
    let words = use_words();
    let field = use_node_ref();
    let chosen = use_state(|| None);
    let profile =
        Profile { colour: chosen.unwrap_or(props.suggestion.colour), ..props.suggestion.clone() };
    let step = |by| {
        let colour = next_free(profile.colour, by, props.taken);
        let field = field.clone();
        let chosen = chosen.clone();
        let on_change = props.on_change.clone();
        let profile = Profile { colour, ..profile.clone() };
        Callback::from(move |_| {
            chosen.set(Some(colour));
            on_change.emit(entered(&field, &profile).unwrap_or_else(|_| profile.clone()));
        })
    };
    let onchange = {
        let field = field.clone();
        let profile = profile.clone();
        let on_change = props.on_change.clone();
        move |_| {
            if let Ok(changed) = entered(&field, &profile) {
                on_change.emit(changed);
            }
        }
    };
    let onsubmit = {
        let field = field.clone();
        let profile = profile.clone();
        let on_submit = props.on_submit.clone();
        let on_link = props.on_link.clone();
        move |event: SubmitEvent| {
            let entry = entered(&field, &profile);
            let form: Element = event.target_unchecked_into();
            let closes_dialog = entry.is_ok() && matches!(form.closest("dialog"), Ok(Some(_)));
            if !closes_dialog {
                event.prevent_default();
            }
            match entry {
                Ok(profile) => on_submit.emit(profile),
                Err(pasted_link) => handle_no_name(words, &field, pasted_link, on_link.as_ref()),
            }
        }
    };
    let symbol = words.symbol_name(profile.colour);
    // `novalidate`, because the form checks the name itself. The browser's stored error would outlast a new name.
    html! {
        <form class="name-form" method="dialog" novalidate=true {onsubmit} {onchange}>
            <div class="who">
                { icon_button(BEFORE, words.previous_character(), step(COLOURS - 1)) }
                <span aria-live="polite" aria-atomic="true"><span class="said">{ symbol }</span>{ character(profile.colour, Mood::Calm) }</span>
                { icon_button(AFTER, words.next_character(), step(1)) }
                <NameField {field} suggestion={props.suggestion.name.clone()} />
            </div>
            <button class={(!props.is_secondary).then_some("primary")}>{ props.label }</button>
        </form>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct NameFieldProps {
    pub(super) field: NodeRef,
    /// The name that the field starts with.
    pub(super) suggestion: Name,
}

/// The field for a name. Its placeholder is the name that the app has suggested.
#[component]
pub(super) fn NameField(NameFieldProps { field, suggestion }: &NameFieldProps) -> Html {
    let words = use_words();
    let placeholder = use_device().suggested_name.map(|name| name.to_string());
    let oninput = |event: InputEvent| {
        // A new value would end the word that an input method is composing. `onchange` cuts such a word later.
        if !event.is_composing() {
            cut_long_name(&event.target_unchecked_into());
        }
        accept_again(event);
    };
    let onchange = |event: Event| cut_long_name(&event.target_unchecked_into());
    html! {
        <label class="named">
            <span>{ words.your_name() }</span>
            <input ref={field} type="text" name="name" ~defaultValue={suggestion.to_string()} {placeholder}
                aria-label={words.your_name()} autocomplete="nickname" spellcheck="false" dir="auto"
                onfocus={select_suggestion} {oninput} {onchange} />
        </label>
    }
}

/// Cuts a text that is too long for a name, and leaves the caret in its place.
fn cut_long_name(field: &HtmlInputElement) {
    let Some(name) = shortened_name(&field.value()) else { return };
    let caret = field.selection_start();
    field.set_value(&name);
    if let Ok(Some(caret)) = caret {
        // This throws only for a field without text, such as a checkbox.
        let _ = field.set_selection_range(caret, caret);
    }
}

/// Handles a name field without a valid name: emits its link if the form accepts links, and otherwise shows an error.
pub(super) fn handle_no_name(
    words: &Words,
    field: &NodeRef,
    link: Option<Pasted>,
    on_link: Option<&Callback<Pasted>>,
) {
    match (link, on_link) {
        (Some(link), Some(on_link)) if link.route != Route::Wrong => on_link.emit(link),
        (Some(_), _) => refuse(field, words.link_is_no_name()),
        (None, _) => refuse(field, words.name_needed()),
    }
}

/// The profile with the name in the field. An empty field gets the suggested name back.
///
/// # Errors
///
/// The field holds a link, or nothing visible.
pub(super) fn entered(field: &NodeRef, profile: &Profile) -> Result<Profile, Option<Pasted>> {
    let field = field.cast::<HtmlInputElement>().ok_or(None)?;
    if field.value().trim().is_empty() {
        field.set_value(&field.placeholder());
    }
    let text = field.value();
    if let Some(link) = Pasted::in_place_of_name(&text) {
        return Err(Some(link));
    }
    Ok(Profile { name: Name::clean(&text).map_err(|_| None)?, ..profile.clone() })
}

fn next_free(from: Colour, by: u8, taken: u16) -> Colour {
    let mut colours = (1..COLOURS).map(|steps| Colour::from(u8::from(from) + by * steps));
    colours.find(|&colour| taken >> u8::from(colour) & 1 == 0).unwrap_or(from)
}

/// Shows `reason` as the browser's validation message beside the field.
pub(super) fn refuse(field: &NodeRef, reason: &str) {
    if let Some(field) = field.cast::<HtmlInputElement>() {
        field.set_custom_validity(reason);
        field.report_validity();
    }
}

/// Clears the validation error when the person types.
#[expect(clippy::needless_pass_by_value, reason = "it is a listener")]
pub(super) fn accept_again(event: InputEvent) {
    event.target_unchecked_into::<HtmlInputElement>().set_custom_validity("");
}

/// Selects the suggested name on focus, so that typing replaces it. A second click places the caret.
#[expect(clippy::needless_pass_by_value, reason = "it is a listener")]
fn select_suggestion(event: FocusEvent) {
    let field: HtmlInputElement = event.target_unchecked_into();
    if field.value() == field.default_value() {
        field.select();
    }
}
