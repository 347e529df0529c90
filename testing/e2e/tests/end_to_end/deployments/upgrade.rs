//! A visitor who has the service worker of an earlier release meets today's application and today's worker.

use std::{fs, path::Path};

use anyhow::Result;
use e2e::{Engine, Testbed};
use http::StatusCode;

use super::{
    host::{ANY, MockResponse, Site},
    visitor::{App, Limits, Visitor},
};
use crate::service_worker::LONG_TIMEOUTS;

const RELEASED_WORKERS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/workers-0.1.8");

/// Both workers have the same URL, so today's worker gets this line to show that it has taken over.
const ANNOUNCE: &str = "addEventListener('activate', it => it.waitUntil(caches.open('upgraded')));";

/// The line that the changelog gives to authors who have named the worker of 0.1.9 `sw.js`.
const SETTINGS_OF_SW_JS: &str =
    "self.offlineSettings = { cacheName: (home) => `seesaw ${home} 1`, mark: 'seesaw-app' };";

pub(super) async fn keeps_the_copy(testbed: &Testbed, engine: Engine, app: App) -> Result<()> {
    let worker = app.worker;
    let released = fs::read_to_string(Path::new(RELEASED_WORKERS).join(worker))?;
    let released = MockResponse::File(format!("{LONG_TIMEOUTS}{released}").into());
    let current = fs::read_to_string(app.dist.join(worker))?;
    let current = MockResponse::File(format!("{LONG_TIMEOUTS}{ANNOUNCE}{current}").into());
    let ana = Visitor::new(testbed, engine, app, Limits::Long).await?;

    // A site that keeps the released worker can still deploy, and opens offline.
    for number in [1, 2] {
        ana.host.serve(&ana.release(number)?.site, &[(worker, released.clone())]);
        ana.gets(number).await?;
        ana.wait_for_worker().await?;
        ana.has_cached(number).await?;
    }

    replace_while_down(&ana, worker, current).await
}

/// Under the name `sw.js`, the worker of 0.1.9 has the game's settings in any application, as the `game`'s worker does.
pub(super) async fn keeps_the_copy_of_sw_js(testbed: &Testbed, game: App, app: App) -> Result<()> {
    let released = fs::read_to_string(game.dist.join(game.worker))?;
    let released = MockResponse::File(format!("{LONG_TIMEOUTS}{released}").into());
    let current = fs::read_to_string(app.dist.join(app.worker))?;
    let current = format!("{SETTINGS_OF_SW_JS}{LONG_TIMEOUTS}{ANNOUNCE}{current}");
    let ana = Visitor::new(testbed, Engine::Chromium, app, Limits::Long).await?;

    ana.host.serve(&ana.release(2)?.edited(ana.app.worker, "sw.js").site, &[("sw.js", released)]);
    ana.gets(2).await?;
    ana.wait_for_worker().await?;

    replace_while_down(&ana, "sw.js", MockResponse::File(current.into())).await
}

/// Replaces the worker of a visitor who has release 2.
async fn replace_while_down(ana: &Visitor, worker: &str, current: MockResponse) -> Result<()> {
    // Only the new script arrives, so the new worker has nothing but the released worker's copy. The released worker
    // reads that script too, and would delete the copy if it took the script for another site's.
    let down = MockResponse::page(StatusCode::BAD_GATEWAY, "Down");
    ana.host.serve(&Site::new(), &[(worker, current.clone()), (ANY, down)]);
    ana.gets(2).await?;
    // Chromium replaces a worker only when that worker is idle, and an application keeps asking for its server.
    ana.sees("quiet.html", "Down").await?;
    ana.until("await (await navigator.serviceWorker.ready).update()").await?;
    ana.until("await caches.has('upgraded')").await?;
    ana.wait_for_worker().await?;
    ana.has_cached(2).await?;

    ana.host.serve(&ana.release(3)?.edited(ana.app.worker, worker).site, &[(worker, current)]);
    ana.gets(3).await?;
    ana.has_cached(3).await
}
