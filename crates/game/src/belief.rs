//! A guest's checks of what its host writes. A guest has no second source, so it accepts everything that could be
//! true. It rejects only states in which nobody could go on playing, and more presses than a person can make.
//!
//! A signature would not help here: it proves who wrote a value, not that the value is true. See ADR 0017 and ADR 0023.

// These are the known attacks of a host that no check stops:
//
// - The host can end a round early, leave players out of a round, and remove anybody. It can hold back messages, and
//   split its guests into groups by telling them different things.
// - All pages follow the host's clock. The host can report a wrong time to a newcomer, and a new host can report a
//   wrong time to everybody. The host can also let its clock drift.
// - In a game with more than `FEW_PLAYERS` players, the host can show wrong counts of presses until the round ends.
//   Pages show a count in grey until it is proved, and the result contains only proved counts.
// - The host can help one guest, say Ben, to cheat. When the other players reveal their last presses, the host shows
//   them to Ben. Ben adds enough presses to win, and the host reports that Ben's presses came in time.
// - The host can make an honest player, say Ana, lose her presses of a round. The host announces a different match to
//   Ana, and after `OWN_ENTRIES` the original round again. Ana's page then starts a second count, which contradicts her
//   first.

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::term::Term;
use seesaw_protocol::time::{Instant, RoomTime};

use crate::delta::{Delta, RoundDelta};
use crate::match_numbers::MatchRateLimit;
use crate::stage::StageRecord;
use crate::state::GameState;
use crate::{pace, plausible};

/// What a guest needs to know to check its host's deltas.
pub(crate) struct HostDeltaFilter<'a> {
    /// The state before the delta.
    pub(crate) state: &'a GameState,
    /// The game's time, if this guest has compared its clock with anybody's.
    pub(crate) room_time: Option<RoomTime>,
    /// The time on this guest's own clock.
    pub(crate) now: Instant,
}

