//! Correcting the text of an item.

use anyhow::Result;
use e2e::{Role, run_test, shopping_list::ShoppingList};
use thirtyfour::Key;

use super::{check_no_error, serve, start, start_phone};

/// Opens the field of an item, and types there.
async fn correct(list: &ShoppingList, item: &str, keys: &str) -> Result<()> {
    list.browser().click(Role::Button, &format!("Correct {item}")).await?;
    list.browser().wait_for_focus(Role::Textbox, "Text of the item").await?;
    list.browser().type_characters(keys).await
}

#[test]
fn a_friend_sees_a_correction_as_it_is_typed_and_one_undo_takes_it_back() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start_phone(testbed, "Ana").await?;
        let ben = start(testbed, "Ben").await?;
        ben.open(&ana.open(server.address()).await?).await?;
        ana.add("jam").await?;
        ana.add("tea").await?;
        let enter = Key::Enter.value().to_string();

        correct(&ana, "tea", " bags").await?;
        ben.wait_for_items(&["jam", "tea bags"]).await?;
        ana.inspect("shopping-list-correction").await?;
        ana.browser().type_characters(&enter).await?;
        ana.browser().wait_for_focus(Role::Button, "Correct tea bags").await?;

        correct(&ana, "jam", &Key::Backspace.value().to_string().repeat(3)).await?;
        ana.browser().type_characters(&enter).await?;
        ben.wait_for_items(&["tea bags"]).await?;

        for items in [["jam", "tea bags"], ["jam", "tea"]] {
            ana.browser().click(Role::Button, "Undo").await?;
            ben.wait_for_items(&items).await?;
        }
        check_no_error(&ana).await
    })
}

#[test]
fn a_friend_removes_an_item_while_it_is_corrected() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        let ben = start(testbed, "Ben").await?;
        ben.open(&ana.open(server.address()).await?).await?;
        ana.add("tea").await?;
        correct(&ana, "tea", "s").await?;

        ben.press("teas", "Remove").await?;
        ana.wait_for_items(&[]).await?;
        ben.browser().click(Role::Button, "Undo").await?;

        ana.wait_for_items(&["teas"]).await?;
        ana.browser().wait_for_focus(Role::Textbox, "New item").await?;
        check_no_error(&ana).await
    })
}
