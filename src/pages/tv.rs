//! A game on a big screen, to be read from across the room. It has no controls. The way into the game is always
//! there, so that whoever comes in can play.

use std::rc::Rc;

use game::{Connection, Phase, Snapshot};
use protocol::id::PlayerId;
use yew::prelude::*;

use super::round::round_on_tv;
use crate::components::{
    Lasting, SharedLink, Standing, Verdict, awards, confetti, crowd, dots, heading, join_code,
    keycaps, of_room, pouring, qr_code, steps,
};
use crate::text::{self, words};
use crate::view_model::{self, Page, Race};

/// The awards beside the podium.
const AWARDS: usize = 4;

/// The page of a display, for each page that players see.
pub(crate) fn tv(snapshot: &Rc<Snapshot>, race: Race, link: &SharedLink) -> Html {
    let content = match &snapshot.phase {
        Phase::Unknown | Phase::Lobby => lobby(snapshot, link),
        Phase::Countdown { .. } | Phase::Playing { .. } | Phase::Tally { .. } => {
            round_on_tv(snapshot, race)
        }
        Phase::Result { winners, .. } => result(snapshot, winners),
        Phase::Podium { winners } => podium(snapshot, winners),
    };
    let page = Page::of(snapshot).heading_of();
    let line = match page {
        Page::Playing if view_model::is_swapped(snapshot) => words().sides_swapped().into(),
        Page::Playing => String::new(),
        _ => text::waiting_in_pause(snapshot),
    };
    html! {
        <main key={page.name()} class="tv" data-shows={page.name()}>
            { content }
            <footer>
                <p class="waiting">{ line }</p>
                if page != Page::Lobby && !can_be_joined(snapshot) {
                    <p role="status"><Lasting warning={text::trouble(snapshot)} /></p>
                } else if page != Page::Lobby && !snapshot.door_closed {
                    <p class="way-in">{ site(link) }{ " " }{ join_code() }</p>
                }
            </footer>
        </main>
    }
}

/// Whether a newcomer can reach the game, which takes the server and the host.
fn can_be_joined(snapshot: &Snapshot) -> bool {
    snapshot.connection == Connection::Connected { server: true }
}

/// The address of the game's site, without what need not be typed.
fn site(link: &SharedLink) -> String {
    let address = link.url.split('#').next().unwrap_or_default();
    address.split_once("//").map_or(address, |(_, rest)| rest).trim_end_matches('/').into()
}

fn lobby(snapshot: &Snapshot, link: &SharedLink) -> Html {
    let (site, url) = (site(link), link.url.clone());
    // A host of an older version holds no code, and then the link is all there is.
    let how = of_room(move |room| match room.code {
        Some(_) => html! { <p class="how">{ text::fill(words().go_and_type(), &[&site]) }</p> },
        None => html! { <p class="how">{ words().scan() }<small>{ &url }</small></p> },
    });
    html! {
        <>
            <div class="welcome">
                <div>
                    { heading(words().title()) }
                    if !can_be_joined(snapshot) {
                        <p class="how" role="status"><Lasting warning={text::trouble(snapshot)} /></p>
                    } else if snapshot.door_closed {
                        <p class="how">{ words().door_is_closed() }</p>
                    } else {
                        { how }
                        { join_code() }
                    }
                </div>
                if link.local {
                    <p class="hint">{ words().local_hint() }</p>
                } else if can_be_joined(snapshot) && !snapshot.door_closed {
                    { qr_code(&link.url) }
                }
            </div>
            { crowd(snapshot) }
            <p class="rule">{ keycaps(words().tagline()) }{ " " }{ text::settings(snapshot.settings) }</p>
            <p class="hint">{ text::matches_won(snapshot) }</p>
        </>
    }
}

fn result(snapshot: &Rc<Snapshot>, winners: &[PlayerId]) -> Html {
    html! {
        <>
            <div class="title">
                { heading(text::round_won(&text::winners(snapshot, winners), snapshot.round)) }
                { dots(snapshot) }
            </div>
            { pouring(snapshot, winners) }
            <Verdict {snapshot} />
            <Standing {snapshot} />
            { confetti(snapshot, winners) }
        </>
    }
}

fn podium(snapshot: &Snapshot, winners: &[PlayerId]) -> Html {
    let layout = view_model::awards(snapshot).is_empty().then_some("without-awards");
    html! {
        <>
            <div class={classes!("title", layout)}>{ heading(text::match_won(&text::winners(snapshot, winners))) }</div>
            { steps(snapshot) }
            <div class="verdict"><p class="why">{ text::matches_won(snapshot) }</p></div>
            <div class="honours">{ awards(snapshot, AWARDS) }</div>
            { confetti(snapshot, winners) }
        </>
    }
}
