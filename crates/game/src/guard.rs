//! Access control: which player may write which part of the state. A host checks every delta of a guest with
//! [`Guard::admit`] before it merges it. The guard drops the entries that the guest may not write.
//!
//! Commitments, counts and seals prove themselves, so the plausible ones are kept whoever brings them, and whatever else
//! the delta holds. The sender may be the last page that has them.
//!
//! The host makes a newcomer a member before it accepts anything else from it. After that the newcomer may send only
//! entries that carry their own proof: profiles, commitments, counts and seals. The checks in the other direction are
//! in [`belief`](crate::belief).

// These are the known attacks of a member that no check stops. In this list, Mallory is a member with a modified page.
//
// - Mallory can keep the game waiting in every pause, such as the one after a round. The host can end the pause anyway,
//   or remove Mallory.
// - Mallory can invent events, by pretending to return from a network failure. A real failure can split the players
//   into groups that each play on, so the host lets a returning player report what happened in the other group. The
//   host believes Mallory if she reports any of these events:
//   - A round has ended with a result.
//   - A further round has begun. This report also reopens a game that was closed to newcomers.
//   - The lobby of the next match has opened.
//   - New members have joined.
//   - A player who is absent has been removed.
// - By pretending that she has hosted such a group, Mallory can enter a round that has begun, or reopen a round that
//   she has not finished. The others then wait for her, and her presses are not shown as late.
// - While pretending to return from a network failure, Mallory can also tell the host that she joined before the other
//   guests. That makes her the successor.
// - Mallory can take the host's place, and then remove players. The host is safe from this only while it is the
//   incumbent, with a guest other than Mallory. The host is no incumbent for a moment after a change of host, a sleep
//   of its machine or a restart of the server. A host that can't reach the server gives way if Mallory claims its place
//   twice in a row, because she may hold the first host address by then.
// - If Mallory is the successor, she can make another guest, say Ben, leave the real host and follow her. This works
//   only in two cases:
//   - Ben has just found the host silent.
//   - Ben's own clock has jumped, so that the times which the host reports look false to him. In this case it is enough
//     that Mallory was the successor earlier.
// - Mallory can throw out the current host, say Ana, if Mallory was Ana's host and has not followed her since. Ana's
//   page can't tell that from a removal which Mallory ordered while the two were cut off from each other.
// - If Mallory controls several players, they can together send more signatures than a guest accepts from its host. The
//   host forwards all these signatures, so the honest guests take the host for a flooder and disconnect from it.
// - Mallory can lock out a player who is away. By claiming to be the host again and again, Mallory makes the real host
//   keep raising its term's number, within the rate limit `TERMS`. A player who has meanwhile hosted alone, or been
//   away for more than ten minutes, may find the new number too high. That player's page then refuses the real host,
//   and the player has to join again as a new player.
// - Mallory can ignore the two optional rules that restrict when a player may press: a delayed start, and a red light.
// - Mallory can withdraw her own presses after a result, by sending two counts that contradict each other. The result
//   may change, and the screens then say why.
// - Mallory can pretend that she was cut off, and deliver presses after she has seen the result. These presses are
//   shown as late.

use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::term::Term;
use seesaw_protocol::time::RoomTime;
use seesaw_room::RefusalReason;

use crate::delta::{Count, Delta, RoundDelta};
use crate::limits;
use crate::stage::{RoundId, StageRecord};
use crate::state::GameState;
use crate::{pace, plausible};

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
    /// Whether the delta answers a pull.
    pub(crate) const fn answers_pull(self) -> bool {
        matches!(self, Self::Answer | Self::CatchUp)
    }
}

/// What a host needs to know to check a guest's delta.
pub struct Guard<'a> {
    /// The state before the delta.
    pub held: &'a GameState,
    /// The host's own term.
    pub term: Term,
    /// The game's time by the most advanced clock that the host has followed ([`Clock::latest`](seesaw_room::Clock::latest)).
    pub now: RoomTime,
    /// The guest at the other end of the link.
    pub guest: PlayerId,
    /// Whether another guest is connected.
    pub has_others: bool,
    /// Returns how long a player was disconnected before this host's group began the running round. In that time the
    /// player may have played the same round in a partitioned group, and so may have more presses.
    pub away: &'a dyn Fn(PlayerId) -> Duration,
}

