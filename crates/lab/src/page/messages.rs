//! The reader's part as the network: stepping and running, and what can be done to each message.

use std::rc::Rc;

use yew::prelude::*;

use super::card::{column_name, row_name};
use super::figures::colour;
use super::{Button, Msg, STEP_BUTTON, Tools};
use crate::model::{Action, Column, History, Label, Message, World};
use crate::text::{NAMES, fill, signed};

#[derive(PartialEq, Properties)]
pub(super) struct NetworkProps {
    pub(super) tools: Rc<Tools>,
    pub(super) history: Rc<History>,
    pub(super) world: Rc<World>,
    pub(super) is_running: bool,
}

#[component]
pub(super) fn Network(NetworkProps { tools, history, world, is_running }: &NetworkProps) -> Html {
    let words = &tools.words;
    let if_begun =
        |other| (!history.actions().is_empty()).then(|| tools.on_click(Msg::Replace(other)));
    let rows = world.messages().iter().enumerate().map(|(place, it)| row(tools, world, place, it));
    html! {
        <section class="lab-network">
            <h2>{ words.network() }</h2>
            <div class="lab-controls">
                <button id={STEP_BUTTON} aria-disabled={world.step().is_empty().then_some("true")}
                    onclick={tools.on_click(Msg::Step)}>{ words.step() }</button>
                <Button label={if *is_running { words.pause() } else { words.run() }}
                    onclick={tools.on_click(Msg::RunOrPause)} />
                <Button class="quiet" label={words.undo()} onclick={if_begun(history.undone())} />
                <Button class="quiet" label={words.start_over()} onclick={if_begun(History::new(history.setup()))} />
            </div>
            if world.messages().is_empty() {
                <p class="hint">{ words.no_messages() }</p>
            } else {
                <ol role="list">{ for rows }</ol>
            }
        </section>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct ContentsProps {
    pub(super) tools: Rc<Tools>,
    pub(super) message: Message,
}

/// The entries that a message carries, without those that are zero.
#[component]
pub(super) fn Contents(ContentsProps { tools, message }: &ContentsProps) -> Html {
    let words = &tools.words;
    let table = message.content.table();
    let number = |(column, number): (&Column, &i64)| {
        let (class, name) = column_name(words, *column);
        let text = match column {
            Column::Decrements | Column::Increments => format!("{name}\u{2009}{number}"),
            Column::Net => signed(*number),
            Column::Member | Column::Added => "+".into(),
            Column::Removed => "−".into(),
        };
        (*number != 0).then(|| html! { <b {class}>{ text }</b> })
    };
    let entry = |(label, cells): &(Label, Vec<i64>)| {
        let is_sent = match label {
            Label::Slot(client) => *client == message.to,
            _ => cells.iter().any(|number| *number != 0),
        };
        if !is_sent {
            return None;
        }
        let (mark, name) = row_name(words, *label);
        let class = mark.is_some().then_some("said");
        let numbers = table.columns.iter().zip(cells).filter_map(number);
        Some(html! { <span>{ mark }<span {class}>{ name }</span>{ for numbers }</span> })
    };
    html! { <span class="lab-contents">{ for table.rows.iter().filter_map(entry) }</span> }
}

fn row(tools: &Rc<Tools>, world: &World, place: usize, message: &Message) -> Html {
    let words = &tools.words;
    let name = fill(words.message(), &[&message.number.to_string()]);
    let button = |label: &'static str, action| {
        let is_pressed = matches!(action, Action::Hold(_)).then(|| message.is_held.to_string());
        html! {
            <button aria-label={format!("{label}: {name}")} aria-pressed={is_pressed}
                aria-disabled={(!world.allows(action)).then_some("true")}
                onclick={tools.on_click(Msg::Act(vec![action]))}>{ label }</button>
        }
    };
    html! {
        <li key={message.number} data-colour={colour(message.from)}>
            <p>
                <b class="lab-number">{ "#" }{ message.number }</b>
                <span>{ format!("{} → {}", NAMES[message.from], NAMES[message.to]) }</span>
                <Contents {tools} message={message.clone()} />
                <small>{ format!("{} B", message.bytes) }</small>
            </p>
            <div>
                { button(words.deliver(), Action::Deliver(place)) }
                { button(words.hold(), Action::Hold(place)) }
                { button(words.double(), Action::Double(place)) }
                { button(words.drop(), Action::Drop(place)) }
            </div>
        </li>
    }
}
