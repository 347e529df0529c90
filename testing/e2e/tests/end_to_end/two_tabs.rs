//! One person tries the game alone, with its link in a second tab of the same browser.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Player, Role, Viewport, round_length, run_test, run_test_alone, start_match,
    wait::{Poll, until, until_page},
};

const HALF_A_LAPTOP: Viewport = Viewport { width: 720, height: 770, touch: false };

const ADD: &str = "Join as another player";

/// Hides the tab, as a new tab does. The headless shell never hides a tab by itself.
const HIDE: &str = "Object.defineProperty(document, 'visibilityState', { value: 'hidden' });
    document.dispatchEvent(new Event('visibilitychange'))";

/// Defines `read(selector)`: the numbers that a person sees in the selected elements, drawn or written.
const READER: &str = "const context = CanvasRenderingContext2D.prototype, { clearRect, fillText } = context;
    let drawn = [];
    context.clearRect = function (...all) { drawn = []; clearRect.apply(this, all); };
    context.fillText = function (text, ...place) {
        const [{ e, f }, { x, y }] = [this.getTransform(), this.canvas.getBoundingClientRect()];
        drawn.push({ text, x: x + e / devicePixelRatio, y: y + f / devicePixelRatio });
        fillText.call(this, text, ...place);
    };
    window.read = selector => [...document.querySelectorAll(selector)].filter(it => it.offsetWidth > 1).flatMap(part => {
        const { left, top, right, bottom } = part.getBoundingClientRect();
        const inside = drawn.filter(({ x, y }) => x > left && x < right && y > top && y < bottom);
        return (part.dataset.draws ? inside.map(it => it.text).join() : part.innerText).match(/\\d+/g) ?? [];
    }).map(Number)";

/// The first tab presses → 2 and ← 4 times, and the second → 5 and ← 4 times. The pages show ← before →.
#[test]
fn two_tabs_play_the_worked_example_by_the_main_buttons() -> Result<()> {
    run_test_alone(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        ana.start_game().await?;
        open_second_tab(ana).await?;
        press_main_button(ana, ADD).await?;
        for _ in 0..2 {
            ana.lobby().await?.wait_for_number(2).await?;
            browser.set_viewport(HALF_A_LAPTOP).await?;
            browser.script::<()>(READER, vec![]).await?;
            browser.switch_tab().await?;
        }
        browser.switch_tab().await?;
        press_main_button(ana, "Start now").await?;
        for right in [2, 5] {
            ana.round().await?;
            ana.press(Right, right).await?;
            ana.press(Left, 4).await?;
            browser.switch_tab().await?;
        }
        for (own, rival) in [([4, 2], [4, 5]), ([4, 5], [4, 2])] {
            wait_for_numbers(ana, ".play .seesaw", &own).await?;
            wait_for_numbers(ana, ".lane:not([data-me]) .course", &rival).await?;
            wait_for_numbers(ana, ".pot, .sums", &[7, 8, 7]).await?;
            browser.switch_tab().await?;
        }
        ana.result().await?;
        browser.click(Role::Button, "Pause").await?;
        for _ in 0..2 {
            ana.result().await?;
            wait_for_numbers(ana, ".line-up :is(strong, .pressed)", &[4, 4, 5, 2, 4, 2]).await?;
            wait_for_numbers(ana, ".pot-rule", &[8, 7, 7]).await?;
            browser.click(Role::Button, "All scores").await?;
            wait_for_numbers(ana, ".standings tfoot", &[8, 7]).await?;
            browser.switch_tab().await?;
        }
        ana.inspect("5-all-scores").await
    })
}

