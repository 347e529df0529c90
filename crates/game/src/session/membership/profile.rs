//! This player's hello, request to join and profile. The shell signs them asynchronously.

use alloc::vec::Vec;

use proof::hash::{Purpose, hash, truncated};
use proof::key::{SignedBy, Statement};
use protocol::delta::{Delta, Profile, StampedProfile};
use protocol::limits::PROTOCOL_VERSION;
use protocol::membership::Member;
use protocol::peer::Hello;
use protocol::stage::RoundId;

use super::{Facts, Membership};
use crate::input::LinkId;
use crate::output::Command;
use crate::session::identity::Identity;
use crate::session::outbox::Outbox;
use crate::state::GameState;

impl Membership {
    /// Asks the shell to sign this player's request to join.
    pub(crate) fn sign_request(&self, out: &mut Outbox) {
        out.command(Command::Sign { statement: Member::statement(self.me) });
    }

    /// The hello with which this player introduces itself on a link.
    pub(crate) fn hello(&self, id: LinkId, identity: &Identity, facts: &Facts) -> Hello {
        // No other link of this session has this id, and no other session has this secret.
        let random = hash(Purpose::Nonce, &[&identity.secret.0, &id.0.to_be_bytes()]);
        Hello {
            version: PROTOCOL_VERSION,
            game: identity.game,
            key: identity.key,
            nonce: Hello::latest_nonce(truncated(random)),
            incarnation: identity.me.incarnation,
            request: self.request,
            profile: self.profile.clone(),
            claim: facts.state.claim(),
            has_guests: facts.part.is_host() && facts.peers.has_any_besides(self.me),
        }
    }

    /// The `chosen` profile, but with the present `mechanical_in`, which a player can't choose.
    pub(crate) fn with_choice(&self, chosen: Profile) -> Profile {
        Profile { mechanical_in: self.profile.profile.mechanical_in, ..chosen }
    }

    /// The present profile, marked for a round in which a program may have pressed the keys.
    pub(crate) fn with_mechanical(&self, round: RoundId) -> Profile {
        Profile { mechanical_in: Some(round), ..self.profile.profile.clone() }
    }

    /// The present profile if `delta` has a profile of this player, which may come from an earlier page and replace it.
    pub(crate) fn profile_to_restore(&self, delta: &Delta) -> Option<Profile> {
        delta.profiles.iter().any(|&(of, _)| of == self.me).then(|| self.profile.profile.clone())
    }

    /// If the profile has changed, asks the shell to sign it and returns it as a delta.
    pub(crate) fn set_profile(
        &mut self,
        profile: Profile,
        state: &GameState,
        out: &mut Outbox,
    ) -> Option<Delta> {
        let stamp = match state.stamped_profile(self.me) {
            Some(held) if held.profile == profile => {
                self.profile = held;
                return None;
            }
            Some(held) => held.stamp.saturating_add(1),
            // The state has lost the profile, but the other players still have it.
            None if self.profile.profile == profile && self.profile.signed_by.is_some() => {
                return None;
            }
            None => self.profile.stamp.saturating_add(u32::from(self.profile.profile != profile)),
        };
        self.profile = StampedProfile { stamp, profile, signed_by: None };
        out.command(Command::Sign { statement: self.profile.statement(self.me) });
        Some(self.profile_delta())
    }

    pub(crate) fn profile_delta(&self) -> Delta {
        Delta { profiles: Vec::from([(self.me, self.profile.clone())]), ..Delta::default() }
    }

    /// Applies a signature to this player's request, its profile or a removal. Returns the delta to merge, if any.
    pub(crate) fn sign(
        &mut self,
        statement: Statement,
        signed_by: SignedBy,
        facts: &Facts,
    ) -> Option<Delta> {
        if Member::statement(self.me) == statement {
            self.request = Some(signed_by);
            // The player who made the game entered itself as a member before its request was signed.
            let own = facts.state.member(self.me).filter(|own| own.request.is_none())?;
            let members = Vec::from([Member { request: self.request, ..own }]);
            Some(Delta { members, ..Delta::default() })
        } else if self.profile.statement(self.me) == statement {
            self.profile.signed_by = Some(signed_by);
            Some(self.profile_delta())
        } else {
            let removal = self.sign_removal(statement, signed_by)?;
            facts.part.is_host().then_some(removal)
        }
    }
}
