//! Which members are tabs of one browser, and so of one *person*. A guest tells its host, and the host tells all
//! guests.
//!
//! These claims are not authenticated, just as the authors of changes are not.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;

use super::frame::Frame;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::room::View;
use crate::state::RoomState;

/// Pairs of a member and its person. A member that is not listed is a person of its own.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct People(Vec<(PlayerId, PlayerId)>);

impl People {
    /// `known` has the pairs of an earlier page of this tab.
    pub(super) fn new(
        me: PlayerId,
        person: Option<PlayerId>,
        known: &[(PlayerId, PlayerId)],
    ) -> Self {
        let mut pairs = known.to_vec();
        pairs.retain(|&(member, _)| member != me);
        if let Some(person) = person.filter(|&person| person != me) {
            pairs.push((me, person));
        }
        Self(pairs)
    }

    /// The pairs, in the order in which this page has learnt them.
    pub(super) fn pairs(&self) -> &[(PlayerId, PlayerId)] {
        &self.0
    }

    /// The person (the user of a browser) who has `member` as a tab. An unlisted member counts as its own person.
    pub(super) fn person_of(&self, member: PlayerId) -> PlayerId {
        self.0.iter().rfind(|(other, _)| *other == member).map_or(member, |(_, person)| *person)
    }

    /// Handles a peer's list of `(member, person)` pairs, which says which tabs belong to the same user. Forgets the
    /// members whom `state` has forgotten, and adds the new ones. Fails if the list is longer than the player limit.
    pub(super) fn receive(
        &mut self,
        pairs: Vec<(PlayerId, PlayerId)>,
        state: &RoomState,
        view: &View<'_>,
    ) -> Result<(), RefusalReason> {
        if pairs.len() > PLAYERS {
            return Err(RefusalReason::Flood);
        }

        let me = view.identity.me.player;
        let is_linked = |member| view.peers.iter().any(|(_, peer)| peer.player() == member);
        self.0.retain(|&(member, _)| {
            member == me
                || state.is_member(member)
                || view.presence().contains(member)
                || is_linked(member)
        });

        // A member's person never changes once it is known. A host forwards every change to all guests, so a peer that
        // kept changing its person could otherwise make the host send updates without end.
        for (member, person) in pairs {
            if member != me && self.0.iter().all(|(other, _)| *other != member) {
                self.0.push((member, person));
            }
        }
        Ok(())
    }

    /// The pairs that this page sends to its peers. A guest sends only its own. A host sends those of all connected
    /// members, and of as many recent ones as fit, so that a newcomer can name the persons who have left.
    pub(super) fn to_announce(&self, state: &RoomState, view: &View<'_>) -> Self {
        let pairs = self.0.iter().copied();
        if !view.role.is_host() {
            return Self(pairs.filter(|&(member, _)| member == view.identity.me.player).collect());
        }

        let mut spare_places = PLAYERS.saturating_sub(view.presence().players().len());
        let mut announced = Vec::new();
        for (member, person) in pairs.rev() {
            if view.presence().contains(member) {
                announced.push((member, person));
            } else if spare_places > 0 && state.is_member(member) {
                spare_places -= 1;
                announced.push((member, person));
            }
        }
        announced.truncate(PLAYERS);
        announced.reverse();
        Self(announced)
    }

    /// Sends this list if it differs from the one that was `last_sent` on the link.
    pub(super) fn send_if_changed(&self, last_sent: &mut Self, link: LinkId, out: &mut Outbox) {
        if last_sent != self {
            last_sent.0.clone_from(&self.0);
            Frame::People(self.0.clone()).send(link, out);
        }
    }
}
