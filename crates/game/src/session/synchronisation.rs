//! How replicas become equal: deltas as things happen, and digests, pulls and pushes for whatever
//! got lost on the way.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::delta::{Checksum, Delta, Digest, Section};
use protocol::id::PlayerId;
use protocol::limits::SECTIONS_IN_PULL;
use protocol::peer::Message;
use protocol::stage::StageRecord;
use protocol::time::Instant;

use super::Session;
use super::links::Peer;
use super::role::Relation;
use crate::belief::Belief;
use crate::changes::Changes;
use crate::chunks::chunks;
use crate::guard::{Delivery, Guard};
use crate::input::LinkId;
use crate::limits;
use crate::output::RefusalReason;
use crate::snapshot::Ending;

/// Deltas.
impl Session {
    /// A part of the peer's state arrived. What the peer may not write is left out of `delta`.
    pub(super) fn receive_delta(
        &mut self,
        now: Instant,
        id: LinkId,
        relation: Relation,
        delta: &mut Delta,
        delivery: Delivery,
    ) {
        match relation {
            Relation::Host => self.merge_from_host(now, id, delta),
            Relation::Guest => self.merge_from_guest(now, id, delta, delivery),
            // Neither hosts the other: this is a standby link, or the host is changing. Anti-entropy with
            // the host brings the entries.
            Relation::Other => {}
        }
    }

    /// A host takes what its guest may write.
    fn merge_from_guest(
        &mut self,
        now: Instant,
        id: LinkId,
        delta: &mut Delta,
        delivery: Delivery,
    ) {
        let mut is_incumbent = false;
        if delivery == Delivery::CatchUp {
            self.leave_out_lone_stage(id, delta);
            is_incumbent =
                self.links.peer(id).is_some_and(|peer| self.is_incumbent_against(peer.player()));
            delta.removals.retain(|it| !(is_incumbent && self.presence.contains(it.player)));
        }
        match self.check_delta(now, id, delta, delivery) {
            Ok(()) => {}
            // An honest guest that has followed another host may report what this host has yet to learn.
            Err(_) if delivery == Delivery::CatchUp || self.is_catching_up(id) => return,
            // It hosts as well and passes on the entries of its guests, until it learns of this host's term.
            Err(_) if self.links.peer(id).is_some_and(Peer::claims_to_host) => return,
            // It may host by now. Its claim comes on the control channel, which may be slower.
            Err(reason @ RefusalReason::ForeignCount) if delivery == Delivery::Live => {
                return self.report_refusal(id, reason);
            }
            Err(reason) => return self.refuse(now, id, reason),
        }
        let known = self.state().stage().map(|held| held.round.match_no);
        let numbers = &mut self.numbers;
        let is_leap = |it: &mut StageRecord| !numbers.take_match(now, known, it.round.match_no);
        if delta.stage.take_if(is_leap).is_some() {
            // Its rounds would take the place of those that are played.
            delta.rounds.clear();
        }
        let is_new_stage = delta.stage.as_ref() > self.state().stage();
        self.announce_removals(&delta.removals);
        let is_refuted = self.merge(delta, Some(id));
        if is_incumbent && is_new_stage && self.state().is_in_round() {
            // The guest has chosen the stage's tag. If it were that of another roster, this host's live counts
            // would seem false to guests that still hold that one.
            self.call(self.state().stage().cloned());
        }
        self.dismiss_removed(now, &delta.removals);
        if !is_refuted {
            return;
        }
        let Some(player) = self.links.peer(id).map(Peer::player) else { return };
        if !self.links.account(now, player).admit_false_proofs(now) {
            self.refuse(now, id, RefusalReason::Flood);
        } else if !delivery.is_asked() {
            // A guest that answers a pull also passes on entries of others, and is not to blame for them.
            self.refuse(now, id, RefusalReason::FalseProof);
        }
    }

