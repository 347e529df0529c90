//! `<seesaw-counter>` in sites with frameworks and routers. Their scripts are in `tests/sites`.

use std::{env, rc::Rc};

use anyhow::{Context, Result, ensure};
use axum::{Router, http::Uri, response::Html, routing::get};
use e2e::{
    Player, Testbed, run_test,
    wait::{Poll, until},
};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tower_http::services::ServeDir;

const EMBED: &str = r#"<script src="SERVERembed.js"></script>"#;

/// The script as a site has saved it from the server.
const COPY: &str =
    concat!("(() => {", include_str!("../../../../crates/server/src/counter/embed.js"), "})();");

/// Loads the element's script only when the framework has rendered.
const LATE_EMBED: &str = "<script>new MutationObserver((_, observer) => {
        if (!document.querySelector('seesaw-counter')) return;
        observer.disconnect();
        document.head.append(Object.assign(document.createElement('script'), { src: 'SERVERembed.js' }));
    }).observe(document, { childList: true, subtree: true });</script>";

const NO_NAVIGATION_API: &str = "<script>window.navigation = undefined;</script>";

const APP: &str = r#"<div id="app"></div>"#;

const POST: &str = r#"<a id="a" href="/a/">Tea</a> <a id="b" href="/b/">Coffee</a>
    <seesaw-counter visit></seesaw-counter>
    <seesaw-counter button unique>Like</seesaw-counter>
    <seesaw-counter name="page-DRINK" visit></seesaw-counter>
    <seesaw-counter name="page-DRINK" visit></seesaw-counter>"#;

const LIKE: &str =
    "document.querySelector('[unique], [once]').shadowRoot.querySelector('button').click();";

/// The server's counts, once the page is complete and has handed everything over.
const COUNTS: &str = "return (async () => {
    if (!document.querySelector('[value]') || document.querySelector('[aria-busy]')) return 'loading';
    if ((await indexedDB.databases()).length === 0) return 'nothing is counted';
    const result = (request) => new Promise((done) => { request.onsuccess = () => done(request.result); });
    const database = await result(indexedDB.open('seesaw counters'));
    const states = await result(database.transaction('clients').objectStore('clients').getAll());
    if (states.some(({ p, tokens }) => p + tokens.length > 0)) return 'handing over';
    const { counters } = await (await fetch(arguments[0] + 'counters?prefix=page-')).json();
    return Object.fromEntries(counters.map(({ name, value }) => [name.slice(5), Number(value)]));
})();";

#[test]
fn the_element_counts_in_react() -> Result<()> {
    read_a_blog("react", APP)
}

#[test]
fn the_element_counts_in_vue() -> Result<()> {
    read_a_blog("vue", APP)
}

#[test]
fn the_element_counts_in_preact() -> Result<()> {
    read_a_blog("preact", APP)
}

#[test]
fn a_page_without_the_element_gets_no_visit() -> Result<()> {
    // Each router goes from `/a/` to `/b/`, which has no element, and then to `/c/`.
    let turbo = r#"<script src="/js/turbo.js"></script>
        <script>go = (path) => new Promise((done) => {
            addEventListener('turbo:load', done, { once: true });
            Turbo.visit(path);
        });</script>"#;
    let router = |steps: &str| {
        format!(
            "<script>go = async (path) => {{
                const html = await (await fetch(path)).text();
                const {{ body }} = new DOMParser().parseFromString(html, 'text/html');
                const push = () => history.pushState(0, '', path);
                const render = () => document.body.replaceWith(document.adoptNode(body));
                const after = (time) => new Promise((done) => setTimeout(done, time));
                {steps}
            }};</script>"
        )
    };
    let routers = [
        ("turbo", turbo.to_owned()),
        ("fading", router("push(); await after(200); render();")),
        ("slow", router("document.body.ariaBusy = true; push(); await after(1500); render();")),
        ("reversed", router("render(); await null; push();")),
    ];
    run_test(async |testbed| {
        let [ana] = testbed.players(["Ana"]).await?;
        for (case, router) in &routers {
            let page = format!("{EMBED}{router}<body><ELEMENT visit></ELEMENT>");
            let site = Site::open(testbed, Rc::clone(&ana), case, &page, "a/").await?;
            site.expect("", &json!({ "/a": 1 })).await.context(*case)?;
            let walk = "return go('/b/').then(() => go('/c/')).then(() => {});";
            site.expect(walk, &json!({ "/a": 1, "/c": 1 })).await.context(*case)?;
        }
        Ok(())
    })
}

