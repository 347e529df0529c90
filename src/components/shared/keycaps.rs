//! Arrow keys in a sentence.

use yew::prelude::*;

const ARROWS: [char; 2] = ['←', '→'];

/// A text in which each arrow is drawn as a key, in the colour of its side.
pub(crate) fn keycaps(text: &str) -> Html {
    let part = |part: &str| {
        let (words, arrow) = part.split_at(part.trim_end_matches(ARROWS).len());
        html! {
            <>
                { words }
                if !arrow.is_empty() {
                    <kbd data-right={(arrow == "→").then_some("")}>{ arrow }</kbd>
                }
            </>
        }
    };
    text.split_inclusive(ARROWS).map(part).collect()
}
