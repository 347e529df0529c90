//! A replica: its character on a seesaw, its table, what it reads, and its keys.

use core::cmp::Ordering;
use std::rc::Rc;

use yew::prelude::*;

use super::figures::{CALM, Character, GLAD, LEFT, RIGHT, TICK, WORRIED, colour, icon};
use super::{Msg, Tools};
use crate::model::{
    Action, Assessment, CLOCK_ERROR_S, Column, Id, Label, NODE, Replica, Rule, Side, Table, World,
};
use crate::text::{NAMES, Words, fill, signed};

/// A plank's limiting tilt, in hundredths of a degree, and the counter value that gives half of that tilt.
const STEEPEST: i64 = 1_400;
const HALF_TILT: i64 = 5;

#[derive(PartialEq, Properties)]
pub(super) struct CardProps {
    pub(super) tools: Rc<Tools>,
    pub(super) id: Id,
    pub(super) world: Rc<World>,
    /// Entries that differ from those of this world are highlighted.
    pub(super) before: Rc<World>,
}

/// The card of a replica.
#[component]
pub(super) fn Card(&CardProps { ref tools, id, ref world, ref before }: &CardProps) -> Html {
    let words = &tools.words;
    let replica = &world.replicas()[id];
    let rule = world.setup().rule;
    let role = match rule {
        Rule::Handoff if id == NODE => Some(words.node().into()),
        Rule::Handoff => Some(words.client().into()),
        Rule::LastWriter if id == 0 => {
            Some(fill(words.clock_ahead(), &[&CLOCK_ERROR_S.to_string()]))
        }
        _ => None,
    };
    html! {
        <section class="lab-card" data-colour={colour(id)} data-wrong={(world.error(id) != 0).then_some("")}>
            { seesaw(id, world) }
            <h2>{ NAMES[id] }{ role.map(|role| html! { <>{ " " }<small>{ role }</small></> }) }</h2>
            { table(words, id, &replica.table(), &before.replicas()[id].table()) }
            { readings(words, replica, rule) }
            { keys(tools, id, world) }
        </section>
    }
}

/// The character is glad if it counts every press, and worried if it has lost or doubled one.
fn seesaw(id: Id, world: &World) -> Html {
    let replica = &world.replicas()[id];
    let mood = match world.counted(id) {
        _ if world.error(id) != 0 => WORRIED,
        counted if counted > 0 && counted == Assessment::of(world).made => GLAD,
        _ => CALM,
    };
    let lean = if world.setup().rule.is_of_sets() { 0 } else { replica.value() };
    let weight =
        |side: usize| replica.sums().map(|sums| html! { <b class="weight">{ sums[side] }</b> });
    html! {
        <div class="seesaw" aria-hidden="true">
            <div class="plank" style={format!("--tilt: {}", STEEPEST * lean / (lean.abs() + HALF_TILT))}>
                { weight(0) }<span class="toy"><Character {id} {mood} /></span>{ weight(1) }
            </div>
        </div>
    }
}

fn table(words: &Words, id: Id, table: &Table, before: &Table) -> Html {
    let row = |(label, cells): &(Label, Vec<i64>)| {
        let (mark, name) = row_name(words, *label);
        let cell = |(at, number): (usize, &i64)| {
            cell(words, table.columns[at], *number, table.change(before, *label, at))
        };
        let span = cells.is_empty().then(|| (table.columns.len() + 1).to_string());
        html! {
            <tr data-own={(*label == Label::Replica(id)).then_some("")}
                data-passing={(!matches!(label, Label::Replica(_))).then_some("")}>
                <th scope="row" colspan={span}>{ mark }<span>{ name }</span></th>
                { for cells.iter().enumerate().map(cell) }
            </tr>
        }
    };
    let head = |column: &Column| {
        let (class, name) = column_name(words, *column);
        html! { <th scope="col" {class}>{ name }</th> }
    };
    html! {
        <table aria-label={fill(words.table_of(), &[NAMES[id]])}>
            <thead>
                <tr>
                    <th scope="col"><span class="said">{ words.replica() }</span></th>
                    { for table.columns.iter().map(head) }
                </tr>
            </thead>
            <tbody>{ for table.rows.iter().map(row) }</tbody>
        </table>
    }
}

/// The character and the name at the beginning of a row.
pub(super) fn row_name(words: &Words, label: Label) -> (Option<Html>, String) {
    match label {
        Label::Replica(id) => (Some(html! { <Character {id} mood={CALM} /> }), NAMES[id].into()),
        Label::Slot(id) => (None, fill(words.slot(), &[NAMES[id]])),
        Label::Token => (None, words.token().into()),
    }
}

/// The class and the heading of a column.
pub(super) fn column_name(words: &Words, column: Column) -> (&'static str, &'static str) {
    match column {
        Column::Decrements => ("lab-left", "N"),
        Column::Increments => ("lab-right", "P"),
        Column::Net => ("lab-plain", "P − N"),
        Column::Member => ("lab-right", words.member()),
        Column::Removed => ("lab-left", words.removed()),
        Column::Added => ("lab-right", words.added()),
    }
}

fn cell(words: &Words, column: Column, number: i64, change: Ordering) -> Html {
    let (class, said) = match change {
        Ordering::Greater => (Some("lab-rose"), Some(words.rose())),
        Ordering::Less => (Some("lab-fell"), Some(words.fell())),
        Ordering::Equal if number == 0 => (Some("lab-zero"), None),
        Ordering::Equal => (None, None),
    };
    let content = match column {
        Column::Decrements | Column::Increments | Column::Net => signed(number).into(),
        _ if number == 0 => "–".into(),
        _ => {
            html! { <>{ icon(TICK) }<span class="said">{ column_name(words, column).1 }</span></> }
        }
    };
    // The key makes a changed number a new element, which restarts the highlight animation.
    html! {
        <td>
            <b key={number} {class}>
                { content }{ said.map(|said| html! { <span class="said">{ ", " }{ said }</span> }) }
            </b>
        </td>
    }
}

fn readings(words: &Words, replica: &Replica, rule: Rule) -> Html {
    let readings = [
        (if rule.is_of_sets() { words.elements() } else { words.value() }, Some(replica.value())),
        (words.balanced(), replica.balanced()),
        (words.stamp(), replica.stamp_s().map(i64::from)),
    ];
    let reading = |(name, number): (&'static str, Option<i64>)| {
        Some(html! { <div><dt>{ name }</dt><dd>{ signed(number?) }</dd></div> })
    };
    html! { <dl>{ for readings.into_iter().filter_map(reading) }</dl> }
}

fn keys(tools: &Tools, id: Id, world: &World) -> Html {
    let words = &tools.words;
    let named = |what: &str| format!("{}: {what}", NAMES[id]);
    let key = |class: &'static str, strokes, side| {
        let name = words.key_name(world.setup().rule, side);
        let onclick = tools.on_click(Msg::Act(vec![Action::Press(id, side)]));
        html! { <button {class} aria-label={named(name)} title={name} {onclick}>{ icon(strokes) }</button> }
    };
    let sends = (0..world.replicas().len()).map(|to| Action::Send(id, to));
    let sends: Vec<_> = sends.filter(|send| world.allows(*send)).collect();
    let is_disabled = sends.is_empty().then_some("true");
    html! {
        <div class="lab-keys">
            { key("lab-left", LEFT, Side::Left) }
            { key("lab-right", RIGHT, Side::Right) }
            <button aria-label={named(words.send())} aria-disabled={is_disabled}
                onclick={tools.on_click(Msg::Act(sends))}>{ words.send() }</button>
        </div>
    }
}
