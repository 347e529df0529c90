//! A player's name in a place that may be too narrow for it.

use yew::prelude::*;

use crate::view_model::text_width;

/// A name, with its width and that of its longest word. From these the style sheet computes a size at which it stays whole.
pub(crate) fn fitted_name(name: String) -> Html {
    let word = widest_word(&name);
    let style = format!("--whole: {}; --word: {word}", text_width(&name).max(word));
    html! { <span class="name" {style}>{ name }</span> }
}

/// The width in em that a text needs if each word may take a line.
pub(crate) fn widest_word(text: &str) -> f64 {
    text.split_inclusive([' ', '-']).map(|it| text_width(it.trim_end())).fold(1.0, f64::max)
}
