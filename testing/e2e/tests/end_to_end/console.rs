//! Checks in each engine that a test notices the errors and warnings on a page's console.
//! Otherwise the absence of problems at the end of the other tests would prove nothing.

use anyhow::{Result, ensure};
use e2e::{Device, Engine, Testbed, run_test};

#[test]
fn console_problems_are_noticed_in_chromium() -> Result<()> {
    run_test(async |testbed| console_problems_are_noticed(testbed, Engine::Chromium).await)
}

#[test]
fn console_problems_are_noticed_in_firefox() -> Result<()> {
    run_test(async |testbed| console_problems_are_noticed(testbed, Engine::Firefox).await)
}

async fn console_problems_are_noticed(testbed: &Testbed, engine: Engine) -> Result<()> {
    let ana = testbed.player_in(engine, "Ana", Device::Desktop).await?;
    ana.open_landing_page().await?;
    let before = ana.browser().console_problems().await?;
    ensure!(before.is_empty(), "the landing page has problems: {before:#?}");

    let script = "console.warn('a made-up warning');
        console.error('a made-up error');
        setTimeout(() => { throw new Error('a made-up exception'); });
        return new Promise(resolve => setTimeout(resolve));";
    ana.browser().script::<()>(script, vec![]).await?;
    let noticed = ana.browser().console_problems().await?;
    ensure!(noticed.len() == 3, "of three problems these were noticed: {noticed:#?}");
    ana.browser().ignore_console("a made-up");
    let rest = ana.browser().console_problems().await?;
    ensure!(rest.is_empty(), "these should be ignored: {rest:#?}");
    Ok(())
}
