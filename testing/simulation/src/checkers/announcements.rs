//! What a page has announced stays true. A final result changes only if presses arrive late, or if the host removes a
//! player before the podium, and the page then says so. The result is still final when the page is loaded again.

use std::collections::{BTreeMap, BTreeSet};

use game::rules::Outcome;
use game::stage::{RoundId, Stage, StageRecord};
use game::{Session, Snapshot};
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::term::Term;

use crate::counts::Pair;
use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;
use crate::violation::Violation;

#[derive(Debug, Default)]
pub(super) struct AnnouncementChecker {
    /// The last final result that each tab has shown, on this page or before a reload.
    announced: BTreeMap<TabId, Announcement>,
    /// The pages that showed a final result after their last step.
    showing: BTreeMap<TabId, Replica>,
    /// The players who were removed from a finished match, and its podium.
    removed_on_podium: BTreeMap<PlayerId, StageRecord>,
    calls: Calls,
}

/// Watches for a host that calls a stage without knowing what another host has decided. That is what makes a partition,
/// and a handover alone does not.
#[derive(Debug, Default)]
struct Calls {
    /// The stages that were called, by their terms and steps.
    called: BTreeSet<(Term, u32)>,
    /// The stage that was called last.
    last: Option<(Term, u32)>,
    /// The stage of each tab after its last step.
    held: BTreeMap<TabId, (Term, u32)>,
    /// The most removals that any page has held.
    removals: usize,
    have_diverged: bool,
}

impl Calls {
    /// A page holds this stage and so many removals after a step.
    fn note(&mut self, tab: TabId, record: &StageRecord, removals: usize) {
        let stage = (record.term, record.step);
        let held_before = self.held.insert(tab, stage);
        self.removals = self.removals.max(removals);
        let is_new_call = self.called.insert(stage);
        if !is_new_call {
            return;
        }
        let missed_call =
            self.last.is_some_and(|last| last.0 != record.term && held_before != Some(last));
        self.have_diverged |= missed_call || removals < self.removals;
        self.last = Some(stage);
    }
}

/// A final result or podium, and what it was computed from.
#[derive(Debug)]
struct Announcement {
    /// The page that showed it.
    replica: Replica,
    basis: Basis,
    outcomes: Vec<(RoundId, Outcome)>,
    points: BTreeMap<PlayerId, u64>,
    teams: Option<[u64; 2]>,
}

/// The entries of a state on which a result can depend.
#[derive(Debug, PartialEq)]
struct Basis {
    record: StageRecord,
    members: Vec<PlayerId>,
    removals: usize,
    counts: Vec<(RoundId, Replica, Pair)>,
    seals: usize,
}

impl AnnouncementChecker {
    /// The user of a session orders a removal.
    pub(super) fn note_removal(&mut self, session: &Session, player: PlayerId) {
        if let Some(podium) = session.state().stage().filter(|it| is_podium(it)) {
            self.removed_on_podium.insert(player, podium.clone());
        }
    }

    /// If a partitioned group turns out to be playing the match still, a removal on its podium came before its end.
    fn note_stage(&mut self, record: &StageRecord) {
        let is_resumed = |podium: &StageRecord| {
            !is_podium(record) && record.round.match_no == podium.round.match_no && record > podium
        };
        self.removed_on_podium.retain(|_, podium| !is_resumed(podium));
    }

    /// The session in `tab` holds nothing of what it held before.
    pub(super) fn forget(&mut self, tab: TabId) {
        self.announced.remove(&tab);
    }

    /// The page in `tab` shows no result any more.
    pub(super) fn note_end(&mut self, tab: TabId) {
        self.showing.remove(&tab);
    }

    /// A new page must show a final result if the tab's last page did, and must tell of changes to what the tab has
    /// shown. A page that crashed may not have saved either.
    pub(super) fn page_opened(&mut self, scene: &Scene, tab: TabId) -> Result<(), Violation> {
        let is_lost = |it: &Announcement| {
            scene.ledger.is_destroyed(it.replica) || it.replica.player != scene.tabs[tab].player()
        };
        if self.announced.get(&tab).is_some_and(is_lost) {
            self.forget(tab);
        }
        let was_final = self.showing.remove(&tab).is_some_and(|it| !scene.ledger.is_destroyed(it));
        if was_final && scene.tabs[tab].session().is_some_and(Session::is_result_provisional) {
            return Err(Violation::Undecided { tab });
        }
        Ok(())
    }

    /// Checks the session in `tab` after a step. A byzantine player can change a result by contradicting itself.
    pub(super) fn check(&mut self, scene: &Scene, tab: TabId) -> Result<(), Violation> {
        let page = &scene.tabs[tab];
        let Some(session) = page.session() else { return Ok(()) };
        self.showing.remove(&tab);
        let Some(record) = session.state().stage() else { return Ok(()) };
        self.note_stage(record);
        self.calls.note(tab, record, removals(session));
        if record.stage != Stage::Result && !is_podium(record) {
            return Ok(());
        }
        if session.is_result_provisional() || scene.tabs.iter().any(Tab::is_byzantine) {
            return Ok(());
        }
        self.showing.insert(tab, session.replica());

        let basis = Basis::of(session, record);
        if self.announced.get(&tab).is_some_and(|before| before.basis == basis) {
            return Ok(());
        }
        let snapshot = session.snapshot(page.local(scene.env.now()));
        let before =
            self.announced.insert(tab, Announcement::new(session.replica(), basis, snapshot));
        let after = &self.announced[&tab];
        let Some(before) = before.filter(|before| before.is_contradicted_by(after)) else {
            return Ok(());
        };
        if !self.may_change(&before, &after.basis) {
            return Err(Violation::Overturned { tab, round: record.round });
        }
        if session.caveats().corrected.is_empty() {
            return Err(Violation::Unannounced { tab, round: record.round });
        }
        Ok(())
    }

