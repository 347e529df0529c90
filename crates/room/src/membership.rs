//! The owner of who is in the room: this player's profile and invite codes, whom a host lets in or removes, and who is
//! connected. It changes the replicated state only by returning deltas.

mod arrivals;
mod awaited;
mod presence;
mod profile;
mod removals;
#[cfg(test)]
mod tests;

use alloc::vec::Vec;
use core::time::Duration;

use delta_crdt::GSet;
use seesaw_proof::key::SignedBy;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::{InviteCode, InviteCodes};
use seesaw_protocol::membership::Member;
use seesaw_protocol::profile::{Profile, StampedProfile};
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::Instant;

use crate::conditions::Conditions;
use crate::config::Opening;
use crate::identity::Identity;
use crate::outbox::Outbox;
use crate::peers::{LostPeer, Peers};
use crate::role::Role;
use crate::state::RoomState;
pub(crate) use arrivals::Decision;
use awaited::Awaited;
pub use presence::Presence;
pub(crate) use presence::Turnover;
pub(crate) use removals::OwnRemoval;

/// The membership's read-only view of the rest of the session.
pub(crate) struct Context<'a> {
    pub(crate) now: Instant,
    pub(crate) role: Role,
    pub(crate) conditions: &'a Conditions,
    pub(crate) state: &'a RoomState,
    pub(crate) peers: &'a Peers,
}

/// The players of the room, as this one knows them.
#[derive(Clone, Debug)]
pub struct Membership {
    me: PlayerId,
    /// This player's profile. It is also stored here, because the state holds a limited number of profiles and may
    /// evict it.
    profile: StampedProfile,
    /// This player's request to join, once the shell has signed it.
    request: Option<SignedBy>,
    /// The code that new players must know, and former ones: that of the invitation with which this page was
    /// opened, or those that the application has replicated since.
    codes: InviteCodes,
    /// Whether this player was in the room with another version of the page, whose state this one can't read.
    has_unreadable_save: bool,
    presence: Presence,
    awaited: Awaited,
    /// As the host: the removals that wait for their signatures, each with the term in which it was ordered.
    unsigned_removals: Vec<(PlayerId, Term)>,
    /// The hosts that this session or the saved one has followed.
    followed: GSet<PlayerId>,
    /// Those of the `followed` hosts who have since been this player's guests, and so had not removed this player.
    rejoined: Vec<PlayerId>,
}

impl Membership {
    pub(crate) fn new(
        me: PlayerId,
        profile: Profile,
        code: InviteCode,
        has_unreadable_save: bool,
    ) -> Self {
        Self {
            me,
            profile: StampedProfile { stamp: 0, profile, signed_by: None },
            request: None,
            codes: InviteCodes::new(code),
            has_unreadable_save,
            presence: Presence::default(),
            awaited: Awaited::default(),
            unsigned_removals: Vec::new(),
            followed: GSet::new(),
            rejoined: Vec::new(),
        }
    }

    /// Restores what an earlier page has saved: the connected players, the hosts that it followed, and the invite
    /// codes.
    pub(crate) fn restore(
        &mut self,
        state: &RoomState,
        stored_codes: Option<InviteCodes>,
        connected: Vec<PlayerId>,
        followed: Vec<PlayerId>,
    ) {
        self.presence = Presence::new(connected);
        if let Some(term) = state.host_term() {
            self.record_host(term.host.player, state);
        }
        for host in followed {
            self.record_host(host, state);
        }

        // The code in the page's invitation may be older or newer than the saved codes, so combine the two.
        let invited_with = self.codes.present();
        self.codes = stored_codes.unwrap_or(self.codes);
        self.codes.learn(invited_with);
    }

