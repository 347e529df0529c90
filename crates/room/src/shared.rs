//! An [`Application`] that keeps a state equal on all pages of a room, and carries ephemeral messages between them.
//!
//! A guest sends its changes to the host, and the host forwards them to the other guests. When two pages become host
//! and guest, they first send each other what the other lacks. So nothing is lost with a link or a host, as long as one
//! page has it. Changes travel on the reliable channel, and need no repair.
//!
//! Any member can write any part of the state: nothing proves who has made a change.

// | file | owns |
// | --- | --- |
// | `value.rs` | the state, its encoding and its size |
// | `time.rs` | the application's time |
// | `measurement.rs` | what a page knows about that time |
// | `stamps.rs` | the stamps that order an application's writes |
// | `keeping.rs` | storing the state on the device and on the server |
// | `loading.rs` | whether the page has the state and the time yet |
// | `stream.rs` | replicating the state over one link, in parts |
// | `directory.rs` | the `RoomState`, and which members it forgets |
// | `roster.rs` | replicating the `RoomState` over one link |
// | `ephemeral.rs` | the ephemeral messages that wait for one link |
// | `presence.rs` | the values that each member shows while it is connected |
// | `people.rs` | which members are tabs of one person |
// | `pace.rs` | how often one link may carry a frame |
// | `frame.rs` | the wire format |
// | `start.rs` | what a new session takes over |
// | `session.rs` | what a page's user and its shell can do |

mod directory;
mod ephemeral;
mod error;
mod frame;
mod keeping;
pub mod limits;
mod loading;
mod measurement;
mod pace;
mod people;
mod presence;
mod roster;
mod session;
mod stamps;
mod start;
mod stream;
#[cfg(test)]
mod tests;
mod time;
mod value;

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::{Channel, Message};
use seesaw_protocol::time::Instant;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::conditions::Conditions;
use crate::input::LinkId;
use crate::output::RefusalReason;
use crate::role::Relation;
use crate::room::{Application, Change, Room, Step, View};
use crate::state::RoomState;
use crate::status::Ending;
use directory::Directory;
use ephemeral::Queue;
pub use error::Error;
use error::ErrorQueue;
use frame::{Ephemeral, Frame};
use keeping::Keeping;
pub use keeping::Kept;
#[doc(hidden)]
pub use keeping::{Keep, Store, StoreRequest, Upload};
use loading::Loading;
use people::People;
use presence::Presence;
#[doc(hidden)]
pub use presence::{EncodedPresence, PresenceKey};
use roster::Roster;
#[doc(hidden)]
pub use session::Draft;
pub use session::IntoDelta;
use stamps::Stamps;
pub use start::Origin;
#[doc(hidden)]
pub use start::{Setup, is_readable};
use stream::Stream;
#[doc(hidden)]
pub use time::ServerTime;
use time::Time;
use time::agreement::Agreement;
use value::Author;
#[doc(hidden)]
pub use value::{Direction, Edit, Edited, Plain, UndoStep, Value};
pub use value::{Shareable, State};

/// A type of ephemeral messages. Every type with these traits is one. The format is that of a [`State`].
pub trait EphemeralMessage: Serialize + DeserializeOwned {}

impl<M: Serialize + DeserializeOwned> EphemeralMessage for M {}

/// Replicates a lattice of the type `T`, and carries ephemeral messages of the type `M`. [`Session::shared`] starts
/// one. Only `seesaw-yew` needs the parameter `V`, with which it shows the lattice as a struct that is edited in place.
///
/// [`Session::shared`]: crate::Session::shared
#[derive(Debug)]
pub struct Shared<T, M = (), V = Plain<T>> {
    directory: Directory,
    value: V,
    /// How often the state has changed.
    version: u64,
    /// Whether the room is still to be told that there is something to save.
    is_unsaved: bool,
    author: Author,
    /// An instant, and the wall clock then, in milliseconds since 1970.
    wall_clock: (Instant, u64),
    people: People,
    /// Never `Missing`: `Session::origin` derives that from the page's role and the stores' responses.
    origin: Origin,
    time: Time,
    stamps: Stamps,
    keeping: Keeping<T>,
    loading: Loading,
    errors: ErrorQueue,
    links: LiteMap<LinkId, LinkReplication<T>>,
    /// The messages that have arrived, with their senders: at most [`limits::INBOX`].
    inbox: VecDeque<(PlayerId, M)>,
    presence: Presence,
}

