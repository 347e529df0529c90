//! If one page went away and nothing else has gone wrong so far, at most one player has taken its place.
//!
//! If several pages go away within a moment, some players may have noticed only some of that, so that several may
//! rightly claim. Such a run is not checked.

use crate::fault::FaultKind;
use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;
use crate::violation::Violation;

#[derive(Debug, Default)]
pub(super) struct SuccessionChecker {
    /// Whether a player has opened the invitation for the first time after a fault.
    has_newcomer: bool,
}

impl SuccessionChecker {
    pub(super) fn page_opened(&mut self, scene: &Scene, tab: TabId) {
        self.has_newcomer |= scene.tabs[tab].lives() == 1 && !scene.env.tally.faults.is_empty();
    }

    /// `terms` is the number of terms that have had a host.
    pub(super) fn check(&self, scene: &Scene, terms: u64) -> Result<(), Violation> {
        let tally = &scene.env.tally;
        let first_pages = scene.tabs.iter().filter(|tab| tab.lives() > 0).count() as u64;
        let gone: u64 = tally.faults.values().sum();
        let back = tally.pages - first_pages;
        let has_left =
            |kind: FaultKind| kind.is_departure() && tally.faults.contains_key(kind.name());
        let is_only_departure = gone == 1
            && scene.plan.faults.iter().any(|fault| has_left(fault.kind))
            && scene.plan.quality.loss_ppm == 0
            && !scene.tabs.iter().any(Tab::is_byzantine);
        if is_only_departure && terms > self.max_terms(back, tally.handed_over) {
            return Err(Violation::Usurped { terms, gone, back });
        }
        Ok(())
    }

    /// The most terms after one page went away, and came `back` that many times.
    fn max_terms(&self, back: u64, hand_overs: u64) -> u64 {
        let founder_and_successor = 2;
        // The page may come back as a host. When it meets its successor, one of them outbids the other.
        let returns = 2 * back;
        // A newcomer may join one of them after its hello has said that it has no guests. Its rival then outbids it,
        // and is outbid by what has become the incumbent.
        let outdated_hellos = if self.has_newcomer { back } else { 0 };
        // Each new host may meet the page that came back.
        let after_hand_overs = hand_overs * (1 + back);
        founder_and_successor + returns + outdated_hellos + after_hand_overs
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_newcomer_excuses_one_more_term_only_if_the_lost_host_is_back() {
        let without_newcomer = SuccessionChecker::default();
        assert_eq!(without_newcomer.max_terms(0, 0), 2);
        assert_eq!(without_newcomer.max_terms(1, 0), 4);

        let with_newcomer = SuccessionChecker { has_newcomer: true };
        assert_eq!(with_newcomer.max_terms(0, 0), 2);
        assert_eq!(with_newcomer.max_terms(1, 0), 5);
    }
}
