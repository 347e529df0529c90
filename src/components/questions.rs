//! Questions at the top of a game's page. They cover no paddle, and the game goes on behind them.

use yew::prelude::*;

use super::button::button;
use super::sheet::AboveSheets;
use crate::text::{self, words};

/// The question whether somebody who has knocked is let in. `more` others wait behind it.
pub(crate) fn knock(name: &str, more: usize, on_answer: &Callback<bool>) -> Html {
    let mut asked = text::fill(words().knocks(), &[name]);
    if more > 0 {
        asked += &format!(" (+{more})");
    }
    question(asked, [(words().let_in(), true), (words().not_now(), false)], on_answer)
}

/// The question whether a player who went back in a match wants to leave it.
pub(crate) fn leaving(on_answer: &Callback<bool>) -> Html {
    question(
        words().leave_the_match().into(),
        [(words().stay(), false), (words().leave(), true)],
        on_answer,
    )
}

/// A question with two answers, the likelier first.
fn question(asked: String, answers: [(&'static str, bool); 2], on_answer: &Callback<bool>) -> Html {
    let [first, second] = answers;
    let answer = |class, (label, answer)| button(class, label, on_answer.reform(move |_| answer));
    html! {
        <AboveSheets>
            <aside class="question" aria-label={asked.clone()}>
                <p role="alert">{ asked }</p>
                { answer("yes", first) }
                { answer("", second) }
            </aside>
        </AboveSheets>
    }
}
