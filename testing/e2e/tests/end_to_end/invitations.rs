//! The ways to invite that a page at a loopback address does not have: the QR code and the system's share sheet.

use anyhow::{Context, Result, ensure};
use e2e::{Device, Player, Role, Viewport, run_test, wait::until_page};
use qrcode::{Color, QrCode};

const SCREEN: Viewport = Viewport { width: 1920, height: 1080, touch: false };

/// The white border that the standard requires around a QR code, in modules.
const QUIET_ZONE: usize = 4;

/// Whether the middle of each module of the picture is dark, row by row. The argument is the number of modules in a row.
const MODULES: &str = "const [count] = arguments, picture = document.querySelector('img[alt^=QR]');
    await picture.decode();
    const context = new OffscreenCanvas(9 * count, 9 * count).getContext('2d', { willReadFrequently: true });
    context.drawImage(picture, 0, 0, 9 * count, 9 * count);
    const isDark = (x, y) => context.getImageData(9 * x + 4, 9 * y + 4, 1, 1).data[0] < 128;
    return Array.from({ length: count * count }, (_, at) => isDark(at % count, Math.floor(at / count)));";

/// A share sheet that records what it is given, and stays open until `sheet.resolve()` or `sheet.reject(error)`.
const SHARE_SHEET: &str = "window.shared = [];
    navigator.share = data => {
        shared.push({ ...data, hasGesture: navigator.userActivation.isActive });
        window.sheet = Promise.withResolvers();
        return sheet.promise;
    };";

const CANCEL: &str = "sheet.reject(new DOMException('Share canceled', 'AbortError'))";

/// Checks that a page shows the whole QR code of `link`.
async fn check_qr_code(page: &Player, link: &str) -> Result<()> {
    const IS_IN_VIEW: &str = "(({ top, left, bottom, right, width }) =>
        width >= 200 && top >= 0 && left >= 0 && bottom <= innerHeight && right <= innerWidth
    )(document.querySelector('img[alt^=QR]')?.getBoundingClientRect() ?? {})";
    until_page(page, IS_IN_VIEW).await?;

    let code = QrCode::new(link)?;
    let count = code.width() + 2 * QUIET_ZONE;
    let mut expected = vec![false; count * count];
    for y in 0..code.width() {
        for x in 0..code.width() {
            expected[(y + QUIET_ZONE) * count + x + QUIET_ZONE] = code[(x, y)] == Color::Dark;
        }
    }
    let shown: Vec<bool> = page.browser().script(MODULES, vec![count.into()]).await?;
    ensure!(shown == expected, "the QR code is not that of {link}");
    Ok(())
}

/// The usual party: the TV is a window of the computer that runs the server.
#[test]
fn the_qr_code_of_a_television_leads_a_phone_to_the_network_address() -> Result<()> {
    run_test(async |testbed| {
        let loopback = testbed.server().address().to_owned();
        let network = loopback.replace("127.0.0.1", "seesaw.test");
        let options =
            [format!("--port={}", testbed.server().port()?), format!("--public-url={network}")];
        testbed.server().kill()?;
        let _server = testbed.start_server(&options).await?;
        let tv = &testbed.player("TV", Device::Desktop).await?;
        let ana = &testbed.player("Ana", Device::Phone).await?;
        tv.browser().set_viewport(SCREEN).await?;
        let players_link = async || {
            let address = tv.browser().address().await?;
            let link = address.strip_suffix("/tv").context("it is not the address of a display")?;
            anyhow::Ok(link.replace(&loopback, &network))
        };

        tv.open_landing_page().await?;
        tv.browser().click(Role::Button, "TV").await?;
        tv.browser().click(Role::Button, "Start on a TV").await?;
        tv.lobby().await?;
        let link = players_link().await?;
        check_qr_code(tv, &link).await?;
        ana.join_game(&link).await?;
        tv.lobby().await?.wait_for_players(&["Ana"]).await?;
        tv.inspect("9-tv-qr-code").await?;

        ana.lobby().await?.open_settings().await?;
        ana.browser().click(Role::Button, "Replace the link").await?;
        until_page(tv, &format!("!location.href.includes('{}')", &link[network.len()..])).await?;
        check_qr_code(tv, &players_link().await?).await
    })
}

#[test]
fn the_share_sheet_gets_the_link_and_cancelling_it_changes_nothing() -> Result<()> {
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Phone).await?;
        let ben = &testbed.player("Ben", Device::Desktop).await?;
        let browser = ana.browser();
        browser.add_preload_script(SHARE_SHEET).await?;
        let link = ana.start_game().await?;
        ana.lobby().await?.code().await?;
        browser.click(Role::Button, "Invite friends").await?;

        browser.click(Role::Button, "Send…").await?;
        until_page(ana, "shared.length === 1").await?;
        let before = ana.text().await?;
        browser.script::<()>(CANCEL, vec![]).await?;
        browser.click(Role::Button, "Send…").await?;
        until_page(ana, "shared.length === 2").await?;
        browser.script::<()>("sheet.resolve()", vec![]).await?;

        // A rejection that the page does not handle would fail the test through the console.
        ensure!(ana.text().await? == before, "the page has changed");
        until_page(ana, &format!("shared.every(it => it.hasGesture && it.url === '{link}')"))
            .await?;
        ben.join_game(&link).await?.wait_for_players(&["Ana", "Ben"]).await
    })
}

#[test]
fn the_share_sheet_gets_a_challenge_with_its_dare() -> Result<()> {
    run_test(async |testbed| {
        let ana = &testbed.player("Ana", Device::Desktop).await?;
        let browser = ana.browser();
        browser.add_preload_script(SHARE_SHEET).await?;
        ana.practise().await?;
        ana.press_alternately(3).await?;
        ana.result().await?;

        browser.click(Role::Button, "Challenge a friend").await?;
        browser.click(Role::Button, "Send…").await?;

        let link = browser.find(Role::Textbox, "Link to your challenge").await?.value().await?;
        until_page(
            ana,
            &format!("shared[0]?.url === '{link}' && shared[0].text.includes('beat my round')"),
        )
        .await
    })
}
