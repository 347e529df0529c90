//! How a host and a guest come to show the same time.
//!
//! The host announces how its time relates to the room's clock, which the guest [estimates](crate::clock) from its
//! pings. The guest follows, unless it knows better. Then it objects with what it knows, and the host takes that in as far
//! as its own measurements allow.

use seesaw_protocol::time::Instant;

use super::Time;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::role::Relation;
use crate::room::View;
use crate::shared::frame::{Announcement, Frame, Objection};
use crate::shared::limits::{DRIFT_DIVISOR, MAX_UNANNOUNCED_CLOCK_JUMP, OBJECTION_INTERVAL};
use crate::shared::measurement::{Basis, Interval};

/// What the two pages of one link have told each other.
#[derive(Debug, Default)]
pub(in crate::shared) struct Agreement {
    sent: Option<Announcement>,
    /// The peer's last announcement, and when it arrived.
    received: Option<(Announcement, Instant)>,
    next_objection_at: Instant,
}

impl Agreement {
    pub(in crate::shared) const fn receive_announcement(&mut self, now: Instant, it: Announcement) {
        self.received = Some((it, now));
    }

    /// Takes in what a guest knows, unless the host's own measurements contradict it.
    pub(in crate::shared) fn receive_objection(
        &mut self,
        now: Instant,
        objection: Objection,
        time: &mut Time,
    ) {
        // If the objection was slow and so says little, the guest objects again to a fresh announcement.
        self.sent = None;

        if objection.announced_at < time.woke_at {
            // The host's local time has stood still since, so the objection can be of any age.
            return;
        }
        let written_after = objection.announced_at + objection.waited;
        let Some(theirs) = time.on_arrival(now, written_after, objection.interval) else { return };
        match (objection.basis, time.basis()) {
            (Basis::Measured, _) => {
                let known = time.interval(now).unwrap_or(theirs);
                if let Some(narrowed) = known.intersection(theirs) {
                    time.confine(now, narrowed);
                }
            }
            (Basis::Remembered, Basis::Device) => {
                time.set(now, theirs.middle());
                time.is_remembered = true;
            }
            _ => {}
        }
    }

    /// A host announces its time if that has changed. A guest follows its host's time, or objects.
    pub(in crate::shared) fn advance(
        &mut self,
        link: LinkId,
        time: &mut Time,
        view: &View<'_>,
        out: &mut Outbox,
    ) {
        match view.role.relation_to(link) {
            Relation::Guest => self.announce(link, time, view, out),
            Relation::Host => self.follow(link, time, view, out),
            Relation::Other => {}
        }
    }

    fn announce(&mut self, link: LinkId, time: &Time, view: &View<'_>, out: &mut Outbox) {
        let present = Announcement {
            local: view.now,
            room_time: view.clock.shared(view.now),
            time: time.at(view.now),
            basis: time.basis(),
        };
        let is_known = self.sent.is_some_and(|sent| {
            let known = sent.time_at(present.room_time);
            let known = Interval { earliest: known, latest: known };
            sent.basis == present.basis
                && known.widened(MAX_UNANNOUNCED_CLOCK_JUMP).contains(present.time)
        });
        if !is_known {
            self.sent = Some(present);
            Frame::Time(present).send(link, out);
        }
    }

    fn follow(&mut self, link: LinkId, time: &mut Time, view: &View<'_>, out: &mut Outbox) {
        let now = view.now;
        let Some((announcement, received_at)) = self.received else { return };
        if view.clock.sampled_at().is_none_or(|sampled_at| sampled_at < time.woke_at) {
            // The estimate of the room's clock is that of another host, or has stood still during a sleep.
            return;
        }

        let hosts_time = announcement.time_at(view.clock.shared(now));
        let measured = time.interval(now);
        let may_follow = match measured {
            // The estimate of the room's clock, and the host's view of an objection, can be off by a round trip.
            Some(interval) => {
                let round_trip = view.round_trip(view.identity.me.player).unwrap_or_default();
                interval.widened(round_trip).contains(hosts_time)
            }
            None => announcement.basis >= time.basis(),
        };
        if may_follow {
            time.set(now, hosts_time);
            return;
        }

        if let Some(interval) = measured {
            // The page may have followed the host to the edge of its interval.
            time.confine(now, interval);
        }
        if now >= self.next_objection_at {
            self.next_objection_at = now + OBJECTION_INTERVAL;
            let waited = now.saturating_since(received_at);
            let own = Interval { earliest: time.at(now), latest: time.at(now) };
            let objection = Objection {
                announced_at: announcement.local,
                waited: waited.saturating_sub(waited / DRIFT_DIVISOR),
                interval: measured.unwrap_or(own),
                basis: time.basis(),
            };
            Frame::Objection(objection).send(link, out);
        }
    }
}
