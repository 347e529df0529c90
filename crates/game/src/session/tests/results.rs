//! When a result is final.

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::handshake::Side;

use super::{
    MICRO, Play, ROUND, SECOND, Script, calling, hello, player, presses, record, removal, renaming,
    replica, term, writer,
};
use crate::commitment::SealHash;
use crate::delta::Delta;
use crate::message::{Message, Verdict};
use crate::settings::Settings;
use crate::stage::{Stage, StageRecord};
use crate::team::Team;
use crate::{Control, Direction, GameState, Phase, limits};
use seesaw_room::count;
use seesaw_room::testing::founding;

#[test]
fn a_host_waits_for_a_connected_guest_without_a_seal_but_not_for_ever() {
    let mut script = Script::host(2);
    script.control(Control::Settings(script.snapshot().settings.with_pause_secs(None)));
    let mut script = script.in_round();
    script.pass(script.snapshot().round_length() + limits::TALLY);
    script.clear();

    script.pass(limits::FINAL_TIMEOUT - MICRO);
    script.merge(&renaming(1));
    assert!(matches!(script.snapshot().phase, Phase::Result { .. }));
    assert!(script.session.is_result_provisional());
    assert_eq!(count!(script.sent(script.link(1)), Message::Verdict(_)), 0);

    script.pass(MICRO);
    assert!(!script.session.is_result_provisional());
    assert!(count!(script.sent(script.link(1)), Message::Verdict(_)) > 0);

    script.control(Control::Next);
    script.pass(limits::COUNTDOWN + script.snapshot().round_length() + limits::TALLY + SECOND);
    assert!(script.session.is_result_provisional(), "it waits again in the next round");
}

/// Otherwise every result would wait for the host's deadline.
#[test]
fn a_guest_tells_the_host_the_hash_of_its_final_count() {
    let mut script = Script::guest(1, 2).in_round();
    script.pass(script.snapshot().round_length() + limits::TALLY);
    assert_eq!(count!(script.sent(script.link(0)), Message::CountClosed { hash: Some(_), .. }), 1);
}

#[test]
fn a_host_that_missed_a_round_waits_for_the_guests_who_began_it() {
    let mut script = Script::host(2);
    script.merge(&writer(replica(1), 1).entries());
    script.merge(&calling(record(1, Stage::Result)));
    assert!(script.session.is_result_provisional());
}

#[test]
fn a_guest_takes_no_hash_of_other_scores_for_a_declaration() {
    let mut script = Script::guest(1, 2);
    script.lose(0);
    let host = script.connect(Side::Offerer, &hello(0, Some(term(9, 0))));
    script.receive(host, Message::Delta(calling(record(1, Stage::Result))));

    let scores = SealHash::of_scores(&[]);
    script.receive(
        host,
        Message::Verdict(Verdict { scores, missing: [].into(), complete: [].into() }),
    );
    script.pass(SECOND);

    assert!(!script.session.is_host());
    assert!(script.session.is_result_provisional());
}

/// A guest at the result of a round in which players 0 and 1 have pressed alike. `left` is the winning team.
fn guest_with_team(left: &[u64]) -> Script {
    let mut script = Script::guest(2, 3);
    for index in [0, 1] {
        let mut pressed = writer(replica(index), 1);
        pressed.press(Direction::Left);
        pressed.press(Direction::Right);
        script.merge(&pressed.entries());
    }
    script.merge(&calling(StageRecord {
        settings: Settings::default().with_teams(true),
        teams: left.iter().map(|&index| (player(index), Team::Left)).collect(),
        ..record(1, Stage::Result)
    }));
    script
}

/// A page that has hosted during a partition has its own teams until its new host's stage arrives.
#[test]
fn a_verdict_on_equal_sums_with_other_winners_leaves_a_result_provisional() {
    let declared = guest_with_team(&[0, 1]);
    let scores = declared.session.game().rounds.finality().shown_hash().expect("scores are shown");
    let verdict = Verdict { scores, missing: [].into(), complete: [].into() };

    for (left, is_provisional) in [(&[0][..], true), (&[0, 1], false)] {
        let mut script = guest_with_team(left);
        script.receive(script.link(0), Message::Verdict(verdict.clone()));

        assert_eq!(script.snapshot().result.per_head(), declared.snapshot().result.per_head());
        assert_eq!(script.session.is_result_provisional(), is_provisional, "{left:?}");
    }
}

