//! The checkers can fail: with one rule of the nodes broken, a seed finds it, and names the promise
//! that is broken. A test of its own, because the chosen mutant is in every node of the process.
//! The test command runs it in the copy of the workspace that has the broken rules.

use simulation::counter::mutants::{Mutant, choose};
use simulation::counter::{Violation, run};

#[test]
fn every_broken_rule_is_found() {
    use Violation::{Exceeded, Invented, Lost, Mistaken, Traces, Unusable};

    for mutant in Mutant::ALL {
        let is_expected = |found: &Violation| match mutant {
            Mutant::Sum | Mutant::TokenReused => matches!(found, Exceeded { .. } | Invented { .. }),
            Mutant::SlotKept => matches!(found, Traces(..)),
            Mutant::EarlyAnswer | Mutant::NoSync => matches!(found, Lost { .. } | Mistaken(_)),
            Mutant::TornRecord | Mutant::LogDeleted => {
                matches!(found, Lost { .. } | Mistaken(_) | Unusable { .. })
            }
        };
        choose(mutant);
        let failures = (0..1_000).filter_map(|seed| run(seed).failure);
        let found = failures.map(|(_, violation)| violation).find(is_expected);
        assert!(found.is_some(), "no seed finds {mutant:?}");
        println!("{mutant:?} is found: {}", found.expect("as asserted"));
    }
}
