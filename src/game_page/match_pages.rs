//! Chooses among the pages of a match, of a duel and of a TV.

use std::rc::Rc;

use game::Snapshot;
use yew::prelude::*;

use super::playing::Playing;
use super::view::{friends_label, reactions};
use super::{GamePage, Msg, entry, sharing};
use crate::browser::address;
use crate::memory::person;
use crate::pages::{Duel, Podium, Round, RoundResult, SoloResult, Tv, Undecided, undecided_on_tv};
use crate::view_model::{Company, Page, Route};

pub(super) fn draw(
    game: &GamePage,
    ctx: &Context<GamePage>,
    snapshot: &Rc<Snapshot>,
    playing: &Playing,
) -> Html {
    let words = ctx.props().language.words();
    let (shown, records, driver) = (playing.shown(), playing.records(), playing.driver());
    let (props, reach, origin) = (ctx.props(), shown.reach(), game.surroundings.origin.as_deref());
    let on_control = ctx.link().callback(Msg::Control);
    let reaction_switch = || props.game.map(|_| reactions(ctx));
    // The way to challenge a friend, if a round of this player is known.
    let challenge = || {
        html! {
            if let Some(packed) = playing.challenge() {
                <sharing::Challenge url={address::link_to_challenge(&packed, origin)} />
            }
        }
    };
    match shown.page() {
        _ if props.is_display && reach.is_undecided => undecided_on_tv(words, snapshot),
        _ if props.is_display => html! {
            <Tv {snapshot} canvas={driver.canvas()} link={sharing::game_link(snapshot.invitation, origin)} />
        },
        Page::Result | Page::Podium if reach.is_undecided => {
            html! { <Undecided {snapshot} {on_control} /> }
        }
        Page::Result if shown.company() == Company::Bots => html! {
            <SoloResult {snapshot} recording={records.recording().clone()} progress={records.progress().clone()}
                is_challenge={matches!(address::route(), Route::Challenge(_))}
                challenge={challenge()} on_again={ctx.link().callback(|_| Msg::Entry(entry::Msg::Again))}
                friends_label={friends_label(words, props)} on_friends={props.on_start.reform(|_| person::suggestion())} />
        },
        Page::Result => html! {
            <RoundResult {snapshot} recording={records.recording().clone()} best={records.best()}
                fouls={reach.penalty.fouls} reaction_switch={reaction_switch()} {on_control} />
        },
        Page::Podium => html! {
            <Podium {snapshot} reaction_switch={reaction_switch()} challenge={challenge()} {on_control} />
        },
        _ if shown.company() == Company::Partner => {
            html! { <Duel {snapshot} canvas={driver.canvas()} on_press={driver.on_press_in_seats()} /> }
        }
        _ => {
            let is_solo = shown.company() == Company::Bots;
            html! {
                <Round {snapshot} {is_solo} canvas={driver.canvas()} penalty={reach.penalty} on_press={driver.on_press()} />
            }
        }
    }
}
