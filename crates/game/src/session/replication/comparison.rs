//! Checksums, digests, pulls and pushes. [`AntiEntropy`](super::AntiEntropy) tracks their progress with one peer.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer;
use seesaw_protocol::time::Instant;

use super::anti_entropy::Intervals;
use super::replicated::Replicated;
use super::{Replication, is_large_game};
use crate::changes::Changes;
use crate::delta::{Checksum, Digest, Section};
use crate::limits::{self, SECTIONS_IN_PULL};
use crate::message::Message;
use crate::state::GameState;
use seesaw_room::LinkId;
use seesaw_room::Outbox;
use seesaw_room::Relation;
use seesaw_room::View;

/// A guest has discarded its state, which stayed ahead of its host's, and must [pull the host's state](Self::pull)
/// instead.
///
/// A host rejects implausible entries, and most entries from a player that it has never met. A guest that kept such
/// entries would differ from everybody else forever. An honest guest can have them if it is the last player of a
/// partitioned group, or if an earlier host lied to it.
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
    /// Marks every peer as possibly out of date, so that comparisons use the short interval again.
    pub(crate) fn compare_soon(&mut self) {
        for (_, remote) in self.remotes.iter_mut() {
            remote.anti_entropy.record_change();
        }
    }

    /// Whether the peer of a link has said that it holds the present state.
    pub(crate) fn peer_has_same_state(&self, link: LinkId) -> bool {
        self.remotes.get(&link).is_some_and(|remote| remote.anti_entropy.peer_has_same_state())
    }

    /// Returns the link on which the next checksum or digest is to be sent now, or schedules a wake for it. Only a host
    /// and its guest compare their states. The guests of a host take turns, and the one that has waited longest is next.
    pub(crate) fn poll_comparison_due(&mut self, view: &View, out: &mut Outbox) -> Option<LinkId> {
        let is_in_round = self.state().is_in_round();
        let queueing_delay = out.queueing_delay();
        let intervals = intervals(view, is_in_round, queueing_delay);
        let is_large = is_large_game(view.presence());

        let mut next: Option<(Instant, LinkId)> = None;
        for (&link, remote) in self.remotes.iter_mut() {
            if view.role.relation_to(link) == Relation::Other {
                continue;
            }
            let guest = if view.role.is_host() { remote.player } else { self.me };
            let offset = if is_large { digest_offset(guest) } else { Duration::ZERO };
            let due = remote.anti_entropy.next_comparison(view.now, intervals, offset);
            if next.is_none_or(|(earliest, _)| due < earliest) {
                next = Some((due, link));
            }
        }
        let (mut due, link) = next?;

        let takes_turns = view.role.is_host() && is_large && is_in_round;
        if takes_turns && let Some(at) = self.compared_at {
            due = due.max(at + limits::COMPARISON_TURN + queueing_delay);
        }
        if due > view.now {
            out.wake_at(due);
            return None;
        }
        // Guests that pull all the time could otherwise use up the capacity, and stop all comparisons.
        let may_wait = self.compared_at.is_some_and(|at| view.now < at + limits::DIGEST_INTERVAL);
        if may_wait && !out.poll_capacity() {
            return None;
        }
        self.compared_at = Some(view.now);
        Some(link)
    }

    /// Sends a checksum, or a digest if more than counts differed the last time.
    pub(crate) fn send_summary(&mut self, now: Instant, link: LinkId, out: &mut Outbox) {
        if let Some(remote) = self.remotes.get_mut(&link)
            && remote.anti_entropy.matches_except_counts()
        {
            remote.anti_entropy.record_summary_sent(now);
            Message::Checksum(self.replicated.checksum()).send(link, out);
        } else {
            self.send_digest(now, link, out);
        }
    }

    /// Sends this replica's digest, and restarts the interval until the next comparison.
    pub(crate) fn send_digest(&mut self, now: Instant, link: LinkId, out: &mut Outbox) {
        self.send_term_and_digest(link, out);
        if let Some(remote) = self.remotes.get_mut(&link) {
            remote.anti_entropy.record_summary_sent(now);
        }
    }

    /// The term goes first, because it may change who is the host of whom, and so what the peer may pull.
    fn send_term_and_digest(&mut self, link: LinkId, out: &mut Outbox) {
        out.send(link, peer::Message::Digest(self.state().claim()));
        Message::Digest(self.replicated.digest().clone()).send(link, out);
    }

    /// Compares a peer's checksum with ours.
    ///
    /// If more than the running round's counts differ, replies with our digest, from which the peer learns what to
    /// pull. The reply does not postpone the next periodic comparison. Otherwise [pulls](Self::pull_differences) the
    /// counts if they differ.
    pub(crate) fn receive_checksum(
        &mut self,
        link: LinkId,
        theirs: Checksum,
        view: &View,
        out: &mut Outbox,
    ) -> Option<StartedOver> {
        let ours = self.replicated.checksum();
        // `rest` is the hash of all sections but the running round's counts.
        if ours.rest != theirs.rest {
            let has_unsent_changes =
                self.remotes.get(&link).is_some_and(|remote| remote.deltas.has_control());
            if has_unsent_changes {
                // These changes explain the difference. They are sent before this side's next comparison.
                return None;
            }
            self.send_term_and_digest(link, out);
            if let Some(remote) = self.remotes.get_mut(&link) {
                remote.anti_entropy.record_mismatch();
            }
            return None;
        }

        let mut differing = Vec::new();
        if ours.counts != theirs.counts
            && let Some(span) = self.state().round_span()
        {
            differing.push(Section::Counts(span.round));
        }
        self.pull_differences(link, [ours, theirs], differing, view, out)
    }

    /// Compares a peer's digest with ours, and [pulls](Self::pull_differences) the sections that differ. Returns `Some`
    /// if this guest has discarded its state instead.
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
        self.pull_differences(link, [ours, theirs], differing, view, out)
    }

    /// Records a comparison with this player's host or guest, and pulls those of the differing `sections` that the peer
    /// may write. Other peers are ignored.
    ///
    /// Returns `Some` only if this player is a guest that has discarded its state, because it has for too long held
    /// entries that its host lacks.
    fn pull_differences(
        &mut self,
        link: LinkId,
        [ours, theirs]: [Checksum; 2],
        mut sections: Vec<Section>,
        view: &View,
        out: &mut Outbox,
    ) -> Option<StartedOver> {
        let relation = view.role.relation_to(link);
        let state = self.replicated.state();
        let is_only_peer = self.remotes.len() == 1;
        if relation == Relation::Other {
            return None;
        }

        let anti_entropy = &mut self.remotes.get_mut(&link)?.anti_entropy;
        anti_entropy.record_summary_received(ours == theirs, ours.rest == theirs.rest);
        if is_only_peer {
            anti_entropy.start_deferred_catch_up();
        }

        let is_peer_host = relation == Relation::Host;
        if is_peer_host {
            let may_be_ahead =
                sections.iter().any(|&section| is_written_by_hosts_only(state, section));
            let must_start_over = anti_entropy.record_host_digest(may_be_ahead);
            if must_start_over {
                self.replicated = Replicated::default();
                self.first_call = None;
                // The caller sends this pull.
                anti_entropy.start_pull();
                return Some(StartedOver);
            }
        }

        // In a large game the running round's counts differ all the time, so a guest pulls them less often.
        let running_counts = state.round_span().map(|span| Section::Counts(span.round));
        let counts_differ = running_counts.is_some_and(|counts| sections.contains(&counts));
        if is_peer_host && is_large_game(view.presence()) && counts_differ {
            let are_counts_due = anti_entropy.try_pull_counts(view.now);
            if !are_counts_due {
                sections.retain(|&section| Some(section) != running_counts);
            }
        }

        let may_write_everything = is_peer_host || anti_entropy.is_catching_up();
        let current_round = state.stage().map(|record| record.round);
        // Once a guest has caught up, it may write only profiles and the entries of rounds that have begun.
        sections.retain(|&section| match section {
            Section::Stage | Section::Members => may_write_everything,
            Section::Profiles => true,
            Section::Commitments(round) | Section::Counts(round) => {
                may_write_everything || Some(round) <= current_round
            }
        });
        sections.truncate(SECTIONS_IN_PULL);

        let should_pull = anti_entropy.record_comparison(!sections.is_empty());
        if should_pull {
            // Without `everything`, a guest omits the entries of the other connected players, who send their own. That
            // saves traffic during a round. In a pause every guest is asked for all entries, because it may hold
            // presses that another player has lost in a reload.
            let everything = may_write_everything || !state.is_in_round();
            Message::Pull { sections, everything }.send(link, out);
        }
        None
    }

    /// The pushes that answer a pull. Returns `None` unless the peer is this player's host or a member, because the
    /// state holds the invite code.
    ///
    /// A member is answered even if it is neither this player's host nor its guest. A new host may pull before this
    /// player has learned of the change, and does not pull again while it waits for the answer.
    pub(crate) fn answer_pull(
        &self,
        link: LinkId,
        sections: &[Section],
        everything: bool,
        view: &View,
    ) -> Option<Vec<Message>> {
        let state = self.state();
        let remote = self.remotes.get(&link)?;
        let may_read = state.is_member(remote.player) || view.role.host_link() == Some(link);
        if !may_read {
            return None;
        }

        let mut keys = Changes::default();
        for &section in sections.iter().take(SECTIONS_IN_PULL) {
            keys.extend(&state.section(section));
        }
        if !everything {
            // The other connected players send their own entries.
            keys =
                keys.written_by(&|player| player == self.me || !view.presence().contains(player));
        }

        let parts = state.delta(&keys).into_parts(limits::ENTRIES_PER_MESSAGE);
        let last = parts.len().saturating_sub(1);
        let push = |(index, delta)| Message::Push { delta, last: index == last };
        Some(parts.into_iter().enumerate().map(push).collect())
    }

    /// As the host: whether a guest has yet to finish its catch-up, and so may know entries that this host lacks.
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

