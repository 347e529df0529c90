//! The replicated state of a room: who hosts, who is a member, who was removed, and how each member appears. It is one
//! CRDT (a join-semilattice) that is composed of smaller ones, and merging a delta is the only way to change it.
//!
//! Every collection has a size limit. When one is full, the order of the keys decides which entries are kept, and not
//! the order of arrival. So replicas that receive the same entries in different orders still hold the same state.
//! Only a room with a [shared state](crate::shared) stays below these limits instead, by forgetting absent members.

mod screening;

use alloc::vec::Vec;
use core::cmp::Reverse;

use delta_crdt::{LwwRegister, Max, Min};
use litemap::LiteMap;
use seesaw_proof::key::SignedBy;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Profile, StampedProfile};
use seesaw_protocol::term::{Claim, Term};

use crate::keys::Keys;
use crate::limits;

/// A profile and its signature. At one stamp, a signed profile prevails over the same one without a
/// signature.
type Appearance = (Profile, Option<SignedBy>);

/// A member's seat and its request to join. At one seat, a signed request prevails over none.
type Seat = (u32, Reverse<Option<SignedBy>>);

/// The replicated state of a room. The [`Application`](crate::Application) keeps it, and sends it with its own state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoomState {
    claim: Max<Option<Claim>>,
    /// Everybody who was ever a member, with its seat. With [`removals`](Self::removals), it is a
    /// two-phase set.
    seats: LiteMap<PlayerId, Min<Seat>>,
    removals: LiteMap<PlayerId, Max<Removal>>,
    profiles: LiteMap<PlayerId, LwwRegister<u32, Appearance>>,
}

/// Names entries of a [`RoomState`], such as those that a merge has changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RoomKeys {
    /// Whether the host's term is among them.
    pub claim: bool,
    /// The players whose seat or removal is among them.
    pub members: Keys<PlayerId>,
    /// The players whose profile is among them.
    pub profiles: Keys<PlayerId>,
}

impl RoomKeys {
    /// Whether no entry is named.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        !self.claim && self.members.is_empty() && self.profiles.is_empty()
    }

    /// Adds the keys of `other`.
    pub fn extend(&mut self, other: &Self) {
        self.claim |= other.claim;
        self.members.extend(&other.members);
        self.profiles.extend(&other.profiles);
    }
}

impl Default for RoomState {
    fn default() -> Self {
        Self {
            claim: Max::new(None),
            seats: LiteMap::new(),
            removals: LiteMap::new(),
            profiles: LiteMap::new(),
        }
    }
}

/// Reading.
impl RoomState {
    /// The highest term that is known. Its holder is the host.
    #[must_use]
    pub fn host_term(&self) -> Option<Term> {
        self.claim.value().as_ref().map(|claim| claim.term)
    }

    /// The highest term that is known, with its host's signature.
    #[must_use]
    pub fn claim(&self) -> Option<Claim> {
        *self.claim.value()
    }

    /// Whether the player has joined and was not removed.
    #[must_use]
    pub fn is_member(&self, player: PlayerId) -> bool {
        self.seats.contains_key(&player) && !self.is_removed(player)
    }

    /// Whether the host removed the player.
    #[must_use]
    pub fn is_removed(&self, player: PlayerId) -> bool {
        self.removals.contains_key(&player)
    }

    /// The entry of a player who has ever been a member.
    #[must_use]
    pub fn member(&self, player: PlayerId) -> Option<Member> {
        let &(seat, Reverse(request)) = self.seats.get(&player)?.value();
        Some(Member { player, seat, request })
    }

    /// The removal of a player. If partitioned hosts have each removed the player, the removal with the highest term.
    #[must_use]
    pub fn removal(&self, player: PlayerId) -> Option<&Removal> {
        self.removals.get(&player).map(Max::value)
    }

