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
use protocol::delta::{Delta, Section};
use protocol::extension::{Feature, Features};
use protocol::id::PlayerId;
use protocol::stage::{RoundId, Term};
use protocol::time::Instant;

use crate::changes::{Changes, MergeOutcome};
use crate::limits;
use crate::match_numbers::MatchNumbers;
use crate::state::{GameState, Span, following_round};
use crate::writer::Writer;
use absences::Absences;
pub(super) use admission::Origin;
use anti_entropy::AntiEntropy;
use broadcast::Broadcast;
use buffers::Buffers;
pub(super) use comparison::StartedOver;
use delta_queue::DeltaQueue;
use first_call::FirstCall;
use live_counts::UnprovedCounts;
use replicated::Replicated;
use room::LinkId;
use room::Outbox;
use room::{Presence, View};
use room::{Relation, Role};

/// The replica of the game, and what each peer lacks of it.
#[derive(Clone, Debug)]
pub(super) struct Replication {
    me: PlayerId,
    replicated: Replicated,
    version: u32,
    remotes: LiteMap<LinkId, Remote>,
    numbers: MatchNumbers,
    absences: Absences,
    first_call: Option<FirstCall>,
    /// The last [`limits::LONE_TERMS`] terms in which somebody has hosted alone while this host had guests.
    lone_terms: Vec<Term>,
    broadcast: Broadcast,
    unproved: UnprovedCounts,
    buffers: Buffers,
}

/// The replica at the other end of an established link.
#[derive(Clone, Debug)]
struct Remote {
    player: PlayerId,
    features: Features,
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
            first_call: FirstCall::after(None, replicated.state(), me),
            replicated,
            version: 0,
            remotes: LiteMap::new(),
            numbers: MatchNumbers::new(now),
            absences: Absences::new(),
            lone_terms: Vec::new(),
            broadcast: Broadcast::default(),
            unproved: UnprovedCounts::default(),
            buffers: Buffers::default(),
        }
    }

    pub(super) fn state(&self) -> &GameState {
        self.replicated.state()
    }

    /// The times at which this player plays the round that runs; `None` if it does not play. They are those of the
    /// stage, unless its group has met one that [plays the round at other times](first_call).
    pub(super) fn own_span(&self) -> Option<Span> {
        self.first_call?.own_span(self.state().round_span()?)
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
            self.first_call = FirstCall::after(self.first_call, self.state(), self.me);
        }
        let changes = self.queue(changes, from, view, out);
        self.buffers.give_back_changes(changes);
        refuted > 0
    }

    /// Merges this replica's own entries of a round, unless the state has them. All entries are written each time,
    /// because a state that has started over lacks the earlier ones too.
    pub(super) fn merge_own(&mut self, writer: &Writer, view: &View, out: &mut Outbox) {
        if !writer.is_known_to(self.state()) {
            let delta = self.buffers.take_delta(writer.round(), |entries| writer.write(entries));
            self.merge(&delta, None, view, out);
            self.buffers.give_back_delta(delta);
        }
    }

    /// Queues this player's counts of a round again, in case a live message was lost.
    pub(super) fn repeat_own(&mut self, round: RoundId, view: &View, out: &mut Outbox) {
        let own_counts = self.state().section(Section::Counts(round)).of(self.me);
        self.queue(own_counts, None, view, out);
    }

    /// Queues changes for every guest if this player hosts, and otherwise for the host. Skips the link `from`, whose
    /// peer knows them already. Returns the remaining changes so that their allocation can be reused.
    fn queue(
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
                // A host refuses other players' entries that it has not asked for.
                changes = changes.of(self.me);
                host.deltas.extend(&changes);
            }
        } else if view.role.is_host() {
            if has_many(view.presence()) {
                // In a large game, the running round's counts are broadcast and skip the guests' queues.
                self.broadcast.take_counts(self.replicated.state(), &mut changes);
            }
            if changes.is_empty() {
                return changes;
            }
            self.replicated.state().complete(&mut changes);
            for (_, guest) in self.remotes.iter_mut().filter(|&(&link, _)| from != Some(link)) {
                guest.deltas.extend(&changes);
            }
        }
        changes
    }

    /// Sends the queued changes that are due: reliable ones at once, and counts at the live interval.
    pub(super) fn flush(&mut self, view: &View, out: &mut Outbox) {
        // Only a host's traffic grows with the number of players, so a guest uses the shortest interval.
        let players = if view.role.is_host() { view.presence().players().len() } else { 0 };
        let interval = live_interval(players);
        let state = self.replicated.state();

        for (&link, remote) in self.remotes.iter_mut() {
            let due = remote.deltas.take_due(view.now, interval);
            if let Some(at) = due.rest_at {
                out.wake_at(at);
            }
            if let Some(keys) = due.control {
                out.send_delta(link, remote.features.readable(state.delta(&keys)));
            }
            if let Some(keys) = due.live {
                live_counts::send(link, state, keys.as_slice(), out);
            }
        }

        if view.role.is_host() {
            self.broadcast_counts(view.now, interval, out);
        }
    }

    /// As [`flush`](Self::flush), but reliable changes ignore their rate limit.
    pub(super) fn flush_at_once(&mut self, view: &View, out: &mut Outbox) {
        for (_, remote) in self.remotes.iter_mut() {
            remote.deltas.hurry();
        }
        self.flush(view, out);
    }

    /// Sends all of a link's queued changes on the control channel, before the link is closed. Adds the counts of the
    /// running round, since the last second's live messages may be lost. A guest adds only its own counts.
    pub(super) fn flush_reliably(&mut self, link: LinkId, role: Role, out: &mut Outbox) {
        let state = self.replicated.state();
        let Some(remote) = self.remotes.get_mut(&link) else { return };
        if role.relation_to(link) == Relation::Other {
            return;
        }

        let mut keys = remote.deltas.take_all();
        if let Some(span) = state.round_span() {
            let counts = state.section(Section::Counts(span.round));
            keys.extend(&counts.written_by(&|player| role.is_host() || player == self.me));
        }
        out.send_delta(link, remote.features.readable(state.delta(&keys)));
    }
}

