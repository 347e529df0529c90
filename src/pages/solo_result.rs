//! The page after a round against bots or a ghost: the player's score beside its best one, and the way to play again.

use std::rc::Rc;

use game::{Phase, PlayerSnapshot, Snapshot};
use yew::prelude::*;

use super::parts::{how_to_go_on, rest};
use crate::components::{
    Column, Frame, ScoreTable, Sheet, character, confetti_if, facts, keycaps, pace_beside_best,
    pressed, recent_scores, round_chart, use_keys, use_words,
};
use crate::text::{self, Words};
use crate::view_model::{self, Achievement, Mood, Page, Progress, Recording};

#[derive(PartialEq, Properties)]
pub(crate) struct SoloResultProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) recording: Recording,
    pub(crate) progress: Progress,
    /// Whether the opponent was a friend's round. Bots follow the player's pace, so who wins against them says little.
    pub(crate) is_challenge: bool,
    /// The way to challenge a friend with this round.
    pub(crate) challenge: Html,
    /// The offer to turn the sounds on.
    pub(crate) sound_offer: Option<Html>,
    pub(crate) on_again: Callback<MouseEvent>,
    /// The label of the button that leads to a game with people.
    pub(crate) friends_label: &'static str,
    pub(crate) on_friends: Callback<MouseEvent>,
}

/// The result; nothing outside of [`Phase::Result`].
#[component]
pub(crate) fn SoloResult(props: &SoloResultProps) -> Html {
    let words = use_words();
    let keys = use_keys();
    let SoloResultProps { snapshot, recording, progress, .. } = props;
    let Phase::Result { winners, .. } = &snapshot.phase else { return Html::default() };
    let Some(me) = snapshot.player(snapshot.me) else { return Html::default() };
    let achievement = progress.achievement();
    let has_won = winners.contains(&me.id) && !view_model::is_draw(snapshot);
    let celebrates = has_won || matches!(achievement, Achievement::NewBest(_));
    let mood = match achievement {
        Achievement::NoScore => Mood::Worried,
        Achievement::Lacks(_) if !has_won => Mood::Calm,
        _ => Mood::Glad,
    };
    let heading = match props.is_challenge {
        true => text::won_alone(words, snapshot, winners),
        false => text::against_best(words, progress),
    };
    let place = match text::draw(words, snapshot) {
        // The heading says it.
        Some(_) if props.is_challenge => None,
        Some(draw) => Some(draw),
        None if me.balanced > 0 => text::place_in_a_line(words, snapshot),
        None => None,
    };
    html! {
        <Frame page={Page::Result}>
            <div class="solo" data-colour={u8::from(me.colour).to_string()}>
                <div class="title"><h1 id="heading">{ heading }</h1></div>
                <div class="own-score">
                    { character(me.colour, mood) }
                    <p>
                        <span class="said">{ words.score() }{ " " }</span>
                        <strong>{ me.balanced }</strong>
                        if let Achievement::NewBest(by) = achievement {
                            <b>{ format!("+{by}") }</b>
                        }
                        { pressed(me) }
                        <span class="best">{ text::best_before(words, progress) }</span>
                    </p>
                </div>
                <p class="hint">{ place.unwrap_or_else(|| words.smaller_counts().into()) }</p>
                { figures(words, snapshot, me, progress) }
                <div class="actions">
                    <button class="primary" aria-keyshortcuts="Enter" onclick={&props.on_again}>
                        { words.play_again() }
                    </button>
                    { how_to_go_on(words, keys, snapshot) }
                    <button onclick={&props.on_friends}>{ props.friends_label }</button>
                    <div class="links">
                        { all_scores(words, snapshot, recording) }
                        { props.challenge.clone() }
                        { props.sound_offer.clone().unwrap_or_default() }
                    </div>
                </div>
                { pace_beside_best(words, progress) }
                { rest(words) }
            </div>
            { confetti_if(celebrates) }
        </Frame>
    }
}

/// The pace, the presses without a partner, and the last scores. After a first round, the fastest second
/// stands in place of the last scores.
fn figures(words: &Words, snapshot: &Snapshot, me: &PlayerSnapshot, progress: &Progress) -> Html {
    let pace = view_model::pace_tenths(me, snapshot.round_length());
    let wasted = match view_model::heavier_side(me) {
        None => words.wasted_none().into(),
        Some(side) => text::fill(words.wasted_on_side(), &[text::arrow(side)]),
    };
    html! {
        <dl class="figures">
            <div><dt>{ words.pace() }</dt><dd>{ text::decimal(words, pace) }</dd></div>
            <div><dt>{ keycaps(&wasted) }</dt><dd>{ me.value.unsigned_abs() }</dd></div>
            if let Some(line) = recent_scores(&progress.recent) {
                <div><dt>{ words.last_scores() }</dt><dd>{ line }</dd></div>
            } else {
                <div><dt>{ words.fastest_second() }</dt><dd>{ progress.paces.iter().max().copied() }</dd></div>
            }
        </dl>
    }
}

/// The sheet with everybody's numbers. No match follows, so it has neither pot nor points.
fn all_scores(words: &Words, snapshot: &Rc<Snapshot>, recording: &Recording) -> Html {
    let columns: &[_] = &[Column::Left, Column::Right, Column::Balanced];
    html! {
        <Sheet name={words.all_scores()} class="numbers" button_class="quiet">
            <ScoreTable {snapshot} label={words.results()} {columns} />
            { facts(words, snapshot) }
            { round_chart(words, snapshot, recording) }
        </Sheet>
    }
}
