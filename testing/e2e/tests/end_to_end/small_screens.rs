//! Phones: one thing at a time without scrolling, and paddles at any size of the text.

use anyhow::{Result, ensure};
use e2e::{Device, Player, Role, Viewport, round_length, run_test, start_match};

const SMALL: Viewport = Viewport { width: 360, height: 640, touch: true };
const SMALLEST: Viewport = Viewport { width: 320, height: 568, touch: true };

/// The texts of the buttons and rows that overlap the place of the rest.
const COVERED_BY_REST: &str = "const rest = document.querySelector('.rest')?.getBoundingClientRect();
    return [...document.querySelectorAll('main :is(button, li, tr)')].filter(part => {
        const { left, top, right, bottom } = part.getBoundingClientRect();
        return rest && left < rest.right && right > rest.left && top < rest.bottom && bottom > rest.top;
    }).map(part => part.textContent)";

/// Checks that the page needs no scrolling, and has at most this many controls and one primary action.
async fn check(player: &Player, max_controls: usize) -> Result<()> {
    let script = "const shown = selector => [...document.querySelectorAll(selector)]
            .filter(part => part.getClientRects().length > 0 && !part.closest('.said')).length;
        const page = document.documentElement;
        return [page.scrollHeight - page.clientHeight, shown('a, button, input'), shown('.primary')]";
    player.browser().wait_for_animations().await?;
    let [scroll, controls, primary]: [usize; 3] = player.browser().script(script, vec![]).await?;
    let name = player.name();
    let page = player.page().await?;
    ensure!(
        scroll == 0 && controls <= max_controls && primary <= 1,
        "{name}'s {page} scrolls by {scroll} px, and has {controls} controls, {primary} of them primary"
    );
    let covered: Vec<String> = player.browser().script(COVERED_BY_REST, vec![]).await?;
    ensure!(covered.is_empty(), "on {name}'s {page} the rest covers {covered:?}");
    player.check_fits_viewport(&page).await
}

#[test]
fn each_page_of_a_match_fits_a_small_phone() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        let players @ [ana, ben] = &[ana, ben];
        ana.open_landing_page().await?;
        ana.browser().set_viewport(SMALL).await?;
        check(ana, 9).await?;
        e2e::gather_in_lobby(players).await?;
        for player in players {
            player.browser().set_viewport(SMALL).await?;
        }
        ana.lobby().await?.choose_more("Two teams").await?;
        ben.browser().find(Role::Button, "Change team").await?;
        check(ana, 10).await?;
        check(ben, 8).await?;

        ana.lobby().await?.choose_more("Two teams").await?;
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        ana.press_alternately(3).await?;
        ben.press_alternately(1).await?;
        check(ben, 3).await?;
        ben.result().await?.wait_for_heading("Ana wins round 1").await?;
        check(ben, 4).await?;
        ana.result().await?.to_the_podium().await?;
        for player in players {
            player.podium().await?;
            check(player, 7).await?;
        }
        Ok(())
    })
}

#[test]
fn a_round_has_its_paddles_and_its_clock_with_text_of_twice_the_size() -> Result<()> {
    /// The parts that are not whole in the window, are tiny, or are covered.
    const LOST: &str = "return ['h1', '.own', '.digits', '.play .seesaw', '.paddle:first-child', '.paddle:last-child']
        .filter(selector => {
            const part = document.querySelector(selector);
            const { left, top, right, bottom, height } = part.getBoundingClientRect();
            const onTop = document.elementFromPoint((left + right) / 2, (top + bottom) / 2);
            return left < 0 || top < 0 || right > innerWidth || bottom > innerHeight || !part.contains(onTop)
                || height < (selector.startsWith('.paddle') ? 100 : 20);
        })";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.make_clock_stoppable().await?;
        ana.practise().await?;
        ana.stop_clock().await?;
        ana.browser().double_text_size().await?;
        for (width, height) in [(740, 300), (360, 640)] {
            ana.browser().set_viewport(Viewport { width, height, touch: true }).await?;
            let lost: Vec<String> = ana.browser().script(LOST, vec![]).await?;
            ensure!(lost.is_empty(), "at {width} × {height} these are lost: {lost:?}");
            ana.inspect(&format!("4-large-text-{width}")).await?;
        }
        ana.stop_clock_at("result").await?;
        ana.start_clock().await?;
        ana.result().await?;
        for (width, height) in [(740, 300), (568, 320), (360, 640)] {
            ana.browser().set_viewport(Viewport { width, height, touch: true }).await?;
            ana.check_fits_viewport("result").await?;
        }
        Ok(())
    })
}

