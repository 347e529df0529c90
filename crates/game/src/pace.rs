//! The most presses that a person can make in a given time. A page counts no more than that, and a host refuses
//! higher counts.

use core::time::Duration;

use seesaw_protocol::time::RoomTime;

use crate::delta::{Count, RoundDelta};
use crate::limits::{INCARNATIONS, PRESS_BURST, PRESSES_PER_SECOND};
use crate::stage::{RoundId, Stage, StageRecord};
use crate::state::GameState;

/// The most presses that one player can make in `time`, with a burst.
#[must_use]
pub fn max_presses(time: Duration) -> u64 {
    steady_presses(time).saturating_add(u64::from(PRESS_BURST))
}

/// As [`max_presses`], without the burst.
pub(crate) fn steady_presses(time: Duration) -> u64 {
    let millis = u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
    millis.saturating_mul(u64::from(PRESSES_PER_SECOND)) / 1_000
}

/// How long `round` has been played at `now`, given the match's current `stage`. A past round counts with its full
/// length. `None` if the round has not been called yet.
pub(crate) fn playing_time(stage: &StageRecord, round: RoundId, now: RoomTime) -> Option<Duration> {
    let length = stage.settings.round_length();
    match stage.stage {
        Stage::Round { starts_at, .. } if stage.round == round => {
            Some(now.saturating_since(starts_at).min(length))
        }
        _ => (round <= stage.round).then_some(length),
    }
}

/// The total presses that the player of `count` would have in `round`, over all its incarnations, if `count` were
/// merged into `state`. `accepted_counts` are the earlier counts of the same delta, which will be merged too. Returns
/// `None` if the player would then have more than [`INCARNATIONS`] incarnations in the round.
pub(crate) fn player_presses_after_merge(
    state: &GameState,
    round: RoundId,
    count: Count,
    accepted_counts: &[Count],
) -> Option<u64> {
    // One slot for each incarnation: its number, its highest P and its highest N. The array avoids an allocation.
    let mut slots = [(None, 0, 0); INCARNATIONS];
    let incoming = accepted_counts
        .iter()
        .chain([&count])
        .map(|other| (other.replica, (other.positive, other.negative)));
    for (replica, (positive, negative)) in state.counts(round).chain(incoming) {
        if replica.player != count.replica.player {
            continue;
        }
        // Use this incarnation's slot, or else the first free one. Without either, there are too many incarnations.
        let incarnation = Some(replica.incarnation);
        let (slot_incarnation, max_positive, max_negative) =
            slots.iter_mut().find(|(slot_incarnation, ..)| {
                *slot_incarnation == incarnation || slot_incarnation.is_none()
            })?;
        *slot_incarnation = incarnation;
        *max_positive = positive.max(*max_positive);
        *max_negative = negative.max(*max_negative);
    }
    Some(
        slots
            .iter()
            .map(|&(_, positive, negative)| u64::from(positive) + u64::from(negative))
            .sum(),
    )
}

/// Keeps the counts for which `is_kept` returns true. `is_kept` gets each count and the counts kept so far.
///
/// The seal of a dropped count is dropped too. Otherwise the seal would make an older count look final.
pub(crate) fn retain_counts(
    RoundDelta { counts, seals, .. }: &mut RoundDelta,
    is_kept: &mut dyn FnMut(Count, &[Count]) -> bool,
) {
    let mut kept_len = 0;
    for index in 0..counts.len() {
        if is_kept(counts[index], &counts[..kept_len]) {
            counts[kept_len] = counts[index];
            kept_len += 1;
        } else {
            seals.retain(|seal| seal.replica != counts[index].replica);
        }
    }
    counts.truncate(kept_len);
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use seesaw_protocol::id::{PlayerId, Replica};
    use seesaw_protocol::term::Term;

    use super::*;
    use crate::settings::Settings;

    #[test]
    fn earlier_rounds_were_played_to_their_end() {
        let second = RoomTime::from_micros(1_000_000);
        let host = Replica { player: PlayerId::from_random(1), incarnation: 0 };
        let round = |round| RoundId { match_no: 1, round_no: round };
        let running = Stage::Round { starts_at: second, roster: vec![] };
        let term = Term { number: 1, host };
        let record = StageRecord::new(round(2), term, 0, Settings::default(), running);
        let time = |number| playing_time(&record, round(number), second + Duration::from_secs(2));
        let whole = record.settings.round_length();
        assert_eq!([1, 2, 3].map(time), [Some(whole), Some(Duration::from_secs(2)), None]);
    }

    /// Of two counts of one replica, each can be ahead on one side.
    #[test]
    fn the_greater_number_of_each_side_counts() {
        let replica = Replica { player: PlayerId::from_random(1), incarnation: 0 };
        let count = |positive, negative| {
            let elements = Default::default();
            Count { replica, positive, negative, elements }
        };
        let round = RoundId { match_no: 1, round_no: 1 };
        let both =
            |one, other| player_presses_after_merge(&GameState::default(), round, one, &[other]);
        assert_eq!(both(count(7, 2), count(3, 5)), Some(12));
        assert_eq!(both(count(3, 5), count(7, 2)), Some(12));
    }
}
