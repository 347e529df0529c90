//! Arrow keys in a sentence.

use yew::prelude::*;

use super::element::{nodes, text_in};

const ARROWS: [char; 2] = ['←', '→'];

/// A text in which each arrow is drawn as a key.
pub(crate) fn keycaps(text: &'static str) -> Html {
    let parts = text.split_inclusive(ARROWS).flat_map(|part| {
        let (words, arrow) = part.split_at(part.trim_end_matches(ARROWS).len());
        [words.into(), if arrow.is_empty() { Html::default() } else { text_in("kbd", "", arrow) }]
    });
    nodes(parts.collect())
}
