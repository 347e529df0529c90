//! A game on a big screen, to be read from across the room. It has no controls. The way into the game is always
//! there, so that whoever comes in can play.

use std::rc::Rc;

use game::{Phase, Snapshot};
use seesaw_room::Connection;
use yew::prelude::*;

use super::round::round_on_tv;
use crate::components::{
    Canvas, Caveats, Crowd, DelayedWarning, EarlyEnd, GameCode, QrCode, RoundStory, SharedLink,
    awards, confetti, dots, keycaps, line_up, standing, steps, use_canvas, use_room, use_words,
};
use crate::text::{self, ScorecardText, Words};
use crate::view_model::{self, Page, Scorecard};

/// The awards beside the podium.
const AWARDS: usize = 3;

/// The space beside the podium, in rows of the list of players. An award takes two, and the players come first.
/// More players than fit get lower rows, so that one award always has its place.
const LIST_ROWS: usize = 10;

/// From this number of rounds on, the podium's table takes most of the screen, so that its type stays readable.
const LONG_MATCH: usize = 6;

/// From this number of players on, the invitation in the lobby is smaller, which leaves space for more rows of players.
const CROWDED: usize = 7;

#[derive(PartialEq, Properties)]
pub(crate) struct TvProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) canvas: Canvas,
    pub(crate) link: SharedLink,
}

/// The page of a display, for each page that players see.
#[component]
pub(crate) fn Tv(TvProps { snapshot, canvas, link }: &TvProps) -> Html {
    let words = use_words();
    let canvas_element = use_canvas(canvas);
    let room = use_room();
    let has_code = room.code.is_some();
    let scorecard = Scorecard::of(snapshot);
    let content = match &snapshot.phase {
        Phase::Unknown | Phase::Lobby => lobby(words, snapshot, link, has_code),
        Phase::Countdown { .. } | Phase::Playing { .. } | Phase::Tally { .. } => {
            html! { <>{ canvas_element }{ round_on_tv(words, snapshot, canvas.race()) }</> }
        }
        Phase::Result { .. } => result(words, snapshot),
        Phase::Podium { .. } => podium(words, snapshot, scorecard),
    };
    let page = Page::of(snapshot).section();
    let line = match page {
        Page::Playing => None,
        Page::Lobby if !can_be_joined(snapshot) => None,
        _ => room.waiting_newcomer.clone().or_else(|| text::status(words, snapshot)),
    };
    let has_long_table = page == Page::Podium && scorecard.rounds().count() >= LONG_MATCH;
    let has_wide_table = !has_long_table
        && !scorecard.is_empty()
        && ScorecardText { words, snapshot, card: scorecard }.has_totals();
    html! {
        <main key={page.name()} class="tv" data-shows={page.name()} data-wide-table={has_wide_table.then_some("")}
            data-long-table={has_long_table.then_some("")}
            tabindex="-1" aria-labelledby="heading">
            { content }
            <footer>
                <p class="waiting">{ line }</p>
                if page == Page::Lobby {
                    <p class="hint">{ text::matches_won(words, snapshot) }</p>
                } else if !can_be_joined(snapshot) {
                    <p aria-live="polite" aria-atomic="true"><DelayedWarning warning={text::trouble(words, snapshot)} /></p>
                } else if !snapshot.is_door_closed() {
                    <p class="way-in">{ fitted_address(link.site()) }{ " " }<GameCode /></p>
                }
            </footer>
        </main>
    }
}

/// Whether a newcomer can reach the game, which takes the server and the host.
fn can_be_joined(snapshot: &Snapshot) -> bool {
    snapshot.connection == Connection::Connected { server: true }
}

/// A text with the site's address. The style sheet shrinks it by its width, because a tunnel's address is very long.
fn fitted_address(text: &str) -> Html {
    html! { <span class="site" style={format!("--whole: {}", view_model::text_width(text))}>{ text }</span> }
}

