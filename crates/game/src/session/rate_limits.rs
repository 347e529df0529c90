//! Rate limits on the kinds of messages that the game answers or passes on. The room limits all messages together.

use core::time::Duration;

use litemap::LiteMap;
use seesaw_protocol::time::Instant;
use seesaw_room::limits::{DIGESTS, PULLS};
use seesaw_room::{LinkId, Peer, TokenBucket, View};

use crate::gesture::Gesture;
use crate::limits;
use crate::message::Message;

/// The rate limits of each established link.
#[derive(Clone, Debug, Default)]
pub(super) struct RateLimits(LiteMap<LinkId, Buckets>);

#[derive(Clone, Debug)]
struct Buckets {
    comparisons: TokenBucket,
    pulls: TokenBucket,
    votes: TokenBucket,
    gestures: TokenBucket,
    reactions: TokenBucket,
    notices: TokenBucket,
}

impl RateLimits {
    pub(super) fn add_link(&mut self, link: LinkId, now: Instant) {
        let buckets = Buckets {
            comparisons: TokenBucket::new(DIGESTS, now),
            pulls: TokenBucket::new(PULLS, now),
            votes: TokenBucket::new(limits::VOTES, now),
            gestures: TokenBucket::new(limits::GESTURES, now),
            reactions: TokenBucket::new(limits::REACTIONS, now),
            notices: TokenBucket::new(limits::NOTICES, now),
        };
        self.0.insert(link, buckets);
    }

    pub(super) fn remove_link(&mut self, link: LinkId) {
        self.0.remove(&link);
    }

    /// Fills all buckets beyond their bursts, to allow for what the peers have sent while this page was stalled for
    /// `span`.
    pub(super) fn allow_backlog(&mut self, now: Instant, span: Duration) {
        for (_, buckets) in self.0.iter_mut() {
            let Buckets { comparisons, pulls, votes, gestures, reactions, notices } = buckets;
            for bucket in [comparisons, pulls, votes, gestures, reactions, notices] {
                bucket.overfill(now, span);
            }
        }
    }

    /// Charges a message to the rate limit of its kind. Returns `false` if that exceeds the limit.
    pub(super) fn charge(&mut self, link: LinkId, message: &Message, view: &View) -> bool {
        let Some(buckets) = self.0.get_mut(&link) else { return true };
        let bucket = match message {
            Message::Checksum(_) | Message::Digest(_) => &mut buckets.comparisons,
            Message::Pull { .. } => &mut buckets.pulls,
            Message::Vote { .. } => &mut buckets.votes,
            Message::Gesture(Gesture::React(_)) => &mut buckets.reactions,
            Message::Gesture(_) | Message::Gestures(_) => &mut buckets.gestures,
            Message::CountClosed { .. }
            | Message::Reveal { .. }
            | Message::Verdict(_)
            | Message::GoingAway => {
                let is_from_a_host = view.role.host_link() == Some(link)
                    || view.peers.get(link).is_some_and(Peer::claims_to_host);
                if is_from_a_host {
                    // A host repeats these with its presence reports, so only the limit on all messages applies.
                    return true;
                }
                &mut buckets.notices
            }
            Message::Delta(_)
            | Message::Push { .. }
            | Message::Counts { .. }
            | Message::Broadcast { .. }
            | Message::Presence(_)
            | Message::Room(_)
            | Message::Unknown => return true,
        };
        bucket.take(view.now, 1)
    }
}
