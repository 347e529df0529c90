//! Checksums, digests, pulls and pushes. [`AntiEntropy`](super::AntiEntropy) tracks their progress with one peer.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::delta::{Checksum, Digest, Section};
use protocol::id::PlayerId;
use protocol::limits::SECTIONS_IN_PULL;
use protocol::peer::Message;
use protocol::time::Instant;

use super::replicated::Replicated;
use super::{Replication, has_many};
use crate::changes::Changes;
use crate::limits;
use crate::state::GameState;
use room::LinkId;
use room::Outbox;
use room::Relation;
use room::View;

/// A guest has discarded its state, which stayed ahead of its host's, and must [pull the host's state](Self::pull)
/// instead.
///
/// A host accepts nothing that can't be true, and little from a player that it has never met. A player with such
/// entries would differ from everybody else for good. That happens to an honest player if it is the last one left of a
/// partitioned group whose host is gone, or if it has believed a host that lied.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct StartedOver;

impl StartedOver {
    /// The request for the host's state.
    pub(crate) fn pull(self) -> Message {
        let sections = Vec::from([Section::Stage, Section::Members, Section::Profiles]);
        Message::Pull { sections, everything: true }
    }
}

impl Replication {
    /// There is something new to compare with every peer.
    pub(crate) fn compare_soon(&mut self) {
        self.remotes.iter_mut().for_each(|(_, remote)| remote.anti_entropy.record_change());
    }

    /// Whether the peer of a link has said that it holds the present state.
    pub(crate) fn is_equal_to(&self, link: LinkId) -> bool {
        self.remotes.get(&link).is_some_and(|remote| remote.anti_entropy.has_heard())
    }

    /// Whether a checksum or a digest is due on a link.
    pub(crate) fn is_comparison_due(
        &mut self,
        link: LinkId,
        view: &View,
        out: &mut Outbox,
    ) -> bool {
        if view.role.relation_to(link) == Relation::Other {
            return false;
        }
        let Some(remote) = self.remotes.get_mut(&link) else { return false };
        let guest = if view.role.is_host() { remote.player } else { self.me };
        let offset = if has_many(view.presence()) { digest_offset(guest) } else { Duration::ZERO };
        let due = remote.anti_entropy.next_comparison(view.now, offset);
        out.wake_at(if due <= view.now { view.now + limits::DIGEST_INTERVAL } else { due });
        due <= view.now
    }

    /// Sends a checksum, or a digest if more than counts differed the last time.
    pub(crate) fn compare(&mut self, now: Instant, link: LinkId, out: &mut Outbox) {
        let remote = self.remotes.get_mut(&link).filter(|remote| remote.anti_entropy.is_near());
        let Some(remote) = remote else { return self.send_digest(now, link, out) };
        remote.anti_entropy.record_summary_sent(now);
        out.send(link, Message::Checksum(self.replicated.checksum()));
    }

    pub(crate) fn send_digest(&mut self, now: Instant, link: LinkId, out: &mut Outbox) {
        out.send(link, Message::Digest(self.replicated.digest().clone()));
        if let Some(remote) = self.remotes.get_mut(&link) {
            remote.anti_entropy.record_summary_sent(now);
        }
    }

    /// Compares a peer's checksum with ours. If more than the running round's counts differ, sends our digest, from
    /// which the peer learns what to pull. That does not postpone the next comparison.
    pub(crate) fn receive_checksum(
        &mut self,
        link: LinkId,
        theirs: Checksum,
        view: &View,
        out: &mut Outbox,
    ) -> Option<StartedOver> {
        let ours = self.replicated.checksum();
        if ours.rest != theirs.rest {
            out.send(link, Message::Digest(self.replicated.digest().clone()));
            self.remotes.get_mut(&link)?.anti_entropy.record_peers_change();
            return None;
        }
        let round = if ours.counts == theirs.counts { None } else { self.state().round_span() };
        let differing = round.map(|span| Section::Counts(span.round));
        self.pull(link, [ours, theirs], differing.into_iter().collect(), view, out)
    }

    /// The peer says what it holds in each section.
    pub(crate) fn receive_digest(
        &mut self,
        link: LinkId,
        digest: &Digest,
        view: &View,
        out: &mut Outbox,
    ) -> Option<StartedOver> {
        let ours = self.replicated.checksum();
        let theirs = self.replicated.checksum_of(digest);
        let differing = self.replicated.differing_from(digest);
        self.pull(link, [ours, theirs], differing, view, out)
    }

