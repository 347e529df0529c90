//! A release replaces the cached one only when all its files have arrived and are sound. Each story runs with the
//! service worker of the game, and with that of the shopping list.

mod host;
mod visitor;

use anyhow::{Context, Result};
use e2e::{Engine, Testbed, story, story_alone};
use http::StatusCode;

use self::{
    host::{ANY, Answer, HOME, Site},
    visitor::{App, Limits, Release, Visitor},
};
use crate::service_worker::{DIST, NOTICE};

fn game() -> App {
    App { dist: DIST.into(), worker: "sw.js", program: "seesaw-app", drawn: ".preferences" }
}

fn list() -> Result<App> {
    let dist = e2e::shopping_list::dist()?;
    Ok(App { dist, worker: "offline.js", program: "shopping-list", drawn: "form" })
}

macro_rules! with_both_workers {
    ($($story:ident($engine:ident, $limits:ident),)*) => {
        with_both_workers!(game: game(), $($story $engine $limits)*);
        with_both_workers!(shopping_list: list()?, $($story $engine $limits)*);
    };
    ($module:ident: $app:expr, $($story:ident $engine:ident $limits:ident)*) => {
        mod $module {
            use super::*;
            $(#[test]
            fn $story() -> Result<()> {
                story(async |testbed| {
                    let ana = Visitor::start(testbed, Engine::$engine, $app, Limits::$limits).await?;
                    super::$story(&ana).await
                })
            })*

            #[test]
            fn a_first_visit_during_an_upload_spoils_no_later_visit() -> Result<()> {
                story(async |testbed| first_visit(testbed, $app, |it| &it.wasm).await)?;
                story(async |testbed| first_visit(testbed, $app, |it| &it.loader).await)
            }
        }
    };
}

with_both_workers! {
    a_visit_during_an_upload_gets_the_cached_release(Chromium, Long),
    a_part_that_looks_sound_is_whole_at_the_next_visit(Chromium, Long),
    a_spoilt_cache_heals(Chromium, Long),
    a_release_that_is_late_is_cached_for_the_next_visit(Chromium, Real),
    a_full_storage_does_not_hold_back_a_release(Chromium, Long),
    the_worker_withdraws_from_another_site(Chromium, Long),
    the_worker_withdraws_from_another_application_with_routes(Chromium, Long),
    a_login_page_is_shown_and_the_worker_stays(Chromium, Long),
    firefox_mends_its_cache_and_withdraws(Firefox, Long),
}

const HAS_WITHDRAWN: &str =
    "!await navigator.serviceWorker.getRegistration() && (await caches.keys()).length === 0";

async fn a_visit_during_an_upload_gets_the_cached_release(ana: &Visitor) -> Result<()> {
    let missing = Answer::page(StatusCode::NOT_FOUND, "Not found");
    for old in 1..=3 {
        let Release { site, wasm, loader, .. } = &ana.release(old + 1)?;
        let name = [wasm, loader, HOME][old - 1];
        // Some servers answer with the first page in place of a missing file.
        let page = (name != HOME).then(|| site[HOME].clone());
        for part in page.into_iter().chain([missing.clone(), site[name].cut(0), site[name].cut(1)])
        {
            ana.host.serve(site, &[(name, part)]);
            ana.gets(old).await?;
        }
        ana.host.serve(site, &[]);
        ana.gets(old + 1).await?;
    }
    ana.has_cached(4).await
}

/// No worker guards a first visit, so half of this file gets into the browser's own cache.
async fn first_visit(testbed: &Testbed, app: App, file: fn(&Release) -> &str) -> Result<()> {
    let ana = Visitor::new(testbed, Engine::Chromium, app, Limits::Long).await?;
    ana.player.browser().ignore_console("CompileError");
    ana.player.browser().ignore_console("SyntaxError");
    let release = ana.release(1)?;
    let (site, name) = (&release.site, file(&release));
    ana.host.serve(site, &[(name, site[name].cut(1))]);
    ana.sees(HOME, "Release 1").await?;
    ana.wait_for_worker().await?;
    ana.host.serve(site, &[]);
    ana.gets(1).await
}

