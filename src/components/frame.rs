//! The frame around every page.

use yew::prelude::*;

use crate::view_model::Page;

/// A page in its frame. The first `h1` of `content` is the page's heading. Another page has new elements, so its
/// sheets are closed and its animations start.
pub(crate) fn frame(page: Page, content: Html) -> Html {
    let layout = page.heading_of().name();
    html! { <div class="frame"><main key={layout} data-layout={layout}>{ content }</main></div> }
}
