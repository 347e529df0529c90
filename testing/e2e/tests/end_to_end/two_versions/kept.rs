//! The released shopping list, whose room is kept in the browsers and on the server.

use std::{collections::BTreeSet, fs::File, io};

use anyhow::{Result, ensure};
use e2e::{
    Role, Testbed, run_test,
    shopping_list::{ON_DEVICE, ON_SERVER, ShoppingList},
    wait::until_page,
};
use flate2::read::GzDecoder;

use super::{RELEASED, Site, TODAY, check_build};
use crate::shopping_list::{check_no_error, start};

const EXAMPLE: &str = "shopping-list";

const RELEASED_STORES: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../../crates/server/tests/released/shopping-list");

/// The token of the kept member, which a page copies from the room's record. `localStorage` has it while the page is open.
const MEMBER: &str = "Object.entries(localStorage).find(([key]) => key.endsWith('.member'))?.[1]";

/// Deploys a build, starts this person's browser for the first time or again, and opens the address.
async fn visit(
    testbed: &Testbed,
    site: &Site,
    (name, build): (&str, &str),
    address: &str,
) -> Result<ShoppingList> {
    site.deploy(build)?;
    let list = start(testbed, name).await?;
    list.open(address).await?;
    check_build(&list, build).await?;
    Ok(list)
}

async fn serve_with_store(testbed: &Testbed) -> Result<Site> {
    let keep = format!("--keep-rooms={}", testbed.path("rooms").display());
    Site::serve(testbed, EXAMPLE, TODAY, &[&keep, "--keep-days=36500"]).await
}

/// Ana's tab of the release hosts the list, and stays open while today's page is deployed.
#[test]
fn a_released_tab_that_hosts_locks_no_new_page_out_and_nobody_loses_an_edit() -> Result<()> {
    run_test(async |testbed| {
        let site = serve_with_store(testbed).await?;
        let ana = visit(testbed, &site, ("Ana", RELEASED), &site.address).await?;
        let link = ana.browser().address().await?;
        ana.add("tea").await?;
        ana.add("jam").await?;
        ana.wait_for_status(ON_SERVER).await?;

        // Two new pages find each other beside the released host. The removal replaces a piece of Ana's.
        let ben = visit(testbed, &site, ("Ben", TODAY), &link).await?;
        let cat = visit(testbed, &site, ("Cat", TODAY), &link).await?;
        ben.wait_for_status("2 here").await?;
        ben.add("oil").await?;
        ben.press("jam", "Remove").await?;
        cat.wait_for_items(&["tea", "oil"]).await?;
        for list in [&ben, &cat] {
            list.wait_for_status(ON_SERVER).await?;
            check_no_error(list).await?;
            list.browser().kill()?;
        }

        // Only the server has Ben's edits while Ana writes to it.
        ana.browser().click(Role::Checkbox, "tea").await?;
        ana.wait_for_items(&["✓ tea", "oil"]).await?;
        ana.wait_for_status(ON_SERVER).await?;
        let dan = visit(testbed, &site, ("Dan", TODAY), &link).await?;
        dan.wait_for_items(&["✓ tea", "oil"]).await?;
        check_no_error(&dan).await?;

        ana.add("rice").await?;
        ana.press("rice", "Up").await?;
        ana.press("rice", "Up").await?;
        ana.wait_for_items(&["rice", "✓ tea", "oil"]).await?;
        ana.browser().reload().await?;
        check_build(&ana, TODAY).await?;
        for list in [&ana, &dan] {
            list.wait_for_status("2 here").await?;
            list.wait_for_items(&["rice", "✓ tea", "oil"]).await?;
            check_no_error(list).await?;
        }
        Ok(())
    })
}

/// The two tabs share the browser's database, and the server keeps no rooms.
#[test]
fn a_released_tab_and_a_new_tab_of_one_browser_lose_no_edit() -> Result<()> {
    run_test(async |testbed| {
        let site = Site::serve(testbed, EXAMPLE, RELEASED, &[]).await?;
        let ana = visit(testbed, &site, ("Ana", RELEASED), &site.address).await?;
        let link = ana.browser().address().await?;
        ana.add("tea").await?;
        ana.add("jam").await?;
        ana.wait_for_status(ON_DEVICE).await?;

        site.deploy(TODAY)?;
        ana.browser().new_tab().await?;
        ana.open(&link).await?;
        check_build(&ana, TODAY).await?;
        ana.add("oil").await?;
        ana.press("jam", "Remove").await?;
        ana.wait_for_status(ON_DEVICE).await?;
        ana.browser().switch_tab().await?;
        check_build(&ana, RELEASED).await?;
        ana.browser().click(Role::Checkbox, "tea").await?;
        ana.wait_for_status(ON_DEVICE).await?;
        ana.wait_for_items(&["✓ tea", "oil"]).await?;
        ana.browser().quit().await?;

        let ana = visit(testbed, &site, ("Ana", TODAY), &link).await?;
        ana.wait_for_items(&["✓ tea", "oil"]).await
    })
}

