//! The classic game of Seesaw: hit ← and → as fast as you can, in balance.
//!
//! Every page has a copy of the state, changes its own part of it, and applies the same rules to it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use seesaw_yew::crdt::{Error, Max, PnCounter, lattice};
use seesaw_yew::{PlayerId, Replica, Room, RoomHandle};
use seesaw_yew::{use_connection, use_members, use_room, use_selector};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsCast;
use yew::prelude::*;

const ROUND_LENGTH: Duration = Duration::from_secs(15);
const ROUNDS_PER_MATCH: usize = 3;

// ---- The state ----

/// All rounds so far, numbered from 0. Two copies merge round by round.
type Game = BTreeMap<usize, Round>;

lattice! {
    #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
    struct Round {
        /// On the room's clock. If two hosts start the same round, the later end wins.
        ends_at: Max<Duration>,
        /// → increments (P), and ← decrements (N). A `Replica` is one page load of a player.
        presses: PnCounter<Replica>,
    }
}

#[derive(Clone, Copy)]
enum Arrow {
    Left,
    Right,
}

// ---- The changes. Each returns a delta: a small `Game` that every page merges into its copy. ----

/// Returns an empty delta, which changes nothing, while a round is running.
fn start_round(game: &Game, now: Duration) -> Game {
    if running_round(game, now).is_some() {
        return Game::new();
    }
    let round = Round { ends_at: Max::new(now + ROUND_LENGTH), presses: PnCounter::new() };
    let number = game.keys().last().map_or(0, |last| last + 1);
    Game::from([(number, round)])
}

fn press(game: &Game, me: Replica, arrow: Arrow, now: Duration) -> Result<Game, Error> {
    let Some((&number, round)) = running_round(game, now) else {
        return Ok(Game::new());
    };
    // The delta has this replica's new total, so merging it twice does no harm.
    let mut counter = round.presses.clone();
    let presses = match arrow {
        Arrow::Right => counter.increment_delta(me, 1)?,
        Arrow::Left => counter.decrement_delta(me, 1)?,
    };
    Ok(Game::from([(number, Round { ends_at: round.ends_at.clone(), presses })]))
}

// ---- The rules ----

fn time_left(round: &Round, now: Duration) -> Duration {
    round.ends_at.value().saturating_sub(now)
}

fn running_round(game: &Game, now: Duration) -> Option<(&usize, &Round)> {
    game.last_key_value().filter(|(_, round)| !time_left(round, now).is_zero())
}

/// The rounds of the latest match.
fn current_match(game: &Game) -> Vec<Round> {
    let rounds = Vec::from_iter(game.values().cloned());
    rounds.chunks(ROUNDS_PER_MATCH).last().unwrap_or_default().to_vec()
}

/// Each player's P and N. A player who has reloaded has several replicas.
fn counts(round: &Round) -> BTreeMap<PlayerId, (u64, u64)> {
    let mut counts = BTreeMap::new();
    for (replica, p, n) in round.presses.iter() {
        let (total_p, total_n) = counts.entry(replica.player).or_insert((0, 0));
        *total_p += p;
        *total_n += n;
    }
    counts
}

fn score(p: u64, n: u64) -> u64 {
    p.min(n)
}

fn pot(round: &Round) -> u128 {
    round.presses.positive().min(round.presses.negative())
}

/// The highest score wins, and then the better balance. Nobody wins without a score.
fn round_winners(round: &Round) -> Vec<PlayerId> {
    let mut ranks = BTreeMap::new();
    for (player, (p, n)) in counts(round) {
        if score(p, n) > 0 {
            ranks.insert(player, (score(p, n), Reverse(p.abs_diff(n))));
        }
    }
    leaders(&ranks)
}

/// Each winner of a finished round takes its whole pot.
fn points(rounds: &[Round], now: Duration) -> BTreeMap<PlayerId, u128> {
    let mut points = BTreeMap::new();
    for round in rounds.iter().filter(|round| time_left(round, now).is_zero()) {
        for winner in round_winners(round) {
            *points.entry(winner).or_default() += pot(round);
        }
    }
    points
}

/// The players who share the highest value.
fn leaders<T: Ord>(values: &BTreeMap<PlayerId, T>) -> Vec<PlayerId> {
    let highest = values.values().max();
    values.keys().copied().filter(|player| values.get(player) == highest).collect()
}

// ---- The view ----

/// The time on the room's clock. The component renders ten times a second.
#[hook]
fn use_now() -> Duration {
    let component = use_force_update();
    use_effect_with((), |()| {
        let timer = Interval::new(100, move || component.force_update());
        || drop(timer)
    });
    use_room::<Game>().now()
}

fn names(room: &RoomHandle<Game>, players: &[PlayerId]) -> String {
    if players.is_empty() {
        return "Nobody".into();
    }
    let name = |&player| room.name_of(player).unwrap_or("Somebody".into()).to_string();
    Vec::from_iter(players.iter().map(name)).join(" and ")
}

