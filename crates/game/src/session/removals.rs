//! The removal of a player. It takes effect once the host has signed it, and everybody reads whose signature it
//! has. So a member that brings a removal, and says that it comes from a parted group, can't do so unnoticed.

use alloc::vec::Vec;

use proof::key::{SignedBy, Statement};
use protocol::delta::Delta;
use protocol::id::PlayerId;
use protocol::membership::Removal;
use protocol::peer::{Message, Refusal};
use protocol::time::Instant;

use super::Session;
use super::role::Role;
use crate::input::LinkId;
use crate::output::{Command, Event};
use crate::snapshot::Ending;

impl Session {
    /// As the host: has the removal of a player signed.
    pub(super) fn handle_remove(&mut self, player: PlayerId) {
        let state = self.replicated.state();
        let (Role::Host(hosting), Some(term)) = (&mut self.role, state.host_term()) else { return };
        if player != self.me.player && state.is_member(player) {
            hosting.removals.push((player, term));
            self.outbox.command(Command::Sign { statement: Removal::statement(player, term) });
        }
    }

    /// As the host: removes the player whose removal this is the signature of. The player cannot return.
    pub(super) fn remove(&mut self, now: Instant, statement: Statement, signed_by: SignedBy) {
        let Role::Host(hosting) = &mut self.role else { return };
        let mut awaited = hosting.removals.iter();
        let Some(at) = awaited.position(|&(it, term)| Removal::statement(it, term) == statement)
        else {
            return;
        };
        let (player, term) = hosting.removals.swap_remove(at);
        let removals = Vec::from([Removal { player, term, signed_by }]);
        let delta = Delta { removals, ..Delta::default() };
        self.announce_removals(&delta.removals);
        self.merge(&delta, None);
        self.dismiss_removed(now, &delta.removals);
        self.update_presence(now);
    }

    /// Announces the removals that are about to be merged, if they are news. A newcomer knows none of their players.
    pub(super) fn announce_removals(&mut self, removals: &[Removal]) {
        for &Removal { player, term, .. } in removals {
            let is_news = self.state().is_member(player) && player != self.me.player;
            if let Some(name) = self.announced_name(player).filter(|_| is_news) {
                let by = self.announced_name(term.host.player);
                self.outbox.event(Event::Removed { name, by });
            }
        }
    }

    /// Shows a removed player its removal, before it is refused. It hosts, and may not believe a bare refusal.
    pub(super) fn show_removal(&mut self, id: LinkId, player: PlayerId) {
        let removals = self.state().removal(player).copied().into_iter().collect();
        self.outbox.send(id, Message::Delta(Delta { removals, ..Delta::default() }));
    }

    /// Handles a peer's first message if it is this player's removal, and returns whether it is. A host believes
    /// the removal if one of its former hosts has signed it, whoever shows it. That host must still be a member.
    pub(super) fn receive_own_removal(&mut self, id: LinkId, message: &Message) -> bool {
        let Message::Delta(delta) = message else { return false };
        let is_first = self.links.peer(id).is_some_and(|peer| !peer.has_answered());
        let own = delta.removals.iter().find(|it| is_first && it.player == self.me.player);
        let has_authority = |host| self.followed.contains(&host) && self.state().is_member(host);
        if self.is_host() && own.is_some_and(|it| has_authority(it.term.host.player)) {
            self.end(Ending::Removed);
        }
        own.is_some()
    }

    /// Closes all links with players who were removed.
    pub(super) fn dismiss_removed(&mut self, now: Instant, removals: &[Removal]) {
        for removal in removals {
            while let Some(id) = self.links.with_player(removal.player) {
                self.dismiss(now, id, Refusal::Removed);
            }
        }
    }
}
