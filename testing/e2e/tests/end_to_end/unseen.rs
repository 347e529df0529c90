//! What happens while a page is not on the screen.

use anyhow::{Result, ensure};
use e2e::{Role, run_test, start_match, wait::until_page};

/// Keeps the pitches of the notes that begin, and the titles, while the tab is hidden. An iPhone's `audioSession` is
/// there too.
const RECORD: &str = "[window.notes, window.titles] = [[], []];
    navigator.audioSession = { type: 'auto' };
    const { start } = OscillatorNode.prototype;
    OscillatorNode.prototype.start = function (...when) {
        if (document.hidden) notes.push(this.frequency.value);
        return start.apply(this, when);
    };
    new MutationObserver(() => document.hidden && titles.push(document.title))
        .observe(document.querySelector('title'), { childList: true });";

/// A browser without a window shows all its tabs. This does to a page what another does to a hidden one: it tells
/// the page so, gives it no frames, and lets its timers wait a second at least. Every drawing also seems slow
/// to Yew, which then turns to such a timer.
const HIDE: &str = "Object.defineProperties(document, { hidden: { value: true }, visibilityState: { value: 'hidden' } });
    let now = Date.now();
    Date.now = () => now += 20;
    const wait = setTimeout;
    window.setTimeout = (act, millis) => wait(act, Math.max(millis ?? 0, 1000));
    window.requestAnimationFrame = () => 0;
    document.dispatchEvent(new Event('visibilitychange'));";

#[test]
fn a_guest_in_another_tab_hears_the_countdown_and_reads_it_in_the_title() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        ben.browser().script::<()>(RECORD, vec![]).await?;
        ben.browser().click(Role::Button, "Turn sound on").await?;
        until_page(
            ben,
            "navigator.audioSession.type === 'auto' && !document.querySelector('.offer')",
        )
        .await?;

        ben.browser().script::<()>(HIDE, vec![]).await?;
        start_match(std::slice::from_ref(ana), 1, 15).await?;
        ana.round().await?.wait_for_time_left(12).await?;
        let (notes, titles): (Vec<f64>, Vec<String>) =
            ben.browser().script("return [notes, titles]", vec![]).await?;
        let go = notes.iter().position(|&hertz| hertz == 880.0);
        ensure!(go.is_some_and(|go| go >= 2), "no countdown and no start among {notes:?}");
        for title in ["The round starts in 1 · Seesaw", "Go! 15-second race · Seesaw"] {
            ensure!(titles.iter().any(|seen| seen == title), "“{title}” is not among {titles:?}");
        }
        Ok(())
    })
}

#[test]
fn a_host_in_another_tab_hears_that_a_friend_waits_and_reads_it_in_the_title() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?;
        ana.browser().script::<()>(RECORD, vec![]).await?;
        ana.browser().click(Role::Button, "Turn sound on").await?;
        until_page(ana, "!document.querySelector('.offer')").await?;
        ana.browser().script::<()>(HIDE, vec![]).await?;

        ben.join_game(&link).await?;
        until_page(ana, "document.title === 'Ben is waiting · Seesaw' && notes.length === 2")
            .await?;

        ben.lobby().await?.ready().await?;
        until_page(ana, "notes.length === 4").await
    })
}
