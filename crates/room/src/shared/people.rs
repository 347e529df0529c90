//! Which members are tabs of one person. A guest tells its host, and the host tells all guests.
//!
//! Nothing proves a person, just as nothing proves who has made a change.

use alloc::vec::Vec;

use protocol::extension::Feature;
use protocol::id::PlayerId;
use protocol::limits::PLAYERS;

use super::frame::Frame;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::room::View;

/// Members with their persons. Any other member is a person of its own.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct People(Vec<(PlayerId, PlayerId)>);

impl People {
    pub(super) fn new(me: PlayerId, person: Option<PlayerId>) -> Self {
        Self(Vec::from_iter(person.filter(|&it| it != me).map(|person| (me, person))))
    }

    pub(super) fn person_of(&self, member: PlayerId) -> PlayerId {
        self.0.iter().find(|(it, _)| *it == member).map_or(member, |(_, person)| *person)
    }

    /// Forgets the members who have left. The first word about a member counts, so no peer can keep a host sending.
    pub(super) fn receive(
        &mut self,
        pairs: Vec<(PlayerId, PlayerId)>,
        view: &View<'_>,
    ) -> Result<(), RefusalReason> {
        if pairs.len() > PLAYERS {
            return Err(RefusalReason::Flood);
        }
        let me = view.identity.me.player;
        let is_linked = |member| view.peers.iter().any(|(_, peer)| peer.player() == member);
        self.0.retain(|&(it, _)| it == me || view.presence().contains(it) || is_linked(it));
        for (member, person) in pairs {
            if member != me && self.0.iter().all(|(it, _)| *it != member) {
                self.0.push((member, person));
            }
        }
        Ok(())
    }

    /// What this page has to tell its peers.
    pub(super) fn report(&self, view: &View<'_>) -> Self {
        let is_told = |member| match view.role.is_host() {
            true => view.presence().contains(member),
            false => member == view.identity.me.player,
        };
        Self(self.0.iter().copied().filter(|&(member, _)| is_told(member)).take(PLAYERS).collect())
    }

    /// Sends a report, unless the peer was `told` the same before.
    pub(super) fn tell(&self, told: &mut Self, link: LinkId, view: &View<'_>, out: &mut Outbox) {
        if told != self && view.peers.get(link).is_some_and(|it| it.understands(Feature::People)) {
            told.0.clone_from(&self.0);
            Frame::People(self.0.clone()).send(link, out);
        }
    }
}
