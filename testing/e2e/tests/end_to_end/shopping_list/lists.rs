//! Naming and removing the lists that a browser keeps.

use anyhow::{Result, ensure};
use e2e::{
    Role, run_test,
    shopping_list::{ON_DEVICE, ON_SERVER, ShoppingList},
    wait::until_page,
};

use super::{check_no_error, serve, start, start_phone};

/// Presses "Remove this list", and gives this answer. Returns the page's question.
async fn remove_list(list: &ShoppingList, is_confirmed: bool) -> Result<String> {
    let answer = format!(
        "window.question = null; window.confirm = it => {{ question = it; return {is_confirmed} }}"
    );
    list.browser().script::<()>(&answer, Vec::new()).await?;
    list.browser().click(Role::Button, "Remove this list").await?;
    until_page(list, "question !== null").await?;
    list.browser().script("return question", Vec::new()).await
}

#[test]
fn a_list_is_shown_by_the_name_that_a_friend_has_given_it_or_else_by_its_items() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start_phone(testbed, "Ana").await?;
        let ben = start(testbed, "Ben").await?;
        ben.open(&ana.open(server.address()).await?).await?;
        ana.add("nails").await?;
        ben.browser().fill(Role::Textbox, "Name of this list", "Hardware").await?;
        ana.browser().find(Role::Heading, "Hardware").await?;

        ana.browser().click(Role::Button, "New list").await?;
        ana.wait_for_text("Nothing to buy").await?;
        ana.add("tea").await?;
        ana.add("jam").await?;
        ana.browser().click(Role::Link, "Hardware").await?;
        ana.wait_for_items(&["nails"]).await?;
        ana.browser().find(Role::Link, "tea, jam").await?;
        ana.inspect("shopping-list-names").await?;

        remove_list(&ana, true).await?;
        ana.wait_for_items(&["tea", "jam"]).await?;
        until_page(&ana, "!Object.values(localStorage).includes('Hardware')").await?;
        check_no_error(&ana).await
    })
}

#[test]
fn removing_a_list_warns_of_changes_that_the_server_lacks() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        ana.open(server.address()).await?;
        ana.add("tea").await?;
        ana.wait_for_status(ON_SERVER).await?;

        let question = remove_list(&ana, false).await?;
        ensure!(question.contains("It stays on the server"), "the page asks: {question}");

        server.suspend()?;
        ana.add("jam").await?;
        ana.wait_for_status(ON_DEVICE).await?;
        let question = remove_list(&ana, false).await?;
        ensure!(question.contains("lost for good"), "the page asks: {question}");

        ana.wait_for_items(&["tea", "jam"]).await?;
        server.resume()
    })
}

#[test]
fn a_list_that_another_tab_has_removed_takes_a_refused_tick_back() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let link = ana.open(server.address()).await?;
        ana.add("tea").await?;
        ana.browser().new_tab().await?;
        ana.open(&link).await?;
        remove_list(&ana, true).await?;
        ana.browser().switch_tab().await?;
        until_page(&ana, "document.querySelector('header [role=alert]') !== null").await?;

        ana.browser().click(Role::Checkbox, "tea").await?;

        until_page(&ana, "document.querySelector('.problem') !== null").await?;
        ensure!(ana.items().await? == ["tea"], "the refused tick has stayed");
        ana.inspect("shopping-list-refused").await
    })
}
