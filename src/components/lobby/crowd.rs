//! The players of a pause as characters, which move with their warm-up and carry their reactions.

use game::team::Team;
use game::{PlayerSnapshot, Snapshot};
use yew::prelude::*;

use crate::components::shared::icon::{HOURGLASS, TICK, icon};
use crate::components::shared::name::fitted_name;
use crate::components::shared::reactions::floating;
use crate::components::shared::seesaw::{PlainSeesaw, Rider};
use crate::components::{SnapshotProps, use_words};
use crate::text::{self, Words};
use crate::view_model::{Balance, ConnectionQuality, Mood};

/// The player counts at which the characters shrink by one size.
const SIZES: [usize; 4] = [4, 7, 15, 41];

/// The first size at which a phone's list scrolls.
const SMALL: usize = 3;

/// The player counts at which a TV adds a row.
const TV_ROWS: [usize; 6] = [7, 15, 25, 41, 61, 91];

/// The host keeps the vote of a player who is away, but that vote does not count.
const fn is_ready(player: &PlayerSnapshot) -> bool {
    player.ready && player.connected
}

/// A player's character in the warm-up.
fn warming_up(player: &PlayerSnapshot) -> Rider {
    let (positive, negative) = player.warm_up;
    let mood = Mood::of(i64::from(positive) - i64::from(negative), is_ready(player));
    Rider { colour: player.colour, mood, presses: u64::from(positive) + u64::from(negative) }
}

/// Everybody who is in the game. Each team stands together, and so do those who have none.
#[component]
pub(crate) fn Crowd(SnapshotProps { snapshot }: &SnapshotProps) -> Html {
    let words = use_words();
    let members = |team| snapshot.players.iter().filter(move |it| it.team == team);
    let has_teams = snapshot.settings.teams();
    let mut groups = if has_teams { Team::ALL.map(Some).into() } else { Vec::new() };
    groups.extend(members(None).next().map(|_| None));
    // All groups have the same width and characters of one size, so the largest group decides.
    let largest = groups.iter().map(|&team| members(team).count()).max().unwrap_or(0).max(1);
    let size = SIZES.iter().filter(|&&from| largest * groups.len() >= from).count();
    let per_row = (1..).find(|it| it * it * groups.len().max(1) >= largest).unwrap_or(1);
    let style = format!(
        "--columns: {}; --rows: {}; {}",
        per_row * groups.len(),
        largest.div_ceil(per_row),
        grid_on_tv(largest, groups.len())
    );
    let has_spectator = members(None).any(|player| player.connected);
    let has_away_player = members(None).any(|player| !player.connected);
    let without_team = match (has_spectator, has_away_player) {
        (true, true) => words.without_team(),
        (true, false) => words.also_watching(),
        (false, _) => words.also_away(),
    };
    let is_crowded = groups.len() > Team::ALL.len() && size >= SMALL;
    let group = |&team: &Option<Team>| {
        let heading = text::team(words, team).or(has_teams.then_some(without_team));
        html! {
            <div key={team.map_or(2, |it| it as u8)} data-team={team.map(|it| (it as u8).to_string())}>
                { heading.map(|it| html! { <h2>{ it }</h2> }) }
                <ul class="crowd" role="list" aria-label={heading.unwrap_or(words.players())}
                    data-size={size.to_string()} tabindex="0">
                    { for members(team).map(|player| member(words, player, snapshot)) }
                </ul>
            </div>
        }
    };
    html! {
        <div class="gathering" {style} data-crowded={is_crowded.then_some("")}>{ for groups.iter().map(group) }</div>
    }
}

/// The CSS properties with the rows and columns of each group on a TV, where the crowd fills a wide strip and can't be
/// scrolled. `largest` is the size of the largest group.
fn grid_on_tv(largest: usize, groups: usize) -> String {
    let rows = 1 + TV_ROWS.iter().filter(|&&from| largest * groups >= from).count();
    format!("--groups: {groups}; --tv-rows: {rows}; --tv-columns: {}", largest.div_ceil(rows))
}

fn member(words: &Words, player: &PlayerSnapshot, snapshot: &Snapshot) -> Html {
    let &PlayerSnapshot { id, host, connected, plays, .. } = player;
    let ready = is_ready(player);
    let tags = [
        (id == snapshot.me).then(|| words.you()),
        host.then(|| words.host()),
        (connected && !plays).then(|| words.watching()),
        (!connected).then(|| words.away()),
    ];
    let tags: Vec<_> = tags.into_iter().flatten().collect();
    let sign = |strokes, name| html! { <span class="sign">{ icon(strokes) }<span class="said">{ name }</span></span> };
    let balance = Balance { tilt: Balance::of_warm_up(player.warm_up).tilt, ..Balance::default() };
    let is_slow = ConnectionQuality::of(player) == Some(ConnectionQuality::Slow);
    html! {
        <li key={id.to_bits()} data-away={(!connected).then_some("")} data-ready={ready.then_some("")}
            data-me={(id == snapshot.me).then_some("")} data-player-name={player.name.to_string()}>
            <div class="figure">
                <PlainSeesaw {balance} rider={warming_up(player)} is_small=true />
                { floating(id) }
            </div>
            <p>
                { fitted_name(text::name(words, snapshot, player)) }
                { ready.then(|| sign(TICK, words.is_ready())) }
                { is_slow.then(|| sign(HOURGLASS, words.slow_connection())) }
            </p>
            // Without the dots, "you host" would read as a sentence.
            <p class="tags"><span class="tag">{ tags.join("\u{a0}· ") }</span></p>
        </li>
    }
}
