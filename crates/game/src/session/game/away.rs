//! Says who is away from the lobby or the podium, and tells the other pages.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_room::{Application, LinkId, Room};

use super::Game;
use crate::message::Message;
use crate::session::attendance::next_lobby;
use crate::stage::{RoundId, Stage};

impl Game {
    /// The players who are away, in order of arrival. Empty except in the lobby and on the podium.
    pub(crate) fn away_players(&self, room: &Room) -> Vec<PlayerId> {
        let Some(lobby) = self.awaited_lobby() else { return Vec::new() };
        self.absent_from(lobby, room)
    }

    /// The players who are away from `lobby`, or will be unless they return before the podium.
    fn absent_from(&self, lobby: RoundId, room: &Room) -> Vec<PlayerId> {
        let view = room.view();
        // The lobby's host has no mark if this page has not recorded the loss.
        let away_host = if view.role.is_host() {
            room.awaited_host(self.state())
        } else {
            self.away_host_in_stage(room)
        };
        let is_away = |&player: &PlayerId| {
            let is_expected =
                Some(player) == away_host || self.attendance.is_marked(player, lobby, view.now);
            is_expected && !view.presence().contains(player) && !self.state().is_display(player)
        };
        self.state().members().into_iter().filter(is_away).collect()
    }

    /// A person who is connected, or else one who is away, also during a match. An away host comes before its guests.
    pub(crate) fn expected_person(&self, room: &Room) -> Option<PlayerId> {
        let view = room.view();
        let mut connected = view.presence().players().iter().copied();
        if let Some(person) = connected.find(|&player| !self.state().is_display(player)) {
            return Some(person);
        }
        let away = self.absent_from(next_lobby(self.replication.state())?, room);
        self.away_host(room, &away).or(away.first().copied())
    }

    /// The one among the `away` players who hosts again on returning.
    pub(crate) fn away_host(&self, room: &Room, away: &[PlayerId]) -> Option<PlayerId> {
        let in_election = room.awaited_host(self.state()).filter(|host| away.contains(host));
        if room.role().is_host() {
            // The host's room decides who gets the place back.
            return in_election;
        }
        // A guest may not have seen the loss, but the stage names the host who has called it.
        let in_stage = self.replication.state().stage().map(|record| record.term.host.player);
        in_election.or(in_stage.filter(|host| away.contains(host)))
    }

    /// As the host: who is away, for a presence report. `None` if nobody is. The reports during a match name them too,
    /// because a guest who takes over needs the list for the podium.
    pub(crate) fn away_report(&self, room: &Room) -> Option<(RoundId, Vec<PlayerId>)> {
        let lobby = next_lobby(self.replication.state())?;
        let players = self.absent_from(lobby, room);
        if players.is_empty() { None } else { Some((lobby, players)) }
    }

    /// The lobby of the match for which the group waits, if it does.
    pub(crate) fn awaited_lobby(&self) -> Option<RoundId> {
        let state = self.replication.state();
        match state.stage()?.stage {
            // A group waits for the next match on the podium, so the podium counts as that match's lobby.
            Stage::Lobby | Stage::Podium { .. } => next_lobby(state),
            Stage::Round { .. } | Stage::Result => None,
        }
    }

    /// Just before a goodbye: tells a peer that this player may come back, because the page is only closed or reloaded.
    pub(crate) fn send_going_away(&self, room: &mut Room, link: LinkId) {
        if !self.has_chosen_to_leave {
            Message::GoingAway.send(link, room.outbox());
        }
    }

    /// Marks a peer as away, although its goodbye follows.
    pub(crate) fn receive_going_away(&mut self, room: &mut Room, link: LinkId) {
        let view = room.view();
        let Some(peer) = view.peers.get(link) else { return };
        let player = peer.player();
        self.attendance.mark(player, self.replication.state(), view.now);

        // From a goodbye alone, only the successor can tell that the host has not left for good. Any guest may have to
        // stand in later. A host who goes during a match does not get the place back.
        let is_from_host = view.role.host_link() == Some(link);
        if is_from_host && self.lobby().is_some() && room.awaited_host(self.state()).is_none() {
            room.await_host(player);
        }
    }
}