    /// As the host: leaves out a stage that somebody called while it hosted alone, because this group went on
    /// meanwhile. If that stage would prevail, the present one is called again, which makes it the greater
    /// one unless the other belongs to a later round.
    fn leave_out_lone_stage(&mut self, id: LinkId, delta: &mut Delta) {
        let has_guests =
            self.links.peer(id).is_some_and(|peer| self.has_guests_besides(peer.player()));
        // A round needs two players, so a term in which one began was not always a lone one.
        let is_later = |record: &StageRecord| {
            let held = self.state().stage().map(|held| held.round);
            record.round.round_no > 0 && Some(record.round) > held
        };
        let lone = delta.stage.take_if(|record| {
            self.lone_terms.contains(&record.term) && (has_guests || !is_later(record))
        });
        if lone.as_ref() > self.state().stage() {
            self.call(self.state().stage().cloned());
        }
    }

    /// A guest takes whatever its host says, if it can be true.
    fn merge_from_host(&mut self, now: Instant, id: LinkId, delta: &mut Delta) {
        let host_term = self.state().host_term();
        let game_time = (self.clock.samples() > 0).then(|| self.clock.game(now));
        let belief = Belief { held: self.replicated.state(), game_time, now };
        let refused = belief.admit(delta, &mut self.numbers);
        self.announce_removals(&delta.removals);
        let is_refuted = self.merge(delta, Some(id));
        if let Some(reason) = refused {
            self.report_refusal(id, reason);
        }
        if is_refuted {
            // A host that goes on like this loses its guests.
            self.refuse(now, id, RefusalReason::FalseProof);
        }
        if self.state().is_removed(self.me.player) {
            self.end(Ending::Removed);
        } else if self.state().host_term() != host_term {
            self.follow_host_term(now, host_term);
        }
        self.dismiss_removed(now, &delta.removals);
    }

    pub(super) fn is_catching_up(&self, id: LinkId) -> bool {
        self.links.peer(id).is_some_and(|peer| peer.anti_entropy.is_catching_up())
    }

    /// As the host: leaves out of a guest's delta what the guest may not write.
    fn check_delta(
        &self,
        now: Instant,
        id: LinkId,
        delta: &mut Delta,
        delivery: Delivery,
    ) -> Result<(), RefusalReason> {
        let (Some(peer), Some(term)) = (self.links.peer(id), self.state().host_term()) else {
            return Err(RefusalReason::OutOfPlace);
        };
        let span = self.state().round_span();
        let away = |player| span.map_or(Duration::ZERO, |span| self.absences.away(player, span));
        let guard = Guard {
            held: self.state(),
            term,
            now: self.clock.latest(now),
            guest: peer.replica(),
            has_others: self.has_guests_besides(peer.player()),
            away: &away,
        };
        guard.admit(delta, delivery)
    }

    /// Sends what waits: at once what must not be lost, and counts at a pace.
    pub(super) fn flush(&mut self, now: Instant) {
        let players = if self.is_host() { self.presence.players().len() } else { 0 };
        let interval = live_interval(players);
        let state = self.replicated.state();
        for (id, peer) in self.links.peers_mut() {
            let knows_party = peer.knows_party;
            let due = peer.deltas.take_due(now, interval);
            if let Some(at) = due.rest_at {
                self.wake.wake_at(at);
            }
            if let Some(keys) = due.control {
                self.outbox.send_delta(id, readable(state.delta(&keys), knows_party));
            }
            if let Some(keys) = due.live {
                self.outbox.send_counts(id, state, keys.as_slice());
            }
        }
        self.broadcast_counts(now, interval);
    }

    /// Sends everything that waits on the control channel of a link, before the link is closed. The
    /// counts of the round go along, since live messages of the last second may be lost. A guest sends
    /// only its own.
    pub(super) fn flush_reliably(&mut self, id: LinkId) {
        if self.role.relation_to(id) == Relation::Other {
            return;
        }
        let state = self.replicated.state();
        let Some(peer) = self.links.peer_mut(id) else { return };
        let mut keys = peer.deltas.take_all();
        if let Some(span) = state.round_span() {
            let counts = state.section(Section::Counts(span.round));
            let writes = |player| self.role.is_host() || player == self.me.player;
            keys.extend(&counts.written_by(&writes));
        }
        if !keys.is_empty() {
            self.outbox.send_delta(id, readable(state.delta(&keys), peer.knows_party));
        }
    }

    pub(super) fn set_congested(&mut self, id: LinkId, is_congested: bool) {
        if let Some(peer) = self.links.peer_mut(id) {
            peer.deltas.set_congested(is_congested);
        }
    }
}