#[test]
fn the_last_to_join_a_lobby_of_thirty_sees_the_own_character() -> Result<()> {
    /// Copies of the first player stand in for 28 more browsers. Returns whether the list hides some, and shows Ben.
    const FILL: &str = "const list = document.querySelector('.crowd');
        for (let copies = 0; copies < 28; copies++) list.prepend(list.firstElementChild.cloneNode(true));
        list.dataset.size = 3;
        list.scrollTop = 0;
        const [all, own] = [list, list.querySelector('[data-player-name=Ben]')].map(it => it.getBoundingClientRect());
        return [list.scrollHeight > list.clientHeight, own.top >= all.top && own.bottom <= all.bottom]";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        ben.join_game(&ana.start_game().await?).await?.wait_for_players(&["Ana", "Ben"]).await?;
        let seen: [bool; 2] = ben.browser().script(FILL, vec![]).await?;
        ensure!(seen == [true; 2], "the list scrolls, and shows Ben: {seen:?}");
        Ok(())
    })
}

#[test]
fn a_phone_shows_named_rivals_that_do_not_hide_each_other() -> Result<()> {
    /// The number of lanes with a name and a score, and whether each lane begins below the one before it.
    const LANES: &str = "const lanes = [...document.querySelectorAll('.lane')]
            .filter(lane => ['.name', '.lane-score'].every(it => lane.querySelector(it)?.offsetWidth > 20))
            .map(lane => lane.getBoundingClientRect()).sort((one, other) => one.top - other.top);
        return [lanes.length, lanes.every((lane, at) => at === 0 || lane.top + 1 > lanes[at - 1].bottom)]";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.make_clock_stoppable().await?;
        ana.start_practice(11).await?;
        ana.round().await?;
        ana.stop_clock().await?;
        for (width, height) in [(740, 340), (360, 640)] {
            ana.browser().set_viewport(Viewport { width, height, touch: true }).await?;
            let (lanes, are_apart): (u8, bool) = ana.browser().script(LANES, vec![]).await?;
            ensure!(lanes == 4, "at {width} × {height}: {lanes} lanes");
            ensure!(are_apart, "at {width} × {height}: the lanes overlap");
            ana.wait_for_text("Seconds").await?;
        }
        Ok(())
    })
}

#[test]
fn a_phones_menu_begins_with_the_sounds_and_keeps_its_heading_in_view() -> Result<()> {
    const SCROLL: &str = "document.querySelector('dialog[open]').scrollTop = arguments[0]";
    run_test(async |testbed| {
        let players @ [ana, _] = &[
            testbed.player("Ana", Device::Phone).await?,
            testbed.player("Ben", Device::Desktop).await?,
        ];
        let browser = ana.browser();
        browser.set_viewport(Viewport { width: 390, height: 664, touch: true }).await?;
        e2e::gather_in_lobby(players).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        browser.open_menu().await?;
        for (scroll, expected) in [(0, ["Close", "Sounds"]), (9_999, ["Close", "Leave"])] {
            browser.script::<()>(SCROLL, vec![scroll.into()]).await?;
            ensure!(browser.is_in_viewport(Role::Heading, "Menu").await?, "the heading is gone");
            for button in ["Close", "Sounds", "Leave"] {
                let is_seen = browser.is_in_viewport(Role::Button, button).await?;
                ensure!(
                    is_seen == expected.contains(&button),
                    "at {scroll}, {button} is in view: {is_seen}"
                );
            }
        }
        Ok(())
    })
}

#[test]
fn a_lone_hosts_phone_has_one_invite_button_whose_sheet_has_the_code() -> Result<()> {
    const CODE_IN_SHEET: &str = "const code = document.querySelector('dialog[open] .code');
        const { x, y, width, height } = code.getBoundingClientRect();
        return document.elementFromPoint(x + width / 2, y + height / 2).dataset.code ?? ''";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let browser = ana.browser();
        let link = ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;
        for viewport in [Viewport { width: 740, height: 340, touch: true }, SMALL] {
            browser.set_viewport(viewport).await?;
            ensure!(!browser.is_visible(Role::Button, "Invite").await?, "two buttons invite");
            browser.click(Role::Button, "Invite friends").await?;
            browser.wait_until_awake().await?;
            let shown: String = browser.script(CODE_IN_SHEET, vec![]).await?;
            ensure!(shown == code, "the sheet shows “{shown}” as the code");
            browser.close_sheets().await?;
        }
        testbed.player("Ben", Device::Desktop).await?.join_game(&link).await?;
        browser.find(Role::Button, "Invite").await.map(drop)
    })
}

