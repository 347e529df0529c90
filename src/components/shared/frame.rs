//! The frame around every page.

use yew::prelude::*;

use crate::view_model::Page;

#[derive(PartialEq, Properties)]
pub(crate) struct FrameProps {
    pub(crate) page: Page,
    /// The id of a text that a screen reader speaks after the heading when the page appears.
    #[prop_or_default]
    pub(crate) described_by: Option<&'static str>,
    pub(crate) children: Html,
}

/// A page in its frame. The children include an `h1` with the id `heading`, which names the page. Changing the page
/// recreates its elements, which closes its sheets and restarts its animations.
#[component]
pub(crate) fn Frame(FrameProps { page, described_by, children }: &FrameProps) -> Html {
    let layout = page.name();
    html! {
        <div class="frame">
            <main key={layout} data-layout={layout} tabindex="-1" aria-labelledby="heading" aria-describedby={*described_by}>
                { children.clone() }
            </main>
        </div>
    }
}
