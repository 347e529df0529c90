//! If the server responds in time, a visit gets what the server has, and otherwise the copy of an earlier visit. Each
//! test runs with the service worker of the game, and with that of the shopping list.

mod copy_of_shopping_list;
mod host;
mod upgrade;
mod visitor;

use anyhow::{Result, ensure};
use e2e::{Engine, Testbed, run_test};
use http::StatusCode;

use self::{
    host::{ANY, HOME, MockResponse, Site},
    visitor::{App, Limits, Release, Visitor},
};
use crate::service_worker::{DIST, NOTICE};

fn game() -> App {
    let cache = "`seesaw ${location.origin}/ 1`";
    App { dist: DIST.into(), worker: "sw.js", cache, program: "seesaw-app", drawn: ".preferences" }
}

fn list() -> Result<App> {
    let dist = e2e::shopping_list::dist()?;
    let cache = "`offline ${location.origin}/`";
    Ok(App { dist, worker: "offline.js", cache, program: "shopping-list", drawn: "form" })
}

macro_rules! with_both_workers {
    ($($test:ident($engine:ident, $limits:ident),)*) => {
        with_both_workers!(game: game(), $($test $engine $limits)*);
        with_both_workers!(shopping_list: list()?, $($test $engine $limits)*);
    };
    ($module:ident: $app:expr, $($test:ident $engine:ident $limits:ident)*) => {
        mod $module {
            use super::*;
            $(#[test]
            fn $test() -> Result<()> {
                run_test(async |testbed| {
                    let ana = Visitor::start(testbed, Engine::$engine, $app, Limits::$limits).await?;
                    super::$test(&ana).await
                })
            })*

            #[test]
            fn an_upgrade_of_the_worker_keeps_the_copy() -> Result<()> {
                run_test(async |testbed| upgrade::keeps_the_copy(testbed, Engine::Chromium, $app).await)
            }

            #[test]
            fn an_upgrade_of_the_worker_keeps_the_copy_in_firefox() -> Result<()> {
                run_test(async |testbed| upgrade::keeps_the_copy(testbed, Engine::Firefox, $app).await)
            }

            #[test]
            fn a_first_visit_during_an_upload_spoils_no_later_visit() -> Result<()> {
                run_test(async |testbed| first_visit(testbed, $app, |it| &it.wasm).await)?;
                run_test(async |testbed| first_visit(testbed, $app, |it| &it.loader).await)
            }
        }
    };
}

with_both_workers! {
    the_visit_after_an_upload_works(Chromium, Long),
    two_tabs_at_once_both_get_a_new_release(Chromium, Long),
    a_flaw_in_a_release_does_not_hold_it_back(Chromium, Long),
    a_roll_back_reaches_the_next_visit(Chromium, Long),
    nothing_of_trunk_serve_is_cached(Chromium, Long),
    a_connection_that_dies_after_the_page_opens_the_copy(Chromium, Real),
    requests_that_hang_do_not_block_a_later_fetch(Chromium, Real),
    a_page_that_is_late_is_cached_for_the_next_visit(Chromium, Real),
    the_cache_of_a_released_worker_opens_offline(Chromium, Long),
    the_worker_makes_way_for_another_worker_of_its_name(Chromium, Long),
    a_part_that_looks_sound_is_whole_at_the_next_visit(Chromium, Long),
    a_spoilt_cache_heals(Chromium, Long),
    a_release_that_is_late_is_cached_for_the_next_visit(Chromium, Real),
    a_full_storage_does_not_hold_back_a_release(Chromium, Long),
    the_worker_withdraws_from_another_site(Chromium, Long),
    the_worker_withdraws_from_another_application_with_routes(Chromium, Long),
    a_login_page_is_shown_and_the_worker_stays(Chromium, Long),
    firefox_repairs_its_cache_and_withdraws(Firefox, Long),
}

const HAS_WITHDRAWN: &str =
    "!await navigator.serviceWorker.getRegistration() && (await caches.keys()).length === 0";

