//! The pressed paddle, the remaining time and the scores are visible in forced colours, and fields have
//! clear edges.

use std::path::Path;

use anyhow::{Result, ensure};
use e2e::{ColorScheme, Device, Player, Role, run_test, wait::until_page};

/// The picture of a round in forced colours.
const FORCED: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/forced-colours.png");

/// The contrast (WCAG 2.2) of the edges of these elements with what is around them.
const CONTRASTS: &str = "
    const luminance = (colour) => {
        const parts = colour.match(/[0-9.]+/g).slice(0, 3).map(part => part / 255);
        const [r, g, b] = parts.map(part =>
            part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4);
        return 0.2126 * r + 0.7152 * g + 0.0722 * b;
    };
    const behind = (element) => {
        const { backgroundColor } = getComputedStyle(element);
        return /, 0\\)$/.test(backgroundColor) ? behind(element.parentElement) : backgroundColor;
    };
    return [...document.querySelectorAll(arguments[0])].map(element => {
        const edge = luminance(getComputedStyle(element).borderTopColor);
        const around = luminance(behind(element.parentElement));
        return (Math.max(edge, around) + 0.05) / (Math.min(edge, around) + 0.05);
    })";

/// A script that returns the parts of a round that can't be seen on the system's background.
const INVISIBLE: &str = "
    const style = (selector, part) => getComputedStyle(document.querySelector(selector), part);
    const paper = style('html').backgroundColor;
    const released = style('.paddle:last-child').backgroundColor;
    document.documentElement.toggleAttribute('data-held-left');
    const visible = {
        heading: style('h1').color !== paper,
        score: style('.own').color !== paper,
        seconds: style('.digits').forcedColorAdjust === 'none' && style('.digits').color !== paper,
        paddle: parseFloat(style('.paddle').borderTopWidth) > 0,
        pressed: style('.paddle').backgroundColor !== released
            && style('.paddle .pen').stroke !== style('.paddle').backgroundColor,
        me: style('[data-me] .name').textDecorationLine === 'underline',
    };
    return Object.keys(visible).filter(part => !visible[part])";

/// Checks that no text of the page, shown or not, has the colour of the plate that the system paints behind it.
async fn check_plates(player: &Player) -> Result<()> {
    let script = "const plate = getComputedStyle(document.documentElement).backgroundColor;
        return [...document.querySelectorAll('body *')].filter(part => {
            const { color, forcedColorAdjust } = getComputedStyle(part);
            return part.textContent && forcedColorAdjust === 'auto' && color === plate;
        }).map(part => part.textContent)";
    let hidden: Vec<String> = player.browser().script(script, vec![]).await?;
    ensure!(hidden.is_empty(), "invisible in forced colours: {hidden:?}");
    Ok(())
}

#[test]
fn forced_colours_hide_nothing_and_fields_have_visible_edges() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        ana.open_landing_page().await?;
        // The field in the sheet for a TV arrives with the app's second part.
        until_page(&ana, "document.querySelector('.actions .links input')").await?;
        for scheme in [ColorScheme::Light, ColorScheme::Dark] {
            browser.set_color_scheme(scheme).await?;
            let selector = ".actions input";
            let contrasts: Vec<f64> = browser.script(CONTRASTS, vec![selector.into()]).await?;
            let enough = contrasts.len() == 3 && contrasts.iter().all(|&contrast| contrast >= 3.0);
            ensure!(enough, "{scheme:?}: {contrasts:?}");
        }
        browser.emulate_media("forced-colors", "active").await?;
        check_plates(&ana).await?;
        browser.click(Role::Link, "How it works").await?;
        browser.find(Role::Button, "Next").await?;
        check_plates(&ana).await?;
        ana.start_game().await?;
        ana.lobby().await?.copy_link().await?;
        check_plates(&ana).await?;
        ana.start_practice(3).await?;
        ana.round().await?;
        ana.wait_for_canvas().await?;
        let invisible: Vec<String> = browser.script(INVISIBLE, vec![]).await?;
        ensure!(invisible.is_empty(), "invisible in forced colours: {invisible:?}");
        browser.screenshot(Path::new(FORCED)).await
    })
}
