//! The owner of the replicated state. Every delta is merged here, and what it changed is queued for the peers.
//! Digests, pulls and pushes bring whatever got lost on the way.

mod absences;
mod admission;
mod anti_entropy;
mod broadcast;
mod buffers;
mod comparison;
mod delta_queue;
mod first_call;
mod live_counts;
mod replicated;
#[cfg(test)]
mod tests;

use alloc::vec::Vec;
use core::time::Duration;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::term::Term;
use seesaw_protocol::time::Instant;

use crate::changes::{Changes, MergeOutcome};
use crate::delta::{Delta, Section};
use crate::match_numbers::MatchRateLimit;
use crate::result::MatchResult;
use crate::stage::RoundId;
use crate::state::{GameState, Span, following_round};
use crate::writer::Writer;
use crate::{limits, message};
use absences::Absences;
pub(super) use admission::{Origin, Screened, leads_to_host};
use anti_entropy::AntiEntropy;
use broadcast::Broadcast;
use buffers::Buffers;
pub(super) use comparison::StartedOver;
use delta_queue::{DeltaQueue, Schedule};
use first_call::FirstCall;
use live_counts::UnprovedCounts;
use replicated::Replicated;
use seesaw_room::LinkId;
use seesaw_room::Outbox;
use seesaw_room::{Presence, View};
use seesaw_room::{Relation, Role};

/// The replica of the game, and what each peer lacks of it.
#[derive(Clone, Debug)]
pub(super) struct Replication {
    me: PlayerId,
    replicated: Replicated,
    /// See [`version`](Self::version).
    version: u32,
    remotes: LiteMap<LinkId, Remote>,
    match_rate_limit: MatchRateLimit,
    absences: Absences,
    first_call: Option<FirstCall>,
    /// The last [`limits::LONE_TERMS`] terms in which somebody has hosted alone while this host had guests.
    lone_terms: Vec<Term>,
    broadcast: Broadcast,
    /// As the host: when it last began a periodic comparison with any guest.
    compared_at: Option<Instant>,
    unproved: UnprovedCounts,
    buffers: Buffers,
}

/// What this page tracks about the peer of an established link.
#[derive(Clone, Debug)]
struct Remote {
    player: PlayerId,
    deltas: DeltaQueue,
    anti_entropy: AntiEntropy,
}

impl Replication {
    /// A replica that begins with a saved state.
    pub(super) fn new(me: PlayerId, saved: Option<&Delta>, now: Instant) -> Self {
        let mut replicated = Replicated::default();
        if let Some(delta) = saved {
            replicated.merge(Changes::default(), delta);
        }
        Self {
            me,
            first_call: FirstCall::updated(None, replicated.state(), me),
            replicated,
            version: 0,
            remotes: LiteMap::new(),
            match_rate_limit: MatchRateLimit::new(now),
            absences: Absences::new(),
            lone_terms: Vec::new(),
            broadcast: Broadcast::default(),
            compared_at: None,
            unproved: UnprovedCounts::default(),
            buffers: Buffers::default(),
        }
    }

    pub(super) fn state(&self) -> &GameState {
        self.replicated.state()
    }

    /// The start and end of the running round for this player; `None` if the player only watches. They are the stage's
    /// times, unless two partitioned groups have met that [began the round at different times](first_call).
    pub(super) fn own_span(&self) -> Option<Span> {
        self.first_call?.own_span(self.state().round_span()?)
    }

    /// The result before the running round, if the leader starts that round late. Otherwise it is empty.
    pub(super) const fn scores_for_late_start(&self) -> &MatchResult {
        self.replicated.scores_for_late_start()
    }

    /// A number that changes whenever a merge changes the state.
    pub(super) const fn version(&self) -> u32 {
        self.version
    }

    /// Merges a delta, and queues what it changed for the peers. `from` is the link on which it arrived, or `None` for
    /// this player's own delta. Returns whether a count or a seal had a false proof.
    pub(super) fn merge(
        &mut self,
        delta: &Delta,
        from: Option<LinkId>,
        view: &View,
        out: &mut Outbox,
    ) -> bool {
        let buffer = self.buffers.take_changes();
        let MergeOutcome { changes, refuted } = self.replicated.merge(buffer, delta);
        if changes.stage {
            self.first_call = FirstCall::updated(self.first_call, self.state(), self.me);
        }
        let changes = self.queue_for_peers(changes, from, view, out);
        self.buffers.give_back_changes(changes);
        refuted > 0
    }

    /// Merges this replica's commitment, count and seal of a round, unless the state has them. All of them are merged
    /// each time, because a guest that has [discarded its state](StartedOver) has lost the earlier ones too.
    pub(super) fn merge_own(&mut self, writer: &Writer, view: &View, out: &mut Outbox) {
        if !writer.is_known_to(self.state()) {
            let delta = self.buffers.take_delta(writer.round(), |entries| writer.write(entries));
            self.merge(&delta, None, view, out);
            self.buffers.give_back_delta(delta);
        }
    }

