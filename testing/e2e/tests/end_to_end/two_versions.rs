//! The last release beside today's code. A site changes from one build to the other while tabs are open.

mod examples;
mod game;
mod kept;
mod nodes;

use std::{env, fs, path::PathBuf};

use anyhow::{Context, Result};
use e2e::{Build, Player, Testbed, copy_folder, wait::until_page};

const RELEASED: &str = "released";
const TODAY: &str = "today";

/// A server with a released example, built with the released crates and with today's. One build is at its address.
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
