//! An [`Application`] that keeps any CRDT equal on all pages of a room, and carries passing messages between them.
//!
//! A guest sends its changes to the host, and the host forwards them to the other guests. When two pages become host
//! and guest, they first compare a hash of their states, and exchange them whole if the hashes differ. So nothing is
//! lost with a link or a host, as long as one page has it. Changes travel on the reliable channel, and need no repair.
//!
//! Any member can write any part of the state: nothing proves who has made a change.
//!
//! | file | owns |
//! | --- | --- |
//! | `value.rs` | the state, its encoding and its size |
//! | `stream.rs` | the state's way over one link, in parts |
//! | `roster.rs` | the way of the [`RoomState`] over one link |
//! | `passing.rs` | the passing messages that wait for one link |
//! | `pace.rs` | how often one link may carry a frame |
//! | `frame.rs` | the wire format |
//! | `session.rs` | what a page's user can do |

mod frame;
pub mod limits;
mod pace;
mod passing;
mod roster;
mod session;
mod stream;
#[cfg(test)]
mod tests;
mod value;

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use crdt::Lattice;
use litemap::LiteMap;
use protocol::delta::Delta;
use protocol::id::PlayerId;
use protocol::peer::{Channel, Message};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::conditions::Conditions;
use crate::input::LinkId;
use crate::output::RefusalReason;
use crate::persistence::Saved;
use crate::role::Relation;
use crate::room::{Application, Change, Received, Room, Step};
use crate::state::RoomState;
use crate::status::Ending;
use frame::{Frame, Passing};
use passing::Queue;
use roster::Roster;
pub use session::{Error, IntoDelta};
use stream::Stream;
use value::Value;

/// A type that a room can share. Every type with these traits is one.
///
/// Each page begins with the default value, which should be the empty state. Values travel in the format of
/// [postcard], which does not describe itself. So `flatten`, `untagged` and `skip_serializing_if` of serde don't work.
pub trait State: Lattice + Default + Clone + Serialize + DeserializeOwned {}

impl<T: Lattice + Default + Clone + Serialize + DeserializeOwned> State for T {}

/// A type of passing messages. Every type with these traits is one. The format is that of a [`State`].
pub trait PassingMessage: Serialize + DeserializeOwned {}

impl<M: Serialize + DeserializeOwned> PassingMessage for M {}

/// Replicates a state of the type `T`, and carries passing messages of the type `M`. [`Session::shared`] starts one.
///
/// [`Session::shared`]: crate::Session::shared
#[derive(Debug)]
pub struct Shared<T, M = ()> {
    room: RoomState,
    value: Value<T>,
    links: LiteMap<LinkId, Link<T>>,
    /// The messages that have arrived, with their senders: at most [`limits::INBOX`].
    inbox: VecDeque<(PlayerId, M)>,
}

/// What waits for the peer of one link, and what has arrived from it in part.
#[derive(Debug)]
struct Link<T> {
    roster: Roster,
    stream: Stream<T>,
    passing: Queue,
}

impl<T: State, M: PassingMessage> Shared<T, M> {
    fn new(saved: Option<&Saved>) -> Self {
        let mut room = RoomState::default();
        if let Some(saved) = saved {
            room.merge(&saved.state);
        }
        let value = saved.and_then(|it| frame::decode(&it.data).ok()).unwrap_or_default();
        Self { room, value: Value::new(value), links: LiteMap::new(), inbox: VecDeque::new() }
    }

    /// A delta has raised the state. Queues it for every link but the one on which it came.
    fn spread(&mut self, room: &mut Room, delta: &T, from: Option<LinkId>) {
        room.outbox().mark_unsaved();
        for (_, link) in self.links.iter_mut().filter(|(id, _)| Some(**id) != from) {
            link.stream.queue(delta);
        }
    }

    /// Queues a passing message for the host, or as the host for all guests but its sender.
    fn pass(&mut self, room: &Room, message: &Passing<'_>, from: Option<LinkId>) {
        for (&id, link) in self.links.iter_mut() {
            if Some(id) != from && room.role().relation_to(id) != Relation::Other {
                link.passing.push(message);
            }
        }
    }

    fn receive_frame(
        &mut self,
        room: &mut Room,
        id: LinkId,
        channel: Channel,
        frame: Frame<'_>,
    ) -> Result<(), RefusalReason> {
        let Some(link) = self.links.get_mut(&id) else { return Ok(()) };
        match frame {
            _ if frame.channel() != channel => Err(RefusalReason::OutOfPlace),
            Frame::Subscribe { hash } => link.stream.receive_subscription(hash),
            Frame::Acknowledge => link.stream.receive_acknowledgement(),
            Frame::Part { bytes, is_last } => {
                match link.stream.receive_part(id, bytes, is_last, room.outbox())? {
                    Some(bytes) => self.receive_delta(room, id, &bytes),
                    None => Ok(()),
                }
            }
            Frame::Passing(messages) => self.receive_passing(room, id, messages),
        }
    }

    /// Of two pages whose states are too large together, the guest has to go.
    fn receive_delta(
        &mut self,
        room: &mut Room,
        link: LinkId,
        bytes: &[u8],
    ) -> Result<(), RefusalReason> {
        let delta = frame::decode(bytes)?;
        match self.value.merge(&delta, bytes.len(), limits::MERGED_BYTES) {
            Ok(true) => self.spread(room, &delta, Some(link)),
            Ok(false) => {}
            Err(_) if room.role().host_link() == Some(link) => room.end(self, Ending::Full),
            Err(_) => return Err(RefusalReason::Full),
        }
        Ok(())
    }