    /// Queues this player's counts of a round again, in case a live message was lost.
    pub(super) fn resend_own_counts(&mut self, round: RoundId, view: &View, out: &mut Outbox) {
        let own_counts = self.state().section(Section::Counts(round)).of(self.me);
        self.queue_for_peers(own_counts, None, view, out);
    }

    /// Records that the state has changed, and queues the changes for every guest if this player hosts, or for the host
    /// if it is a guest. Skips the link `from`, on which the changes arrived. Returns what is left of `changes`, only
    /// so that the caller can reuse the allocation.
    fn queue_for_peers(
        &mut self,
        mut changes: Changes,
        from: Option<LinkId>,
        view: &View,
        out: &mut Outbox,
    ) -> Changes {
        if changes.is_empty() {
            return changes;
        }
        self.version = self.version.wrapping_add(1);
        out.mark_unsaved();
        self.compare_soon();

        if let Role::Guest(link) = view.role {
            if from != Some(link)
                && let Some(host) = self.remotes.get_mut(&link)
            {
                // The other players send their own entries, and the host pulls what it lacks.
                changes = changes.of(self.me);
                host.deltas.extend(&changes);
            }
        } else if view.role.is_host() {
            if is_large_game(view.presence()) {
                // In a large game, the running round's counts are broadcast and skip the guests' queues.
                self.broadcast.take_running_counts(self.replicated.state(), &mut changes);
            }
            if changes.is_empty() {
                return changes;
            }
            self.replicated.state().add_accompanying_counts(&mut changes);
            for (_, guest) in self.remotes.iter_mut().filter(|&(&link, _)| from != Some(link)) {
                guest.deltas.extend(&changes);
            }
        }
        changes
    }

    /// Sends the queued changes that are [due](DeltaQueue::take_due).
    pub(super) fn flush(&mut self, view: &View, out: &mut Outbox) {
        let schedule = self.schedule(view, out.queueing_delay());
        let was_spreading_seals = !out.queueing_delay().is_zero() && self.has_unsent_seals();
        let state = self.replicated.state();

        for (&link, remote) in self.remotes.iter_mut() {
            let due = remote.deltas.take_due(view.now, schedule, &mut || out.poll_capacity());
            if let Some(at) = due.next_due_at {
                out.wake_at(at);
            }
            if let Some(keys) = due.control {
                message::send_delta(state.delta(&keys), link, out);
            }
            if let Some(keys) = due.live {
                live_counts::send(link, state, keys.as_slice(), out);
            }
        }

        if was_spreading_seals && !self.has_unsent_seals() {
            // The result may have waited for them.
            out.wake_at(view.now + limits::LIVE_INTERVAL);
        }
        if view.role.is_host() {
            self.broadcast_counts(view.now, schedule.interval, out);
        }
    }

    /// How often this page's queues send, at this queueing delay.
    fn schedule(&self, view: &View, queueing_delay: Duration) -> Schedule {
        if !view.role.is_host() {
            // Only a host's traffic grows with the number of players, so a guest has the shortest interval.
            return Schedule::every(limits::LIVE_INTERVAL + queueing_delay);
        }
        let batches = is_large_game(view.presence());
        Schedule {
            interval: live_interval(view.presence().players().len()) + queueing_delay,
            batches,
            holds_commitments: batches && self.state().is_in_round(),
            holds_players: view.presence().is_report_postponed(),
        }
    }

    /// Whether any peer has yet to be sent a seal.
    pub(super) fn has_unsent_seals(&self) -> bool {
        self.remotes.values().any(|remote| remote.deltas.has_seals())
    }

    /// Sends the reliable changes that wait for any link, whether they are due or not. Only the commitments of a large
    /// game go on waiting.
    pub(super) fn flush_all_control(&mut self, view: &View, out: &mut Outbox) {
        let schedule = self.schedule(view, out.queueing_delay());
        for link in view.peers.links() {
            self.send_control(link, schedule.holds_commitments, out);
        }
    }

    /// Sends all reliable changes that wait for a link, whether they are due or not.
    pub(super) fn flush_control(&mut self, link: LinkId, out: &mut Outbox) {
        self.send_control(link, false, out);
    }

    fn send_control(&mut self, link: LinkId, holds_commitments: bool, out: &mut Outbox) {
        let Some(remote) = self.remotes.get_mut(&link) else { return };
        if let Some(keys) = remote.deltas.take_control(holds_commitments) {
            message::send_delta(self.replicated.state().delta(&keys), link, out);
        }
    }

    /// Sends all of a link's queued changes on the control channel, before the link is closed. Adds the counts of the
    /// running round, since the last second's live messages may be lost. A guest adds only its own counts.
    pub(super) fn flush_reliably(&mut self, link: LinkId, role: Role, out: &mut Outbox) {
        let state = self.replicated.state();
        let Some(remote) = self.remotes.get_mut(&link) else { return };
        if role.relation_to(link) == Relation::Other {
            return;
        }

        let mut changes = remote.deltas.take_all();
        if let Some(span) = state.round_span() {
            let counts = state.section(Section::Counts(span.round));
            changes.extend(&if role.is_host() { counts } else { counts.of(self.me) });
        }
        message::send_delta(state.delta(&changes), link, out);
    }
}

