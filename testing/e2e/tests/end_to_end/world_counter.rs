//! The world counter in the players' pages, and in a page of another site.

use anyhow::Result;
use axum::{Router, response::Html, routing::get};
use e2e::{
    Player, round_length, run_test, start_match,
    wait::{Poll, until},
    wait_for_round,
};
use tokio::net::TcpListener;

/// A page with a count of its visits, a button, and a button that counts once for each browser.
const BLOG: &str = r#"<!doctype html><link rel="icon" href="data:,">
    <script>const feed = 'a name that the script has too';</script>
    <script src="SERVERembed.js"></script>
    <seesaw-counter name="page-visits" visit></seesaw-counter>
    <seesaw-counter name="page-claps" button>Clap</seesaw-counter>
    <seesaw-counter name="page-likes" button once>Like</seesaw-counter>"#;

/// A post as the documentation has it, under a policy that allows no WebSocket, and with a wrong name.
const POST: &str = r#"<!doctype html><link rel="icon" href="data:,">
    <meta http-equiv="Content-Security-Policy" content="connect-src SERVER">
    <script src="SERVERembed.js" defer></script>
    <seesaw-counter name="wrong"></seesaw-counter>
    <seesaw-counter visit>Views:</seesaw-counter>
    <seesaw-counter button once>Like</seesaw-counter>"#;

/// A post with its views and its likes, and with the likes of the post `/tea`.
const LIKES: &str = r#"<!doctype html><link rel="icon" href="data:,">
    <script src="SERVERembed.js" defer></script>
    <seesaw-counter visit></seesaw-counter>
    <seesaw-counter button once>Like</seesaw-counter>
    <seesaw-counter name="page-/tea.likes"></seesaw-counter>"#;

const CONSOLE_TO_TITLE: &str =
    "console.error = console.warn = (text) => { document.title += text; };";

/// Leads the requests for a public name to the test's server, and opens no socket.
const PUBLIC_SERVER: &str = "<script>CONSOLE
    const send = fetch;
    window.fetch = (address, options) => send(`${address}`.replace('https://public.invalid/', 'SERVER'), options);
    window.WebSocket = class { static OPEN = 1; };</script>";

/// Makes the page that of a crawler or a hidden one, if its query says so.
const NOBODY: &str = "if (location.search === '?robot')
        Object.defineProperty(navigator, 'userAgent', { value: 'Mozilla/5.0 (compatible; Googlebot/2.1)' });
    if (location.search === '?hidden') Object.defineProperty(document, 'hidden', { value: true });";

const PRESSED: &str = "return document.querySelector('[once][pressed]')?.shadowRoot
    .querySelector('[part~=pressed]').getAttribute('aria-pressed') === 'true';";

/// Sends each request twice, and loses the responses to the first four hand-off requests.
const BAD_NETWORK: &str = "const send = fetch;
    let requests = 0;
    window.fetch = async (...request) => {
        await send(...request);
        const response = await send(...request);
        if (request[1].body && requests++ < 4) throw Error('lost');
        return response;
    };";

const FULL_STORAGE: &str =
    "IDBObjectStore.prototype.put = function () { this.transaction.abort(); };";

const PRESS_BOTH: &str = "for (const counter of document.querySelectorAll('[button]'))
    counter.shadowRoot.querySelector('button').click();";

const COUNTS: &str = "return Array.from(document.querySelectorAll('seesaw-counter'),
    (counter) => counter.shadowRoot.querySelector('[part=count]').textContent);";

/// Each player's page adds its own presses once, also if the page is loaded again.
#[test]
fn a_finished_match_is_added_to_the_world_once() -> Result<()> {
    run_test(async |testbed| {
        let store = testbed.path("counter");
        testbed.start_server(&[format!("--store={}", store.display())]).await?;
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        ana.press_alternately(3).await?;
        ben.press_alternately(2).await?;
        ana.result().await?.to_the_podium().await?;
        let [visitor] = testbed.players(["Cid"]).await?;
        visitor.open_landing_page().await?;
        visitor.wait_for_text("The world has pressed 10 times").await?;

        ana.browser().reload().await?;
        ana.podium().await?.play_again().await?;
        wait_for_round(players).await?;
        ana.press_alternately(1).await?;
        ana.result().await?.to_the_podium().await?;
        visitor.wait_for_text("The world has pressed 12 times").await
    })
}

