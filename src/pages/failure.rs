//! The page after a game ended with a failure, or could not be joined.

use protocol::delta::Colour;
use yew::prelude::*;

use crate::components::{Rider, button, frame, heading, seesaw};
use crate::text::{Failure, Remedy};
use crate::view_model::{Balance, Mood, PRACTICE_LINK, Page};

/// The seesaw of a failure has tipped over.
const TIPPED: Balance = Balance { tilt: 1_500, counts: None, press: None };

/// Shows what happened, and a button or link for each remedy.
pub(crate) fn failure(failure: Failure, on_remedy: &Callback<Remedy>) -> Html {
    let Failure { problem, remedies } = failure;
    let remedy = |&remedy: &Remedy| match remedy {
        Remedy::Practise => html! { <a class="button" href={PRACTICE_LINK}>{ remedy.label() }</a> },
        _ => button("", remedy.label(), on_remedy.reform(move |_| remedy)),
    };
    let content = html! {
        <>
            { seesaw(&TIPPED, Some(Rider::at_rest(Colour::from(4), Mood::Worried))) }
            <div class="problem" role="alert">{ heading(problem.heading) }<p>{ problem.sentence }</p></div>
            <div class="remedies">{ for remedies.iter().map(remedy) }</div>
        </>
    };
    frame(Page::Failure, content)
}
