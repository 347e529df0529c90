//! The contract between a room and the application that runs in it.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::{Channel, Message, Present};
use seesaw_protocol::term::Term;
use seesaw_protocol::time::Instant;

use super::Room;
use crate::conditions::{Conditions, LobbyId};
use crate::input::LinkId;
use crate::output::RefusalReason;
use crate::peers::Checks;
use crate::state::RoomState;

/// What runs in a room.
///
/// The room connects pages and chooses their host. The application keeps the replicated state, of which the
/// [`RoomState`] is a part, and sends it to the peers. It answers the room's questions, and is told what happens.
///
/// A method that gets the [`Room`] may act on it. Those methods of the room that have consequences take the application
/// as an argument, and may call it again before they return.
///
/// [`Shared`](crate::shared::Shared) implements this trait for any CRDT, so most programs never do.
pub trait Application {
    /// The room's part of the replicated state.
    fn state(&self) -> &RoomState;

    /// What the application needs of the room at present.
    fn conditions(&self) -> Conditions;

    /// Merges entries that this player's room has written into the state, and queues what they changed for the peers.
    fn merge(&mut self, room: &mut Room, delta: &RoomDelta);

    /// Handles a peer's [`RoomDelta`](Message::Delta), [`Digest`](Message::Digest), [`Presence`](Message::Presence) or
    /// [`Data`](Message::Data). The signatures in it are verified. The room has already taken the term from a digest,
    /// and the players from a presence report. The application merges a delta with [`Room::merge_with`].
    ///
    /// # Errors
    ///
    /// The reason for which the room is to refuse the message, which may end the link.
    fn receive(
        &mut self,
        room: &mut Room,
        link: LinkId,
        channel: Channel,
        message: &mut Message,
    ) -> Result<(), RefusalReason>;

    /// Reacts to a change in the room.
    fn handle_change(&mut self, room: &mut Room, change: Change<'_>);

    /// Does the work that is due. The room calls this after each input, once for each step. All requests to
    /// [be woken](crate::Outbox::wake_at) are forgotten before the first step, so the application repeats its own.
    fn advance(&mut self, room: &mut Room, step: Step);

    /// What a reload must bring back: [`Saved::state`](crate::Saved::state) and [`Saved::data`](crate::Saved::data).
    fn save(&mut self, now: Instant) -> (RoomDelta, Vec<u8>);

    /// The id of the lobby in which the players are gathering, if they are. A host that is lost there has longer to
    /// return.
    fn lobby(&self) -> Option<LobbyId> {
        None
    }

    /// Decodes the application's own entries in a peer's delta, and adds their signatures to `checks`. The application
    /// may keep the entries for [`receive`](Self::receive), which gets no other delta of this link first. It is not
    /// called if the delta is refused.
    ///
    /// # Errors
    ///
    /// The reason for which the room is to refuse the delta.
    fn read_entries(
        &mut self,
        _link: LinkId,
        _data: &[u8],
        _checks: &mut Checks,
    ) -> Result<(), RefusalReason> {
        Ok(())
    }

    /// As the host: tells a guest who is connected. An application that says more about them sends a message of its
    /// own instead, and passes the players in it to the guest's [`Room::receive_presence`].
    fn send_presence(&self, room: &mut Room, link: LinkId, players: Vec<Present>) {
        room.outbox().send(link, Message::Presence(players));
    }

    /// The highest incarnation of a player that the state shows. The room refuses a hello that is far above it.
    fn last_incarnation(&self, _player: PlayerId) -> u16 {
        0
    }

    /// As a guest: whether the state of the host on this link has arrived.
    fn has_state_of(&self, _host: LinkId) -> bool {
        true
    }

    /// Whether the [`Step`]s after a live message can wait for the next wake-up. That spares a busy host most of its
    /// work.
    fn can_wait(&self, _room: &Room) -> bool {
        false
    }
}

/// Something that has happened in the room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change<'a> {
    /// The peer of a link has proved who it is.
    Linked(LinkId),
    /// A link is gone. It may never have been reported as `Linked`.
    Unlinked(LinkId),
    /// Too many bytes wait on a link's live channel, or they have left.
    Congestion {
        /// The link.
        link: LinkId,
        /// Whether live messages should wait.
        is_congested: bool,
    },
    /// This player hosts from now on, in this term. The term is merged into the state next.
    BecameHost(Term),
    /// The peer of this link is this player's host from now on.
    BecameGuest(LinkId),
    /// This player no longer hosts. Its guests are told next.
    SteppedDown,
    /// This host has made the peer of a link a member.
    Enrolled(LinkId),
    /// This host has let the peer of a new link in, and has told it who is connected.
    GuestArrived {
        /// The link.
        link: LinkId,
        /// Whether the guest was a member before.
        was_member: bool,
    },
    /// As `GuestArrived`, for a link that existed before this player became the host.
    GuestInherited {
        /// The link.
        link: LinkId,
        /// Whether the guest was a member before.
        was_member: bool,
    },
    /// The guest of this link has hosted a group of its own, and may know what this host does not.
    GuestWasRival(LinkId),
    /// The list of connected players was replaced. A host tells its guests next. The host of a crowd may postpone that
    /// for up to a second, and then gets this change once more, with empty lists.
    Presence {
        /// The players who are new on the list.
        came: &'a [PlayerId],
        /// The players who are no longer on it.
        left: &'a [PlayerId],
    },
    /// The page was stalled for this long. Every wait for a peer should be extended by this time.
    WasStalled(Duration),
    /// The shell has signed a statement for which the room has no use.
    Signed(Statement, SignedBy),
    /// The session ends, or the page is hidden. `Leaving` follows for each link.
    Stopping,
    /// The room is about to say goodbye on a link. What the application sends now still goes before the goodbye.
    Leaving(LinkId),
}

/// The steps in which an application does its work after an input, in their order. The room handles the loss of links
/// between two steps. A session that has stopped takes only the last step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Do the regular work of one link, such as comparing states. A guest must send its host a digest every few
    /// seconds, because the term in the digest is how the room notices a guest that follows a former host. The step
    /// must not close a link.
    Link(LinkId),
    /// Make the changes that are due. The election has taken its step.
    Decide,
    /// Send the messages that are not part of the replicated state.
    Announce,
    /// Send the changes of the state.
    Flush,
}
