//! The buttons of a row, under a finger and with a keyboard.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use e2e::{
    Role, Testbed, run_test,
    shopping_list::{ON_SERVER, ShoppingList},
    wait::until_page,
};
use thirtyfour::Key;

use super::{corrections::correct, serve, start, start_phone};

/// The name and the middle of each control in the rows, in pixels of the screen. A checkbox has its item's name.
const PLACES: &str =
    "return [...document.querySelectorAll('li > button, li label input')].map(control => {
    const { x, y, width, height } = control.getBoundingClientRect();
    const name = control.ariaLabel ?? control.labels[0].textContent;
    return [name, [Math.round(x + width / 2), Math.round(y + height / 2)]];
})";

/// Counts the clicks, and stops the example's `REACTION_MS` from running out until the test calls `endReactionTime`. So
/// the next taps are quick on any machine.
const HOLD_REACTION_TIME: &str = "window.clicks = 0;
    addEventListener('click', () => { clicks += 1 });
    const set = setTimeout;
    const clear = clearTimeout;
    const held = new Map();
    window.setTimeout = (run, ms, ...rest) => {
        const id = set(run, ms === 600 ? 1e9 : ms, ...rest);
        if (ms === 600) held.set(id, run);
        return id;
    };
    window.clearTimeout = id => { held.delete(id); clear(id) };
    window.endReactionTime = () => [...held].forEach(([id, run]) => { clearTimeout(id); run() })";

type Places = BTreeMap<String, [i32; 2]>;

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

async fn run(list: &ShoppingList, script: &str) -> Result<()> {
    list.browser().script(script, Vec::new()).await
}

/// Touches a place, and waits until the page has had the click.
async fn tap(phone: &ShoppingList, [x, y]: [i32; 2]) -> Result<()> {
    until_page(phone, "!document.querySelector('[data-rendering]')").await?;
    let before: u32 = phone.browser().script("return clicks", Vec::new()).await?;
    phone.browser().tap_at((x.unsigned_abs(), y.unsigned_abs()), 1).await?;
    until_page(phone, &format!("clicks > {before}")).await
}

async fn places(list: &ShoppingList) -> Result<Places> {
    let places: Vec<_> = list.browser().script(PLACES, Vec::new()).await?;
    Ok(places.into_iter().collect())
}

/// By how many pixels an item has moved down the screen.
async fn shift(list: &ShoppingList, before: &Places, item: &str) -> Result<i32> {
    Ok(places(list).await?[item][1] - before[item][1])
}

async fn tap_all_controls(phone: &ShoppingList, item: &str) -> Result<()> {
    let places = places(phone).await?;
    for name in
        [item, &format!("Correct {item}"), &format!("Move {item} up"), &format!("Remove {item}")]
    {
        tap(phone, places[name]).await?;
    }
    Ok(())
}

async fn wait_for_items(list: &ShoppingList, items: &[String]) -> Result<()> {
    list.wait_for_items(&Vec::from_iter(items.iter().map(String::as_str))).await
}

/// Ticks an item with one tap. That also shows that all earlier taps have left the `items` as they were.
async fn tick_at_once(phone: &ShoppingList, items: &mut [String], item: &str) -> Result<()> {
    tap(phone, places(phone).await?[item]).await?;
    items.iter_mut().find(|it| *it == item).context("there is no such item")?.insert_str(0, "✓ ");
    wait_for_items(phone, items).await?;
    until_page(phone, "!document.querySelector('.correction')").await
}

async fn press_enter(list: &ShoppingList) -> Result<()> {
    list.browser().type_characters(&Key::Enter.value().to_string()).await
}

async fn press_tab(list: &ShoppingList, times: usize) -> Result<()> {
    list.browser().type_characters(&Key::Tab.value().to_string().repeat(times)).await
}

