//! Carries the shared state over one link, in both directions.
//!
//! Each side subscribes once it takes the other for its host or its guest. When both have, each sends its
//! [opening](Value::opening). For a plain lattice, that is the whole state, or an empty one if the other has the same.
//! For a state that is edited in place, it is a summary, which the other side answers with what is lacking.
//!
//! From then on each side sends every delta that raises its state. That goes on for as long as the link lasts, whoever
//! hosts later. So the peer of such a link has all of this page's state, or is about to get it.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem::take;

use protocol::extension::{Feature, Notice};
use protocol::time::RoomTime;

use super::frame::{self, Frame};
use super::limits::{MERGED_BYTES, PART_BYTES, STATE_INTERVAL, WINDOW_BYTES};
use super::pace::Pace;
use super::value::{State, Value};
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::role::Relation;
use crate::room::View;

/// The state of both directions.
#[derive(Debug, Default)]
pub(super) struct Stream<T> {
    /// Whether this page has subscribed to the peer's state.
    has_subscribed: bool,
    peer: Subscriber,
    /// Whether all that the peer lacked is sent or waits, so that it needs only the deltas from now on.
    is_served: bool,
    /// The encoded delta that is being sent, and how many of its bytes have left.
    sending: Option<(Arc<[u8]>, usize)>,
    /// The join of the deltas that wait behind it. So a slow link costs no more memory than one state.
    waiting: Option<T>,
    /// The bytes that were sent and are not acknowledged yet.
    in_flight: usize,
    pace: Pace,
    /// The parts of the delta that is arriving.
    arriving: Vec<u8>,
    /// The bytes that have arrived and are not acknowledged yet.
    unacknowledged: usize,
    /// Whether the first delta has arrived, which has all that this page lacked.
    has_peers_state: bool,
}

/// How far the peer's subscription is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Subscriber {
    #[default]
    Absent,
    /// The peer has subscribed, and its state had this hash.
    Waiting(u64),
    /// This page's opening is sent, or is being sent.
    Opened,
}

/// Sending.
impl<T: State> Stream<T> {
    /// Joins a delta into the one that waits to be sent.
    pub(super) fn queue(&mut self, delta: &T) {
        if !self.is_served {
            // The peer's first delta is still to be computed, and will include this change.
            return;
        }
        match &mut self.waiting {
            Some(waiting) => _ = waiting.merge(delta),
            None => self.waiting = Some(delta.clone()),
        }
    }

    /// Subscribes if it is time, and sends as much as the window and the pace allow.
    pub(super) fn flush<V: Value<Delta = T>>(
        &mut self,
        link: LinkId,
        value: &mut V,
        reading: RoomTime,
        view: &View<'_>,
        out: &mut Outbox,
    ) {
        if !self.has_subscribed && view.role.relation_to(link) != Relation::Other {
            self.has_subscribed = true;
            // The features go first, so that the peer knows them before it sends its first part.
            view.peers.notify(link, &Notice::Understands(Feature::Readings), out);
            view.peers.notify(link, &Notice::Understands(Feature::People), out);
            Frame::Subscribe { hash: value.hash() }.send(link, out);
        }

        if self.has_subscribed
            && let Subscriber::Waiting(hash) = self.peer
        {
            self.peer = Subscriber::Opened;
            if !V::HAS_SUMMARIES {
                // This opening holds all that the peer lacks. With summaries, `receive_part` serves the peer.
                self.is_served = true;
            }
            self.sending = Some((value.opening(hash), 0));
        }

        while self.can_send() {
            if !self.pace.try_acquire(link, STATE_INTERVAL, view, out) {
                break;
            }
            self.send_part(link, reading, view, out);
        }
    }

    /// Sends as much as the window allows, because the link is about to end.
    pub(super) fn flush_at_once(
        &mut self,
        link: LinkId,
        reading: RoomTime,
        view: &View<'_>,
        out: &mut Outbox,
    ) {
        while self.can_send() {
            self.send_part(link, reading, view, out);
        }
    }

    fn can_send(&self) -> bool {
        let has_bytes = self.sending.is_some() || self.waiting.is_some();
        has_bytes && self.peer == Subscriber::Opened && self.in_flight < WINDOW_BYTES
    }

    /// Sends the next part of the delta in progress, or else the first part of the waiting delta.
    fn send_part(&mut self, link: LinkId, reading: RoomTime, view: &View<'_>, out: &mut Outbox) {
        let (whole, start) = match self.sending.take() {
            Some(in_progress) => in_progress,
            None => {
                let Some(delta) = self.waiting.take() else { return };
                (frame::encode(&delta).into(), 0)
            }
        };

        let end = whole.len().min(start + PART_BYTES);
        let is_last = end == whole.len();
        let bytes = &whole[start..end];
        if is_last && view.peers.get(link).is_some_and(|peer| peer.understands(Feature::Readings)) {
            Frame::TimedPart { reading, bytes }.send(link, out);
        } else {
            Frame::Part { is_last, bytes }.send(link, out);
        }

        self.in_flight += end - start;
        if !is_last {
            self.sending = Some((whole, end));
        }
    }
}

/// Receiving.
impl<T> Stream<T> {
    pub(super) const fn has_subscribed(&self) -> bool {
        self.has_subscribed
    }

    pub(super) const fn has_peers_state(&self) -> bool {
        self.has_peers_state
    }

    /// Records the peer's subscription, which the next flush can answer. A peer may subscribe only once.
    pub(super) fn receive_subscription(&mut self, hash: u64) -> Result<(), RefusalReason> {
        if self.peer != Subscriber::Absent {
            return Err(RefusalReason::OutOfPlace);
        }
        self.peer = Subscriber::Waiting(hash);
        Ok(())
    }

    /// Frees [`PART_BYTES`] of the window. Fails if the peer acknowledges more than was sent.
    pub(super) fn receive_acknowledgement(&mut self) -> Result<(), RefusalReason> {
        self.in_flight = self.in_flight.checked_sub(PART_BYTES).ok_or(RefusalReason::OutOfPlace)?;
        Ok(())
    }

    /// Buffers and acknowledges a part. Returns the encoded delta if this part completes one.
    pub(super) fn receive_part<V: Value<Delta = T>>(
        &mut self,
        link: LinkId,
        bytes: &[u8],
        is_last: bool,
        value: &V,
        out: &mut Outbox,
    ) -> Result<Option<Vec<u8>>, RefusalReason> {
        if !self.has_subscribed {
            return Err(RefusalReason::OutOfPlace);
        }
        if self.arriving.len() + bytes.len() > MERGED_BYTES {
            return Err(RefusalReason::Flood);
        }

        self.arriving.extend_from_slice(bytes);
        self.unacknowledged += bytes.len();
        while self.unacknowledged >= PART_BYTES {
            self.unacknowledged -= PART_BYTES;
            Frame::Acknowledge.send(link, out);
        }
        if !is_last {
            return Ok(None);
        }

        let whole = take(&mut self.arriving);
        if V::HAS_SUMMARIES && !self.is_served {
            // The peer's opening is a summary, not a delta. Answer it with what the peer lacks.
            self.waiting = Some(value.lacking(&whole)?);
            self.is_served = true;
            return Ok(None);
        }
        self.has_peers_state = true;
        Ok(Some(whole))
    }
}
