//! A match by the Party rules. The rules themselves have quick tests in `game` and in the session's tests.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::Left, Device, Role, pages::ResultRow, round_length, run_test, run_test_alone,
    start_match, wait::until_page, wait_for_result, wait_for_round,
};

/// The numbers that a television shows above its footer.
const NUMBERS: &str = "return [...document.querySelectorAll('.tv > :not(footer)')]
    .flatMap(part => part.innerText.match(/\\d+/g) ?? []).join(' ')";

const LIGHT_IS_CLEAR_OF_POT: &str = "document.querySelector('.pot')?.getBoundingClientRect().left
    - document.querySelector('.light')?.getBoundingClientRect().right > 16";

/// The light leaves little time, so no other test runs beside this one.
#[test]
fn every_place_scores_the_fastest_waits_and_a_press_on_red_costs() -> Result<()> {
    /// Stops the clock as soon as the light is red.
    const STOP_AT_RED: &str = "new MutationObserver((_, observer) => {
            if (!document.querySelector('[data-light=red]')) return;
            stopClock();
            observer.disconnect();
        }).observe(document.body, { subtree: true, attributeFilter: ['data-light'] })";
    run_test_alone(async |testbed| {
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        for player in players {
            player.make_clock_stoppable().await?;
        }
        e2e::gather_in_lobby(players).await?;
        let tv = testbed.player("TV", Device::Desktop).await?;
        tv.browser().open(&format!("{}/tv", ana.lobby().await?.link().await?)).await?;
        ana.lobby().await?.choose_party_without_mix().await?;
        ben.wait_for_text("Party: 3 rounds").await?;

        start_match(players, 2, round_length::FEW_PRESSES).await?;
        ana.press_alternately(6).await?;
        ben.press_alternately(3).await?;
        let rows = [ResultRow::of("Ana", 6, 6, None), ResultRow::of("Ben", 3, 3, None)];
        wait_for_result(players, "Ana wins round 1", 9, &rows).await?;
        let shares = ben.result().await?.shares().await?;
        ensure!(shares == [(6, Some(6)), (3, Some(3))], "the shares and the totals are {shares:?}");
        tv.wait_for_text("Next is the final. Double pot.").await?;

        ben.browser().script::<()>(STOP_AT_RED, vec![]).await?;
        ana.result().await?.next_round().await?;
        tv.wait_for_text("Ana starts 2 s late").await?;
        ana.wait_for_text("Fastest so far: you start later").await?;
        until_page(&tv, LIGHT_IS_CLEAR_OF_POT).await?;
        until_page(ben, "document.querySelector('[data-light=red]')").await?;
        ben.press(Left, 1).await?;
        ben.start_clock().await?;
        ben.wait_for_text("Pressed on red: wait!").await?;
        testbed.let_next_begin();

        ben.wait_for_text("Presses on red: 1").await?;
        let rows = ben.result().await?.rows().await?;
        ensure!(rows.iter().all(|row| row.left == 0), "the press on red has counted: {rows:?}");
        let shares = ben.result().await?.shares().await?;
        ensure!(shares == [(0, None); 2], "the shares and the totals of the final are {shares:?}");

        // The totals would give away the podium.
        tv.wait_for_text("Score in round 2").await?;
        let numbers: String = tv.browser().script(NUMBERS, vec![]).await?;
        ensure!(numbers == "2 0 0 2 0 0", "besides the round and its scores: {numbers}");
        Ok(())
    })
}

#[test]
fn the_podium_of_a_one_sided_match_offers_party() -> Result<()> {
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        ana.press_alternately(4).await?;
        ben.press_alternately(1).await?;
        ana.result().await?.to_the_podium().await?;
        ben.wait_for_text("3 behind Ana").await?;
        ben.browser().find(Role::Button, "Ready to play again").await?;
        ana.browser().click(Role::Button, "Make it closer: play Party").await?;
        wait_for_round(players).await?;
        until_page(ben, "document.querySelector('.light, .signal')").await
    })
}
