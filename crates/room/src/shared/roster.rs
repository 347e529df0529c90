//! Replicates the [`RoomState`] over one link. Only a host and its guest exchange it.

use alloc::vec::Vec;
use core::mem::take;

use protocol::delta::{Delta, Digest};
use protocol::id::PlayerId;
use protocol::peer::Message;
use protocol::time::Instant;

use super::directory::Directory;
use super::limits::TERM_INTERVAL;
use crate::input::LinkId;
use crate::limits::{ENTRIES_PER_MESSAGE, MEMBERS};
use crate::output::RefusalReason;
use crate::role::Relation;
use crate::room::Room;
use crate::state::{RoomKeys, RoomState};

/// What the two ends of a link may lack of each other's room state.
#[derive(Debug)]
pub(super) struct Roster {
    /// The entries that were not sent yet.
    unsent: RoomKeys,
    /// Whether entries of the peer were ignored, because it was neither this player's host nor its guest at the time.
    has_missed: bool,
    /// Whether the peer has sent entries while this player took it for a guest. If the peer was a host too, its reports
    /// of who is connected were ignored, so the directory may have forgotten those members again.
    was_guest: bool,
    /// When this player next tells its term, if the peer is its host then.
    term_due: Instant,
}

impl Roster {
    pub(super) fn new(state: &RoomState) -> Self {
        Self {
            unsent: state.keys(),
            has_missed: false,
            was_guest: false,
            term_due: Instant::default(),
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

    /// If the peer is this player's host or guest: sends it the unsent entries, and asks for those that were missed.
    pub(super) fn flush(&mut self, state: &Directory, room: &mut Room, link: LinkId) {
        if room.role().relation_to(link) == Relation::Other {
            // No entries are sent on a standby link, so drop the forgotten members to keep its queue bounded.
            for keys in [&mut self.unsent.members, &mut self.unsent.profiles] {
                if keys.len() > 2 * MEMBERS {
                    keys.retain(&mut |&player| state.has(player));
                }
            }
            return;
        }

        if !self.unsent.is_empty() {
            let unsent = take(&mut self.unsent);
            room.outbox().send_delta(link, state.delta(&unsent));
        }

        if self.was_guest && room.role().host_link() == Some(link) {
            // The roles have reversed, and the members that the peer sent before may have been forgotten.
            self.was_guest = false;
            self.has_missed = true;
        }
        if self.has_missed {
            self.has_missed = false;
            room.outbox().send(link, Message::Pull { sections: Vec::new(), everything: true });
        }
    }

    /// As a guest: sends its term to the host every [`TERM_INTERVAL`], in order to find out if that term is outdated.
    pub(super) fn remind_host(&mut self, state: &RoomState, room: &mut Room, link: LinkId) {
        let now = room.view().now;
        if self.term_due <= now {
            self.term_due = now + TERM_INTERVAL;
            send_term(state, room, link);
        }
        room.outbox().wake_at(self.term_due);
    }

    /// Removes the entries that can't be believed from the peer's delta. Returns whether to merge the rest.
    pub(super) fn screen(
        &mut self,
        state: &RoomState,
        room: &mut Room,
        link: LinkId,
        delta: &mut Delta,
    ) -> bool {
        let view = room.view();
        match (view.role.relation_to(link), state.host_term(), view.peers.get(link)) {
            (Relation::Host, ..) => _ = room.screen_from_host(state, delta),
            (Relation::Guest, Some(term), Some(guest)) => {
                self.was_guest = true;
                // New members need no limit here, because the directory forgets others to make space.
                state.screen_with_places(delta, term, guest.player(), usize::MAX);
                // Any member can sign a removal in a term that it has made up, so only this page's hosts are believed.
                delta
                    .removals
                    .retain(|removal| view.membership.has_followed(removal.term.host.player));
            }
            _ => {
                // `flush` asks for the entries again once the peer is this player's host or guest.
                self.has_missed = true;
                return false;
            }
        }
        true
    }
}

/// Answers a member's pull with all entries. A pull from any other peer is ignored.
pub(super) fn answer_pull(
    state: &Directory,
    room: &mut Room,
    link: LinkId,
) -> Result<(), RefusalReason> {
    let is_member = room.view().peers.get(link).is_some_and(|peer| state.is_member(peer.player()));
    if !is_member {
        return Ok(());
    }
    let parts = state.delta(&state.keys()).into_parts(ENTRIES_PER_MESSAGE);
    room.send_answer(link, parts.into_iter().map(Message::Delta).collect())
}

/// Tells a host or a guest which term this player follows. The peer answers if it knows a higher term, and a
/// host also says who is connected.
pub(super) fn send_term(state: &RoomState, room: &mut Room, link: LinkId) {
    room.outbox()
        .send(link, Message::Digest(Digest { claim: state.claim(), sections: Vec::new() }));
}
