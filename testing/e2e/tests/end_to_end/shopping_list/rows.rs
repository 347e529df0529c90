//! The buttons of a row, under a finger and with a keyboard.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use e2e::{Role, Testbed, run_test, shopping_list::ShoppingList, wait::until_page};
use thirtyfour::Key;

use super::{serve, start};

/// The name and the place of each button in the rows and below them.
const PLACES: &str =
    "return [...document.querySelectorAll('li button, footer button')].map(button => {
    const { x, y } = button.getBoundingClientRect();
    return [button.ariaLabel ?? button.textContent, [Math.round(x), Math.round(y)]];
})";

async fn list_of_three(testbed: &Testbed) -> Result<ShoppingList> {
    let server = serve(testbed).await?;
    let ana = start(testbed, "Ana").await?;
    ana.open(server.address()).await?;
    for item in ["tea", "jam", "oil"] {
        ana.add(item).await?;
    }
    Ok(ana)
}

async fn places(list: &ShoppingList) -> Result<BTreeMap<String, [i32; 2]>> {
    let places: Vec<_> = list.browser().script(PLACES, Vec::new()).await?;
    Ok(places.into_iter().collect())
}

/// Checks that no button has moved by more than a gap's rounding.
async fn check_unmoved(list: &ShoppingList, before: &BTreeMap<String, [i32; 2]>) -> Result<()> {
    for (name, [x, y]) in places(list).await? {
        let [old_x, old_y] = before[&name];
        ensure!(x == old_x && y.abs_diff(old_y) <= 1, "“{name}” has moved from {old_y} to {y}");
    }
    Ok(())
}

async fn press_enter(list: &ShoppingList) -> Result<()> {
    list.browser().type_characters(&Key::Enter.value().to_string()).await
}

async fn press_tab(list: &ShoppingList, times: usize) -> Result<()> {
    list.browser().type_characters(&Key::Tab.value().to_string().repeat(times)).await
}

#[test]
fn no_button_moves_when_a_row_is_removed_or_returns() -> Result<()> {
    run_test(async |testbed| {
        let ana = list_of_three(testbed).await?;
        let before = places(&ana).await?;

        for (button, items) in [
            ("Remove jam", &["tea", "oil"][..]),
            ("Remove tea", &["oil"]),
            ("Undo", &["tea", "oil"]),
            ("Redo", &["oil"]),
        ] {
            ana.browser().click(Role::Button, button).await?;
            ana.wait_for_items(items).await?;
            check_unmoved(&ana, &before).await?;
        }
        ana.inspect("shopping-list-gaps").await?;

        ana.add("rice").await?;
        until_page(&ana, "document.querySelectorAll('li').length === 2").await?;
        ensure!(places(&ana).await?["Undo"] == before["Undo"], "Undo moves with the list");
        Ok(())
    })
}

#[test]
fn a_double_tap_on_up_does_not_cancel_itself() -> Result<()> {
    run_test(async |testbed| {
        let ana = list_of_three(testbed).await?;
        let [x, y] = places(&ana).await?["Move oil up"];

        ana.browser().double_click_at((x.unsigned_abs() + 5, y.unsigned_abs() + 5)).await?;

        // The new item shows that both clicks have been handled.
        ana.add("rice").await?;
        ana.wait_for_items(&["tea", "oil", "jam", "rice"]).await
    })
}

#[test]
fn the_keyboards_focus_follows_a_moved_row_and_outlives_a_removed_one() -> Result<()> {
    run_test(async |testbed| {
        let ana = list_of_three(testbed).await?;

        // From the field, past Add and two rows of three controls, to the Up of the last row.
        press_tab(&ana, 9).await?;
        for items in [["tea", "oil", "jam"], ["oil", "tea", "jam"]] {
            press_enter(&ana).await?;
            ana.wait_for_items(&items).await?;
            ana.browser().wait_for_focus(Role::Button, "Move oil up").await?;
        }

        // Remove the middle row, the last row, and the only row.
        for (tabs, role, next) in
            [(4, Role::Checkbox, "jam"), (2, Role::Checkbox, "oil"), (2, Role::Textbox, "New item")]
        {
            press_tab(&ana, tabs).await?;
            press_enter(&ana).await?;
            ana.browser().wait_for_focus(role, next).await?;
        }
        ana.wait_for_items(&[]).await
    })
}