/// Links.
impl Replication {
    /// Starts to track what the peer of a newly established link lacks.
    pub(super) fn add(&mut self, link: LinkId, view: &View) {
        let Some(peer) = view.peers.get(link) else { return };
        let remote = Remote {
            player: peer.player(),
            features: peer.features(),
            deltas: DeltaQueue::new(view.now),
            anti_entropy: AntiEntropy::default(),
        };
        self.remotes.insert(link, remote);
    }

    /// Records that the peer of a link understands a feature of the protocol.
    pub(super) fn record_feature(&mut self, link: LinkId, feature: Feature) {
        if let Some(remote) = self.remotes.get_mut(&link) {
            remote.features = remote.features.with(feature);
        }
    }

    pub(super) fn remove(&mut self, link: LinkId) {
        self.remotes.remove(&link);
    }

    /// Called when this player becomes the host. Discards any broadcast that is left from an earlier term.
    pub(super) fn begin_hosting(&mut self) {
        self.broadcast = Broadcast::default();
    }

    /// Called when this player has stepped down, before it tells its guests. Guests accept counts only from their host,
    /// so the counts are flushed now. A last delta then tells the guests the new term.
    pub(super) fn end_hosting(&mut self, role: Role, out: &mut Outbox) {
        // `role` is the new role. Every link but the one to the new host leads to a former guest.
        let guests = self.remotes.keys().copied().filter(|&link| role != Role::Guest(link));
        for link in guests.collect::<Vec<_>>() {
            self.flush_reliably(link, Role::Host, out);
        }

        let mut changes = Changes { stage: true, ..Changes::default() };
        self.state().complete(&mut changes);
        for (_, guest) in self.remotes.iter_mut() {
            guest.deltas.extend(&changes);
        }
    }

    /// Called when this player becomes a guest of the host on `link`. Starts a comparison of their states.
    pub(super) fn follow(&mut self, now: Instant, link: LinkId, out: &mut Outbox) {
        if let Some(host) = self.remotes.get_mut(&link) {
            // If this player has hosted until now, the queue may hold others' entries, which a guest must not forward.
            host.deltas.retain_written_by(self.me);
            host.anti_entropy.set_catching_up(false);
        }
        self.send_digest(now, link, out);
    }

    /// As the host: queues the stage, the members and the profiles for a new member, which may have to take over as the
    /// host at any moment.
    pub(super) fn welcome(&mut self, link: LinkId, view: &View) {
        let Some(guest) = self.remotes.get_mut(&link) else { return };
        let Some(peer) = view.peers.get(link) else { return };
        for section in [Section::Stage, Section::Members, Section::Profiles] {
            guest.deltas.extend(&self.replicated.state().section(section));
        }

        // A peer that knows a host may bring presses from another group, so it still counts as having been away.
        let has_played_elsewhere = peer.claim().is_some();
        if !has_played_elsewhere {
            self.absences.record_newcomer(peer.player());
        }
    }

    /// Records who has come and who has left. A guest assumes that a player whom it meets for the first time is a
    /// newcomer.
    pub(super) fn record_presence(&mut self, came: &[PlayerId], left: &[PlayerId], view: &View) {
        let now = view.clock.shared(view.now);
        let state = self.replicated.state();
        // An absence counts up to the start of the running round. In a pause it counts up to now, for the next round.
        let (round, until) = match state.round_span() {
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
            self.absences.record_arrival(player, round, until);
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
fn has_many(presence: &Presence) -> bool {
    presence.players().len() > limits::FEW_PLAYERS
}

/// The shortest time between two live messages on one link, for a host of `players` players.
pub(super) fn live_interval(players: usize) -> Duration {
    limits::LIVE_INTERVAL_PER_PLAYER
        .saturating_mul(u32::try_from(players).unwrap_or(u32::MAX))
        .max(limits::LIVE_INTERVAL)
}
