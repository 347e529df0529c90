//! Signatures in the messages of a peer. The shell verifies them before anything of the message is
//! believed.

use alloc::vec::Vec;

use proof::key::{Check, SignedBy, Statement};
use protocol::delta::{Delta, RoundDelta, Seal, StampedProfile};
use protocol::id::{GameId, PlayerId};
use protocol::membership::{Member, Removal};
use protocol::peer::{Hello, Message};
use protocol::stage::Claim;
use protocol::time::Instant;

use super::Session;
use super::links::{Greeting, Link, Peer};
use crate::input::LinkId;
use crate::limits;
use crate::output::{Command, RefusalReason};
use crate::state::GameState;

/// A message that carries no signature, or whose signatures were all found valid.
#[derive(Debug)]
pub(super) struct Verified(Message);

impl Verified {
    /// The message that the shell has verified.
    pub(super) fn by_shell(message: Message) -> Self {
        Self(message)
    }

    pub(super) fn into_message(self) -> Message {
        self.0
    }
}

impl Session {
    /// Returns the message if it carries no signature. Otherwise has the shell verify it, or refuses
    /// it. Signed messages come on the control channel only.
    pub(super) fn verify(
        &mut self,
        now: Instant,
        id: LinkId,
        message: Message,
    ) -> Option<Verified> {
        let checks = match self.checks(id, &message) {
            Ok(checks) => checks,
            Err(reason) => {
                self.refuse(now, id, reason);
                return None;
            }
        };
        // A host passes a guest's proofs on to the others. So it accepts half as many as they accept from it.
        let weight = if self.is_host() && self.presence.players().len() > 2 { 2 } else { 1 };
        let signatures = checks.len() + self.hashes(&message) / limits::HASHES_PER_SIGNATURE;
        // Before a peer has proved who it is, it sends one message with signatures.
        if let Some(player) = self.links.peer(id).map(Peer::player)
            && !self.links.account(now, player).admit_signatures(now, weight * signatures)
        {
            self.refuse(now, id, RefusalReason::Flood);
            return None;
        }
        if checks.is_empty() {
            return Some(Verified(message));
        }
        self.links.get_mut(id)?.start_verification(message);
        self.outbox.command(Command::Verify { link: id, checks });
        None
    }

    /// The signatures that a message carries.
    fn checks(&self, id: LinkId, message: &Message) -> Result<Vec<Check>, RefusalReason> {
        let mut checks = Checks { game: self.game, held: self.state(), list: Vec::new() };
        match message {
            Message::Proof { signature, .. } => {
                let greeting = self.links.get(id).and_then(Link::greeting);
                let awaited = greeting.and_then(Greeting::awaited_proof);
                let (hello, statement) = awaited.ok_or(RefusalReason::OutOfPlace)?;
                checks.list.push(Check { key: hello.key, statement, signature: *signature });
                checks.add_hello(hello)?;
            }
            Message::Claim(claim) => checks.add_claim(Some(*claim))?,
            Message::Digest(digest) => checks.add_claim(digest.claim)?,
            Message::Delta(delta) | Message::Push { delta, .. } => checks.add_delta(delta)?,
            _ => {}
        }
        Ok(checks.list)
    }

    /// How many hashes it takes to check the seals of a message.
    fn hashes(&self, message: &Message) -> usize {
        let (Message::Delta(delta) | Message::Push { delta, .. }) = message else { return 0 };
        let seals = |round: &RoundDelta| {
            let known = |seal: &Seal| self.state().unused(round.round, seal.replica);
            let hashes = round.seals.iter().map(|seal| seal.unused.saturating_sub(known(seal)));
            hashes.fold(0, u32::saturating_add)
        };
        let hashes = delta.rounds.iter().map(seals).fold(0, u32::saturating_add);
        usize::try_from(hashes).unwrap_or(usize::MAX)
    }
}

/// Collects the signatures of entries, but for those that the state holds already.
struct Checks<'a> {
    game: GameId,
    held: &'a GameState,
    list: Vec<Check>,
}

impl Checks<'_> {
    fn add_hello(&mut self, hello: &Hello) -> Result<(), RefusalReason> {
        let player = hello.replica().player;
        self.add_request(player, hello.request)?;
        if hello.profile.signed_by.is_some() {
            self.add_profile(player, &hello.profile)?;
        }
        self.add_claim(hello.claim)
    }

    fn add_delta(&mut self, delta: &Delta) -> Result<(), RefusalReason> {
        self.add_claim(delta.claim)?;
        for member in &delta.members {
            self.add_request(member.player, member.request)?;
        }
        for removal @ &Removal { player, term, signed_by } in &delta.removals {
            if self.held.removal(player) != Some(removal) {
                self.add(term.host.player, Removal::statement(player, term), Some(signed_by))?;
            }
        }
        for (player, profile) in &delta.profiles {
            self.add_profile(*player, profile)?;
        }
        for round in &delta.rounds {
            for commitment in &round.commitments {
                if !self.held.commitments(round.round, commitment.replica).contains(commitment) {
                    let statement = commitment.statement(round.round);
                    self.add(commitment.replica.player, statement, commitment.signed_by)?;
                }
            }
        }
        Ok(())
    }

    fn add_claim(&mut self, claim: Option<Claim>) -> Result<(), RefusalReason> {
        match claim {
            Some(Claim { term, signed_by })
                if signed_by.is_none() || claim != self.held.claim() =>
            {
                self.add(term.host.player, term.statement(), signed_by)
            }
            _ => Ok(()),
        }
    }

    fn add_request(
        &mut self,
        player: PlayerId,
        request: Option<SignedBy>,
    ) -> Result<(), RefusalReason> {
        if request.is_some() && self.held.member(player).is_some_and(|it| it.request == request) {
            return Ok(());
        }
        self.add(player, Member::statement(player), request)
    }

    fn add_profile(
        &mut self,
        player: PlayerId,
        profile: &StampedProfile,
    ) -> Result<(), RefusalReason> {
        if self.held.stamped_profile(player).as_ref() == Some(profile) {
            return Ok(());
        }
        self.add(player, profile.statement(player), profile.signed_by)
    }

    /// Adds a player's signature of a statement. A missing signature counts as false, and so does one with another
    /// player's key.
    fn add(
        &mut self,
        player: PlayerId,
        statement: Statement,
        signed_by: Option<SignedBy>,
    ) -> Result<(), RefusalReason> {
        let is_players = |signed_by: &SignedBy| PlayerId::of(self.game, signed_by.key) == player;
        let SignedBy { key, signature } =
            signed_by.filter(is_players).ok_or(RefusalReason::FalseSignature)?;
        self.list.push(Check { key, statement, signature });
        Ok(())
    }
}
