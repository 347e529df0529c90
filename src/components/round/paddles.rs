//! The two paddles: buttons to press on a touch screen.

use game::Direction;
use wasm_bindgen::JsCast;
use web_sys::{Element, EventTarget};
use yew::prelude::*;

use crate::components::shared::icon::{LEFT, RIGHT, icon};
use crate::components::use_words;
use crate::input::fingers;
use crate::view_model::{FingerEvent, Fingers};

#[derive(PartialEq, Properties)]
pub(crate) struct PaddlesProps {
    /// Takes each press, with the time stamp of its event in milliseconds.
    pub(crate) on_press: Callback<(Direction, f64)>,
}

/// Two buttons that count when a finger touches them, not when it is lifted. Several fingers may
/// press at the same time.
#[component]
pub(crate) fn Paddles(PaddlesProps { on_press }: &PaddlesProps) -> Html {
    let words = use_words();
    let fingers = use_mut_ref(Fingers::default);
    let pair = use_node_ref();
    // A parent may pass a new callback with each render, and the listeners must not miss a touch meanwhile.
    let newest = use_mut_ref(Callback::noop);
    newest.replace(on_press.clone());
    let seen = fingers.clone();
    use_effect_with(pair.clone(), move |pair| {
        let see = move |finger_event: FingerEvent| {
            if seen.borrow_mut().see(finger_event) {
                newest.borrow().emit((finger_event.side, finger_event.at_ms));
            }
        };
        let listeners = pair.cast().and_then(|pair| fingers::listen(&pair, see));
        || drop(listeners)
    });
    let on_press = on_press.clone();
    let onclick = move |event: MouseEvent| {
        // A click from a screen reader or a switch device has a click count (`detail`) of zero.
        let is_press = event.is_trusted()
            && event.detail() == 0
            && fingers.borrow().is_press(event.time_stamp());
        if is_press && let Some(side) = side_of(event.target()) {
            on_press.emit((side, event.time_stamp()));
        }
    };
    // A key that is held would click again and again.
    let onkeydown = |event: KeyboardEvent| {
        if matches!(&*event.key(), "Enter" | " ") {
            event.prevent_default();
        }
    };
    html! {
        <div class="paddles" ref={pair} {onclick} {onkeydown} oncontextmenu={|event: MouseEvent| event.prevent_default()}>
            <button type="button" class="paddle" aria-label={words.left()} tabindex="-1">{ icon(LEFT) }</button>
            <button type="button" class="paddle" aria-label={words.right()} tabindex="-1">{ icon(RIGHT) }</button>
        </div>
    }
}

/// A listener for the element `.round` that counts a touch beside its paddles for the nearer one.
pub(crate) fn taps_beside_paddles(on_press: &Callback<(Direction, f64)>) -> Callback<PointerEvent> {
    let on_press = on_press.clone();
    Callback::from(move |event| {
        if let Some(press) = press_beside(&event) {
            on_press.emit(press);
        }
    })
}

fn press_beside(event: &PointerEvent) -> Option<(Direction, f64)> {
    if !event.is_trusted() || event.pointer_type() != "touch" || side_of(event.target()).is_some() {
        return None;
    }
    let left = closest(event.target(), ".round")?.query_selector(".paddle").ok()??;
    let right = left.next_element_sibling()?.get_bounding_client_rect();
    let middle = left.get_bounding_client_rect().right().midpoint(right.left());
    let side =
        if f64::from(event.client_x()) < middle { Direction::Left } else { Direction::Right };
    Some((side, event.time_stamp()))
}

/// The side of a paddle; `None` for the gap between them, and for all else.
fn side_of(target: Option<EventTarget>) -> Option<Direction> {
    let paddle = closest(target, ".paddle")?;
    Some(if paddle.next_element_sibling().is_some() { Direction::Left } else { Direction::Right })
}

/// The target of an event or its nearest ancestor that matches a selector.
fn closest(target: Option<EventTarget>, selector: &str) -> Option<Element> {
    target?.dyn_into::<Element>().ok()?.closest(selector).ok()?
}
