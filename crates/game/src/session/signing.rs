//! This player's signatures. The shell makes them, and the session goes on meanwhile. An entry of the
//! state that needs a signature is kept to itself until then.

use alloc::vec::Vec;

use proof::key::{Signature, SignedBy, Statement};
use protocol::delta::{Delta, Profile, StampedProfile};
use protocol::membership::Member;
use protocol::peer::Message;
use protocol::stage::{Claim, RoundId};
use protocol::time::Instant;

use super::Session;
use super::rhythm::Rhythm;
use crate::limits;
use crate::output::Command;
use crate::state::Span;
use crate::writer::Writer;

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
        } else if let Some((_, writer)) =
            self.writers.iter_mut().find(|(_, writer)| writer.unsigned() == Some(statement))
        {
            writer.sign(signed_by);
            let round = writer.round();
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

    /// Forgets this replica's own entries of a round, some time after the state has lost them.
    pub(super) fn advance_own_entries(&mut self, now: Instant) {
        let (state, me) = (self.replicated.state(), self.me);
        self.writers.retain_mut(|(kept_until, writer)| {
            if !state.commitments(writer.round(), me).is_empty() {
                *kept_until = now + limits::OWN_ENTRIES;
            }
            *kept_until > now
        });
    }

    /// Commits this replica to the hash chains with which it proves its count of a round.
    pub(super) fn commit(&mut self, now: Instant, span: Span) {
        if !self.state().roster().contains(&self.me.player) {
            return;
        }
        if self.writer_mut(span.round).is_none() {
            if self.writers.len() >= limits::OWN_ROUNDS {
                return;
            }
            let length = span.ends_at.saturating_since(span.starts_at);
            let writer = Writer::new(span.round, self.me, &self.secret, length);
            if let Some(statement) = writer.unsigned() {
                self.outbox.command(Command::Sign { statement });
            }
            self.writers.push((now + limits::OWN_ENTRIES, writer));
            self.rhythm = Rhythm::default();
        }
        self.merge_own(span.round);
    }

    /// This replica's entries of a round, if it plays or has played it.
    pub(super) fn writer_mut(&mut self, round: RoundId) -> Option<&mut Writer> {
        self.writers.iter_mut().map(|(_, writer)| writer).find(|writer| writer.round() == round)
    }

    /// Takes this replica's own entries of a round into its state. The state may lack them even if they are
    /// old, since the replica may have [started over](super::start_over).
    pub(super) fn merge_own(&mut self, round: RoundId) {
        let writer = self.writers.iter().map(|(_, writer)| writer).find(|it| it.round() == round);
        let missing = writer.filter(|writer| !writer.is_known_to(self.state()));
        if let Some(writer) = missing {
            let delta = self.buffers.take_delta(round, |entries| writer.write(entries));
            self.merge(&delta, None);
            self.buffers.give_back_delta(delta);
        }
    }
}
