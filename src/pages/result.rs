//! The page with the result of a round: who won it with which score, and what that means for the match. The other
//! numbers are one tap away.

use std::rc::Rc;

use game::{Control, Phase, Snapshot};
use seesaw_room::Connection;
use yew::prelude::*;

use super::parts::{MainAction, Waiting, after_result, end_match, rest, trouble};
use crate::components::{
    Frame, ReactionSheet, RoundStory, ScoreTable, Sheet, columns_of_result, columns_of_shares,
    confetti, dots, facts, line_up, round_chart, standing, use_words,
};
use crate::text::{self, Words};
use crate::view_model::{self, Best, Page, Recording, Scorecard};

#[derive(PartialEq, Properties)]
pub(crate) struct RoundResultProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) recording: Recording,
    /// This person's best score, if it has played the round.
    pub(crate) best: Option<Best>,
    /// How many of this player's presses broke the rule of a twist.
    #[prop_or_default]
    pub(crate) fouls: u32,
    /// The switch for reactions; `None` in a duel, where nobody would see them or get ready.
    pub(crate) reaction_switch: Option<Html>,
    /// Further links.
    #[prop_or_default]
    pub(crate) children: Html,
    pub(crate) on_control: Callback<Control>,
}

/// The winners, the match so far and the next step; nothing outside of [`Phase::Result`].
#[component]
pub(crate) fn RoundResult(props: &RoundResultProps) -> Html {
    let words = use_words();
    let RoundResultProps { snapshot, recording, reaction_switch, on_control, .. } = props;
    let Phase::Result { .. } = &snapshot.phase else { return Html::default() };
    // A page without the server has probably lost its own network while the others play on, so it can't end the match.
    let can_end =
        snapshot.is_host() && snapshot.connection == Connection::Connected { server: true };
    let me = snapshot.player(snapshot.me);
    let feat = me.and_then(|me| view_model::feat(snapshot, me, props.best, props.fouls));
    html! {
        <Frame page={Page::Result}>
            <div class="title"><h1 id="heading">{ text::who_won(words, snapshot) }</h1>{ dots(snapshot) }</div>
            { line_up(words, snapshot) }
            <RoundStory {snapshot} feat={feat.map(|feat| AttrValue::from(text::feat(words, feat)))}>
                { trouble(words, snapshot) }
                if let Some(lack) = view_model::lack(snapshot) {
                    <div class="trouble" role="alert">
                        <p>{ text::lack(words, lack) }</p>
                        { can_end.then(|| end_match(words, on_control)) }
                    </div>
                }
            </RoundStory>
            <div class="actions">
                <MainAction {snapshot} next={after_result(words, snapshot)} {on_control} />
                if reaction_switch.is_some() || snapshot.next_in.is_some() {
                    <Waiting {snapshot} />
                }
                <div class="links">
                    { round_details(words, snapshot, recording) }
                    { props.children.clone() }
                    if let Some(switch) = reaction_switch {
                        <ReactionSheet switch={switch.clone()} {on_control} />
                    }
                </div>
            </div>
            { standing(words, snapshot, Scorecard::of(snapshot)) }
            { rest(words) }
            { confetti(snapshot) }
        </Frame>
    }
}

/// The sheet with all numbers of a round.
fn round_details(words: &Words, snapshot: &Rc<Snapshot>, recording: &Recording) -> Html {
    let Phase::Result { winners, last } = &snapshot.phase else { return Html::default() };
    html! {
        <Sheet name={words.all_scores()} class="numbers" button_class="quiet">
            <p class="why" data-pot={snapshot.pot.to_string()}>{ text::why(words, snapshot, winners) }</p>
            if let Some(columns) = columns_of_shares(snapshot, *last) {
                <ScoreTable {snapshot} label={words.points()} {columns} />
            }
            <ScoreTable {snapshot} label={words.results()} columns={columns_of_result(snapshot, *last)} />
            <p class="hint">{ text::pot_from_sums(words, snapshot) }</p>
            { facts(words, snapshot) }
            { round_chart(words, snapshot, recording) }
        </Sheet>
    }
}