#[component]
fn Clock() -> Html {
    let rounds = use_selector(current_match);
    let now = use_now();
    let Some(round) = rounds.last() else {
        return html! { <h2>{ "Ready?" }</h2> };
    };
    let seconds = time_left(round, now).as_millis().div_ceil(1_000);
    html! { <h2>{ format!("Round {} of {ROUNDS_PER_MATCH} · {seconds} s", rounds.len()) }</h2> }
}

#[component]
fn Arrows() -> Html {
    let room = use_room::<Game>();
    let now = use_now();
    let disabled = use_selector(move |game| running_round(game, now).is_none());
    let clock = room.clone();
    let on_arrow = room.callback_with(move |game, me, arrow| press(game, me, arrow, clock.now()));

    let on_key = on_arrow.clone();
    use_effect_with(room, |_| {
        let listener = EventListener::new(&gloo::utils::window(), "keydown", move |event| {
            let event: &KeyboardEvent = event.unchecked_ref();
            // A held key counts once.
            if event.repeat() {
                return;
            }
            match event.key().as_str() {
                "ArrowLeft" => on_key.emit(Arrow::Left),
                "ArrowRight" => on_key.emit(Arrow::Right),
                _ => {}
            }
        });
        || drop(listener)
    });

    // Browsers send no `click` while two thumbs touch the screen. A keyboard uses its own arrows.
    html! {
        <p class="arrows">
            <button {disabled} tabindex="-1" onpointerdown={on_arrow.reform(|_| Arrow::Left)}>{ "←" }</button>
            <button {disabled} tabindex="-1" onpointerdown={on_arrow.reform(|_| Arrow::Right)}>{ "→" }</button>
        </p>
    }
}

#[component]
fn Scores() -> Html {
    let room = use_room::<Game>();
    let members = use_members();
    let rounds = use_selector(current_match);
    let points = points(&rounds, use_now());
    let counts = rounds.last().map(counts).unwrap_or_default();

    // Each tab is a member, and so a player. Those who have left keep their presses and points.
    let mut players = BTreeSet::from_iter(members.iter().map(|member| member.id));
    players.extend(counts.keys());
    players.extend(points.keys());

    let row = |player| {
        let (p, n) = counts.get(&player).copied().unwrap_or_default();
        let is_me = player == room.me().player;
        html! {
            <tr class={is_me.then_some("me")}>
                <th>{ names(&room, &[player]) }{ is_me.then_some(" (you)") }</th>
                <td>{ n }</td>
                <td>{ p }</td>
                <td>{ score(p, n) }</td>
                <td>{ points.get(&player).copied().unwrap_or(0) }</td>
            </tr>
        }
    };
    html! {
        <table>
            <thead><tr>for title in ["Player", "← N", "P →", "Score", "Points"] { <th>{ title }</th> }</tr></thead>
            <tbody>{ for players.into_iter().map(row) }</tbody>
        </table>
    }
}

#[component]
fn Winners() -> Html {
    let room = use_room::<Game>();
    let rounds = use_selector(current_match);
    let now = use_now();
    let finished = rounds.last().filter(|round| time_left(round, now).is_zero());
    html! {
        <div role="status">
            if let Some(round) = finished {
                <p>{ format!("{} won the pot of {}.", names(&room, &round_winners(round)), pot(round)) }</p>
                if rounds.len() == ROUNDS_PER_MATCH {
                    <p>{ format!("{} won the match!", names(&room, &leaders(&points(&rounds, now)))) }</p>
                }
            }
        </div>
    }
}

#[component]
fn Start() -> Html {
    let room = use_room::<Game>();
    let connection = use_connection();
    let is_host = use_members().iter().any(|member| member.is_me && member.is_host);
    let now = use_now();
    let is_running = use_selector(move |game| running_round(game, now).is_some());
    let clock = room.clone();
    let start = room.callback(move |game, _| start_round(game, clock.now()));
    html! {
        <>
            if is_host {
                <button disabled={is_running} onclick={start}>{ "Start a round" }</button>
            } else if !is_running {
                <p>{ "The host starts the next round." }</p>
            }
            <p><small>{ format!("Status: {connection}.") }</small></p>
        </>
    }
}

#[component]
fn App() -> Html {
    html! {
        <Room<Game> application="mini-game" keep=false>
            <main>
                <h1>{ "Mini Seesaw" }</h1>
                <p>{ "Send this page's address to a friend. Then hit ← and →: your lower count is your score." }</p>
                <Clock />
                <Arrows />
                <Winners />
                <Scores />
                <Start />
            </main>
        </Room<Game>>
    }
}

fn main() {
    yew::Renderer::<App>::new().render();
}

#[cfg(test)]
mod tests;