/// Anti-entropy.
impl Session {
    /// Sends a digest of the state to the host, or as the host.
    pub(super) fn send_digest(&mut self, now: Instant, id: LinkId) {
        self.answer_with_digest(id);
        if let Some(peer) = self.links.peer_mut(id) {
            peer.anti_entropy.record_summary_sent(now);
        }
    }

    /// Sends a digest as an answer. The next comparison is due as before.
    fn answer_with_digest(&mut self, id: LinkId) {
        let digest = self.replicated.digest().clone();
        self.outbox.send(id, Message::Digest(digest));
    }

    /// Sends a checksum or a digest of the state on a link if one is due.
    pub(super) fn advance_comparison(&mut self, now: Instant, id: LinkId) {
        if self.role.relation_to(id) == Relation::Other {
            return;
        }
        let (has_many, is_host) = (self.presence.has_many(), self.is_host());
        let is_in_round = self.state().is_in_round();
        let Some(peer) = self.links.peer_mut(id) else { return };
        let guest = if is_host { peer.player() } else { self.me.player };
        let offset = if has_many { digest_offset(guest) } else { Duration::ZERO };
        let due = peer.anti_entropy.next_comparison(now, offset);
        let is_near = peer.anti_entropy.is_near();
        if due <= now {
            // In a round the report would bring only round trips, and they can wait.
            if is_host && !is_in_round {
                self.send_presence(id);
            }
            if is_near {
                let checksum = self.replicated.checksum();
                self.outbox.send(id, Message::Checksum(checksum));
                if let Some(peer) = self.links.peer_mut(id) {
                    peer.anti_entropy.record_summary_sent(now);
                }
            } else {
                self.send_digest(now, id);
            }
            self.wake.wake_at(now + limits::DIGEST_INTERVAL);
        } else {
            self.wake.wake_at(due);
        }
    }

    /// The peer says whether it holds the same. If more differs than the counts of the round that runs, it gets
    /// the digest, by which it finds out what to ask for.
    pub(super) fn receive_checksum(&mut self, now: Instant, id: LinkId, theirs: Checksum) {
        let ours = self.replicated.checksum();
        if ours.rest != theirs.rest {
            if let Some(peer) = self.links.peer_mut(id) {
                peer.anti_entropy.record_peers_change();
            }
            return self.answer_with_digest(id);
        }
        let round = self.state().round_span().filter(|_| ours.counts != theirs.counts);
        let differing = round.map(|span| Section::Counts(span.round));
        self.pull_differing(now, id, [ours, theirs], differing.into_iter().collect());
    }

    /// The peer says what it holds in each section.
    pub(super) fn receive_digest(&mut self, now: Instant, id: LinkId, digest: &Digest) {
        // This may change the host.
        self.compare_terms(now, id, digest.claim);
        let (ours, theirs) = (self.replicated.checksum(), self.replicated.checksum_of(digest));
        let differing = self.replicated.differing_from(digest);
        self.pull_differing(now, id, [ours, theirs], differing);
    }

    /// Records the comparison with a host or a guest, and asks it for the sections that differ, as far as it
    /// may write them. A guest that has been ahead of its host for too long starts over instead.
    fn pull_differing(
        &mut self,
        now: Instant,
        id: LinkId,
        [ours, theirs]: [Checksum; 2],
        mut sections: Vec<Section>,
    ) {
        let relation = self.role.relation_to(id);
        if relation == Relation::Other {
            return;
        }
        let is_alone = self.links.established().len() == 1;
        let running = self.state().round_span().map(|span| Section::Counts(span.round));
        let Some(peer) = self.links.peer_mut(id) else { return };
        peer.anti_entropy.record_summary_received(ours == theirs, ours.rest == theirs.rest);
        if is_alone {
            peer.anti_entropy.catch_up_alone();
        }
        let is_trusted = relation == Relation::Host || peer.anti_entropy.is_catching_up();
        if relation == Relation::Host && self.judge_lead(id, &sections) {
            return;
        }
        if relation == Relation::Host
            && self.presence.has_many()
            && sections.iter().any(|&section| Some(section) == running)
            && let Some(peer) = self.links.peer_mut(id)
            && !peer.anti_entropy.take_counts(now)
        {
            sections.retain(|&section| Some(section) != running);
        }
        let current = self.state().stage().map(|record| record.round);
        // Once a guest has caught up, it may write only counts, of rounds that have begun, and
        // profiles.
        sections.retain(|&section| match section {
            Section::Stage | Section::Members => is_trusted,
            Section::Profiles => true,
            Section::Commitments(round) | Section::Counts(round) => {
                is_trusted || Some(round) <= current
            }
        });
        let Some(peer) = self.links.peer_mut(id) else { return };
        sections.truncate(SECTIONS_IN_PULL);
        if peer.anti_entropy.record_comparison(!sections.is_empty()) {
            // During a round, the connected players speak for themselves. Between rounds there is time to
            // ask everybody for everything: another player may know more of a reloaded player's earlier
            // incarnation.
            let everything = is_trusted || !self.state().is_in_round();
            self.outbox.send(id, Message::Pull { sections, everything });
        }
    }

