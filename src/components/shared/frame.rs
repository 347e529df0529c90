//! The frame around every page.

use yew::prelude::*;

use crate::view_model::Page;

#[derive(PartialEq, Properties)]
pub(crate) struct FrameProps {
    pub(crate) page: Page,
    pub(crate) children: Html,
}

/// A page in its frame. The first `h1` of the children is the page's heading. Changing the page recreates its elements,
/// which closes its sheets and restarts its animations.
#[component]
pub(crate) fn Frame(FrameProps { page, children }: &FrameProps) -> Html {
    let layout = page.name();
    html! { <div class="frame"><main key={layout} data-layout={layout}>{ children.clone() }</main></div> }
}
