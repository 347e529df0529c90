//! Inspects the pages and states that no other test visits, and the languages in narrow viewports.

use anyhow::{Result, ensure};
use e2e::{Device, Player, Role, Viewport, round_length, run_test, start_match, wait::until_page};

#[test]
fn the_pages_before_a_game_pass_inspection() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let link = ana.start_game().await?;
        let ben = testbed.player("Ben", Device::Phone).await?;
        ben.browser().open(&link).await?;
        let join = ben.join_page().await?;
        ben.inspect("8-join").await?;
        // A suspended server leaves Ben connecting.
        testbed.server().suspend()?;
        join.join("Ben").await?;
        ben.connecting().await?;
        ben.inspect("8-connecting").await?;
        testbed.server().resume()?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        for (language, heading, label) in
            [("Español", "Sala", "spanish"), ("Deutsch", "Lobby", "german")]
        {
            ben.browser().click_in_menu(Role::Button, language).await?;
            ben.browser().find(Role::Heading, heading).await?;
            ben.inspect(&format!("8-lobby-{label}")).await?;
        }
        Ok(())
    })
}

#[test]
fn the_buttons_fit_narrow_viewports_in_every_language() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        for (language, start_a_game) in [
            ("English", "Start a game"),
            ("Español", "Crear una partida"),
            ("Deutsch", "Spiel starten"),
        ] {
            ana.open_landing_page().await?;
            // There is no button for the current language, which at first is English.
            if language != "English" {
                ana.browser().click_in_menu(Role::Button, language).await?;
            }
            ana.browser().find(Role::Button, start_a_game).await?;
            check_narrow_viewports(&ana, &format!("landing in {language}")).await?;
            ana.browser().click(Role::Button, start_a_game).await?;
            ana.lobby().await?;
            check_narrow_viewports(&ana, &format!("lobby in {language}")).await?;
        }
        Ok(())
    })
}

#[test]
fn a_long_heading_takes_no_space_from_the_race_on_a_phone() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        ana.lobby().await?.open_settings().await?;
        ana.lobby().await?.choose_more("Two teams").await?;
        ana.browser().click(Role::Button, "Close").await?;
        use_a_spanish_phone(ben).await?;
        start_match(players, 1, round_length::LONGEST).await?;
        let script = "const title = document.querySelector('.title'), text = new Range();
            text.selectNodeContents(title.querySelector('h1'));
            return [text.getClientRects().length, title.offsetHeight]";
        let (lines, height): (u32, u32) = ben.browser().script(script, vec![]).await?;
        ensure!(lines == 2, "a heading of {lines} lines takes {height} px");
        ensure!(height == 44, "a heading of {lines} lines takes {height} px");
        Ok(())
    })
}

#[test]
fn a_long_word_fits_on_each_of_five_steps_of_the_podium() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben, ..] = &testbed.game(["Ana", "Ben", "Cid", "Dee", "Eve"]).await?;
        use_a_spanish_phone(ben).await?;
        start_match(players, 1, round_length::MANY_PRESSES).await?;
        for player in players {
            player.press_alternately(1).await?;
        }
        ana.result().await?.to_the_podium().await?;
        ben.podium().await?;
        for (width, height) in [(360, 640), (1440, 900)] {
            ben.browser().set_viewport(Viewport { width, height, touch: true }).await?;
            let script = "return [...document.querySelectorAll('.step')].map(it => it.scrollWidth - it.clientWidth)";
            let excess: Vec<u32> = ben.browser().script(script, vec![]).await?;
            ensure!(excess == [0; 5], "at {width} px, the texts are {excess:?} px too wide");
        }
        Ok(())
    })
}

/// Gives a player in the lobby the longest texts on a small screen.
async fn use_a_spanish_phone(player: &Player) -> Result<()> {
    player.browser().click_in_menu(Role::Button, "Español").await?;
    player.browser().find(Role::Heading, "Sala").await?;
    player.browser().set_viewport(Viewport { width: 360, height: 640, touch: true }).await?;
    until_page(player, "document.fonts.status === 'loaded'").await
}

/// Checks the widths of small phones: the page can't be scrolled sideways, and each button, also in the
/// menu, is inside the viewport and shows its whole text.
async fn check_narrow_viewports(player: &Player, name: &str) -> Result<()> {
    player.browser().open_menu().await?;
    for (width, height) in [(320, 568), (360, 640)] {
        player.browser().set_viewport(Viewport { width, height, touch: true }).await?;
        let page = format!("{name} at {width} px");
        player.check_fits_viewport(&page).await?;
        let script = "return [...document.querySelectorAll('a, button')].filter(button => {
            const box = button.getBoundingClientRect();
            const isOutside = box.left < 0 || box.right > innerWidth;
            return isOutside || button.scrollWidth > button.clientWidth;
        }).map(button => button.innerText)";
        let cut: Vec<String> = player.browser().script(script, vec![]).await?;
        ensure!(cut.is_empty(), "{page}: the buttons {cut:?} don't fit");
    }
    player.browser().close_sheets().await?;
    // The size of a desktop, whose mouse and keyboard the player goes on to use.
    let desktop = Viewport { width: 1440, height: 900, touch: false };
    player.browser().set_viewport(desktop).await
}

#[test]
fn a_practice_and_its_statistics_pass_inspection() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.open_landing_page().await?.practise().await?;
        ana.countdown().await?;
        ana.inspect("8-practice-countdown").await?;
        ana.round().await?;
        ana.inspect("8-practice-round").await?;
        ana.result().await?;
        ana.inspect("8-practice-result").await?;
        ana.browser().open_menu().await?;
        ana.inspect("8-practice-menu").await?;
        let all: String = ana.browser().script("return document.body.textContent", vec![]).await?;
        let offers = ["Leave", "Watch instead", "React", "Ready"].map(|it| all.matches(it).count());
        ensure!(
            offers == [1, 0, 0, 0],
            "ways to leave, to watch, to react and to be ready: {offers:?}"
        );
        ana.browser().close_sheets().await?;
        ana.browser().click_in_menu(Role::Button, "Statistics").await?;
        ana.browser().find(Role::Textbox, "Statistics").await?;
        ana.inspect("8-statistics").await
    })
}