/// The replication state of one link: what waits to be sent, and what has arrived in part.
#[derive(Debug)]
struct LinkReplication<T> {
    roster: Roster,
    stream: Stream<T>,
    time: Agreement,
    ephemeral: Queue,
    /// The mapping from members to persons that the peer was last sent.
    sent_people: People,
}

impl<T: State> LinkReplication<T> {
    /// Whether the names of newcomers can wait for a crowd's next report of its arrivals. They must not be overtaken by
    /// an edit or a message, which the peer may show with its author's name.
    fn may_hold_names(&self, view: &View<'_>) -> bool {
        view.presence().is_report_postponed()
            && !self.stream.can_send()
            && self.ephemeral.is_empty()
    }
}

/// Where a delta comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    /// This page, or an earlier page of this tab.
    Tab,
    Link(LinkId),
    Store(Store),
}

impl<T: State, M: EphemeralMessage, V: Value<Delta = T>> Shared<T, M, V> {
    /// Records that `delta` has changed the state, and queues it for every link and store except its source.
    fn propagate(&mut self, now: Instant, delta: &T, from: Source) {
        self.version += 1;
        self.is_unsaved = true;
        self.queue_for_links(delta, from);
        self.keeping.queue::<V>(now, delta, from);
    }

    fn queue_for_links(&mut self, delta: &T, from: Source) {
        for (_, link) in self.links.iter_mut().filter(|(id, _)| Source::Link(**id) != from) {
            link.stream.queue(delta);
        }
    }

    /// Merges a delta from a peer, a store or a saved session, and propagates the part that is new. `bytes` is the
    /// length of the encoded delta. Fails, and changes nothing, if the state would become too large.
    fn merge_incoming(
        &mut self,
        now: Instant,
        delta: &T,
        bytes: usize,
        from: Source,
    ) -> Result<(), Error> {
        // A store has a higher limit: an oversized room must still load, so that a user can remove data from it.
        let is_stored = matches!(from, Source::Store(_));
        let limit =
            if is_stored { seesaw_protocol::kept::ROOM_BYTES } else { limits::MERGED_BYTES };
        let new_part = self.value.merge(delta, bytes, limit)?;

        // Even an empty delta from a peer or a store shows that the room exists. An empty saved session does not.
        let proves_room_exists = new_part.is_some() || from != Source::Tab;
        if self.origin == Origin::Searching && proves_room_exists {
            self.origin = Origin::Found;
        }

        let Some(new_part) = new_part else { return Ok(()) };
        self.propagate(now, &new_part, from);

        // The delta may come from another version of the application. `review` reports an error if this page is the
        // outdated one. If this page is newer, it records that in the state, and the other pages need that change too.
        let (measured_at, measured_ms) = self.wall_clock;
        let now_ms = measured_ms + now.saturating_since(measured_at).as_secs() * 1_000;
        let version_delta =
            self.value.review(self.author, now_ms, &mut |error| self.errors.report(error));
        if let Some(version_delta) = version_delta {
            self.propagate(now, &version_delta, Source::Tab);
        }
        Ok(())
    }

    /// Queues an ephemeral message for the host, or as the host for all guests but its sender.
    fn queue_ephemeral(&mut self, room: &Room, message: &Ephemeral<'_>, from: Option<LinkId>) {
        for (&id, link) in self.links.iter_mut() {
            if Some(id) != from && room.role().relation_to(id) != Relation::Other {
                link.ephemeral.push(message);
            }
        }
    }

