//! Signatures in the messages of a peer. The shell verifies them before anything of the message is
//! believed.

use alloc::vec::Vec;

use seesaw_proof::key::{Check, SignedBy, Statement};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::peer::{Hello, Message};
use seesaw_protocol::profile::StampedProfile;
use seesaw_protocol::term::Claim;

use super::handshake_state::Handshake;
use crate::output::RefusalReason;
use crate::state::RoomState;

/// The signatures of the room that a message carries. Signed messages come on the control channel only.
pub(super) fn checks(
    room: RoomId,
    state: &RoomState,
    handshake: Option<&Handshake>,
    message: &Message,
) -> Result<Checks, RefusalReason> {
    let mut checks = Checks { room, signatures: Vec::new(), extra_cost: 0 };
    match message {
        Message::Proof { signature, .. } => {
            let awaited = handshake.and_then(Handshake::awaited_proof);
            let (hello, statement) = awaited.ok_or(RefusalReason::OutOfPlace)?;
            checks.signatures.push(Check { key: hello.key, statement, signature: *signature });
            checks.add_hello(state, hello)?;
        }
        Message::Claim(claim) => checks.add_claim(state, Some(*claim))?,
        Message::Digest(claim) => checks.add_claim(state, *claim)?,
        Message::Delta(delta, _) => checks.add_delta(state, delta)?,
        // The signatures of a hello are checked with the proof that follows it.
        Message::Hello(_)
        | Message::Refused(_)
        | Message::Bye
        | Message::Ping { .. }
        | Message::Pong { .. }
        | Message::HandOver
        | Message::Suspect(_)
        | Message::Presence(..)
        | Message::Data(_)
        | Message::Unknown => {}
    }
    Ok(checks)
}

/// Collects the signatures to verify, skipping entries that the state already holds.
#[derive(Debug)]
pub struct Checks {
    room: RoomId,
    signatures: Vec<Check>,
    extra_cost: usize,
}

impl Checks {
    /// Adds a player's signature of a statement.
    ///
    /// # Errors
    ///
    /// [`RefusalReason::FalseSignature`] if the signature is missing, or was made with another player's key.
    pub fn add(
        &mut self,
        player: PlayerId,
        statement: Statement,
        signed_by: Option<SignedBy>,
    ) -> Result<(), RefusalReason> {
        let Some(SignedBy { key, signature }) = signed_by else {
            return Err(RefusalReason::FalseSignature);
        };
        if PlayerId::of(self.room, key) != player {
            return Err(RefusalReason::FalseSignature);
        }
        self.signatures.push(Check { key, statement, signature });
        Ok(())
    }

    /// Charges the sender for other checks of its message, which take as long as verifying this many `signatures`.
    pub const fn add_work(&mut self, signatures: usize) {
        self.extra_cost = self.extra_cost.saturating_add(signatures);
    }

    /// The signatures, and the cost of checking the message, counted in signatures.
    pub(super) fn finish(self) -> (Vec<Check>, usize) {
        let cost = self.signatures.len().saturating_add(self.extra_cost);
        (self.signatures, cost)
    }

    /// Adds the signatures of a hello. An unsigned profile is allowed, because a hello does not wait for that
    /// signature. The host does not merge such a profile.
    fn add_hello(&mut self, state: &RoomState, hello: &Hello) -> Result<(), RefusalReason> {
        let player = hello.replica().player;
        self.add_request(state, player, hello.request)?;
        if hello.profile.signed_by.is_some() {
            self.add_profile(state, player, &hello.profile)?;
        }
        self.add_claim(state, hello.claim)
    }

    fn add_delta(&mut self, state: &RoomState, delta: &RoomDelta) -> Result<(), RefusalReason> {
        self.add_claim(state, delta.claim)?;
        for member in &delta.members {
            self.add_request(state, member.player, member.request)?;
        }
        for removal in &delta.removals {
            let Removal { player, term, signed_by } = *removal;
            if state.removal(player) != Some(removal) {
                self.add(term.host.player, Removal::statement(player, term), Some(signed_by))?;
            }
        }
        for (player, profile) in &delta.profiles {
            self.add_profile(state, *player, profile)?;
        }
        Ok(())
    }

    /// Adds the holder's signature of a claim, unless the state already has the claim with that signature.
    fn add_claim(&mut self, state: &RoomState, claim: Option<Claim>) -> Result<(), RefusalReason> {
        let Some(Claim { term, signed_by }) = claim else { return Ok(()) };
        let is_verified = signed_by.is_some() && claim == state.claim();
        if is_verified {
            return Ok(());
        }
        self.add(term.host.player, term.statement(), signed_by)
    }

    /// Adds the signature of a player's request to join, unless the state already has that signature.
    fn add_request(
        &mut self,
        state: &RoomState,
        player: PlayerId,
        request: Option<SignedBy>,
    ) -> Result<(), RefusalReason> {
        let is_verified = request.is_some()
            && state.member(player).is_some_and(|member| member.request == request);
        if is_verified {
            return Ok(());
        }
        self.add(player, Member::statement(player), request)
    }

    /// Adds a player's signature of its profile, unless the state already has exactly that profile.
    fn add_profile(
        &mut self,
        state: &RoomState,
        player: PlayerId,
        profile: &StampedProfile,
    ) -> Result<(), RefusalReason> {
        if state.stamped_profile(player).as_ref() == Some(profile) {
            return Ok(());
        }
        self.add(player, profile.statement(player), profile.signed_by)
    }
}
