//! This player's signatures. The shell makes them, and the session goes on meanwhile. An entry of the
//! state that needs a signature is kept to itself until then.

use alloc::vec::Vec;

use proof::key::{Signature, SignedBy, Statement};
use protocol::delta::{Delta, Profile, StampedProfile};
use protocol::membership::Member;
use protocol::peer::Message;
use protocol::stage::Claim;
use protocol::time::Instant;

use super::Session;
use crate::output::Command;

impl Session {
    /// A statement of this player was signed.
    pub(super) fn handle_signed(
        &mut self,
        now: Instant,
        statement: Statement,
        signature: Signature,
    ) {
        if let Some(id) = self.links.record_own_proof(statement) {
            let invitation = self.invite_codes.prove(statement);
            let proof = Message::Proof { signature, invitation };
            self.outbox.send(id, proof);
            self.conclude_handshake(now, id);
            return;
        }
        let signed_by = SignedBy { key: self.key, signature };
        self.outbox.sign(statement, signed_by);
        if let Some(term) = self.state().host_term().filter(|term| term.statement() == statement) {
            let claim = Some(Claim { term, signed_by: Some(signed_by) });
            self.merge(&Delta { claim, ..Delta::default() }, None);
        } else if Member::statement(self.me.player) == statement {
            self.take_request(signed_by);
        } else if self.profile.statement(self.me.player) == statement {
            self.profile.signed_by = Some(signed_by);
            self.merge_own_profile();
        } else if let Some(round) = self.writers.sign(statement, signed_by) {
            self.merge_own(round);
        } else {
            self.remove(now, statement, signed_by);
        }
    }

    /// This player's request to join is signed. If it has made the game, it has entered itself without it.
    fn take_request(&mut self, request: SignedBy) {
        self.request = Some(request);
        if let Some(own) = self.state().member(self.me.player).filter(|own| own.request.is_none()) {
            let members = Vec::from([Member { request: self.request, ..own }]);
            self.merge(&Delta { members, ..Delta::default() }, None);
        }
    }

    /// Has the highest term signed, if it lacks its signature. Only a term of this player can lack it.
    pub(super) fn sign_own_claim(&mut self) {
        if let Some(Claim { term, signed_by: None }) = self.state().claim() {
            self.outbox.command(Command::Sign { statement: term.statement() });
        }
    }

    /// Writes this player's profile, if it has changed.
    pub(super) fn set_profile(&mut self, profile: Profile) {
        let me = self.me.player;
        let stamp = match self.state().stamped_profile(me) {
            Some(held) if held.profile == profile => {
                self.profile = held;
                return;
            }
            Some(held) => held.stamp.saturating_add(1),
            // The state has lost the profile, but the other players still have it.
            None if self.profile.profile == profile && self.profile.signed_by.is_some() => return,
            None => self.profile.stamp.saturating_add(u32::from(self.profile.profile != profile)),
        };
        self.profile = StampedProfile { stamp, profile, signed_by: None };
        self.outbox.command(Command::Sign { statement: self.profile.statement(me) });
        self.merge_own_profile();
    }

    /// Takes this player's own profile into its state.
    pub(super) fn merge_own_profile(&mut self) {
        let profiles = Vec::from([(self.me.player, self.profile.clone())]);
        self.merge(&Delta { profiles, ..Delta::default() }, None);
    }
}
