//! This player's hello, request to join and profile. The shell signs them asynchronously.

use alloc::vec::Vec;

use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::limits::PROTOCOL_VERSION;
use seesaw_protocol::membership::Member;
use seesaw_protocol::peer::Hello;
use seesaw_protocol::profile::{Profile, StampedProfile};
use seesaw_protocol::term::Claim;

use super::{Context, Membership};
use crate::identity::Identity;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::Command;
use crate::state::RoomState;

impl Membership {
    /// Asks the shell to sign this player's request to join.
    pub(crate) fn sign_request(&self, out: &mut Outbox) {
        out.command(Command::Sign { statement: Member::statement(self.me) });
    }

    /// The hello with which this player introduces itself on a link.
    pub(crate) fn hello(
        &self,
        id: LinkId,
        identity: &Identity,
        claim: Option<Claim>,
        has_guests: bool,
    ) -> Hello {
        // The nonce is unique: no other link of this session has this id, and no other session has this secret.
        let random = hash(Purpose::Nonce, &[&identity.secret.0, &id.0.to_be_bytes()]);
        Hello {
            version: PROTOCOL_VERSION,
            room: identity.room,
            application: identity.application,
            key: identity.key,
            nonce: truncated(random).into(),
            incarnation: identity.me.incarnation,
            request: self.request,
            profile: self.profile.clone(),
            claim,
            has_guests,
        }
    }

    /// This player's profile.
    #[must_use]
    pub const fn profile(&self) -> &Profile {
        &self.profile.profile
    }

    /// Returns this player's current profile if `delta` may have overwritten it, so that the caller can set it again. A
    /// profile of this player in a peer's delta may come from before a reload.
    pub(crate) fn profile_to_restore(&self, delta: &RoomDelta) -> Option<Profile> {
        let has_own_profile = delta.profiles.iter().any(|&(player, _)| player == self.me);
        has_own_profile.then(|| self.profile.profile.clone())
    }

    /// Sets this player's profile. If the profile has changed or was never signed, asks the shell to sign it, and
    /// returns the delta to merge.
    pub(crate) fn set_profile(
        &mut self,
        profile: Profile,
        state: &RoomState,
        out: &mut Outbox,
    ) -> Option<RoomDelta> {
        let stamp = match state.stamped_profile(self.me) {
            Some(stored) if stored.profile == profile => {
                self.profile = stored;
                return None;
            }
            // The higher stamp wins when profiles are merged.
            Some(stored) => stored.stamp.saturating_add(1),
            None if self.profile.profile != profile => self.profile.stamp.saturating_add(1),
            // The state has lost the profile, but the other players still have it.
            None if self.profile.signed_by.is_some() => return None,
            // The profile is unchanged, but has never been signed.
            None => self.profile.stamp,
        };

        self.profile = StampedProfile { stamp, profile, signed_by: None };
        out.command(Command::Sign { statement: self.profile.statement(self.me) });
        Some(self.profile_delta())
    }

    pub(crate) fn profile_delta(&self) -> RoomDelta {
        RoomDelta { profiles: Vec::from([(self.me, self.profile.clone())]), ..RoomDelta::default() }
    }

    /// Applies a signature to this player's request, its profile or a removal. Returns the delta to merge, if any.
    pub(crate) fn apply_signature(
        &mut self,
        statement: Statement,
        signed_by: SignedBy,
        context: &Context,
    ) -> Option<RoomDelta> {
        if Member::statement(self.me) == statement {
            self.request = Some(signed_by);
            // The player who made the room entered itself as a member before its request was signed.
            if let Some(own) = context.state.member(self.me)
                && own.request.is_none()
            {
                let members = Vec::from([Member { request: self.request, ..own }]);
                return Some(RoomDelta { members, ..RoomDelta::default() });
            }
            return None;
        }

        if self.profile.statement(self.me) == statement {
            self.profile.signed_by = Some(signed_by);
            return Some(self.profile_delta());
        }

        let removal = self.complete_removal(statement, signed_by);
        // The removal is dropped if this player has stepped down while the shell was signing it.
        if context.role.is_host() { removal } else { None }
    }
}