/// Links.
impl Replication {
    /// Starts to track what the peer of a newly established link lacks.
    pub(super) fn add_link(&mut self, link: LinkId, view: &View) {
        let Some(peer) = view.peers.get(link) else { return };
        let remote = Remote {
            player: peer.player(),
            deltas: DeltaQueue::new(view.now),
            anti_entropy: AntiEntropy::default(),
        };
        self.remotes.insert(link, remote);
    }

    pub(super) fn remove_link(&mut self, link: LinkId) {
        self.remotes.remove(&link);
    }

    /// Called when this player becomes the host. Discards any broadcast that is left from an earlier term.
    pub(super) fn begin_hosting(&mut self) {
        self.broadcast = Broadcast::default();
    }

    /// Called when this player has stepped down as the host, before its guests know that. Guests accept commitments
    /// only from their host, so the pending entries are sent first. Then the stage is queued, whose delta carries the new
    /// host's claim.
    pub(super) fn end_hosting(&mut self, new_role: Role, out: &mut Outbox) {
        // Every link but the one to the new host leads to a former guest.
        let guests = self.remotes.keys().copied().filter(|&link| new_role != Role::Guest(link));
        for link in guests.collect::<Vec<_>>() {
            self.flush_reliably(link, Role::Host, out);
        }

        let mut changes = Changes { stage: true, ..Changes::default() };
        self.state().add_accompanying_counts(&mut changes);
        for (_, guest) in self.remotes.iter_mut() {
            guest.deltas.extend(&changes);
        }
    }

    /// Called when this player becomes a guest of the host on `link`. Starts a comparison of their states.
    pub(super) fn follow_host(&mut self, now: Instant, link: LinkId, out: &mut Outbox) {
        if let Some(host) = self.remotes.get_mut(&link) {
            // If this player has hosted until now, the queue may hold others' entries, which a guest does not forward.
            host.deltas.retain_written_by(self.me);
            host.anti_entropy.set_catching_up(false);
        }
        self.send_digest(now, link, out);
    }

    /// As the host: queues the stage, the members and the profiles for a new member, which may have to take over as the
    /// host at any moment. Also records that the member has had no absence, unless it comes from another group.
    pub(super) fn welcome_member(&mut self, link: LinkId, view: &View) {
        let Some(guest) = self.remotes.get_mut(&link) else { return };
        let Some(peer) = view.peers.get(link) else { return };
        for section in [Section::Stage, Section::Members, Section::Profiles] {
            guest.deltas.extend(&self.replicated.state().section(section));
        }

        // A peer that already knows a host's claim may bring presses from a partitioned group. Recording it as a
        // newcomer would make the pace check reject those presses.
        let has_played_elsewhere = peer.claim().is_some();
        if !has_played_elsewhere {
            self.absences.record_newcomer(peer.player());
        }
    }

    /// Records who has connected and who has left, because the pace check allows extra presses for an
    /// [absence](absences). A guest tracks this too, as it may become the host. It assumes that a player whom it sees
    /// for the first time is a newcomer.
    pub(super) fn record_presence(&mut self, came: &[PlayerId], left: &[PlayerId], view: &View) {
        let now = view.clock.shared(view.now);
        let state = self.replicated.state();
        // An absence counts up to the start of the running round. In a pause it counts up to now, for the next round.
        let (round, absence_end) = match state.round_span() {
            Some(span) => (Some(span.round), span.starts_at),
            None => (state.stage().map(following_round), now),
        };

        for &player in left {
            self.absences.record_departure(player, now);
        }
        for &player in came {
            if !view.role.is_host() && !self.absences.knows(player) {
                self.absences.record_newcomer(player);
            }
            self.absences.record_arrival(player, round, absence_end);
        }
    }

    pub(super) fn set_congested(&mut self, link: LinkId, is_congested: bool) {
        if let Some(remote) = self.remotes.get_mut(&link) {
            remote.deltas.set_congested(is_congested);
        }
    }

    pub(super) fn is_congested(&self, link: LinkId) -> bool {
        self.remotes.get(&link).is_some_and(|remote| remote.deltas.is_congested())
    }
}

/// Whether so many players are connected that forwarding everybody's counts to everybody is most of the host's traffic.
fn is_large_game(presence: &Presence) -> bool {
    presence.players().len() > limits::FEW_PLAYERS
}

/// The shortest time between two live messages on one link, for a host of `players` players without a queueing delay.
pub(super) fn live_interval(players: usize) -> Duration {
    limits::LIVE_INTERVAL_PER_PLAYER
        .saturating_mul(u32::try_from(players).unwrap_or(u32::MAX))
        .max(limits::LIVE_INTERVAL)
}
