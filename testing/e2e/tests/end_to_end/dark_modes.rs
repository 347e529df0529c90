//! Browsers and extensions that darken a page whose system has a light theme. The tests measure screenshots, since no
//! script sees all that such a browser does.

use std::{env, fs};

use anyhow::{Context, Result, ensure};
use base64::{Engine as _, prelude::BASE64_STANDARD};
use e2e::{
    Arrow::Left,
    ColorScheme, Device, Player, Testbed, run_test,
    wait::{Poll, until},
};

/// Takes a screenshot, an element, and a part of that element's box as fractions. Returns the luminance of the part's
/// last pixel, and the share of its pixels that have a contrast of 3 : 1 with that pixel.
const MEASURE: &str = "const [png, selector, [left, top, right, bottom]] = arguments;
    const image = Object.assign(new Image(), { src: `data:image/png;base64,${png}` });
    return image.decode().then(() => {
        const box = document.querySelector(selector).getBoundingClientRect();
        const [width, height] = [box.width * (right - left), box.height * (bottom - top)].map(Math.round);
        const part = new OffscreenCanvas(width, height).getContext('2d');
        part.drawImage(image, -Math.round(box.x + box.width * left), -Math.round(box.y + box.height * top));
        const { data } = part.getImageData(0, 0, width, height);
        const linear = x => (x /= 255) <= 0.04045 ? x / 12.92 : ((x + 0.055) / 1.055) ** 2.4;
        const luminance = at => 0.2126 * linear(data[at]) + 0.7152 * linear(data[at + 1]) + 0.0722 * linear(data[at + 2]);
        const background = luminance(data.length - 4);
        let visible = 0;
        for (let at = 0; at < data.length; at += 4) {
            const [one, other] = [background + 0.05, luminance(at) + 0.05];
            visible += Math.max(one / other, other / one) >= 3;
        }
        return [background, visible / (width * height)];
    })";

const WHOLE: [f64; 4] = [0.0, 0.0, 1.0, 1.0];

/// The part of a seesaw's box in which there is only the right arm of its plank, while that is level or a little raised.
const PLANK: [f64; 4] = [0.72, 0.62, 0.75, 0.8];

/// The middle of a level plank's right arm, without its edges.
const INSIDE_OF_PLANK: [f64; 4] = [0.72, 0.45, 0.75, 0.55];

/// Measures a part of an element with [`MEASURE`].
async fn measure(
    (testbed, player): (&Testbed, &Player),
    selector: &str,
    part: [f64; 4],
) -> Result<(f64, f64)> {
    let file = testbed.path("dark.png");
    player.browser().screenshot(&file).await?;
    let png = BASE64_STANDARD.encode(fs::read(&file)?);
    player.browser().script(MEASURE, vec![png.into(), selector.into(), part.to_vec().into()]).await
}

/// Waits until something stands out in this part of an element, from a background that is dark or is not.
async fn wait_for_contrast(
    (testbed, player): (&Testbed, &Player),
    selector: &str,
    part: [f64; 4],
    is_on_dark: bool,
) -> Result<()> {
    until(format!("a contrast of 3 : 1 in {selector}"), async || {
        let (background, share) = measure((testbed, player), selector, part).await?;
        let holds = (background < 0.18) == is_on_dark && share > 0.03;
        Ok(Poll::ready_if(holds, format!("{share} of the pixels, on a luminance of {background}")))
    })
    .await
}

/// Darkens a lobby, the landing page and a round, each while it is shown.
fn check(darken: impl AsyncFn(&Player) -> Result<()>, has_new_text_colour: bool) -> Result<()> {
    run_test(async move |testbed| {
        let ana = &*testbed.player("Ana", Device::Desktop).await?;
        ana.browser().set_color_scheme(ColorScheme::Light).await?;
        // A page at a loopback address shows no QR code.
        ana.browser().open(&testbed.server().address().replace("127.0.0.1", "seesaw.test")).await?;
        ana.landing().await?.start_game("Ana").await?;
        ana.lobby().await?;
        darken(ana).await?;
        wait_for_contrast((testbed, ana), ".invitation img", [0.05, 0.05, 0.95, 0.95], false)
            .await?;
        if has_new_text_colour {
            ana.open_landing_page().await?;
            darken(ana).await?;
            wait_for_contrast((testbed, ana), ".seesaw", PLANK, true).await?;
            let (inside, _) = measure((testbed, ana), ".plank", INSIDE_OF_PLANK).await?;
            ensure!(inside > 0.18, "the plank is hollow: its inside has a luminance of {inside}");
        }
        ana.make_clock_stoppable().await?;
        ana.practise().await?;
        ana.stop_clock().await?;
        darken(ana).await?;
        ana.press(Left, 1).await?;
        wait_for_contrast((testbed, ana), ".own .score", WHOLE, true).await?;
        wait_for_contrast((testbed, ana), ".play .seesaw", PLANK, true).await
    })
}

#[test]
fn a_round_and_the_qr_code_are_readable_with_dark_reader() -> Result<()> {
    let path = env::var_os("DARK_READER").context("`cargo xtask e2e` sets DARK_READER")?;
    let script =
        fs::read_to_string(path)? + ";DarkReader.setFetchMethod(fetch); DarkReader.enable()";
    let darken = async |player: &Player| {
        // Dark Reader adds a script of its own, which the page's policy refuses.
        player.browser().ignore_console("Executing inline script violates");
        player.browser().script(&script, vec![]).await
    };
    check(darken, true)
}

#[test]
fn a_round_and_the_qr_code_are_readable_in_chromiums_own_dark_mode() -> Result<()> {
    check(async |player| player.browser().darken_pages().await, true)
}

/// Samsung Internet changes colours while it paints, so a script reads the same text colour as before.
#[test]
fn a_round_is_readable_if_only_the_background_is_darkened() -> Result<()> {
    const DARKEN: &str = "document.getElementById('app').style.background = '#121212'";
    check(async |player| player.browser().script(DARKEN, vec![]).await, false)
}