    /// The members, in order of arrival.
    #[must_use]
    pub fn members(&self) -> Vec<PlayerId> {
        let seats = self.seats.iter().map(|(&player, seat)| (seat_number(seat), player));
        let mut members: Vec<_> = seats.filter(|&(_, player)| !self.is_removed(player)).collect();
        members.sort_unstable();
        members.into_iter().map(|(_, player)| player).collect()
    }

    /// Whether the player has ever been a member, even if it was removed.
    #[must_use]
    pub fn remembers(&self, player: PlayerId) -> bool {
        self.seats.contains_key(&player)
    }

    /// How many players have ever been members, including those who were removed.
    #[must_use]
    pub fn remembered(&self) -> usize {
        self.seats.len()
    }

    /// The seat of the next player who joins. Players who share the highest possible seat are ordered by id.
    #[must_use]
    pub fn next_seat(&self) -> u32 {
        let last = self.seats.values().map(seat_number).max();
        last.map_or(0, |last| last.saturating_add(1).min(limits::SEATS))
    }

    /// A player's profile.
    #[must_use]
    pub fn profile(&self, player: PlayerId) -> Option<&Profile> {
        let (profile, _signature) = self.profiles.get(&player)?.value();
        Some(profile)
    }

    /// A player's profile with its stamp and its signature.
    #[must_use]
    pub fn stamped_profile(&self, player: PlayerId) -> Option<StampedProfile> {
        let register = self.profiles.get(&player)?;
        let (profile, signed_by) = register.value().clone();
        Some(StampedProfile { stamp: *register.stamp(), profile, signed_by })
    }

    /// Whether the player has ever been a member, or is among the `members` that are about to be merged.
    #[must_use]
    pub fn remembers_with(&self, members: &[Member], player: PlayerId) -> bool {
        self.remembers(player) || members.iter().any(|member| member.player == player)
    }

    /// Whether the room remembers as many players as it can.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.remembered() >= limits::MEMBERS
    }

    /// Whether a player is a display: a screen, such as a TV, that only watches.
    #[must_use]
    pub fn is_display(&self, player: PlayerId) -> bool {
        self.profile(player).is_some_and(Profile::is_display)
    }

    /// The name that announces a player's arrival or departure. `None` for a display, which is not announced.
    pub(crate) fn announced_name(&self, player: PlayerId) -> Option<Name> {
        let profile = self.profile(player)?;
        if profile.is_display() { None } else { Some(profile.name.clone()) }
    }
}

/// Deltas.
impl RoomState {
    /// The keys of all entries.
    #[must_use]
    pub fn keys(&self) -> RoomKeys {
        RoomKeys { claim: true, members: self.member_keys(), profiles: self.profile_keys() }
    }

    /// The players who have a seat or a removal.
    #[must_use]
    pub fn member_keys(&self) -> Keys<PlayerId> {
        self.seats.keys().chain(self.removals.keys()).copied().collect()
    }

    /// The players who have a profile.
    #[must_use]
    pub fn profile_keys(&self) -> Keys<PlayerId> {
        self.profiles.keys().copied().collect()
    }

    /// A delta with the present values of these keys.
    #[must_use]
    pub fn delta(&self, keys: &RoomKeys) -> RoomDelta {
        let claim = if keys.claim { self.claim() } else { None };
        let mut delta = RoomDelta { claim, ..RoomDelta::default() };
        self.write_players(&keys.members, &keys.profiles, &mut delta);
        delta
    }

    /// Adds the seats and removals of `members`, and the profiles of `profiles`, to a delta.
    #[inline]
    pub fn write_players(
        &self,
        members: &Keys<PlayerId>,
        profiles: &Keys<PlayerId>,
        delta: &mut RoomDelta,
    ) {
        for &player in members {
            if let Some(member) = self.member(player) {
                delta.members.push(member);
            }
            if let Some(&removal) = self.removal(player) {
                delta.removals.push(removal);
            }
        }
        for &player in profiles {
            if let Some(profile) = self.signed_profile(player) {
                delta.profiles.push((player, profile));
            }
        }
    }

