//! One item with its buttons, or the gap that the item has left.

use gloo::timers::callback::Timeout;
use seesaw_yew::crdt::RowId;
use seesaw_yew::{use_room, use_selector};
use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

use crate::Shopping;
use crate::typing::{Typing, use_typing};

/// How long a person needs to notice that another row has come under the finger. That is also
/// longer than a double tap.
const REACTION_MS: u32 = 600;

#[derive(PartialEq, Properties)]
pub(crate) struct RowProps {
    pub(crate) id: RowId,
    /// The number of rows and gaps above this row.
    pub(crate) place: usize,
}

#[component]
pub(crate) fn Row(&RowProps { id, place }: &RowProps) -> Html {
    let room = use_room::<Shopping>();
    let is_correcting = use_state_eq(|| false);
    let pencil = use_node_ref();
    let noticed_place = use_noticed_place(place);
    let last_text = use_mut_ref(String::new);
    let item = use_selector(move |list: &Shopping| {
        list.items.get(id).map(|item| (item.text.get().clone(), *item.is_done.get()))
    });
    let Some((text, is_done)) = item else {
        is_correcting.set(false);
        // With the same text in the same width, the gap is as high as the row was.
        let text = last_text.borrow().clone();
        return html! {
            <li class="gap" tabindex="-1"><s>{ text }</s><small>{ "Removed" }</small></li>
        };
    };
    last_text.replace(text.clone());

    // A tap on a row that has only just come to its place was meant for another row. The second
    // tap of a double tap on ↑, for example, hits the row that has moved down.
    let is_arriving = noticed_place != Some(place);
    let has_moved_down = noticed_place.is_some_and(|noticed| noticed < place);
    let up = room.edit_callback(move |list, event: MouseEvent| {
        let is_double_click = event.detail() > 1;
        if is_double_click || (has_moved_down && is_pointer(&event)) {
            return;
        }
        if let Some(index @ 1..) = list.items.index_of(id) {
            list.items.move_to(id, index - 1);
        }
    });
    let remove = room.edit_callback(move |list, event: MouseEvent| {
        if !(is_arriving && is_pointer(&event)) {
            list.items.remove(id);
        }
    });
    let tick = Callback::from(move |event: Event| {
        let checkbox = event.target_unchecked_into::<HtmlInputElement>();
        if let Err(error) = room.edit(|list| list.items[id].is_done.set(checkbox.checked())) {
            // The state has not changed, so no rendering would take the tick back.
            checkbox.set_checked(is_done);
            room.report(error);
        }
    });
    let set_correcting = is_correcting.setter();
    let set_correcting = Callback::from(move |is_correcting| set_correcting.set(is_correcting));
    let correct = set_correcting.reform(|_| true);
    let on_end = set_correcting.reform(|()| false);
    html! {
        <li class={classes!(is_arriving.then_some("arriving"))}>
            <label><input type="checkbox" checked={is_done} onchange={tick} /><span>{ &text }</span></label>
            <button ref={&pencil} aria-label={format!("Correct {text}")} onclick={correct}>{ "✎" }</button>
            if *is_correcting { <Correction {id} text={text.clone()} {pencil} {on_end} /> }
            <button class="up" aria-label={format!("Move {text} up")} onclick={up}>{ "↑" }</button>
            <button class="remove" aria-label={format!("Remove {text}")} onclick={remove}>{ "×" }</button>
        </li>
    }
}

/// Whether a click has come from a finger or a mouse. The keyboard's focus follows its row.
fn is_pointer(click: &MouseEvent) -> bool {
    click.detail() > 0
}

/// The last place that a row has kept for long enough to be noticed there.
#[hook]
fn use_noticed_place(place: usize) -> Option<usize> {
    let noticed = use_state_eq(|| None);
    let setter = noticed.setter();
    use_effect_with(place, move |&place| {
        let timer = Timeout::new(REACTION_MS, move || setter.set(Some(place)));
        || drop(timer)
    });
    *noticed
}

#[derive(PartialEq, Properties)]
struct CorrectionProps {
    id: RowId,
    text: AttrValue,
    /// The button that gets the focus back.
    pencil: NodeRef,
    on_end: Callback<()>,
}

/// A field that covers an item's text until it loses the focus. If the field is empty then, the
/// item is removed. Escape cancels the correction.
#[component]
fn Correction(props: &CorrectionProps) -> Html {
    let id = props.id;
    let room = use_room::<Shopping>();
    let original = use_state(|| props.text.to_string());
    let fallback = original.clone();
    let Typing { draft, onfocus, oninput, .. } = use_typing(move |list, text| {
        // The page may close while the field is empty, which must not leave a row without a text.
        let text = if text.trim().is_empty() { fallback.to_string() } else { text };
        list.items[id].text.set(text);
    });
    let field = use_node_ref();
    use_effect_with(field.clone(), focus);

    // A text that a friend has written since the user's last key stays.
    let has_own_text = draft.as_deref() == Some(props.text.as_str());
    let cancelling_room = room.clone();
    let cancel = move |field: HtmlInputElement| {
        field.set_value(&original);
        let restore = |list: &mut Shopping| list.items[id].text.set(original.to_string());
        if has_own_text && let Err(error) = cancelling_room.amend(restore) {
            cancelling_room.report(error);
        }
    };
    let pencil = props.pencil.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if event.is_composing() {
            return;
        }
        match event.key().as_str() {
            // Otherwise the same Enter would press the button.
            "Enter" => event.prevent_default(),
            "Escape" => cancel(event.target_unchecked_into()),
            _ => return,
        }
        focus(&pencil);
    };
    let onblur = props.on_end.reform(move |event: FocusEvent| {
        let text = event.target_unchecked_into::<HtmlInputElement>().value();
        let is_blank = text.trim().is_empty();
        if is_blank && let Err(error) = room.amend(|list| list.items.remove(id)) {
            room.report(error);
        }
    });
    let value = draft.unwrap_or_else(|| props.text.to_string());
    html! {
        <input
            ref={field} class="correction" aria-label="Text of the item" {value}
            autocomplete="off" enterkeyhint="done" {onfocus} {oninput} {onkeydown} {onblur}
        />
    }
}

fn focus(element: &NodeRef) {
    if let Some(element) = element.cast::<HtmlElement>() {
        _ = element.focus();
    }
}
