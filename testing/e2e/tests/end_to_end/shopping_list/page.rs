//! The page's controls, its looks, its addresses and its tabs.

use anyhow::Result;
use e2e::{Role, run_test, shopping_list::ON_SERVER};

use super::{check_no_error, serve, start, start_phone};
use crate::relay::{RECORD_PATHS, wait_for_direct_paths};

const SENTENCE: &str = "Bitter orange marmalade, the one with the thick peel <b>and no other</b>";
const WORD: &str = "Donaudampfschifffahrtsgesellschaftskapitänsfrühstücksbrötchen";

#[test]
fn a_phone_and_a_desktop_edit_one_list_that_passes_inspection() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start_phone(testbed, "Ana").await?;
        let ben = start(testbed, "Ben").await?;
        let link = ana.open(server.address()).await?;
        ana.wait_for_text("Nothing to buy").await?;
        ana.wait_for_status(ON_SERVER).await?;
        ana.inspect("shopping-list-empty").await?;
        ben.open(&link).await?;
        for item in ["tea", "jam", SENTENCE, WORD] {
            ana.add(item).await?;
        }
        ben.press(SENTENCE, "Up").await?;
        ana.wait_for_items(&["tea", SENTENCE, "jam", WORD]).await?;
        ana.press("tea", "Up").await?;
        ana.browser().click(Role::Checkbox, "tea").await?;
        ben.press("jam", "Remove").await?;
        ben.browser().fill(Role::Textbox, "New item", " milk ").await?;
        ben.browser().click(Role::Button, "Add").await?;
        for list in [&ana, &ben] {
            list.wait_for_items(&["✓ tea", SENTENCE, WORD, "milk"]).await?;
            list.wait_for_status("2 here").await?;
            list.inspect("shopping-list").await?;
            check_no_error(list).await?;
        }

        ana.press("tea", "Remove").await?;
        ben.wait_for_items(&[SENTENCE, WORD, "milk"]).await?;
        ben.press(WORD, "Remove").await?;
        ana.browser().click(Role::Button, "Undo").await?;
        ben.wait_for_items(&["✓ tea", SENTENCE, "milk"]).await?;
        ana.add("oil").await?;
        ben.wait_for_items(&["✓ tea", SENTENCE, "milk", "oil"]).await?;
        ana.browser().click(Role::Button, "Undo").await?;
        ben.wait_for_items(&["✓ tea", SENTENCE, "milk"]).await?;
        ana.browser().click(Role::Button, "Redo").await?;
        ben.browser().click(Role::Checkbox, "oil").await?;
        ana.wait_for_items(&["✓ tea", SENTENCE, "milk", "✓ oil"]).await?;

        // An undo spares a row that Ben has written to. The next row shows that it has reached him.
        ana.browser().click(Role::Button, "Undo").await?;
        ana.add("rice").await?;
        ben.wait_for_items(&["✓ tea", SENTENCE, "milk", "✓ oil", "rice"]).await?;

        ana.browser().open("about:blank").await?;
        ana.browser().open(&link[..link.len() - 1]).await?;
        ana.wait_for_error("this invitation is wrong").await?;
        ana.inspect("shopping-list-damaged").await
    })
}

#[test]
fn a_page_at_a_nested_route_finds_the_routes_of_the_server() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let ben = start(testbed, "Ben").await?;
        ben.browser().add_preload_script(RECORD_PATHS).await?;
        let link = ana.open(&format!("{}poll/7", server.address())).await?;
        ana.add("tea").await?;
        ana.wait_for_status(ON_SERVER).await?;
        ben.open(&link).await?;
        ben.wait_for_status("2 here").await?;
        wait_for_direct_paths(&ben, 1).await?;
        check_no_error(&ana).await
    })
}

#[test]
fn a_tab_whose_member_another_tab_has_taken_enters_again() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let link = ana.open(server.address()).await?;
        ana.add("tea").await?;
        let ben = start(testbed, "Ben").await?;
        ben.open(&link).await?;
        // The next tab does not learn of this one, as if this one were suspended.
        ana.browser().script::<()>("localStorage.clear()", Vec::new()).await?;
        ana.browser().new_tab().await?;
        ana.open(&link).await?;
        ana.wait_for_status("2 here").await?;
        ana.add("jam").await?;
        ana.browser().switch_tab().await?;
        ana.wait_for_status("2 here").await?;
        ana.wait_for_items(&["tea", "jam"]).await?;
        ana.add("milk").await?;
        ana.browser().switch_tab().await?;
        ana.wait_for_items(&["tea", "jam", "milk"]).await?;
        ben.wait_for_items(&["tea", "jam", "milk"]).await?;
        // Three tabs are two people.
        for list in [&ana, &ben] {
            list.wait_for_status("2 here").await?;
        }
        check_no_error(&ana).await
    })
}
