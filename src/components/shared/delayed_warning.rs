//! A warning that appears only if its cause lasts. A page that comes back from the background lacks its connection
//! for a moment, and a warning about that would only flash.

use yew::prelude::*;

use crate::browser::grace;

#[derive(PartialEq, Properties)]
pub(crate) struct DelayedWarningProps {
    /// The warning, while it has a cause.
    pub(crate) warning: Option<&'static str>,
}

/// Shows the warning once it has lasted for a second.
#[component]
pub(crate) fn DelayedWarning(&DelayedWarningProps { warning }: &DelayedWarningProps) -> Html {
    let has_lasted = use_state_eq(|| false);
    let setter = has_lasted.setter();
    use_effect_with(warning.is_some(), move |&has_cause| {
        setter.set(false);
        let timeout = if has_cause { Some(grace::begin(move || setter.set(true))) } else { None };
        || drop(timeout)
    });
    html! { if *has_lasted { { warning } } }
}
