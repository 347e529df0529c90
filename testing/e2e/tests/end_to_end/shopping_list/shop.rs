//! Getting back to the list: without a network, at the bare address, and by a mangled link.

use std::fs;

use anyhow::{Context, Result, ensure};
use e2e::{
    FlakyProxy, Role, run_test,
    shopping_list::{ON_DEVICE, ON_SERVER, ShoppingList},
    wait::{Poll, until, until_page},
};

use super::{
    check_no_error,
    offline::{host_files, visit},
    serve, start, start_phone,
};
use crate::networks::DENY_NETWORK;

const UNREACHABLE: &str = "the server can't be reached";

const IS_CONNECTED: &str =
    "document.querySelector('[role=status]')?.textContent.startsWith('saved')";

const RECORD_STATUSES: &str = "window.statuses = new Set();
    new MutationObserver(() => statuses.add(document.querySelector('[role=status]')?.textContent))
        .observe(document, { subtree: true, childList: true, characterData: true });";

/// Adds an item, and waits until the server has the item and the browser has the page.
async fn prepare(list: &ShoppingList) -> Result<String> {
    list.add("tea").await?;
    list.wait_for_status(ON_SERVER).await?;
    wait_for_worker(list).await?;
    list.browser().address().await
}

async fn wait_for_worker(list: &ShoppingList) -> Result<()> {
    let watch = "navigator.serviceWorker.ready.then(it => { window.worker = it.active })";
    list.browser().script::<()>(watch, Vec::new()).await?;
    until_page(list, "window.worker?.state === 'activated'").await
}

#[test]
fn a_list_that_opens_on_a_working_network_reports_no_failure_whatever_the_browser_claims()
-> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = visit(testbed, "Ana", server.address()).await?;
        prepare(&ana).await?;
        ana.browser().add_preload_script(RECORD_STATUSES).await?;

        for opening in 0..4 {
            if opening == 2 {
                ana.browser().add_preload_script(DENY_NETWORK).await?;
            }
            ana.browser().reload().await?;
            until_page(&ana, IS_CONNECTED).await?;

            let shown: String =
                ana.browser().script("return [...statuses].join()", Vec::new()).await?;
            ensure!(shown.contains("saved"), "no status was recorded");
            ensure!(!shown.contains("offline"), "the statuses were {shown}");
            ensure!(!shown.contains(UNREACHABLE), "the statuses were {shown}");
        }
        Ok(())
    })
}

#[test]
fn a_tick_in_a_shop_without_signal_reaches_a_friend() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let proxy = testbed.keep(FlakyProxy::start(server.port()?).await?);
        let home = format!("http://{}/", proxy.address());
        let ana = visit(testbed, "Ana", &home).await?;
        let link = prepare(&ana).await?;
        ana.browser().kill()?;

        proxy.set_blocked(true)?;
        let ana = visit(testbed, "Ana", &home).await?;
        ana.browser().click(Role::Checkbox, "tea").await?;
        ana.wait_for_status(&format!("{UNREACHABLE} · {ON_DEVICE}")).await?;
        ana.inspect("shopping-list-without-its-server").await?;
        ana.browser().enable_network_emulation().await?;
        ana.browser().set_offline(true).await?;
        ana.wait_for_status(&format!("offline · {ON_DEVICE}")).await?;
        ana.inspect("shopping-list-offline").await?;
        ana.browser().set_offline(false).await?;
        ana.wait_for_status(UNREACHABLE).await?;
        proxy.set_blocked(false)?;
        ana.wait_for_status(ON_SERVER).await?;
        check_no_error(&ana).await?;
        ana.browser().kill()?;
        visit(testbed, "Ben", &link).await?.wait_for_items(&["✓ tea"]).await
    })
}

#[test]
fn a_guest_who_returns_to_a_dead_server_reads_that_it_cannot_be_reached() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let proxy = testbed.keep(FlakyProxy::start(server.port()?).await?);
        let ana = visit(testbed, "Ana", &format!("http://{}/", proxy.address())).await?;
        let link = prepare(&ana).await?;
        let ben = visit(testbed, "Ben", &link).await?;
        ben.wait_for_status("2 here").await?;
        wait_for_worker(&ben).await?;

        proxy.set_blocked(true)?;
        ben.browser().reload().await?;

        ben.wait_for_status(UNREACHABLE).await
    })
}

#[test]
fn on_a_connection_that_hangs_the_list_says_so_and_opens_at_any_route() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = visit(testbed, "Ana", &format!("{}poll/7", server.address())).await?;
        prepare(&ana).await?;
        until_page(&ana, IS_CONNECTED).await?;
        server.suspend()?;
        ana.wait_for_status(UNREACHABLE).await?;
        for route in ["", "another/route/"] {
            ana.open(&format!("{}{route}", server.address())).await?;
            ana.wait_for_items(&["tea"]).await?;
        }
        server.resume()
    })
}

