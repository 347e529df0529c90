//! What a host takes over from the stage of a partitioned group.

use core::time::Duration;

use seesaw_room::limits::FIRST_TIME;

use super::{MICRO, NEXT_MATCH, NEXT_ROUND, Owners, ROUND, calling, hello, player, record, term};
use crate::limits;
use crate::session::rounds::{Event, Labels, Rounds};
use crate::settings::Settings;
use crate::stage::{RoundId, Stage, StageRecord};
use crate::team::Team;

/// A host is at the result of `round`. So long `after` it has met another host, it hears that the other group still
/// plays the first round. Returns the stage that the host calls.
fn meet(round: RoundId, after: Duration) -> Option<StageRecord> {
    meet_group_that_starts(Duration::ZERO, round, after)
}

/// As [`meet`], with a group whose round starts this long after the meeting has begun.
fn meet_group_that_starts(ahead: Duration, round: RoundId, after: Duration) -> Option<StageRecord> {
    let mut owners = Owners::new(0, 2);
    let settings = Settings::default().with_teams(true);
    let next_at = Some(FIRST_TIME);
    let result = StageRecord { round, settings, next_at, step: 0, ..record(1, Stage::Result) };
    owners.merge(&calling(result));
    let mut rounds = Rounds::new(owners.room.now, Labels::default());
    let rival = owners.room.connect(1, &hello(1, Some(term(0, 1))), true);
    rounds.begin_meeting_if_former_host(rival, &owners.rounds_context());
    let starts_at = owners.room.view().clock.shared(owners.room.now) + ahead;
    owners.room.now = owners.room.now + after;
    let playing = record(1, Stage::Round { starts_at, roster: [player(1)].into() });
    let other = StageRecord { teams: [(player(1), Team::Left)].into(), ..playing };
    match rounds.join_groups(Some(&other), &owners.rounds_context())? {
        Event::Call(record) => Some(*record),
        event => panic!("{event:?}"),
    }
}

#[test]
fn a_round_that_is_called_again_does_not_keep_the_deadline_of_its_result() {
    let called = meet(ROUND, Duration::ZERO).unwrap();
    assert!(!called.stage.is_pause());
    assert_eq!(called.next_at, None);
}

#[test]
fn a_result_stands_if_the_meeting_is_over_or_the_other_group_plays_an_earlier_round() {
    for (round, after) in [(ROUND, limits::MEETING_DURATION), (NEXT_ROUND, Duration::ZERO)] {
        assert_eq!(meet(round, after).unwrap().stage, Stage::Result);
    }
}

/// The host's clock was set back, and a guest reports a round that is long over.
#[test]
fn a_host_does_not_reopen_a_round_for_a_start_that_its_clock_finds_impossible() {
    let meet = |ahead| meet_group_that_starts(ahead, ROUND, Duration::ZERO).unwrap();

    assert!(!meet(limits::START_AHEAD).stage.is_pause());
    assert_eq!(meet(limits::START_AHEAD + MICRO).stage, Stage::Result);
}

#[test]
fn a_host_does_not_call_an_impossible_start_again() {
    let mut owners = Owners::new(0, 2);
    let now = owners.room.view().clock.shared(owners.room.now);
    let round = Stage::Round { starts_at: now + limits::START_AHEAD + MICRO, roster: [].into() };
    owners.merge(&calling(StageRecord { step: 0, ..record(1, round) }));

    let event =
        Rounds::new(owners.room.now, Labels::default()).call_again(&owners.rounds_context());

    assert_eq!(event, None);
}

#[test]
fn a_host_does_not_call_an_impossible_deadline_again() {
    for (ahead, expected) in [
        (limits::DEADLINE_AHEAD, limits::DEADLINE_AHEAD),
        (limits::DEADLINE_AHEAD + MICRO, limits::HOST_TIMEOUT),
    ] {
        let mut owners = Owners::new(0, 2);
        let now = owners.room.view().clock.shared(owners.room.now);
        let next_at = Some(now + ahead);
        owners.merge(&calling(StageRecord { step: 0, next_at, ..record(1, Stage::Result) }));

        let event =
            Rounds::new(owners.room.now, Labels::default()).call_again(&owners.rounds_context());

        let Some(Event::Call(called)) = event else { panic!("{event:?}") };
        assert_eq!(called.next_at, Some(now + expected));
    }
}

#[test]
fn the_teams_of_an_earlier_match_are_not_taken_over() {
    assert_eq!(meet(NEXT_MATCH, Duration::ZERO), None);
}

#[test]
fn a_player_whom_either_groups_podium_excludes_stays_excluded() {
    for (other_round, expected) in
        [(NEXT_MATCH, Some([player(3), player(2)].into())), (ROUND, None)]
    {
        let podium = StageRecord { step: 0, ..record(1, Stage::Podium { last: 1 }) };
        let own = StageRecord { round: NEXT_MATCH, excluded: [player(3)].into(), ..podium.clone() };
        let other =
            StageRecord { round: other_round, excluded: [player(2), player(3)].into(), ..podium };
        let mut owners = Owners::new(0, 2);
        owners.merge(&calling(own));

        let event = Rounds::new(owners.room.now, Labels::default())
            .join_groups(Some(&other), &owners.rounds_context());

        let excluded = event.map(|event| match event {
            Event::Call(record) => record.excluded,
            event => panic!("{event:?}"),
        });
        assert_eq!(excluded, expected);
    }
}
