//! Edits while the server is down. The page comes from a file server, so that it still loads.

use std::{fs, rc::Rc};

use anyhow::{Result, ensure};
use e2e::{
    FlakyProxy, Role, StaticSite, Testbed, run_test,
    shopping_list::{self, ON_DEVICE, ON_SERVER, ShoppingList},
    wait::until_page,
};

use super::{check_no_error, serve, start};

/// The example on a file server, and the way to the server that its page names.
struct Site {
    files: Rc<StaticSite>,
    server: Rc<FlakyProxy>,
}

impl Site {
    async fn start(testbed: &Testbed) -> Result<Self> {
        let server = testbed.keep(FlakyProxy::start(serve(testbed).await?.port()?).await?);
        Ok(Self {
            files: host_files(testbed, &format!("http://{}/", server.address())).await?,
            server,
        })
    }
}

/// Serves the example from the folder `site`. Its page names the server with this address.
pub(super) async fn host_files(testbed: &Testbed, server: &str) -> Result<Rc<StaticSite>> {
    let folder = testbed.path("site");
    let mut copy = std::process::Command::new("cp");
    ensure!(copy.arg("-R").arg(shopping_list::dist()?).arg(&folder).status()?.success());
    let url = format!("{}peerjs?key=peerjs", server.replacen("http", "ws", 1));
    let head = format!(r#"<meta name="seesaw-signalling" content="{url}"></head>"#);
    let page = folder.join("index.html");
    fs::write(&page, fs::read_to_string(&page)?.replace("</head>", &head))?;
    fs::write(folder.join("ice"), "{}")?;
    Ok(testbed.keep(StaticSite::serve(&folder).await?))
}

/// Starts a browser that may find the server down, and opens the address.
pub(super) async fn visit(testbed: &Testbed, name: &str, address: &str) -> Result<ShoppingList> {
    let list = start(testbed, name).await?;
    for failure in ["net::ERR_", "WebSocket connection to"] {
        list.browser().ignore_console(failure);
    }
    list.open(address).await?;
    Ok(list)
}

/// Ends the browser once its page has this status.
async fn leave(list: ShoppingList, status: &str) -> Result<()> {
    list.wait_for_status(status).await?;
    check_no_error(&list).await?;
    list.browser().quit().await
}

#[test]
fn two_people_who_are_never_online_together_end_with_one_list() -> Result<()> {
    run_test(async |testbed| {
        let site = Site::start(testbed).await?;
        let ana = visit(testbed, "Ana", site.files.address()).await?;
        let link = ana.browser().address().await?;
        ana.add("tea").await?;
        ana.add("jam").await?;
        leave(ana, ON_SERVER).await?;
        let ben = visit(testbed, "Ben", &link).await?;
        ben.wait_for_items(&["tea", "jam"]).await?;

        site.server.set_blocked(true)?;
        ben.press("tea", "Remove").await?;
        ben.add("milk").await?;
        leave(ben, ON_DEVICE).await?;
        let ana = visit(testbed, "Ana", &link).await?;
        ana.browser().click(Role::Checkbox, "jam").await?;
        ana.add("eggs").await?;
        ana.wait_for_items(&["tea", "✓ jam", "eggs"]).await?;
        leave(ana, ON_DEVICE).await?;

        site.server.set_blocked(false)?;
        leave(visit(testbed, "Ana", &link).await?, ON_SERVER).await?;
        let ben = visit(testbed, "Ben", &link).await?;
        ben.browser().find(Role::Checkbox, "eggs").await?;
        let items = ben.items().await?;
        ensure!(
            items == ["✓ jam", "eggs", "milk"] || items == ["✓ jam", "milk", "eggs"],
            "{items:?}"
        );
        leave(ben, ON_SERVER).await?;
        let ana = visit(testbed, "Ana", &link).await?;
        ana.wait_for_items(&Vec::from_iter(items.iter().map(String::as_str))).await
    })
}

#[test]
fn two_tabs_without_a_server_lose_none_of_each_others_changes() -> Result<()> {
    run_test(async |testbed| {
        let site = Site::start(testbed).await?;
        site.server.set_blocked(true)?;
        let ana = visit(testbed, "Ana", site.files.address()).await?;
        let link = ana.browser().address().await?;
        ana.add("tea").await?;
        ana.browser().new_tab().await?;
        ana.open(&link).await?;
        ana.wait_for_items(&["tea"]).await?;
        ana.add("jam").await?;
        ana.browser().switch_tab().await?;
        ana.press("jam", "Up").await?;
        ana.add("milk").await?;
        ana.browser().switch_tab().await?;
        ana.browser().click(Role::Checkbox, "milk").await?;
        ana.browser().switch_tab().await?;
        let all = ["jam", "tea", "✓ milk"];
        ana.wait_for_items(&all).await?;
        check_no_error(&ana).await?;
        ana.browser().kill()?;

        let ana = visit(testbed, "Ana", &link).await?;
        ana.wait_for_items(&all).await?;
        site.server.set_blocked(false)?;
        ana.wait_for_status(ON_SERVER).await?;
        ana.browser().new_tab().await?;
        ana.open(&link).await?;
        visit(testbed, "Ben", &link).await?.wait_for_items(&all).await?;
        ana.wait_for_status("2 here").await
    })
}

#[test]
fn a_newcomer_keeps_its_changes_over_a_reload_while_the_server_is_down() -> Result<()> {
    run_test(async |testbed| {
        let site = Site::start(testbed).await?;
        let ana = visit(testbed, "Ana", site.files.address()).await?;
        ana.wait_for_status(ON_SERVER).await?;
        site.server.set_blocked(true)?;
        let ben = visit(testbed, "Ben", &ana.browser().address().await?).await?;
        ben.add("tea").await?;
        ben.add("jam").await?;
        ben.browser().reload().await?;
        ben.wait_for_items(&["tea", "jam"]).await?;
        site.server.set_blocked(false)?;
        ana.wait_for_items(&["tea", "jam"]).await?;
        ben.wait_for_status(ON_SERVER).await?;
        check_no_error(&ben).await
    })
}

#[test]
fn an_offline_edit_reaches_the_server_while_another_list_is_open() -> Result<()> {
    run_test(async |testbed| {
        let site = Site::start(testbed).await?;
        let ana = visit(testbed, "Ana", site.files.address()).await?;
        let first = ana.browser().address().await?;
        ana.add("tea").await?;
        ana.wait_for_status(ON_SERVER).await?;
        site.server.set_blocked(true)?;
        ana.add("jam").await?;
        ana.browser().click(Role::Button, "New list").await?;
        ana.wait_for_text("Nothing to buy").await?;
        ana.add("nails").await?;
        leave(ana, ON_DEVICE).await?;

        site.server.set_blocked(false)?;
        let ana = visit(testbed, "Ana", site.files.address()).await?;
        ana.wait_for_items(&["nails"]).await?;
        let sent_lists = "Object.keys(localStorage).filter(key => key.endsWith('.sent')).length";
        until_page(&ana, &format!("{sent_lists} === 2")).await?;
        leave(ana, ON_SERVER).await?;

        visit(testbed, "Ben", &first).await?.wait_for_items(&["tea", "jam"]).await
    })
}
