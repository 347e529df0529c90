//! What the shopping list's worker caches. It is also the worker of pages that the tutorial's readers write.

use anyhow::{Context, Result, ensure};
use e2e::{Engine, Testbed, run_test};
use http::StatusCode;

use super::{
    host::{HOME, MockResponse},
    list,
    visitor::{Limits, Visitor},
};

/// The first link is escaped as trunk does it. The others lead to no file.
const LINKS: &str = r#"<link rel="stylesheet" href=".&#x2F;own.css">
    <!-- <script src="old.js"></script> --><link rel="author" href="about">
    <link rel="apple-touch-icon" href="lost.png"></head>"#;

/// That script has no hash in its name.
#[test]
fn the_visit_after_half_of_the_script_of_the_library_works() -> Result<()> {
    run_test(async |testbed| {
        let ana = Visitor::start(testbed, Engine::Chromium, list()?, Limits::Long).await?;
        ana.expect_broken_files();
        let site = ana.release(2)?.site;
        let name = site.keys().find(|it| it.ends_with("/keys.js")).context("no keys.js")?;
        ana.host.serve(&site, &[(name, site[name].cut(1))]);
        ana.sees(HOME, "Release 2").await?;
        ana.host.serve(&site, &[]);
        ana.gets(2).await?;
        ana.has_cached(2).await
    })
}

#[test]
fn a_full_storage_does_not_mix_the_scripts_of_two_releases() -> Result<()> {
    run_test(async |testbed| {
        let ana = Visitor::start(testbed, Engine::Chromium, list()?, Limits::Long).await?;
        let site = ana.release(2)?.site;
        let name = site.keys().find(|it| it.ends_with("/keys.js")).context("no keys.js")?;
        let script = std::fs::read_to_string(ana.app.dist.join(name))?;
        let changed = MockResponse::File(format!("window.isNew = true;{script}").into());
        ana.player.browser().fill_storage().await?;
        ana.host.serve(&site, &[(name, changed)]);
        ana.gets(2).await?;
        ana.until("window.isNew").await
    })
}

#[test]
fn a_style_sheet_without_a_hash_follows_the_server() -> Result<()> {
    run_test(async |testbed| {
        let ana = Visitor::start(testbed, Engine::Chromium, list()?, Limits::Long).await?;
        let mut site = ana.release(2)?.edited("</head>", LINKS).site;
        site.insert("about".into(), MockResponse::page(StatusCode::OK, "About"));
        for order in [1, 2] {
            let style = MockResponse::File(format!("body {{ order: {order} }}").into());
            ana.host.serve(&site, &[("own.css", style)]);
            ana.sees("about", "About").await?;
            let is_applied = format!("getComputedStyle(document.body).order === '{order}'");
            ana.gets(2).await?;
            ana.until(&is_applied).await?;
            ana.has_cached(2).await?;
            ana.until(&is_applied).await?;
        }
        ana.host.serve(&site, &[("own.css", MockResponse::page(StatusCode::NOT_FOUND, "Gone"))]);
        ana.gets(2).await?;
        ana.until("getComputedStyle(document.body).order === '0'").await
    })
}

/// No tag links this style sheet, so the copy lacks it when the page first requests it.
#[test]
fn an_imported_style_sheet_is_not_stale_at_the_next_visit() -> Result<()> {
    run_test(async |testbed| {
        let ana = Visitor::start(testbed, Engine::Chromium, list()?, Limits::Long).await?;
        let import = "<style>@import 'own.css';</style></head>";
        let site = ana.release(2)?.edited("</head>", import).site;
        for order in ["1", "2"] {
            let style = MockResponse::File(format!("body {{ order: {order} }}").into());
            ana.host.serve(&site, &[("own.css", style)]);

            ana.gets(2).await?;

            let read = "return getComputedStyle(document.body).order";
            let applied: String = ana.player.browser().script(read, Vec::new()).await?;
            ensure!(applied == order, "the page has style sheet {applied}, and not {order}");
        }
        Ok(())
    })
}

#[test]
fn an_uncached_style_sheet_resolves_its_imports_after_a_redirect() -> Result<()> {
    run_test(async |testbed| {
        let ana = Visitor::start(testbed, Engine::Chromium, list()?, Limits::Long).await?;
        let import = "<style>@import 'own.css';</style></head>";
        let site = ana.release(2)?.edited("</head>", import).site;
        let styles = [
            ("own.css", MockResponse::Redirect("/theme/main.css")),
            ("theme/main.css", MockResponse::File("@import 'body.css';".into())),
            ("theme/body.css", MockResponse::File("body { order: 1 }".into())),
        ];
        ana.host.serve(&site, &styles);

        ana.gets(2).await?;

        ana.until("getComputedStyle(document.body).order === '1'").await
    })
}

#[test]
fn a_route_opens_offline_whatever_the_name_of_the_worker() -> Result<()> {
    for name in ["sw.js", "service-worker.js"] {
        run_test(async |testbed| {
            let ana = Visitor::new(testbed, Engine::Chromium, list()?, Limits::Long).await?;
            let mut site = ana.release(1)?.edited("offline.js", name).site;
            let worker = site.remove("offline.js").context("the list has no worker")?;
            ana.host.serve(&site, &[(name, worker)]);

            ana.gets(1).await?;
            ana.wait_for_worker().await?;

            ana.has_cached(1).await?;
            ana.sees("lists/7", "Release 1").await?;
            ana.until("document.querySelector('form')").await
        })?;
    }
    Ok(())
}

#[test]
fn the_tutorials_recipe_caches_a_picture_at_the_first_visit() -> Result<()> {
    run_test(async |testbed| caches_a_picture(testbed, Engine::Chromium).await)
}

#[test]
fn the_tutorials_recipe_caches_a_picture_at_the_first_visit_in_firefox() -> Result<()> {
    run_test(async |testbed| caches_a_picture(testbed, Engine::Firefox).await)
}

async fn caches_a_picture(testbed: &Testbed, engine: Engine) -> Result<()> {
    let tutorial = include_str!("../../../../../docs/ROOMS.md");
    let recipe = tutorial.lines().find(|line| line.starts_with(r#"<link rel="prefetch""#));
    let head = format!("{}</head>", recipe.context("the tutorial has no recipe")?);
    let ana = Visitor::new(testbed, engine, list()?, Limits::Long).await?;
    let site = ana.release(1)?.edited("</head>", &head).site;
    let pictures = ["picture.svg", "unlinked.svg"].map(|name| (name, site["icon.svg"].clone()));
    ana.host.serve(&site, &pictures);

    ana.gets(1).await?;
    ana.wait_for_worker().await?;
    ana.has_cached(1).await?;

    let draw = "const image = new Image();
        image.src = arguments[0];
        return image.decode().then(() => true, () => false)";
    let browser = ana.player.browser();
    ensure!(browser.script::<bool>(draw, vec!["picture.svg".into()]).await?);
    // The request is meant to fail. Firefox sometimes reports that as an error of the worker.
    browser.ignore_console("unlinked.svg");
    ensure!(!browser.script::<bool>(draw, vec!["unlinked.svg".into()]).await?);
    Ok(())
}