    /// Handles a frame from the peer of link `id`. On an error the room refuses the frame, and may close the link.
    fn receive_frame(
        &mut self,
        room: &mut Room,
        id: LinkId,
        channel: Channel,
        frame: Frame<'_>,
    ) -> Result<(), RefusalReason> {
        let Some(link) = self.links.get_mut(&id) else { return Ok(()) };
        if frame != Frame::Unknown && frame.channel() != channel {
            return Err(RefusalReason::OutOfPlace);
        }
        match frame {
            Frame::Subscribe { hash } => link.stream.receive_subscription(hash),
            Frame::Acknowledge => link.stream.receive_acknowledgement(),
            Frame::Part { bytes } => self.receive_part(room, id, bytes, false),
            Frame::LastPart { stamp, bytes } => {
                self.stamps.observe(stamp);
                self.receive_part(room, id, bytes, true)
            }
            Frame::People(_) if !link.stream.is_subscribed_to_peer() => {
                Err(RefusalReason::OutOfPlace)
            }
            Frame::People(pairs) => self.people.receive(pairs, &self.directory, &room.view()),
            Frame::Ephemeral(messages) => self.receive_ephemeral(room, id, messages),
            Frame::PullRoster => link.roster.answer_pull(&self.directory, room, id),
            Frame::Presence(updates) => self.presence.receive(id, &updates, room.outbox()),
            Frame::AcknowledgePresence { bytes } => {
                self.presence.receive_acknowledgement(id, bytes);
                Ok(())
            }
            Frame::Time(announcement) => {
                link.time.receive_announcement(room.view().now, announcement);
                Ok(())
            }
            // The page may have stopped hosting since its announcement.
            Frame::Objection(_) if room.role().relation_to(id) != Relation::Guest => Ok(()),
            Frame::Objection(objection) => {
                link.time.receive_objection(room.view().now, objection, &mut self.time);
                Ok(())
            }
            Frame::Unknown => Ok(()),
        }
    }

    /// Collects one part of a delta, and merges the delta once it is complete.
    fn receive_part(
        &mut self,
        room: &mut Room,
        id: LinkId,
        part: &[u8],
        is_last: bool,
    ) -> Result<(), RefusalReason> {
        let Some(link) = self.links.get_mut(&id) else { return Ok(()) };
        let complete_delta =
            link.stream.receive_part(id, part, is_last, &self.value, room.outbox())?;
        let Some(bytes) = complete_delta else { return Ok(()) };

        let delta = frame::decode(&bytes)?;
        match self.merge_incoming(room.view().now, &delta, bytes.len(), Source::Link(id)) {
            Ok(()) => {}
            // The merged state would exceed the size limit, so the guest must leave. If the delta came from this page's
            // host, this page ends its own session. Otherwise it turns the peer away.
            Err(_) if room.role().host_link() == Some(id) => room.end(self, Ending::Full),
            Err(_) => return Err(RefusalReason::Full),
        }
        Ok(())
    }

    /// Puts a peer's ephemeral messages into the inbox. A host also forwards them to its other guests. Fails at the
    /// first message that is malformed or too large, or that exceeds a guest's limit for one frame.
    fn receive_ephemeral(
        &mut self,
        room: &Room,
        link: LinkId,
        messages: Vec<Ephemeral<'_>>,
    ) -> Result<(), RefusalReason> {
        let Some(peer) = room.view().peers.get(link) else { return Ok(()) };
        let relation = room.role().relation_to(link);
        // A peer that was the host a moment ago may still be forwarding the messages of others. So a message with an
        // unexpected sender is dropped silently, and does not count against the peer.
        let has_valid_sender = |message: &Ephemeral<'_>| match relation {
            // A host that briefly has two links to this page echoes this page's own messages.
            Relation::Host => message.sender != room.view().identity.me.player,
            // Only a host may forward the messages of others.
            Relation::Guest => message.sender == peer.player(),
            Relation::Other => false,
        };

