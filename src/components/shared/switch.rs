//! The one kind of control that turns something on and off.

use yew::prelude::*;

use super::icon::icon;

#[derive(PartialEq, Properties)]
pub(crate) struct SwitchProps {
    pub(crate) label: &'static str,
    /// The strokes of an icon before the label.
    #[prop_or_default]
    pub(crate) icon: Option<&'static str>,
    /// A key that does the same.
    #[prop_or_default]
    pub(crate) shortcut: Option<&'static str>,
    pub(crate) is_on: bool,
    /// Takes the state that the person wants.
    pub(crate) on_change: Callback<bool>,
}

#[component]
pub(crate) fn Switch(props: &SwitchProps) -> Html {
    let is_on = props.is_on;
    let onclick = props.on_change.reform(move |_| !is_on);
    html! {
        <button type="button" class="switch" aria-pressed={is_on.to_string()} title={props.shortcut} {onclick}>
            { props.icon.map(icon) }<span>{ props.label }</span>
        </button>
    }
}