#[test]
fn on_a_scrolled_phone_exactly_the_rows_that_have_moved_on_the_screen_refuse_taps() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start_phone(testbed, "Ana").await?;
        let ben = start(testbed, "Ben").await?;
        ben.open(&ana.open(server.address()).await?).await?;
        let mut items = Vec::from_iter((0..40).map(|number| format!("item {number}")));
        let add_all = "const [form] = document.forms;
            for (let number = 0; number < 40; number++) { form[0].value = `item ${number}`; form.requestSubmit() }";
        run(&ben, add_all).await?;
        // WebDriver does not scroll to a button that the footer covers.
        run(&ben, "document.querySelector('footer').style.display = 'none'").await?;
        wait_for_items(&ana, &items).await?;
        ana.wait_for_steady_rows().await?;
        run(&ana, HOLD_REACTION_TIME).await?;

        // The user's own scrolling does not count.
        run(&ana, "scrollBy(0, document.querySelectorAll('li')[12].getBoundingClientRect().y)")
            .await?;
        tick_at_once(&ana, &mut items, "item 13").await?;

        // A partner's correction makes a row higher, and so moves the rows below it.
        let before = places(&ana).await?;
        correct(&ben, "item 16", &format!(" {LONG_ITEM}{}", Key::Enter.value())).await?;
        items[16] = format!("item 16 {LONG_ITEM}");
        wait_for_items(&ana, &items).await?;
        ensure!(shift(&ana, &before, "item 15").await? == 0);
        ensure!(shift(&ana, &before, "item 17").await? > 20);
        tap_all_controls(&ana, &items[16]).await?;
        tap_all_controls(&ana, "item 17").await?;
        tick_at_once(&ana, &mut items, "item 15").await?;
        run(&ana, "endReactionTime()").await?;
        tick_at_once(&ana, &mut items, "item 17").await?;

        // A removal above the screen moves nothing if the browser scrolls to make up for it, which Safari does not.
        for (removed, anchor, next) in
            [("item 1", "auto", "item 18"), ("item 2", "none", "item 19")]
        {
            run(&ana, &format!("document.body.style.overflowAnchor = '{anchor}'")).await?;
            let before = places(&ana).await?;
            ben.press(removed, "Remove").await?;
            items.retain(|item| item != removed);
            wait_for_items(&ana, &items).await?;
            let shift = shift(&ana, &before, next).await?;
            if anchor == "none" {
                ensure!(shift < -40, "the row has moved by {shift}");
                tap_all_controls(&ana, next).await?;
                run(&ana, "endReactionTime()").await?;
            } else {
                ensure!(shift.abs() <= 1, "the row has moved by {shift}");
            }
            tick_at_once(&ana, &mut items, next).await?;
        }

        // At the end of the page, a removal moves the rows above it.
        run(&ana, "scrollTo(0, 1e6)").await?;
        let before = places(&ana).await?;
        ben.press("item 38", "Remove").await?;
        items.retain(|item| item != "item 38");
        wait_for_items(&ana, &items).await?;
        ensure!(shift(&ana, &before, "item 37").await? > 40);
        tap_all_controls(&ana, "item 37").await?;
        tick_at_once(&ana, &mut items, "item 39").await
    })
}

#[test]
fn no_row_moves_when_the_status_grows() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start_phone(testbed, "Ana").await?;
        fill(&ana, server.address(), &["tea", "jam"]).await?;
        ana.wait_for_status(ON_SERVER).await?;
        let before = places(&ana).await?;

        server.suspend()?;
        ana.browser().click(Role::Checkbox, "jam").await?;
        ana.wait_for_status("the server can't be reached").await?;

        ensure!(places(&ana).await? == before);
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
        run(&ana, HOLD_REACTION_TIME).await?;

        ben.press("oil", "Up").await?;
        ana.wait_for_items(&["tea", "oil", "jam"]).await?;
        for button in ["Remove jam", "Remove oil", "Remove tea"] {
            tap(&ana, before[button]).await?;
        }

        // The row that has stayed in its place takes its tap at once.
        ana.wait_for_items(&["oil", "jam"]).await?;
        // A screen reader presses a control itself, and not a place.
        run(&ana, "document.querySelector('[data-moved] input').click()").await?;
        ana.wait_for_items(&["✓ oil", "jam"]).await
    })
}

#[test]
fn a_double_tap_on_up_does_not_cancel_itself() -> Result<()> {
    run_test(async |testbed| {
        let ana = start_phone(testbed, "Ana").await?;
        fill(&ana, serve(testbed).await?.address(), &["tea", "jam", "oil"]).await?;
        let before = places(&ana).await?;
        run(&ana, HOLD_REACTION_TIME).await?;

        tap(&ana, before["Move oil up"]).await?;
        ana.wait_for_items(&["tea", "oil", "jam"]).await?;
        tap(&ana, before["Move oil up"]).await?;
        run(&ana, "endReactionTime()").await?;
        tap(&ana, before["Move jam up"]).await?;

        ana.wait_for_items(&["oil", "tea", "jam"]).await
    })
}

#[test]
fn a_double_click_on_up_does_not_cancel_itself() -> Result<()> {
    run_test(async |testbed| {
        let ana = list_of_three(testbed).await?;
        let [x, y] = places(&ana).await?["Move oil up"];
        run(&ana, HOLD_REACTION_TIME).await?;

        ana.browser().double_click_at((x.unsigned_abs(), y.unsigned_abs())).await?;

        // The new item shows that both clicks have been handled.
        ana.add("rice").await?;
        ana.wait_for_items(&["tea", "oil", "jam", "rice"]).await
    })
}

#[test]
fn the_keyboards_focus_follows_a_moved_row_and_outlives_a_removed_one() -> Result<()> {
    run_test(async |testbed| {
        let ana = list_of_three(testbed).await?;
        run(&ana, HOLD_REACTION_TIME).await?;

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
