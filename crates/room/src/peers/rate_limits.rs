//! Rate limits on a peer's messages, and on the bytes sent in answer. A peer that exceeds them loses its link, before
//! it can cause much work for others.
//!
//! The bursts are what an honest peer sends at most during a stall. Its link is closed after some seconds of
//! silence ([`limits::RELAYED_TIMEOUT`] at most), and everything that it has sent in that time may arrive at once.
//! The control channel alone can be held back for longer, so what a page repeats on it has larger bursts.

use core::time::Duration;

use seesaw_protocol::peer::Message;
use seesaw_protocol::time::Instant;

use crate::limits;
use crate::token_bucket::TokenBucket;

/// The rate limits of one link, for messages that are cheap.
#[derive(Clone, Debug)]
pub(crate) struct RateLimits {
    /// Messages of all kinds.
    messages: TokenBucket,
    pings: TokenBucket,
    digests: TokenBucket,
    claims: TokenBucket,
    suspicions: TokenBucket,
    late: TokenBucket,
}

impl RateLimits {
    pub(crate) const fn new(now: Instant) -> Self {
        Self {
            messages: TokenBucket::new(limits::MESSAGES, now),
            pings: TokenBucket::new(limits::PINGS, now),
            digests: TokenBucket::new(limits::DIGESTS, now),
            claims: TokenBucket::new(limits::CLAIMS, now),
            suspicions: TokenBucket::new(limits::SUSPICIONS, now),
            late: TokenBucket::new(limits::LATE, now),
        }
    }

    /// Fills all buckets beyond their bursts, to allow for what the peer has sent while this page was stalled for
    /// `span`.
    pub(super) fn allow_backlog(&mut self, now: Instant, span: Duration) {
        let Self { messages, pings, digests, claims, suspicions, late } = self;
        for bucket in [messages, pings, digests, claims, suspicions, late] {
            bucket.overfill(now, span);
        }
    }

    /// Charges for a message of any kind. Returns `false` if that exceeds the rate limit.
    pub(crate) fn charge_message(&mut self, now: Instant) -> bool {
        self.messages.take(now, 1)
    }

    /// Charges for a refused message that an honest peer may send when it lags behind. Returns `false` if that exceeds
    /// the rate limit.
    pub(super) fn charge_late_message(&mut self, now: Instant) -> bool {
        self.late.take(now, 1)
    }

    /// Charges a message to the rate limit of its kind. Returns `false` if that exceeds the limit. Only kinds that are
    /// answered or passed on have a limit of their own. An application limits its own kinds.
    pub(crate) fn charge_by_kind(&mut self, now: Instant, message: &Message) -> bool {
        match message {
            Message::Ping { .. } => self.pings.take(now, 1),
            Message::Digest(..) => self.digests.take(now, 1),
            Message::Claim(_) | Message::HandOver => self.claims.take(now, 1),
            Message::Suspect(_) => self.suspicions.take(now, 1),
            Message::Hello(_)
            | Message::Proof { .. }
            | Message::Refused(_)
            | Message::Bye
            | Message::Pong { .. }
            | Message::Delta(..)
            | Message::Presence(..)
            | Message::Data(_)
            | Message::Unknown => true,
        }
    }
}

/// The rate limits for a player's expensive requests, shared by all its links. Otherwise a player could reset them by
/// reconnecting.
#[derive(Clone, Debug)]
pub(crate) struct PlayerLimits {
    /// Signatures that are verified.
    signatures: TokenBucket,
    /// Messages with false proofs.
    false_proofs: TokenBucket,
    /// The bytes of answers to pulls.
    answers: TokenBucket,
}

impl PlayerLimits {
    pub(crate) const fn new(now: Instant) -> Self {
        Self {
            signatures: TokenBucket::new(limits::SIGNATURES, now),
            false_proofs: TokenBucket::new(limits::FALSE_PROOFS, now),
            answers: TokenBucket::new(limits::ANSWER_BYTES, now),
        }
    }

    /// Charges for verifying `number` signatures. Returns `false` if that exceeds the rate limit.
    pub(crate) fn charge_signatures(&mut self, now: Instant, number: usize) -> bool {
        self.signatures.take(now, u32::try_from(number).unwrap_or(u32::MAX))
    }

    /// Charges for a message with false proofs. Returns `false` if that exceeds the rate limit.
    pub(crate) fn charge_false_proofs(&mut self, now: Instant) -> bool {
        self.false_proofs.take(now, 1)
    }

    /// Charges for the bytes of an answer to a pull. Returns `false` if that exceeds the rate limit.
    pub(crate) fn charge_answer(&mut self, now: Instant, bytes: usize) -> bool {
        self.answers.take(now, u32::try_from(bytes).unwrap_or(u32::MAX))
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;

    /// An honest peer pulls the whole state once, and then only what differs.
    #[test]
    fn answers_are_bounded_in_bytes() {
        let now = Instant::from_micros(0);
        let mut player_limits = PlayerLimits::new(now);
        let burst = usize::try_from(limits::ANSWER_BYTES.burst).unwrap();
        let per_second = usize::try_from(limits::ANSWER_BYTES.per_second).unwrap();

        assert!(!player_limits.charge_answer(now, burst + 1));
        assert!(player_limits.charge_answer(now, burst));
        assert!(!player_limits.charge_answer(now, 1));

        let later = now + Duration::from_secs(1);
        assert!(!player_limits.charge_answer(later, per_second + 1));
        assert!(player_limits.charge_answer(later, per_second));
    }
}
