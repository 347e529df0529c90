//! Spaces the frames of one kind on one link, so that a busy application never looks like a flood.

use core::time::Duration;

use protocol::time::Instant;

use super::limits;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::role::Relation;
use crate::room::View;

/// A frame leaves at once, unless many have just left (the generic cell rate algorithm). A peer that is
/// [quiet](limits::QUIET) gets only few frames. So does a former host that is now a guest too, because it would
/// otherwise get each change once from every guest.
#[derive(Debug, Default)]
pub(super) struct Pace {
    /// When the next frame would leave if all so far had kept their intervals.
    due: Instant,
}

impl Pace {
    /// Returns whether a frame may leave now, and counts it if so. Otherwise asks to be woken when it may.
    pub(super) fn try_acquire(
        &mut self,
        link: LinkId,
        interval: Duration,
        view: &View<'_>,
        out: &mut Outbox,
    ) -> bool {
        let heard_at = view.peers.get(link).map_or(view.now, |peer| peer.liveness().heard_at());
        let is_standby = view.role.relation_to(link) == Relation::Other;
        let is_quiet = is_standby || heard_at + limits::QUIET <= view.now;
        if is_quiet && self.due + limits::QUIET > view.now {
            out.wake_at(self.due + limits::QUIET);
            return false;
        }
        if self.due > view.now + limits::BURST {
            // The burst is used up.
            out.wake_at(self.due - limits::BURST);
            return false;
        }

        // The interval grows in a crowded room, which bounds the host's total rate.
        let players = u32::try_from(view.presence().players().len()).unwrap_or(u32::MAX);
        self.due = self.due.max(view.now) + interval.max(limits::INTERVAL_PER_PLAYER * players);
        true
    }
}
