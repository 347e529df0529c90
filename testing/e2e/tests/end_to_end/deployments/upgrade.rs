//! A visitor who has the service worker of the last release meets today's application and today's worker.

use std::{env, fs, path::Path};

use anyhow::{Context, Result};
use e2e::{Engine, Testbed};
use http::StatusCode;

use super::{
    host::{ANY, MockResponse, Site},
    visitor::{App, Limits, Visitor},
};
use crate::service_worker::LONG_TIMEOUTS;

/// Both workers have the same URL, so today's worker gets this line to show that it has taken over.
const ANNOUNCE: &str = "addEventListener('activate', it => it.waitUntil(caches.open('upgraded')));";

pub(super) async fn keeps_the_copy(testbed: &Testbed, engine: Engine, app: App) -> Result<()> {
    let worker = app.worker;
    let workers = env::var_os("SEESAW_RELEASED_WORKERS").context("run this by `cargo xtask`")?;
    let released = fs::read_to_string(Path::new(&workers).join(worker))?;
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

    ana.host.serve(&ana.release(3)?.site, &[(worker, current)]);
    ana.gets(3).await?;
    ana.has_cached(3).await
}
