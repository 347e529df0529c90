//! The questions that overlay a game's page: whether to carry out an irreversible control, and whether to admit
//! somebody who knocks.

use game::{Control, Snapshot};
use yew::prelude::*;

use super::reception::Knock;
use crate::browser::focus::BorrowedFocus;
use crate::browser::sheets;
use crate::components::{AboveSheets, alert};
use crate::input::dismissal;
use crate::text::{self, Words};

/// Asks the player to confirm a control. The answer that cancels comes first, and so gets the focus. `on_answer` gets
/// the control to carry out, if any.
pub(super) fn confirm(
    words: &Words,
    snapshot: &Snapshot,
    control: &Control,
    on_answer: &Callback<Option<Control>>,
) -> Html {
    let (prompt, no, yes) = match *control {
        Control::EndMatch => (words.end_the_match().into(), words.play_on(), words.end_it()),
        Control::ReplaceInvitation => {
            (words.replace_the_link().into(), words.cancel(), words.replace_it())
        }
        Control::Remove(id) if let Some(player) = snapshot.player(id) => {
            // Even without presses, a player counts in the score of a team.
            let has_played = player.total_presses > 0 || player.team.is_some();
            let template =
                if has_played { words.remove_scored_player() } else { words.remove_player() };
            let prompt = text::fill(template, &[&text::name(words, snapshot, player)]);
            (prompt, words.cancel(), words.remove_now())
        }
        _ => (words.leave_the_match().into(), words.stay(), words.leave()),
    };
    let on_dismiss = on_answer.reform(|()| None);
    let carry_out = |control: Control| on_answer.reform(move |()| Some(control.clone()));
    let mut answers = vec![(no, on_dismiss.clone()), (yes, carry_out(control.clone()))];
    if let Control::Remove(id) = *control {
        answers
            .push((words.remove_and_replace(), carry_out(Control::RemoveAndReplaceInvitation(id))));
    }
    html! { <AboveSheets><Question {prompt} {answers} {on_dismiss} is_user_initiated=true /></AboveSheets> }
}

/// Asks the host whether to let somebody in.
pub(super) fn admit(words: &Words, knock: &Knock, on_answer: &Callback<bool>) -> Html {
    let name = &knock.name;
    let mut prompt = match &knock.removed {
        None => text::fill(words.knocks(), &[name]),
        Some(removed) if removed == name => text::fill(words.knocks_after_removal(), &[name]),
        Some(removed) => text::fill(words.knocks_under_another_name(), &[name, removed]),
    };
    if knock.others_waiting > 0 {
        prompt += &format!(" (+{})", knock.others_waiting);
    }
    let on_dismiss = on_answer.reform(|()| false);
    let answers =
        vec![(words.let_in(), on_answer.reform(|()| true)), (words.not_now(), on_dismiss.clone())];
    html! { <AboveSheets><Question {prompt} {answers} {on_dismiss} is_user_initiated=false /></AboveSheets> }
}

#[derive(PartialEq, Properties)]
struct QuestionProps {
    prompt: String,
    /// The label and the action of each answer, the likeliest one first.
    answers: Vec<(&'static str, Callback<()>)>,
    /// The action of the answer "no".
    on_dismiss: Callback<()>,
    /// Whether the player's own action raised the question. If so, the question takes the focus, and a tap outside it
    /// answers no. This is false for a knock, which can appear while the host is doing something else: a tap on the
    /// page, or an Escape that closes a sheet, must not reject the newcomer.
    is_user_initiated: bool,
}

/// A question at the top of the page. It covers no paddle, and the game goes on. Escape answers no.
#[component]
fn Question(props: &QuestionProps) -> Html {
    let question = use_node_ref();
    let first_button = use_node_ref();
    use_effect_with(
        (first_button.clone(), props.is_user_initiated),
        |(first_button, is_user_initiated)| {
            // Dropping the borrowed focus returns it to the element that had it.
            let focus = match first_button.cast() {
                Some(button) if *is_user_initiated => Some(BorrowedFocus::for_control(&button)),
                _ => None,
            };
            || drop(focus)
        },
    );
    use_dismissal(&question, props.is_user_initiated, props.on_dismiss.clone());
    html! {
        <>
            // A question that takes the focus is spoken anyway.
            if !props.is_user_initiated {
                { alert(&props.prompt) }
            }
            <aside ref={question} class={classes!("question", props.is_user_initiated.then_some("confirmation"))}
                aria-label={props.prompt.clone()}>
                <p>{ &props.prompt }</p>
                for (index, (label, on_choice)) in props.answers.iter().enumerate() {
                    if index == 0 {
                        <button ref={&first_button} class="yes" onclick={on_choice.reform(|_| ())}>{ *label }</button>
                    } else {
                        <button onclick={on_choice.reform(|_| ())}>{ *label }</button>
                    }
                }
            </aside>
        </>
    }
}

/// Calls `on_dismiss` for Escape. If the player raised the question (`is_user_initiated`), a tap outside it dismisses
/// it too.
#[hook]
fn use_dismissal(question: &NodeRef, is_user_initiated: bool, on_dismiss: Callback<()>) {
    let question = question.clone();
    use_effect(move || {
        let on_tap = on_dismiss.clone();
        let tap_listener = match question.cast() {
            Some(element) if is_user_initiated => {
                Some(dismissal::on_tap_outside(element, move || on_tap.emit(())))
            }
            _ => None,
        };
        let escape_listener = dismissal::on_escape(move || {
            // While a sheet is open, Escape closes the sheet, and must not turn away somebody who knocks.
            let dismisses = is_user_initiated || sheets::topmost_open_sheet().is_none();
            if dismisses {
                on_dismiss.emit(());
            }
            dismisses
        });
        || drop((tap_listener, escape_listener))
    });
}