#[test]
fn a_page_of_another_origin_counts_each_press_once_and_shows_it_live() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store={}", testbed.path("counter").display());
        let server = testbed.start_server(&[store, "--counters=world,page-*".into()]).await?;
        let blog = serve(BLOG.replace("SERVER", server.address())).await?;

        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ben.browser().open(&blog).await?;
        wait_for_counts(ben, ["1", "0", "0"]).await?;
        ana.browser().add_preload_script(BAD_NETWORK).await?;
        ana.browser().open(&blog).await?;
        for _ in 0..3 {
            ana.browser().script::<()>(PRESS_BOTH, Vec::new()).await?;
        }
        wait_for_counts(ben, ["2", "3", "1"]).await?;

        ana.browser().reload().await?;
        ana.browser().script::<()>(PRESS_BOTH, Vec::new()).await?;
        ben.browser().script::<()>(PRESS_BOTH, Vec::new()).await?;
        wait_for_counts(ana, ["3", "5", "2"]).await?;
        wait_for_counts(ben, ["3", "5", "2"]).await?;

        ben.browser().script::<()>(FULL_STORAGE, Vec::new()).await?;
        ben.browser().script::<()>(PRESS_BOTH, Vec::new()).await?;
        wait_for_counts(ana, ["3", "6", "2"]).await
    })
}

#[test]
fn a_blog_counts_the_readers_of_a_path_without_a_websocket() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store={}", testbed.path("counter").display());
        let server = testbed.start_server(&[store, "--public-tallies=page-*".into()]).await?;
        let blog = serve(POST.replace("SERVER", server.address())).await?;
        let [ana] = &testbed.players(["Ana"]).await?;
        let browser = ana.browser();
        browser.ignore_console("connect-src");
        browser.ignore_console("there is no counter of the name `wrong`");
        browser.add_preload_script(NOBODY).await?;
        for (path, views) in [("茶?robot", "0"), ("茶?hidden", "0"), ("茶/", "1")] {
            browser.open(&format!("{blog}{path}")).await?;
            wait_for_counts(ana, ["", views, "0"]).await?;
        }
        browser.script::<()>(PRESS_BOTH, Vec::new()).await?;
        wait_for_counts(ana, ["", "1", "1"]).await?;

        browser.open(&format!("{blog}茶?utm_source=x")).await?;
        wait_for_counts(ana, ["", "2", "1"]).await?;
        wait_for_button(ana, true).await
    })
}

#[test]
fn a_like_is_counted_by_the_next_page_if_the_reader_leaves_at_once() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store={}", testbed.path("counter").display());
        let server = testbed.start_server(&[store, "--public-tallies=page-*".into()]).await?;
        let blog = serve(LIKES.replace("SERVER", server.address())).await?;
        let [ana] = &testbed.players(["Ana"]).await?;
        ana.browser().open(&format!("{blog}tea")).await?;
        wait_for_counts(ana, ["1", "0", "0"]).await?;

        ana.browser()
            .script::<()>("window.fetch = () => new Promise(() => {});", Vec::new())
            .await?;
        ana.browser().script::<()>(PRESS_BOTH, Vec::new()).await?;
        wait_for_button(ana, true).await?;
        ana.browser().open(&format!("{blog}coffee")).await?;

        wait_for_counts(ana, ["1", "0", "1"]).await
    })
}

#[test]
fn a_refused_like_is_not_shown_as_pressed_and_counts_once_there_is_space() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store={}", testbed.path("counter").display());
        let options =
            ["--public-tallies=page-*", "--max-counters=2", "--counter-secret=0123456789abcdef"];
        let server =
            testbed.start_server(&[&[store][..], &options.map(String::from)].concat()).await?;
        let blog = serve(LIKES.replace("SERVER", server.address())).await?;
        let [ana] = &testbed.players(["Ana"]).await?;
        let browser = ana.browser();
        browser.ignore_console("409");
        browser.ignore_console("favicon");
        browser.open(&format!("{blog}tea")).await?;
        wait_for_counts(ana, ["1", "0", "0"]).await?;

        browser.script::<()>(CONSOLE_TO_TITLE, Vec::new()).await?;
        browser.script::<()>(PRESS_BOTH, Vec::new()).await?;
        wait_for_console(ana, "--max-counters").await?;
        wait_for_button(ana, false).await?;

        let retire = "return fetch('counter?name=page-/tea', { method: 'DELETE',
            headers: { Authorization: 'Bearer 0123456789abcdef' } }).then(() => {});";
        browser.open(&format!("{}healthz", server.address())).await?;
        browser.script::<()>(retire, Vec::new()).await?;
        browser.add_preload_script(NOBODY).await?;
        browser.open(&format!("{blog}tea/?robot")).await?;
        wait_for_counts(ana, ["0", "1", "1"]).await?;
        wait_for_button(ana, true).await
    })
}

