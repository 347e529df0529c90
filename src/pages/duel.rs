//! The page of a duel, from the wait for both players to the tally: a half of the screen for each.

use std::rc::Rc;

use game::{Phase, Snapshot};
use yew::prelude::*;

use crate::components::canvas;
use crate::components::{Canvas, LostFocus, Paddles, keycaps, use_canvas, use_keys, use_words};
use crate::text::{self, Keys, Words};
use crate::view_model::canvas::Drawable;
use crate::view_model::{self, Duellist, Press, Seat};

#[derive(PartialEq, Properties)]
pub(crate) struct DuelProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) canvas: Canvas,
    /// Takes the touches of each seat's paddles, in the order of [`Seat::ALL`].
    pub(crate) on_press: [Callback<Press>; 2],
}

/// The two halves, with the clock between them. The match starts when both players have pressed both sides.
#[component]
pub(crate) fn Duel(DuelProps { snapshot, canvas, on_press }: &DuelProps) -> Html {
    let words = use_words();
    let keys = use_keys();
    let canvas_element = use_canvas(canvas);
    let title = match snapshot.phase {
        Phase::Lobby => words.duel_start().into(),
        Phase::Countdown { .. } => words.get_ready().into(),
        _ => text::round_of(words, snapshot),
    };
    let clock = match snapshot.phase {
        Phase::Countdown { left } => Some((words.countdown(), view_model::count(snapshot, left))),
        Phase::Playing { left } => Some((words.time_left(), view_model::seconds(left))),
        _ => None,
    };
    // A click takes the focus from `ArrowKeys`, and screen readers must still pass the arrow keys to the page.
    html! {
        <div class="frame">
            <main data-layout="duel" tabindex="-1" aria-labelledby="heading">
                <div class="duel" role="application" tabindex="-1">
                    { canvas_element }
                    <div class="referee">
                        <h1 id="heading">{ title }</h1>
                        if let Some((label, seconds)) = clock {
                            <strong role="timer" aria-label={label}>{ seconds }</strong>
                        }
                    </div>
                    { for Seat::ALL.map(|seat| half(words, keys, snapshot, seat, &on_press[seat as usize])) }
                    <LostFocus />
                </div>
            </main>
        </div>
    }
}

fn half(
    words: &Words,
    keys: Keys,
    snapshot: &Snapshot,
    seat: Seat,
    on_press: &Callback<Press>,
) -> Html {
    let Some(player) = seat.player(snapshot) else { return Html::default() };
    let Duellist { balance, is_ready, .. } = Duellist::of(player, snapshot);
    html! {
        <section class="half" data-colour={u8::from(player.colour).to_string()} aria-label={player.name.to_string()}
            data-player-name={player.name.to_string()}>
            <h2>
                <span class="name">{ player.name.as_str() }</span>
                if is_ready {
                    <span class="ready">{ words.is_ready() }</span>
                } else if snapshot.phase != Phase::Lobby {
                    { canvas::score(player) }
                }
            </h2>
            { canvas::counts(balance) }
            { canvas::seesaw(words, Drawable::Duellist(player.id)) }
            <p class="hint">{ keycaps(keys.of_seat(words, seat)) }</p>
            <Paddles {on_press} />
        </section>
    }
}