    /// Records a comparison with a host or a guest, and pulls the differing sections that this peer may write. A guest
    /// that has been ahead of its host for too long starts over instead.
    fn pull(
        &mut self,
        link: LinkId,
        [ours, theirs]: [Checksum; 2],
        mut sections: Vec<Section>,
        view: &View,
        out: &mut Outbox,
    ) -> Option<StartedOver> {
        let relation = view.role.relation_to(link);
        let state = self.replicated.state();
        let is_alone = self.remotes.len() == 1;
        if relation == Relation::Other {
            return None;
        }
        let peer = &mut self.remotes.get_mut(&link)?.anti_entropy;
        peer.record_summary_received(ours == theirs, ours.rest == theirs.rest);
        if is_alone {
            peer.catch_up_alone();
        }
        let is_host = relation == Relation::Host;
        if is_host
            && peer.record_lead(sections.iter().any(|&it| is_written_by_hosts_only(state, it)))
        {
            self.replicated = Replicated::default();
            self.first_call = None;
            peer.start_pull();
            return Some(StartedOver);
        }
        let running = state.round_span().map(|span| Section::Counts(span.round));
        if is_host
            && has_many(view.presence())
            && running.is_some_and(|it| sections.contains(&it))
            && !peer.try_pull_counts(view.now)
        {
            sections.retain(|&section| Some(section) != running);
        }
        let is_trusted = is_host || peer.is_catching_up();
        let current = state.stage().map(|record| record.round);
        // Once a guest has caught up, it may write only counts, of rounds that have begun, and
        // profiles.
        sections.retain(|&section| match section {
            Section::Stage | Section::Members => is_trusted,
            Section::Profiles => true,
            Section::Commitments(round) | Section::Counts(round) => {
                is_trusted || Some(round) <= current
            }
        });
        sections.truncate(SECTIONS_IN_PULL);
        if peer.record_comparison(!sections.is_empty()) {
            // During a round, the connected players speak for themselves. Between rounds there is time to
            // ask everybody for everything: another player may know more of a reloaded player's earlier
            // incarnation.
            out.send(
                link,
                Message::Pull { sections, everything: is_trusted || !state.is_in_round() },
            );
        }
        None
    }

    /// The pushes that answer a pull. `None` unless the peer is the host or a member, because the state holds the
    /// invite code. Any member is answered: a new host may pull before this player follows it, and won't ask again.
    pub(crate) fn answer(
        &self,
        link: LinkId,
        sections: &[Section],
        everything: bool,
        view: &View,
    ) -> Option<Vec<Message>> {
        let state = self.state();
        let remote = self
            .remotes
            .get(&link)
            .filter(|it| state.is_member(it.player) || view.role.host_link() == Some(link))?;
        let mut keys = Changes::default();
        for &section in sections.iter().take(SECTIONS_IN_PULL) {
            keys.extend(&state.section(section));
        }
        if !everything {
            keys =
                keys.written_by(&|player| player == self.me || !view.presence().contains(player));
        }
        let parts =
            remote.features.readable(state.delta(&keys)).into_parts(limits::ENTRIES_PER_MESSAGE);
        let last = parts.len().saturating_sub(1);
        Some(
            parts
                .into_iter()
                .enumerate()
                .map(|(at, delta)| Message::Push { delta, last: at == last })
                .collect(),
        )
    }

    /// As the host: whether a guest may know what this host does not, and has not said it yet.
    pub(crate) fn is_catching_up(&self, link: LinkId) -> bool {
        self.remotes.get(&link).is_some_and(|remote| remote.anti_entropy.is_catching_up())
    }

    pub(crate) fn set_catching_up(&mut self, link: LinkId, is_catching_up: bool) {
        if let Some(remote) = self.remotes.get_mut(&link) {
            remote.anti_entropy.set_catching_up(is_catching_up);
        }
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

/// An offset of up to one interval, derived from the guest's id. It spreads out the digests that follow a change in a
/// large game, which would delay everything else if they all came at once.
fn digest_offset(guest: PlayerId) -> Duration {
    let [part, ..] = guest.to_bits().to_le_bytes();
    limits::DIGEST_INTERVAL * part.into() / 256
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_offsets_of_digests_spread_over_one_interval() {
        let offsets = [0, 64, 128].map(|bits| digest_offset(PlayerId::from_random(bits)));
        assert_eq!(offsets, [0, 1, 2].map(|quarters| limits::DIGEST_INTERVAL * quarters / 4));
    }
}
