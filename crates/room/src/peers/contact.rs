//! The other end of one link, from its first message on.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::time::Instant;

use super::handshake_state::Handshake;
use super::peer::Peer;
use super::rate_limits::RateLimits;
use super::unverified::Unverified;
use crate::limits;

/// The other end of a link, whether it has proved who it is or not.
#[derive(Clone, Debug)]
pub(super) struct Contact {
    pub(super) progress: Progress,
    /// A message whose signatures are being verified, and those after it.
    pub(super) unverified: Option<Unverified>,
    /// How many messages on this link were refused, except those that an honest peer sends when it lags behind.
    pub(super) refusals: u32,
    pub(super) rate_limits: RateLimits,
    /// Whether it is heard through the server's relay.
    is_relayed: bool,
    /// Whether it was ever heard through the relay, which shows that both ends can use the relay.
    pub(super) has_used_relay: bool,
}

/// The progress of a link towards being established.
#[derive(Clone, Debug)]
pub(super) enum Progress {
    /// The channels are not both open here yet. These control messages have arrived meanwhile, at most
    /// [`limits::EARLY_MESSAGES`].
    Negotiating(Vec<Vec<u8>>),
    /// The channels are open, and the two sides tell each other who they are.
    Handshake(Handshake),
    /// The peer has proved who it is, and was accepted.
    Established(Box<Peer>),
}

/// The result of [`Contact::buffer_if_blocked`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Buffering {
    /// The message can be handled now.
    NotNeeded,
    Buffered,
    /// The message was dropped, because the buffer is full.
    Full,
}

impl Contact {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            progress: Progress::Negotiating(Vec::new()),
            unverified: None,
            refusals: 0,
            rate_limits: RateLimits::new(now),
            is_relayed: false,
            has_used_relay: false,
        }
    }

    /// Records whether the other end is heard through the relay or directly.
    pub(super) fn set_relayed(&mut self, now: Instant, is_relayed: bool) {
        self.is_relayed = is_relayed;
        self.has_used_relay |= is_relayed;
        if let Some(peer) = self.peer_mut() {
            peer.liveness.set_relayed(now, is_relayed);
        }
    }

    /// Ends the handshake, and makes `peer` the other end of the link.
    pub(super) fn establish(&mut self, mut peer: Peer) {
        let now = peer.liveness.heard_at();
        peer.liveness.set_relayed(now, self.is_relayed);
        self.progress = Progress::Established(Box::new(peer));
    }

    /// Buffers a control message if it can't be handled yet, because the channels are not both open here or an earlier
    /// message is being verified.
    pub(super) fn buffer_if_blocked(&mut self, bytes: &[u8]) -> Buffering {
        if let Progress::Negotiating(early) = &mut self.progress {
            if early.len() >= limits::EARLY_MESSAGES {
                return Buffering::Full;
            }
            early.push(bytes.to_vec());
            return Buffering::Buffered;
        }

        let Some(unverified) = &mut self.unverified else { return Buffering::NotNeeded };
        let is_buffered = unverified.buffer(bytes);
        if is_buffered { Buffering::Buffered } else { Buffering::Full }
    }

    /// The state of the handshake, while it lasts.
    pub(super) fn handshake(&self) -> Option<&Handshake> {
        match &self.progress {
            Progress::Handshake(handshake) => Some(handshake),
            _ => None,
        }
    }

    /// The state of the handshake, to be changed.
    pub(super) fn handshake_mut(&mut self) -> Option<&mut Handshake> {
        match &mut self.progress {
            Progress::Handshake(handshake) => Some(handshake),
            _ => None,
        }
    }

    /// The peer, once it has proved who it is.
    pub(super) fn peer(&self) -> Option<&Peer> {
        match &self.progress {
            Progress::Established(peer) => Some(peer),
            _ => None,
        }
    }

    /// The peer, to be changed.
    pub(super) fn peer_mut(&mut self) -> Option<&mut Peer> {
        match &mut self.progress {
            Progress::Established(peer) => Some(peer),
            _ => None,
        }
    }

    /// Makes up for a span in which this page was stalled: extends the timeout, and lets the backlog pass the rate
    /// limits.
    pub(super) fn compensate_stall(&mut self, now: Instant, span: Duration) {
        self.rate_limits.allow_backlog(now, span);
        match &mut self.progress {
            Progress::Negotiating(_) => {}
            Progress::Handshake(handshake) => handshake.extend_deadlines(span),
            Progress::Established(peer) => peer.liveness.extend_deadlines(span),
        }
    }

    /// When the link times out, because the handshake takes too long or the peer stays silent.
    pub(super) fn deadline(&self) -> Option<Instant> {
        match &self.progress {
            Progress::Negotiating(_) => None,
            Progress::Handshake(handshake) if self.is_relayed => {
                Some(handshake.started_at() + limits::RELAYED_TIMEOUT)
            }
            Progress::Handshake(handshake) => {
                Some(handshake.started_at() + limits::HANDSHAKE_TIMEOUT)
            }
            Progress::Established(peer) => peer.liveness.deadline(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn early_messages_are_kept_in_order_and_bounded() {
        let mut link = Contact::new(Instant::default());
        let messages: Vec<Vec<u8>> =
            (0_u8..).take(limits::EARLY_MESSAGES + 1).map(|n| alloc::vec![n]).collect();
        let (last, first) = messages.split_last().unwrap();
        assert!(first.iter().all(|bytes| link.buffer_if_blocked(bytes) == Buffering::Buffered));
        assert_eq!(link.buffer_if_blocked(last), Buffering::Full);
        assert!(matches!(link.progress, Progress::Negotiating(kept) if kept == first));
    }
}
