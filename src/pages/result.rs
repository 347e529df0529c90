//! The page with the result of a round: who takes the pot, and the reader's own place. The numbers are one tap away.

use game::{Control, Phase, Snapshot};
use yew::prelude::*;

use super::parts::{deserted, main_action, own_place, trouble, waiting};
use crate::components::{
    Opener, chart, columns_of_result, confetti, dots, duel, facts, frame, heading, pouring,
    ranking, reaction_sheet, sheet, standings,
};
use crate::text::{self, words};
use crate::view_model::{self, Best, Page, Recording};

/// What a result knows of its reader.
pub(crate) struct Occasion {
    /// This person's best score, if it is to be shown.
    pub(crate) best: Option<Best>,
    /// This player's presses on red.
    pub(crate) fouls: u32,
    /// What can be shared.
    pub(crate) more: Html,
    /// The switch for reactions; `None` in a practice, where nobody would see them or get ready.
    pub(crate) reactions: Option<Html>,
}

/// The winners, this player's place and the next step; nothing outside of [`Phase::Result`]. `best` is this person's
/// best score, if it is to be shown, `more` what can be shared, and `reactions` the switch for these.
pub fn result(
    snapshot: &Snapshot,
    recording: &Recording,
    best: Option<Best>,
    more: Html,
    reactions: Html,
    on_control: &Callback<Control>,
) -> Html {
    result_of(
        snapshot,
        recording,
        Occasion { best, fouls: 0, more, reactions: Some(reactions) },
        on_control,
    )
}

/// The same for any occasion.
pub(crate) fn result_of(
    snapshot: &Snapshot,
    recording: &Recording,
    occasion: Occasion,
    on_control: &Callback<Control>,
) -> Html {
    let Phase::Result { winners, last } = &snapshot.phase else { return Html::default() };
    let Occasion { best, fouls, more, reactions } = occasion;
    let next = if *last { words().to_the_podium() } else { words().next_round() };
    // A round needs two players.
    let can_go_on = *last || view_model::waited_for(snapshot).count() > 1;
    let feat =
        snapshot.player(snapshot.me).and_then(|me| view_model::feat(snapshot, me, best, fouls));
    let duel = duel(snapshot).filter(|_| snapshot.settings.rounds() == 1 && reactions.is_none());
    let numbers = html! {
        <>
            <p class="why">{ text::why(snapshot, winners) }</p>
            <p>{ text::so_far(snapshot) }</p>
            { standings(words().results(), columns_of_result(snapshot, *last), snapshot) }
            { facts(snapshot) }
            { view_model::chart::of_round(snapshot, recording)
                .map(|course| chart(words().course_of_round(), words().after_seconds(), &course)) }
        </>
    };
    let content = html! {
        <>
            <div class="title">
                { heading(text::round_won(&text::winners(snapshot, winners), snapshot.round)) }
                { dots(snapshot) }
            </div>
            { duel.clone().unwrap_or_else(|| pouring(snapshot, winners)) }
            <div class="verdict">
                { trouble(snapshot) }
                { deserted(snapshot, on_control).unwrap_or_default() }
                { own_place(snapshot) }
                <p>{ text::team_scores(snapshot) }</p>
                <p class="feat">{ feat.map(text::feat) }</p>
                <p class="hint">{ text::remarks(snapshot) }</p>
            </div>
            <div class="actions">
                { main_action(snapshot, can_go_on.then_some((next, Control::Next)), on_control) }
                if reactions.is_some() || snapshot.next_in.is_some() { { waiting(snapshot) } }
                <div class="links">
                    { sheet("numbers", Opener::Text("quiet"), words().all_scores(), numbers) }
                    { more }
                    { reactions.map(|switch| reaction_sheet(switch, on_control)) }
                </div>
            </div>
            if duel.is_none() {
                { ranking(snapshot, words().score(), &view_model::ranking(snapshot), |player| player.balanced) }
            }
            { confetti(snapshot, winners) }
        </>
    };
    frame(Page::Result, content)
}