#[test]
fn no_texts_overlap_in_a_round_or_on_the_podium_at_any_zoom() -> Result<()> {
    /// A laptop's window at 200 %, 300 % and 400 %, and a taller one at 400 %.
    const ZOOMED: [(u32, u32); 4] = [(640, 360), (427, 240), (320, 180), (320, 256)];
    /// The pairs of texts and canvas slots that overlap. Of a line of text only the middle counts, which has the ink.
    const OVERLAPS: &str = "const parts = [];
        const isSeen = it => it.checkVisibility({ visibilityProperty: true })
            && !it.closest('.said, .lane:not([data-near])');
        const texts = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
        while (texts.nextNode()) {
            const text = texts.currentNode, range = new Range();
            if (!text.data.trim() || !isSeen(text.parentElement)) continue;
            range.selectNode(text);
            const end = text.parentElement.getBoundingClientRect().right;
            for (const { left, right, top, bottom, height } of range.getClientRects())
                parts.push({ name: text.data, left, right: Math.min(right, end), top: top + height / 4, bottom: bottom - height / 4 });
        }
        for (const slot of [...document.querySelectorAll('.lane-score, .own .score, .seesaw.large')].filter(isSeen))
            parts.push({ name: slot.className, ...slot.getBoundingClientRect().toJSON() });
        return parts.flatMap((one, at) => parts.slice(0, at)
            .filter(other => one.left + 1 < other.right && other.left + 1 < one.right
                && one.top + 1 < other.bottom && other.top + 1 < one.bottom)
            .map(other => `${one.name} and ${other.name}`))";
    async fn check_zooms(player: &Player) -> Result<()> {
        let page = player.page().await?;
        for (width, height) in ZOOMED {
            player.browser().set_viewport(Viewport { width, height, touch: false }).await?;
            let overlaps: Vec<String> = player.browser().script(OVERLAPS, vec![]).await?;
            ensure!(overlaps.is_empty(), "{page} at {width} × {height}: {overlaps:?}");
            player.check_fits_viewport(&page).await?;
        }
        Ok(())
    }
    run_test(async |testbed| {
        let players @ [ana, ben, cy] = &testbed.game(["Ana", "Ben", "Cy"]).await?;
        start_match(players, 1, round_length::INSPECTED).await?;
        ana.press_alternately(2).await?;
        ben.press_alternately(1).await?;
        check_zooms(cy).await?;

        ana.result().await?.to_the_podium().await?;
        cy.podium().await?;
        cy.browser().wait_for_animations().await?;
        check_zooms(cy).await
    })
}

#[test]
fn the_warning_of_an_offline_phone_leaves_the_menu_free() -> Result<()> {
    const IS_APART: &str = "const [warning, menu] = ['.offline', '.menu button']
            .map(it => document.querySelector(it).getBoundingClientRect());
        return warning.right <= menu.left";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        let browser = ben.browser();
        browser.enable_network_emulation().await?;
        browser.ignore_console("net::ERR_INTERNET_DISCONNECTED");
        let players = &[ana, ben.clone()];
        e2e::gather_in_lobby(players).await?;
        start_match(players, 1, round_length::LONGEST).await?;

        browser.set_offline(true).await?;
        ben.wait_for_text("You are offline").await?;

        ensure!(browser.script::<bool>(IS_APART, vec![]).await?, "the warning covers the menu");
        browser.open_menu().await?;
        browser.find(Role::Heading, "Menu").await.map(drop)
    })
}

/// Checks that these parts of the page are whole in the window, and that nothing covers their middle.
async fn check_in_view(player: &Player, selectors: &[&str]) -> Result<()> {
    let script = "return arguments[0].filter(selector => {
        const part = document.querySelector(selector);
        const { left, top, right, bottom, height } = part.getBoundingClientRect();
        const onTop = document.elementFromPoint((left + right) / 2, (top + bottom) / 2);
        return height === 0 || top < 0 || bottom > innerHeight || !part.contains(onTop);
    })";
    // A button that sleeps lets the pointer through.
    player.browser().wait_until_awake().await?;
    player.browser().wait_for_animations().await?;
    let lost: Vec<String> = player.browser().script(script, vec![selectors.into()]).await?;
    ensure!(lost.is_empty(), "on the {} these are lost: {lost:?}", player.page().await?);
    Ok(())
}