    /// Whether a new session hosts without looking for a host: its player makes the room, or returns to a
    /// room in which it was alone.
    pub(crate) fn is_alone_at_start(&self, opening: Opening, context: &Context) -> bool {
        let state = context.state;
        // A player is not returning if it never got into the room, or was reloaded before it learned the members.
        let knows_host = state.host_term().is_some_and(|term| state.remembers(term.host.player));
        let is_returning = state.is_member(self.me) && knows_host;
        // A saved state of another version shows that the room is not new, and others may still be in it.
        let is_founder = opening == Opening::Create && !self.has_unreadable_save;
        // If the page was opened with a code that the state lacks, whoever made that code may be hosting.
        let has_new_invitation =
            context.conditions.invite_codes.is_some_and(|codes| codes != self.codes);
        (is_founder || is_returning) && self.presence.is_alone(self.me) && !has_new_invitation
    }

    /// Whether this player was in the room with another version of the page, whose saved state can't be read.
    pub(crate) const fn has_unreadable_save(&self) -> bool {
        self.has_unreadable_save
    }

    /// The players who have been this player's host.
    pub(crate) fn followed(&self) -> Vec<PlayerId> {
        self.followed.iter().copied().collect()
    }

    /// The players who are connected.
    #[must_use]
    pub const fn presence(&self) -> &Presence {
        &self.presence
    }
}

/// Invite codes.
impl Membership {
    /// The code that newcomers must know, and former ones.
    #[must_use]
    pub const fn codes(&self) -> &InviteCodes {
        &self.codes
    }

    /// Adopts the invite codes that the application has stored, if a merge has changed them.
    pub(crate) fn adopt_codes(&mut self, before: Option<InviteCodes>, after: Option<InviteCodes>) {
        if let Some(codes) = after
            && after != before
        {
            self.codes = codes;
        }
    }

    /// As the host: makes a new invite code, which newcomers must know from now on.
    pub(crate) fn replace_invitation(&mut self, identity: &Identity, role: Role, out: &mut Outbox) {
        if !role.is_host() {
            return;
        }
        seesaw_protocol::join_code::replace_link(&mut self.codes, identity.room, &identity.secret);
        // Save at once. After a reload from a save with the former code, this host would refuse the new invitation.
        out.saving.save_at_once();
    }
}

/// The host's part.
impl Membership {
    /// Prepares this player to host `term`. Returns the delta to merge: the unsigned claim, and this player's own entry
    /// if it is not a member yet.
    pub(crate) fn begin_hosting(&mut self, term: Term, context: &Context) -> RoomDelta {
        let Context { now, state, .. } = *context;
        // Wait for the former host's guests, which need a moment to connect to this player.
        let former = state.host_term().map(|term| term.host.player);
        let connected =
            self.presence.players().iter().copied().filter(|&player| Some(player) != former);
        self.awaited = Awaited::new(connected.collect(), now);
        // Removals that are still unsigned were ordered in an earlier term.
        self.unsigned_removals.clear();
        // Prefer the replicated codes. If this page was opened with an invitation that has since been replaced,
        // becoming the host must not make that invitation valid again.
        self.codes = context.conditions.invite_codes.unwrap_or(self.codes);

        let mut delta =
            RoomDelta { claim: Some(Claim { term, signed_by: None }), ..RoomDelta::default() };
        if !state.is_member(self.me) {
            delta.members.push(Member {
                player: self.me,
                seat: state.next_seat(),
                request: self.request,
            });
        }
        delta
    }

    /// As the host: remembers a guest whose link was lost without a goodbye.
    pub(crate) fn record_lost_link(&mut self, peer: Option<LostPeer>, role: Role) {
        if role.is_host()
            && let Some(guest) = peer
            && !guest.said_goodbye
        {
            self.record_loss(guest.replica.player);
        }
    }

    /// Remembers that a player was lost without a goodbye, and so may come back.
    pub(crate) fn record_loss(&mut self, player: PlayerId) {
        self.awaited.record_loss(player);
    }

    /// Extends the wait for lost players by a span in which this page was stalled.
    pub(crate) fn extend_deadlines(&mut self, span: Duration) {
        self.awaited.extend_deadlines(span);
    }

    /// The players that this host expects to reconnect, and the time at which it stops waiting; `None` after that time.
    /// Until then, the application should make no automatic decision while one of them is missing.
    #[must_use]
    pub fn awaited(&self, now: Instant) -> Option<(&[PlayerId], Instant)> {
        self.awaited.awaited(now)
    }
}
