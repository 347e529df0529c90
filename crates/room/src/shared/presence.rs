//! The value that each member shows to the others while it is connected, such as a pointer.
//!
//! A page keeps a mirror of what each peer offers. A guest offers its host its own value, and a host offers its guests
//! the values of all. What a page shows is computed from these mirrors and its role, so a value ends with its link.
//!
//! Here, a member's value is opaque. It holds the member's [`values`] of all types.

mod key;
mod values;

use alloc::sync::Arc;
use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;

use super::error::Error;
use super::frame::{Frame, Update};
use super::limits;
use super::pace::{self, Pacer};
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::role::Relation;
use crate::room::View;
pub use key::PresenceKey;
pub use values::EncodedPresence;

/// An upper bound of the bytes that a frame needs for an update besides its value.
const OVERHEAD_BYTES: usize = 16;

/// The encoded value of each member that has one.
type Values = LiteMap<PlayerId, Arc<[u8]>>;

/// The values of this page and of the other members.
#[derive(Debug, Default)]
pub(super) struct Presence {
    own: Option<EncodedPresence>,
    shown: Values,
    /// How often `shown` has changed.
    version: u64,
    mirrors: LiteMap<LinkId, Mirror>,
}

impl Presence {
    /// Replaces this page's value of one type. Fails, and changes nothing, if all its values are too large together.
    pub(super) fn set_own(&mut self, value: EncodedPresence) -> Result<(), Error> {
        let all = match &self.own {
            Some(earlier) => value.added_to(earlier)?,
            None => value,
        };
        self.own = Some(all);
        Ok(())
    }

    pub(super) fn of(&self, member: PlayerId) -> Option<EncodedPresence> {
        self.shown.get(&member).cloned().map(EncodedPresence)
    }

    pub(super) const fn version(&self) -> u64 {
        self.version
    }

    pub(super) fn add_link(&mut self, link: LinkId) {
        self.mirrors.insert(link, Mirror::default());
    }

    pub(super) fn remove_link(&mut self, link: LinkId) {
        self.mirrors.remove(&link);
    }

