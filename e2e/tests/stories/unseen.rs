//! What happens while a page is not on the screen, and what a browser keeps from it.

use anyhow::{Result, ensure};
use e2e::{Role, start_match, story, wait::until_page};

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
/// the page so, gives it no frames, and lets its timers wait a second at least.
const HIDE: &str = "Object.defineProperties(document, { hidden: { value: true }, visibilityState: { value: 'hidden' } });
    const wait = setTimeout;
    window.setTimeout = (act, millis) => wait(act, Math.max(millis ?? 0, 1000));
    window.requestAnimationFrame = () => 0;
    document.dispatchEvent(new Event('visibilitychange'));";

#[test]
fn a_guest_in_another_tab_hears_the_countdown_and_reads_it_in_the_title() -> Result<()> {
    story(async |testbed| {
        let [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        ben.browser().script::<()>(RECORD, vec![]).await?;
        ben.browser().click(Role::Button, "Sound on").await?;
        until_page(
            ben,
            "navigator.audioSession.type === 'playback' && !document.querySelector('.offer')",
        )
        .await?;

        ben.browser().script::<()>(HIDE, vec![]).await?;
        start_match(std::slice::from_ref(ana), 1, 15).await?;
        ana.round().await?.wait_for_time_left(12).await?;
        let (notes, titles): (Vec<f64>, Vec<String>) =
            ben.browser().script("return [notes, titles]", vec![]).await?;
        let go = notes.iter().position(|&hertz| hertz == 880.0);
        ensure!(go.is_some_and(|go| go >= 2), "no countdown and no start among {notes:?}");
        for title in ["The round starts in 1 · Seesaw", "Go! Round 1 of 1 · Seesaw"] {
            ensure!(titles.iter().any(|seen| seen == title), "“{title}” is not among {titles:?}");
        }
        Ok(())
    })
}

/// Against fingerprinting, Firefox gives a page noise in place of what it has drawn.
#[test]
fn a_browser_that_spoils_the_picture_gets_none() -> Result<()> {
    const SPOIL: &str = "CanvasRenderingContext2D.prototype.getImageData = (x, y, width, height) =>
            new ImageData(new Uint8ClampedArray(4 * width * height).map((_, at) => at * 37), width);
        navigator.canShare = () => true;
        navigator.share = async () => { window.isShared = true; };";
    story(async |testbed| {
        let players @ [ana, _] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, 5).await?;
        ana.result().await?.to_the_podium().await?;
        ana.browser().script::<()>(SPOIL, vec![]).await?;
        ana.browser().click(Role::Button, "Share").await?;
        ana.browser().click(Role::Button, "Share a picture").await?;
        ana.wait_for_announcement("This browser lets the page make no picture").await?;
        until_page(ana, "!window.isShared").await
    })
}