#[test]
fn a_small_phone_with_its_browsers_bars_keeps_its_menu_its_seesaw_and_play_again() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let ben = testbed.player("Ben", Device::Desktop).await?;
        let players @ [ana, ben] = &[ana, ben];
        ana.start_game().await?;
        ana.browser().set_viewport(Viewport { width: 320, height: 449, touch: true }).await?;

        let code = ana.lobby().await?.code().await?;
        ben.open_landing_page().await?.enter_code("Ben", &code).await?;
        ana.wait_for_text("Ben wants to join").await?;
        check_in_view(ana, &[".menu > button, .menu > .sheet > button", ".question .yes"]).await?;
        ana.browser().click(Role::Button, "Let in").await?;
        ana.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;

        start_match(players, 1, round_length::FEW_PRESSES).await?;
        let seesaw = "return document.querySelector('.play .seesaw').offsetHeight";
        let height: u32 = ana.browser().script(seesaw, vec![]).await?;
        ensure!(height > 20, "the seesaw is {height} px high");
        ben.press_alternately(2).await?;

        ana.result().await?.to_the_podium().await?;
        ana.browser().find(Role::Button, "Play again").await?;
        let window: u32 = ana.browser().script("return innerHeight", vec![]).await?;
        ensure!(window == 449, "the window is {window} px high");
        check_in_view(ana, &[".main-action .primary"]).await
    })
}

#[test]
fn the_smallest_phone_shows_three_players_of_a_team() -> Result<()> {
    /// Copies stand in for four more browsers. Returns how many pixels of each team are out of sight.
    const FILL: &str = "return [...document.querySelectorAll('[data-team] .crowd')].map(team => {
        team.append(...[0, 1].map(() => team.firstElementChild.cloneNode(true)));
        team.dataset.size = 1;
        return team.scrollHeight - team.clientHeight;
    })";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        let players @ [ana, _] = &[ana, ben];
        e2e::gather_in_lobby(players).await?;
        ana.lobby().await?.choose_more("Two teams").await?;
        for player in players {
            player.browser().set_viewport(SMALLEST).await?;
            player.browser().find(Role::Button, "Change team").await?;

            let hidden: [u32; 2] = player.browser().script(FILL, vec![]).await?;

            ensure!(hidden == [0; 2], "{player:?} can't see {hidden:?} px of the teams");
        }
        Ok(())
    })
}

#[test]
fn the_question_about_a_removal_leaves_the_countdown_in_view() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let ben = testbed.player("Ben", Device::Desktop).await?;
        let players @ [ana, ben] = &[ana, ben];
        e2e::gather_in_lobby(players).await?;
        ana.browser().set_viewport(SMALL).await?;
        ana.lobby().await?.choose(2, round_length::FEW_PRESSES).await?;
        ana.lobby().await?.choose_more("8 s").await?;
        ana.lobby().await?.start().await?;
        e2e::wait_for_round(players).await?;
        ben.press_alternately(1).await?;
        ana.result().await?;

        ana.browser().open_menu().await?;
        ana.browser().click(Role::Button, "Manage Ben").await?;
        ana.browser().click(Role::Button, "Remove").await?;
        ana.browser().find(Role::Button, "Cancel").await?;

        let parts = [".menu .deadline p", ".menu .deadline button", ".question :last-child"];
        check_in_view(ana, &parts).await?;
        ana.inspect("5-question-about-a-removal").await
    })
}

mod slow {
    use super::*;

    #[test]
    fn a_phones_table_of_nine_rounds_has_readable_type() -> Result<()> {
        /// The size of the table's type, and how far the table scrolls sideways.
        const TABLE: &str = "const card = document.querySelector('.scorecard');
        return [parseFloat(getComputedStyle(card.firstElementChild).fontSize), card.scrollWidth - card.clientWidth]";
        run_test(async |testbed| {
            let ana = testbed.player("Ana", Device::Phone).await?;
            let ben = testbed.player("Ben", Device::Desktop).await?;
            let players @ [ana, ben] = &[ana, ben];
            e2e::gather_in_lobby(players).await?;
            ana.lobby().await?.choose_party_without_mix().await?;
            start_match(players, 9, 5).await?;
            ben.press_alternately(1).await?;
            for round in 2..=9 {
                ana.result().await?.next_round().await?;
                ana.wait_for_text(&format!("Nobody wins round {round}")).await?;
            }
            ana.result().await?.to_the_podium().await?;
            ana.podium().await?;
            ana.browser().set_viewport(SMALL).await?;

            let (size, scroll): (f64, u32) = ana.browser().script(TABLE, vec![]).await?;

            ensure!(size >= 12.0, "the type has {size} px");
            ensure!(scroll == 0, "the table scrolls by {scroll} px");
            ana.inspect("6-podium-of-nine-rounds").await
        })
    }
}
