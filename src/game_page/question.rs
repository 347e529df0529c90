//! The questions that lie above a game's page: whether the player means a control that can't be taken back, and whether
//! somebody who knocks is let in.

use game::{Control, Snapshot};
use yew::prelude::*;

use super::reception::Knock;
use crate::browser::focus;
use crate::components::AboveSheets;
use crate::text::{self, Words};

/// Asks whether the player means a control. The first answer changes nothing.
pub(super) fn confirm(
    words: &Words,
    snapshot: &Snapshot,
    control: &Control,
    on_answer: &Callback<bool>,
) -> Html {
    let (asked, no, yes) = match *control {
        Control::EndMatch => (words.end_the_match().into(), words.play_on(), words.end_it()),
        Control::ReplaceLink => {
            (words.replace_the_link().into(), words.cancel(), words.replace_it())
        }
        Control::Remove(id) if let Some(player) = snapshot.player(id) => {
            let template = words.remove_the_player()[usize::from(player.total_presses > 0)];
            let asked = text::fill(template, &[&text::name(words, snapshot, player)]);
            (asked, words.cancel(), words.remove_now())
        }
        _ => (words.leave_the_match().into(), words.stay(), words.leave()),
    };
    let answers = [(no, false), (yes, true)];
    html! { <AboveSheets><Question {asked} {answers} {on_answer} takes_focus=true /></AboveSheets> }
}

/// Asks the host whether to let somebody in.
pub(super) fn admit(words: &Words, knock: &Knock, on_answer: &Callback<bool>) -> Html {
    let mut asked = text::fill(words.knocks(), &[&knock.name]);
    if knock.more > 0 {
        asked += &format!(" (+{})", knock.more);
    }
    let answers = [(words.let_in(), true), (words.not_now(), false)];
    html! { <AboveSheets><Question {asked} {answers} {on_answer} takes_focus=false /></AboveSheets> }
}

#[derive(PartialEq, Properties)]
struct QuestionProps {
    asked: String,
    /// The label and the meaning of each answer, the likelier one first.
    answers: [(&'static str, bool); 2],
    on_answer: Callback<bool>,
    /// Whether the first answer gets the focus, because the player's own action has raised the question.
    takes_focus: bool,
}

/// A question at the top of the page. It covers no paddle, and the game goes on.
#[component]
fn Question(props: &QuestionProps) -> Html {
    let [(first, means_first), (second, means_second)] = props.answers;
    let button = use_node_ref();
    use_effect_with((button.clone(), props.takes_focus), |(button, takes_focus)| {
        if *takes_focus && let Some(button) = button.cast() {
            focus::move_to(&button);
        }
    });
    html! {
        <aside class="question" aria-label={props.asked.clone()}>
            <p role="alert">{ &props.asked }</p>
            <button ref={button} class="yes" onclick={props.on_answer.reform(move |_| means_first)}>{ first }</button>
            <button onclick={props.on_answer.reform(move |_| means_second)}>{ second }</button>
        </aside>
    }
}
