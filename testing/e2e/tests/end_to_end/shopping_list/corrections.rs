//! Correcting the text of an item.

use anyhow::Result;
use e2e::{
    Role, Testbed, run_test,
    shopping_list::{ON_SERVER, ShoppingList},
    wait::until_page,
};
use thirtyfour::Key;

use super::{check_no_error, serve, start, start_phone};

/// After a slow rendering, Yew lets the browser go on before it runs the effects.
const RENDER_SLOWLY: &str = "const measure = Element.prototype.getBoundingClientRect;
    Element.prototype.getBoundingClientRect = function () {
        for (const end = performance.now() + 10; performance.now() < end;);
        return measure.call(this);
    }";

/// Opens the field of an item, and types there.
pub(super) async fn correct(list: &ShoppingList, item: &str, keys: &str) -> Result<()> {
    list.browser().click(Role::Button, &format!("Correct {item}")).await?;
    list.browser().wait_for_focus(Role::Textbox, "Text of the item").await?;
    list.browser().type_characters(keys).await
}

async fn press(list: &ShoppingList, key: Key) -> Result<()> {
    list.browser().type_characters(&key.value().to_string()).await
}

fn backspaces(count: usize) -> String {
    Key::Backspace.value().to_string().repeat(count)
}

async fn wait_for_draft(list: &ShoppingList, text: &str) -> Result<()> {
    until_page(list, &format!("document.querySelector('.correction')?.value === {text:?}")).await
}

/// Ana and Ben, who both see these items.
async fn pair(testbed: &Testbed, items: &[&str]) -> Result<[ShoppingList; 2]> {
    let server = serve(testbed).await?;
    let ana = start_phone(testbed, "Ana").await?;
    let ben = start(testbed, "Ben").await?;
    ben.browser().enable_network_emulation().await?;
    ben.open(&ana.open(server.address()).await?).await?;
    for item in items {
        ana.add(item).await?;
    }
    ben.wait_for_items(items).await?;
    Ok([ana, ben])
}

#[test]
fn a_correction_is_one_edit_that_enter_or_leaving_the_field_makes() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["jam", "tea"]).await?;

        correct(&ana, "tea", " bags").await?;
        ana.inspect("shopping-list-correction").await?;
        ben.wait_for_items(&["jam", "tea"]).await?;
        press(&ana, Key::Enter).await?;
        ana.browser().wait_for_focus(Role::Button, "Correct tea bags").await?;

        correct(&ana, "jam", " jar").await?;
        ana.browser().click(Role::Heading, "Shopping list").await?;
        ben.wait_for_items(&["jam jar", "tea bags"]).await?;

        correct(&ana, "jam jar", &backspaces(7)).await?;
        press(&ana, Key::Enter).await?;
        ben.wait_for_items(&["tea bags"]).await?;

        for items in [["jam jar", "tea bags"], ["jam", "tea bags"], ["jam", "tea"]] {
            ana.browser().click(Role::Button, "Undo").await?;
            ben.wait_for_items(&items).await?;
        }
        check_no_error(&ana).await
    })
}

#[test]
fn typing_goes_on_in_a_moved_item_and_ticks_no_other_item_after_a_removal() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["rice", "tea", "jam", "salt"]).await?;
        correct(&ana, "tea", &backspaces(3)).await?;
        ana.browser().script::<()>(RENDER_SLOWLY, Vec::new()).await?;
        for (moved, items) in
            [("tea", ["tea", "rice", "jam", "salt"]), ("rice", ["rice", "tea", "jam", "salt"])]
        {
            ben.press(moved, "Up").await?;
            ana.wait_for_items(&items).await?;
        }
        ana.browser().type_characters("mate").await?;
        wait_for_draft(&ana, "mate").await?;

        ben.press("tea", "Remove").await?;
        ana.wait_for_items(&["rice", "jam", "salt"]).await?;
        ana.browser().type_characters(" and").await?;
        ben.press("salt", "Remove").await?;
        ana.wait_for_items(&["rice", "jam"]).await?;
        ana.browser().type_characters(" milk").await?;

        for items in [&["rice", "jam", "salt"][..], &["rice", "tea", "jam", "salt"]] {
            ben.browser().click(Role::Button, "Undo").await?;
            ana.wait_for_items(items).await?;
        }
        check_no_error(&ana).await
    })
}

