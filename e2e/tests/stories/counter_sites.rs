//! `<seesaw-counter>` in sites with frameworks and routers. Their scripts are in `tests/sites`.

use std::{env, rc::Rc};

use anyhow::{Context, Result, ensure};
use axum::{Router, http::Uri, response::Html};
use e2e::{
    Player, Testbed, story,
    wait::{Poll, until},
};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tower_http::services::ServeDir;

const EMBED: &str = r#"<script src="SERVERembed.js"></script>"#;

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
    <seesaw-counter button once>Like</seesaw-counter>
    <seesaw-counter name="page-DRINK" visit></seesaw-counter>
    <seesaw-counter name="page-DRINK" visit></seesaw-counter>"#;

const LIKE: &str = "document.querySelector('[once]').shadowRoot.querySelector('button').click();";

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
fn the_element_counts_a_page_from_the_cache_of_turbo_once() -> Result<()> {
    read_a_blog("turbo", POST)
}

#[test]
fn keep_tells_pages_apart_by_their_query_or_their_fragment() -> Result<()> {
    story(async |testbed| {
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
    story(async |testbed| {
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
            "visit": true, "button": false, "once": false, "pressed": false,
        });
        ensure!(found == expected, "the properties are {found}");
        Ok(())
    })
}

/// Reads two posts, likes one and returns, with the element's script before and after the framework's.
fn read_a_blog(framework: &str, body: &str) -> Result<()> {
    story(async |testbed| {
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
        let server = testbed.start_server(&[store, "--public-tallies=page-*".into()]).await?;
        let server = server.address().to_owned();
        let page = format!(r#"<!doctype html><link rel="icon" href="data:,">{page}"#);
        let page = page.replace("SERVER", &server);
        let page = async move |uri: Uri| {
            Html(page.replace("DRINK", if uri.path() == "/a/" { "tea" } else { "coffee" }))
        };
        let scripts = env::var("SEESAW_SITES").context("`cargo xtask e2e` bundles the sites")?;
        let router = Router::new().nest_service("/js", ServeDir::new(scripts)).fallback(page);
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