async fn the_visit_after_an_upload_works(ana: &Visitor) -> Result<()> {
    ana.expect_broken_files();
    let mut number = 1;
    for file in 0..3 {
        for fault in 0..4 {
            number += 1;
            let Release { site, wasm, loader, .. } = &ana.release(number)?;
            let name = [wasm, loader, HOME][file];
            let missing = MockResponse::page(StatusCode::NOT_FOUND, "Not found");
            // Some servers respond with the first page in place of a missing file.
            let parts = [missing, site[HOME].clone(), site[name].cut(0), site[name].cut(1)];
            ana.host.serve(site, &[(name, parts[fault].clone())]);
            ana.player.browser().open(&ana.host.address).await?;
            if name == wasm {
                ana.has_cached(number - 1).await?;
            }
            ana.host.serve(site, &[]);
            ana.gets(number).await?;
        }
    }
    ana.has_cached(number).await
}

async fn two_tabs_at_once_both_get_a_new_release(ana: &Visitor) -> Result<()> {
    let Release { site, wasm, .. } = &ana.release(2)?;
    ana.host.serve(site, &[(wasm, MockResponse::Held)]);
    for tab in ["first", "second"] {
        let open = format!("window.{tab} = open('./?{tab}')");
        ana.player.browser().script::<()>(&open, Vec::new()).await?;
        ana.host.wait_for_request(&format!("/?{tab}")).await?;
        ana.host.wait_for_request(&format!("/{wasm}")).await?;
    }
    ana.host.serve(site, &[]);
    let is_drawn = format!("it.document.querySelector('{}')", ana.app.drawn);
    ana.until(&format!("[first, second].every(it => {is_drawn})")).await?;
    let titles = "return [first, second].map(it => it.document.title)";
    let titles: Vec<String> = ana.player.browser().script(titles, Vec::new()).await?;
    ensure!(titles.iter().all(|it| it.starts_with("Release 2 ")), "{titles:?}");
    Ok(())
}

async fn a_flaw_in_a_release_does_not_hold_it_back(ana: &Visitor) -> Result<()> {
    let flaws = r#"<link rel="stylesheet" href="own-00000000000000aa.css">
        <script src="gone.js"></script><script src="gone-00000000000000aa.js"></script>
        <script src="statistics.js"></script><link rel="author" href="hangs">
        <link rel="help" href="http://"></head>"#;
    let mut site = ana.release(2)?.edited("</head>", flaws).edited("</html>", "").site;
    site.retain(|name, _| !name.starts_with("icon"));
    let changes = [
        ("own-00000000000000aa.css", MockResponse::File("/* was: .pot { */".into())),
        ("statistics.js", MockResponse::page(StatusCode::BAD_GATEWAY, "Down")),
        ("hangs", MockResponse::Held),
    ];
    ana.host.serve(&site, &changes);
    ana.gets(2).await?;
    ana.has_cached(2).await
}

async fn a_roll_back_reaches_the_next_visit(ana: &Visitor) -> Result<()> {
    for number in [2, 1] {
        ana.host.serve(&ana.release(number)?.site, &[]);
        ana.gets(number).await?;
        ana.has_cached(number).await?;
    }
    Ok(())
}

async fn nothing_of_trunk_serve_is_cached(ana: &Visitor) -> Result<()> {
    let reloader = "<script>const url = '/.well-known/trunk/ws'</script></body>";
    for number in [2, 3] {
        ana.host.serve(&ana.release(number)?.edited("</body>", reloader).site, &[]);
        ana.gets(number).await?;
        let names: Vec<String> =
            ana.player.browser().script("return caches.keys()", Vec::new()).await?;
        ensure!(names.is_empty(), "{names:?}");
    }
    Ok(())
}

async fn a_connection_that_dies_after_the_page_opens_the_copy(ana: &Visitor) -> Result<()> {
    for number in [1, 2] {
        let page = ana.release(number)?.site[HOME].clone();
        ana.host.serve(&Site::new(), &[(HOME, page), (ANY, MockResponse::Held)]);
        ana.gets(1).await?;
    }
    Ok(())
}

/// A browser opens only six connections to a server.
async fn requests_that_hang_do_not_block_a_later_fetch(ana: &Visitor) -> Result<()> {
    let data = MockResponse::File("data".into());
    ana.host.serve(&Site::new(), &[("data", data), (ANY, MockResponse::Held)]);
    ana.gets(1).await?;
    ana.until("(await fetch('data')).ok").await
}