#[test]
fn in_a_subfolder_a_deployment_reaches_the_next_visit_and_then_opens_offline() -> Result<()> {
    run_test(async |testbed| {
        let files = host_files(testbed, serve(testbed).await?.address()).await?;
        let url: http::Uri = files.address().parse()?;
        let proxy = testbed.keep(FlakyProxy::start(url.port_u16().unwrap_or(80)).await?);
        let ana =
            visit(testbed, "Ana", &format!("http://{}{}", proxy.address(), url.path())).await?;
        prepare(&ana).await?;
        let page = testbed.path("site").join("index.html");
        fs::write(&page, fs::read_to_string(&page)?.replace("<title>", "<title>Newer "))?;
        for is_offline in [false, true] {
            proxy.set_blocked(is_offline)?;
            ana.browser().reload().await?;
            ana.wait_for_items(&["tea"]).await?;
            until_page(&ana, "document.title.startsWith('Newer')").await?;
            until("the new page in the cache", async || {
                let read = "return caches.match('./').then(it => it.text())";
                let html: String = ana.browser().script(read, Vec::new()).await?;
                Ok(Poll::ready_if(html.contains("Newer"), "the old page"))
            })
            .await?;
        }
        Ok(())
    })
}

#[test]
fn a_shared_link_survives_a_messenger_and_new_lists_leave_the_old_one() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let ben = start(testbed, "Ben").await?;
        let link = ana.open(server.address()).await?;
        ana.add("tea").await?;
        ana.browser().allow_copying().await?;
        ana.browser().click(Role::Button, "Share").await?;
        ana.wait_for_text("The link is copied").await?;
        let escaped = ana.browser().clipboard().await?.replace('#', "%23");
        ensure!(ben.open(&escaped).await? == link, "the address was not repaired");
        ben.wait_for_items(&["tea"]).await?;

        for item in ["nails", "paint"] {
            ana.browser().click(Role::Button, "New list").await?;
            ana.wait_for_text("Nothing to buy").await?;
            ana.add(item).await?;
        }
        for item in ["tea", "nails", "paint"] {
            ana.browser().click(Role::Link, item).await?;
            ana.wait_for_items(&[item]).await?;
        }
        check_no_error(&ana).await
    })
}

#[test]
fn a_page_with_an_empty_storage_opens_a_pasted_link() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let link = prepare(&visit(testbed, "Ana", server.address()).await?).await?;
        let ben = start_phone(testbed, "Ben").await?;
        let own = ben.open(server.address()).await?;
        let paste = async |text: &str| {
            ben.browser().fill(Role::Textbox, "Link to a list", text).await?;
            ben.browser().click(Role::Button, "Open").await
        };
        let (_, key) = link.split_once('#').context("the link has no key")?;
        let in_words = format!("List #1 ({link}?from=chat). #food");
        for text in [&link, &in_words, &link.replace('#', "%23"), &key.to_uppercase()] {
            paste(text).await?;
            ben.wait_for_items(&["tea"]).await?;
            paste(&own).await?;
            ben.wait_for_text("Nothing to buy").await?;
        }
        // The folder's name has the form of an invitation.
        paste("https://example.org/shoppinglist/").await?;
        paste(&link[..link.len() - 1]).await?;
        ben.wait_for_error("not the whole link").await?;
        ensure!(ben.browser().address().await? == own, "a damaged link has led somewhere");
        ben.inspect("shopping-list-pasted").await
    })
}

#[test]
fn a_dead_link_does_not_become_the_start_page_and_can_be_removed() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let own = ana.open(server.address()).await?;
        ana.add("tea").await?;
        ana.wait_for_status(ON_SERVER).await?;
        let dead = format!("{}#0123456789abc0defghjkmnpqr", server.address());
        let open = async |address: &str| {
            ana.browser().open("about:blank").await?;
            ana.open(address).await
        };

        open(&dead).await?;
        ana.wait_for_text("nobody who has it is online").await?;
        ensure!(open(server.address()).await? == own, "the dead link is the start page");

        open(&dead).await?;
        until_page(&ana, "document.querySelectorAll('nav a').length === 2").await?;
        ana.browser().script::<()>("window.confirm = () => true", Vec::new()).await?;
        ana.browser().click(Role::Button, "Remove this list").await?;
        ana.wait_for_items(&["tea"]).await?;
        until_page(&ana, "document.querySelectorAll('nav a').length === 1").await?;
        check_no_error(&ana).await
    })
}
