//! The controls for the setup. Each rule and payload shows the outcome that it would give for the same history.

use std::rc::Rc;

use yew::prelude::*;

use super::{Msg, Tools};
use crate::model::{Assessment, History, Payload, REPLICAS, Rule, Setup};

#[derive(PartialEq, Properties)]
pub(super) struct SettingsProps {
    pub(super) tools: Rc<Tools>,
    pub(super) history: Rc<History>,
}

#[component]
pub(super) fn Settings(SettingsProps { tools, history }: &SettingsProps) -> Html {
    let words = &tools.words;
    let setup = history.setup();
    let choice = |other: History, name: Html, outcome: Option<Html>| {
        let is_chosen = (other.setup() == setup).to_string();
        let onclick = tools.on_click(Msg::Replace(other));
        html! { <button aria-pressed={is_chosen} {onclick}>{ name }{ outcome }</button> }
    };
    let rule = |&rule: &Rule| {
        let other = history.under(Setup { rule, ..setup });
        let assessment = Assessment::of(&other.replay());
        let outcome =
            if assessment.is_wrong() { words.errors(assessment) } else { words.counts(assessment) };
        let outcome =
            html! { <small data-wrong={assessment.is_wrong().then_some("")}>{ outcome }</small> };
        choice(other, words.rule_name(rule).into(), Some(outcome))
    };
    let payload = |payload: Payload| {
        let other = history.under(Setup { payload, ..setup });
        let bytes = html! { <small>{ format!("{} B", other.replay().bytes_sent()) }</small> };
        choice(other, words.payload_name(payload).into(), Some(bytes))
    };
    let count =
        |replicas| choice(history.under(Setup { replicas, ..setup }), replicas.into(), None);
    html! {
        <div class="lab-settings">
            <fieldset>
                <legend>{ words.merging() }</legend>
                <div>{ for setup.rule.rivals().iter().map(rule) }</div>
                <p class="hint">{ words.rule_description(setup.rule) }</p>
            </fieldset>
            <fieldset><legend>{ words.sending() }</legend><div>{ for Payload::ALL.map(payload) }</div></fieldset>
            <fieldset><legend>{ words.replicas() }</legend><div>{ for REPLICAS.map(count) }</div></fieldset>
        </div>
    }
}
