//! Listens to the fingers, and to the mouse, on a pair of paddles.
//!
//! Yew's touch listeners are passive, but these listeners must prevent the default action. Otherwise the browser turns
//! each tap into a gesture, mouse events and a click, which cost a slow phone more time than the press itself.

use game::Direction;
use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Element, EventTarget, PointerEvent, TouchEvent, TouchList};

use super::paddles::set_touched;
use crate::view_model::{FingerEvent, Stream, TouchPhase};

const EVENTS: [(&str, Stream, TouchPhase); 8] = [
    ("pointerdown", Stream::Pointer, TouchPhase::Start),
    ("pointermove", Stream::Pointer, TouchPhase::Held),
    ("pointerup", Stream::Pointer, TouchPhase::End),
    ("pointercancel", Stream::Pointer, TouchPhase::End),
    ("touchstart", Stream::Touch, TouchPhase::Start),
    ("touchmove", Stream::Touch, TouchPhase::Held),
    ("touchend", Stream::Touch, TouchPhase::End),
    ("touchcancel", Stream::Touch, TouchPhase::End),
];

/// Calls `report` for each finger in each pointer or touch event on the paddles, until the listeners are dropped. The
/// paddles are the two children of `pair`. Returns `None` if it has no children.
pub(crate) fn listen(
    pair: &Element,
    report: impl Fn(FingerEvent) + Clone + 'static,
) -> Option<[EventListener; 8]> {
    let paddles = Paddles([
        (pair.first_element_child()?, Direction::Left),
        (pair.last_element_child()?, Direction::Right),
    ]);
    Some(EVENTS.map(|(kind, stream, phase)| {
        let paddles = paddles.clone();
        let report = report.clone();
        let options = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(pair, kind, options, move |event| {
            if event.cancelable() {
                event.prevent_default();
            }
            if !event.is_trusted() {
                // Events that a script made do not count.
                return;
            }
            let Some((paddle, side)) = paddles.find(event.target()) else { return };

            let at_ms = event.time_stamp();
            let report_finger =
                |id, side, phase| report(FingerEvent { stream, id, phase, side, at_ms });
            if stream == Stream::Touch {
                let is_touched =
                    paddles.report_touches(event.unchecked_ref(), *side, phase, report_finger);
                set_touched(paddle, is_touched);
                return;
            }

            // A finger stays bound to the paddle that it touched. A mouse can move over a paddle or be released on it
            // without having pressed it, so only its start counts.
            let pointer: &PointerEvent = event.unchecked_ref();
            if phase == TouchPhase::Start || pointer.pointer_type() == "touch" {
                report_finger(pointer.pointer_id(), *side, phase);
            }
        })
    }))
}

#[derive(Clone)]
struct Paddles([(Element, Direction); 2]);

impl Paddles {
    /// The paddle that is this target, with its side.
    fn find(&self, target: Option<EventTarget>) -> Option<&(Element, Direction)> {
        let target: Element = target?.unchecked_into();
        self.0.iter().find(|(paddle, _)| *paddle == target)
    }

    /// Reports the touches that changed on the event's paddle, and then the unchanged ones on either paddle. Returns
    /// whether the event's paddle is still touched.
    fn report_touches(
        &self,
        event: &TouchEvent,
        side: Direction,
        phase: TouchPhase,
        report: impl Fn(i32, Direction, TouchPhase),
    ) -> bool {
        let changed = self.touches_on_paddles(&event.changed_touches());
        let all = self.touches_on_paddles(&event.touches());
        // Two fingers that land on both paddles at once fire two events, and each event lists both fingers. Each event
        // reports only the finger on its own paddle, or both would be reported twice.
        for &(id, _) in changed.iter().filter(|&&(_, touched_side)| touched_side == side) {
            report(id, side, phase);
        }
        for &(id, touched_side) in all.iter().filter(|touch| !changed.contains(touch)) {
            report(id, touched_side, TouchPhase::Held);
        }
        all.iter().any(|&(_, touched_side)| touched_side == side)
    }

    /// The id and the side of each touch that is on one of these paddles.
    fn touches_on_paddles(&self, list: &TouchList) -> Vec<(i32, Direction)> {
        let touches = (0..list.length()).filter_map(|index| list.item(index));
        touches
            .filter_map(|touch| {
                let &(_, side) = self.find(touch.target())?;
                Some((touch.identifier(), side))
            })
            .collect()
    }
}