    /// Fails if a value is too large, or if the peer offers more values than a room has members.
    pub(super) fn receive(
        &mut self,
        link: LinkId,
        updates: &[Update<'_>],
        out: &mut Outbox,
    ) -> Result<(), RefusalReason> {
        let Some(mirror) = self.mirrors.get_mut(&link) else { return Ok(()) };
        for update in updates {
            mirror.receive(update)?;
        }
        if mirror.unacknowledged >= limits::PRESENCE_WINDOW_BYTES / 2 {
            Frame::AcknowledgePresence { bytes: mirror.unacknowledged }.send(link, out);
            mirror.unacknowledged = 0;
        }
        Ok(())
    }

    pub(super) fn receive_acknowledgement(&mut self, link: LinkId, bytes: usize) {
        if let Some(mirror) = self.mirrors.get_mut(&link) {
            mirror.in_flight = mirror.in_flight.saturating_sub(bytes);
        }
    }

    /// Brings the shown values up to date, and sends each peer what has changed for it.
    pub(super) fn flush(&mut self, view: &View<'_>, out: &mut Outbox) {
        let shown = self.collect(view);
        if shown != self.shown {
            self.shown = shown;
            self.version += 1;
        }

        let me = view.identity.me.player;
        for (&link, mirror) in self.mirrors.iter_mut() {
            let relation = view.role.relation_to(link);
            if relation == Relation::Other || mirror.sent_in_full == Some((self.version, relation))
            {
                continue;
            }
            let Some(peer) = view.peers.get(link) else { continue };
            let offer = |member: PlayerId| {
                let is_offered =
                    if relation == Relation::Host { member == me } else { member != peer.player() };
                self.shown.get(&member).filter(|_| is_offered)
            };
            let is_complete = mirror.send(link, &self.shown, &offer, view, out);
            mirror.sent_in_full = is_complete.then_some((self.version, relation));
        }
    }

    /// The values of the connected members: this page's own, and those of its host or its guests.
    fn collect(&self, view: &View<'_>) -> Values {
        let me = view.identity.me.player;
        let mut values = Values::new();
        for (&link, mirror) in self.mirrors.iter() {
            for (&member, value) in mirror.received.iter() {
                let may_offer = match view.role.relation_to(link) {
                    Relation::Host => true,
                    // Only a host may speak for others.
                    Relation::Guest => view.peers.get(link).is_some_and(|it| it.player() == member),
                    Relation::Other => false,
                };
                if may_offer && member != me && view.presence().contains(member) {
                    values.insert(member, Arc::clone(value));
                }
            }
        }
        if let Some(own) = &self.own {
            values.insert(me, Arc::clone(&own.0));
        }
        values
    }
}

/// What the two ends of one link have offered each other.
#[derive(Debug, Default)]
struct Mirror {
    received: Values,
    /// The bytes that have arrived since the last acknowledgement.
    unacknowledged: usize,
    sent: Values,
    /// The bytes that the peer has not acknowledged.
    in_flight: usize,
    /// The version of the shown values of which the peer lacks nothing, and its relation then.
    sent_in_full: Option<(u64, Relation)>,
    /// The last member whose value was sent. The next frame goes on after it, so that every member gets its turn.
    last_sent: Option<PlayerId>,
    pacer: Pacer,
}

impl Mirror {
    fn receive(&mut self, update: &Update<'_>) -> Result<(), RefusalReason> {
        self.unacknowledged += size_of_update(update);
        let Some(value) = update.value else {
            self.received.remove(&update.member);
            return Ok(());
        };
        let is_full = self.received.len() >= PLAYERS && !self.received.contains_key(&update.member);
        if is_full || value.len() > limits::PRESENCE_BYTES {
            return Err(RefusalReason::Flood);
        }
        self.received.insert(update.member, value.into());
        Ok(())
    }

    /// Sends the differences between the offer and what the peer has. Returns whether all of them have left.
    fn send<'a>(
        &mut self,
        link: LinkId,
        shown: &Values,
        offer: &dyn Fn(PlayerId) -> Option<&'a Arc<[u8]>>,
        view: &View<'_>,
        out: &mut Outbox,
    ) -> bool {
        // The ended values come first, so that the peer never holds more values than a room has members.
        let mut due: Vec<_> = self.sent.keys().copied().filter(|&it| offer(it).is_none()).collect();
        let has_changed = |it: &PlayerId| offer(*it).is_some() && offer(*it) != self.sent.get(it);
        let changed = shown.keys().copied().filter(has_changed);
        let (later, earlier): (Vec<_>, Vec<_>) = changed.partition(|&it| Some(it) > self.last_sent);
        due.extend(later);
        due.extend(earlier);
        if due.is_empty() {
            return true;
        }
        if self.in_flight >= limits::PRESENCE_WINDOW_BYTES {
            // The next acknowledgement causes another attempt.
            return false;
        }
        let interval = pace::interval(limits::MESSAGE_INTERVAL, view) + out.queueing_delay();
        if !self.pacer.try_acquire(link, interval, view, out) {
            return false;
        }

        let mut updates = Vec::new();
        for &member in &due {
            if self.in_flight >= limits::PRESENCE_WINDOW_BYTES {
                break;
            }
            let value = offer(member);
            if let Some(value) = value {
                self.sent.insert(member, Arc::clone(value));
                self.last_sent = Some(member);
            } else {
                self.sent.remove(&member);
            }
            let update = Update { member, value: value.map(|value| &**value) };
            self.in_flight += size_of_update(&update);
            updates.push(update);
        }
        let is_complete = updates.len() == due.len();
        Frame::Presence(updates).send(link, out);
        is_complete
    }
}

fn size_of_update(update: &Update<'_>) -> usize {
    OVERHEAD_BYTES + update.value.map_or(0, <[u8]>::len)
}
