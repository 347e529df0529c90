//! The page after a round against bots or a ghost: the player's score beside its best one, and the way to play again.

use std::rc::Rc;

use game::{Phase, Snapshot};
use yew::prelude::*;

use super::result::round_details;
use crate::components::{Frame, Standing, character, confetti, use_language};
use crate::text::{self, words};
use crate::view_model::{Best, Mood, Page, Recording};

#[derive(PartialEq, Properties)]
pub(crate) struct SoloResultProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) recording: Recording,
    /// This person's best score; `None` if the person has never scored.
    pub(crate) best: Option<Best>,
    /// The way to challenge a friend with this round.
    pub(crate) challenge: Html,
    pub(crate) on_again: Callback<MouseEvent>,
    /// The label of the button that leads to a game with people.
    pub(crate) friends_label: &'static str,
    pub(crate) on_friends: Callback<MouseEvent>,
}

/// The result; nothing outside of [`Phase::Result`].
#[component]
pub(crate) fn SoloResult(props: &SoloResultProps) -> Html {
    use_language();
    let SoloResultProps { snapshot, recording, best, .. } = props;
    let (Phase::Result { winners, .. }, Some(me)) = (&snapshot.phase, snapshot.player(snapshot.me))
    else {
        return Html::default();
    };
    let mood = if winners.contains(&me.id) { Mood::Glad } else { Mood::Calm };
    let line = match best {
        Some(best) if me.balanced > 0 => text::against_best(me.balanced, *best),
        _ => words().smaller_counts().into(),
    };
    html! {
        <Frame page={Page::Result}>
            <div class="title"><h1 tabindex="-1">{ text::won_alone(snapshot, winners) }</h1></div>
            <p class="own-score">
                { character(me.colour, mood) }
                <span>{ words().score() }{ " " }<strong>{ me.balanced }</strong></span>
            </p>
            <div class="verdict"><p class="feat">{ line }</p></div>
            <div class="actions">
                <button class="primary" onclick={&props.on_again}>{ words().play_again() }</button>
                <button onclick={&props.on_friends}>{ props.friends_label }</button>
                <div class="links">
                    { round_details(snapshot, recording) }
                    { props.challenge.clone() }
                </div>
            </div>
            <Standing {snapshot} />
            { confetti(snapshot) }
        </Frame>
    }
}
