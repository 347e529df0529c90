//! The players for whom a host waits, because they may be about to find it.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::id::PlayerId;
use protocol::limits::PLAYERS;
use protocol::time::Instant;

use crate::limits;

/// Whom a host has lost, and for whom it waits.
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
        Self { lost: Vec::new(), players, until: now + limits::NEW_HOST_PATIENCE }
    }

    pub(super) fn record_loss(&mut self, player: PlayerId) {
        if !self.lost.contains(&player) && self.lost.len() < PLAYERS {
            self.lost.push(player);
        }
    }

    /// Somebody has found this host, which was alone. The others whom it had lost may come back too.
    pub(super) fn wait_for_lost(&mut self, now: Instant) {
        core::mem::take(&mut self.players).into_iter().for_each(|it| self.record_loss(it));
        *self = Self::new(core::mem::take(&mut self.lost), now);
    }

    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        self.until = self.until + span;
    }

    pub(super) fn awaited(&self, now: Instant) -> Option<(&[PlayerId], Instant)> {
        (self.until > now).then_some((&self.players, self.until))
    }
}
