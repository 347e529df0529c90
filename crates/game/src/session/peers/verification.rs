//! Signatures in the messages of a peer. The shell verifies them before anything of the message is
//! believed.

use alloc::vec::Vec;

use proof::key::{Check, SignedBy, Statement};
use protocol::delta::{Delta, RoundDelta, Seal, StampedProfile};
use protocol::id::{GameId, PlayerId};
use protocol::membership::{Member, Removal};
use protocol::peer::{Hello, Message};
use protocol::stage::Claim;

use super::greeting::Greeting;
use crate::output::RefusalReason;
use crate::state::GameState;

/// The signatures that a message carries. Signed messages come on the control channel only.
pub(super) fn checks(
    game: GameId,
    held: &GameState,
    greeting: Option<&Greeting>,
    message: &Message,
) -> Result<Vec<Check>, RefusalReason> {
    let mut checks = Checks { game, held, list: Vec::new() };
    match message {
        Message::Proof { signature, .. } => {
            let awaited = greeting.and_then(Greeting::awaited_proof);
            let (hello, statement) = awaited.ok_or(RefusalReason::OutOfPlace)?;
            checks.list.push(Check { key: hello.key, statement, signature: *signature });
            checks.add_hello(hello)?;
        }
        Message::Claim(claim) => checks.add_claim(Some(*claim))?,
        Message::Digest(digest) => checks.add_claim(digest.claim)?,
        Message::Delta(delta) | Message::Push { delta, .. } => checks.add_delta(delta)?,
        // The signatures of a hello are checked with the proof that follows it.
        Message::Hello(_)
        | Message::Refused(_)
        | Message::Bye
        | Message::Ping { .. }
        | Message::Pong { .. }
        | Message::Checksum(_)
        | Message::Pull { .. }
        | Message::HandOver
        | Message::Suspect(_)
        | Message::Presence { .. }
        | Message::Vote { .. }
        | Message::Gesture(_)
        | Message::Gestures(_)
        | Message::Counts { .. }
        | Message::Broadcast { .. }
        | Message::SealHash { .. } => {}
    }
    Ok(checks.list)
}

/// How many hashes it takes to check the seals of a message.
pub(super) fn hashes(state: &GameState, message: &Message) -> usize {
    let (Message::Delta(delta) | Message::Push { delta, .. }) = message else { return 0 };
    let seals = |round: &RoundDelta| {
        let known = |seal: &Seal| state.unused(round.round, seal.replica);
        let hashes = round.seals.iter().map(|seal| seal.unused.saturating_sub(known(seal)));
        hashes.fold(0, u32::saturating_add)
    };
    let hashes = delta.rounds.iter().map(seals).fold(0, u32::saturating_add);
    usize::try_from(hashes).unwrap_or(usize::MAX)
}

/// Collects the signatures to verify, skipping entries that the state already holds.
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
