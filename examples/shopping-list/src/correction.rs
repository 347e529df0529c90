//! A field that covers an item's text. It writes once, when the user confirms the correction.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{body, document, window};
use seesaw_yew::crdt::RowId;
use seesaw_yew::{RoomHandle, use_room};
use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

use crate::Shopping;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct CorrectionProps {
    pub(crate) id: RowId,
    pub(crate) text: String,
    /// The button that gets the focus back.
    pub(crate) pencil: NodeRef,
    pub(crate) close: Callback<()>,
}

#[component]
pub(crate) fn Correction(props: &CorrectionProps) -> Html {
    let room = use_room::<Shopping>();
    let field = use_node_ref();
    let keep_button = use_node_ref();
    let draft = use_memo((), |()| Draft { room, opened: props.clone(), field, keep_button });
    use_effect_with(draft.clone(), |draft| {
        draft.reset();
        focus(&draft.field);
        let listeners = ["visibilitychange", "pagehide"].map(|event| {
            let draft = draft.clone();
            // In this phase, the edit precedes the room's last write to its stores.
            let early = EventListenerOptions::run_in_capture_phase();
            EventListener::new_with_options(&window(), event, early, move |_| draft.on_hide())
        });
        || drop(listeners)
    });

    let onkeydown = use_callback(draft.clone(), |event, draft| draft.on_key(&event));
    let onblur = use_callback(draft.clone(), |_, draft| draft.on_blur());
    let take_other = use_callback(draft.clone(), |_, draft| {
        draft.reset();
        draft.finish(&draft.opened.text);
    });
    let keep = use_callback((draft.clone(), props.text.clone()), |_, (it, seen)| it.finish(seen));
    let keep = html! { <button ref={&draft.keep_button} onclick={keep}>{ "Keep mine" }</button> };
    html! {
        <>
            <input
                ref={&draft.field} class="correction" aria-label="Text of the item"
                autocomplete="off" enterkeyhint="done" {onkeydown} {onblur}
            />
            if props.text != draft.opened.text { { other_text(&props.text, take_other, keep) } }
        </>
    }
}

#[derive(PartialEq)]
struct Draft {
    room: RoomHandle<Shopping>,
    /// The properties at the time when the field was opened.
    opened: CorrectionProps,
    field: NodeRef,
    keep_button: NodeRef,
}

impl Draft {
    fn on_key(&self, event: &KeyboardEvent) {
        match event.key().as_str() {
            _ if event.is_composing() => return,
            // Otherwise the same Enter would press the button that gets the focus.
            "Enter" => event.prevent_default(),
            "Escape" => self.reset(),
            _ => return,
        }
        self.finish(&self.opened.text);
    }

    fn on_blur(&self) {
        // The field also loses the focus when its row moves, or the user goes to another window.
        let is_active = document().active_element() == self.field.cast();
        if !body().has_attribute("data-rendering") && !is_active && !document().hidden() {
            self.confirm(&self.opened.text);
        }
    }

    fn on_hide(&self) {
        if self.typed().is_some_and(|text| !text.is_empty()) {
            self.confirm(&self.opened.text);
        }
    }

    fn finish(&self, seen: &str) {
        let is_closed = self.confirm(seen);
        focus(if is_closed { &self.opened.pencil } else { &self.keep_button });
    }

    /// Writes what was typed, and closes the field. An empty text removes the item. Returns `false`,
    /// and leaves the field open, if the item's text is no longer the one that the user has `seen`.
    fn confirm(&self, seen: &str) -> bool {
        let id = self.opened.id;
        let current = self.room.read(|list| list.items[id].text.get().clone());
        let written = match self.typed().filter(|text| *text != current) {
            None => Ok(()),
            Some(_) if current != seen => return false,
            Some(text) if text.is_empty() => self.room.edit(|list| _ = list.items.remove(id)),
            Some(text) => self.room.edit(|list| list.items[id].text.set(text)),
        };
        match written {
            Ok(()) => self.opened.close.emit(()),
            Err(error) => self.room.report(error),
        }
        written.is_ok()
    }

    /// The text in the field, unless the user has left it as it was.
    fn typed(&self) -> Option<String> {
        let text = self.field.cast::<HtmlInputElement>()?.value();
        (text != self.opened.text).then(|| text.trim().to_owned())
    }

    fn reset(&self) {
        if let Some(field) = self.field.cast::<HtmlInputElement>() {
            field.set_value(&self.opened.text);
        }
    }
}

/// A text that somebody has written at the same time, with a button to take it and one to `refuse`.
pub(crate) fn other_text(text: &str, take: Callback<MouseEvent>, refuse: Html) -> Html {
    let note = format!("Also written: {text}");
    html! {
        <div class="other" role="group" aria-label={note.clone()}>
            <p>{ note }</p><button onclick={take}>{ "Use this" }</button>{ refuse }
        </div>
    }
}

pub(crate) fn focus(element: &NodeRef) {
    if let Some(element) = element.cast::<HtmlElement>() {
        _ = element.focus();
    }
}
