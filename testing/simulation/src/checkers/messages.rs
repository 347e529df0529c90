//! The session of an honest player sends no more on a link than an honest peer accepts, and answers nobody with
//! too many bytes, although byzantine players flood it (SECURITY.md, "A page disconnects a peer that floods it").
//! Messages count when they are sent, even if they are lost. The check for refusals finds those that arrive too
//! fast.

use std::collections::BTreeMap;

use game::Session;
use game::gesture::Gesture;
use game::limits::{self, Rate};
use game::message::{self, Message};
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_room::LinkId;

use crate::ids::TabId;
use crate::scene::Scene;
use crate::time::Moment;
use crate::violation::Violation;

/// Identifies a rate limit: the peer's tab, the link (`None` for all links together), and what is limited.
type RateLimitKey = (TabId, Option<LinkId>, &'static str);

#[derive(Debug)]
pub(super) struct MessageChecker {
    /// For each tab, how much its page has used up of each rate limit.
    used: Vec<BTreeMap<RateLimitKey, Used>>,
}

impl MessageChecker {
    pub(super) fn new(tabs: usize) -> Self {
        Self { used: vec![BTreeMap::new(); tabs] }
    }

    /// A page was opened in `tab`. It numbers its links from the start again.
    pub(super) fn page_opened(&mut self, tab: TabId) {
        self.used[tab.index()].clear();
    }

    /// Checks that a message which the session in `tab` sends stays within the receiver's rate limits.
    pub(super) fn check(
        &mut self,
        scene: &Scene,
        tab: TabId,
        link: LinkId,
        bytes: &[u8],
    ) -> Result<(), Violation> {
        let Some(to) = scene.peer(tab, link) else { return Ok(()) };
        if scene.tabs[tab].is_byzantine() {
            return Ok(());
        }

        let message = message::decode(bytes).expect("an honest session's message is valid");
        let is_host = scene.tabs[tab].session().is_some_and(Session::is_host);
        // A byzantine player that floods a session with digests gets a claim for each.
        let of_kind =
            if scene.tabs[to].is_byzantine() { None } else { rate_of_kind(&message, is_host) };
        let answer = is_answer(&message).then_some(("bytes of answers", limits::ANSWER_BYTES));
        let charges = [
            (Some(link), Some(("messages", limits::MESSAGES)), 1),
            (Some(link), of_kind, 1),
            (None, answer, bytes.len()),
        ];

        for (link, bound, amount) in charges {
            let Some((what, rate)) = bound else { continue };
            let used = self.used[tab.index()].entry((to, link, what)).or_default();
            let is_within_limit = used.add(scene.env.now(), amount, rate);
            if !is_within_limit {
                return Err(Violation::Flooded { tab, to, what });
            }
        }
        Ok(())
    }
}

/// How much of a rate limit was used up at a time.
#[derive(Clone, Copy, Debug, Default)]
struct Used {
    millionths: u64,
    at: Moment,
}

impl Used {
    /// Adds an amount. Returns whether the rate limit covers it.
    fn add(&mut self, now: Moment, amount: usize, rate: Rate) -> bool {
        let regained = (now.as_micros() - self.at.as_micros()) * u64::from(rate.per_second);
        let rest = self.millionths.saturating_sub(regained);
        *self = Self { millionths: rest + amount as u64 * 1_000_000, at: now };
        self.millionths <= u64::from(rate.burst) * 1_000_000
    }
}

/// The bound on messages of this kind, if it has one of its own.
const fn rate_of_kind(message: &Message, is_from_host: bool) -> Option<(&'static str, Rate)> {
    Some(match message {
        Message::Room(message) => return rate_of_room_kind(message),
        Message::Checksum(_) | Message::Digest(_) => ("digests", limits::DIGESTS),
        Message::Pull { .. } => ("pulls", limits::PULLS),
        Message::Vote { .. } => ("votes", limits::VOTES),
        Message::Gesture(Gesture::React(_)) => ("reactions", limits::REACTIONS),
        Message::Gesture(_) | Message::Gestures(_) => ("gestures", limits::GESTURES),
        Message::CountClosed { .. }
        | Message::Reveal { .. }
        | Message::Verdict(_)
        | Message::GoingAway => {
            if is_from_host {
                return None;
            }
            ("notices", limits::NOTICES)
        }
        Message::Delta(_)
        | Message::Push { .. }
        | Message::Counts { .. }
        | Message::Broadcast { .. }
        | Message::Presence(_)
        | Message::Unknown => return None,
    })
}

const fn rate_of_room_kind(message: &RoomMessage) -> Option<(&'static str, Rate)> {
    Some(match message {
        RoomMessage::Ping { .. } => ("pings", limits::PINGS),
        RoomMessage::Digest(_) => ("terms", limits::DIGESTS),
        RoomMessage::Suspect(_) => ("suspicions", limits::SUSPICIONS),
        RoomMessage::Claim(_) | RoomMessage::HandOver => ("claims", limits::CLAIMS),
        RoomMessage::Hello(_)
        | RoomMessage::Proof { .. }
        | RoomMessage::Refused(_)
        | RoomMessage::Bye
        | RoomMessage::Pong { .. }
        | RoomMessage::Delta(..)
        | RoomMessage::Presence(_)
        | RoomMessage::Data(_)
        | RoomMessage::Unknown => return None,
    })
}

/// Whether a session sends such a message when a peer asks for it.
const fn is_answer(message: &Message) -> bool {
    matches!(
        message,
        Message::Room(RoomMessage::Pong { .. } | RoomMessage::Claim(_) | RoomMessage::Digest(_))
            | Message::Push { .. }
            | Message::Digest(_)
            | Message::Pull { .. }
    )
}
