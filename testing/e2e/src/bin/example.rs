//! Measures how soon a click in `examples/shared-counter` is on the screens of seven other members, for `cargo xtask
//! bench example`. The same browsers take turns with bare pages, which only forward a number and draw it.
//!
//! # Method
//!
//! Eight browsers join one room, and one of the guests clicks every 107 ms. The figure is how long each click takes to
//! change the number in the other browsers' DOM.

use std::rc::Rc;

use anyhow::{Result, ensure};
use e2e::{
    Player, Testbed, connect_bare_pages, example, for_each_player, percentile, print_table,
    run_scenario, wait::until_page,
};
use serde_json::json;

/// The first hosts, and the second clicks.
const NAMES: [&str; 8] = ["Ana", "Ben", "Cat", "Dan", "Eva", "Fay", "Gus", "Hal"];

const TURNS: usize = 3;
const CLICKS: usize = 60;

/// Records in `shownAt[n]` when an element first shows more than n. All browsers read the same machine's clock.
const WATCH: &str = "const element = document.querySelector(arguments[0]);
    window.shownAt = [];
    new MutationObserver(() => {
        while (shownAt.length < Number(element.textContent))
            shownAt.push(performance.timeOrigin + performance.now());
    }).observe(element, { subtree: true, childList: true, characterData: true });";

/// Counts up, at an interval that is no multiple of a frame. Resolves to the times of the clicks.
const CLICK: &str = "return (async clicks => {
        const times = [], plus = [...document.querySelectorAll('button')].at(-1);
        while (times.length < clicks) {
            await new Promise(resolve => setTimeout(resolve, 107));
            times.push(performance.timeOrigin + performance.now());
            if (plus) plus.click(); else dispatchEvent(new KeyboardEvent('keydown'));
        }
        return times;
    })(arguments[0])";

/// The name of each case, and the options of its server if it runs the example.
const CASES: [(&str, Option<&[&str]>); 3] = [
    ("bare pages", None),
    ("the example, direct", Some(&[])),
    ("the example, relayed", Some(&["--relay-only"])),
];

fn main() -> Result<()> {
    let delays = run_scenario("example", async |testbed| {
        let players = testbed.players(NAMES).await?;
        let mut delays = CASES.map(|_| Vec::new());
        for _ in 0..TURNS {
            for ((_, options), delays) in CASES.iter().zip(&mut delays) {
                let selector = connect(testbed, &players, *options).await?;
                delays.extend(click_and_watch(&players, selector).await?);
            }
        }
        Ok(delays)
    })?;
    let row = |((name, _), delays): (&(&str, _), &Vec<f64>)| {
        json!([name, percentile(delays, 50), percentile(delays, 95)])
    };
    let rows: Vec<_> = CASES.iter().zip(&delays).map(row).collect();
    print_table(&["click → the other 7 screens", "median, in ms", "95 %, in ms"], &rows);
    Ok(())
}

/// Connects all pages. Returns the selector of the element with the number.
async fn connect(
    testbed: &Testbed,
    players: &[Rc<Player>],
    options: Option<&[&str]>,
) -> Result<&'static str> {
    let Some(options) = options else {
        return connect_bare_pages(players).await.map(|()| "[data-player-name=Ben]");
    };
    let mut address = example::serve(testbed, options).await?.address().to_owned();
    for player in players {
        address = example::enter(player, &address).await?;
    }
    example::wait_for_all(&Vec::from_iter(players.iter().map(Rc::as_ref)), 0).await?;
    Ok("output")
}

async fn click_and_watch(players: &[Rc<Player>], selector: &str) -> Result<Vec<f64>> {
    for_each_player(players, async |it| {
        it.browser().script::<()>(WATCH, vec![selector.into()]).await
    })
    .await?;
    let clicks: Vec<f64> = players[1].browser().script(CLICK, vec![CLICKS.into()]).await?;
    let mut delays = Vec::new();
    for watcher in players.iter().filter(|player| player.name() != NAMES[1]) {
        until_page(watcher, &format!("shownAt.length >= {CLICKS}")).await?;
        let shown: Vec<f64> = watcher.browser().script("return shownAt", vec![]).await?;
        ensure!(shown.len() == CLICKS, "{} shows {}", watcher.name(), shown.len());
        delays.extend(shown.iter().zip(&clicks).map(|(shown, clicked)| shown - clicked));
    }
    Ok(delays)
}
