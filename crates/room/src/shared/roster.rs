//! Replicates the [`RoomState`] over one link. Only a host and its guest exchange it.

use core::mem::take;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Message;
use seesaw_protocol::time::Instant;

use super::directory::Directory;
use super::frame::Frame;
use super::limits::TERM_INTERVAL;
use crate::input::LinkId;
use crate::limits::{ENTRIES_PER_MESSAGE, MEMBERS, PULLS};
use crate::output::RefusalReason;
use crate::role::Relation;
use crate::room::Room;
use crate::state::{RoomKeys, RoomState};
use crate::token_bucket::TokenBucket;

/// Tracks which entries of the room state, such as members and profiles, must be sent or requested on one link.
#[derive(Debug)]
pub(super) struct Roster {
    /// The entries that were not sent yet.
    unsent: RoomKeys,
    /// Whether any entries were sent.
    has_sent: bool,
    /// Whether to ask the peer for all its entries, because some that it sent earlier were ignored or forgotten.
    needs_pull: bool,
    /// Whether the peer has sent entries while this player treated it as a guest.
    was_peer_guest: bool,
    /// When this player next sends its term, if the peer is its host then.
    send_term_at: Instant,
    /// The rate limit on the peer's requests for all entries.
    pulls: TokenBucket,
}

impl Roster {
    pub(super) fn new(state: &RoomState, now: Instant) -> Self {
        Self {
            unsent: state.keys(),
            has_sent: false,
            needs_pull: false,
            was_peer_guest: false,
            send_term_at: Instant::default(),
            pulls: TokenBucket::new(PULLS, now),
        }
    }

    pub(super) fn queue(&mut self, changes: &RoomKeys) {
        self.unsent.extend(changes);
    }

    /// Queues the entries of players who have connected, even unchanged ones, because the peer may have forgotten them.
    pub(super) fn queue_players(&mut self, players: &[PlayerId]) {
        for &player in players {
            self.unsent.members.insert(player);
            self.unsent.profiles.insert(player);
        }
    }

    /// Sends the unsent entries to this player's host or guest, and asks again for any that this page has dropped. For
    /// any other peer, only prunes the queue. If the entries `may_wait`, only a peer that has none yet gets them.
    pub(super) fn flush(
        &mut self,
        state: &Directory,
        room: &mut Room,
        link: LinkId,
        may_wait: bool,
    ) {
        if room.role().relation_to(link) == Relation::Other {
            // This queue is not drained while the peer is neither host nor guest. Drop the members that the directory
            // has forgotten, or the queue would grow for as long as the link lasts.
            for keys in [&mut self.unsent.members, &mut self.unsent.profiles] {
                if keys.len() > 2 * MEMBERS {
                    keys.retain(&mut |&player| state.is_listed(player));
                }
            }
            return;
        }

        let waits = may_wait && self.has_sent;
        if !self.unsent.is_empty() && !waits {
            self.has_sent = true;
            let unsent = take(&mut self.unsent);
            let delta = state.delta(&unsent);
            if !delta.is_empty() {
                for part in delta.into_parts(ENTRIES_PER_MESSAGE) {
                    room.outbox().send(link, part.into());
                }
            }
        }

        if self.was_peer_guest && room.role().host_link() == Some(link) {
            // The former guest is now this player's host. If it was already hosting when it sent its members, this page
            // ignored its lists of connected players, and may have forgotten those members as absent.
            self.was_peer_guest = false;
            self.needs_pull = true;
        }
        if self.needs_pull {
            self.needs_pull = false;
            Frame::PullRoster.send(link, room.outbox());
        }
    }

    /// As a guest: sends its term to the host every [`TERM_INTERVAL`], in order to find out if that term is outdated.
    pub(super) fn send_term_if_due(&mut self, state: &RoomState, room: &mut Room, link: LinkId) {
        let now = room.view().now;
        if self.send_term_at <= now {
            self.send_term_at = now + TERM_INTERVAL;
            send_term(state, room, link);
        }
        room.outbox().wake_at(self.send_term_at);
    }

    /// Removes the entries that can't be trusted from the peer's delta. Returns whether to merge the rest, which is the
    /// case only if the peer is this player's host or guest.
    pub(super) fn screen(
        &mut self,
        state: &RoomState,
        room: &mut Room,
        link: LinkId,
        delta: &mut RoomDelta,
    ) -> bool {
        let view = room.view();
        match (view.role.relation_to(link), state.host_term(), view.peers.get(link)) {
            (Relation::Host, ..) => _ = room.screen_from_host(state, delta),
            (Relation::Guest, Some(term), Some(guest)) => {
                self.was_peer_guest = true;
                // New members need no limit here, because the directory forgets others to make space.
                state.screen_with_places(delta, term, guest.player(), usize::MAX);
                // Any member could make up a term in which it is the host, and sign removals with it. So accept a
                // removal only if its signer has really been this page's host.
                delta.removals.retain(|removal| view.membership.has_seen_authority_for(removal));
            }
            _ => {
                // `flush` asks for the entries again once the peer is this player's host or guest.
                self.needs_pull = true;
                return false;
            }
        }
        true
    }

    /// Answers a member's request for the room state with all entries, and ignores a request from any other peer. Fails if
    /// the request or its answer exceeds a rate limit.
    pub(super) fn answer_pull(
        &mut self,
        state: &Directory,
        room: &mut Room,
        link: LinkId,
    ) -> Result<(), RefusalReason> {
        if !self.pulls.take(room.view().now, 1) {
            return Err(RefusalReason::Flood);
        }
        let is_member =
            room.view().peers.get(link).is_some_and(|peer| state.is_member(peer.player()));
        if !is_member {
            return Ok(());
        }
        let parts = state.delta(&state.keys()).into_parts(ENTRIES_PER_MESSAGE);
        room.send_answer(link, parts.into_iter().map(Message::from).collect())
    }
}

/// Tells a host or a guest which term this player follows. The peer answers if it knows a higher term, and a
/// host also says who is connected.
pub(super) fn send_term(state: &RoomState, room: &mut Room, link: LinkId) {
    room.outbox().send(link, Message::Digest(state.claim()));
}
