//! Checks a page with axe-core (<https://github.com/dequelabs/axe-core>), an accessibility checker
//! that runs inside the page.

use std::{env, fmt::Write as _, fs};

use anyhow::{Context, Result, bail};
use serde::Deserialize;

use crate::browser::Browser;

/// The environment variable with the path of `axe.min.js`.
const PATH_VARIABLE: &str = "AXE";

/// Runs all rules that are on by default.
const RUN: &str = "const done = arguments[arguments.length - 1];
    const run = async () => {
        const { violations } = await axe.run(document, { resultTypes: ['violations'] });
        return violations.map(({ id, help, nodes }) => ({
            id, help,
            nodes: nodes.map(({ html, any, all, none }) => ({
                html, reasons: [...any, ...all, ...none].map(check => check.message),
            })),
        }));
    };
    run().then(done, error => done(String(error)))";

/// The result of [`RUN`].
#[derive(Deserialize)]
#[serde(untagged)]
enum Outcome {
    Violations(Vec<Violation>),
    Error(String),
}

/// A rule that the page violates.
#[derive(Debug, Deserialize)]
struct Violation {
    id: String,
    help: String,
    nodes: Vec<Node>,
}

/// An element that violates the rule.
#[derive(Debug, Deserialize)]
struct Node {
    html: String,
    reasons: Vec<String>,
}

impl Browser {
    /// The accessibility rules that the page violates now, each with its elements.
    ///
    /// # Errors
    /// If axe-core is missing or fails.
    pub(crate) async fn accessibility_violations(&self) -> Result<Vec<String>> {
        let script = env::var_os(PATH_VARIABLE).with_context(|| {
            format!(
                "{PATH_VARIABLE} does not name axe.min.js; `cargo xtask e2e` obtains it and runs \
                 tests"
            )
        })?;
        if !self.script::<bool>("return 'axe' in window", Vec::new()).await? {
            let source = fs::read_to_string(&script)
                .with_context(|| format!("can't read {}", script.display()))?;
            self.driver().execute(source, Vec::new()).await?;
        }
        // A colour in the middle of a transition would be checked for contrast.
        self.wait_for_animations().await?;
        let outcome: Outcome = self.driver().execute_async(RUN, Vec::new()).await?.convert()?;
        match outcome {
            Outcome::Violations(all) => Ok(all.iter().map(Violation::describe).collect()),
            Outcome::Error(error) => bail!("axe-core failed: {error}"),
        }
    }
}

impl Violation {
    fn describe(&self) -> String {
        let mut text = format!("{} ({})", self.help, self.id);
        for Node { html, reasons } in &self.nodes {
            // Writing to a string can't fail.
            let _ = write!(text, "\n    {html}\n        {}", reasons.join("\n        "));
        }
        text
    }
}
