//! Audits the landing page with Lighthouse, served by our own server and loaded as by a phone: with
//! a slow processor and a slow network, both simulated.
//!
//! The score of speed depends on the machine, so only `cargo xtask lighthouse` requires it, and the test command does not.

use std::path::Path;

use anstream::println;
use anyhow::{Context, Result, bail};
use fs_err as fs;
use harness::Process;
use serde_json::Value;
use xtask_play::{
    app,
    process::{command, run_quietly},
    progress::{self, Step},
    tools::{LIGHTHOUSE, Toolbox},
    workspace::Workspace,
};

use crate::browser::{Chromium, chromium_flags};

/// The category that depends on the machine.
const SPEED: &str = "performance";

/// The audited categories: all that Lighthouse has for any page.
const CATEGORIES: [&str; 4] = [SPEED, "accessibility", "best-practices", "seo"];

/// The minimum score of each category, out of 100.
const MIN_SCORE: u64 = 95;

/// The minimum benchmark index at which a machine's speed score counts. Lighthouse slows every machine down four times,
/// and by its slowdown calculator a machine with this index then matches an average phone.
const MIN_BENCHMARK: f64 = 1_533.0;

/// Whether the score of speed must be high too.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Speed {
    /// It must, on a machine that is fast enough to measure it.
    Required,
    Ignored,
}

/// Builds the app and the server, audits the landing page, and prints the scores.
///
/// # Errors
/// Something can't be installed or built, or a score is too low.
pub(crate) fn run() -> Result<()> {
    let workspace = Workspace::load()?;
    let server = app::build_server(&workspace)?;
    let chromium = progress::step("Chromium", Chromium::obtain)?;
    let scores = progress::step("lighthouse", |step| {
        check(step, &workspace, &server, &chromium, Speed::Required)
    })?;
    println!("{scores}");
    Ok(())
}

/// Audits the landing page of `server` and returns the scores.
///
/// # Errors
/// Lighthouse can't be installed or fails, or a score is too low.
pub(crate) fn check(
    step: &Step,
    workspace: &Workspace,
    server: &Path,
    chromium: &Chromium,
    speed: Speed,
) -> Result<String> {
    let tools = Toolbox::obtain(step, workspace, &[&LIGHTHOUSE])?;
    let serving = Process::start(&mut command(server, "--port 0 --listen 127.0.0.1"))?;
    let address = serving.wait_for_line("listening on")?;
    verdict(&audit(step, workspace, &tools, &address, chromium)?, speed)
}

/// Loads the page at `address` as a phone would, and returns Lighthouse's report.
fn audit(
    step: &Step,
    workspace: &Workspace,
    tools: &Toolbox,
    address: &str,
    chromium: &Chromium,
) -> Result<Value> {
    let report = workspace.scratch().join("lighthouse.json");
    fs::create_dir_all(workspace.scratch())?;
    let options = "--output=json --quiet --no-enable-error-reporting --output-path";
    let mut lighthouse = tools.command("lighthouse", options)?;
    lighthouse
        .args([report.as_os_str(), address.as_ref()])
        .arg(format!("--only-categories={}", CATEGORIES.join(",")))
        .arg(format!("--chrome-flags={}", chromium_flags().join(" ")))
        .env("CHROME_PATH", &chromium.program);
    run_quietly(step, lighthouse)?;
    serde_json::from_slice(&fs::read(report)?).context("Lighthouse's report is not JSON")
}

fn measures_speed(report: &Value) -> bool {
    let benchmark = report["environment"]["benchmarkIndex"].as_f64();
    benchmark.is_some_and(|index| index >= MIN_BENCHMARK)
}

