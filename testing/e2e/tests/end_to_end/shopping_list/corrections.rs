//! Correcting the text of an item.

use anyhow::Result;
use e2e::{Role, Testbed, run_test, shopping_list::ShoppingList, wait::until_page};
use thirtyfour::Key;

use super::{check_no_error, serve, start, start_phone};

/// Opens the field of an item, and types there.
async fn correct(list: &ShoppingList, item: &str, keys: &str) -> Result<()> {
    list.browser().click(Role::Button, &format!("Correct {item}")).await?;
    list.browser().wait_for_focus(Role::Textbox, "Text of the item").await?;
    list.browser().type_characters(keys).await
}

/// Ana and Ben, who both see these items.
async fn pair(testbed: &Testbed, items: &[&str]) -> Result<[ShoppingList; 2]> {
    let server = serve(testbed).await?;
    let ana = start_phone(testbed, "Ana").await?;
    let ben = start(testbed, "Ben").await?;
    ben.open(&ana.open(server.address()).await?).await?;
    for item in items {
        ana.add(item).await?;
    }
    ben.wait_for_items(items).await?;
    Ok([ana, ben])
}

#[test]
fn a_friend_sees_a_correction_as_it_is_typed_and_one_undo_takes_it_back() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["jam", "tea"]).await?;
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
fn typing_on_after_a_friend_has_removed_the_item_ticks_no_other_item() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["tea", "rice", "jam", "salt"]).await?;
        correct(&ana, "tea", "s").await?;

        ben.press("teas", "Remove").await?;
        ana.wait_for_items(&["rice", "jam", "salt"]).await?;
        ana.browser().type_characters(" and").await?;
        ben.press("salt", "Remove").await?;
        ana.wait_for_items(&["rice", "jam"]).await?;
        ana.browser().type_characters(" milk").await?;

        for items in [&["rice", "jam", "salt"][..], &["teas", "rice", "jam", "salt"]] {
            ben.browser().click(Role::Button, "Undo").await?;
            ana.wait_for_items(items).await?;
        }
        check_no_error(&ana).await
    })
}

#[test]
fn the_letters_of_two_people_who_correct_one_item_are_not_mixed() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["jam"]).await?;
        correct(&ana, "jam", " two").await?;
        correct(&ben, "jam two", " red").await?;
        ana.wait_for_items(&["jam two red"]).await?;

        ana.browser().type_characters(" jars").await?;

        ben.wait_for_items(&["jam two jars"]).await
    })
}

#[test]
fn escape_cancels_only_one_s_own_correction() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["milk"]).await?;
        let escape = Key::Escape.value().to_string();
        let clear = Key::Backspace.value().to_string().repeat(4);
        for keys in [" 2 l", &clear] {
            correct(&ana, "milk", keys).await?;
            ana.browser().type_characters(&escape).await?;
            ana.browser().wait_for_focus(Role::Button, "Correct milk").await?;
        }

        correct(&ana, "milk", " 2").await?;
        correct(&ben, "milk 2", " l").await?;
        ana.wait_for_items(&["milk 2 l"]).await?;
        ana.browser().type_characters(&escape).await?;
        ana.add("tea").await?;

        ben.wait_for_items(&["milk 2 l", "tea"]).await
    })
}

#[test]
fn an_item_keeps_its_text_while_the_field_is_empty() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pair(testbed, &["jam"]).await?;
        let backspace = Key::Backspace.value().to_string();
        correct(&ana, "jam", &backspace.repeat(2)).await?;
        ben.wait_for_items(&["j"]).await?;

        ana.browser().type_characters(&backspace).await?;

        ben.wait_for_items(&["jam"]).await?;
        until_page(&ana, "document.querySelector('.correction').value === ''").await
    })
}
