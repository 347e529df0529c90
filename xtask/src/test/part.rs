//! The parts of the test command, which can be run by name.

use clap::ValueEnum;

/// A group of steps. The groups run in this order, so that the cheap checks find bugs first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum TestPart {
    /// Formatting, and the rules about dependencies and sources
    Text,
    /// Lints and types of JavaScript, and what styles and scripts ask of browsers
    Scripts,
    /// Lints of all Rust code (--lint, --all)
    Clippy,
    /// Unit, property and integration tests, and a short simulation; with --all, the slow ones and those of bots and tools too
    Unit,
    /// The plain build of the app, and of its tests for a browser
    App,
    /// The examples in the documentation; with --all, its links too
    Docs,
    /// The links between the documents (--all)
    Links,
    /// More simulated matches and counters, also with broken rules (--all)
    Simulation,
    /// The app's own tests that need a browser
    Browser,
    /// The main end-to-end tests; with --all, every one, on the app as it is released
    E2e,
    /// Licences, sources and advisories of dependencies (--all)
    Dependencies,
    /// Whether everything compiles for Windows (--all)
    Windows,
    /// What publishing `delta-crdt` needs (--all)
    Crdt,
    /// Whether the examples build from the packages of `seesaw-yew` and of the crates beneath it (--all)
    Packages,
    /// The examples and documented code of the last release with today's crates, and its programs beside today's (--all)
    Released,
    /// Instructions and allocations of a press and a merge (--all)
    Counts,
    /// The budgets of what a player downloads (--all)
    Size,
    /// The signalling under attack (--all)
    Load,
    /// A round on the game as each way installs it (--all)
    Installations,
}

impl TestPart {
    /// The parts of `--quick`, which need no browser.
    pub(super) const QUICK: [Self; 4] = [Self::Text, Self::Scripts, Self::Unit, Self::Docs];

    /// The parts that run if none is named. [`Self::E2e`] includes [`Self::App`] and [`Self::Browser`].
    pub(super) fn defaults(all: bool) -> Vec<Self> {
        let is_usual = |part: &Self| Self::QUICK.contains(part) || *part == Self::E2e;
        let is_included = |part: &Self| [Self::App, Self::Browser].contains(part);
        let is_wanted = |part: &Self| is_usual(part) || all && !is_included(part);
        Self::value_variants().iter().copied().filter(is_wanted).collect()
    }

    /// The `named` parts in their order, each once.
    pub(super) fn in_order(named: &[Self]) -> Vec<Self> {
        Self::value_variants().iter().copied().filter(|part| named.contains(part)).collect()
    }

    /// Whether the part passes even with very little CPU time, so that it can run in the background.
    pub(super) const fn has_no_time_limit(self) -> bool {
        use TestPart::{Clippy, Counts, Crdt, Docs, Packages, Simulation};
        matches!(self, Clippy | Docs | Simulation | Crdt | Packages | Counts)
    }

    /// Its name on the command line.
    pub(super) fn name(self) -> String {
        self.to_possible_value().expect("no part is hidden").get_name().to_owned()
    }

    /// The names of `parts`, for people.
    pub(super) fn names(parts: &[Self]) -> String {
        parts.iter().map(|part| part.name()).collect::<Vec<_>>().join(", ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn named_parts_run_once_and_in_their_order() {
        let named = TestPart::in_order(&[TestPart::Unit, TestPart::Text, TestPart::Unit]);
        assert_eq!(TestPart::names(&named), "text, unit");
    }

    #[test]
    fn the_usual_run_ends_with_the_e2e_tests_and_all_skips_nothing() {
        assert_eq!(TestPart::defaults(false), [&TestPart::QUICK[..], &[TestPart::E2e]].concat());
        assert_eq!(TestPart::defaults(true).len(), TestPart::value_variants().len() - 2);
    }
}