async fn a_part_that_looks_sound_is_whole_at_the_next_visit(ana: &Visitor) -> Result<()> {
    let Release { site, plugin, .. } = &ana.release(2)?;
    // The last visit falls into a second upload of the same file.
    for (halves, is_whole) in [(1, false), (2, true), (1, true)] {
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
    ana.host.serve(&Site::new(), &[(HOME, site[HOME].clone()), (ANY, Answer::Held)]);
    ana.gets(1).await?;
    ana.host.serve(site, &[(wasm, Answer::Held)]);
    ana.gets(1).await?;
    ana.host.serve(site, &[]);
    ana.until("(await (await caches.match('./')).text()).includes('Release 2')").await?;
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
    let error = Answer::page(StatusCode::INTERNAL_SERVER_ERROR, "Error");
    ana.host.serve(&Site::new(), &[(HOME, error.clone()), ("report", error)]);
    ana.sees("report", "Error").await?;
    ana.sees(HOME, "Error").await?;
    ana.host.serve(&Site::new(), &[(HOME, Answer::page(StatusCode::OK, "Blog"))]);
    ana.sees(HOME, "Blog").await?;
    ana.until(HAS_WITHDRAWN).await
}

async fn the_worker_withdraws_from_another_application_with_routes(ana: &Visitor) -> Result<()> {
    ana.host.serve(&Site::new(), &[(ANY, Answer::page(StatusCode::OK, "chess_bg.wasm"))]);
    ana.sees(HOME, "chess").await?;
    ana.until(HAS_WITHDRAWN).await
}

async fn a_login_page_is_shown_and_the_worker_stays(ana: &Visitor) -> Result<()> {
    let [login, refusal] =
        [StatusCode::OK, StatusCode::FORBIDDEN].map(|it| Answer::page(it, "Login"));
    for answer in [login.clone(), refusal, Answer::Redirect("/login")] {
        ana.host.serve(&Site::new(), &[("login", login.clone()), (ANY, answer)]);
        ana.sees(HOME, "Login").await?;
        ana.has_cached(1).await?;
    }
    Ok(())
}

async fn firefox_mends_its_cache_and_withdraws(ana: &Visitor) -> Result<()> {
    a_spoilt_cache_heals(ana).await?;
    a_part_that_looks_sound_is_whole_at_the_next_visit(ana).await?;
    the_worker_withdraws_from_another_site(ana).await
}

#[test]
fn the_game_waits_for_a_release_that_arrives_steadily() -> Result<()> {
    story_alone(async |testbed| {
        let ana = Visitor::start(testbed, Engine::Chromium, game(), Limits::Real).await?;
        let Release { site, plugin, .. } = &ana.release(2)?;
        ana.host.serve(site, &[(plugin, Answer::LongScript)]);
        ana.gets(2).await
    })
}

/// The list's worker is also that of pages which the tutorial's readers write.
mod copy_of_shopping_list {
    use super::*;

    const STYLE: &str = "p { color: red } a { color: red } ";

    /// The first link has the hash of [`STYLE`], escaped as trunk does it. The others lead to no file.
    const LINKS: &str = r#"<link rel="stylesheet" href="own.css"
        integrity="sha256-jw58fzwTWUo8s4XCcX8LtyQZs1L4fNvq4XBN&#x2B;a&#x2B;H&#x2F;FY&#x3D;">
        <!-- <script src="old.js"></script> --><link rel="author" href="about">
        <link rel="apple-touch-icon" href="lost.png"></head>"#;

    /// That script has no hash in its name, so the cached release needs it too.
    #[test]
    fn half_of_the_script_of_the_library_holds_back_a_release() -> Result<()> {
        story(async |testbed| {
            let ana = Visitor::start(testbed, Engine::Chromium, list()?, Limits::Long).await?;
            let site = ana.release(2)?.site;
            let name = site.keys().find(|it| it.ends_with("/keys.js")).context("no keys.js")?;
            for (halves, release) in [(0, 1), (1, 1), (2, 2)] {
                ana.host.serve(&site, &[(name, site[name].cut(halves))]);
                ana.gets(release).await?;
            }
            ana.has_cached(2).await
        })
    }

    #[test]
    fn half_a_style_sheet_holds_back_a_release_and_a_dead_link_does_not() -> Result<()> {
        story(async |testbed| {
            let ana = Visitor::start(testbed, Engine::Chromium, list()?, Limits::Long).await?;
            let mut site = ana.release(2)?.site;
            if let Some(Answer::Page(_, html)) = site.get_mut(HOME) {
                *html = html.replace("</head>", LINKS);
            }
            site.insert("about".into(), Answer::page(StatusCode::OK, "About"));
            for (halves, release) in [(1, 1), (2, 2)] {
                ana.host.serve(&site, &[("own.css", Answer::File(STYLE.into()).cut(halves))]);
                ana.sees("about", "About").await?;
                ana.gets(release).await?;
            }
            ana.has_cached(2).await
        })
    }
}