async fn a_page_that_is_late_is_cached_for_the_next_visit(ana: &Visitor) -> Result<()> {
    let site = ana.release(2)?.site;
    ana.host.serve(&site, &[(HOME, MockResponse::Held)]);
    ana.gets(1).await?;
    ana.host.serve(&site, &[]);
    ana.wait_for_copy(2).await?;
    ana.has_cached(2).await
}

/// Each released worker has cached the page and its files under their addresses, in a cache of this name.
async fn the_cache_of_a_released_worker_opens_offline(ana: &Visitor) -> Result<()> {
    let site = ana.release(2)?.site;
    ana.host.serve(&site, &[("blank.html", MockResponse::page(StatusCode::OK, "Blank"))]);
    let browser = ana.player.browser();
    let forget = "return navigator.serviceWorker.ready.then(it => it.unregister())";
    browser.script::<bool>(forget, Vec::new()).await?;
    ana.sees("blank.html", "Blank").await?;
    let fill = format!("return caches.open({}).then(it => it.addAll(arguments))", ana.app.cache);
    browser.script::<()>(&fill, site.keys().map(|it| format!("/{it}").into()).collect()).await?;
    let worker = ana.app.worker;
    let down = MockResponse::page(StatusCode::BAD_GATEWAY, "Down");
    ana.host.serve(&Site::new(), &[(worker, site[worker].clone()), (ANY, down)]);
    ana.until(&format!("await navigator.serviceWorker.register('{worker}')")).await?;
    ana.wait_for_worker().await?;
    ana.has_cached(2).await
}

async fn the_worker_makes_way_for_another_worker_of_its_name(ana: &Visitor) -> Result<()> {
    let cache_first = "oninstall = () => skipWaiting();
        onfetch = it => it.respondWith(caches.match(it.request).then(copy => copy ?? fetch(it.request)));";
    let worker = ana.app.worker;
    let page =
        format!("<title>Blog</title><script>navigator.serviceWorker.register('{worker}')</script>");
    let blog = [
        (HOME, MockResponse::Page(StatusCode::OK, page)),
        (worker, MockResponse::File(cache_first.into())),
    ];
    ana.host.serve(&Site::new(), &blog);
    ana.sees(HOME, "Blog").await?;
    ana.until("(await caches.keys()).length === 0").await?;
    ana.wait_for_worker().await?;
    ana.sees(HOME, "Blog").await
}

/// No worker guards a first visit, so half of this file gets into the browser's own cache.
async fn first_visit(testbed: &Testbed, app: App, file: fn(&Release) -> &str) -> Result<()> {
    let ana = Visitor::new(testbed, Engine::Chromium, app, Limits::Long).await?;
    ana.expect_broken_files();
    let release = ana.release(1)?;
    let site = &release.site;
    let name = file(&release);
    ana.host.serve(site, &[(name, site[name].cut(1))]);
    ana.sees(HOME, "Release 1").await?;
    ana.wait_for_worker().await?;
    ana.host.serve(site, &[]);
    ana.gets(1).await
}

async fn a_part_that_looks_sound_is_whole_at_the_next_visit(ana: &Visitor) -> Result<()> {
    let Release { site, plugin, .. } = &ana.release(2)?;
    for (halves, is_whole) in [(1, false), (2, true)] {
        ana.host.serve(site, &[(plugin, site[plugin].cut(halves))]);
        ana.gets(2).await?;
        ana.until(&format!("'hasEnded' in window === {is_whole}")).await?;
    }
    Ok(())
}

async fn a_spoilt_cache_heals(ana: &Visitor) -> Result<()> {
    let halve = "return (async () => {
        const cache = await caches.open((await caches.keys())[0]);
        for (const name of arguments) {
            const whole = await cache.match(name), bytes = await whole.blob();
            await cache.put(name, new Response(bytes.slice(0, bytes.size >> 1), whole));
        }
    })()";
    let Release { wasm, loader, plugin, .. } = ana.release(1)?;
    ana.player
        .browser()
        .script::<()>(halve, vec![wasm.into(), loader.into(), plugin.into()])
        .await?;
    ana.gets(1).await?;
    ana.has_cached(1).await?;
    ana.until("window.hasEnded").await
}

