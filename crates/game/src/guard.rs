//! Access control: which player may write which part of the state. A host checks every delta of a guest with
//! [`Guard::admit`] before it merges it. The guard drops the entries that the guest may not write, or refuses the whole
//! delta.
//!
//! The host makes a newcomer a member before it accepts anything else from it. After that the newcomer may send only
//! entries that carry their own proof: profiles, commitments, counts and seals. The checks in the other direction are
//! in [`belief`](crate::belief).

use core::time::Duration;

use protocol::delta::{Count, Delta, RoundDelta};
use protocol::id::{PlayerId, Replica};
use protocol::stage::{RoundId, StageRecord, Term};
use protocol::time::GameTime;

use crate::limits;
use crate::state::GameState;
use crate::{pace, plausible};
use room::RefusalReason;

/// How a guest's delta reached the host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// On the live channel.
    Live,
    /// On the control channel, unasked.
    Control,
    /// As the answer to a pull, from a guest that has caught up with this host.
    Answer,
    /// As the answer to the first pull after this player became the guest's host. This applies if the guest was a
    /// member before, or if it knows of a host and nobody else is connected. Such a guest may know what an earlier host
    /// or a partitioned group did.
    CatchUp,
}

impl Delivery {
    /// Whether the host has asked for what arrives.
    pub(crate) const fn is_asked(self) -> bool {
        matches!(self, Self::Answer | Self::CatchUp)
    }
}

/// The knowledge of the host by which a guest's delta is checked.
pub struct Guard<'a> {
    /// The state before the delta.
    pub held: &'a GameState,
    /// The host's own term.
    pub term: Term,
    /// The game's time by the most advanced clock that the host has followed ([`Clock::latest`](crate::Clock::latest)).
    pub now: GameTime,
    /// The guest at the other end of the link.
    pub guest: Replica,
    /// Whether another guest is connected.
    pub has_others: bool,
    /// For how long a player was away before the round that runs began here. Meanwhile it may have
    /// played the same round with another group.
    pub away: &'a dyn Fn(PlayerId) -> Duration,
}

impl Guard<'_> {
    /// Leaves out of the delta what the guest may not write.
    ///
    /// # Errors
    ///
    /// A [`RefusalReason`] if the delta holds something that no honest guest sends. Nothing of it may be
    /// merged then.
    pub fn admit(&self, delta: &mut Delta, delivery: Delivery) -> Result<(), RefusalReason> {
        let is_hosts = delta.claim.is_some()
            || delta.stage.is_some()
            || !delta.members.is_empty()
            || !delta.removals.is_empty();
        if is_hosts && delivery != Delivery::CatchUp {
            return Err(RefusalReason::HostOnly);
        }
        // A profile is signed by its player, so any guest may pass it on if it is asked.
        if !delivery.is_asked() && delta.profiles.iter().any(|&(of, _)| of != self.guest.player) {
            return Err(RefusalReason::ForeignProfile);
        }
        self.held.room().screen_from_guest(delta, self.term, self.guest.player);
        let Delta { stage, members, rounds, .. } = delta;
        stage.take_if(|record| !self.is_credible(record));
        let is_member = |player: PlayerId| self.held.room().remembers_with(members, player);
        let Some(current) = stage.as_ref().max(self.held.stage()) else {
            rounds.clear();
            return Ok(());
        };
        for round in rounds.iter_mut() {
            self.admit_round(current, round, delivery, &is_member)?;
        }
        delta.drop_empty_rounds();
        Ok(())
    }

    fn admit_round(
        &self,
        stage: &StageRecord,
        delta: &mut RoundDelta,
        delivery: Delivery,
        is_member: &dyn Fn(PlayerId) -> bool,
    ) -> Result<(), RefusalReason> {
        let (round, is_asked) = (delta.round, delivery.is_asked());
        if round > stage.round {
            *delta = RoundDelta::new(round);
            return if is_asked { Ok(()) } else { Err(RefusalReason::ClosedRound) };
        }
        let is_own = |replica| self.is_guests_own(replica);
        let are_own = delta.commitments.iter().all(|commitment| is_own(commitment.replica))
            && delta.counts.iter().all(|count| is_own(count.replica))
            && delta.seals.iter().all(|seal| is_own(seal.replica));
        if !is_asked && !are_own {
            return Err(RefusalReason::ForeignCount);
        }
        delta.retain_members(is_member);
        let mut verdict = Ok(());
        pace::retain_counts(&mut delta.counts, &mut |count, kept| {
            let checked = self.check_pace(stage, round, count, kept);
            // The guest is not to blame for a count that it only forwards. Nor is it to blame for its own count in a
            // catch-up: this host may have slept, which stops its clock.
            if is_own(count.replica) && delivery != Delivery::CatchUp {
                verdict = verdict.and(checked);
            }
            checked.is_ok()
        });
        verdict
    }

    /// Whether a stage that a guest reports can be an earlier host's. A host without other
    /// guests may have slept through several matches, while its clock stood still.
    fn is_credible(&self, record: &StageRecord) -> bool {
        let match_no = self.held.stage().map_or(0, |held| held.round.match_no);
        let is_near = record.round.match_no <= match_no.saturating_add(limits::CATCH_UP_MATCHES);
        record.term < self.term
            && (is_near || !self.has_others)
            && plausible::is_stage_possible(record, self.has_others.then_some(self.now))
    }

    /// Whether a count is the guest's own: of its present incarnation, or of an earlier one, which it
    /// may report when it leaves before it was asked.
    fn is_guests_own(&self, replica: Replica) -> bool {
        replica.player == self.guest.player && replica.incarnation <= self.guest.incarnation
    }

    /// Checks that a player's presses in a round, summed over its incarnations, are humanly possible in the elapsed
    /// time, however they were delivered. The bound is on the sum, not on its growth between two messages: after five
    /// seconds without a network, the presses of five seconds rightly arrive at once.
    fn check_pace(
        &self,
        stage: &StageRecord,
        round: RoundId,
        count: Count,
        others: &[Count],
    ) -> Result<(), RefusalReason> {
        let presses = pace::presses_with(self.held, round, count, others);
        let presses = presses.ok_or(RefusalReason::OverBound)?;
        let mut time = pace::playing_time(stage, round, self.now).unwrap_or_default();
        if round == stage.round {
            let away = (self.away)(count.replica.player);
            time += away.min(stage.settings.round_length());
        }
        if presses > pace::most_presses(time) {
            return Err(RefusalReason::TooFast);
        }
        Ok(())
    }
}
