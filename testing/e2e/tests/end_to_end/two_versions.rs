//! The last release's examples, built with the released crates and with today's. Their sites change from one build to
//! the other while tabs are open. This file has the counter.

mod kept;

use std::{env, fs, path::PathBuf};

use anyhow::{Context, Result};
use e2e::{
    Build, Player, Role, Testbed,
    example::{enter, wait_for_all, wait_for_status},
    run_test,
    wait::until_page,
};

use crate::service_worker::copy_folder;

const RELEASED: &str = "released";
const TODAY: &str = "today";

/// A server with the files of both builds. One of them is at its address.
struct Site {
    folder: PathBuf,
    address: String,
}

impl Site {
    async fn serve(
        testbed: &Testbed,
        example: &str,
        build: &str,
        options: &[&str],
    ) -> Result<Self> {
        let built = env::var_os("SEESAW_RELEASED_EXAMPLES").context("run this by `cargo xtask`")?;
        let folder = testbed.path("site");
        copy_folder(&PathBuf::from(built).join(example), &folder)?;
        let mut site = Self { folder, address: String::new() };
        site.deploy(build)?;
        let server = Build::Other(site.folder.clone()).serve(testbed, options).await?;
        site.address = server.address().to_owned();
        Ok(site)
    }

    fn deploy(&self, build: &str) -> Result<()> {
        fs::copy(self.folder.join(format!("{build}.html")), self.folder.join("index.html"))?;
        Ok(())
    }
}

async fn check_build(player: &Player, build: &str) -> Result<()> {
    let is_loaded =
        format!("performance.getEntries().some(it => it.name.endsWith('/{build}_bg.wasm'))");
    until_page(player, &is_loaded).await
}

/// Checks which build the page has loaded, and adds to the count there.
async fn count(player: &Player, build: &str, times: usize) -> Result<()> {
    check_build(player, build).await?;
    for _ in 0..times {
        player.browser().click(Role::Button, "+").await?;
    }
    Ok(())
}

/// A guest of each build joins the host, and the two go on when the host is closed.
async fn share_a_room(testbed: &Testbed, of_host: &str, other: &str) -> Result<()> {
    let site = Site::serve(testbed, "shared-counter", of_host, &[]).await?;
    let [ana, ben, cat] = &testbed.players(["Ana", "Ben", "Cat"]).await?;
    let invitation = enter(ana, &site.address).await?;
    count(ana, of_host, 3).await?;
    site.deploy(other)?;
    enter(ben, &invitation).await?;
    count(ben, other, 2).await?;
    wait_for_all(&[ana, ben], 5).await?;
    site.deploy(of_host)?;
    enter(cat, &invitation).await?;
    count(cat, of_host, 1).await?;
    wait_for_all(&[ana, ben, cat], 6).await?;
    until_page(ana, "document.body.textContent.includes('(you) (host)')").await?;

    ana.browser().close_tab().await?;
    count(ben, other, 1).await?;
    count(cat, of_host, 2).await?;
    wait_for_all(&[ben, cat], 9).await
}

#[test]
fn a_page_of_today_joins_a_released_host() -> Result<()> {
    run_test(async |testbed| share_a_room(testbed, RELEASED, TODAY).await)
}

#[test]
fn a_released_page_joins_a_host_of_today() -> Result<()> {
    run_test(async |testbed| share_a_room(testbed, TODAY, RELEASED).await)
}

/// The tab is alone in its room, so the count can only come from what the tab has saved.
#[test]
fn a_tab_that_saved_with_the_released_page_opens_with_todays() -> Result<()> {
    run_test(async |testbed| {
        let site = Site::serve(testbed, "shared-counter", RELEASED, &[]).await?;
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let invitation = enter(ana, &site.address).await?;
        count(ana, RELEASED, 3).await?;
        wait_for_all(&[ana], 3).await?;

        site.deploy(TODAY)?;
        ana.browser().reload().await?;
        wait_for_status(ana, "connected").await?;
        count(ana, TODAY, 1).await?;
        wait_for_all(&[ana], 4).await?;
        enter(ben, &invitation).await?;
        wait_for_all(&[ana, ben], 4).await
    })
}
