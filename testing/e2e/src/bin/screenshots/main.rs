//! Takes screenshots of every page in every state, in several sizes of viewport, in the light and in
//! the dark colour scheme, into the folder that is its first argument. After `--readme` follows the
//! folder for the images of the README, as WebP. With further arguments it runs only the scenarios
//! whose names contain one of them. `cargo xtask screenshots` runs it with everything that it needs.
//!
//! A state that ends by itself is photographed with stopped clocks, so that no machine is too slow.

mod before;
mod gallery;
mod games;
mod languages;

use std::{env, path::PathBuf, rc::Rc};

use anstream::eprintln;
use anyhow::{Context, Result, ensure};
use e2e::{Device, Player, Testbed, run_scenario};

use crate::gallery::Gallery;

fn main() -> Result<()> {
    let mut arguments = env::args().skip(1).peekable();
    let folder = PathBuf::from(arguments.next().context("the first argument must be a folder")?);
    let readme = arguments.next_if_eq("--readme").and_then(|_| arguments.next());
    let gallery = Gallery::new(&folder, readme.map(PathBuf::from));
    let mut scenarios =
        Scenarios { gallery, words: arguments.collect(), started: 0, failed: Vec::new() };
    scenarios.run("before a game", before::a_game);
    scenarios.run("a match", games::a_match);
    scenarios.run("one round", games::one_round);
    scenarios.run("teams", games::teams);
    scenarios.run("dialogs", games::dialogs);
    scenarios.run("a practice", games::practice);
    scenarios.run("a duel", games::duel);
    scenarios.run("many players", games::many_players);
    scenarios.run("without a server", before::without_a_server);
    scenarios.run("without WebRTC", before::without_web_rtc);
    scenarios.run("Spanish", languages::in_spanish);
    scenarios.run("German", languages::in_german);
    scenarios.gallery.print();
    let words = &scenarios.words;
    ensure!(scenarios.started > 0, "no scenario has one of these words in its name: {words:?}");
    ensure!(scenarios.failed.is_empty(), "these scenarios failed: {:?}", scenarios.failed);
    Ok(())
}

/// The scenarios in which the screenshots are taken. One that fails does not stop the others.
struct Scenarios {
    gallery: Gallery,
    /// Parts of the names of the scenarios to run; all if there are none.
    words: Vec<String>,
    started: usize,
    failed: Vec<String>,
}

impl Scenarios {
    fn run(&mut self, name: &str, scenario: impl AsyncFnOnce(&Testbed, &Gallery) -> Result<()>) {
        if !self.words.is_empty() && !self.words.iter().any(|word| name.contains(word.as_str())) {
            return;
        }
        self.started += 1;
        let outcome = run_scenario(&format!("screenshots, {name}"), async |testbed| {
            scenario(testbed, &self.gallery).await
        });
        if let Err(error) = outcome {
            eprintln!("{name}: {error:#}");
            self.failed.push(name.to_owned());
        }
    }
}

/// Starts several players at desktops, whose clocks can be stopped.
async fn players<const N: usize>(testbed: &Testbed, names: [&str; N]) -> Result<[Rc<Player>; N]> {
    let players = testbed.players(names).await?;
    for player in &players {
        player.make_clock_stoppable().await?;
    }
    Ok(players)
}

/// Starts one player at a desktop, whose clock can be stopped.
async fn player(testbed: &Testbed, name: &str) -> Result<Rc<Player>> {
    let player = testbed.player(name, Device::Desktop).await?;
    player.make_clock_stoppable().await?;
    Ok(player)
}

async fn stop_clocks(players: &[Rc<Player>]) -> Result<()> {
    for player in players {
        player.stop_clock().await?;
    }
    Ok(())
}

/// Lets the clocks of these players stop when each of them sees this page.
async fn stop_clocks_at(players: &[Rc<Player>], page: &str) -> Result<()> {
    for player in players {
        player.stop_clock_at(page).await?;
    }
    Ok(())
}

async fn start_clocks(players: &[Rc<Player>]) -> Result<()> {
    for player in players {
        player.start_clock().await?;
    }
    Ok(())
}
