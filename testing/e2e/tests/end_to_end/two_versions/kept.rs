//! The released shopping list, whose room is kept in the browsers and on the server.

use std::{fs::File, io};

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

/// The two builds edit one list while they are connected, and then each reads from the server what the other wrote.
async fn share_a_list(testbed: &Testbed, of_host: &str, other: &str) -> Result<()> {
    let site = serve_with_store(testbed).await?;
    let ana = visit(testbed, &site, ("Ana", of_host), &site.address).await?;
    let link = ana.browser().address().await?;
    ana.add("tea").await?;
    ana.add("jam").await?;
    let ben = visit(testbed, &site, ("Ben", other), &link).await?;
    ben.wait_for_status("2 here").await?;
    ben.press("jam", "Up").await?;
    ben.add("oil").await?;
    ben.add("rice").await?;
    ana.press("rice", "Up").await?;
    ana.browser().click(Role::Checkbox, "oil").await?;
    ben.press("tea", "Remove").await?;
    let items = ["jam", "rice", "✓ oil"];
    for list in [&ana, &ben] {
        list.wait_for_items(&items).await?;
        list.wait_for_status(ON_SERVER).await?;
        check_no_error(list).await?;
    }
    ana.browser().kill()?;
    ben.browser().kill()?;
    for newcomer in [("Cat", of_host), ("Dan", other)] {
        let list = visit(testbed, &site, newcomer, &link).await?;
        list.wait_for_items(&items).await?;
        check_no_error(&list).await?;
        list.browser().kill()?;
    }
    Ok(())
}

#[test]
fn a_page_of_today_edits_the_list_of_a_released_page() -> Result<()> {
    run_test(async |testbed| share_a_list(testbed, RELEASED, TODAY).await)
}

#[test]
fn a_released_page_edits_the_list_of_a_page_of_today() -> Result<()> {
    run_test(async |testbed| share_a_list(testbed, TODAY, RELEASED).await)
}

/// The server keeps no rooms, and the browser is restarted, so the list can only come from IndexedDB.
#[test]
fn the_database_of_each_build_opens_whole_with_the_other() -> Result<()> {
    run_test(async |testbed| {
        let site = Site::serve(testbed, EXAMPLE, RELEASED, &[]).await?;
        let mut link = site.address.clone();
        let mut items = Vec::new();
        let mut members = Vec::new();
        for (build, item) in [(RELEASED, "tea"), (TODAY, "jam"), (RELEASED, "oil")] {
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
            items.push(format!("✓ {item}"));
            ana.wait_for_items(&Vec::from_iter(items.iter().map(String::as_str))).await?;
            ana.wait_for_status(ON_DEVICE).await?;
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