        for (index, message) in messages.into_iter().filter(has_valid_sender).enumerate() {
            let is_too_many = relation == Relation::Guest && index >= limits::WAITING_MESSAGES;
            if is_too_many || message.bytes.len() > limits::MESSAGE_BYTES {
                return Err(RefusalReason::Flood);
            }
            let decoded = frame::decode(message.bytes)?;
            self.inbox.push_back((message.sender, decoded));
            if self.inbox.len() > limits::INBOX {
                self.inbox.pop_front();
            }
            self.queue_ephemeral(room, &message, Some(link));
        }
        Ok(())
    }

    /// Merges a peer's delta of the [`RoomState`], without the entries that the peer can't be trusted with.
    fn receive_roster(&mut self, room: &mut Room, id: LinkId, delta: &mut RoomDelta) {
        let Some(link) = self.links.get_mut(&id) else { return };
        let should_merge = link.roster.screen(&self.directory, room, id, delta);
        if should_merge {
            room.merge_with(self, delta, Some(id), |shared, room| {
                shared.merge_roster(room, delta, Some(id));
            });
        }
    }

    /// Merges a delta of the [`RoomState`], and queues the changed entries for every link except `from`.
    fn merge_roster(&mut self, room: &mut Room, delta: &RoomDelta, from: Option<LinkId>) {
        let changes = self.directory.merge(delta, room.view().identity.me.player);
        if !changes.is_empty() {
            room.outbox().mark_unsaved();
            for (_, link) in self.links.iter_mut().filter(|(id, _)| Some(**id) != from) {
                link.roster.queue(&changes);
            }
        }
    }

    fn flush_rosters(&mut self, room: &mut Room) {
        for (&id, link) in self.links.iter_mut() {
            let may_wait = link.may_hold_names(&room.view());
            link.roster.flush(&self.directory, room, id, may_wait);
        }
    }

    /// Sends what waits for each link, and starts the store requests that are due.
    fn flush(&mut self, room: &mut Room) {
        let (view, out) = room.split();
        for (&id, link) in self.links.iter_mut() {
            link.time.advance(id, &mut self.time, &view, out);
            link.stream.open(id, &mut self.value, &view, out);
        }
        self.flush_rosters(room);

        let role = room.role();
        if role.is_host() || role.host_link().is_some_and(|host| self.has_state_of(host)) {
            self.loading.record_hosts_state();
        }

        let has_server = room.has_server();
        let (view, out) = room.split();
        if self.is_unsaved {
            self.is_unsaved = false;
            out.mark_unsaved();
        }

        let stamp = self.stamps.highest();

        let people = self.people.to_announce(&self.directory, &view);
        for (&id, link) in self.links.iter_mut() {
            // Each arrival can change this list, so it waits with the names. A first list does not.
            let waits = link.may_hold_names(&view) && link.sent_people != People::default();
            if link.stream.is_subscribed_to_peer() && !waits {
                people.send_if_changed(&mut link.sent_people, id, out);
            }
            link.stream.flush(id, stamp, &view, out);
            link.ephemeral.flush(id, &view, out);
        }
        self.presence.flush(&view, out);

        self.keeping.advance(view.now, has_server, stamp, &self.value, out);
    }
}

impl<T: State, M: EphemeralMessage, V: Value<Delta = T>> Application for Shared<T, M, V> {
    fn state(&self) -> &RoomState {
        &self.directory
    }

    fn conditions(&self) -> Conditions {
        Conditions { newcomer_may_host: true, ..Conditions::default() }
    }

    fn merge(&mut self, room: &mut Room, delta: &RoomDelta) {
        self.merge_roster(room, delta, None);
    }

