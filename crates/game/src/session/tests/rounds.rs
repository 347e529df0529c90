//! Pauses, gestures, rounds and teams, and what the snapshot shows of them.

use core::time::Duration;

use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer::Hello;
use seesaw_protocol::profile::{Participation, Profile};

use super::{
    MICRO, Play, ROUND, SECOND, Script, calling, hello, player, profile, record, replica, stamped,
    writer,
};
use crate::gesture::{Gesture, Reaction};
use crate::message::{Message, Vote};
use crate::session::rounds::stages;
use crate::settings::Settings;
use crate::stage::{Stage, StageRecord};
use crate::team::Team;
use crate::{Action, Control, Direction, Phase, TeamSnapshot, limits};
use seesaw_room::Connection;
use seesaw_room::count;

const WARM_UP: Message = Message::Gesture(Gesture::WarmUp { positive: 1, negative: 0 });

#[test]
fn a_warm_up_is_passed_on_only_in_the_lobby_and_not_for_a_display() {
    let mut script = Script::host(2);
    let display = Profile { participation: Participation::Display, ..profile("Screen") };
    let hello = Hello { profile: stamped(2, 0, display), ..hello(2, None) };
    let display = script.connect(Side::Answerer, &hello);
    script.receive(display, WARM_UP);
    assert_eq!(count!(script.sent(script.link(1)), Message::Gestures(_)), 0);
    let mut script = script.in_round();
    script.receive(script.link(1), WARM_UP);
    assert_eq!(count!(script.sent(display), Message::Gestures(_)), 0);
}

#[test]
fn a_host_passes_gestures_on_in_one_bounded_message_an_interval() {
    let mut script = Script::host(8);
    let reaction = Message::Gesture(Gesture::React(Reaction::try_from(0).unwrap()));

    for guest in 1..8 {
        for _ in 0..8 {
            script.receive(script.link(guest), reaction.clone());
        }
    }
    script.pass(2 * limits::GESTURE_INTERVAL);

    let lengths = script.sent(script.link(1)).into_iter().filter_map(|message| match message {
        Message::Gestures(gestures) => Some(gestures.len()),
        _ => None,
    });
    let max_gestures = limits::GESTURES_PER_MESSAGE;
    assert!(lengths.eq([1, max_gestures, 7 * 8 - 1 - max_gestures]));
}

#[test]
fn a_repeated_vote_is_not_reported_again() {
    let mut script = Script::host(3);
    let pause = script.session.state().stage().and_then(StageRecord::pause_id).unwrap();

    for _ in 0..2 {
        script.receive(script.link(1), Message::Vote { pause, vote: Vote::Ready });
    }

    assert_eq!(count!(script.sent(script.link(2)), Message::Presence(_)), 1);
}

#[test]
fn a_lobby_with_only_the_host_has_no_deadline_and_is_not_held() {
    let Script { session, .. } = Script::host(1);
    assert_eq!(session.state().stage().unwrap().next_at, None);
    assert!(!session.game().rounds.is_pause_on_hold(session.state()));
}

#[test]
fn the_time_until_a_deadline_is_rounded_up_and_shown_until_a_second_after_it() {
    let mut script = Script::guest(1, 2);
    let at = script.now + 5 * SECOND;
    let next_at = Some(script.session.room_time(at));
    script.merge(&calling(StageRecord { next_at, ..record(1, Stage::Result) }));
    let times = [at - SECOND - MICRO, at - SECOND, at + SECOND, at + SECOND + MICRO];
    let shown = times.map(|now| script.session.snapshot(now).next_in);
    assert_eq!(shown, [Some(2 * SECOND), Some(SECOND), Some(Duration::ZERO), None]);
}

#[test]
fn the_lobby_marks_the_host_and_ranks_nobody() {
    let snapshot = Script::guest(1, 2).snapshot();
    assert!(snapshot.players.iter().map(|it| it.host).eq([true, false]));
    assert!(snapshot.players.iter().map(|it| it.rank).eq([0, 0]));
    assert_eq!(snapshot.round_length(), 15 * SECOND);
}

#[test]
fn a_guest_that_its_host_does_not_report_is_not_connected_yet() {
    let mut script = Script::guest(1, 3);
    script.report_presence(&[0, 2]);
    assert_eq!(script.snapshot().connection, Connection::Reconnecting);
}

#[test]
fn a_guest_allows_a_player_that_it_meets_for_the_first_time_no_presses_from_elsewhere() {
    let Script { session, .. } = Script::guest(1, 3).in_round();
    let span = session.state().round_span().unwrap();
    assert_eq!(session.game().replication.away(player(2), span), Duration::ZERO);
}

#[test]
fn a_player_whose_other_page_has_sealed_neither_presses_nor_seals() {
    let mut script = Script::guest(1, 2).in_round();
    let mut other = writer(Replica { incarnation: 1, ..replica(1) }, 1);
    other.close();
    other.reveal();
    script.merge(&other.entries());

    script.press(Direction::Left);
    script.pass(15 * SECOND + limits::SEAL_GRACE);

    let own = script.session.writer(ROUND).unwrap();
    assert_eq!(own.presses(), (0, 0));
    assert!(!own.is_closed());
}

