//! The players for whom a host waits, because they may be about to find it.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::time::Instant;

use crate::limits;

/// The players that a host has lost, and those that it currently waits for.
#[derive(Clone, Debug, Default)]
pub(super) struct Awaited {
    /// The players who were lost without a goodbye.
    lost: Vec<PlayerId>,
    players: Vec<PlayerId>,
    until: Instant,
}

impl Awaited {
    /// Waits for these players for some seconds.
    pub(super) fn new(players: Vec<PlayerId>, now: Instant) -> Self {
        Self { lost: Vec::new(), players, until: now + limits::NEW_HOST_TIMEOUT }
    }

    pub(super) fn record_loss(&mut self, player: PlayerId) {
        if !self.lost.contains(&player) && self.lost.len() < PLAYERS {
            self.lost.push(player);
        }
    }

    /// Starts a new wait, for the lost players and for those of the previous wait. A host that was alone calls this
    /// when somebody finds it, because the others may then come back too.
    pub(super) fn wait_for_lost(&mut self, now: Instant) {
        for player in core::mem::take(&mut self.players) {
            self.record_loss(player);
        }
        let lost = core::mem::take(&mut self.lost);
        *self = Self::new(lost, now);
    }

    /// Extends the wait by a span in which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        self.until = self.until + span;
    }

    /// The awaited players and the end of the wait, or `None` once the wait is over.
    pub(super) fn awaited(&self, now: Instant) -> Option<(&[PlayerId], Instant)> {
        (self.until > now).then_some((&self.players, self.until))
    }
}
