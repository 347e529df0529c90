//! Takes screenshots of every page in every state, in several sizes of viewport, in the light and in
//! the dark colour scheme, into the folder that is its first argument. After `--readme` follows the
//! folder for the images of the README, as WebP. With further arguments it tells only the stories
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
use e2e::{Device, Player, Testbed, named_story};

use crate::gallery::Gallery;

fn main() -> Result<()> {
    let mut arguments = env::args().skip(1).peekable();
    let folder = PathBuf::from(arguments.next().context("the first argument must be a folder")?);
    let readme = arguments.next_if_eq("--readme").and_then(|_| arguments.next());
    let gallery = Gallery::new(&folder, readme.map(PathBuf::from));
    let mut stories = Stories { gallery, words: arguments.collect(), told: 0, failed: Vec::new() };
    stories.tell("before a game", before::a_game);
    stories.tell("a match", games::a_match);
    stories.tell("one round", games::one_round);
    stories.tell("teams", games::teams);
    stories.tell("dialogs", games::dialogs);
    stories.tell("a practice", games::practice);
    stories.tell("a duel", games::duel);
    stories.tell("many players", games::many_players);
    stories.tell("without a server", before::without_a_server);
    stories.tell("without WebRTC", before::without_web_rtc);
    stories.tell("Spanish", languages::in_spanish);
    stories.tell("German", languages::in_german);
    stories.gallery.print();
    let words = &stories.words;
    ensure!(stories.told > 0, "no story has one of these words in its name: {words:?}");
    ensure!(stories.failed.is_empty(), "these stories failed: {:?}", stories.failed);
    Ok(())
}

/// The stories in which the screenshots are taken. One that fails does not stop the others.
struct Stories {
    gallery: Gallery,
    /// Parts of the names of the stories to tell; all if there are none.
    words: Vec<String>,
    told: usize,
    failed: Vec<String>,
}

impl Stories {
    fn tell(&mut self, name: &str, tell: impl AsyncFnOnce(&Testbed, &Gallery) -> Result<()>) {
        if !self.words.is_empty() && !self.words.iter().any(|word| name.contains(word.as_str())) {
            return;
        }
        self.told += 1;
        let told = named_story(&format!("screenshots, {name}"), async |testbed| {
            tell(testbed, &self.gallery).await
        });
        if let Err(error) = told {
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