#[test]
fn presses_are_hidden_from_the_first_instant_of_the_finish() {
    let mut script = Script::guest(1, 2).in_round();
    script.pass(15 * SECOND - limits::HIDDEN_FINISH);
    for at in [script.now - MICRO, script.now] {
        script.act(Action::Press { direction: Direction::Right, at });
    }
    assert_eq!(script.session.state().count(ROUND, replica(1)), (1, 0));
    script.control(Control::Leave);
    assert_eq!(script.session.state().count(ROUND, replica(1)), (2, 0));
}

#[test]
fn a_contradiction_is_shown_once_in_its_round_and_on_the_podium() {
    let mut script = Script::guest(1, 3).in_round();
    for (incarnation, secret) in [(0, 1), (0, 2), (1, 1), (1, 2)] {
        script.merge(&writer(Replica { incarnation, ..replica(2) }, secret).entries());
    }
    assert_eq!(script.snapshot().contradicted, [player(2)]);
    script.merge(&calling(record(2, Stage::Result)));
    assert_eq!(script.snapshot().contradicted, []);
    script.merge(&calling(record(2, Stage::Podium { last: 2 })));
    assert_eq!(script.snapshot().contradicted, [player(2)]);
}

/// A stage in which players 0 to 2 are the left team.
fn one_team(stage: Stage) -> StageRecord {
    let teams = [0, 1, 2].map(|index| (player(index), Team::Left)).into();
    StageRecord { teams, settings: Settings::default().with_teams(true), ..record(1, stage) }
}

#[test]
fn a_team_counts_those_who_pressed_and_in_the_running_round_its_whole_roster() {
    let mut script = Script::guest(1, 3);
    let starts_at = script.session.room_time(script.now);
    let roster = [player(0), player(1)].into();
    script.merge(&calling(one_team(Stage::Round { starts_at, roster })));
    let mut outsider = writer(replica(2), 2);
    for direction in [Direction::Left, Direction::Right].repeat(6) {
        outsider.press(direction);
    }
    script.merge(&outsider.entries());
    let per_head = |script: &Script| script.snapshot().teams.unwrap()[0].per_head;
    assert_eq!(per_head(&script), 2_000_000);

    script.merge(&calling(StageRecord { step: 99, ..one_team(Stage::Result) }));
    assert_eq!(per_head(&script), 6_000_000, "this stage calls nobody idle");
}

#[test]
fn players_who_all_want_one_team_are_dealt_again_only_in_a_lobby_of_several() {
    let Script { session, .. } = Script::guest(1, 3);
    let on_the_right = |stage, team, players: &[_]| {
        let mut record = one_team(stage);
        record.teams.truncate(players.len());
        for (_, held) in &mut record.teams {
            *held = team;
        }
        let teams = stages::assign_teams(session.state(), &record, players);
        teams.iter().filter(|(it, team)| players.contains(it) && *team == Team::Right).count()
    };
    let two = [player(0), player(1)];

    assert_eq!(on_the_right(Stage::Lobby, Team::Left, &two), 1);
    assert_eq!(on_the_right(Stage::Result, Team::Left, &two), 0);
    assert_eq!(Team::ALL.map(|team| on_the_right(Stage::Lobby, team, &two[..1])), [0, 1]);
}

#[test]
fn a_match_is_one_sided_from_a_quarter_between_teams_and_above_a_tenth_between_players() {
    let mut snapshot = Script::guest(1, 2).snapshot();
    snapshot.phase = Phase::Podium { winners: [player(0)].into() };
    snapshot.players[1].total_balanced = 100;

    for (best, is_one_sided) in [(110, false), (111, true)] {
        snapshot.players[0].total_balanced = best;
        assert_eq!(snapshot.was_one_sided(), is_one_sided, "{best}");
    }

    for (scores, is_one_sided) in [([0, 0], false), ([100, 124], false), ([100, 125], true)] {
        let team = |match_per_head| TeamSnapshot { match_per_head, ..TeamSnapshot::default() };
        snapshot.teams = Some(scores.map(team));
        assert_eq!(snapshot.was_one_sided(), is_one_sided, "{scores:?}");
    }
}

#[test]
fn a_player_may_have_reloaded_only_so_often_since_its_own_last_count() {
    let incarnation = limits::INCARNATION_JUMP + 2;
    for (index, is_let_in) in [(1, true), (2, false)] {
        let mut script = Script::host(3).in_round();
        let mut earlier = writer(Replica { incarnation: 2, ..replica(1) }, 1);
        earlier.press(Direction::Left);
        script.merge(&earlier.entries());
        let link = script.connect(Side::Answerer, &Hello { incarnation, ..hello(index, None) });
        assert_eq!(script.is_open(link), is_let_in);
    }
}

#[test]
fn only_a_match_that_is_ended_before_its_last_result_is_cut_short() {
    for (rounds, has_result, is_cut_short) in [(1, false, true), (1, true, false), (2, true, true)]
    {
        let mut script = Script::host(2);
        script.control(Control::Settings(Settings::default().with_rounds(rounds)));
        let mut script = script.in_round();
        if has_result {
            script.pass(script.snapshot().round_length() + limits::TALLY);
        }
        assert!(!script.snapshot().is_cut_short);

        script.control(Control::EndMatch);

        assert_eq!(script.snapshot().is_cut_short, is_cut_short, "{rounds}, {has_result}");
    }
}
