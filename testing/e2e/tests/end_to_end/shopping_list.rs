//! Kept rooms, by the example `examples/shopping-list`. Each browser has its profile on the disk.

mod away;
mod connection;
mod corrections;
mod lists;
mod offline;
mod page;
mod rows;
mod shop;
mod storage;

use std::rc::Rc;

use anyhow::{Result, ensure};
use e2e::{
    Device, Engine, Server, Testbed,
    shopping_list::{self, ShoppingList},
};

/// The folder of the files that the server writes.
const STORE: &str = "store";

/// Starts a server that keeps rooms in a file.
async fn serve(testbed: &Testbed) -> Result<Rc<Server>> {
    std::fs::create_dir_all(testbed.path(STORE))?;
    let keep = format!("--keep-rooms={}", testbed.path(STORE).join("rooms").display());
    shopping_list::serve(testbed, &[&keep]).await
}

/// Starts the Chromium of this person, for the first time or again.
pub(crate) async fn start(testbed: &Testbed, name: &str) -> Result<ShoppingList> {
    start_in(testbed, Engine::Chromium, name).await
}

async fn start_phone(testbed: &Testbed, name: &str) -> Result<ShoppingList> {
    testbed.player_with_profile(Engine::Chromium, name, Device::Phone).await.map(ShoppingList)
}

async fn start_in(testbed: &Testbed, engine: Engine, name: &str) -> Result<ShoppingList> {
    testbed.player_with_profile(engine, name, Device::Desktop).await.map(ShoppingList)
}

/// The example shows an error until its cause has gone, or its reader closes it.
pub(crate) async fn check_no_error(list: &ShoppingList) -> Result<()> {
    let script = "return document.querySelector('[role=alert]')?.textContent";
    let error: Option<String> = list.browser().script(script, Vec::new()).await?;
    ensure!(error.is_none(), "{} is shown the error {error:?}", list.name());
    Ok(())
}