#[test]
fn a_second_player_leaves_the_devices_name_and_records_alone() -> Result<()> {
    const OF_DEVICE: &str = "return Object.entries(localStorage)
        .filter(([key]) => /name|colour|best|owner/.test(key)).sort().join(' ')";
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        ana.open_landing_page().await?;
        browser.script::<()>("localStorage['seesaw.best.15.'] = 40", vec![]).await?;
        let name = async || browser.find(Role::Textbox, "Your name").await?.value().await;
        let own = name().await?;
        browser.click(Role::Button, "Start a game").await?;
        ana.lobby().await?;
        let before: String = browser.script(OF_DEVICE, vec![]).await?;

        open_second_tab(ana).await?;
        wait_for_main_button(ana, ADD).await?;
        ensure!(name().await? != own, "the second player is called {own} too");
        browser.click(Role::Button, "Next character").await?;
        ana.join_as("Ben").await?;
        browser.reload().await?;
        let lobby = ana.lobby().await?;
        lobby.open_profile().await?;
        lobby.change_name("Cid").await?;
        lobby.wait_for_players(&[&own, "Cid"]).await?;
        let after: String = browser.script(OF_DEVICE, vec![]).await?;
        ensure!(after == before, "the device had {before}, and has {after}");
        Ok(())
    })
}

#[test]
fn a_guest_and_a_host_in_a_match_go_on_by_default() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        open_second_tab(ben).await?;
        press_main_button(ben, "Continue here as Ben").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;

        open_second_tab(ana).await?;
        wait_for_main_button(ana, ADD).await?;
        ana.browser().switch_tab().await?;
        start_match(players, 1, round_length::LONGEST).await?;
        ana.browser().switch_tab().await?;
        press_main_button(ana, "Continue here as Ana").await?;
        ana.round().await?;
        ana.press(Left, 1).await?;
        ben.round().await?.wait_for_presses("Ana", 1).await
    })
}

#[test]
fn the_own_code_offers_a_second_player_until_the_hosts_tab_is_closed() -> Result<()> {
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;
        ana.lobby().await?.choose_more("Everybody with the link or the code").await?;
        ana.browser().new_tab().await?;
        ana.open_landing_page().await?.enter_code("Ana", &code).await?;
        wait_for_main_button(ana, ADD).await?;
        ana.browser().close_other_tabs().await?;
        press_main_button(ana, "Continue here as Ana").await?;
        ana.lobby().await?.wait_for_players(&["Ana"]).await
    })
}

#[test]
fn the_hint_in_a_hosts_second_tab_fits_its_main_button() -> Result<()> {
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        ana.start_game().await?;
        open_second_tab(ana).await?;
        wait_for_main_button(ana, ADD).await?;
        ana.wait_for_text("Join as another player to play in both tabs").await
    })
}

#[test]
fn the_link_brings_back_the_player_whose_tab_was_closed() -> Result<()> {
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        let link = ana.start_game().await?;
        ana.lobby().await?.choose(1, round_length::LONGEST).await?;
        open_second_tab(ana).await?;
        ana.join_as("Ben").await?.wait_for_number(2).await?;
        browser.switch_tab().await?;
        ana.lobby().await?.start().await?;
        for missing in ["Ben", "Ana"] {
            ana.round().await?;
            browser.close_other_tabs().await?;
            browser.script::<()>(HIDE, vec![]).await?;
            browser.new_tab().await?;
            browser.open(&link).await?;
            press_main_button(ana, &format!("Continue here as {missing}")).await?;
            ana.round().await?;
            ana.press(Left, 1).await?;
            ana.round().await?.wait_for_presses(missing, 1).await?;
        }
        Ok(())
    })
}

#[test]
fn both_players_come_back_after_both_tabs_were_closed() -> Result<()> {
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        let link = ana.start_game().await?;
        let second = "W".repeat(20);
        let as_second = format!("Continue here as {second}");
        open_second_tab(ana).await?;
        ana.join_as(&second).await?.wait_for_number(2).await?;
        browser.new_tab().await?;
        browser.close_other_tabs().await?;
        browser.open(&link).await?;
        browser.find(Role::Button, &as_second).await?;
        browser.set_viewport(Viewport { width: 320, ..HALF_A_LAPTOP }).await?;
        ana.inspect("7-two-players-to-continue").await?;
        press_main_button(ana, "Continue here as Ana").await?;
        ana.lobby().await?;
        browser.new_tab().await?;
        browser.open(&link).await?;
        browser.find(Role::Button, "Move Ana to this tab").await?;
        press_main_button(ana, &as_second).await?;
        ana.lobby().await?.wait_for_players(&["Ana", &second]).await
    })
}

