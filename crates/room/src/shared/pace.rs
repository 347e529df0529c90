//! Spaces the frames of one kind on one link, so that a busy application never looks like a flood.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use super::limits;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::role::Relation;
use crate::room::View;

/// A rate limiter that allows short bursts (the generic cell rate algorithm).
#[derive(Debug, Default)]
pub(super) struct Pacer {
    /// When the next frame would be sent if all earlier frames had been spaced by their full intervals.
    next_frame_at: Instant,
}

impl Pacer {
    /// Returns whether a frame may leave now, and counts it if so. Otherwise asks to be woken when it may.
    pub(super) fn try_acquire(
        &mut self,
        link: LinkId,
        interval: Duration,
        view: &View<'_>,
        out: &mut Outbox,
    ) -> bool {
        // Two kinds of peer get at most one frame per `QUIET_PERIOD`. A silent peer's page may be frozen, so frames
        // would pile up in its browser. A peer that is neither this page's host nor its guest may be a former host,
        // which would otherwise get each change once from every guest.
        let heard_at = view.peers.get(link).map_or(view.now, |peer| peer.liveness().heard_at());
        let is_standby = view.role.relation_to(link) == Relation::Other;
        let is_throttled = is_standby || heard_at + limits::QUIET_PERIOD <= view.now;
        if is_throttled && self.next_frame_at + limits::QUIET_PERIOD > view.now {
            out.wake_at(self.next_frame_at + limits::QUIET_PERIOD);
            return false;
        }
        if self.next_frame_at > view.now + limits::MAX_BURST {
            // Sending is already as far ahead of the schedule as a burst may be.
            out.wake_at(self.next_frame_at - limits::MAX_BURST);
            return false;
        }

        self.next_frame_at = self.next_frame_at.max(view.now) + interval;
        true
    }
}

/// The mean time between two frames that are `shortest` apart in a small room. It grows in a crowded room, which bounds
/// the host's total rate.
pub(super) fn interval(shortest: Duration, view: &View<'_>) -> Duration {
    let players = u32::try_from(view.presence().players().len()).unwrap_or(u32::MAX);
    shortest.max(limits::INTERVAL_PER_PLAYER * players)
}
