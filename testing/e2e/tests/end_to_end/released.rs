//! What releases stored in a browser, and their links.
//!
//! `released/browser.json` is from version 0.1.0. It has Ana's storage after a practice with a score of 9, and after a
//! match that she won against Ben while the world counter was out of reach.
//!
//! `released/browsers-0.1.17.json` has two browsers. Ana has won a match against Sam with a score of 3, and has then
//! scored 2 in a practice. Sam has left the podium, has joined as Uma, was removed, and was asking to join again.

use std::rc::Rc;
use std::time::{Duration, SystemTime};

use anyhow::{Context, Result, ensure};
use e2e::{Device, Player, Role, Testbed, run_test, wait::until_page};
use serde_json::Value;

/// When the session was saved, and when the player was parked, in milliseconds since 1970.
const TIMES: [&str; 2] = ["1798312390059", "1798312390083"];

/// How Ana comes back.
#[derive(Clone, Copy, PartialEq)]
enum Return {
    /// To the same tab, with a key that is stored as over plain HTTP.
    SameTab,
    /// In another tab, with a key that is stored as over TLS.
    NewTab,
}

#[test]
fn a_released_session_opens_with_its_preferences_its_count_and_its_links() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store={}", testbed.path("counter").display());
        let home = testbed.start_server(&[store]).await?.address().to_owned();
        let [ana] = &testbed.players(["Ana"]).await?;
        let stored = restore(ana, &home, Return::SameTab).await?;
        ana.wait_for_text("The world has pressed 14 times").await?;
        let shown = "return [document.querySelector('input[name=name]').value,
            document.querySelectorAll('.preferences [aria-pressed=true]').length]";
        let (name, pressed): (String, u8) = ana.browser().script(shown, vec![]).await?;
        ensure!(name == "Ana", "the name: {name:?}");
        ensure!(pressed == 2, "the sounds and the keys: {pressed}");

        ana.browser().open(&link(&home, &stored, "game")?).await?;
        check_podium(ana).await?;
        let tv = testbed.player("TV", Device::Desktop).await?;
        tv.browser().open(&link(&home, &stored, "display")?).await?;
        tv.podium().await?.wait_for_heading("Ana wins the match").await
    })
}

#[test]
fn a_released_player_goes_on_in_another_tab() -> Result<()> {
    run_test(async |testbed| {
        let (ana, home, stored) = ana_in_a_new_tab(testbed).await?;
        ana.browser().open(&link(home, &stored, "game")?).await?;
        ana.browser().click(Role::Button, "Continue here as Ana").await?;
        check_podium(&ana).await
    })
}

#[test]
fn a_released_challenge_and_best_round_are_played_against() -> Result<()> {
    run_test(async |testbed| {
        let (ana, home, stored) = ana_in_a_new_tab(testbed).await?;
        ana.browser().open(&link(home, &stored, "challenge")?).await?;
        ana.wait_for_text("Ana has a score of 9. Beat that!").await?;
        ana.open_landing_page().await?;
        ana.start_practice(1).await?;
        ana.round().await?;
        ana.press_alternately(10).await?;
        let rows = ana.result().await?.rows().await?;
        let ghost = rows.iter().find(|row| row.player == "Your best round");
        ensure!(ghost.is_some_and(|ghost| ghost.balanced == 9), "{rows:?}");
        // A first score is no new best.
        ana.wait_for_announcement("New personal best: 10").await
    })
}

#[test]
fn the_tabs_of_0_1_17_keep_their_results_and_their_removal() -> Result<()> {
    run_test(async |testbed| {
        let [ana, sam] = &testbed.players(["Ana", "Sam"]).await?;
        let home = testbed.server().address();
        let link = restore_0_1_17(ana, home).await?;
        restore_0_1_17(sam, home).await?;

        // Only a reload brings the result of a practice back.
        let set_address = "history.replaceState(null, '', arguments[0] + '#practice')";
        ana.browser().script::<()>(set_address, vec![home.into()]).await?;
        ana.browser().reload().await?;
        let rows = ana.result().await?.rows().await?;
        ensure!(rows.iter().any(|row| row.player == "Ana" && row.balanced == 2), "{rows:?}");
        ana.open_landing_page().await?;
        ana.browser().find(Role::Button, "Back to your game").await?;
        // That button hides the best score.
        until_page(ana, "document.querySelector('.best').textContent === 'Your best: 2'").await?;
        ana.browser().open(&link).await?;
        ana.podium().await?.wait_for_heading("Ana wins the match").await?;
        ana.browser().find(Role::Button, "Challenge a friend").await?;

        sam.browser().open(&link).await?;
        sam.browser().find(Role::Button, "Join as Uma").await?;
        sam.browser().click(Role::Button, "Continue here as Sam").await?;
        ana.wait_for_text("Sam was removed as Uma").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        sam.podium().await?.wait_for_heading("Ana wins the match").await
    })
}