    fn receive(
        &mut self,
        room: &mut Room,
        link: LinkId,
        channel: Channel,
        message: &mut Message,
    ) -> Result<(), RefusalReason> {
        match message {
            Message::Data(bytes) => {
                self.receive_frame(room, link, channel, Frame::decode(bytes)?)?;
            }
            Message::Delta(delta, _) => self.receive_roster(room, link, delta),
            // Each guest sends a digest periodically. Reply with the list of connected players, because the guest has
            // ignored this host's earlier lists if it followed another host for a while.
            // A postponed report goes to all guests soon anyway, after the entries of the players that it lists.
            Message::Digest(..)
                if room.role().is_host() && !room.view().presence().is_report_postponed() =>
            {
                room.send_presence(self, link);
            }
            _ => {}
        }
        Ok(())
    }

    fn handle_change(&mut self, room: &mut Room, change: Change<'_>) {
        match change {
            Change::Linked(id) => {
                let link = LinkReplication {
                    roster: Roster::new(&self.directory, room.view().now),
                    stream: Stream::default(),
                    time: Agreement::default(),
                    ephemeral: Queue::default(),
                    sent_people: People::default(),
                };
                self.links.insert(id, link);
                self.presence.add_link(id);
            }
            Change::Unlinked(id) => {
                self.links.remove(&id);
                self.presence.remove_link(id);
            }
            Change::Congestion { link, is_congested } => {
                if let Some(link) = self.links.get_mut(&link) {
                    link.ephemeral.set_congested(is_congested);
                }
            }
            Change::BecameGuest(link) | Change::GuestArrived { link, .. } => {
                roster::send_term(&self.directory, room, link);
            }
            Change::BecameHost(_) | Change::Enrolled(_) => {
                if let Some(delta) = self.directory.seat_renumbering() {
                    room.merge(self, &delta);
                }
            }
            Change::Presence { came, left } => {
                let view = room.view();
                let seen = left.iter().chain(view.presence().players()).copied();
                self.directory.record_seen(seen, view.identity.me.player);
                for (&id, link) in self.links.iter_mut() {
                    if Some(id) != view.role.host_link() {
                        link.roster.queue_players(came);
                    }
                }
                // A host is about to tell its guests who is connected. Send the new players' member entries and
                // profiles first, so that the guests know everyone on that list.
                self.flush_rosters(room);
            }
            Change::Leaving(id) => {
                if let Some(link) = self.links.get_mut(&id) {
                    link.stream.flush_at_once(id, self.stamps.highest(), room.outbox());
                }
            }
            Change::Stopping => {
                self.keeping.flush_unconfirmed(room.view().now, self.stamps.highest(), &self.value);
            }
            _ => {}
        }
    }

    fn advance(&mut self, room: &mut Room, step: Step) {
        match step {
            Step::Link(id) if room.role().host_link() == Some(id) => {
                if let Some(link) = self.links.get_mut(&id) {
                    link.roster.send_term_if_due(&self.directory, room, id);
                }
            }
            Step::Flush => self.flush(room),
            _ => {}
        }
    }

    fn save(&mut self, _: Instant) -> (RoomDelta, Vec<u8>) {
        // A state that the device's store holds need not be in the saved session too.
        let is_on_device = self.keeping.is_on_device();
        let mut data = frame::encode(&self.stamps.highest());
        if !is_on_device {
            data.extend_from_slice(&self.value.encoded());
        }
        (self.directory.delta(&self.directory.keys()), data)
    }

    fn has_state_of(&self, host: LinkId) -> bool {
        self.links.get(&host).is_some_and(|link| link.stream.has_peers_state())
    }

    /// The room refuses a peer whose incarnation is far above the last one in the state. An arbitrary state type does
    /// not reveal its incarnations, so the maximum is returned to disable that check.
    fn last_incarnation(&self, _: PlayerId) -> u16 {
        u16::MAX
    }
}
