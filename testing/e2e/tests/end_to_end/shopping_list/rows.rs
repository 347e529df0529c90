//! The buttons of a row, under a finger and with a keyboard.

use anyhow::Result;
use e2e::{Role, Testbed, run_test, shopping_list::ShoppingList, wait::until_page};
use thirtyfour::Key;

use super::{serve, start};

/// The button of the row `arguments[0]`, counted from 1, whose name is `arguments[1]`.
const BUTTON: &str =
    "document.querySelector(`li:nth-child(${arguments[0]}) [aria-label=${arguments[1]}]`)";

async fn list_of_three(testbed: &Testbed) -> Result<ShoppingList> {
    let server = serve(testbed).await?;
    let ana = start(testbed, "Ana").await?;
    ana.open(server.address()).await?;
    for item in ["tea", "jam", "oil"] {
        ana.add(item).await?;
    }
    Ok(ana)
}

/// Clicks the middle of a row's button at each of these times, in milliseconds, whichever row is there by then.
async fn tap(list: &ShoppingList, (row, name): (u8, &str), times: &[u32]) -> Result<()> {
    let script = format!(
        "return (async () => {{
            const {{ x, y, width, height }} = {BUTTON}.getBoundingClientRect();
            const [clientX, clientY] = [x + width / 2, y + height / 2];
            for (const value of arguments[2]) {{
                const click = new MouseEvent('click', {{ bubbles: true, detail: 1, clientX, clientY }});
                Object.defineProperty(click, 'timeStamp', {{ value }});
                document.elementFromPoint(clientX, clientY).dispatchEvent(click);
                await new Promise(requestAnimationFrame);
                await new Promise(requestAnimationFrame);
            }}
        }})()"
    );
    list.browser().script(&script, vec![row.into(), name.into(), times.into()]).await
}

async fn press_enter(list: &ShoppingList) -> Result<()> {
    list.browser().type_characters(&Key::Enter.value().to_string()).await
}

async fn press_tab(list: &ShoppingList, times: usize) -> Result<()> {
    list.browser().type_characters(&Key::Tab.value().to_string().repeat(times)).await
}

#[test]
fn a_double_tap_changes_one_row_and_two_slower_taps_change_two() -> Result<()> {
    run_test(async |testbed| {
        let ana = list_of_three(testbed).await?;
        ana.add("rice").await?;

        tap(&ana, (2, "Up"), &[1_000, 1_200]).await?;
        ana.wait_for_items(&["jam", "tea", "oil", "rice"]).await?;
        tap(&ana, (1, "Remove"), &[2_000, 2_200]).await?;
        ana.wait_for_items(&["tea", "oil", "rice"]).await?;
        tap(&ana, (1, "Remove"), &[3_000, 3_500]).await?;
        ana.wait_for_items(&["rice"]).await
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
            until_page(&ana, "document.activeElement.matches('[aria-label=Up]')").await?;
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
