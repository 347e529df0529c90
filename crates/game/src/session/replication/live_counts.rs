//! Counts of the round that runs, on the live channel. They name players by their place in the round's
//! roster, which takes one byte in place of nine.
//! A host of many players proves only some of them ([`broadcast`](super::broadcast)).

use litemap::LiteMap;
use seesaw_proof::chain::Element;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::peer::Channel;

use super::Replication;
use crate::changes::{Changes, EntryKey};
use crate::delta::{Count, Delta, LiveCount, PlacedReplica, RoundDelta};
use crate::message::{self, Message, ProvedCounts};
use crate::rules::Tally;
use crate::stage::{RoundId, StageRecord, StageTag};
use crate::state::GameState;
use crate::{limits, pace};
use seesaw_room::LinkId;
use seesaw_room::Outbox;
use seesaw_room::RefusalReason;
use seesaw_room::View;

/// The counts of the running round that the host has reported, but not proved yet.
#[derive(Clone, Debug, Default)]
pub(super) struct UnprovedCounts {
    round: Option<RoundId>,
    counts: LiteMap<Replica, (u32, u32)>,
}

impl Replication {
    /// The tallies of a round, including the counts that are not proved yet and this replica's `own` count.
    pub(crate) fn tallies_with_unproved(
        &self,
        round: RoundId,
        own: Option<(Replica, (u32, u32))>,
    ) -> LiteMap<PlayerId, Tally> {
        let state = self.state();
        let mut tallies = state.tallies(round);

        // The tallies already have the proved part of each count, so only the rest is added.
        let mut add_unproved = |replica: Replica, (positive, negative): (u32, u32)| {
            let proved = state.count(round, replica);
            if proved == (positive, negative) || !state.is_counted(round, replica) {
                return;
            }
            let (proved_positive, proved_negative) = proved;
            let tally = tallies.entry(replica.player).or_default();
            tally.positive += u64::from(positive.saturating_sub(proved_positive));
            tally.negative += u64::from(negative.saturating_sub(proved_negative));
        };
        if self.unproved.round == Some(round) {
            for (&replica, &count) in &self.unproved.counts {
                add_unproved(replica, count);
            }
        }
        if let Some((replica, count)) = own {
            add_unproved(replica, count);
        }
        tallies
    }
}

/// Sends the counts with these keys: those of the running round on the live channel, and all others on the control
/// channel.
pub(super) fn send(link: LinkId, state: &GameState, keys: &[EntryKey], out: &mut Outbox) {
    let running = running_stage(state);
    if let Some(stage) = running.map(StageRecord::tag) {
        for keys in keys.chunks(limits::COUNTS_PER_PACKET) {
            let mut counts = ProvedCounts::new();
            for count in keys.iter().filter_map(|&key| live_count(state, key)) {
                counts.push(count);
            }
            if !counts.is_empty() {
                out.send_data(link, Channel::Live, &Message::Counts { stage, counts });
            }
        }
    }

    let running_round = running.map(|record| record.round);
    let is_of_other_round = |&(round, _): &EntryKey| Some(round) != running_round;
    if keys.iter().any(is_of_other_round) {
        let counts = keys.iter().copied().filter(is_of_other_round).collect();
        message::send_delta(state.delta(&Changes { counts, ..Changes::default() }), link, out);
    }
}

/// The stage, if a round runs in it.
pub(super) fn running_stage(state: &GameState) -> Option<&StageRecord> {
    state.stage().filter(|record| !record.stage.is_pause())
}

/// The short form of a count, and its proofs. `None` if it is not of the round that runs, or if its player is not
/// in the roster and so has no count.
pub(super) fn live_count(
    state: &GameState,
    (round, replica): EntryKey,
) -> Option<(LiveCount, [Element; 2])> {
    let is_running = running_stage(state).is_some_and(|record| record.round == round);
    if !is_running {
        return None;
    }
    let Count { positive, negative, elements, .. } = state.proved_count(round, replica)?;
    let replica = PlacedReplica::new(replica, state.roster())?;
    Some((LiveCount { replica, positive, negative }, elements))
}

impl Replication {
    /// Handles counts from the live channel. Stores the unproved ones for display. Returns the proved ones, if there
    /// are any, as a delta that the caller must [give back](Self::give_back_delta).
    ///
    /// The counts name players by their place in the roster of the sender's stage, whose tag is `stage`. If that is not
    /// this page's running stage, the places can't be resolved: a host returns an error, and a guest ignores the
    /// counts.
    pub(crate) fn receive_counts(
        &mut self,
        stage: StageTag,
        proved: &[(LiveCount, [Element; 2])],
        unproved: &[LiveCount],
        view: &View,
    ) -> Result<Option<Delta>, RefusalReason> {
        let state = self.replicated.state();
        let round = match running_stage(state) {
            Some(record) if record.tag() == stage => record.round,
            _ if view.role.is_host() => return Err(RefusalReason::Untimely),
            _ => return Ok(None),
        };

        let delta = self.buffers.take_delta(round, |entries| {
            for &(LiveCount { replica, positive, negative }, elements) in proved {
                if let Some(replica) = replica.resolve(state.roster()) {
                    entries.counts.push(Count { replica, positive, negative, elements });
                }
            }
        });
        self.show_unproved(round, unproved, view);

        if delta.rounds.iter().all(RoundDelta::is_empty) {
            self.give_back_delta(delta);
            return Ok(None);
        }
        Ok(Some(delta))
    }

    /// Takes back a delta from [`receive_counts`](Self::receive_counts), to reuse its allocation.
    pub(crate) fn give_back_delta(&mut self, delta: Delta) {
        self.buffers.give_back_delta(delta);
    }

    /// Stores counts that the host will prove later, for display only. Ignores this player's own counts, and those that
    /// are more than a person can press.
    fn show_unproved(&mut self, round: RoundId, counts: &[LiveCount], view: &View) {
        let state = self.replicated.state();
        let stage = state.stage();
        let playing_time =
            stage.and_then(|stage| pace::playing_time(stage, round, view.clock.shared(view.now)));
        let max_presses = pace::max_presses(playing_time.unwrap_or_default());
        if self.unproved.round != Some(round) {
            self.unproved = UnprovedCounts { round: Some(round), ..UnprovedCounts::default() };
        }

        let shown_counts = &mut self.unproved.counts;
        for &LiveCount { replica, positive, negative } in counts {
            let Some(replica) = replica.resolve(state.roster()) else { continue };
            let has_space =
                shown_counts.len() < limits::UNPROVED_COUNTS || shown_counts.contains_key(&replica);
            let is_possible = u64::from(positive) + u64::from(negative) <= max_presses;
            if replica.player != self.me && has_space && is_possible {
                let (shown_positive, shown_negative) = shown_counts.entry(replica).or_default();
                *shown_positive = positive.max(*shown_positive);
                *shown_negative = negative.max(*shown_negative);
            }
        }
    }
}
