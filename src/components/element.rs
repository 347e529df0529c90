//! Elements that have at most a class and a role, made by functions. Written out in `html!`, each of
//! them would add a hundred bytes more to the app.

use yew::prelude::*;
use yew::virtual_dom::{AttributeOrProperty, Attributes, VList, VTag, VText};

/// Nodes one after the other, without an element around them.
pub(crate) fn nodes(nodes: Vec<Html>) -> Html {
    VList::with_children(nodes, None).into()
}

/// An element with a class of the style sheet. An empty string stands for no class.
pub(crate) fn element(tag: &'static str, class: &'static str, content: Vec<Html>) -> Html {
    with_role("", tag, class, content)
}

/// An element that holds a text.
pub(crate) fn text_in(tag: &'static str, class: &'static str, text: impl Into<AttrValue>) -> Html {
    element(tag, class, vec![VText::new(text).into()])
}

/// A line whose changes a screen reader reads out.
pub(crate) fn status(class: &'static str, text: impl Into<AttrValue>) -> Html {
    with_role("status", "p", class, vec![VText::new(text).into()])
}

/// The heading of a page, which gets the focus when the page is shown.
pub(crate) fn heading(text: impl Into<AttrValue>) -> Html {
    html! { <h1 tabindex="-1">{ VText::new(text) }</h1> }
}

/// An element with a role and a class. An empty string stands for none.
fn with_role(
    role: &'static str,
    tag: &'static str,
    class: &'static str,
    content: Vec<Html>,
) -> Html {
    let value =
        |value: &'static str| (!value.is_empty()).then_some(AttributeOrProperty::Static(value));
    let mut element = VTag::new(tag);
    element.attributes = Attributes::Dynamic {
        keys: &["class", "role"],
        values: Box::new([class, role].map(value)),
    };
    if let Some(children) = element.children_mut() {
        *children = nodes(content);
    }
    element.into()
}
