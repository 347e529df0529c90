//! Carries the shared state over one link, in both directions.
//!
//! Each side subscribes once it regards the other as its host or its guest. When both have, each sends its [first
//! payload](Value::opening). For a plain lattice, that is the whole state, or an empty one if the other has the same.
//! For a state that is edited in place, it is a summary, which the other side answers with what the sender lacks. In
//! both cases, the first delta is the *catch-up*: it has everything that its receiver was missing.
//!
//! From then on each side sends every delta that changes its state. That goes on for as long as the link lasts, whoever
//! hosts later. So the peer of such a link has all of this page's state, or is about to get it.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem::take;

use seesaw_protocol::time::RoomTime;

use super::frame::{self, Frame};
use super::limits::{MERGED_BYTES, MIN_PART_BYTES, PART_BYTES, STATE_INTERVAL, WINDOW_BYTES};
use super::pace::{self, Pacer};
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
    is_subscribed_to_peer: bool,
    peer_subscription: Subscription,
    /// Whether the delta with all that the peer lacked has been queued or sent, so that it needs only later changes.
    has_queued_catch_up: bool,
    /// The encoded delta that is being sent, and how many of its bytes have left.
    sending: Option<(Arc<[u8]>, usize)>,
    /// The join of the deltas to send after `sending`. Joining them means that a slow link buffers at most one state.
    unsent_delta: Option<T>,
    /// The [`window_bytes`] of the parts that were sent and are not acknowledged yet.
    bytes_in_flight: usize,
    pacer: Pacer,
    /// The parts of the delta that is arriving.
    receive_buffer: Vec<u8>,
    /// The [`window_bytes`] of the parts that have arrived and are not acknowledged yet.
    bytes_to_acknowledge: usize,
    /// Whether the first delta has arrived, which has all that this page lacked.
    has_peers_state: bool,
}

/// How far the peer's subscription is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Subscription {
    #[default]
    Absent,
    /// The peer has subscribed, and its state had this hash.
    Requested(u64),
    /// This page's first payload is sent, or is being sent.
    Active,
}

/// Sending.
impl<T: State> Stream<T> {
    /// Joins a delta into the one that waits to be sent.
    pub(super) fn queue(&mut self, delta: &T) {
        if !self.has_queued_catch_up {
            // The delta that brings the peer up to date will be computed later from the state, which has this change.
            return;
        }
        match &mut self.unsent_delta {
            Some(unsent_delta) => _ = unsent_delta.merge(delta),
            None => self.unsent_delta = Some(delta.clone()),
        }
    }

    /// Subscribes to the peer's state once the peer is this page's host or guest, and starts the initial exchange once
    /// both have subscribed.
    pub(super) fn open<V: Value<Delta = T>>(
        &mut self,
        link: LinkId,
        value: &mut V,
        view: &View<'_>,
        out: &mut Outbox,
    ) {
        if !self.is_subscribed_to_peer && view.role.relation_to(link) != Relation::Other {
            self.is_subscribed_to_peer = true;
            Frame::Subscribe { hash: value.hash() }.send(link, out);
        }

        if self.is_subscribed_to_peer
            && let Subscription::Requested(hash) = self.peer_subscription
        {
            self.peer_subscription = Subscription::Active;
            if !V::HAS_SUMMARIES {
                // Without summaries, the first payload already has all that the peer lacks. With summaries,
                // `receive_part` queues that delta when the peer's summary arrives.
                self.has_queued_catch_up = true;
            }
            let first_payload = value.opening(hash);
            self.sending = Some((first_payload, 0));
        }
    }

    /// Sends as much as the flow-control window and the rate limit allow.
    pub(super) fn flush(
        &mut self,
        link: LinkId,
        stamp: RoomTime,
        view: &View<'_>,
        out: &mut Outbox,
    ) {
        while self.can_send() {
            if !self.pacer.try_acquire(link, pace::interval(STATE_INTERVAL, view), view, out) {
                break;
            }
            self.send_part(link, stamp, out);
        }
    }