/// The scores, one per line, and the failed audits behind those that are too low.
///
/// # Errors
/// A score is too low. The score of speed is ignored on a machine that is too slow to measure it.
fn verdict(report: &Value, speed: Speed) -> Result<String> {
    let measures_speed = measures_speed(report);
    let mut lines = Vec::new();
    let mut low = false;
    for name in CATEGORIES {
        let category = &report["categories"][name];
        let score = percent(&category["score"]).with_context(|| {
            format!("Lighthouse has no score for {name}: {}", report["runtimeError"])
        })?;
        lines.push(format!("{name:15} {score:>3}"));
        if score < MIN_SCORE {
            lines.extend(imperfect_audits(report, category));
            low |= name != SPEED || speed == Speed::Required && measures_speed;
        }
    }
    if !measures_speed {
        lines.push(format!("this machine is too slow or too busy to measure the {SPEED}"));
    }
    let scores = lines.join("\n");
    if low {
        bail!("the landing page scores below {MIN_SCORE}\n{scores}");
    }
    Ok(scores)
}

/// The audits that lowered the score of `category`.
fn imperfect_audits(report: &Value, category: &Value) -> Vec<String> {
    let parts = category["auditRefs"].as_array().into_iter().flatten();
    let counted = parts.filter(|part| part["weight"].as_f64().is_some_and(|weight| weight > 0.0));
    let audits = counted.filter_map(|part| report["audits"].get(part["id"].as_str()?));
    let imperfect =
        audits.filter(|audit| percent(&audit["score"]).is_some_and(|score| score < 100));
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    imperfect
        .map(|audit| format!("    {} {}", text(&audit["title"]), text(&audit["displayValue"])))
        .collect()
}

/// A score from 0 to 1 as a percentage, rounded as on Lighthouse's own page.
fn percent(score: &Value) -> Option<u64> {
    let score = score.as_f64().filter(|score| (0.0..=1.0).contains(score))?;
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "it is a whole number from 0 to 100"
    )]
    Some((score * 100.0).round() as u64)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn report(speed: f64, seo: f64, benchmark: u32) -> Value {
        let full = json!({ "score": 1.0, "auditRefs": [] });
        let audits = json!([{ "id": "robots", "weight": 1 }, { "id": "extra", "weight": 0 }]);
        json!({
            "environment": { "benchmarkIndex": benchmark },
            "categories": {
                "performance": { "score": speed, "auditRefs": [] },
                "accessibility": full,
                "best-practices": full,
                "seo": { "score": seo, "auditRefs": audits },
            },
            "audits": {
                "robots": { "score": 0.0, "title": "robots.txt is valid", "displayValue": "no" },
                "extra": { "score": 0.0, "title": "has no weight" },
            },
        })
    }

    #[test]
    fn a_score_below_the_least_is_an_error() {
        let scores = verdict(&report(1.0, 0.95, 1_533), Speed::Required).unwrap();
        assert!(scores.ends_with("seo              95"), "{scores}");
        let error = verdict(&report(1.0, 0.94, 1_533), Speed::Required).unwrap_err().to_string();
        assert!(error.contains("robots.txt is valid no"), "{error}");
        assert!(!error.contains("has no weight"), "{error}");
    }

    #[test]
    fn only_the_score_of_speed_is_ignored_on_a_slow_machine() {
        assert!(verdict(&report(0.94, 1.0, 1_533), Speed::Required).is_err());
        assert!(verdict(&report(0.94, 1.0, 1_533), Speed::Ignored).is_ok());
        let scores = verdict(&report(0.94, 1.0, 1_532), Speed::Required).unwrap();
        assert!(scores.contains("performance      94"), "{scores}");
        assert!(scores.ends_with("to measure the performance"), "{scores}");
        assert!(verdict(&report(1.0, 0.94, 1_532), Speed::Required).is_err());
    }

    #[test]
    fn a_page_without_a_score_is_an_error() {
        let mut broken = report(1.0, 1.0, 1_533);
        broken["categories"]["performance"]["score"] = Value::Null;
        broken["runtimeError"] = json!("no page");
        assert!(verdict(&broken, Speed::Required).unwrap_err().to_string().contains("no page"));
    }
}
