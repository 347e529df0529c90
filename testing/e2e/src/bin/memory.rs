//! Measures whether a tab in which many matches are played with players who come and go needs more and
//! more memory, for `cargo xtask bench memory`.

use anyhow::Result;
use e2e::{
    Crowd, Player, for_each_player, gather_in_lobby, print_table, run_scenario,
    wait::{Poll, until},
};
use serde_json::{Value, json};

/// How many matches are played.
const MATCHES: usize = 10;

/// How many bots join for one match and leave after it.
const BOTS: usize = 6;

/// The shortest round that the game allows, in seconds.
const ROUND_SECS: u8 = 5;

/// Keeps the memories of WebAssembly modules where a script finds them.
const KEEP_MEMORIES: &str = "{
    window.wasmMemories = new Set();
    for (const name of ['instantiate', 'instantiateStreaming']) {
        const instantiate = WebAssembly[name].bind(WebAssembly);
        WebAssembly[name] = async (...code) => {
            const made = await instantiate(...code);
            for (const value of Object.values((made.instance ?? made).exports))
                if (value instanceof WebAssembly.Memory) wasmMemories.add(value);
            return made;
        };
    }
}";

fn main() -> Result<()> {
    let rows = run_scenario("memory", async |testbed| {
        let players @ [ana, _] = &testbed.players(["Ana", "Ben"]).await?;
        for_each_player(players, async |player| {
            player.browser().add_preload_script(KEEP_MEMORIES).await
        })
        .await?;
        gather_in_lobby(players).await?;
        let link = ana.lobby().await?.link().await?;
        ana.lobby().await?.choose(1, ROUND_SECS).await?;
        let mut rows = Vec::new();
        for number in 1..=MATCHES {
            let bots = Crowd::start(testbed, &link, BOTS, &[])?;
            ana.lobby().await?.wait_for_number(players.len() + BOTS).await?;
            click(ana, "Start now").await?;
            for_each_player(players, async |player| {
                player.round().await?;
                player.press_alternately(10).await
            })
            .await?;
            click(ana, "To the podium").await?;
            click(ana, "Other rules").await?;
            click(ana, "Settings and link").await?;
            drop(bots);
            ana.lobby().await?.wait_for_number(players.len()).await?;
            if [1, MATCHES].contains(&number) {
                for (player, role) in players.iter().zip(["host", "guest"]) {
                    player.lobby().await?;
                    rows.push(row(&format!("{role}, after match {number}"), player).await?);
                }
            }
        }
        Ok(rows)
    })?;
    let columns = ["page", "JavaScript, in kB", "WebAssembly, in kB", "DOM nodes", "listeners"];
    print_table(&columns, &rows);
    Ok(())
}

/// Clicks a button as soon as it is there. The page objects do so through WebDriver, which holds on to
/// each element that it has found, and so to all nodes of pages that are long gone.
async fn click(player: &Player, text: &str) -> Result<()> {
    let script = "const buttons = [...document.querySelectorAll('button')];
        const button = buttons.find(button => button.textContent.trim() === arguments[0]);
        button?.click();
        return button !== undefined";
    until(format!("the button “{text}”"), async || {
        let is_clicked: bool = player.browser().script(script, vec![text.into()]).await?;
        Ok(Poll::ready_if(is_clicked, "no such button"))
    })
    .await
}

/// The memory of a page after a collection of garbage.
async fn row(name: &str, player: &Player) -> Result<Value> {
    player.browser().collect_garbage().await?;
    let metric = player.browser().metrics().await?;
    let wasm = "return [...wasmMemories].reduce((sum, { buffer }) => sum + buffer.byteLength, 0)";
    let wasm: f64 = player.browser().script(wasm, vec![]).await?;
    let objects = metric("JSHeapUsedSize")?;
    Ok(json!([name, objects / 1e3, wasm / 1e3, metric("Nodes")?, metric("JSEventListeners")?]))
}
