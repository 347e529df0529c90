//! Drops impossible entries from a peer's delta before it is merged into a [`RoomState`]. The signatures are verified
//! by then, but a signature proves only who wrote a value, and not that the value can be true.

use alloc::vec::Vec;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::term::Term;
use seesaw_protocol::time::Instant;

use super::RoomState;
use crate::limits;
use crate::terms::Terms;

impl RoomState {
    /// As the host of `term`: drops the claim from a guest's delta, and also the members, removals and profiles that
    /// can't be true. The application decides when a guest may send members and removals at all.
    pub fn screen_from_guest(&self, delta: &mut RoomDelta, term: Term, guest: PlayerId) {
        // A guest must not fill the state with members, because newcomers need space too.
        let max_new_members = PLAYERS.saturating_sub(self.remembered());
        self.screen_with_places(delta, term, guest, max_new_members);
    }

    /// As [`screen_from_guest`](Self::screen_from_guest), keeping at most `max_new_members` unknown members.
    pub(crate) fn screen_with_places(
        &self,
        delta: &mut RoomDelta,
        term: Term,
        guest: PlayerId,
        max_new_members: usize,
    ) {
        let RoomDelta { claim, members, removals, profiles, .. } = delta;
        *claim = None;
        self.limit_new_members(members, max_new_members);
        let is_member = |player| self.remembers_with(members, player);
        removals.retain(|removal| is_removal_possible(removal, Some(term), &is_member));
        profiles.retain(|&(player, _)| player == guest || is_member(player));
    }

    /// As a guest: drops the entries that can't be true from the host's delta. Returns whether the host is to blame,
    /// which it is for an impossible term or seat.
    pub(crate) fn screen_from_host(
        &self,
        now: Instant,
        delta: &mut RoomDelta,
        terms: &mut Terms,
    ) -> bool {
        let RoomDelta { claim, members, removals, profiles, .. } = delta;
        let known = self.host_term();
        let is_term_possible = match claim {
            Some(claim) if known < Some(claim.term) => {
                terms.try_accept(now, known, claim.term.number)
            }
            _ => true,
        };
        if !is_term_possible {
            *claim = None;
        }

        let offered_members = members.len();
        members.retain(is_seat_possible);
        let had_impossible_seat = members.len() < offered_members;

        // A removal or a profile may arrive before the member or the term that it refers to. Such an entry is dropped,
        // but the host is not to blame.
        let highest = known.max(claim.map(|claim| claim.term));
        let is_member = |player| self.remembers_with(members, player);
        removals.retain(|removal| is_removal_possible(removal, highest, &is_member));
        profiles.retain(|&(player, _)| is_member(player));

        !is_term_possible || had_impossible_seat
    }

    /// Keeps all known members, and at most `max_new_members` unknown ones.
    fn limit_new_members(&self, members: &mut Vec<Member>, mut max_new_members: usize) {
        members.retain(|member| {
            if self.remembers(member.player) {
                return true;
            }
            let is_admitted = max_new_members > 0 && is_seat_possible(member);
            if is_admitted {
                max_new_members -= 1;
            }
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
    fn believed(mut delta: RoomDelta) -> (RoomDelta, bool) {
        let mut held = RoomState::default();
        let now = Instant::default();
        held.merge(&RoomDelta {
            claim: Some(claim(term(5, 0))),
            members: [0, 1].map(member).into(),
            ..RoomDelta::default()
        });
        let is_blamed = held.screen_from_host(now, &mut delta, &mut Terms::new(limits::TERMS, now));
        (delta, is_blamed)
    }

    #[test]
    fn members_have_possible_seats() {
        let members = |seat| RoomDelta {
            members: [Member { seat, ..member(2) }].into(),
            ..RoomDelta::default()
        };

        let (delta, is_blamed) = believed(members(limits::SEATS));
        assert_eq!(delta, members(limits::SEATS));
        assert!(!is_blamed);

        let (delta, is_blamed) = believed(members(limits::SEATS + 1));
        assert_eq!(delta, RoomDelta::default());
        assert!(is_blamed);
    }

    #[test]
    fn a_member_is_removed_by_a_member_in_a_term_that_has_begun() {
        let removed = |index, term| {
            let removal = Removal { player: player(index), term, ..removal(1).removals[0] };
            RoomDelta { removals: [removal].into(), ..RoomDelta::default() }
        };

        let (delta, is_blamed) = believed(removed(1, term(5, 0)));
        assert_eq!(delta, removed(1, term(5, 0)));
        assert!(!is_blamed);

        for delta in [removed(2, term(5, 0)), removed(1, term(6, 0)), removed(1, term(4, 2))] {
            assert_eq!(believed(delta).0, RoomDelta::default());
        }
    }

    #[test]
    fn the_term_rises_step_by_step() {
        let host_term =
            |number| RoomDelta { claim: Some(claim(term(number, 0))), ..RoomDelta::default() };

        for number in [4, 5, 6] {
            let (delta, is_blamed) = believed(host_term(number));
            assert_eq!(delta, host_term(number));
            assert!(!is_blamed);
        }

        let (delta, is_blamed) = believed(host_term(u32::MAX));
        assert_eq!(delta, RoomDelta::default());
        assert!(is_blamed);
    }
}