impl HostDeltaFilter<'_> {
    /// Removes the game's entries that can't be true from a delta that the room has
    /// [screened](seesaw_room::Room::screen_from_host). Returns whether the host is to blame; entries that merely
    /// arrived too early are removed without blame.
    pub(crate) fn screen(&self, delta: &mut Delta, match_rate_limit: &mut MatchRateLimit) -> bool {
        let mut has_lied = false;
        let Delta { room, stage, rounds } = delta;
        let highest_term = self.state.host_term().max(room.claim.map(|claim| claim.term));
        if let Some(record) = stage {
            let is_accepted = self.try_accept_stage(record, highest_term, match_rate_limit);
            if !is_accepted {
                *stage = None;
                has_lied = true;
            }
        }

        // The rounds are checked against the members and the stage that the state will have after the merge.
        let is_member = |player: PlayerId| self.state.room().remembers_with(&room.members, player);
        let merged_stage = stage.as_ref().max(self.state.stage());
        for round in rounds {
            let had_impossible_count = self.screen_round(round, merged_stage, &is_member);
            if had_impossible_count {
                has_lied = true;
            }
        }
        delta.drop_empty_rounds();
        has_lied
    }

    /// Returns whether a stage can be true: it is plausible, it was called in a known term, and its match is not too
    /// far ahead. A rise of the match number is charged to `match_rate_limit`.
    fn try_accept_stage(
        &self,
        record: &StageRecord,
        highest_term: Option<Term>,
        match_rate_limit: &mut MatchRateLimit,
    ) -> bool {
        let known_stage = self.state.stage();
        if known_stage >= Some(record) {
            // The merge will ignore this stage, so it needs no check.
            return true;
        }
        let is_term_known = Some(record.term) <= highest_term;
        if !plausible::is_stage_possible(record, self.room_time) || !is_term_known {
            return false;
        }
        let known_match = known_stage.map(|stage| stage.round.match_no);
        match_rate_limit.try_raise(self.now, known_match, record.round.match_no)
    }

    /// Drops the entries of non-members, and the counts that are higher than a person can press. Drops all entries if
    /// the round has not been called yet. Returns whether a count was impossible, which an honest host would not have
    /// forwarded.
    fn screen_round(
        &self,
        delta: &mut RoundDelta,
        stage: Option<&StageRecord>,
        is_member: &dyn Fn(PlayerId) -> bool,
    ) -> bool {
        let round = delta.round;
        // A guest that does not know the time assumes that the round has been played to its end.
        let now = self.room_time.unwrap_or(RoomTime::from_micros(u64::MAX));
        let playing_time = stage.and_then(|stage| {
            // A player may also have played this round in a partitioned group. A guest can't tell who has, so it allows
            // every player the presses of one extra round length.
            let length = stage.settings.round_length();
            pace::playing_time(stage, round, now).map(|time| time + length)
        });
        let Some(max_presses) = playing_time.map(pace::max_presses) else {
            // The entries have arrived before the stage of their round, which is no sign of a lie.
            *delta = RoundDelta::new(round);
            return false;
        };

        delta.retain_members(is_member);
        let counts_before = delta.counts.len();
        pace::retain_counts(delta, &mut |count, accepted_counts| {
            let presses =
                pace::player_presses_after_merge(self.state, round, count, accepted_counts);
            presses.is_some_and(|presses| presses <= max_presses)
        });
        delta.counts.len() < counts_before
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use seesaw_proof::chain::Element;
    use seesaw_protocol::id::Replica;
    use seesaw_protocol::membership::Member;
    use seesaw_protocol::term::Claim;

    use seesaw_protocol::delta::RoomDelta;

    use super::*;
    use crate::commitment::{Commitment, Seal};
    use crate::settings::Settings;
    use crate::stage::{RoundId, Stage};

    const ROUND: RoundId = RoundId { match_no: 1, round_no: 1 };

    fn replica(bits: u64) -> Replica {
        Replica { player: PlayerId::from_random(bits), incarnation: 0 }
    }

    fn term(number: u32) -> Term {
        Term { number, host: replica(1) }
    }

    fn claim(number: u32) -> Option<Claim> {
        Some(Claim { term: term(number), signed_by: None })
    }

    /// The part of a delta that a guest believes, and whether it blames the host. The guest knows players 1
    /// and 2 and the result of the first round.
    fn believed(mut delta: Delta) -> (Delta, bool) {
        let mut state = GameState::default();
        let members = [1, 2]
            .map(|bits| Member { player: replica(bits).player, seat: 0, request: None })
            .to_vec();
        let stage = StageRecord::new(ROUND, term(5), 1, Settings::default(), Stage::Result);
        let _ = state.merge(&Delta {
            room: RoomDelta { claim: claim(5), members, ..RoomDelta::default() },
            stage: Some(stage),
            ..Delta::default()
        });
        let now = Instant::from_micros(0);
        let filter = HostDeltaFilter { state: &state, room_time: None, now };
        let refused = filter.screen(&mut delta, &mut MatchRateLimit::new(now));
        (delta, refused)
    }

    fn entries(round: RoundId, replicas: [u64; 2]) -> Delta {
        let replicas = replicas.map(replica);
        let commitment = |replica| Commitment {
            replica,
            max_presses: 0,
            roots: Default::default(),
            signed_by: None,
        };
        let seal = |replica| Seal { replica, unused: 1, element: Element::default() };
        let round = RoundDelta {
            commitments: replicas.map(commitment).to_vec(),
            seals: replicas.map(seal).to_vec(),
            ..RoundDelta::new(round)
        };
        Delta { rounds: vec![round], ..Delta::default() }
    }

    #[test]
    fn commitments_and_seals_are_of_members_and_of_rounds_that_have_begun() {
        let (admitted, is_blamed) = believed(entries(ROUND, [1, 2]));
        assert_eq!(admitted, entries(ROUND, [1, 2]));
        assert!(!is_blamed);

        let (mut admitted, _) = believed(entries(ROUND, [2, 3]));
        let RoundDelta { commitments, seals, .. } = admitted.rounds.remove(0);
        assert_eq!(commitments.len(), 1, "player 3 is no member");
        assert_eq!(seals.len(), 1, "player 3 is no member");

        let later = RoundId { round_no: 2, ..ROUND };
        assert_eq!(believed(entries(later, [1, 2])).0, Delta::default());
    }
}
