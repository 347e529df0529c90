//! A released node and a node of today in one cluster, as during a rolling upgrade.

use std::{env, path::Path, rc::Rc};

use anyhow::{Context, Result};
use e2e::{
    Server, Testbed, run_test,
    shopping_list::ON_SERVER,
    wait::{Poll, until},
};
use harness::Nats;
use serde_json::Value;

use super::{RELEASED, Site};
use crate::shopping_list::{check_no_error, start};

/// Starts the released node and today's. Both serve the released shopping list.
async fn start_cluster(testbed: &Testbed) -> Result<[Rc<Server>; 2]> {
    let store = format!("--store_dir={}", testbed.path("nats").display());
    let nats = testbed.keep(Nats::start("nats-server", &["--jetstream".into(), store])?);
    let site = Site::serve(testbed, "shopping-list", RELEASED, &[]).await?;
    let options = |store: &str| {
        [
            format!("--nats=nats://{}", nats.address),
            format!("--dist={}", site.folder.display()),
            format!("--store={}", testbed.path(store).display()),
            "--keep-rooms=nats".to_owned(),
        ]
    };

    let program = env::var_os("SEESAW_RELEASED_SERVER").context("run this by `cargo xtask`")?;
    let released = testbed.start_server_from(Path::new(&program), &options("old")).await?;
    released.wait_until_ready().await?;
    let today = testbed.start_server(&options("new")).await?;
    today.wait_until_ready().await?;
    Ok([released, today])
}

#[test]
fn pages_at_both_nodes_meet_and_each_node_has_their_kept_room() -> Result<()> {
    run_test(async |testbed| {
        let [released, today] = start_cluster(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let at_released = ana.open(released.address()).await?;
        let at_today = at_released.replace(released.address(), today.address());
        let ben = start(testbed, "Ben").await?;
        ben.open(&at_today).await?;
        ben.wait_for_status("2 here").await?;

        ana.add("tea").await?;
        ben.wait_for_items(&["tea"]).await?;
        ben.add("jam").await?;
        for list in [&ana, &ben] {
            list.wait_for_items(&["tea", "jam"]).await?;
            list.wait_for_status(ON_SERVER).await?;
        }
        ana.browser().kill()?;
        ben.browser().kill()?;

        for (name, link) in [("Cat", &at_released), ("Dan", &at_today)] {
            let list = start(testbed, name).await?;
            list.open(link).await?;
            list.wait_for_items(&["tea", "jam"]).await?;
            check_no_error(&list).await?;
            list.browser().kill()?;
        }
        Ok(())
    })
}

#[test]
fn both_nodes_add_up_what_each_has_counted() -> Result<()> {
    run_test(async |testbed| {
        let [released, today] = start_cluster(testbed).await?;

        released.request("POST", "/counters/world/increment?amount=2").await?;
        today.request("POST", "/counters/world/increment?amount=5").await?;

        for node in [released, today] {
            until("a count of 7", async || {
                let response = node.request("GET", "/counters/world").await?;
                let count: Value = serde_json::from_slice(&response.body)?;
                Ok(Poll::ready_if(count["value"] == "7", response.text()))
            })
            .await?;
        }
        Ok(())
    })
}
