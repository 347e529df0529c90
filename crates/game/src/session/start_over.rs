//! A guest whose state stays ahead of its host's gives it up and takes the host's over.
//!
//! A host takes in nothing that can't be true, and little from a player that it has never met. A player with
//! such entries would hold another state than everybody else for good. An honest player gets there if it is
//! the only one left of a parted group, whose host is gone, or if it has believed a host that lied.

use alloc::vec::Vec;

use protocol::delta::Section;
use protocol::peer::Message;

use super::Session;
use super::replicated::Replicated;
use crate::input::LinkId;
use crate::output::Event;
use crate::state::GameState;

impl Session {
    /// As a guest: the host's digest differs from this player's in these sections. Returns whether the
    /// guest has started over.
    pub(super) fn judge_lead(&mut self, id: LinkId, sections: &[Section]) -> bool {
        let is_ahead =
            sections.iter().any(|&section| is_written_by_hosts_only(self.state(), section));
        let Some(peer) = self.links.peer_mut(id) else { return false };
        if !peer.anti_entropy.record_lead(is_ahead) {
            return false;
        }
        self.start_over(id);
        true
    }

    /// Forgets everything but this player's own profile and entries of the match, and asks the host for all
    /// there is.
    fn start_over(&mut self, id: LinkId) {
        self.replicated = Replicated::default();
        self.merge_own_profile();
        self.outbox.event(Event::StartedOver);
        let sections = Vec::from([Section::Stage, Section::Members, Section::Profiles]);
        if let Some(peer) = self.links.peer_mut(id) {
            peer.anti_entropy.start_pull();
        }
        let pull = Message::Pull { sections, everything: true };
        self.outbox.send(id, pull);
    }
}

/// Whether only hosts write a section: the stage, the members, and the rounds that are over. A guest that
/// has pulled such a section holds exactly what its host does.
fn is_written_by_hosts_only(state: &GameState, section: Section) -> bool {
    match section {
        Section::Stage | Section::Members => true,
        Section::Profiles => false,
        Section::Commitments(round) | Section::Counts(round) => {
            state.stage().is_none_or(|record| record.is_over(round))
        }
    }
}