    fn receive_passing(
        &mut self,
        room: &Room,
        link: LinkId,
        messages: Vec<Passing<'_>>,
    ) -> Result<(), RefusalReason> {
        let Some(peer) = room.view().peers.get(link) else { return Ok(()) };
        let relation = room.role().relation_to(link);
        // Only a host speaks for others. This peer may have been one a moment ago. A host that has two links to this
        // page for a moment sends this page's own messages back.
        let is_believed = |it: &Passing<'_>| match relation {
            Relation::Host => it.sender != room.view().identity.me.player,
            Relation::Guest => it.sender == peer.player(),
            Relation::Other => false,
        };
        for (index, message) in messages.into_iter().filter(is_believed).enumerate() {
            let is_too_many = relation == Relation::Guest && index >= limits::WAITING_MESSAGES;
            if is_too_many || message.bytes.len() > limits::MESSAGE_BYTES {
                return Err(RefusalReason::Flood);
            }
            self.inbox.push_back((message.sender, frame::decode(message.bytes)?));
            if self.inbox.len() > limits::INBOX {
                self.inbox.pop_front();
            }
            self.pass(room, &message, Some(link));
        }
        Ok(())
    }

    fn receive_roster(
        &mut self,
        room: &mut Room,
        id: LinkId,
        delta: &mut Delta,
    ) -> Result<(), RefusalReason> {
        let Some(link) = self.links.get_mut(&id) else { return Ok(()) };
        if link.roster.screen(&self.room, room, id, delta) {
            room.merge_received(self, id, delta)?;
        }
        Ok(())
    }

    fn flush_rosters(&mut self, room: &mut Room) {
        for (&id, link) in self.links.iter_mut() {
            link.roster.flush(&self.room, room, id);
        }
    }

    fn flush(&mut self, room: &mut Room) {
        self.flush_rosters(room);
        let (view, out) = room.split();
        for (&id, link) in self.links.iter_mut() {
            link.stream.flush(id, &mut self.value, &view, out);
            link.passing.flush(id, &view, out);
        }
    }
}

impl<T: State, M: PassingMessage> Application for Shared<T, M> {
    fn state(&self) -> &RoomState {
        &self.room
    }

    fn conditions(&self) -> Conditions {
        Conditions { newcomer_may_host: true, ..Conditions::default() }
    }

    fn merge(
        &mut self,
        room: &mut Room,
        delta: &Delta,
        from: Option<LinkId>,
    ) -> Result<(), RefusalReason> {
        let changes = self.room.merge(delta);
        if !changes.is_empty() {
            room.outbox().mark_unsaved();
            for (_, link) in self.links.iter_mut().filter(|(id, _)| Some(**id) != from) {
                link.roster.queue(&changes);
            }
        }
        Ok(())
    }

    fn receive(
        &mut self,
        room: &mut Room,
        link: LinkId,
        received: Received<'_>,
    ) -> Result<(), RefusalReason> {
        match received {
            Received::Data(channel, bytes) => {
                self.receive_frame(room, link, channel, frame::decode(bytes)?)
            }
            Received::Message(Message::Delta(delta)) => self.receive_roster(room, link, delta),
            Received::Message(Message::Pull { .. }) => roster::answer(&self.room, room, link),
            // The guest may have followed another host for a while, and ignored this host's reports.
            Received::Message(Message::Digest(_)) if room.role().is_host() => {
                room.send_presence(self, link);
                Ok(())
            }
            Received::Message(_) | Received::Notice(_) => Ok(()),
        }
    }

    fn handle_change(&mut self, room: &mut Room, change: Change<'_>) {
        match change {
            Change::Linked(id) => {
                let (roster, stream) = (Roster::new(&self.room), Stream::default());
                self.links.insert(id, Link { roster, stream, passing: Queue::default() });
            }
            Change::Unlinked(id) => drop(self.links.remove(&id)),
            Change::Congestion { link, is_congested } => {
                if let Some(link) = self.links.get_mut(&link) {
                    link.passing.set_congested(is_congested);
                }
            }
            Change::BecameGuest(link) | Change::GuestArrived { link, .. } => {
                roster::send_term(&self.room, room, link);
            }
            // The names of those who came must arrive before the report that lists them.
            Change::Presence { .. } => self.flush_rosters(room),
            Change::Leaving(id) => {
                if let Some(link) = self.links.get_mut(&id) {
                    link.stream.flush_at_once(id, room.outbox());
                }
            }
            _ => {}
        }
    }

    fn advance(&mut self, room: &mut Room, step: Step) {
        match step {
            Step::Link(id) if room.role().host_link() == Some(id) => {
                if let Some(link) = self.links.get_mut(&id) {
                    link.roster.remind_host(&self.room, room, id);
                }
            }
            Step::Flush => self.flush(room),
            _ => {}
        }
    }

    fn save(&mut self) -> (Delta, Vec<u8>) {
        (self.room.delta(&self.room.keys()), self.value.encoded().to_vec())
    }

    fn has_state_of(&self, host: LinkId) -> bool {
        self.links.get(&host).is_some_and(|link| link.stream.has_peers_state())
    }

    /// The room can't see the incarnations in a state of any type, so it must allow all.
    fn last_incarnation(&self, _: PlayerId) -> u16 {
        u16::MAX
    }
}
