//! Icons made of strokes in a square of 24.

use yew::prelude::*;

pub(crate) const MENU: &str = "M4 6h16M4 12h16M4 18h16";
pub(crate) const CLOSE: &str = "M6 6l12 12M18 6L6 18";
pub(crate) const BEFORE: &str = "M15 5l-7 7l7 7";
pub(crate) const AFTER: &str = "M9 5l7 7l-7 7";
pub(crate) const LEFT: &str = "M20 12H4m7-7l-7 7l7 7";
pub(crate) const RIGHT: &str = "M4 12h16m-7-7l7 7l-7 7";
pub(crate) const TICK: &str = "M4 13l5 5L20 7";
pub(crate) const SLIDERS: &str = "M4 7h16M4 17h16M9 4v6M15 14v6";
pub(crate) const SMILE: &str = "M12 3a9 9 0 1 0 .01 0M9 9.5v.5M15 9.5v.5M8 14q4 4 8 0";
pub(crate) const EYE: &str = "M2 12q10-12 20 0q-10 12-20 0zM12 10a2 2 0 1 0 .01 0";
pub(crate) const HOURGLASS: &str = "M6 3h12L6 21h12z";
pub(crate) const LOUD: &str =
    "M4 9h4l5-4v14l-5-4H4zM16.5 8.5a5 5 0 0 1 0 7M19 6a8.5 8.5 0 0 1 0 12";
pub(crate) const SILENT: &str = "M4 9h4l5-4v14l-5-4H4zM16.5 9l6 6M22.5 9l-6 6";
pub(crate) const KEYS: &str = "M4 4h16v16H4zM9 16l3-8l3 8M10 13.5h4";
pub(crate) const SPACE: &str = "M4 10v5h16v-5";
pub(crate) const BARS: &str = "M5 20v-6M12 20V4M19 20V10";

/// An icon. It is hidden from screen readers: the element that contains it has a name.
pub(crate) fn icon(strokes: &'static str) -> Html {
    html! { <svg class="pen" viewBox="0 0 24 24" aria-hidden="true"><path d={strokes} /></svg> }
}

/// A button that shows an icon. `name` is for screen readers, and the tooltip.
pub(crate) fn icon_button(
    strokes: &'static str,
    name: &'static str,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! { <button type="button" class="icon" aria-label={name} title={name} {onclick}>{ icon(strokes) }</button> }
}