#[test]
fn a_copy_of_the_script_counts_at_the_server_that_it_names_or_says_that_it_names_none() -> Result<()>
{
    run_test(async |testbed| {
        let [ana] = testbed.players(["Ana"]).await?;
        let element = "<seesaw-counter visit></seesaw-counter>";
        for (case, attributes) in [
            ("classic", r#"data-server="SERVER""#),
            ("module", r#"type="module" data-server="ORIGIN""#),
        ] {
            let page = format!(r#"<script src="/copy.js" {attributes}></script>{element}"#);
            let site = Site::open(testbed, Rc::clone(&ana), case, &page, "a/").await?;
            site.expect("", &json!({ "/a": 1 })).await.context(case)?;
        }
        ana.browser().ignore_console("WebSocket");
        let page = r#"<script>console.error = (text) => { document.title ||= text; };</script>
            <script src="/copy.js"></script><seesaw-counter></seesaw-counter>"#;
        Site::open(testbed, Rc::clone(&ana), "unnamed", page, "a/").await?;
        until("the advice in the console", async || {
            let said: String = ana.browser().script("return document.title", Vec::new()).await?;
            Ok(Poll::ready_if(said.contains("data-server") && !said.contains("cors"), said))
        })
        .await
    })
}

#[test]
fn the_element_counts_a_page_from_the_cache_of_turbo_once() -> Result<()> {
    read_a_blog("turbo", POST)
}

#[test]
fn keep_tells_pages_apart_by_their_query_or_their_fragment() -> Result<()> {
    run_test(async |testbed| {
        let [ana] = testbed.players(["Ana"]).await?;
        let body = r#"<seesaw-counter visit keep="p #"></seesaw-counter>
            <seesaw-counter button once keep="p #">Like</seesaw-counter>"#;
        let site = Site::open(testbed, ana, "keep", &[EMBED, body].concat(), "?p=7").await?;
        site.expect("", &json!({ "/?p=7": 1 })).await?;
        site.expect("history.replaceState(0, '', '?utm=x&p=7')", &json!({ "/?p=7": 1 })).await?;
        site.expect("history.pushState(0, '', '/#/')", &json!({ "/?p=7": 1, "/": 1 })).await?;
        let counts = json!({ "/?p=7": 1, "/": 1, "/#/tea": 1, "/#/tea.likes": 1 });
        site.expect(&format!("location.hash = '/tea/'; {LIKE}"), &counts).await
    })
}

#[test]
fn the_element_has_only_the_properties_of_its_attributes_and_never_throws() -> Result<()> {
    run_test(async |testbed| {
        let [ana] = testbed.players(["Ana"]).await?;
        ana.browser().ignore_console("is neither a path nor a URL");
        let body = r#"<seesaw-counter id="early"></seesaw-counter>
            <script>early.visit = true; early.name = 'page-early';</script>"#;
        let site = Site::open(testbed, ana, "bare", &[body, EMBED].concat(), "").await?;
        let add = "for (const properties of [{ path: 'http://' }, { name: 'page-\\ud83c' }, { once: true, path: '/x' }])
            Object.assign(document.body.appendChild(document.createElement('seesaw-counter')),
                { visit: true, button: true }, properties, { visit: false });";
        site.expect(&[add, LIKE].concat(), &json!({ "early": 1, "/x.likes": 1 })).await?;
        let read = "const all = {};
            for (const key in early) if (!(key in HTMLElement.prototype)) all[key] = early[key];
            return { ...all, value: early.value === (early.getAttribute('value') ?? '') };";
        let found: Value = site.reader.browser().script(read, Vec::new()).await?;
        let expected = json!({
            "name": "page-early", "path": "", "keep": "", "value": true,
            "visit": true, "button": false, "unique": false, "once": false, "pressed": false,
        });
        ensure!(found == expected, "the properties are {found}");
        Ok(())
    })
}

/// Reads two posts, likes one and returns, with the element's script before and after the framework's.
fn read_a_blog(framework: &str, body: &str) -> Result<()> {
    run_test(async |testbed| {
        let [ana] = testbed.players(["Ana"]).await?;
        ana.browser().ignore_console("Feature flags");
        let old = [NO_NAVIGATION_API, EMBED].concat();
        for (case, head) in [("early", EMBED), ("late", LATE_EMBED), ("old", &old)] {
            let page = format!(r#"{head}<script src="/js/{framework}.js" defer></script>{body}"#);
            let site = Site::open(testbed, Rc::clone(&ana), case, &page, "a/").await?;
            let mut counts = json!({});
            for (action, raised) in [
                ("", &["/a", "tea"][..]),
                ("document.getElementById('b').click()", &["/b", "coffee"]),
                (LIKE, &["/b.likes"]),
                ("document.getElementById('a').click()", &["/a", "tea"]),
                ("history.back()", &["/b", "coffee"]),
                (LIKE, &[]),
            ] {
                for name in raised {
                    counts[name] = (counts[name].as_u64().unwrap_or_default() + 1).into();
                }
                site.expect(action, &counts).await.context(case)?;
            }
        }
        Ok(())
    })
}

/// A site with a server of its own, open in a reader's browser.
struct Site {
    reader: Rc<Player>,
    server: String,
}

impl Site {
    async fn open(
        testbed: &Testbed,
        reader: Rc<Player>,
        store: &str,
        page: &str,
        path: &str,
    ) -> Result<Self> {
        let store = format!("--store={}", testbed.path(store).display());
        let server = testbed
            .start_server(&[store, "--public-tallies=page-*".into(), "--public-list".into()])
            .await?;
        let server = server.address().to_owned();
        let page = format!(r#"<!doctype html><link rel="icon" href="data:,">{page}"#);
        let page = page.replace("SERVER", &server).replace("ORIGIN", server.trim_end_matches('/'));
        let page = async move |uri: Uri| {
            let drink = if uri.path() == "/a/" { "tea" } else { "coffee" };
            let element = if uri.path() == "/b/" { "p" } else { "seesaw-counter" };
            Html(page.replace("DRINK", drink).replace("ELEMENT", element))
        };
        let scripts = env::var("SEESAW_SITES").context("`cargo xtask e2e` bundles the sites")?;
        let router = Router::new()
            .nest_service("/js", ServeDir::new(scripts))
            .route("/copy.js", get(([("content-type", "text/javascript; charset=utf-8")], COPY)))
            .fallback(page);
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let address = format!("http://localhost:{}/{path}", listener.local_addr()?.port());
        tokio::spawn(axum::serve(listener, router).into_future());
        reader.browser().open(&address).await?;
        Ok(Self { reader, server })
    }

    /// Runs a script, and waits until the server has exactly these counts, by their names without `page-`.
    async fn expect(&self, action: &str, expected: &Value) -> Result<()> {
        let browser = self.reader.browser();
        browser.script::<()>(action, Vec::new()).await?;
        until(format!("the counts {expected} after `{action}`"), async || {
            let counts: Value = browser.script(COUNTS, vec![json!(self.server)]).await?;
            Ok(Poll::ready_if(counts == *expected, counts.to_string()))
        })
        .await
    }
}
