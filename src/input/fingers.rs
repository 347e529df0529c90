//! Listens to the fingers, and to the mouse, on a pair of paddles.
//!
//! Yew's touch listeners are passive, and these must not be. The gesture, the mouse events and the click that a browser
//! makes of a tap would take a slow phone more time than the press does.

use game::Direction;
use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Element, EventTarget, PointerEvent, TouchEvent, TouchList};

use super::paddles::set_touched;
use crate::view_model::{Moment, Sighting, Stream};

const EVENTS: [(&str, Stream, Moment); 8] = [
    ("pointerdown", Stream::Pointer, Moment::Start),
    ("pointermove", Stream::Pointer, Moment::Rest),
    ("pointerup", Stream::Pointer, Moment::End),
    ("pointercancel", Stream::Pointer, Moment::End),
    ("touchstart", Stream::Touch, Moment::Start),
    ("touchmove", Stream::Touch, Moment::Rest),
    ("touchend", Stream::Touch, Moment::End),
    ("touchcancel", Stream::Touch, Moment::End),
];

/// Calls `see` with what each event on the two children of `pair` says of a finger, until the listeners are dropped.
pub(crate) fn listen(
    pair: &Element,
    see: impl Fn(Sighting) + Clone + 'static,
) -> Option<[EventListener; 8]> {
    let paddles = Paddles([
        (pair.first_element_child()?, Direction::Left),
        (pair.last_element_child()?, Direction::Right),
    ]);
    Some(EVENTS.map(|(kind, stream, moment)| {
        let paddles = paddles.clone();
        let see = see.clone();
        let options = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(pair, kind, options, move |event| {
            if event.cancelable() {
                event.prevent_default();
            }
            let Some((paddle, side)) = paddles.find(event.target()).filter(|_| event.is_trusted())
            else {
                return;
            };
            let at_ms = event.time_stamp();
            let see = |id, side, moment| see(Sighting { stream, id, moment, side, at_ms });
            if stream == Stream::Touch {
                let is_touched = paddles.see_touches(event.unchecked_ref(), *side, moment, see);
                return set_touched(paddle, is_touched);
            }
            // A finger stays bound to the paddle that it touched. A mouse can move over a paddle or be released on it
            // without having pressed it, so only its start counts.
            let pointer: &PointerEvent = event.unchecked_ref();
            if moment == Moment::Start || pointer.pointer_type() == "touch" {
                see(pointer.pointer_id(), *side, moment);
            }
        })
    }))
}

#[derive(Clone)]
struct Paddles([(Element, Direction); 2]);

impl Paddles {
    fn find(&self, target: Option<EventTarget>) -> Option<&(Element, Direction)> {
        let target: Element = target?.unchecked_into();
        self.0.iter().find(|(paddle, _)| *paddle == target)
    }

    /// Sees the touches that changed on the event's paddle, and then those that rest on either paddle. Returns whether
    /// the event's paddle is still touched.
    fn see_touches(
        &self,
        event: &TouchEvent,
        side: Direction,
        moment: Moment,
        see: impl Fn(i32, Direction, Moment),
    ) -> bool {
        let changed = self.read(&event.changed_touches());
        let all = self.read(&event.touches());
        // Two fingers that land on both paddles at once fire two events, and each event lists both fingers.
        for &(id, _) in changed.iter().filter(|&&(_, on)| on == side) {
            see(id, side, moment);
        }
        for &(id, on) in all.iter().filter(|touch| !changed.contains(touch)) {
            see(id, on, Moment::Rest);
        }
        all.iter().any(|&(_, on)| on == side)
    }

    /// The id and the side of each touch that is on one of these paddles.
    fn read(&self, list: &TouchList) -> Vec<(i32, Direction)> {
        let touches = (0..list.length()).filter_map(|at| list.item(at));
        touches.filter_map(|it| Some((it.identifier(), self.find(it.target())?.1))).collect()
    }
}