/// The released page can't join today's host.
#[test]
fn a_released_page_that_comes_late_reads_the_server_and_changes_nothing() -> Result<()> {
    run_test(async |testbed| {
        let site = serve_with_store(testbed).await?;
        let ana = visit(testbed, &site, ("Ana", TODAY), &site.address).await?;
        let link = ana.browser().address().await?;
        ana.add("tea").await?;
        ana.wait_for_status(ON_SERVER).await?;

        let ben = visit(testbed, &site, ("Ben", RELEASED), &link).await?;
        ben.wait_for_items(&["tea"]).await?;
        ana.add("jam").await?;
        ana.wait_for_status(ON_SERVER).await?;
        check_no_error(&ana).await?;
        ana.browser().kill()?;

        site.deploy(TODAY)?;
        ben.browser().reload().await?;
        ben.wait_for_items(&["tea", "jam"]).await?;
        check_no_error(&ben).await
    })
}

/// The server keeps no rooms, and the browser is restarted, so the list can only come from IndexedDB.
#[test]
fn the_released_database_opens_whole_and_outlasts_a_rollback() -> Result<()> {
    run_test(async |testbed| {
        let site = Site::serve(testbed, EXAMPLE, RELEASED, &[]).await?;
        let mut link = site.address.clone();
        let mut members = Vec::new();
        let visits: [(_, _, &[_]); 4] = [
            (RELEASED, "tea", &["✓ tea"]),
            (TODAY, "jam", &["✓ tea", "✓ jam"]),
            (RELEASED, "oil", &["✓ jam", "✓ oil", "✓ tea"]),
            (TODAY, "rice", &["✓ jam", "✓ oil", "✓ rice", "✓ tea"]),
        ];
        for (build, item, expected) in visits {
            let ana = visit(testbed, &site, ("Ana", build), &link).await?;
            link = ana.browser().address().await?;
            until_page(&ana, MEMBER).await?;
            members.push(
                ana.browser().script::<String>(&format!("return {MEMBER}"), Vec::new()).await?,
            );
            ana.add(item).await?;
            ana.add("a mistake").await?;
            ana.press("a mistake", "Remove").await?;
            ana.browser().click(Role::Checkbox, item).await?;
            ana.wait_for_status(ON_DEVICE).await?;

            let items = BTreeSet::from_iter(ana.items().await?);
            let expected = BTreeSet::from_iter(expected.iter().map(ToString::to_string));
            ensure!(items == expected, "the page of {build} shows {items:?}");
            ana.browser().quit().await?;
        }
        ensure!(members.iter().all(|it| *it == members[0]), "Ana has become a new member");
        Ok(())
    })
}

#[test]
fn a_released_store_opens_with_all_its_rows() -> Result<()> {
    let rows = ["marmalade", "crème fraîche", "✓ porridge", "緑茶 🍵"];
    open_store("killed.gz", "d1qyky7fg6cga00g2jkdavsvxd", &rows)?;
    let rows = ["oats", "flour", "✓ yeast", "salt", "jalapeños", "豆腐", "limes 🍋"];
    open_store("checked-key.gz", "u3me8hd09c7bckb7fb89qp53n0vr", &rows)
}

fn open_store(file: &str, key: &str, rows: &[&str]) -> Result<()> {
    run_test(async |testbed| {
        let fixture = File::open(format!("{RELEASED_STORES}/{file}"))?;
        io::copy(&mut GzDecoder::new(fixture), &mut File::create(testbed.path("rooms"))?)?;
        let site = serve_with_store(testbed).await?;
        let link = format!("{}#{key}", site.address);
        let ana = visit(testbed, &site, ("Ana", TODAY), &link).await?;
        ana.wait_for_items(rows).await?;
        check_no_error(&ana).await
    })
}