    /// Answers a pull of the host or of a member. After a change of host, a member may ask before this player
    /// follows it, and it does not ask again. Nobody else gets the state, which holds the invite code.
    pub(super) fn receive_pull(
        &mut self,
        now: Instant,
        id: LinkId,
        sections: &[Section],
        everything: bool,
    ) {
        let state = self.replicated.state();
        let is_member = self.links.peer(id).is_some_and(|peer| state.is_member(peer.player()));
        if !is_member && self.role.host_link() != Some(id) {
            return self.close_link(now, id);
        }
        let mut keys = Changes::default();
        for &section in sections.iter().take(SECTIONS_IN_PULL) {
            keys.extend(&state.section(section));
        }
        if !everything {
            let me = self.me.player;
            keys = keys.written_by(&|player| player == me || !self.presence.contains(player));
        }
        let knows_party = self.links.peer(id).is_some_and(|peer| peer.knows_party);
        let parts = chunks(readable(state.delta(&keys), knows_party), limits::ENTRIES_PER_MESSAGE);
        let last = parts.len().saturating_sub(1);
        let push = |(at, delta)| Message::Push { delta, last: at == last };
        let parts: Vec<Message> = parts.into_iter().enumerate().map(push).collect();
        let bytes =
            parts.iter().filter_map(|part| self.outbox.encode(part)).map(|it| it.len()).sum();
        let Some(player) = self.links.peer(id).map(Peer::player) else { return };
        if !self.links.account(now, player).admit_answer(now, bytes) {
            return self.refuse(now, id, RefusalReason::Flood);
        }
        for part in parts {
            self.outbox.send(id, part);
        }
    }

    /// A part of the answer to a pull arrived.
    pub(super) fn receive_push(
        &mut self,
        now: Instant,
        id: LinkId,
        relation: Relation,
        mut delta: Delta,
        is_last: bool,
    ) {
        let Some(peer) = self.links.peer_mut(id) else { return };
        let most_parts = match relation {
            Relation::Host => u32::MAX,
            Relation::Guest | Relation::Other => limits::ANSWER_PARTS,
        };
        let Some(delivery) = peer.anti_entropy.record_push(is_last, most_parts) else {
            self.refuse(now, id, RefusalReason::OutOfPlace);
            return;
        };
        self.receive_delta(now, id, relation, &mut delta, delivery);
    }
}

/// The part of a delta that a peer can decode. One that does not know the Party rules would take such a stage for
/// misconduct.
fn readable(mut delta: Delta, knows_party: bool) -> Delta {
    delta.stage.take_if(|record| record.settings.party() && !knows_party);
    delta
}

/// An offset of up to one interval, fixed by the guest's id. It spreads the digests that follow on a change in
/// a game of many, which would hold up everything else if they all came at once.
fn digest_offset(guest: PlayerId) -> Duration {
    let [part, ..] = guest.to_bits().to_le_bytes();
    limits::DIGEST_INTERVAL * part.into() / 256
}

/// The shortest time between two live messages on one link, for a host of `players` players.
pub(super) fn live_interval(players: usize) -> Duration {
    limits::LIVE_INTERVAL_PER_PLAYER
        .saturating_mul(u32::try_from(players).unwrap_or(u32::MAX))
        .max(limits::LIVE_INTERVAL)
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
