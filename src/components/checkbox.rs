//! A checkbox with a label.

use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(crate) struct CheckboxProps {
    pub(crate) label: &'static str,
    pub(crate) checked: bool,
    /// Takes the state that the person wants.
    pub(crate) on_change: Callback<bool>,
}

#[component]
pub(crate) fn Checkbox(&CheckboxProps { label, checked, ref on_change }: &CheckboxProps) -> Html {
    let onchange = on_change.reform(move |_| !checked);
    html! { <label class="watch"><input type="checkbox" {checked} {onchange} /><span>{ label }</span></label> }
}
