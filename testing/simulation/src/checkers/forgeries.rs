//! Checks that the sessions of honest players hold nothing impossible, whatever byzantine players
//! say: no players who are nobody, no names that nobody chose, no removals that no host ordered, no
//! seals that their owners did not set, no contradictions of honest players, no presses that hands cannot
//! make, and no more entries than the bounds.

use std::collections::{BTreeMap, BTreeSet};

use game::limits::{INCARNATIONS, PRESS_BURST, PRESSES_PER_SECOND};
use game::stage::RoundId;
use game::{GameState, Writer, limits};
use seesaw_protocol::id::PlayerId;

use crate::phase::Phase;
use crate::scene::Scene;
use crate::tab::{self, Tab};
use crate::time::Moment;
use crate::violation::{Forgery, Violation};

#[derive(Debug, Default)]
pub(super) struct ForgeryChecker {
    /// The counts that their owners have closed.
    sealed: BTreeSet<(RoundId, PlayerId)>,
}

impl ForgeryChecker {
    /// Notes whether the player of a tab has closed its count at the end of a round, after a step of its session.
    pub(super) fn note_seal(&mut self, page: &Tab, now: Moment) {
        let Some(session) = page.session() else { return };
        let phase = Phase::of(session, page.local(now));
        if matches!(phase, Some(Phase::Countdown | Phase::Playing)) {
            return;
        }
        let round = session.state().stage().map(|record| record.round);
        let is_closed = |&round: &RoundId| session.writer(round).is_some_and(Writer::is_closed);
        if let Some(round) = round.filter(is_closed) {
            self.sealed.insert((round, page.player()));
        }
    }

    /// Checks the sessions of all honest players.
    pub(super) fn check(&self, scene: &Scene) -> Result<(), Violation> {
        let honest = scene.tabs.iter().filter(|tab| !tab.is_byzantine());
        for page in honest {
            let Some(session) = page.session() else { continue };
            let state = session.state();
            self.check_players(scene, state)
                .and_then(|()| check_counts(scene, state))
                .and_then(|()| check_bounds(state))
                .map_err(|what| Violation::Forged { tab: page.id(), what })?;
        }
        Ok(())
    }

    fn check_players(&self, scene: &Scene, state: &GameState) -> Result<(), Forgery> {
        let whole = state.whole();
        let removed = whole.room.removals.iter().map(|removal| removal.player);
        for player in whole.room.members.iter().map(|member| member.player).chain(removed) {
            let page = scene.tabs.of_player(player).ok_or(Forgery::Nobody(player))?;
            let is_honest = !page.is_byzantine();
            if is_honest && state.is_removed(player) && !page.removal_was_ordered() {
                return Err(Forgery::Removed(page.id()));
            }
        }
        for (player, entry) in &whole.room.profiles {
            let page = scene.tabs.of_player(*player).ok_or(Forgery::Nobody(*player))?;
            let name = tab::profile(page.id()).name;
            if !page.is_byzantine() && entry.profile.name != name {
                return Err(Forgery::Renamed(page.id()));
            }
        }
        for replica in state.rounds().flat_map(|round| state.contradicted(round)) {
            let nobody = Forgery::Nobody(replica.player);
            let page = scene.tabs.of_player(replica.player).ok_or(nobody)?;
            if !page.is_byzantine() {
                return Err(Forgery::Contradicted(page.id()));
            }
        }
        for round in &whole.rounds {
            for player in round.seals.iter().map(|seal| seal.replica.player) {
                let page = scene.tabs.of_player(player).ok_or(Forgery::Nobody(player))?;
                if !page.is_byzantine() && !self.sealed.contains(&(round.round, player)) {
                    return Err(Forgery::Sealed(page.id()));
                }
            }
        }
        Ok(())
    }
}

/// Whether nobody has more presses in a round than hands can make in two runs of it: a player that was
/// away may have played one with another group.
fn check_counts(scene: &Scene, state: &GameState) -> Result<(), Forgery> {
    let Some(record) = state.stage() else { return Ok(()) };
    let seconds = 2 * record.settings.round_length().as_secs();
    let max_presses = seconds * u64::from(PRESSES_PER_SECOND) + u64::from(PRESS_BURST);
    for round in state.rounds() {
        let mut players = BTreeMap::<PlayerId, (u64, usize)>::new();
        for (replica, (positive, negative)) in state.counts(round) {
            let sum = players.entry(replica.player).or_default();
            *sum = (sum.0 + u64::from(positive) + u64::from(negative), sum.1 + 1);
        }
        for (player, (presses, incarnations)) in players {
            let page = scene.tabs.of_player(player).ok_or(Forgery::Nobody(player))?;
            if presses > max_presses || incarnations > INCARNATIONS {
                return Err(Forgery::Presses(page.id(), presses));
            }
        }
    }
    Ok(())
}

/// Whether the state is within its bounds, and the numbers are far from their ends.
fn check_bounds(state: &GameState) -> Result<(), Forgery> {
    let terms = state.host_term().map_or(0, |term| term.number);
    let matches = state.stage().map_or(0, |record| record.round.match_no);
    let is_within = state.remembered() <= limits::MEMBERS
        && state.rounds().count() <= limits::ROUNDS_HELD
        && terms <= limits::TERMS.burst
        && u32::from(matches) <= limits::MATCHES.burst;
    if is_within { Ok(()) } else { Err(Forgery::Bounds) }
}
