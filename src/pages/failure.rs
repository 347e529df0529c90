//! The page after a game ended with a failure, or could not be joined.

use seesaw_protocol::profile::Colour;
use yew::prelude::*;

use crate::components::{Frame, PlainSeesaw, Rider, use_words};
use crate::text::{Failure, Remedy};
use crate::view_model::{Balance, DUEL_LINK, Mood, PRACTICE_LINK, Page};

/// The seesaw of a failure has tipped over.
const TIPPED: Balance = Balance { tilt: 1_500, counts: None, press: None };

#[derive(PartialEq, Properties)]
pub(crate) struct FailurePageProps {
    pub(crate) failure: Failure,
    /// What the failure is about, shown below its heading.
    #[prop_or_default]
    pub(crate) subject: Html,
    pub(crate) on_remedy: Callback<Remedy>,
    /// Shown at the end of the page.
    #[prop_or_default]
    pub(crate) children: Html,
}

/// Shows what happened, and a button or link for each remedy.
#[component]
pub(crate) fn FailurePage(
    FailurePageProps { failure, subject, on_remedy, children }: &FailurePageProps,
) -> Html {
    let words = use_words();
    let Failure { problem, remedies, .. } = failure;
    let remedy = |&remedy: &Remedy| match remedy {
        Remedy::Practise | Remedy::Duel => {
            let href = if remedy == Remedy::Duel { DUEL_LINK } else { PRACTICE_LINK };
            html! { <a class="button" {href}>{ remedy.label(words) }</a> }
        }
        _ => {
            html! { <button onclick={on_remedy.reform(move |_| remedy)}>{ remedy.label(words) }</button> }
        }
    };
    html! {
        <Frame page={Page::Failure}>
            <PlainSeesaw balance={TIPPED} rider={Rider::at_rest(Colour::from(4), Mood::Worried)} />
            <div class="problem" role="alert">
                <h1 id="heading">{ problem.heading }</h1>
                { subject.clone() }
                <p>{ problem.sentence }</p>
            </div>
            <div class="remedies">{ for remedies.iter().map(remedy) }</div>
            { children.clone() }
        </Frame>
    }
}
