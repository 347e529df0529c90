//! The page at the end of a match.

use std::rc::Rc;

use game::{Control, Phase, Snapshot};
use yew::prelude::*;

use super::parts::{MainAction, Waiting, rest, trouble};
use crate::components::{
    Caveats, Column, EarlyEnd, Frame, OtherRules, ReactionSheet, ScoreTable, Sheet, awards,
    confetti, match_chart, scorecard, steps, use_words,
};
use crate::text::{self, ScorecardText, Words};
use crate::view_model::{self, Page, Scorecard, can_start_match};

/// The awards that the page has space for. The sheet of the scores has all.
const AWARDS: usize = 3;

#[derive(PartialEq, Properties)]
pub(crate) struct PodiumProps {
    pub(crate) snapshot: Rc<Snapshot>,
    /// The switch for reactions; `None` in a duel, which has neither reactions nor a choice of rules.
    pub(crate) reaction_switch: Option<Html>,
    /// The way to challenge a friend with this player's best round.
    pub(crate) challenge: Html,
    pub(crate) on_control: Callback<Control>,
}

/// The winners of the match and the next step; nothing outside of [`Phase::Podium`].
#[component]
pub(crate) fn Podium(props: &PodiumProps) -> Html {
    let words = use_words();
    let PodiumProps { snapshot, reaction_switch, challenge, on_control } = props;
    let Phase::Podium { .. } = &snapshot.phase else { return Html::default() };
    let card = Scorecard::of(snapshot);
    let is_online = reaction_switch.is_some();
    let (place, distance) = text::own_place(words, snapshot).unzip();
    let note = text::came_close(words, snapshot).or(distance.flatten());
    let label = text::without_host(words, words.start_without(), snapshot)
        .unwrap_or(words.play_again().into());
    let again = (label.into(), Control::Rematch(snapshot.settings));
    html! {
        <Frame page={Page::Podium}>
            <div class="title"><h1 id="heading">{ text::who_won(words, snapshot) }</h1></div>
            <EarlyEnd />
            { steps(words, snapshot) }
            <div class="verdict">
                { trouble(words, snapshot) }
                <Caveats />
                <p class="outlook">{ place }</p>
                <p class="note">{ note }</p>
                <p class="hint">{ text::excluded_presses(words, snapshot) }</p>
            </div>
            { scorecard(words, snapshot, card) }
            <div class="actions">
                <MainAction {snapshot} next={Some(again)} {on_control} />
                if is_online {
                    // This button does not say that it would start without the host.
                    if snapshot.away.host.is_none() {
                        { party_offer(words, snapshot, on_control).unwrap_or_default() }
                    }
                    if snapshot.deals_anew {
                        <p class="hint">{ words.deals_anew() }</p>
                    }
                    <Waiting {snapshot} />
                    if view_model::guests(snapshot).count() > 1 {
                        <div class="who-is-ready" aria-live="polite" aria-atomic="true">{ text::who_is_ready(words, snapshot) }</div>
                    }
                }
                <div class="links">
                    { numbers(words, snapshot, card) }
                    { challenge.clone() }
                    if is_online && can_start_match(snapshot) {
                        <OtherRules {snapshot} {on_control} />
                    }
                    if let Some(switch) = reaction_switch {
                        <ReactionSheet switch={switch.clone()} {on_control} />
                    }
                </div>
            </div>
            <div class="honours">
                { awards(words, snapshot, AWARDS) }
                <p class="hint">{ text::matches_won(words, snapshot) }</p>
                if is_online {
                    { count_for_world(snapshot) }
                }
            </div>
            { rest(words) }
            { confetti(snapshot) }
        </Frame>
    }
}

fn numbers(words: &Words, snapshot: &Rc<Snapshot>, card: Scorecard<'_>) -> Html {
    // Between teams the points decide nothing.
    let columns: &[_] = match snapshot.teams {
        Some(_) => &[Column::TotalScore],
        None => &[Column::Place, Column::TotalScore, Column::Points],
    };
    // The sums of the players' scores do not show which team has won.
    let note = snapshot.teams.and_then(|_| ScorecardText { words, snapshot, card }.note());
    html! {
        <Sheet name={words.all_scores()} class="numbers" button_class="quiet">
            <ScoreTable {snapshot} label={words.final_standings()} {columns} />
            if snapshot.teams.is_some() {
                <p class="why">{ words.team_rule() }{ " " }{ note }</p>
            } else if snapshot.settings.party() {
                <p class="why">{ words.how_to_win_party() }</p>
            }
            if snapshot.late > 0 {
                <p class="why">{ text::fill_in(words.late(), &[], &[snapshot.late]) }</p>
            }
            { awards(words, snapshot, usize::MAX) }
            { match_chart(words, snapshot) }
        </Sheet>
    }
}

/// After a one-sided classic match, offers the host a rematch with Party rules, which make it closer.
fn party_offer(words: &Words, snapshot: &Snapshot, on_control: &Callback<Control>) -> Option<Html> {
    let is_due =
        can_start_match(snapshot) && !snapshot.settings.party() && snapshot.was_one_sided();
    if !is_due {
        return None;
    }
    let party = snapshot.settings.with_party_switched(true);
    let onclick = on_control.reform(move |_| Control::Rematch(party));
    Some(html! { <button class="party" {onclick}>{ words.try_party() }</button> })
}

/// An invisible element by which `static/counter.js` adds this player's presses to the world counter, once a match.
fn count_for_world(snapshot: &Snapshot) -> Html {
    let p = snapshot.pressed.positive;
    let n = snapshot.pressed.negative;
    let match_id = format!("{}/{}", snapshot.invitation.room, snapshot.match_no);
    html! {
        if p + n > 0 {
            <seesaw-world match={match_id} p={p.to_string()} n={n.to_string()} text="" />
        }
    }
}