async fn a_release_that_is_late_is_cached_for_the_next_visit(ana: &Visitor) -> Result<()> {
    let Release { site, wasm, .. } = &ana.release(2)?;
    ana.host.serve(site, &[(wasm, MockResponse::Held)]);
    ana.gets(1).await?;
    ana.host.serve(site, &[]);
    ana.wait_for_copy(2).await?;
    if wasm.starts_with(game().program) {
        ana.player.wait_for_text(NOTICE).await?;
    }
    ana.has_cached(2).await
}

async fn a_full_storage_does_not_hold_back_a_release(ana: &Visitor) -> Result<()> {
    ana.player.browser().fill_storage().await?;
    ana.host.serve(&ana.release(2)?.site, &[]);
    ana.gets(2).await?;
    ana.has_cached(1).await
}

async fn the_worker_withdraws_from_another_site(ana: &Visitor) -> Result<()> {
    let error = MockResponse::page(StatusCode::INTERNAL_SERVER_ERROR, "Error");
    ana.host.serve(&Site::new(), &[(HOME, error.clone()), ("report", error)]);
    ana.sees("report", "Error").await?;
    ana.sees(HOME, "Error").await?;
    ana.until(HAS_WITHDRAWN).await?;
    ana.host.serve(&ana.release(1)?.site, &[]);
    ana.gets(1).await?;
    ana.wait_for_worker().await?;
    ana.host.serve(&Site::new(), &[(HOME, MockResponse::page(StatusCode::OK, "Blog"))]);
    ana.sees(HOME, "Blog").await?;
    ana.until(HAS_WITHDRAWN).await
}

async fn the_worker_withdraws_from_another_application_with_routes(ana: &Visitor) -> Result<()> {
    ana.host.serve(&Site::new(), &[(ANY, MockResponse::page(StatusCode::OK, "chess_bg.wasm"))]);
    ana.sees(HOME, "chess").await?;
    ana.until(HAS_WITHDRAWN).await
}

async fn a_login_page_is_shown_and_the_worker_stays(ana: &Visitor) -> Result<()> {
    let login = MockResponse::Page(StatusCode::OK, "<title>Login</title>".into());
    let refusal = MockResponse::Page(StatusCode::FORBIDDEN, "<title>Login</title>".into());
    for response in [login.clone(), refusal, MockResponse::Redirect("/login")] {
        ana.host.serve(&Site::new(), &[("login", login.clone()), (ANY, response)]);
        ana.sees(HOME, "Login").await?;
        ana.has_cached(1).await?;
    }
    Ok(())
}

async fn firefox_repairs_its_cache_and_withdraws(ana: &Visitor) -> Result<()> {
    a_spoilt_cache_heals(ana).await?;
    a_part_that_looks_sound_is_whole_at_the_next_visit(ana).await?;
    the_worker_withdraws_from_another_site(ana).await
}

#[test]
fn the_game_leaves_other_pages_of_its_site_alone() -> Result<()> {
    run_test(async |testbed| {
        let ana = Visitor::start(testbed, Engine::Chromium, game(), Limits::Long).await?;
        let html = r#"<title>Blog</title><script src="blog.js"></script>"#;
        let site = ana.release(1)?.site;
        let blog = ("blog", MockResponse::Page(StatusCode::OK, html.into()));
        let script = ("blog.js", MockResponse::File("window.hasRun = true".into()));
        ana.host.serve(&site, &[blog, script]);
        ana.sees("blog", "Blog").await?;
        ana.until("window.hasRun").await?;

        ana.has_cached(1).await?;
        ana.sees("blog", "Down").await?;
        ana.until("!await caches.match('blog.js')").await
    })
}

#[test]
fn the_manifest_and_the_icons_for_installing_the_game_stay_cached() -> Result<()> {
    run_test(async |testbed| {
        let ana = Visitor::start(testbed, Engine::Chromium, game(), Limits::Long).await?;
        ana.host.serve(&ana.release(2)?.site, &[]);
        ana.gets(2).await?;
        ana.has_cached(2).await?;
        let fetch_icons = "return fetch('manifest.webmanifest', { cache: 'no-store' })
            .then(it => it.json())
            .then(it => Promise.all(it.icons.map(icon => fetch(icon.src, { cache: 'no-store' }))))
            .then(icons => icons.map(it => it.status))";
        let statuses: Vec<u16> = ana.player.browser().script(fetch_icons, Vec::new()).await?;
        ensure!(statuses == [200; 3], "{statuses:?}");
        Ok(())
    })
}
