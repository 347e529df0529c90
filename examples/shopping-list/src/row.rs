//! One item with its buttons.

use seesaw_yew::crdt::RowId;
use seesaw_yew::use_room;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::correction::{Correction, focus, other_text};
use crate::{Item, Shopping};

#[derive(PartialEq, Properties)]
pub(crate) struct RowProps {
    pub(crate) id: RowId,
    pub(crate) item: Item,
    /// The row may be about to change its height, although its item has not changed.
    pub(crate) on_resize: Callback<()>,
}

#[component]
pub(crate) fn Row(&RowProps { id, ref item, ref on_resize }: &RowProps) -> Html {
    let room = use_room::<Shopping>();
    let text = item.text.get();
    let is_done = *item.is_done.get();
    let pencil = use_node_ref();
    let is_correcting = use_state_eq(|| false);
    let correct = use_callback(is_correcting.setter(), |_, is_correcting| is_correcting.set(true));
    let set_correcting = is_correcting.setter();
    let close = on_resize.reform(move |()| set_correcting.set(false));

    // Any write ends a conflict, even a write of the text that shows.
    let write = room.edit_callback(move |list, text| list.items[id].text.set(text));
    let choose = |text: &String| {
        let text = text.clone();
        let pencil = pencil.clone();
        write.reform(move |_| {
            focus(&pencil);
            text.clone()
        })
    };
    let up = room.edit_callback(move |list, _| {
        if let Some(index @ 1..) = list.items.index_of(id) {
            list.items.move_to(id, index - 1);
        }
    });
    let remove = room.edit_callback(move |list, _| list.items.remove(id));
    let tick = Callback::from(move |event: Event| {
        let checkbox = event.target_unchecked_into::<HtmlInputElement>();
        if let Err(error) = room.edit(|list| list.items[id].is_done.set(checkbox.checked())) {
            // The state has not changed, so no rendering would take the tick back.
            checkbox.set_checked(is_done);
            room.report(error);
        }
    });
    html! {
        <li id={id.to_string()}>
            <label><input type="checkbox" checked={is_done} onchange={tick} /><span>{ text }</span></label>
            <button ref={&pencil} aria-label={format!("Correct {text}")} onclick={correct}>{ "✎" }</button>
            if *is_correcting { <Correction {id} text={text.clone()} pencil={&pencil} {close} /> }
            <button class="up" aria-label={format!("Move {text} up")} onclick={up}>{ "↑" }</button>
            <button aria-label={format!("Remove {text}")} onclick={remove}>{ "×" }</button>
            for other in item.text.conflicts() {
                { other_text(other, choose(other), html! { <button onclick={choose(text)}>{ "Dismiss" }</button> }) }
            }
        </li>
    }
}