/// A guest who has the host's verdict on a round that player 2 has won, but not that player's profile.
fn guest_without_the_winners_name() -> Script {
    let mut script = Script::guest(1, 2);
    // Only the presses of a member count.
    script.merge(&RoomDelta { members: founding(3).members, ..RoomDelta::default() }.into());
    let mut pressed = writer(replica(2), 1);
    pressed.press(Direction::Left);
    pressed.press(Direction::Right);
    script.merge(&pressed.entries());
    script.receive(script.link(0), Message::Delta(calling(record(1, Stage::Result))));
    let scores = script.session.game().rounds.finality().shown_hash().expect("scores are shown");
    let verdict = Verdict { scores, missing: [].into(), complete: [].into() };
    script.receive(script.link(0), Message::Verdict(verdict));
    script
}

#[test]
fn a_result_is_not_final_while_its_winner_is_missing_from_the_list() {
    let mut script = guest_without_the_winners_name();
    assert!(script.snapshot().player(player(2)).is_none());
    assert!(script.session.is_result_provisional());

    script.receive(script.link(0), Message::Delta(founding(3).into()));

    assert!(script.snapshot().player(player(2)).is_some());
    assert!(!script.session.is_result_provisional());
}

#[test]
fn a_guest_does_not_wait_for_a_name_that_its_host_lacks_too() {
    let mut script = guest_without_the_winners_name();

    script.receive(script.link(0), Message::Digest(script.session.state().digest()));
    assert!(!script.session.is_result_provisional());

    script.receive(script.link(0), Message::Delta(renaming(0)));
    assert!(!script.session.is_result_provisional(), "a later change does not undo that");
}

#[test]
fn a_host_declares_no_result_before_the_last_part_of_a_catch_up() {
    let mut script = Script::host(2);
    script.lose(1);
    let guest = script.connect(Side::Answerer, &hello(1, Some(term(1, 0))));
    script.receive(guest, Message::Digest(GameState::default().digest()));
    script.merge(&presses(ROUND, 0, 1));
    script.merge(&calling(record(1, Stage::Result)));
    for last in [false, true] {
        script.receive(guest, Message::Push { delta: Delta::default(), last });
        assert_eq!(script.session.is_result_provisional(), !last);
    }
}

/// A guest who knows `members` players, at a stage in which player 2 is the idle partner of player 0.
fn guest_beside_idle_player(members: u64, stage: Stage, excluded: &[u64]) -> Script {
    let mut script = Script::guest(1, members);
    let mut pressed = writer(replica(0), 1);
    pressed.press(Direction::Left);
    pressed.press(Direction::Right);
    script.merge(&pressed.entries());
    let mut record = StageRecord {
        settings: Settings::default().with_teams(true),
        teams: [(player(0), Team::Left), (player(1), Team::Right), (player(2), Team::Left)].into(),
        excluded: excluded.iter().copied().map(player).collect(),
        ..record(1, stage)
    };
    record.mark_idle(player(2), 1);
    script.merge(&calling(record));
    script
}

/// A host that steps down gets its new host's stage before the members of the other group. Without that head, its scores
/// could match an outdated verdict.
#[test]
fn a_teams_score_does_not_change_when_its_idle_player_becomes_known() {
    for stage in [Stage::Result, Stage::Podium { last: 1 }] {
        let before = guest_beside_idle_player(2, stage.clone(), &[]).snapshot();
        let after = guest_beside_idle_player(3, stage, &[]).snapshot();

        assert_eq!(before.result.per_head(), [500_000, 0]);
        assert_eq!(before.result, after.result);
        assert_eq!(before.players.len(), 2, "a player without a name is not listed");
    }
}

#[test]
fn an_idle_player_whom_the_podium_excludes_is_no_head_whether_known_or_not() {
    let podium = Stage::Podium { last: 1 };
    let unknown = guest_beside_idle_player(2, podium.clone(), &[2]);
    let mut known = guest_beside_idle_player(3, podium, &[2]);

    known.merge(&removal(2));

    assert_eq!(unknown.snapshot().result.per_head(), [1_000_000, 0]);
    assert_eq!(unknown.snapshot().result, known.snapshot().result);
}