    /// Sends as much as the flow-control window allows. It ignores the rate limit, because the link is about to close.
    pub(super) fn flush_at_once(&mut self, link: LinkId, stamp: RoomTime, out: &mut Outbox) {
        while self.can_send() {
            self.send_part(link, stamp, out);
        }
    }

    pub(super) fn can_send(&self) -> bool {
        let has_bytes = self.sending.is_some() || self.unsent_delta.is_some();
        has_bytes
            && self.peer_subscription == Subscription::Active
            && self.bytes_in_flight < WINDOW_BYTES
    }

    /// Sends the next part of the delta in progress, or else the first part of the unsent delta. The last part carries
    /// this page's highest `stamp`.
    fn send_part(&mut self, link: LinkId, stamp: RoomTime, out: &mut Outbox) {
        let (payload, start) = match self.sending.take() {
            Some(in_progress) => in_progress,
            None => {
                let Some(delta) = self.unsent_delta.take() else { return };
                (frame::encode(&delta).into(), 0)
            }
        };

        let end = payload.len().min(start + PART_BYTES);
        let is_last = end == payload.len();
        let bytes = &payload[start..end];
        if is_last {
            Frame::LastPart { stamp, bytes }.send(link, out);
        } else {
            Frame::Part { bytes }.send(link, out);
        }

        self.bytes_in_flight += window_bytes(bytes);
        if !is_last {
            self.sending = Some((payload, end));
        }
    }
}

/// Receiving.
impl<T> Stream<T> {
    pub(super) const fn is_subscribed_to_peer(&self) -> bool {
        self.is_subscribed_to_peer
    }

    pub(super) const fn has_peers_state(&self) -> bool {
        self.has_peers_state
    }

    /// Records the peer's subscription, which the next flush can answer. A peer may subscribe only once.
    pub(super) fn receive_subscription(&mut self, hash: u64) -> Result<(), RefusalReason> {
        if self.peer_subscription != Subscription::Absent {
            return Err(RefusalReason::OutOfPlace);
        }
        self.peer_subscription = Subscription::Requested(hash);
        Ok(())
    }

    /// Frees [`PART_BYTES`] of the window. Fails if the peer acknowledges more than was sent.
    pub(super) fn receive_acknowledgement(&mut self) -> Result<(), RefusalReason> {
        self.bytes_in_flight =
            self.bytes_in_flight.checked_sub(PART_BYTES).ok_or(RefusalReason::OutOfPlace)?;
        Ok(())
    }

    /// Buffers and acknowledges a part of the peer's payload. Returns the encoded delta if this part completes one. If
    /// the part completes a summary of the peer's state, queues the reply and returns `None`.
    ///
    /// Fails if this page has not subscribed, if the payload is too large, or if the summary is malformed.
    pub(super) fn receive_part<V: Value<Delta = T>>(
        &mut self,
        link: LinkId,
        bytes: &[u8],
        is_last: bool,
        value: &V,
        out: &mut Outbox,
    ) -> Result<Option<Vec<u8>>, RefusalReason> {
        if !self.is_subscribed_to_peer {
            return Err(RefusalReason::OutOfPlace);
        }
        if self.receive_buffer.len() + bytes.len() > MERGED_BYTES {
            return Err(RefusalReason::Flood);
        }

        self.receive_buffer.extend_from_slice(bytes);
        self.bytes_to_acknowledge += window_bytes(bytes);
        while self.bytes_to_acknowledge >= PART_BYTES {
            self.bytes_to_acknowledge -= PART_BYTES;
            Frame::Acknowledge.send(link, out);
        }
        if !is_last {
            return Ok(None);
        }

        let payload = take(&mut self.receive_buffer);
        if V::HAS_SUMMARIES && !self.has_queued_catch_up {
            // The peer's first payload is a summary of its state, not a delta. Reply with what the peer lacks.
            let missing_from_peer = value.lacking(&payload)?;
            self.unsent_delta = Some(missing_from_peer);
            self.has_queued_catch_up = true;
            return Ok(None);
        }
        self.has_peers_state = true;
        Ok(Some(payload))
    }
}

/// How much of the flow-control window a part takes. Both ends must agree on this.
fn window_bytes(part: &[u8]) -> usize {
    part.len().max(MIN_PART_BYTES)
}
