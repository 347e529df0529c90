//! What a browser below the supported versions reads.

use anyhow::{Result, ensure};
use e2e::{Device, run_test};

const VERSIONS: &str = "Chrome 94, Firefox 102, Safari 16, iOS 16.";

/// What a browser does whose content security policy lacks `'wasm-unsafe-eval'`, such as Safari 15.
const REFUSE_WEBASSEMBLY: &str =
    "WebAssembly.Instance = WebAssembly.instantiateStreaming = function () {
        throw new WebAssembly.CompileError('refused by the policy');
    };";

#[test]
fn an_older_browser_reads_which_versions_the_game_needs() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.browser().ignore_console("refused by the policy");
        ana.browser().add_preload_script(REFUSE_WEBASSEMBLY).await?;
        for (language, beginning) in [
            ("fr", "This browser can’t run the game"),
            ("de-AT", "In diesem Browser läuft das Spiel nicht"),
            ("es", "Este navegador no puede"),
        ] {
            let prefer = format!(
                "Object.defineProperty(navigator, 'language', {{ value: '{language}', configurable: true }})"
            );
            ana.browser().add_preload_script(&prefer).await?;
            ana.browser().open(testbed.server().address()).await?;
            let script = "return document.querySelector('[aria-live]').innerText";
            let notice: String = ana.browser().script(script, vec![]).await?;
            ensure!(notice.starts_with(beginning) && notice.ends_with(VERSIONS), "{notice}");
            ana.check_fits_viewport("old-browser").await?;
        }
        Ok(())
    })
}

#[test]
fn an_iphone_in_lockdown_mode_reads_the_cause_and_no_version() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.browser().ignore_console("WebAssembly is not defined");
        ana.browser().add_preload_script("delete window.WebAssembly").await?;
        ana.browser().open(testbed.server().address()).await?;
        let script = "return document.querySelector('[aria-live]').innerText";
        let notice: String = ana.browser().script(script, vec![]).await?;
        ensure!(notice.contains("Lockdown Mode") && !notice.contains("iOS 16"), "{notice}");
        ana.check_fits_viewport("lockdown").await
    })
}