/// Fills the storage of the player's browser and tab as if it was left an hour ago. Returns the game's link.
async fn restore_0_1_17(player: &Player, home: &str) -> Result<String> {
    const RESTORE: &str = r"const [json, recordedAt] = arguments;
        const shift = Date.now() - 3_600_000 - recordedAt;
        const moved = time => Math.abs(time - recordedAt) < 3_600_000 ? +time + shift : time;
        return restore(json.replace(/\d{13}/g, moved), false)";
    let stored: Value = serde_json::from_str(include_str!("../released/browsers-0.1.17.json"))?;
    player.browser().open(&format!("{home}404.html")).await?;
    let script = include_str!("../released/restore.js").replace("export ", "") + RESTORE;
    let arguments = vec![stored[player.name()].to_string().into(), stored["recordedAt"].clone()];
    player.browser().script::<()>(&script, arguments).await?;
    Ok(format!("{home}{}", stored["link"].as_str().context("there is no link")?))
}

async fn ana_in_a_new_tab(testbed: &Testbed) -> Result<(Rc<Player>, &str, Value)> {
    let ana = testbed.player("Ana", Device::Desktop).await?;
    let home = testbed.server().address();
    let stored = restore(&ana, home, Return::NewTab).await?;
    Ok((ana, home, stored))
}

/// Fills the player's storage as if it was left an hour ago, and opens the landing page, which Ana has set to
/// German. Returns what was stored.
async fn restore(player: &Player, home: &str, how: Return) -> Result<Value> {
    let left = SystemTime::UNIX_EPOCH.elapsed()? - Duration::from_secs(3_600);
    let recorded = include_str!("../released/browser.json").to_owned();
    let moved =
        TIMES.iter().fold(recorded, |text, time| text.replace(time, &left.as_millis().to_string()));
    let mut stored: Value = serde_json::from_str(&moved)?;
    if how == Return::NewTab {
        stored["sessionStorage"] = Value::Null;
    }
    // A page of the same origin without the app.
    player.browser().open(&format!("{home}404.html")).await?;
    let script = include_str!("../released/restore.js").replace("export ", "");
    let arguments = vec![stored.to_string().into(), (how == Return::NewTab).into()];
    player.browser().script::<()>(&(script + "return restore(...arguments)"), arguments).await?;
    player.open_landing_page().await?;
    player.browser().find(Role::Button, "Spiel starten").await?;
    player.browser().click_in_menu(Role::Button, "English").await?;
    player.browser().find(Role::Button, "Start a game").await?;
    Ok(stored)
}

fn link(home: &str, stored: &Value, kind: &str) -> Result<String> {
    Ok(format!("{home}{}", stored["links"][kind].as_str().context("there is no such link")?))
}

/// Ana is the same player, so her key was found. She has switched the reactions off.
async fn check_podium(ana: &Player) -> Result<()> {
    ana.podium().await?.wait_for_heading("Ana wins the match").await?;
    ana.wait_for_text("You win the match").await?;
    ana.wait_for_announcement("You have 11 points").await?;
    // After a single round the podium compares the scores, 7 and 4.
    ana.wait_for_text("3 ahead of Ben").await?;
    let is_on = "return [...document.querySelectorAll('.switch')]
        .find(it => it.textContent.includes('Show reactions')).ariaPressed !== 'false'";
    ensure!(!ana.browser().script::<bool>(is_on, vec![]).await?, "the reactions are on");
    Ok(())
}
