//! Facts about a round besides its counts, and the awards of a match.

use game::{PlayerSnapshot, Snapshot};
use yew::prelude::*;

use crate::components::shared::mark::character;
use crate::text::{self, Words};
use crate::view_model::{self, Award, Mood, Scorecard};

/// The fastest player, then any players whose presses look automated, then the most even player.
pub(crate) fn facts(words: &Words, snapshot: &Snapshot) -> Html {
    let pace = |player| view_model::pace_tenths(player, snapshot.round_length());
    let fastest = view_model::fastest(snapshot).map(|player| {
        let is_doubtful = view_model::is_faster_than_hands(pace(player));
        let term = if is_doubtful { words.faster_than_hands() } else { words.fastest() };
        fact(words, snapshot, term, text::decimal(words, pace(player)), player)
    });
    let mechanical = snapshot.players.iter().filter(|player| player.is_mechanical);
    let mechanical = mechanical
        .map(|it| fact(words, snapshot, words.mechanical(), text::decimal(words, pace(it)), it));
    let most_even = view_model::most_even(snapshot).map(|player| {
        let even = text::decimal(words, view_model::even_permille(player)) + "\u{202f}%";
        fact(words, snapshot, words.most_even(), even, player)
    });
    html! { <dl class="facts">{ for fastest.into_iter().chain(mechanical).chain(most_even) }</dl> }
}

/// The first awards of a match, this player's own before all others.
pub(crate) fn awards(words: &Words, snapshot: &Snapshot, max_awards: usize) -> Html {
    let (own, others): (Vec<_>, Vec<_>) =
        view_model::awards(snapshot).into_iter().partition(|award| award.player == snapshot.me);
    let item = |award: Award| {
        let player = snapshot.player(award.player)?;
        let sentence = text::award(
            words,
            award,
            &text::name(words, snapshot, player),
            Scorecard::of(snapshot),
        );
        Some(html! { <li>{ character(player.colour, Mood::Glad) }<span>{ sentence }</span></li> })
    };
    let items = own.into_iter().chain(others).take(max_awards).filter_map(item);
    html! { <ul class="awards" role="list" aria-label={words.awards()}>{ for items }</ul> }
}

/// A number with its meaning and its player.
fn fact(
    words: &Words,
    snapshot: &Snapshot,
    term: &'static str,
    number: String,
    player: &PlayerSnapshot,
) -> Html {
    html! {
        <div>
            <dt>{ term }</dt>
            <dd class="number">{ number }</dd>
            <dd>{ character(player.colour, Mood::Glad) }<span class="name">{ text::name(words, snapshot, player) }</span></dd>
        </div>
    }
}