impl Guard<'_> {
    /// Drops the entries of the delta that the guest may not write.
    ///
    /// # Errors
    ///
    /// A [`RefusalReason`] if the delta held something that no honest guest sends. What is left of the delta is to be
    /// merged all the same.
    pub fn admit(&self, delta: &mut Delta, delivery: Delivery) -> Result<(), RefusalReason> {
        let mut verdict = self.check_rights(delta, delivery);
        if verdict.is_err() {
            delta.retain_rounds();
        }

        self.held.room().screen_from_guest(&mut delta.room, self.term, self.guest);
        let Delta { room, stage, rounds } = delta;
        if stage.as_ref().is_some_and(|record| !self.is_stage_credible(record)) {
            *stage = None;
        }

        // The rounds are checked against the members and the stage that the state will have after the merge.
        let is_member = |player: PlayerId| self.held.room().remembers_with(&room.members, player);
        let Some(merged_stage) = stage.as_ref().max(self.held.stage()) else {
            rounds.clear();
            return verdict;
        };
        for round in rounds.iter_mut() {
            let round_verdict = self.screen_round(merged_stage, round, delivery, &is_member);
            verdict = verdict.and(round_verdict);
        }
        delta.drop_empty_rounds();
        verdict
    }

    /// Checks that the guest may send the delta's stage and its entries of the room.
    fn check_rights(&self, delta: &Delta, delivery: Delivery) -> Result<(), RefusalReason> {
        let has_host_only_entries = delta.room.claim.is_some()
            || delta.stage.is_some()
            || !delta.room.members.is_empty()
            || !delta.room.removals.is_empty();
        if has_host_only_entries && delivery != Delivery::CatchUp {
            return Err(RefusalReason::HostOnly);
        }
        // A profile is signed by its player, so a guest may include other players' profiles in the answer to a pull.
        let is_foreign = |(player, _): &(PlayerId, _)| *player != self.guest;
        if !delivery.answers_pull() && delta.room.profiles.iter().any(is_foreign) {
            return Err(RefusalReason::ForeignProfile);
        }
        Ok(())
    }

    /// Checks the entries of one round. Drops those of a future round, those of non-members, and impossible counts.
    /// Returns an error if the guest itself is to blame.
    fn screen_round(
        &self,
        stage: &StageRecord,
        delta: &mut RoundDelta,
        delivery: Delivery,
        is_member: &dyn Fn(PlayerId) -> bool,
    ) -> Result<(), RefusalReason> {
        let round = delta.round;
        let answers_pull = delivery.answers_pull();
        if round > stage.round {
            *delta = RoundDelta::new(round);
            // An answer may hold a later round that the guest played in a partitioned group, so that is no offence.
            return if answers_pull { Ok(()) } else { Err(RefusalReason::Untimely) };
        }

        delta.retain_members(is_member);
        let mut verdict = Ok(());
        pace::retain_counts(delta, &mut |count, accepted_counts| {
            let pace_check = self.check_pace(stage, round, count, accepted_counts);
            // A count that is too high is always dropped, but the guest is blamed only for its own counts, and not in a
            // catch-up. This host's clock stops while its machine sleeps, so a returning guest may have played for
            // longer than that clock shows.
            let is_responsible =
                count.replica.player == self.guest && delivery != Delivery::CatchUp;
            if is_responsible && verdict.is_ok() {
                verdict = pace_check;
            }
            pace_check.is_ok()
        });
        verdict
    }

    /// Whether an earlier host could have called a stage that a guest reports.
    fn is_stage_credible(&self, record: &StageRecord) -> bool {
        let match_no = self.held.stage().map_or(0, |held| held.round.match_no);
        let is_match_near =
            record.round.match_no <= match_no.saturating_add(limits::CATCH_UP_MATCHES);
        // A host without other guests may have slept through several matches while its clock stood still. Such a host
        // trusts neither its match number nor its time.
        let trusted_time = self.has_others.then_some(self.now);
        // This host knows all stages of its own term, so a guest can only add a stage of an earlier term.
        record.term < self.term
            && (is_match_near || !self.has_others)
            && plausible::is_stage_possible(record, trusted_time)
    }

    /// Checks that a player's presses in a round, summed over its incarnations, are humanly possible in the elapsed
    /// time, however they were delivered. The bound is on the sum, not on its growth between two messages: after five
    /// seconds without a network, the presses of five seconds rightly arrive at once.
    fn check_pace(
        &self,
        stage: &StageRecord,
        round: RoundId,
        count: Count,
        accepted_counts: &[Count],
    ) -> Result<(), RefusalReason> {
        let presses = pace::player_presses_after_merge(self.held, round, count, accepted_counts);
        let presses = presses.ok_or(RefusalReason::OverBound)?;

        let mut playing_time = pace::playing_time(stage, round, self.now).unwrap_or_default();
        if round == stage.round {
            // While the player was away, it may have played this round with another group.
            let away = (self.away)(count.replica.player);
            playing_time += away.min(stage.settings.round_length());
        }
        if presses > pace::max_presses(playing_time) {
            return Err(RefusalReason::TooFast);
        }
        Ok(())
    }
}
