//! The page of a game that has failed. If the server can't be reached, it asks whether the site has a server at all.

use seesaw_protocol::join_code::JoinCode;
use yew::prelude::*;

use super::copy_details::{CopyDetails, page_says};
use crate::browser::{self, game_server};
use crate::components::{use_wake_lock, use_words};
use crate::pages::FailurePage;
use crate::text::{self, Failure, Remedy};

#[derive(PartialEq, Properties)]
pub(super) struct FailedProps {
    pub(super) failure: Failure,
    #[prop_or_default]
    pub(super) is_display: bool,
    /// Whether the page keeps trying. The screen then stays on, because a sleeping phone can't join.
    #[prop_or_default]
    pub(super) is_retrying: bool,
    /// The code that the person has entered, if any.
    #[prop_or_default]
    pub(super) code: Option<JoinCode>,
    pub(super) on_remedy: Callback<Remedy>,
}

#[component]
pub(super) fn Failed(
    FailedProps { failure, is_display, is_retrying, code, on_remedy }: &FailedProps,
) -> Html {
    let words = use_words();
    use_wake_lock(*is_retrying);
    let is_unreachable = failure.is_server_unreachable;
    let site_has_no_server = use_state_eq(|| false);
    let setter = site_has_no_server.setter();
    use_effect_with(is_unreachable, move |_| {
        if is_unreachable {
            browser::spawn(async move { setter.set(game_server::is_missing().await) });
        }
    });

    let mut failure =
        if is_unreachable && *site_has_no_server { text::no_server(words) } else { *failure };
    if *is_display {
        // Nobody plays at a display, so it offers only a retry.
        failure.remedies = &[Remedy::TryAgain];
    }
    let subject = match code {
        Some(code) if failure.remedies.contains(&Remedy::OtherCode) => {
            html! { <strong class="code">{ code.grouped() }</strong> }
        }
        _ => Html::default(),
    };
    html! {
        <FailurePage {failure} {subject} {on_remedy}>
            <CopyDetails summary={page_says(failure.problem.heading)} />
        </FailurePage>
    }
}
