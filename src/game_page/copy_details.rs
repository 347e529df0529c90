//! The button "Copy details", which copies the [report] in a game's menu and on a page that fails to connect.

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use super::last_copy::LastCopy;
use super::notices::TOAST_DURATION_MS;
use crate::browser::clipboard::{self, Copied};
use crate::browser::{self, game_server};
use crate::components::use_words;
use crate::report;

/// After how long a connecting page offers the button. Joining normally takes a second or two.
const LONG_WAIT_MS: u32 = 5_000;

/// The id of the field that holds the report.
const FIELD_ID: &str = "details";

#[derive(PartialEq, Properties)]
pub(super) struct CopyDetailsProps {
    /// Returns the report's first lines, which describe the present state.
    pub(super) summary: Callback<(), String>,
}

/// The summary of a page that shows nothing but this status.
pub(super) fn page_says(status: &'static str) -> Callback<(), String> {
    Callback::from(move |()| format!("The page says: {status}"))
}

/// The button. It also shows the report: copying over plain HTTP needs a selected field, and the player can
/// see what is being shared.
#[component]
pub(super) fn CopyDetails(CopyDetailsProps { summary }: &CopyDetailsProps) -> Html {
    let words = use_words();
    let shown_report = use_state(|| None::<AttrValue>);
    let last_copy = use_state(|| None::<LastCopy>);
    let copy_count = use_mut_ref(|| 0);

    // The field exists only after the click has been rendered. Each report has its time, so every click copies.
    let set_last_copy = last_copy.setter();
    use_effect_with((*shown_report).clone(), move |shown_report| {
        if shown_report.is_some() {
            *copy_count.borrow_mut() += 1;
            let count = *copy_count.borrow();
            clipboard::copy_field(FIELD_ID, move |outcome| {
                set_last_copy.set(Some(LastCopy { outcome, count }));
            });
        }
    });

    // A confirmation goes away, but the advice to copy by hand stays.
    let set_last_copy = last_copy.setter();
    use_effect_with(*last_copy, move |last_copy| {
        let is_copied = last_copy.is_some_and(|copy| copy.outcome == Copied::Yes);
        let expiry =
            is_copied.then(|| Timeout::new(TOAST_DURATION_MS, move || set_last_copy.set(None)));
        || drop(expiry)
    });

    let set_report = shown_report.setter();
    let summary = summary.clone();
    let onclick = move |_| {
        let text = report::text(&summary.emit(()));
        set_report.set(Some(text.into()));
    };
    let notice = last_copy.map(|copy| copy.notice(words, words.copied()));
    html! {
        <div class="copy-details">
            <button class="quiet" {onclick}>{ words.copy_details() }</button>
            <p class="hint" aria-live="polite" aria-atomic="true">{ notice }</p>
            if let Some(value) = &*shown_report {
                <textarea id={FIELD_ID} readonly=true rows="5" {value} aria-label={words.details()} />
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct AfterWaitProps {
    pub(super) status: &'static str,
    /// Whether the page waits for its socket to the server.
    #[prop_or_default]
    pub(super) awaits_server: bool,
}

/// Shows [`CopyDetails`] after [`LONG_WAIT_MS`].
#[component]
pub(super) fn CopyDetailsAfterWait(
    &AfterWaitProps { status, awaits_server }: &AfterWaitProps,
) -> Html {
    let has_waited = use_state_eq(|| false);
    let setter = has_waited.setter();
    use_effect_with((), move |()| {
        let timeout = Timeout::new(LONG_WAIT_MS, move || setter.set(true));
        || drop(timeout)
    });
    use_effect_with(*has_waited && awaits_server, |&is_server_overdue| {
        if is_server_overdue {
            browser::spawn(game_server::log_reachability());
        }
    });
    // With the key, a new status discards the shown report, which describes the previous status.
    html! { if *has_waited { <CopyDetails key={status} summary={page_says(status)} /> } }
}
