//! The page of a game that has failed. If a public server can't be reached, the page says whose server that is.

use seesaw_protocol::join_code::JoinCode;
use seesaw_yew::shell::net;
use yew::prelude::*;

use super::copy_details::{CopyDetails, page_says};
use super::server_check::is_local_site;
use crate::browser::{self, game_server};
use crate::components::{use_wake_lock, use_words};
use crate::pages::{FailurePage, ServeCommand};
use crate::text::{Failure, Remedy};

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
    use_effect_with(is_unreachable, move |_| {
        if is_unreachable {
            browser::spawn(game_server::log_reachability());
        }
    });

    let mut failure = *failure;
    let has_public_server_failed = is_unreachable && net::substitutes().is_some();
    if has_public_server_failed {
        failure.problem = words.public_server_unreachable();
    }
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
            if has_public_server_failed && is_local_site() {
                <ServeCommand />
            }
            <CopyDetails summary={page_says(failure.problem.heading)} />
        </FailurePage>
    }
}
