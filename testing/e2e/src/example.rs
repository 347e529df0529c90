//! The page of `examples/shared-counter`, as `cargo xtask` has built it.

use std::{env, path::PathBuf, rc::Rc};

use anyhow::{Context, Result};

use crate::{player::Player, server::Server, testbed::Testbed, wait::until_page};

/// The example's `dist` folder.
pub fn dist() -> Result<PathBuf> {
    let folder = env::var_os("SEESAW_EXAMPLE");
    folder.map(PathBuf::from).context("run this by `cargo xtask`, which builds the example")
}

/// Starts a server that serves the example, with these further options.
pub async fn serve(testbed: &Testbed, options: &[&str]) -> Result<Rc<Server>> {
    crate::comparison::Build::Other(dist()?).serve(testbed, options).await
}

/// Opens an address. The example's log goes to the page's array `logged` instead of the console, where a warning such
/// as that of a stall on a busy machine would fail the test. Errors, and the browser's own warnings, still do.
pub async fn open(player: &Player, address: &str) -> Result<()> {
    let record = "window.logged = []; console.info = console.warn = line => logged.push(line)";
    player.browser().add_preload_script(record).await?;
    player.browser().open(address).await
}

/// Opens an address, and waits until the page is connected. Returns the page's address, which is the invitation.
pub async fn enter(player: &Player, address: &str) -> Result<String> {
    open(player, address).await?;
    wait_for_status(player, "connected").await?;
    player.browser().address().await
}

/// Waits until the page describes its connection with these words.
pub async fn wait_for_status(player: &Player, status: &str) -> Result<()> {
    let shown = "document.querySelector('[role=status]')?.textContent";
    until_page(player, &format!("{shown} === 'Status: {status}.'")).await
}

/// Waits until each of these pages shows this value, and lists them all: itself once, and one as the host.
pub async fn wait_for_all(players: &[&Player], value: i32) -> Result<()> {
    let shows = format!(
        "document.querySelector('output')?.textContent === '{value}'
            && document.querySelectorAll('li').length === {}
            && ['(you)', '(host)'].every(it => document.body.textContent.split(it).length === 2)",
        players.len()
    );
    for player in players {
        until_page(player, &shows).await?;
    }
    Ok(())
}
