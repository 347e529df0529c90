//! The requests of a page on a connection that is slow, or that loses them.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use e2e::{
    Network, SlowNetwork, print_measurement, run_test,
    shopping_list::{ON_DEVICE, ON_SERVER, ShoppingList},
    wait::{Poll, until, until_page},
};

use super::{
    offline::{host_files, visit},
    serve, start,
};

/// The function `window.next` answers the next request to the server's store. Only the test ends a silent request.
const INTERCEPT: &str = "const [send, wait] = [fetch, setTimeout];
    window.fetch = (url, options) => {
        const answer = String(url).endsWith('kept-rooms') && window.next;
        if (answer) window.next = null;
        return answer ? answer(options) : send(url, options);
    };
    window.setTimeout = (act, ms) => wait(act, ms > 50000 ? 1e9 : ms);
    window.sockets = [];
    window.WebSocket = class extends WebSocket {
        constructor(url) {
            super(url);
            sockets.push(this);
            this.addEventListener('open', () => { window.openedMs ??= performance.now(); });
        }
    };";

/// Closes the sockets, and records how long after the first new socket the server has all changes.
const CLOSE_SOCKETS: &str = "window.openedMs = null;
    const status = document.querySelector('[role=status]');
    new MutationObserver(() => {
        if (status.textContent.includes('on the server')) window.storedAfterMs ??= performance.now() - openedMs;
    }).observe(status, { subtree: true, childList: true, characterData: true });
    sockets.forEach(it => it.close())";

const LOSE_NEXT: &str =
    "window.next = ({ signal }) => new Promise((_, fail) => { signal.onabort = fail })";

/// Laying out the large item would take longer than loading it.
const HIDE_FIRST_ITEM: &str = "const sheet = new CSSStyleSheet();
    sheet.replaceSync('li:first-child span { display: none }');
    document.adoptedStyleSheets = [sheet];";

async fn run(list: &ShoppingList, script: &str) -> Result<()> {
    list.browser().script(script, Vec::new()).await
}

#[test]
fn a_failed_request_leaves_no_warning_and_a_lost_one_holds_nothing_back() -> Result<()> {
    run_test(async |testbed| {
        let server = serve(testbed).await?;
        let ana = start(testbed, "Ana").await?;
        ana.browser().add_preload_script(INTERCEPT).await?;
        let link = ana.open(server.address()).await?;
        let fail = "window.next = async function fail() { window.next = fail; return new Response('', { status: 500 }) }";
        run(&ana, fail).await?;
        ana.add("tea").await?;
        ana.wait_for_error("could not use its store").await?;
        run(&ana, "window.next = null").await?;
        ana.wait_for_status(ON_SERVER).await?;
        until_page(&ana, "!document.querySelector('[role=alert]')").await?;

        run(&ana, LOSE_NEXT).await?;
        ana.add("jam").await?;
        until_page(&ana, "!window.next").await?;
        ana.wait_for_status(ON_DEVICE).await?;
        run(&ana, CLOSE_SOCKETS).await?;
        ana.wait_for_status(ON_SERVER).await?;
        let ms: f64 = ana.browser().script("return storedAfterMs", Vec::new()).await?;
        print_measurement(&format!("a lost write is stored {ms:.0} ms after the socket's return"))?;

        run(&ana, LOSE_NEXT).await?;
        ana.add("oil").await?;
        until_page(&ana, "!window.next").await?;
        ana.add("rice").await?;
        let hide = "window.next = options => fetch('kept-rooms', options).finally(() => { window.isSent = true });
            Object.defineProperty(document, 'visibilityState', { value: 'hidden' });
            document.dispatchEvent(new Event('visibilitychange'))";
        run(&ana, hide).await?;
        until_page(&ana, "window.isSent").await?;
        ana.browser().kill()?;
        visit(testbed, "Ben", &link).await?.wait_for_items(&["tea", "jam", "oil", "rice"]).await
    })
}

#[test]
fn a_large_list_is_downloaded_once_however_long_that_takes() -> Result<()> {
    run_test(async |testbed| {
        // The download has 96 kbit/s, and so takes 75 seconds.
        let network = Network { round_trip: Duration::from_millis(100), down: 12e3, up: 1e7 };
        let proxy = testbed.keep(SlowNetwork::start(&*serve(testbed).await?, network).await?);
        let files = host_files(testbed, &proxy.home()).await?;
        let ana = visit(testbed, "Ana", files.address()).await?;
        run(&ana, HIDE_FIRST_ITEM).await?;
        run(&ana, "const [form] = document.forms; form[0].value = 'x'.repeat(900000); form.requestSubmit()").await?;
        ana.add("tea").await?;
        ana.wait_for_status(ON_SERVER).await?;
        let link = ana.browser().address().await?;
        ana.browser().quit().await?;

        let ben = start(testbed, "Ben").await?;
        ben.browser().add_preload_script(HIDE_FIRST_ITEM).await?;
        ben.open(&link).await?;
        for bytes in (1..=9).map(|it| it * 100_000) {
            let has_come =
                async || Ok(Poll::ready_if(proxy.loaded() > bytes, proxy.loaded().to_string()));
            until(format!("{bytes} bytes"), has_come).await?;
        }
        ben.wait_for_text("tea").await?;
        ben.add("jam").await?;
        ben.wait_for_status(ON_SERVER).await?;
        let first = proxy.loaded();
        ensure!(first < 1_000_000, "the download has started over: {first} bytes");

        ben.browser().reload().await?;
        ben.add("oil").await?;
        let added = Instant::now();
        ben.wait_for_status(ON_SERVER).await?;
        let again = proxy.loaded() - first;
        let time = added.elapsed();
        ensure!(again < 10_000, "the next visit has loaded {again} bytes");
        print_measurement(&format!(
            "a known list of 900 kB loads {again} bytes, and stores an item in {time:.1?}"
        ))
    })
}