    /// Merges the term, the members, the removals and the profiles of a delta. Returns the keys of the changed entries.
    pub fn merge(&mut self, delta: &RoomDelta) -> RoomKeys {
        let claim_changed = self.claim.raise(delta.claim);
        let mut changes = RoomKeys { claim: claim_changed, ..RoomKeys::default() };
        self.merge_members(delta, &mut changes);
        for (player, profile) in &delta.profiles {
            let changed = self.merge_profile(*player, profile);
            if changed {
                changes.profiles.insert(*player);
            }
        }
        changes
    }

    /// Drops all entries of a player. This is not a merge, so other replicas may bring the entries back.
    pub(crate) fn forget(&mut self, player: PlayerId) {
        self.seats.remove(&player);
        self.removals.remove(&player);
        self.profiles.remove(&player);
    }

    /// A player's profile, if it is signed. Only this player's own profile can still be waiting for its signature.
    fn signed_profile(&self, player: PlayerId) -> Option<StampedProfile> {
        self.stamped_profile(player).filter(|profile| profile.signed_by.is_some())
    }

    /// Merges the seats and removals of a delta, and adds the affected players to `changes`. If a player has two seats,
    /// the lower one wins.
    fn merge_members(&mut self, delta: &RoomDelta, changes: &mut RoomKeys) {
        for &Member { player, seat, request } in &delta.members {
            let seat = (seat, Reverse(request));
            let changed = match self.seats.get_mut(&player) {
                Some(stored) => stored.lower(seat),
                None => self.insert_member(player, seat),
            };
            if changed {
                changes.members.insert(player);
            }
        }
        for removal in &delta.removals {
            let changed = self.merge_removal(removal);
            if changed {
                changes.members.insert(removal.player);
            }
        }
    }

    /// Merges a removal, and returns whether the state changed. At the size limit, the removals of the lowest ids are
    /// kept.
    fn merge_removal(&mut self, removal: &Removal) -> bool {
        if let Some(stored) = self.removals.get_mut(&removal.player) {
            return stored.raise(*removal);
        }
        insert_bounded(&mut self.removals, removal.player, Max::new(*removal))
    }

    /// Adds a new member, and returns whether it was added. At the size limit, the members with the lowest seats are
    /// kept, so that the result does not depend on the order of merges.
    fn insert_member(&mut self, player: PlayerId, seat: Seat) -> bool {
        let seat = Min::new(seat);
        if self.is_full() {
            let seats = self.seats.iter().map(|(&player, seat)| (seat_number(seat), player));
            let Some((last_number, last_player)) = seats.max() else { return false };
            let precedes_last = (seat_number(&seat), player) < (last_number, last_player);
            if !precedes_last {
                return false;
            }
            self.seats.remove(&last_player);
        }
        self.seats.insert(player, seat);
        true
    }

    /// Merges a profile, and returns whether the state changed. At the size limit, the profiles of the lowest ids are
    /// kept.
    fn merge_profile(&mut self, player: PlayerId, profile: &StampedProfile) -> bool {
        let StampedProfile { stamp, profile, signed_by } = profile.clone();
        if let Some(register) = self.profiles.get_mut(&player) {
            return register.set(stamp, (profile, signed_by));
        }
        insert_bounded(&mut self.profiles, player, LwwRegister::new(stamp, (profile, signed_by)))
    }
}

fn seat_number(seat: &Min<Seat>) -> u32 {
    let (number, _request) = seat.value();
    *number
}

/// Inserts a player that is not in the map yet, and returns whether it was inserted. A full map keeps the
/// [`limits::MEMBERS`] lowest ids, so that all replicas keep the same entries in whatever order they arrive.
fn insert_bounded<V>(map: &mut LiteMap<PlayerId, V>, player: PlayerId, value: V) -> bool {
    if map.len() >= limits::MEMBERS {
        let Some((&last_player, _)) = map.last() else { return false };
        let precedes_last = player < last_player;
        if !precedes_last {
            return false;
        }
        map.remove(&last_player);
    }
    map.insert(player, value);
    true
}
