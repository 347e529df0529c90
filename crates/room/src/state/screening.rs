//! What is left out of a peer's delta before it is merged into a [`RoomState`]. The signatures are verified by then,
//! but a signature proves only who wrote a value, and not that the value can be true.

use alloc::vec::Vec;

use protocol::delta::Delta;
use protocol::id::PlayerId;
use protocol::limits::PLAYERS;
use protocol::membership::{Member, Removal};
use protocol::stage::Term;
use protocol::time::Instant;

use super::RoomState;
use crate::limits;
use crate::terms::Terms;

impl RoomState {
    /// As the host of `term`: leaves out of a guest's delta its term, and the members, removals and profiles that can't
    /// be true. The application decides when a guest may send members and removals at all.
    pub fn screen_from_guest(&self, delta: &mut Delta, term: Term, guest: PlayerId) {
        // There must still be room for newcomers.
        self.screen_with_places(delta, term, guest, PLAYERS.saturating_sub(self.remembered()));
    }

    /// As [`screen_from_guest`](Self::screen_from_guest), keeping at most `places` unknown members.
    pub(crate) fn screen_with_places(
        &self,
        delta: &mut Delta,
        term: Term,
        guest: PlayerId,
        places: usize,
    ) {
        let Delta { claim, members, removals, profiles, .. } = delta;
        *claim = None;
        self.admit_members(members, places);
        let is_member = |player| self.remembers_with(members, player);
        removals.retain(|removal| is_removal_possible(removal, Some(term), &is_member));
        profiles.retain(|&(player, _)| player == guest || is_member(player));
    }

    /// As a guest: leaves out of the host's delta what can't be true. Returns whether the host is to blame; entries
    /// that merely arrived too early are left out without blame.
    pub(crate) fn screen_from_host(
        &self,
        now: Instant,
        delta: &mut Delta,
        terms: &mut Terms,
    ) -> bool {
        let Delta { claim, members, removals, profiles, .. } = delta;
        let known = self.host_term();
        let leap = claim.take_if(|claim| {
            known < Some(claim.term) && !terms.take(now, known, claim.term.number)
        });
        let highest = known.max(claim.map(|claim| claim.term));
        let offered = members.len();
        members.retain(is_seat_possible);
        let is_member = |player| self.remembers_with(members, player);
        removals.retain(|removal| is_removal_possible(removal, highest, &is_member));
        profiles.retain(|&(player, _)| is_member(player));
        leap.is_some() || members.len() < offered
    }

    /// Keeps all known members, and at most `places` unknown ones.
    fn admit_members(&self, members: &mut Vec<Member>, mut places: usize) {
        members.retain(|member| {
            if self.remembers(member.player) {
                return true;
            }
            let is_admitted = places > 0 && is_seat_possible(member);
            places -= usize::from(is_admitted);
            is_admitted
        });
    }
}

/// Whether a member can have this seat.
const fn is_seat_possible(member: &Member) -> bool {
    member.seat <= limits::SEATS
}

/// Whether a removal can have happened: a member has removed a member, in the `highest` term or before.
fn is_removal_possible(
    removal: &Removal,
    highest: Option<Term>,
    is_member: &dyn Fn(PlayerId) -> bool,
) -> bool {
    Some(removal.term) <= highest
        && is_member(removal.term.host.player)
        && is_member(removal.player)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{claim, member, player, removal, term};

    /// The part of a delta that a guest believes, and whether it blames the host. The guest knows players 0 and 1.
    fn believed(mut delta: Delta) -> (Delta, bool) {
        let mut held = RoomState::default();
        let now = Instant::default();
        held.merge(&Delta {
            claim: Some(claim(term(5, 0))),
            members: [0, 1].map(member).into(),
            ..Delta::default()
        });
        let is_blamed = held.screen_from_host(now, &mut delta, &mut Terms::new(limits::TERMS, now));
        (delta, is_blamed)
    }

    #[test]
    fn members_have_possible_seats() {
        let members =
            |seat| Delta { members: [Member { seat, ..member(2) }].into(), ..Delta::default() };
        assert_eq!(believed(members(limits::SEATS)), (members(limits::SEATS), false));
        assert_eq!(believed(members(limits::SEATS + 1)), (Delta::default(), true));
    }

    #[test]
    fn a_member_is_removed_by_a_member_in_a_term_that_has_begun() {
        let removed = |index, term| {
            let removal = Removal { player: player(index), term, ..removal(1).removals[0] };
            Delta { removals: [removal].into(), ..Delta::default() }
        };
        assert_eq!(believed(removed(1, term(5, 0))), (removed(1, term(5, 0)), false));
        for delta in [removed(2, term(5, 0)), removed(1, term(6, 0)), removed(1, term(4, 2))] {
            assert_eq!(believed(delta).0, Delta::default());
        }
    }

    #[test]
    fn the_term_rises_step_by_step() {
        let host_term = |number| Delta { claim: Some(claim(term(number, 0))), ..Delta::default() };
        for number in [4, 5, 6] {
            assert_eq!(believed(host_term(number)), (host_term(number), false));
        }
        assert_eq!(believed(host_term(u32::MAX)), (Delta::default(), true));
    }
}
