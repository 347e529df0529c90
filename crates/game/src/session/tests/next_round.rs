//! What a round must not take over from an earlier round or match.

use core::time::Duration;

use seesaw_protocol::handshake::Side;
use seesaw_room::RefusalReason;
use seesaw_room::count;

use super::{NEXT_MATCH, NEXT_ROUND, Play, ROUND, SECOND, Script, hello, player, presses, replica};
use crate::delta::{LiveCount, PlacedReplica};
use crate::message::Message;
use crate::stage::{RoundId, Stage};
use crate::{Control, Direction, limits, pace};

#[test]
fn the_unproved_counts_of_a_round_are_not_shown_in_the_next() {
    let mut script = Script::guest(1, 3);
    for (round, count) in [(ROUND, 5), (NEXT_ROUND, 2)] {
        script.skip_to_round(round, 3);
        assert_eq!(script.snapshot().pot, 0);

        let stage = script.session.state().stage().unwrap().tag();
        let replica = PlacedReplica::at(2, 0);
        let unproved = [LiveCount { replica, positive: count, negative: count }].into();
        let broadcast = Message::Broadcast { stage, proved: Default::default(), unproved };
        script.receive(script.link(0), broadcast);
        assert_eq!(script.snapshot().pot, u64::from(count));
    }
}

#[test]
fn a_late_count_is_passed_on_but_not_as_a_count_of_the_round_that_runs() {
    for players in [3, 9] {
        let mut script = Script::host(players);
        script.merge(&presses(ROUND, 1, 0));
        script.skip_to_round(NEXT_ROUND, players);
        script.pass(SECOND / 10);
        script.clear();

        script.merge(&presses(ROUND, 1, 3));

        let sent = script.sent(script.link(2));
        assert!(matches!(sent[..], [Message::Delta(_)]), "{sent:?}");
    }
}

#[test]
fn the_guests_of_a_round_with_fewer_players_no_longer_hear_of_a_press_in_turns() {
    let mut script = Script::host(26);
    for (round, players, at_once) in [(ROUND, 26, false), (NEXT_ROUND, 9, true)] {
        script.skip_to_round(round, players);
        script.pass(SECOND / 10);
        script.clear();
        script.press(Direction::Left);
        let hears = |it| count!(script.sent(script.link(it)), Message::Broadcast { .. }) > 0;
        assert_eq!((1..players).all(hears), at_once);
    }
}

#[test]
fn an_absence_allows_more_presses_only_in_the_round_that_follows_it() {
    let mut script = Script::host(2);
    script.skip_to(ROUND, Stage::Result);
    script.lose(1);
    script.pass(5 * SECOND);
    let guest = script.connect(Side::Answerer, &hello(1, None));
    script.skip_to_round(NEXT_ROUND, 2);
    let mut earlier = presses(ROUND, 1, 0);
    let max_presses = pace::max_presses(script.snapshot().round_length());
    earlier.rounds[0].counts[0].negative = u32::try_from(max_presses + 1).unwrap();

    script.receive(guest, Message::Delta(earlier));
    assert_eq!(script.refusals(), [RefusalReason::TooFast]);

    script.skip_to_round(NEXT_MATCH, 2);
    let span = script.session.state().round_span().unwrap();
    assert_eq!(script.replication().away(player(1), span), Duration::ZERO);
}

#[test]
fn the_hosts_hash_of_an_earlier_round_does_not_make_a_guest_reveal_its_count() {
    let mut script = Script::guest(1, 2);
    script.skip_to_round(NEXT_ROUND, 2);
    script.pass(script.snapshot().round_length() + limits::SEAL_GRACE);
    for round in [ROUND, NEXT_ROUND] {
        script.receive(script.link(0), Message::Reveal { round, hash: None });
        assert_eq!(script.session.state().is_sealed(NEXT_ROUND, player(1)), round == NEXT_ROUND);
    }
}

#[test]
fn a_player_keeps_its_own_count_during_the_match_and_forgets_it_after_the_match() {
    let mut script = Script::guest(1, 2).in_round();
    for (round, is_kept) in [(ROUND, true), (NEXT_MATCH, false)] {
        script.skip_to(round, Stage::Result);
        script.pass(limits::OWN_ENTRIES + SECOND);
        assert_eq!(script.session.writer(ROUND).is_some(), is_kept);
    }
}

#[test]
fn a_count_of_an_earlier_match_does_not_come_back() {
    let mut script = Script::guest(1, 2);
    script.skip_to_round(NEXT_MATCH, 2);
    script.merge(&presses(ROUND, 0, 3));
    assert_eq!(script.session.state().count(ROUND, replica(0)), (0, 0));
}

#[test]
fn a_match_without_teams_puts_nobody_into_a_team() {
    let mut script = Script::host(2).in_round();
    script.merge(&presses(ROUND, 1, 3));
    script.skip_to(ROUND, Stage::Result);
    script.control(Control::ToLobby);
    assert!(script.in_round().snapshot().players.iter().map(|it| it.team).eq([None; 2]));
}

#[test]
fn a_player_who_has_missed_a_whole_match_sees_no_warm_ups_of_the_lobby_before() {
    let mut script = Script::guest(1, 2);
    script.press(Direction::Left);
    for (match_no, warm_up) in [(1, (0, 1)), (2, (0, 0))] {
        script.skip_to(RoundId { match_no, round_no: 0 }, Stage::Lobby);
        assert_eq!(script.snapshot().players[1].warm_up, warm_up);
    }
}
