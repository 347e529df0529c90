//! The page with the result of a round: who won it, and what that means for the match. The numbers are one tap away.

use std::rc::Rc;

use game::{Control, Phase, Snapshot};
use yew::prelude::*;

use super::parts::{MainAction, Waiting, deserted, trouble};
use crate::components::{
    Opener, Standing, Verdict, chart, columns_of_result, confetti, dots, facts, frame, pouring,
    reaction_sheet, sheet, standings,
};
use crate::text::{self, words};
use crate::view_model::{self, Best, Page, Recording};

/// The properties of [`RoundResult`].
#[derive(PartialEq, Properties)]
pub(crate) struct RoundResultProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) recording: Recording,
    /// This person's best score, if it has played the round.
    pub(crate) best: Option<Best>,
    /// This player's presses on red.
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
    let RoundResultProps { snapshot, recording, reaction_switch, on_control, .. } = props;
    let Phase::Result { winners, last } = &snapshot.phase else { return Html::default() };
    let label = if *last { words().to_the_podium() } else { words().next_round() };
    // A round needs two players.
    let can_go_on = *last || view_model::waited_for(snapshot).count() > 1;
    let me = snapshot.player(snapshot.me);
    let feat = me.and_then(|me| view_model::feat(snapshot, me, props.best, props.fouls));
    let content = html! {
        <>
            <div class="title">
                <h1 tabindex="-1">{ text::round_won(&text::winners(snapshot, winners), snapshot.round) }</h1>
                { dots(snapshot) }
            </div>
            { pouring(snapshot, winners) }
            <Verdict {snapshot} feat={feat.map(|feat| AttrValue::from(text::feat(feat)))}>
                { trouble(snapshot) }
                { deserted(snapshot, on_control).unwrap_or_default() }
            </Verdict>
            <div class="actions">
                <MainAction {snapshot} next={can_go_on.then_some((label, Control::Next))} {on_control} />
                if reaction_switch.is_some() || snapshot.next_in.is_some() {
                    <Waiting {snapshot} />
                }
                <div class="links">
                    <RoundDetails {snapshot} recording={recording.clone()} />
                    { props.children.clone() }
                    if let Some(switch) = reaction_switch {
                        { reaction_sheet(switch.clone(), on_control) }
                    }
                </div>
            </div>
            <Standing {snapshot} />
            { confetti(snapshot, winners) }
        </>
    };
    frame(Page::Result, content)
}

/// The properties of [`RoundDetails`].
#[derive(PartialEq, Properties)]
pub(super) struct RoundDetailsProps {
    pub(super) snapshot: Rc<Snapshot>,
    pub(super) recording: Recording,
}

/// The sheet with all numbers of a round.
#[component]
pub(super) fn RoundDetails(RoundDetailsProps { snapshot, recording }: &RoundDetailsProps) -> Html {
    let Phase::Result { winners, last } = &snapshot.phase else { return Html::default() };
    let numbers = html! {
        <>
            <p class="why" data-pot={snapshot.pot.to_string()}>{ text::why(snapshot, winners) }</p>
            { standings(words().results(), columns_of_result(snapshot, *last), snapshot) }
            { facts(snapshot) }
            if let Some(course) = view_model::chart::of_round(snapshot, recording) {
                { chart(words().course_of_round(), words().after_seconds(), &course) }
            }
        </>
    };
    sheet("numbers", Opener::Text("quiet"), words().all_scores(), numbers)
}
