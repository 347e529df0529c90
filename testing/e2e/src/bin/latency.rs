//! Measures how soon a press is on the others' screens while everybody presses, for `cargo xtask bench
//! latency`: with two and four pages, and beside them with as many pages that have no game. It also
//! measures how long two players need to prove to each other who they are, and a player for its hash chains.

use std::{rc::Rc, time::Duration};

use anyhow::{Result, ensure};
use e2e::{
    Device, Player, connect_bare_pages, for_each_player, gather_in_lobby, percentile, print_table,
    round_length, run_scenario, start_match,
};
use futures_util::future::try_join_all;
use serde_json::{Value, json};

/// The numbers of players. More browsers on one machine would measure its processors, and not the game.
const PLAYERS: [usize; 2] = [2, 4];

/// How often each player presses.
const PRESSES: u32 = 120;

/// This is about as fast as a person can press.
const PRESSES_A_SECOND: u32 = 16;

/// The names of the players. The first hosts.
const NAMES: [&str; 4] = ["Ana", "Ben", "Cat", "Dan"];

/// How many handshakes are measured.
const HANDSHAKES: usize = 20;

/// Records how long each handshake takes on this page, in milliseconds. The page sends its hello when the
/// control channel opens, and then its proof. It sends a third message only after it has accepted the peer.
const RECORD_HANDSHAKES: &str = "{
    window.handshakes = [];
    const sent = new WeakMap();
    const send = RTCDataChannel.prototype.send;
    RTCDataChannel.prototype.send = function (data) {
        if (this.label === 'control') {
            const times = sent.get(this) ?? [];
            sent.set(this, times);
            if (times.push(performance.now()) === 3) handshakes.push(times[2] - times[0]);
        }
        return send.call(this, data);
    };
}";

/// How often the hash chains are measured, each time in a new browser.
const CHAINS: usize = 5;

/// Records the time from the last message to the last request for a signature, in milliseconds. A guest that is
/// told of a round makes its hash chains, and then has their roots signed.
const RECORD_CHAINS: &str = "{
    let receivedAt;
    const create = RTCPeerConnection.prototype.createDataChannel;
    RTCPeerConnection.prototype.createDataChannel = function (...options) {
        const channel = create.apply(this, options);
        channel.addEventListener('message', () => { receivedAt = performance.now(); });
        return channel;
    };
    const sign = crypto.subtle.sign.bind(crypto.subtle);
    crypto.subtle.sign = (...parts) => {
        window.chains = performance.now() - receivedAt;
        return sign(...parts);
    };
}";

/// The columns of the table.
const COLUMNS: [&str; 4] =
    ["what takes the time", "median, in ms", "99 %, in ms", "processor of all browsers, in cores"];

/// The pages that are measured.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pages {
    Bare,
    Direct,
    Relayed,
}

fn main() -> Result<()> {
    let mut rows = vec![measure_handshakes()?, measure_chains()?];
    for players in PLAYERS {
        for pages in [Pages::Bare, Pages::Direct, Pages::Relayed] {
            rows.extend(measure_presses(players, pages)?);
        }
    }
    print_table(&COLUMNS, &rows);
    Ok(())
}

/// A row of the table, from delays in milliseconds and the CPU time of all browsers in cores.
fn row(name: &str, delays: &[f64], cores: Option<f64>) -> Value {
    json!([name, percentile(delays, 50), percentile(delays, 99), cores])
}

/// A guest's page is loaded again and again, and proves each time to the host who it is. Without a relay that
/// happens on a data channel, where it can be watched.
fn measure_handshakes() -> Result<Value> {
    run_scenario("latency", async |testbed| {
        testbed.start_server(&["--no-relay".into()]).await?;
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.browser().add_preload_script(RECORD_HANDSHAKES).await?;
        gather_in_lobby(players).await?;
        for _ in 1..HANDSHAKES {
            ben.browser().reload().await?;
            ben.lobby().await?;
        }
        let delays: Vec<f64> = ana.browser().script("return handshakes", vec![]).await?;
        ensure!(delays.len() >= HANDSHAKES, "only {} handshakes were seen", delays.len());
        Ok(row("handshake of two players", &delays, None))
    })
}

/// A guest is told of its first round, which is as long as rounds can be.
fn measure_chains() -> Result<Value> {
    let measure = |_| {
        run_scenario("latency", async |testbed| {
            let players @ [_, ben] = &testbed.players(["Ana", "Ben"]).await?;
            ben.browser().add_preload_script(RECORD_CHAINS).await?;
            gather_in_lobby(players).await?;
            start_match(players, 1, round_length::LONGEST).await?;
            ben.browser().script("return chains", vec![]).await
        })
    };
    let times = (0..CHAINS).map(measure).collect::<Result<Vec<f64>>>()?;
    Ok(row("hash chains for a round of 60 s", &times, None))
}

/// Measures pages that play a part of a round, or pages without a game.
fn measure_presses(players: usize, pages: Pages) -> Result<Vec<Value>> {
    run_scenario("latency", async |testbed| {
        if pages == Pages::Relayed {
            testbed.start_server(&["--relay-only".into()]).await?;
        }
        let names = NAMES.iter().take(players);
        let players = names.map(|name| testbed.player(name, Device::Desktop));
        let players = try_join_all(players).await?;
        if pages == Pages::Bare {
            connect_bare_pages(&players).await?;
            return press_and_watch(&players, "bare pages").await;
        }
        gather_in_lobby(&players).await?;
        start_match(&players, 1, round_length::LONGEST).await?;
        press_and_watch(
            &players,
            if pages == Pages::Direct { "pages, direct" } else { "pages, relayed" },
        )
        .await
    })
}

/// All players press. Returns the delays of the second one's presses to the first one's screen, through
/// which all go, and to the last one's.
async fn press_and_watch(players: &[Rc<Player>], pages: &str) -> Result<Vec<Value>> {
    for_each_player(players, async |player| player.record_presses(NAMES[1]).await).await?;
    let before = cpu_time(players).await?;
    let begun = tokio::time::Instant::now();
    for_each_player(players, async |player| {
        player.browser().press_unevenly(PRESSES, PRESSES_A_SECOND).await
    })
    .await?;
    let cores = (cpu_time(players).await? - before).as_secs_f64() / begun.elapsed().as_secs_f64();
    let keys = players[1].keys_pressed().await?;
    ensure!(keys.len() == PRESSES as usize, "{} keys were pressed", keys.len());
    let mut rows = Vec::new();
    let screens = [("the host's", 0), ("another guest's", players.len() - 1)];
    for (screen, watcher) in screens.into_iter().filter(|&(_, watcher)| watcher != 1) {
        let delays = players[watcher].delays_after(&keys).await?;
        let name = format!("key → {screen} screen, {} {pages}", players.len());
        rows.push(row(&name, &delays, Some(cores)));
    }
    Ok(rows)
}

/// The CPU time that all browsers have used up to now.
async fn cpu_time(players: &[Rc<Player>]) -> Result<Duration> {
    let work = try_join_all(players.iter().map(|player| player.work())).await?;
    Ok(work.iter().map(|work| work.processor).sum())
}
