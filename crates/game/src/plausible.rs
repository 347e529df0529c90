//! Plausibility checks. They reject stages with values that no honest player would write.

use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::time::RoomTime;

use crate::limits;
use crate::stage::{Stage, StageRecord};

/// Whether an honest host could have called this stage. `now` is the game's time. If it is unknown, the stage's times
/// are not checked.
pub(crate) fn is_stage_possible(record: &StageRecord, now: Option<RoomTime>) -> bool {
    let is_within_bounds = record.round.match_no > 0
        && record.teams.len() <= PLAYERS
        && record.idle.len() <= PLAYERS
        && record.excluded.len() <= limits::MEMBERS
        && record.wins.len() <= PLAYERS;
    if !is_within_bounds {
        return false;
    }

    if record.next_at.is_some() && !record.stage.is_pause() {
        return false;
    }
    if now.is_some_and(|now| has_impossible_deadline(record, now)) {
        return false;
    }

    let round = record.round.round_no;
    let is_round_of_match = (1..=record.settings.rounds()).contains(&round);
    match &record.stage {
        Stage::Lobby => round == 0,
        Stage::Round { starts_at, roster } => {
            is_round_of_match
                && roster.len() <= PLAYERS
                && now.is_none_or(|now| is_start_possible(*starts_at, now))
        }
        Stage::Result => is_round_of_match,
        // If the host ended the match during a round, that round does not count.
        Stage::Podium { last } => is_round_of_match && (*last == round || *last == round - 1),
    }
}

/// Whether a round that was called by `now` can start at `starts_at`.
pub(crate) fn is_start_possible(starts_at: RoomTime, now: RoomTime) -> bool {
    starts_at <= now + limits::START_AHEAD
}

/// Whether a pause ends later than any that was called by `now`.
pub(crate) fn has_impossible_deadline(record: &StageRecord, now: RoomTime) -> bool {
    record.next_at.is_some_and(|deadline| deadline > now + limits::DEADLINE_AHEAD)
}

#[cfg(test)]
mod tests {
    use alloc::vec;
    use alloc::vec::Vec;
    use core::time::Duration;

    use seesaw_protocol::id::{PlayerId, Replica};
    use seesaw_protocol::term::Term;

    use super::*;
    use crate::settings::Settings;
    use crate::stage::RoundId;
    use crate::team::Team;

    const NOW: RoomTime = RoomTime::from_micros(1_000_000_000);
    const MICRO: Duration = Duration::from_micros(1);

    fn record(match_no: u16, round: u8, stage: Stage) -> StageRecord {
        let host = Replica { player: PlayerId::from_random(1), incarnation: 0 };
        let round = RoundId { match_no, round_no: round };
        StageRecord::new(round, Term { number: 1, host }, 0, Settings::default(), stage)
    }

    fn players(number: usize) -> Vec<PlayerId> {
        (0..number as u64).map(PlayerId::from_random).collect()
    }

    fn is_possible(record: &StageRecord) -> bool {
        is_stage_possible(record, Some(NOW))
    }

    #[test]
    fn a_round_is_one_of_the_match_and_starts_soon() {
        let last = Settings::default().rounds();
        let round = |match_no, round, starts_at, roster| {
            is_possible(&record(match_no, round, Stage::Round { starts_at, roster }))
        };
        let latest = NOW + limits::START_AHEAD;

        assert!(round(1, 1, latest, players(PLAYERS)));
        assert!(round(1, last, NOW, vec![]));

        assert!(!round(0, 1, NOW, vec![]));
        assert!(!round(1, 0, NOW, vec![]));
        assert!(!round(1, last + 1, NOW, vec![]));
        assert!(!round(1, 1, latest + MICRO, vec![]));
        assert!(!round(1, 1, NOW, players(PLAYERS + 1)));
    }

    #[test]
    fn a_pause_ends_soon_and_a_round_has_no_deadline() {
        let latest = NOW + limits::DEADLINE_AHEAD;
        let result = record(1, 1, Stage::Result);
        let at = |record: &StageRecord, at| {
            is_possible(&StageRecord { next_at: Some(at), ..record.clone() })
        };

        assert!(at(&result, latest));
        assert!(!at(&result, latest + MICRO));

        let running = record(1, 1, Stage::Round { starts_at: NOW, roster: vec![] });
        assert!(is_possible(&running));
        assert!(!at(&running, NOW));
    }

    #[test]
    fn a_match_has_as_many_places_in_teams_as_players() {
        let teams = |number| players(number).into_iter().map(|player| (player, Team::ALL[0]));
        let lobby =
            |number| StageRecord { teams: teams(number).collect(), ..record(1, 0, Stage::Lobby) };

        assert!(is_possible(&lobby(PLAYERS)));
        assert!(!is_possible(&lobby(PLAYERS + 1)));
    }

    #[test]
    fn a_podium_lists_no_more_idle_or_excluded_players_than_a_game_can_have() {
        let podium = |idle, excluded| StageRecord {
            idle: players(idle).into_iter().map(|player| (player, 2)).collect(),
            excluded: players(excluded),
            ..record(1, 1, Stage::Podium { last: 1 })
        };

        assert!(is_possible(&podium(PLAYERS, limits::MEMBERS)));
        assert!(!is_possible(&podium(PLAYERS + 1, 0)));
        assert!(!is_possible(&podium(0, limits::MEMBERS + 1)));
    }

    #[test]
    fn a_podium_follows_on_its_last_round_or_on_one_that_was_broken_off() {
        let podium = |last| is_possible(&record(1, 3, Stage::Podium { last }));
        assert_eq!([1, 2, 3, 4].map(podium), [false, true, true, false]);
    }
}
