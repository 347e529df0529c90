//! Counts of the round that runs, on the live channel. They name players by their place in the round's
//! roster, which takes one byte in place of nine.
//! A host of many players proves only some of them ([`broadcast`](super::broadcast)).

use litemap::LiteMap;
use proof::chain::Element;
use protocol::delta::{Count, Delta, LiveCount, PlacedReplica, RoundDelta};
use protocol::id::{PlayerId, Replica};
use protocol::peer::{Message, ProvedCounts};
use protocol::stage::{RoundId, StageRecord, StageTag};

use super::Replication;
use crate::changes::{Changes, EntryKey};
use crate::rules::Tally;
use crate::state::GameState;
use crate::{limits, pace};
use room::LinkId;
use room::Outbox;
use room::RefusalReason;
use room::View;

/// The counts of the running round that the host has reported, but not proved yet.
#[derive(Clone, Debug, Default)]
pub(super) struct UnprovedCounts {
    round: Option<RoundId>,
    counts: LiteMap<Replica, (u32, u32)>,
}

impl Replication {
    /// The tallies of a round, including the counts that are not proved yet and this replica's `own` count.
    pub(crate) fn tallies(
        &self,
        round: RoundId,
        own: Option<(Replica, (u32, u32))>,
    ) -> LiteMap<PlayerId, Tally> {
        let state = self.state();
        let unproved = &self.unproved;
        let mut tallies = state.tallies(round);
        let reported =
            (unproved.round == Some(round)).then(|| unproved.counts.iter()).into_iter().flatten();
        for (replica, (positive, negative)) in reported.map(|(&of, &count)| (of, count)).chain(own)
        {
            let proved = state.count(round, replica);
            if proved == (positive, negative) || !state.is_counted(round, replica) {
                continue;
            }
            let tally = tallies.entry(replica.player).or_default();
            tally.positive += u64::from(positive.saturating_sub(proved.0));
            tally.negative += u64::from(negative.saturating_sub(proved.1));
        }
        tallies
    }
}

/// Sends the counts that changed on the live channel, and those of earlier rounds on the control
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
                out.send_live(link, &Message::Counts { stage, counts });
            }
        }
    }
    let running = running.map(|record| record.round);
    let counts = keys.iter().copied().filter(|key| Some(key.0) != running).collect();
    out.send_delta(link, state.delta(&Changes { counts, ..Changes::default() }));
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
    running_stage(state).filter(|record| record.round == round)?;
    let Count { positive, negative, elements, .. } = state.proved_count(round, replica)?;
    let replica = PlacedReplica::new(replica, state.roster())?;
    Some((LiveCount { replica, positive, negative }, elements))
}

impl Replication {
    /// Handles counts from the live channel. Shows the unproved ones, and returns the proved ones as a delta, which
    /// must be [given back](Self::give_back). If `stage` is not the tag of the running round, the roster may differ: a
    /// guest then returns `None`, and a host refuses the counts.
    pub(crate) fn receive_counts(
        &mut self,
        stage: StageTag,
        proved: &[(LiveCount, [Element; 2])],
        unproved: &[LiveCount],
        view: &View,
    ) -> Result<Option<Delta>, RefusalReason> {
        let state = self.replicated.state();
        let Some(&StageRecord { round, .. }) = running_stage(state).filter(|it| it.tag() == stage)
        else {
            return if view.role.is_host() { Err(RefusalReason::ClosedRound) } else { Ok(None) };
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
            self.give_back(delta);
            return Ok(None);
        }
        Ok(Some(delta))
    }

    /// Keeps the memory of a delta for the next counts.
    pub(crate) fn give_back(&mut self, delta: Delta) {
        self.buffers.give_back_delta(delta);
    }

    /// Shows counts that the host will prove later, unless they are more than a person can press.
    fn show_unproved(&mut self, round: RoundId, counts: &[LiveCount], view: &View) {
        let state = self.replicated.state();
        let stage = state.stage();
        let time =
            stage.and_then(|stage| pace::playing_time(stage, round, view.clock.shared(view.now)));
        let most = pace::max_presses(time.unwrap_or_default());
        if self.unproved.round != Some(round) {
            self.unproved = UnprovedCounts { round: Some(round), ..UnprovedCounts::default() };
        }
        let held = &mut self.unproved.counts;
        for &LiveCount { replica, positive, negative } in counts {
            let Some(replica) = replica.resolve(state.roster()) else { continue };
            let is_bounded = held.len() < limits::UNPROVED_COUNTS || held.contains_key(&replica);
            if replica.player != self.me
                && is_bounded
                && u64::from(positive) + u64::from(negative) <= most
            {
                let known = held.entry(replica).or_default();
                *known = (known.0.max(positive), known.1.max(negative));
            }
        }
    }
}
