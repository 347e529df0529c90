//! The parts of the test command, which can be run by name.

use clap::ValueEnum;

/// A group of steps. They run in this order, in which they find faults cheaply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Part {
    /// Formatting, and the rules about dependencies and sources
    Text,
    /// Lints and types of JavaScript, and what styles and scripts ask of browsers
    Scripts,
    /// Licences, sources and advisories of dependencies
    Dependencies,
    /// Lints of Rust
    Clippy,
    /// Unit, property and integration tests
    Unit,
    /// The documentation and its examples
    Docs,
    /// Simulated matches and counters
    Simulation,
    /// What publishing `delta-crdt` needs
    Crdt,
    /// Instructions and allocations of a press and a merge
    Counts,
    /// The app's parts in Chromium
    Browser,
    /// The budgets of what a player downloads
    Size,
    /// The signalling under attack
    Load,
    /// The scores of the landing page
    Lighthouse,
    /// The end-to-end tests
    Stories,
}

impl Part {
    /// The `named` parts in their order, each once; all of them if none is named.
    pub(super) fn select(named: &[Self], is_quick: bool) -> Vec<Self> {
        let is_wanted = |part: &Self| match named {
            [] => !is_quick || part.is_quick(),
            named => named.contains(part),
        };
        Self::value_variants().iter().copied().filter(is_wanted).collect()
    }

    /// Whether it passes however little processor time it gets.
    pub(super) const fn has_no_time_limit(self) -> bool {
        matches!(self, Self::Clippy | Self::Docs | Self::Simulation | Self::Crdt | Self::Counts)
    }

    /// Its name on the command line.
    pub(super) fn name(self) -> String {
        self.to_possible_value().expect("no part is hidden").get_name().to_owned()
    }

    /// The names of `parts`, for people.
    pub(super) fn names(parts: &[Self]) -> String {
        parts.iter().map(|part| part.name()).collect::<Vec<_>>().join(", ")
    }

    /// Whether it needs neither a browser nor a release build.
    const fn is_quick(self) -> bool {
        use Part::{Browser, Counts, Lighthouse, Load, Size, Stories};
        !matches!(self, Counts | Browser | Size | Load | Lighthouse | Stories)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn named_parts_run_once_and_in_their_order_and_otherwise_all_do() {
        let named = Part::select(&[Part::Unit, Part::Text, Part::Unit], false);
        assert_eq!(Part::names(&named), "text, unit");
        assert_eq!(Part::select(&[], false), Part::value_variants());
        assert_eq!(Part::select(&[], true).last(), Some(&Part::Crdt));
    }
}
