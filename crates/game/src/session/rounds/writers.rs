//! This replica's own entries of the rounds that it plays or has played.

use alloc::vec::Vec;

use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::id::Replica;
use seesaw_protocol::time::Instant;

use super::rhythm::Rhythm;
use crate::limits;
use crate::stage::RoundId;
use crate::state::GameState;
use crate::twist::Referee;
use crate::writer::Writer;

/// All that this page knows of its own presses in one round.
#[derive(Clone, Debug)]
pub(super) struct OwnRound {
    pub(super) writer: Writer,
    pub(super) rhythm: Rhythm,
    pub(super) referee: Referee,
    /// Until when this is kept if the state has lost the writer's entries.
    expires_at: Instant,
}

/// One writer for each round.
#[derive(Clone, Debug, Default)]
pub(super) struct Writers(Vec<OwnRound>);

impl Writers {
    pub(super) fn get(&self, round: RoundId) -> Option<&OwnRound> {
        self.0.iter().find(|own| own.writer.round() == round)
    }

    pub(super) fn get_mut(&mut self, round: RoundId) -> Option<&mut OwnRound> {
        self.0.iter_mut().find(|own| own.writer.round() == round)
    }

    /// Gives a signature to the writer that waits for it, and returns the writer's round.
    pub(super) fn sign(&mut self, statement: Statement, signed_by: SignedBy) -> Option<RoundId> {
        let writer = self.iter_mut().find(|writer| writer.unsigned() == Some(statement))?;
        writer.sign(signed_by);
        Some(writer.round())
    }

    /// Reveals the hidden entries of one writer whose round satisfies `may_reveal`. Returns that round.
    pub(super) fn reveal_one(&mut self, may_reveal: impl Fn(RoundId) -> bool) -> Option<RoundId> {
        for writer in self.iter_mut().filter(|writer| may_reveal(writer.round())) {
            let was_hidden = writer.reveal();
            if was_hidden {
                return Some(writer.round());
            }
        }
        None
    }

    /// Forgets the writers whose entries the state has lacked for [`limits::OWN_ENTRIES`]. They are kept for that long
    /// in case the host returns to their round, where a new writer would contradict the count of the old one.
    pub(super) fn expire(&mut self, now: Instant, state: &GameState, me: Replica) {
        self.0.retain_mut(|OwnRound { writer, expires_at, .. }| {
            let is_in_state = !state.commitments(writer.round(), me).is_empty();
            if is_in_state {
                *expires_at = now + limits::OWN_ENTRIES;
            }
            *expires_at > now
        });
    }

    /// Adds the writer that `make` returns, unless there are [`limits::OWN_ROUNDS`] already.
    pub(super) fn insert_with(
        &mut self,
        now: Instant,
        make: impl FnOnce() -> Writer,
    ) -> Option<&Writer> {
        if self.0.len() >= limits::OWN_ROUNDS {
            return None;
        }
        self.0.push(OwnRound {
            writer: make(),
            rhythm: Rhythm::default(),
            referee: Referee::default(),
            expires_at: now + limits::OWN_ENTRIES,
        });
        self.0.last().map(|own| &own.writer)
    }

    fn iter_mut(&mut self) -> impl Iterator<Item = &mut Writer> {
        self.0.iter_mut().map(|own| &mut own.writer)
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use seesaw_proof::key::Secret;
    use seesaw_protocol::id::PlayerId;

    use super::*;

    const START: Instant = Instant::from_micros(0);

    fn me() -> Replica {
        Replica { player: PlayerId::from_random(1), incarnation: 0 }
    }

    fn round(number: usize) -> RoundId {
        RoundId { match_no: number.try_into().unwrap(), round_no: 1 }
    }

    fn insert(writers: &mut Writers, number: usize) -> bool {
        let make = || Writer::new(round(number), me(), &Secret([7; 32]), Duration::ZERO);
        writers.insert_with(START, make).is_some()
    }

    #[test]
    fn a_host_that_calls_round_after_round_gets_a_bounded_number_of_writers() {
        let mut writers = Writers::default();
        assert!((0..limits::OWN_ROUNDS).all(|number| insert(&mut writers, number)));
        assert!(!insert(&mut writers, limits::OWN_ROUNDS));
        assert!(writers.get(round(0)).is_some(), "the first one stays");
    }

    #[test]
    fn a_writer_outlasts_its_entries_in_the_state_for_a_time() {
        let mut writers = Writers::default();
        let state = GameState::default();
        insert(&mut writers, 1);
        writers.expire(START + limits::OWN_ENTRIES - Duration::from_micros(1), &state, me());
        assert!(writers.get(round(1)).is_some());
        writers.expire(START + limits::OWN_ENTRIES, &state, me());
        assert!(writers.get(round(1)).is_none());
    }
}
