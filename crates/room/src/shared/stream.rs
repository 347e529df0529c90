//! Carries the shared state over one link, in both directions.
//!
//! Each side subscribes once it takes the other for its host or its guest. When both have, each sends its whole
//! state, or an empty one if the other has the same. From then on it sends every delta that raises its state. That goes
//! on for as long as the link lasts, whoever hosts later. So the peer of such a link has all of this page's state, or
//! is about to get it.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem::take;

use super::State;
use super::frame::{self, Frame};
use super::limits::{MERGED_BYTES, PART_BYTES, STATE_INTERVAL, WINDOW_BYTES};
use super::pace::Pace;
use super::value::Value;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::role::Relation;
use crate::room::View;

/// The state of both directions.
#[derive(Debug, Default)]
pub(super) struct Stream<T> {
    has_subscribed: bool,
    peer: Subscriber,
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
    /// Whether the first delta has arrived, which has the whole state of the peer.
    has_peers_state: bool,
}

/// How far the peer's subscription is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Subscriber {
    #[default]
    Absent,
    /// The peer has subscribed, and its state had this hash.
    Waiting(u64),
    Served,
}

/// Sending.
impl<T: State> Stream<T> {
    pub(super) fn queue(&mut self, delta: &T) {
        match &mut self.waiting {
            _ if self.peer != Subscriber::Served => {}
            Some(waiting) => _ = waiting.merge(delta),
            None => self.waiting = Some(delta.clone()),
        }
    }

    /// Subscribes if it is time, and sends as much as the window and the pace allow.
    pub(super) fn flush(
        &mut self,
        link: LinkId,
        value: &mut Value<T>,
        view: &View<'_>,
        out: &mut Outbox,
    ) {
        if !self.has_subscribed && view.role.relation_to(link) != Relation::Other {
            self.has_subscribed = true;
            Frame::Subscribe { hash: value.hash() }.send(link, out);
        }
        if let (true, Subscriber::Waiting(hash)) = (self.has_subscribed, self.peer) {
            self.peer = Subscriber::Served;
            let empty = || frame::encode(&T::default()).into();
            self.sending = Some((if hash == value.hash() { empty() } else { value.encoded() }, 0));
        }
        while self.can_send() && self.pace.take(STATE_INTERVAL, view, out) {
            self.send_part(link, out);
        }
    }

    /// Sends as much as the window allows, because the link is about to end.
    pub(super) fn flush_at_once(&mut self, link: LinkId, out: &mut Outbox) {
        while self.can_send() {
            self.send_part(link, out);
        }
    }

    const fn can_send(&self) -> bool {
        (self.sending.is_some() || self.waiting.is_some()) && self.in_flight < WINDOW_BYTES
    }

    fn send_part(&mut self, link: LinkId, out: &mut Outbox) {
        let next = || Some((frame::encode(&self.waiting.take()?).into(), 0));
        let Some((bytes, start)) = self.sending.take().or_else(next) else { return };
        let end = bytes.len().min(start + PART_BYTES);
        let is_last = end == bytes.len();
        Frame::Part { is_last, bytes: &bytes[start..end] }.send(link, out);
        self.in_flight += end - start;
        self.sending = (!is_last).then_some((bytes, end));
    }
}

/// Receiving.
impl<T> Stream<T> {
    pub(super) const fn has_peers_state(&self) -> bool {
        self.has_peers_state
    }

    pub(super) fn receive_subscription(&mut self, hash: u64) -> Result<(), RefusalReason> {
        if self.peer != Subscriber::Absent {
            return Err(RefusalReason::OutOfPlace);
        }
        self.peer = Subscriber::Waiting(hash);
        Ok(())
    }

    pub(super) fn receive_acknowledgement(&mut self) -> Result<(), RefusalReason> {
        self.in_flight = self.in_flight.checked_sub(PART_BYTES).ok_or(RefusalReason::OutOfPlace)?;
        Ok(())
    }

    /// Returns the encoded delta if this part completes it.
    pub(super) fn receive_part(
        &mut self,
        link: LinkId,
        bytes: &[u8],
        is_last: bool,
        out: &mut Outbox,
    ) -> Result<Option<Vec<u8>>, RefusalReason> {
        if !self.has_subscribed {
            return Err(RefusalReason::OutOfPlace);
        } else if self.arriving.len() + bytes.len() > MERGED_BYTES {
            return Err(RefusalReason::Flood);
        }
        self.arriving.extend_from_slice(bytes);
        self.unacknowledged += bytes.len();
        while self.unacknowledged >= PART_BYTES {
            self.unacknowledged -= PART_BYTES;
            Frame::Acknowledge.send(link, out);
        }
        self.has_peers_state |= is_last;
        Ok(is_last.then(|| take(&mut self.arriving)))
    }
}
