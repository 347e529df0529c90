//! Runs the unit tests that need a browser: those with `#[wasm_bindgen_test]` in the app and in `seesaw-yew`.
//!
//! This test takes the place of wasm-bindgen's test runner, which would be 166 more crates to compile.

use std::{env, fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use e2e::{Device, run_test, wait::until_page};

/// The test harness writes its report into the element `output`.
const PAGE: &str = "<!doctype html><meta charset=utf-8><pre id=output hidden></pre>";

/// Starts all tests of a module, and sets `window.passed` when they have ended.
const RUN: &str = "window.__wbg_test_invoke = test => test();
    import(arguments[0]).then(async module => {
        const exports = await module.default();
        const tests = Object.keys(exports).filter(name => name.startsWith('__wbgt_'));
        for (const level of ['debug', 'log', 'info', 'warn', 'error'])
            console[level] = (...values) => module['__wbgtest_console_' + level](values);
        const context = new module.WasmBindgenTestContext(false);
        window.passed = await context.run(tests.map(name => exports[name])) && tests.length > 0;
    }).catch(error => { output.append(error.stack); window.passed = false; });";

#[test]
fn the_parts_of_the_app_pass_their_tests_in_chromium() -> Result<()> {
    let folder =
        env::var_os("SEESAW_WEB_TESTS").context("run this by `cargo xtask e2e web_tests`")?;
    let folder = PathBuf::from(folder);
    fs::write(folder.join("index.html"), PAGE)?;
    let files = fs::read_dir(&folder)?.map(|file| Ok(file?.file_name().display().to_string()));
    let mut modules = files.collect::<Result<Vec<_>>>()?;
    modules.retain(|name| name.ends_with(".js"));
    ensure!(!modules.is_empty(), "there are no tests in {}", folder.display());
    run_test(async |testbed| {
        // The tests of the paddles tell a slow device from one whose system asks for reduced motion.
        testbed.animate();
        let site = testbed.keep(e2e::StaticSite::serve(&folder).await?);
        let tester = testbed.player("Tester", Device::Desktop).await?;
        let browser = tester.browser();
        // The tests provoke errors, and their harness judges them.
        browser.ignore_console("");
        for module in modules {
            browser.open(site.address()).await?;
            browser.script::<()>(RUN, vec![format!("./{module}").into()]).await?;
            until_page(&tester, "'passed' in window").await?;
            let outcome = "return [passed, output.textContent]";
            let (passed, report): (bool, String) = browser.script(outcome, vec![]).await?;
            ensure!(passed, "{module}:\n{report}");
        }
        Ok(())
    })
}
