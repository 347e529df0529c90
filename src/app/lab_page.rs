//! The app's side of the lab, which is a WebAssembly module of its own and draws itself beside the app.

use yew::prelude::*;

use crate::browser::lab;
use crate::components::{Frame, PlainSeesaw, use_words};
use crate::view_model::Page;

#[derive(PartialEq, Properties)]
pub(super) struct LabPageProps {
    /// The lab's module can't be loaded.
    pub(super) on_missing: Callback<()>,
}

/// Shows the lab while this component is mounted. The component's own markup is a placeholder until the lab has loaded.
#[component]
pub(super) fn LabPage(props: &LabPageProps) -> Html {
    let words = use_words();
    let on_missing = props.on_missing.clone();
    // Each call draws the lab in the present language.
    use_effect(move || lab::show(true, move || on_missing.emit(())));
    use_effect_with((), |()| || lab::show(false, || {}));
    html! { <Frame page={Page::Lab}><PlainSeesaw /><h1 id="heading">{ words.how_it_works() }</h1></Frame> }
}
