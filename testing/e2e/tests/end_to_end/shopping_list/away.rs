//! A friend comes while nobody is online, and finds the list on the server.

use std::{fs, path::Path, rc::Rc};

use anyhow::{Result, ensure};
use e2e::{
    Engine, Server, Testbed, print_measurement, run_test, run_test_alone,
    shopping_list::{self, ON_SERVER, ShoppingList},
    wait::until_page,
};
use harness::Nats;

use super::{STORE, check_no_error, serve, start, start_in};

/// Records the id under which the page's member registers. The addresses of hosts end in a short number instead.
const RECORD_MEMBER: &str = "window.WebSocket = class extends WebSocket {
    constructor(url) {
        super(url);
        window.member ??= /&id=\\w+-(\\w{13})&/.exec(url)?.[1];
    }
}";

/// Records when the first item appears.
const RECORD_FIRST_ITEM: &str = "new MutationObserver(() => {
    if (document.querySelector('li')) window.shownMs ??= performance.now();
}).observe(document, { subtree: true, childList: true })";

/// The signalling never answers, so the page can neither find a host nor become one.
const SILENT_SIGNALLING: &str =
    "window.WebSocket = class extends EventTarget { readyState = 0; send() {} close() {} }";

async fn open_as_member(list: &ShoppingList, address: &str) -> Result<(String, String)> {
    list.browser().add_preload_script(RECORD_MEMBER).await?;
    let link = list.open(address).await?;
    until_page(list, "window.member").await?;
    Ok((link, list.browser().script("return member", Vec::new()).await?))
}

/// Adds an item, and kills the browser as soon as the server has confirmed the item.
async fn add_and_crash(list: &ShoppingList, item: &str) -> Result<()> {
    list.add(item).await?;
    list.wait_for_status(ON_SERVER).await?;
    check_no_error(list).await?;
    list.browser().kill()
}

/// Checks that no file below a folder contains one of the words. Returns how many bytes the files have.
fn check_secret(folder: &Path, words: &[&str]) -> Result<usize> {
    let mut total = 0;
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            total += check_secret(&path, words)?;
        } else if path.is_file() {
            let bytes = fs::read(&path)?;
            let text = String::from_utf8_lossy(&bytes);
            ensure!(!words.iter().any(|it| text.contains(it)), "{} is not secret", path.display());
            total += bytes.len();
        }
    }
    Ok(total)
}

async fn take_turns(testbed: &Testbed, anas_engine: Engine) -> Result<()> {
    let server = serve(testbed).await?;
    let ana = start_in(testbed, anas_engine, "Ana").await?;
    let (link, member) = open_as_member(&ana, server.address()).await?;
    add_and_crash(&ana, "marmalade").await?;

    let ben = start(testbed, "Ben").await?;
    ensure!(open_as_member(&ben, &link).await?.1 != member, "Ben is Ana");
    ben.wait_for_items(&["marmalade"]).await?;
    ben.press("marmalade", "Remove").await?;
    ben.add("porridge").await?;
    ben.wait_for_status(ON_SERVER).await?;
    check_no_error(&ben).await?;
    ben.browser().quit().await?;

    let ana = start_in(testbed, anas_engine, "Ana").await?;
    ensure!(open_as_member(&ana, &link).await?.1 == member, "Ana is a new member");
    ana.wait_for_items(&["porridge"]).await?;
    check_no_error(&ana).await?;

    let secrets = ["marmalade", "porridge", link.rsplit('#').next().unwrap_or_default()];
    ensure!(check_secret(&testbed.path(STORE), &secrets)? > 0, "the server has stored nothing");
    let log = server.log()?;
    ensure!(!secrets.iter().any(|it| log.contains(it)), "the log is not secret:\n{log}");
    Ok(())
}

#[test]
fn a_friend_edits_the_list_while_its_owner_is_away() -> Result<()> {
    run_test(async |testbed| take_turns(testbed, Engine::Chromium).await)
}

#[test]
fn a_friend_edits_the_list_while_its_owner_with_firefox_is_away() -> Result<()> {
    run_test(async |testbed| take_turns(testbed, Engine::Firefox).await)
}

#[test]
fn a_friend_sees_the_list_without_waiting_for_a_host() -> Result<()> {
    run_test_alone(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let link = ana.open(server.address()).await?;
        add_and_crash(&ana, "marmalade").await?;

        let ben = start(testbed, "Ben").await?;
        ben.browser().add_preload_script(RECORD_FIRST_ITEM).await?;
        ben.browser().add_preload_script(SILENT_SIGNALLING).await?;
        ben.browser().open(&link).await?;
        until_page(&ben, "window.shownMs").await?;
        ben.wait_for_items(&["marmalade"]).await?;
        let shown_ms: f64 = ben.browser().script("return shownMs", Vec::new()).await?;
        print_measurement(&format!("a new page shows a kept list {shown_ms:.0} ms after its start"))
    })
}

#[test]
fn a_friend_does_not_download_a_removed_row() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let link = ana.open(server.address()).await?;
        let secret = "a surprise ".repeat(30) + "party";
        ana.add("tea").await?;
        ana.add(&secret).await?;
        ana.wait_for_status(ON_SERVER).await?;
        ana.press(&secret, "Remove").await?;
        ana.wait_for_items(&["tea"]).await?;
        ana.wait_for_status(ON_SERVER).await?;
        ana.browser().kill()?;

        let ben = start(testbed, "Ben").await?;
        ben.open(&link).await?;
        ben.wait_for_items(&["tea"]).await?;

        let first_response = "performance.getEntries().find(it => it.name.endsWith('kept-rooms'))";
        until_page(&ben, first_response).await?;
        let script = format!("return {first_response}.decodedBodySize");
        let bytes: usize = ben.browser().script(&script, Vec::new()).await?;
        ensure!((1..secret.len()).contains(&bytes), "Ben has downloaded {bytes} bytes");
        Ok(())
    })
}

#[test]
fn a_key_without_a_room_is_not_called_saved() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;

        ana.open(&format!("{}#u00000000000010000000000002s", server.address())).await?;

        ana.wait_for_text("This list is not stored here").await?;
        ana.wait_for_status("not saved yet").await?;
        ana.inspect("shopping-list-missing").await
    })
}

async fn start_node(testbed: &Testbed, nats: &Nats) -> Result<Rc<Server>> {
    let options = ["--keep-rooms=nats", &format!("--nats=nats://{}", nats.address)];
    let node = shopping_list::serve(testbed, &options).await?;
    node.wait_until_ready().await?;
    Ok(node)
}

#[test]
fn of_three_nodes_another_serves_the_change_that_a_killed_one_took() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store_dir={}", testbed.path("nats").display());
        let nats = testbed.keep(Nats::start("nats-server", &["--jetstream".into(), store])?);
        let first = start_node(testbed, &nats).await?;
        let second = start_node(testbed, &nats).await?;
        let third = start_node(testbed, &nats).await?;
        let ana = start(testbed, "Ana").await?;
        let link = ana.open(first.address()).await?;
        add_and_crash(&ana, "marmalade").await?;
        first.kill()?;

        let ben = start(testbed, "Ben").await?;
        ben.open(&link.replace(first.address(), second.address())).await?;
        ben.wait_for_items(&["marmalade"]).await?;
        add_and_crash(&ben, "porridge").await?;
        second.kill()?;

        let cat = start(testbed, "Cat").await?;
        cat.open(&link.replace(first.address(), third.address())).await?;
        cat.wait_for_items(&["marmalade", "porridge"]).await?;
        check_secret(&testbed.path("nats"), &["marmalade", "porridge"]).map(drop)
    })
}
