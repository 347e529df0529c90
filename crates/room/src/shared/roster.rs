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
    /// Whether the peer has sent entries before this player took it for its host or its guest.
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

    /// Queues the entries of players who have come, even if they are no news here: the peer may have forgotten them.
    pub(super) fn queue_players(&mut self, players: &[PlayerId]) {
        for &player in players {
            self.unsent.members.insert(player);
            self.unsent.profiles.insert(player);
        }
    }

    /// If the peer is this player's host or guest: sends it the unsent entries, and asks for those that were missed.
    pub(super) fn flush(&mut self, state: &Directory, room: &mut Room, link: LinkId) {
        if room.role().relation_to(link) == Relation::Other {
            // A standby link may outlast any number of members.
            for keys in [&mut self.unsent.members, &mut self.unsent.profiles] {
                if keys.len() > 2 * MEMBERS {
                    keys.retain(&mut |&player| state.has(player));
                }
            }
            return;
        }
        if !self.unsent.is_empty() {
            room.outbox().send_delta(link, state.delta(&take(&mut self.unsent)));
        }
        self.has_missed |= room.role().host_link() == Some(link) && take(&mut self.was_guest);
        if take(&mut self.has_missed) {
            room.outbox().send(link, Message::Pull { sections: Vec::new(), everything: true });
        }
    }

    /// As the guest of this link: repeats its term from time to time.
    pub(super) fn remind_host(&mut self, state: &RoomState, room: &mut Room, link: LinkId) {
        let now = room.view().now;
        if self.term_due <= now {
            self.term_due = now + TERM_INTERVAL;
            send_term(state, room, link);
        }
        room.outbox().wake_at(self.term_due);
    }

    /// Leaves out of the peer's delta what can't be believed. Returns whether to merge the rest.
    pub(super) fn screen(
        &mut self,
        state: &RoomState,
        room: &mut Room,
        link: LinkId,
        delta: &mut Delta,
    ) -> bool {
        let view = room.view();
        match (view.role.relation_to(link), state.host_term().zip(view.peers.get(link))) {
            (Relation::Host, _) => _ = room.screen_from_host(state, delta),
            (Relation::Guest, Some((term, guest))) => {
                self.was_guest = true;
                // The directory makes room for any number of members.
                state.screen_with_places(delta, term, guest.player(), usize::MAX);
                // Any member can sign a removal in a term that it has made up.
                delta.removals.retain(|it| view.membership.has_followed(it.term.host.player));
            }
            _ => {
                self.has_missed = true;
                return false;
            }
        }
        true
    }
}

/// Sends all entries to a member that has missed some.
pub(super) fn answer(
    state: &Directory,
    room: &mut Room,
    link: LinkId,
) -> Result<(), RefusalReason> {
    if !room.view().peers.get(link).is_some_and(|peer| state.is_member(peer.player())) {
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
