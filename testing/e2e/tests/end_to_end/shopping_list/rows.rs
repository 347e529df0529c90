//! The buttons of a row, under a finger and with a keyboard.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use e2e::{
    Role, Testbed, run_test,
    shopping_list::{ON_SERVER, ShoppingList},
    wait::until_page,
};
use thirtyfour::Key;

use super::{serve, start, start_phone};

/// The name and the place of each button in the rows and below them.
const PLACES: &str =
    "return [...document.querySelectorAll('li button, footer button')].map(button => {
    const { x, y } = button.getBoundingClientRect();
    return [button.ariaLabel ?? button.textContent, [Math.round(x), Math.round(y)]];
})";

/// On iOS, the second tap of a double tap has the same `detail` as the first.
const COUNT_TAPS_AS_IOS: &str =
    "const { get } = Object.getOwnPropertyDescriptor(UIEvent.prototype, 'detail');
    Object.defineProperty(UIEvent.prototype, 'detail', { get() { return Math.min(get.call(this), 1) } });
    window.clicks = 0;
    addEventListener('click', () => { clicks += 1 })";

/// Stops the example's `REACTION_MS` from running out, so that the next taps are quick on any machine.
const STOP_REACTION_TIME: &str = "const set = setTimeout;
    window.setTimeout = (run, ms, ...rest) => set(run, ms === 600 ? 1e9 : ms, ...rest)";

const LONG_ITEM: &str = "Bitter orange marmalade with the thick peel";

async fn list_of_three(testbed: &Testbed) -> Result<ShoppingList> {
    let ana = start(testbed, "Ana").await?;
    fill(&ana, serve(testbed).await?.address(), &["tea", "jam", "oil"]).await?;
    Ok(ana)
}

/// Opens a new list and adds the items. Returns the list's link.
async fn fill(list: &ShoppingList, address: &str, items: &[&str]) -> Result<String> {
    let link = list.open(address).await?;
    for item in items {
        list.add(item).await?;
    }
    list.wait_for_steady_rows().await?;
    Ok(link)
}

/// Makes a phone count taps as iOS does, and makes all later taps quick.
async fn tap_quickly_as_on_ios(phone: &ShoppingList) -> Result<()> {
    phone.browser().script::<()>(COUNT_TAPS_AS_IOS, Vec::new()).await?;
    phone.browser().script(STOP_REACTION_TIME, Vec::new()).await
}

/// Touches the place of a button, and waits until the page has had the click.
async fn tap(phone: &ShoppingList, [x, y]: [i32; 2]) -> Result<()> {
    let before: u32 = phone.browser().script("return clicks", Vec::new()).await?;
    phone.browser().tap_at((x.unsigned_abs() + 19, y.unsigned_abs() + 22), 1).await?;
    until_page(phone, &format!("clicks > {before}")).await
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
fn no_button_moves_when_a_partner_removes_a_row_or_the_status_grows() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start_phone(testbed, "Ana").await?;
        let link = fill(&ana, server.address(), &["tea", LONG_ITEM, "jam", "oil"]).await?;
        ana.wait_for_status(ON_SERVER).await?;
        let before = places(&ana).await?;
        let ben = start(testbed, "Ben").await?;
        ben.open(&link).await?;

        ben.press(LONG_ITEM, "Remove").await?;
        ben.press("tea", "Remove").await?;
        ana.wait_for_items(&["jam", "oil"]).await?;
        check_unmoved(&ana, &before).await?;
        let gaps = "return [...document.querySelectorAll('.gap')].map(gap => gap.textContent)";
        let gaps: Vec<String> = ana.browser().script(gaps, Vec::new()).await?;
        ensure!(
            gaps == ["tea", LONG_ITEM].map(|it| format!("{it}Removed")),
            "the gaps are {gaps:?}"
        );

        server.suspend()?;
        ana.browser().click(Role::Checkbox, "jam").await?;
        ana.wait_for_status("the server can't be reached").await?;
        check_unmoved(&ana, &before).await?;
        ana.inspect("shopping-list-partners-gaps").await?;
        server.resume()
    })
}

#[test]
fn a_tap_does_not_remove_a_row_that_a_partner_has_just_moved_under_it() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start_phone(testbed, "Ana").await?;
        let link = fill(&ana, server.address(), &["tea", "jam", "oil"]).await?;
        let ben = start(testbed, "Ben").await?;
        ben.open(&link).await?;
        let before = places(&ana).await?;
        tap_quickly_as_on_ios(&ana).await?;

        ben.press("oil", "Up").await?;
        ana.wait_for_items(&["tea", "oil", "jam"]).await?;
        for button in ["Remove jam", "Remove oil", "Remove tea"] {
            tap(&ana, before[button]).await?;
        }

        // The row that has stayed in its place takes its tap at once.
        ana.wait_for_items(&["oil", "jam"]).await
    })
}

#[test]
fn a_double_tap_on_up_does_not_cancel_itself_and_a_finger_can_follow_its_row() -> Result<()> {
    run_test(async |testbed| {
        let ana = start_phone(testbed, "Ana").await?;
        fill(&ana, serve(testbed).await?.address(), &["tea", "jam", "oil"]).await?;
        let before = places(&ana).await?;
        tap_quickly_as_on_ios(&ana).await?;

        tap(&ana, before["Move oil up"]).await?;
        ana.wait_for_items(&["tea", "oil", "jam"]).await?;
        tap(&ana, before["Move oil up"]).await?;
        tap(&ana, before["Move jam up"]).await?;

        ana.wait_for_items(&["oil", "tea", "jam"]).await
    })
}

#[test]
fn a_double_click_on_up_does_not_cancel_itself() -> Result<()> {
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

        // From the field, past Add and two rows of four controls, to the Up of the last row.
        press_tab(&ana, 12).await?;
        for items in [["tea", "oil", "jam"], ["oil", "tea", "jam"]] {
            press_enter(&ana).await?;
            ana.wait_for_items(&items).await?;
            ana.browser().wait_for_focus(Role::Button, "Move oil up").await?;
        }

        // Remove the middle row, the last row, and the only row.
        for (tabs, role, next) in
            [(5, Role::Checkbox, "jam"), (3, Role::Checkbox, "oil"), (3, Role::Textbox, "New item")]
        {
            press_tab(&ana, tabs).await?;
            press_enter(&ana).await?;
            ana.browser().wait_for_focus(role, next).await?;
        }
        ana.wait_for_items(&[]).await
    })
}
