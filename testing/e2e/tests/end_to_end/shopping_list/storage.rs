//! A store fails: the page says so, and the room goes on.

use anyhow::{Result, ensure};
use e2e::{
    Testbed, run_test,
    shopping_list::{self, ON_DEVICE, ON_SERVER, ShoppingList},
    wait::until_page,
};

use super::{check_no_error, serve, start};

/// What a browser does in which sites may store no data.
const FORBID_STORAGE: &str =
    "const refuse = () => { throw new DOMException('Access is denied', 'SecurityError'); };
    IDBFactory.prototype.open = refuse;
    for (const name of ['localStorage', 'sessionStorage'])
        Object.defineProperty(window, name, { get: refuse });";

/// Makes each animation frame late, as on a busy device.
const DELAY_FRAMES: &str =
    "window.requestAnimationFrame = draw => setTimeout(() => draw(performance.now()), 40);
    window.cancelAnimationFrame = id => clearTimeout(id);";

/// Collects what the library writes to the console.
const RECORD_CONSOLE: &str = "window.lines = []; console.info = line => lines.push(String(line));";

const STORAGE_FAILS: &str = "storage is full or forbidden, or was cleared";

/// Ana's page, whose storage has failed, still shares its list with the server and with a friend.
async fn go_on(testbed: &Testbed, ana: &ShoppingList) -> Result<()> {
    ana.add("tea").await?;
    ana.wait_for_error(STORAGE_FAILS).await?;
    ana.wait_for_status(ON_SERVER).await?;
    let ben = start(testbed, "Ben").await?;
    ben.open(&ana.browser().address().await?).await?;
    ben.wait_for_items(&["tea"]).await?;
    ben.add("jam").await?;
    ana.wait_for_items(&["tea", "jam"]).await?;
    ben.browser().quit().await?;
    ana.browser().reload().await?;
    ana.wait_for_items(&["tea", "jam"]).await
}

#[test]
fn the_room_goes_on_where_storage_is_forbidden() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        ana.browser().add_preload_script(FORBID_STORAGE).await?;
        ana.open(server.address()).await?;
        go_on(testbed, &ana).await
    })
}

#[test]
fn the_room_goes_on_where_storage_is_full() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        // Chromium goes on granting the space that it has promised to an open database.
        ana.browser().open(&format!("{}healthz", server.address())).await?;
        ana.browser().ignore_console("favicon.ico");
        ana.browser().fill_storage().await?;
        ana.open(server.address()).await?;
        go_on(testbed, &ana).await
    })
}

#[test]
fn storage_that_is_cleared_under_an_open_page_is_filled_again() -> Result<()> {
    run_test(async |testbed| {
        let server = shopping_list::serve(testbed, &[]).await?;
        let ana = start(testbed, "Ana").await?;
        let link = ana.open(server.address()).await?;
        ana.add("tea").await?;
        ana.wait_for_status(ON_DEVICE).await?;
        ana.browser().clear_storage().await?;
        ana.add("jam").await?;
        ana.wait_for_status(ON_DEVICE).await?;
        // The warning about the storage goes as soon as the storage is filled.
        until_page(&ana, "!document.querySelector('[role=alert]')").await?;
        ana.browser().kill()?;

        let ana = start(testbed, "Ana").await?;
        ana.open(&link).await?;
        ana.wait_for_items(&["tea", "jam"]).await
    })
}

/// The second tick is written 100 ms after the first, so even a late frame has to show that it is not saved yet.
#[test]
fn ticks_that_are_shown_as_saved_survive_a_crash() -> Result<()> {
    run_test(async |testbed| {
        let server = shopping_list::serve(testbed, &[]).await?;
        let ana = start(testbed, "Ana").await?;
        ana.browser().add_preload_script(DELAY_FRAMES).await?;
        let link = ana.open(server.address()).await?;
        ana.add("tea").await?;
        ana.add("jam").await?;
        ana.wait_for_status(ON_DEVICE).await?;

        let tick_all = "for (const box of document.querySelectorAll('li input')) box.click()";
        ana.browser().script::<()>(tick_all, Vec::new()).await?;
        ana.wait_for_status(ON_DEVICE).await?;
        ana.browser().kill()?;

        let ana = start(testbed, "Ana").await?;
        ana.open(&link).await?;
        ana.wait_for_items(&["✓ tea", "✓ jam"]).await
    })
}

#[test]
fn a_server_that_keeps_no_rooms_tells_only_the_console_and_the_device_keeps_the_list() -> Result<()>
{
    run_test(async |testbed| {
        let server = shopping_list::serve(testbed, &[]).await?;
        let ana = start(testbed, "Ana").await?;
        ana.browser().add_preload_script(RECORD_CONSOLE).await?;
        let link = ana.open(server.address()).await?;
        until_page(
            &ana,
            "lines.some(line => line.includes('start seesaw-server with --keep-rooms'))",
        )
        .await?;
        ana.add("tea").await?;
        ana.wait_for_status(ON_DEVICE).await?;
        check_no_error(&ana).await?;
        ana.inspect("shopping-list-not-kept").await?;
        ana.browser().quit().await?;

        let ben = start(testbed, "Ben").await?;
        ben.open(&link).await?;
        ben.wait_for_text("nobody who has it is online").await?;
        let ana = start(testbed, "Ana").await?;
        ana.open(&link).await?;
        ana.wait_for_items(&["tea"]).await?;
        ben.wait_for_items(&["tea"]).await
    })
}

/// Keeps a transaction open until the tab is closed.
const HOLD_DATABASE: &str = "indexedDB.open('seesaw rooms').onsuccess = ({ target }) => {
    const rooms = target.result.transaction(['rooms', 'pieces'], 'readwrite').objectStore('rooms');
    const hold = () => { window.isHolding = true; rooms.count().onsuccess = hold; };
    hold();
}";

#[test]
fn the_room_goes_on_while_another_tab_blocks_the_storage() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let link = ana.open(server.address()).await?;
        ana.add("tea").await?;
        ana.wait_for_status(ON_SERVER).await?;
        ana.browser().ignore_console("favicon.ico");
        ana.browser().open(&format!("{}healthz", server.address())).await?;
        ana.browser().script::<()>(HOLD_DATABASE, Vec::new()).await?;
        until_page(&ana, "window.isHolding").await?;

        ana.browser().new_tab().await?;
        ensure!(
            ana.open(server.address()).await? == link,
            "the bare address has led to another list"
        );
        ana.wait_for_error("another tab blocks it").await?;
        ana.wait_for_items(&["tea"]).await?;
        ana.add("jam").await?;
        ana.wait_for_status(ON_SERVER).await?;
        ana.browser().close_other_tabs().await?;
        until_page(&ana, "!document.querySelector('[role=alert]')").await
    })
}