#[test]
fn two_sites_with_their_own_paths_count_views_and_likes_apart() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store={}", testbed.path("counter").display());
        let server = testbed.start_server(&[store, "--public-tallies=page-*".into()]).await?;
        let page = LIKES.replace("SERVER", server.address());
        let at_shop = page
            .replace(" visit", " visit path=/shop/tea/")
            .replace(" once", " once path=/shop/tea/");
        let [ana] = &testbed.players(["Ana"]).await?;

        for (page, counts) in [(at_shop, ["1", "1", "0"]), (page, ["1", "1", "1"])] {
            ana.browser().open(&format!("{}tea/", serve(page).await?)).await?;
            wait_for_counts(ana, ["1", "0", "0"]).await?;
            ana.browser().script::<()>(PRESS_BOTH, Vec::new()).await?;
            wait_for_counts(ana, counts).await?;
        }
        Ok(())
    })
}

#[test]
fn a_preview_at_localhost_shows_the_counts_of_a_public_server_and_adds_none() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store={}", testbed.path("counter").display());
        let server = testbed.start_server(&[store, "--public-tallies=page-*".into()]).await?;
        let disguised = LIKES.replace(
            "<script",
            &format!("{PUBLIC_SERVER}<script data-server=https://public.invalid"),
        );
        let disguised = disguised.replace("CONSOLE", CONSOLE_TO_TITLE);
        let preview = serve(disguised.replace("SERVER", server.address())).await?;
        let local = serve(LIKES.replace("SERVER", server.address())).await?;
        let [ana] = &testbed.players(["Ana"]).await?;

        for _ in 0..3 {
            ana.browser().open(&format!("{preview}tea")).await?;
            wait_for_console(ana, "local preview").await?;
            ana.browser().script::<()>(PRESS_BOTH, Vec::new()).await?;
            wait_for_counts(ana, ["0", "0", "0"]).await?;
        }

        ana.browser().open(&format!("{local}tea")).await?;
        wait_for_counts(ana, ["1", "0", "0"]).await
    })
}

#[test]
fn an_installed_app_at_localhost_counts_at_a_public_server() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store={}", testbed.path("counter").display());
        let server = testbed.start_server(&[store, "--public-tallies=page-*".into()]).await?;
        let script = format!("{PUBLIC_SERVER}<script data-app data-server=https://public.invalid");
        let page = LIKES.replace("<script", &script).replace("CONSOLE", "");
        let app = serve(page.replace("SERVER", server.address())).await?;
        let [ana] = &testbed.players(["Ana"]).await?;
        ana.browser().open(&format!("{app}tea")).await?;
        wait_for_counts(ana, ["1", "0", "0"]).await?;

        ana.browser().script::<()>(PRESS_BOTH, Vec::new()).await?;

        wait_for_counts(ana, ["1", "1", "1"]).await
    })
}

#[test]
fn a_like_from_an_origin_that_is_not_allowed_is_not_shown_as_pressed() -> Result<()> {
    run_test(async |testbed| {
        let store = format!("--store={}", testbed.path("counter").display());
        let origin = "--cors-origin=https://other.invalid".into();
        let server =
            testbed.start_server(&[store, "--public-tallies=page-*".into(), origin]).await?;
        let page = LIKES.replace("<seesaw-counter visit>", "<seesaw-counter>");
        let blog = serve(page.replace("SERVER", server.address())).await?;
        let [ana] = &testbed.players(["Ana"]).await?;
        let browser = ana.browser();
        for expected in ["403", "CORS", "ERR_FAILED", "--cors-origin"] {
            browser.ignore_console(expected);
        }
        browser.open(&format!("{blog}tea")).await?;

        browser.script::<()>(CONSOLE_TO_TITLE, Vec::new()).await?;
        browser.script::<()>(PRESS_BOTH, Vec::new()).await?;

        wait_for_console(ana, "does not allow this page's origin").await?;
        wait_for_button(ana, false).await
    })
}

async fn wait_for_button(visitor: &Player, expected: bool) -> Result<()> {
    until(format!("the button to be pressed: {expected}"), async || {
        let is_pressed: bool = visitor.browser().script(PRESSED, Vec::new()).await?;
        Ok(Poll::ready_if(is_pressed == expected, is_pressed.to_string()))
    })
    .await
}

async fn wait_for_console(visitor: &Player, text: &str) -> Result<()> {
    until(format!("`{text}` in the console"), async || {
        let said: String = visitor.browser().script("return document.title", Vec::new()).await?;
        Ok(Poll::ready_if(said.contains(text), said))
    })
    .await
}

/// Serves a page at all paths of another origin. Returns the address of its root.
async fn serve(page: String) -> Result<String> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let address = format!("http://localhost:{}/", listener.local_addr()?.port());
    tokio::spawn(axum::serve(listener, Router::new().fallback(get(Html(page)))).into_future());
    Ok(address)
}

async fn wait_for_counts(visitor: &Player, expected: [&str; 3]) -> Result<()> {
    until(format!("{} to see the counts {expected:?}", visitor.name()), async || {
        let counts: Vec<String> = visitor.browser().script(COUNTS, Vec::new()).await?;
        Ok(Poll::ready_if(counts == expected, counts.join(", ")))
    })
    .await
}
