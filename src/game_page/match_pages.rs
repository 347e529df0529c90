//! Chooses among the pages of a match, of a duel and of a TV.

use practice::Ghost;
use yew::prelude::*;

use super::controls::{reactions, sound_offer, sound_offer_for_beat};
use super::playing::Playing;
use super::{GamePage, Msg, challenge, entry, sharing};
use crate::browser::address;
use crate::pages::{Duel, Podium, Round, RoundResult, SoloResult, Tv, Undecided, undecided_on_tv};
use crate::text;
use crate::view_model::{FinishedRound, GameMode, GameView, Page, Recording, Route};

/// Renders the current page of a match. For a display or a duel, this includes the lobby.
pub(super) fn draw(
    game_page: &GamePage,
    ctx: &Context<GamePage>,
    view: &GameView,
    playing: &Playing,
) -> Html {
    let words = ctx.props().language.words();
    let shown = playing.shown();
    let records = playing.records();
    let driver = playing.driver();
    let props = ctx.props();
    let snapshot = &view.snapshot;
    let shareable_origin = game_page.window_state.shareable_origin.as_deref();
    let on_control = ctx.link().callback(Msg::Control);
    // Only an online game has reactions.
    let reaction_switch = || game_page.is_online(ctx).then(|| reactions(ctx));

    match shown.page() {
        _ if props.mode.is_display() && view.is_undecided => undecided_on_tv(words, snapshot),
        _ if props.mode.is_display() => html! {
            <Tv {snapshot} canvas={driver.canvas()}
                link={sharing::game_link(snapshot.invitation, shareable_origin)} />
        },
        Page::Result | Page::Podium if view.is_undecided => {
            html! { <Undecided {snapshot} {on_control} /> }
        }
        Page::Result if let Some(round) = playing.finished_round() => {
            solo_result(game_page, ctx, &round, records.recording().clone())
        }
        Page::Result => html! {
            <RoundResult {snapshot} recording={records.recording().clone()} best={records.best()}
                fouls={view.penalty.fouls} reaction_switch={reaction_switch()} {on_control} />
        },
        Page::Podium => html! {
            <Podium {snapshot} reaction_switch={reaction_switch()}
                challenge={challenge_sheet(game_page, playing.challenge(), words.challenge_of_match())} {on_control} />
        },
        _ if shown.mode() == GameMode::Duel => {
            html! { <Duel {snapshot} canvas={driver.canvas()} on_press={driver.on_press_in_seats()} /> }
        }
        _ => {
            let is_solo = shown.mode() == GameMode::Practice;
            html! {
                <Round {snapshot} {is_solo} canvas={driver.canvas()} penalty={view.penalty} on_press={driver.on_press()}
                    sound_offer={sound_offer_for_beat(ctx, snapshot)} />
            }
        }
    }
}

/// The result of a round against bots or a ghost.
pub(super) fn solo_result(
    game_page: &GamePage,
    ctx: &Context<GamePage>,
    round: &FinishedRound,
    recording: Recording,
) -> Html {
    let words = ctx.props().language.words();
    html! {
        <SoloResult snapshot={&round.snapshot} {recording} progress={round.progress.clone()}
            is_challenge={matches!(address::route(), Route::Challenge(_))}
            challenge={challenge_sheet(game_page, challenge::best_round(round), words.challenge_sentence())}
            sound_offer={sound_offer(ctx)}
            on_again={game_page.to_front(ctx).reform(|_| entry::Msg::PractiseAgain)}
            friends_label={game_page.friends_label(words)} on_friends={game_page.on_friends(ctx)} />
    }
}

/// The sheet that challenges a friend to beat `round`, if there is one. `template` says which round that is, and its
/// score.
fn challenge_sheet(game_page: &GamePage, round: Option<Ghost>, template: &str) -> Html {
    let Some(round) = round else { return Html::default() };
    let shareable_origin = game_page.window_state.shareable_origin.as_deref();
    let url = address::link_to_challenge(&round.encode(), shareable_origin);
    let sentence = text::fill_in(template, &[], &[round.balanced()]);
    html! { <sharing::Challenge {url} {sentence} /> }
}
