//! The two paddles: buttons to press on a touch screen.

use game::Direction;
use wasm_bindgen::JsCast;
use web_sys::{Element, EventTarget, TouchList};
use yew::prelude::*;

use super::icon::{LEFT, RIGHT, icon};
use super::use_language;
use crate::text::words;
use crate::view_model::{Fingers, Moment, Sighting, Stream};

#[derive(PartialEq, Properties)]
pub(crate) struct PaddlesProps {
    /// Takes each press, with the time stamp of its event in milliseconds.
    pub(crate) on_press: Callback<(Direction, f64)>,
}

/// Two buttons that count when a finger touches them, not when it is lifted. Several fingers may
/// press at the same time.
#[component]
pub(crate) fn Paddles(PaddlesProps { on_press }: &PaddlesProps) -> Html {
    use_language();
    let fingers = use_mut_ref(Fingers::default);
    let see = {
        let (fingers, on_press) = (fingers.clone(), on_press.clone());
        Callback::from(move |sightings: Vec<Sighting>| {
            for sighting in sightings {
                if fingers.borrow_mut().see(sighting) {
                    on_press.emit((sighting.side, sighting.at_ms));
                }
            }
        })
    };
    let pointer =
        |moment| see.reform(move |event| of_pointer(&event, moment).into_iter().collect());
    let touch = |moment| see.reform(move |event| of_touches(&event, moment));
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
        <div class="paddles" {onclick} {onkeydown} oncontextmenu={|event: MouseEvent| event.prevent_default()}
            onpointerdown={pointer(Moment::Start)} onpointermove={pointer(Moment::Rest)}
            onpointerup={pointer(Moment::End)} onpointercancel={pointer(Moment::End)}
            ontouchstart={touch(Moment::Start)} ontouchmove={touch(Moment::Rest)}
            ontouchend={touch(Moment::End)} ontouchcancel={touch(Moment::End)}>
            <button type="button" class="paddle" aria-label={words().left()} tabindex="-1">{ icon(LEFT) }</button>
            <button type="button" class="paddle" aria-label={words().right()} tabindex="-1">{ icon(RIGHT) }</button>
        </div>
    }
}

/// A listener for the element `.round` that counts a touch beside its paddles for the nearer one.
pub(crate) fn taps_beside_paddles(on_press: &Callback<(Direction, f64)>) -> Callback<PointerEvent> {
    let on_press = on_press.clone();
    Callback::from(move |event| press_beside(&event).into_iter().for_each(|it| on_press.emit(it)))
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

fn of_pointer(event: &PointerEvent, moment: Moment) -> Option<Sighting> {
    // The button must not take the focus, and the browser must not start a gesture.
    event.prevent_default();
    // A finger stays bound to the paddle that it touched. A mouse can move over a paddle or be released on it without
    // having pressed it, so only its start counts.
    let is_shown = moment == Moment::Start || event.pointer_type() == "touch";
    if !is_shown || !event.is_trusted() {
        return None;
    }
    let side = side_of(event.target())?;
    Some(Sighting {
        stream: Stream::Pointer,
        id: event.pointer_id(),
        moment,
        side,
        at_ms: event.time_stamp(),
    })
}

/// The touches that changed in this event, followed by the other touches on the same pair of paddles.
fn of_touches(event: &TouchEvent, moment: Moment) -> Vec<Sighting> {
    if !event.is_trusted() {
        return Vec::new();
    }
    let pair = &closest(event.target(), ".paddles");
    let read = |list: TouchList, moment| {
        let touches = (0..list.length()).filter_map(move |at| list.item(at));
        // Two fingers that land on both paddles at once fire two events, and each event lists both fingers.
        let own = touches.filter(move |touch| match moment {
            Moment::Rest => closest(touch.target(), ".paddles") == *pair,
            _ => touch.target() == event.target(),
        });
        own.filter_map(move |touch| {
            let (id, side) = (touch.identifier(), side_of(touch.target())?);
            Some(Sighting { stream: Stream::Touch, id, moment, side, at_ms: event.time_stamp() })
        })
    };
    let changed: Vec<_> = read(event.changed_touches(), moment).collect();
    let list = event.changed_touches();
    let is_changed =
        |id| (0..list.length()).any(|at| list.item(at).is_some_and(|it| it.identifier() == id));
    changed
        .into_iter()
        .chain(read(event.touches(), Moment::Rest).filter(|it| !is_changed(it.id)))
        .collect()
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