    /// Whether something has happened since an announcement that may change it.
    fn may_change(&self, before: &Announcement, now: &Basis) -> bool {
        let then = &before.basis;
        let was_announced = |round| Some(round) <= before.last_round();
        let has_late_presses =
            now.counts.iter().any(|count| was_announced(count.0) && !then.counts.contains(count));

        let mut removed = then.members.iter().filter(|player| !now.members.contains(player));
        has_late_presses
            || removed.any(|player| !self.removed_on_podium.contains_key(player))
            || (self.calls.have_diverged && is_from_other_group(&then.record, now))
    }
}

impl Announcement {
    fn new(replica: Replica, basis: Basis, snapshot: Snapshot) -> Self {
        let scorers = snapshot.players.iter().filter(|player| player.points > 0);
        Self {
            points: scorers.map(|player| (player.id, player.points)).collect(),
            teams: snapshot.teams.map(|teams| teams.map(|team| team.match_per_head)),
            outcomes: snapshot.result.rounds.into_iter().map(|it| (it.id, it.outcome)).collect(),
            replica,
            basis,
        }
    }

    fn last_round(&self) -> Option<RoundId> {
        self.outcomes.last().map(|&(round, _)| round)
    }

    /// Whether a later announcement says something else about the same rounds.
    fn is_contradicted_by(&self, later: &Self) -> bool {
        let is_replaced = |(round, outcome): &(RoundId, Outcome)| {
            later.outcomes.iter().any(|(same, other)| same == round && other != outcome)
        };
        let are_totals_comparable =
            self.last_round().is_some() && self.last_round() == later.last_round();
        let have_teams_changed = self.teams.zip(later.teams).is_some_and(|(old, new)| old != new);
        let have_totals_changed = self.points != later.points || have_teams_changed;
        self.outcomes.iter().any(is_replaced) || (are_totals_comparable && have_totals_changed)
    }
}

impl Basis {
    fn of(session: &Session, record: &StageRecord) -> Self {
        let state = session.state();
        let counts_of = |round| state.counts(round).map(move |(of, count)| (round, of, count));
        Self {
            record: record.clone(),
            members: state.members(),
            removals: removals(session),
            counts: state.rounds().flat_map(counts_of).collect(),
            seals: state.rounds().flat_map(|round| state.sealed(round)).count(),
        }
    }
}

/// Whether the present stage shows that a partitioned group has played the match in another way than the stage `then`
/// says: by other settings, with other players, or to another end.
fn is_from_other_group(then: &StageRecord, now: &Basis) -> bool {
    let record = &now.record;
    let has_other_idle = |round_no| !then.idle_in(round_no).eq(record.idle_in(round_no));
    let has_other_removals = match (is_podium(then), is_podium(record)) {
        (true, true) => then.excluded != record.excluded,
        (true, false) => true,
        // The other group's podium does not exclude a player who was removed only here.
        (false, true) => then.term != record.term && now.removals != record.excluded.len(),
        (false, false) => false,
    };
    then.settings != record.settings
        || then.teams != record.teams
        || (1..=then.round.round_no).any(has_other_idle)
        || has_other_removals
}

fn removals(session: &Session) -> usize {
    session.state().remembered() - session.state().members().len()
}

const fn is_podium(record: &StageRecord) -> bool {
    matches!(record.stage, Stage::Podium { .. })
}

#[cfg(test)]
mod tests {
    use game::settings::Settings;

    use super::*;

    fn called_in_term(number: u32, match_no: u16, stage: Stage) -> StageRecord {
        let host = Replica { player: PlayerId::from_random(number.into()), incarnation: 0 };
        let round = RoundId { match_no, round_no: 1 };
        StageRecord::new(round, Term { number, host }, 1, Settings::default(), stage)
    }

    #[test]
    fn a_handover_is_a_partition_only_if_the_new_host_has_missed_a_call_or_a_removal() {
        let [first, second] = [0, 1].map(TabId::new);
        for (has_call, removals, have_diverged) in
            [(true, 1, false), (false, 1, true), (true, 0, true)]
        {
            let mut calls = Calls::default();
            calls.note(first, &called_in_term(1, 1, Stage::Result), 1);
            if has_call {
                calls.note(second, &called_in_term(1, 1, Stage::Result), removals);
            }

            calls.note(second, &called_in_term(2, 1, Stage::Podium { last: 1 }), removals);

            assert_eq!(calls.have_diverged, have_diverged);
        }
    }

    #[test]
    fn a_removal_on_the_podium_may_change_the_match_only_if_another_group_resumes_it() {
        let podium = Stage::Podium { last: 1 };
        for (seen, may_change) in [
            (called_in_term(1, 1, Stage::Result), false),
            (called_in_term(3, 1, podium.clone()), false),
            (called_in_term(3, 2, Stage::Result), false),
            (called_in_term(3, 1, Stage::Result), true),
        ] {
            let mut checker = AnnouncementChecker::default();
            let removed = PlayerId::from_random(9);
            checker.removed_on_podium.insert(removed, called_in_term(2, 1, podium.clone()));

            checker.note_stage(&seen);

            assert_eq!(checker.removed_on_podium.is_empty(), may_change, "{seen:?}");
        }
    }
}
