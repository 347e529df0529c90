//! Moves the focus with the arrow keys, which are all that the remote control of a TV has.

use wasm_bindgen::JsCast;
use web_sys::{DomRect, Element, HtmlElement, HtmlInputElement, KeyboardEvent};

use crate::browser::{self, focus};

/// The elements that can be reached.
const CONTROLS: &str = "a[href]:not([tabindex]), button:not(.paddle), input";

/// The factor by which a vertical offset outweighs a horizontal one in the distance between two controls.
const ROW_WEIGHT: f64 = 10.0;

/// Moves the focus to the nearest control in the direction of an arrow key. Escape moves it back to the page.
///
/// This works only on a display and on the landing, failure and connecting pages. On the landing page, ← and → count as
/// presses instead, unless a control has the focus.
pub(super) fn move_focus(event: &KeyboardEvent) {
    let document = browser::document();
    let find = |selector| document.query_selector(selector).ok().flatten();
    let navigable_page =
        find(".tv, [data-layout=landing], [data-layout=failure], [data-layout=connecting]");
    let is_shortcut = event.alt_key() || event.ctrl_key() || event.meta_key() || event.shift_key();
    if navigable_page.is_none() || is_shortcut {
        return;
    }

    let focused = find(":is(a, button, input):focus");
    // In a text field, ← and → move the caret until it is at an end.
    let field = find("input[type=text]:focus").map(JsCast::unchecked_into::<HtmlInputElement>);
    let is_at_start = field.as_ref().is_none_or(|field| field.selection_end() == Ok(Some(0)));
    let is_at_end = field.as_ref().is_none_or(is_caret_at_end);
    let arrows_are_presses =
        find("[data-layout=landing]").is_some() && find(":is(.actions, dialog) :focus").is_none();
    let direction = match event.key().as_str() {
        "ArrowUp" => (0.0, -1.0),
        "ArrowDown" => (0.0, 1.0),
        "ArrowLeft" if is_at_start && !arrows_are_presses => (-1.0, 0.0),
        "ArrowRight" if is_at_end && !arrows_are_presses => (1.0, 0.0),
        "Escape" if find("dialog[open]").is_none() => {
            focus::focus_page();
            return;
        }
        _ => return,
    };

    // The focus stays within an open dialog.
    let Some(scope) = find("dialog[open]").or_else(|| find("body")) else { return };
    if let Some(next) = nearest(&scope, focused.as_ref(), direction) {
        event.prevent_default();
        // It fails only for an element that can't have the focus.
        let _ = next.focus();
    }
}

fn is_caret_at_end(field: &HtmlInputElement) -> bool {
    // The DOM counts positions in UTF-16 code units.
    let length = field.value().encode_utf16().count();
    let caret = field.selection_start().ok().flatten().unwrap_or(0);
    caret as usize == length
}

/// The visible control in `scope` that is nearest to `from` in the direction of the unit vector `(x, y)`. If `from` is
/// `None`, the first visible control.
fn nearest(scope: &Element, from: Option<&Element>, (x, y): (f64, f64)) -> Option<HtmlElement> {
    let centre = |area: &DomRect| (area.x() + area.width() / 2.0, area.y() + area.height() / 2.0);
    let from = from.map(Element::get_bounding_client_rect);
    let controls = scope.query_selector_all(CONTROLS).ok()?;
    let mut best: Option<(f64, HtmlElement)> = None;
    for control in (0..controls.length()).filter_map(|at| controls.item(at)) {
        let control: HtmlElement = control.unchecked_into();
        let area = control.get_bounding_client_rect();
        if area.width() == 0.0 {
            // The control is hidden.
            continue;
        }
        let Some(from) = &from else { return Some(control) };

        // Split the offset between the centres into its parts along the direction and across it.
        let (x0, y0) = centre(from);
        let (x1, y1) = centre(&area);
        let along = (x1 - x0) * x + (y1 - y0) * y;
        let across = ((x1 - x0) * y).abs() + ((y1 - y0) * x).abs();
        // Up and down prefer the next row. Left and right prefer the same row.
        let distance =
            if x == 0.0 { along + across / ROW_WEIGHT } else { along + across * ROW_WEIGHT };
        let distance_to_edge = (from.width() * x.abs() + from.height() * y.abs()) / 2.0;
        let is_beyond_edge = along > distance_to_edge;
        let is_nearest = best.as_ref().is_none_or(|(min_distance, _)| distance < *min_distance);
        if is_beyond_edge && is_nearest {
            best = Some((distance, control));
        }
    }
    best.map(|(_, control)| control)
}