#[test]
fn a_text_that_has_changed_meanwhile_is_shown_before_the_correction_is_written() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["jam"]).await?;
        correct(&ana, "jam", " two jars").await?;
        correct(&ben, "jam", " red").await?;
        press(&ben, Key::Enter).await?;
        ana.wait_for_text("Also written: jam red").await?;

        press(&ana, Key::Enter).await?;
        ana.browser().wait_for_focus(Role::Button, "Keep mine").await?;
        wait_for_draft(&ana, "jam two jars").await?;
        ana.inspect("shopping-list-changed-meanwhile").await?;
        ben.wait_for_items(&["jam red"]).await?;
        press(&ana, Key::Enter).await?;
        ben.wait_for_items(&["jam two jars"]).await?;

        correct(&ana, "jam two jars", "!").await?;
        correct(&ben, "jam two jars", "?").await?;
        press(&ben, Key::Enter).await?;
        ana.browser().click(Role::Button, "Use this").await?;
        ana.browser().wait_for_focus(Role::Button, "Correct jam two jars?").await?;
        ana.add("tea").await?;
        ben.wait_for_items(&["jam two jars?", "tea"]).await
    })
}

#[test]
fn neither_escape_nor_an_untouched_field_erases_a_partners_correction() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["milk", "tea"]).await?;
        let mut text = "milk".to_owned();
        for (keys, last_key) in [(" 2 l", Key::Escape), ("", Key::Enter)] {
            correct(&ana, &text, keys).await?;
            correct(&ben, &text, "!").await?;
            press(&ben, Key::Enter).await?;
            text.push('!');
            ana.wait_for_items(&[&text, "tea"]).await?;

            press(&ana, last_key).await?;
            ana.browser().wait_for_focus(Role::Button, &format!("Correct {text}")).await?;
        }

        // Her last step is still the one that has added the tea.
        ana.browser().click(Role::Button, "Undo").await?;
        ben.wait_for_items(&["milk!!"]).await
    })
}

#[test]
fn hiding_or_closing_the_page_writes_a_correction_and_removes_no_item() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["jam", "tea"]).await?;
        let link = ben.browser().address().await?;
        correct(&ben, "jam", &backspaces(3)).await?;
        ben.browser().new_tab().await?;
        ben.browser().switch_tab().await?;
        wait_for_draft(&ben, "").await?;

        ben.browser().type_characters("honey").await?;
        ben.browser().new_tab().await?;
        ana.wait_for_items(&["honey", "tea"]).await?;
        ana.browser().quit().await?;

        ben.browser().switch_tab().await?;
        ben.wait_for_status(ON_SERVER).await?;
        correct(&ben, "tea", " bags").await?;
        ben.browser().close_tab().await?;
        let cat = start(testbed, "Cat").await?;
        cat.open(&link).await?;
        cat.wait_for_items(&["honey", "tea bags"]).await
    })
}

#[test]
fn a_conflict_that_arrives_later_shows_the_other_text_and_lets_anybody_take_it() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["jam", "tea"]).await?;
        for failure in ["net::ERR_", "WebSocket connection to"] {
            ben.browser().ignore_console(failure);
        }
        ben.browser().set_offline(true).await?;
        correct(&ana, "jam", " red").await?;
        press(&ana, Key::Enter).await?;
        correct(&ben, "jam", " jar").await?;
        press(&ben, Key::Enter).await?;

        ben.browser().set_offline(false).await?;
        ana.wait_for_text("Also written").await?;
        let other = if ana.items().await?[0] == "jam red" { "jam jar" } else { "jam red" };
        for list in [&ana, &ben] {
            list.wait_for_text(&format!("Also written: {other}")).await?;
        }
        ana.wait_for_steady_rows().await?;
        ana.inspect("shopping-list-conflict").await?;

        ana.browser().click(Role::Button, "Dismiss").await?;
        until_page(&ben, "!document.querySelector('.other')").await?;
        ana.browser().click(Role::Button, "Undo").await?;
        ben.browser().click(Role::Button, "Use this").await?;
        ana.wait_for_items(&[other, "tea"]).await?;
        until_page(&ana, "!document.querySelector('.other')").await
    })
}