fn lobby(words: &Words, snapshot: &Rc<Snapshot>, link: &SharedLink, has_code: bool) -> Html {
    let is_open = can_be_joined(snapshot) && !snapshot.is_door_closed();
    html! {
        <>
            <div class="welcome" data-crowded={(snapshot.players.len() >= CROWDED).then_some("")}>
                <div>
                    <div class="headline">
                        <h1 id="heading">{ words.title() }</h1>
                        if is_open && !link.local {
                            <p>{ link.reach(words) }</p>
                        }
                    </div>
                    if !can_be_joined(snapshot) {
                        <p class="how" aria-live="polite" aria-atomic="true"><DelayedWarning warning={text::trouble(words, snapshot)} /></p>
                    } else if snapshot.is_door_closed() {
                        <p class="how">{ words.door_is_closed() }</p>
                    } else {
                        if has_code {
                            <p class="how">{ fitted_address(&text::fill(words.go_and_type(), &[link.site()])) }</p>
                        } else {
                            // Until the host holds a code, the link is all there is.
                            <p class="how">{ words.scan() }<small>{ &link.url }</small></p>
                        }
                        <GameCode />
                    }
                </div>
                if is_open {
                    if link.local {
                        <p class="hint">{ words.local_hint() }</p>
                    } else {
                        <QrCode url={link.url.clone()} />
                    }
                }
            </div>
            <EarlyEnd />
            <Crowd {snapshot} />
            <p class="rule">{ keycaps(text::Keys::Arrows.choose(words.tagline())) }{ " " }{ text::settings(words, snapshot.settings) }</p>
        </>
    }
}

/// The winner of the round, and the standings. After the last round it lists that round's scores instead, because the
/// standings would give away the podium.
fn result(words: &Words, snapshot: &Rc<Snapshot>) -> Html {
    let is_party = snapshot.settings.party();
    html! {
        <>
            <div class="title">{ winners_heading(words, snapshot) }{ dots(snapshot) }</div>
            { line_up(words, snapshot) }
            <RoundStory {snapshot} omits_pot={is_party} />
            <div class="list">{ standing(words, snapshot, Scorecard::default()) }{ omitted(words, snapshot) }</div>
            { confetti(snapshot) }
        </>
    }
}

fn podium(words: &Words, snapshot: &Rc<Snapshot>, card: Scorecard<'_>) -> Html {
    let rows = snapshot.teams.map_or_else(|| view_model::ranking(snapshot).len(), |it| it.len());
    // A single round has no scorecard. Its ranking lists the players who may have no step.
    let has_list = !card.is_empty() || rows > 3;
    let room =
        if has_list { (LIST_ROWS.saturating_sub(rows) / 2).clamp(1, AWARDS) } else { AWARDS };
    let layout =
        (view_model::awards(snapshot).is_empty() && !has_list).then_some("without-honours");
    html! {
        <>
            <div class={classes!("title", layout)}>{ winners_heading(words, snapshot) }</div>
            { steps(words, snapshot) }
            <div class="verdict">
                <EarlyEnd />
                <Caveats />
                <p class="why">{ text::matches_won(words, snapshot) }</p>
                <div class="who-is-ready">{ text::who_is_ready(words, snapshot) }</div>
            </div>
            <div class="honours">
                { has_list.then(|| standing(words, snapshot, card)) }
                { omitted(words, snapshot) }
                { awards(words, snapshot, room) }
            </div>
            { confetti(snapshot) }
        </>
    }
}

/// The heading that names the winners. The style sheet shrinks it by its width.
fn winners_heading(words: &Words, snapshot: &Snapshot) -> Html {
    let heading = text::who_won(words, snapshot);
    let style = format!("--whole: {}", view_model::text_width(&heading));
    html! { <h1 id="heading" {style}>{ heading }</h1> }
}

/// Says how many players the list leaves out, if any.
fn omitted(words: &Words, snapshot: &Snapshot) -> Html {
    let count = view_model::omitted_on_display(snapshot) as u64;
    html! {
        if count > 0 {
            <p class="omitted">{ text::more_players(words, count) }</p>
        }
    }
}