#[test]
fn a_second_player_who_was_removed_is_not_missed() -> Result<()> {
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        ana.start_game().await?;
        open_second_tab(ana).await?;
        ana.join_as("Ben").await?;
        browser.switch_tab().await?;
        ana.lobby().await?.manage("Ben").await?;
        browser.click(Role::Button, "Remove").await?;
        browser.switch_tab().await?;
        ana.failure().await?;
        browser.switch_tab().await?;
        browser.close_other_tabs().await?;
        open_second_tab(ana).await?;
        wait_for_main_button(ana, ADD).await
    })
}

#[test]
fn a_guest_who_has_started_over_goes_on_as_the_new_player() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        ben.lobby().await?.leave().await?;
        ben.landing().await?;
        ben.browser().open(&ana.lobby().await?.link().await?).await?;
        wait_for_main_button(ben, "Continue here as Ben").await?;
        ben.join_as("Cid").await?;
        open_second_tab(ben).await?;
        wait_for_main_button(ben, "Move Cid to this tab").await
    })
}

#[test]
fn an_older_form_offers_to_continue_once_a_newer_tab_has_joined() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?;
        ben.browser().open(&link).await?;
        wait_for_main_button(ben, "Join").await?;
        ben.browser().new_tab().await?;
        ben.join_game(&link).await?;
        ben.browser().switch_tab().await?;
        ben.wait_for_text("This game is open in another tab").await?;
        press_main_button(ben, "Continue here as Ben").await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await
    })
}

#[test]
fn the_code_in_a_guests_second_window_makes_no_second_player_of_one_name() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let code = ana.lobby().await?.code().await?;
        ana.lobby().await?.choose_more("Everybody with the link or the code").await?;
        ben.browser().new_window().await?;
        ben.open_landing_page().await?.enter_code("Ben", &code).await?;
        wait_for_main_button(ben, "Continue here as Ben").await?;
        ben.open_landing_page().await?.enter_code("Cid", &code).await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben", "Cid"]).await
    })
}

#[test]
fn whoever_has_left_and_types_the_code_under_another_name_is_asked_who_joins() -> Result<()> {
    run_test(async |testbed| {
        let [ana, eve] = &testbed.game(["Ana", "Eve"]).await?;
        let code = ana.lobby().await?.code().await?;
        let return_as = async |name| {
            eve.lobby().await?.leave().await?;
            ana.lobby().await?.wait_for_players(&["Ana"]).await?;
            eve.landing().await?.enter_code(name, &code).await?;
            ana.browser().click(Role::Button, "Let in").await
        };

        return_as("Eve").await?;
        ana.lobby().await?.wait_for_players(&["Ana", "Eve"]).await?;

        return_as("Finn").await?;
        wait_for_main_button(eve, "Join as Finn").await?;
        eve.inspect("3-continue-or-join").await?;
        eve.browser().click(Role::Button, "Continue here as Eve").await?;
        ana.lobby().await?.wait_for_players(&["Ana", "Eve"]).await?;

        return_as("Finn").await?;
        press_main_button(eve, "Join as Finn").await?;
        ana.lobby().await?.wait_for_players(&["Ana", "Finn"]).await
    })
}

/// Pastes the page's address into a new tab, and waits until that tab has heard from the first.
async fn open_second_tab(player: &Player) -> Result<()> {
    let address = player.browser().address().await?;
    player.browser().new_tab().await?;
    player.browser().open(&address).await?;
    player.wait_for_text("This game is open in another tab").await
}

async fn wait_for_main_button(player: &Player, label: &str) -> Result<()> {
    let labels = "[...document.querySelectorAll('main .primary')].map(it => it.textContent).join()";
    until_page(player, &format!("{labels} === '{label}'")).await
}

async fn press_main_button(player: &Player, label: &str) -> Result<()> {
    wait_for_main_button(player, label).await?;
    player.browser().click(Role::Button, label).await
}

async fn wait_for_numbers(player: &Player, selector: &str, numbers: &[u64]) -> Result<()> {
    until(format!("{numbers:?} in {selector}"), async || {
        let seen: Vec<u64> =
            player.browser().script("return read(arguments[0])", vec![selector.into()]).await?;
        Ok(Poll::ready_if(seen == numbers, format!("{seen:?}")))
    })
    .await
}