/// How often this page compares its state on one link. The more players there are, the more a host's turns limit that.
fn intervals(view: &View, is_in_round: bool, queueing_delay: Duration) -> Intervals {
    let players = u32::try_from(view.presence().players().len()).unwrap_or(u32::MAX);
    let all_turns = |turn: Duration| turn.saturating_mul(players);

    let mut unsettled = limits::DIGEST_INTERVAL;
    let mut settled = limits::SETTLED_DIGEST_INTERVAL;
    if view.role.is_host() {
        settled = settled.max(all_turns(limits::SETTLED_TURN));
    } else if is_in_round && is_large_game(view.presence()) {
        // A guest keeps to the pace of its host's turns. It must not wait for longer than when it is settled, because the
        // comparison also shows whether it follows a former host.
        unsettled = all_turns(limits::COMPARISON_TURN + queueing_delay).clamp(unsettled, settled);
    }
    Intervals { unsettled: unsettled + queueing_delay, settled: settled + queueing_delay }
}

/// An offset of up to one interval, derived from the guest's id. It spreads out the digests that follow a change in a
/// large game, which would delay everything else if they all came at once.
fn digest_offset(guest: PlayerId) -> Duration {
    let [low_byte, ..] = guest.to_bits().to_le_bytes();
    limits::DIGEST_INTERVAL * low_byte.into() / 256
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
