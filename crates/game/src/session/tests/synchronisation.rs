//! Deltas, broadcasts and anti-entropy.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::Bytes;
use seesaw_protocol::peer::Message as RoomMessage;

use super::{
    MICRO, Play, ROUND, SECOND, Script, calling, claim, hello, player, record, removal, renaming,
    replica, term, writer,
};
use crate::delta::{Checksum, Delta, LiveCount, PlacedReplica, Section};
use crate::message::Message;
use crate::session::replication::live_interval;
use crate::stage::{RoundId, Stage, StageRecord};
use crate::{Control, Direction, limits};
use seesaw_room::{Command, Input, LinkId, RefusalReason, View, count};

fn press(script: &mut Script) {
    script.press(Direction::Left);
}

#[test]
fn the_groups_of_a_large_game_hear_of_a_press_within_half_an_interval() {
    let mut script = Script::host(51).in_round();
    let congested = script.link(1);
    script.input(Input::Congested { link: congested });
    let heard = |script: &Script| -> Vec<_> {
        (2..51).map(|it| count!(script.sent(script.link(it)), Message::Broadcast { .. })).collect()
    };

    press(&mut script);
    // Three groups have two gaps, each of a sixth of the interval.
    script.pass(live_interval(51) / 3 - MICRO);
    assert!(heard(&script).contains(&0));

    script.pass(MICRO);
    assert_eq!(heard(&script), [1; 49]);
    assert_eq!(count!(script.sent(congested), Message::Broadcast { .. }), 0);
}

#[test]
fn a_host_of_more_than_eight_proves_the_count_of_a_player_in_every_tenth_broadcast() {
    for (players, expected) in [(8, &[][..]), (9, &[3, 13])] {
        let mut script = Script::host(players).in_round();
        let mut writer = writer(replica(3), 3);
        script.merge(&writer.entries());

        for _ in 0..20 {
            writer.press(Direction::Left);
            script.merge(&writer.entries());
            script.pass(limits::LIVE_INTERVAL);
        }

        let proved = script.sent(script.link(1)).into_iter().flat_map(|message| match message {
            Message::Broadcast { proved, .. } => proved,
            _ => Default::default(),
        });
        assert_eq!(Vec::from_iter(proved.map(|(count, _)| count.negative)), expected);
    }
}

#[test]
fn a_player_that_hosts_again_does_not_broadcast_what_waited_in_its_former_term() {
    let mut script = Script::host(9).in_round();
    for _ in 0..2 {
        press(&mut script);
    }
    script.clear();

    script.receive(script.link(2), Message::Room(RoomMessage::Claim(claim(term(2, 2)))));
    script.lose(2);
    assert!(script.session.is_host());

    script.pass(limits::LIVE_INTERVAL);
    assert_eq!(count!(script.sent(script.link(1)), Message::Broadcast { .. }), 0);
}

#[test]
fn only_live_messages_wait_for_the_next_broadcast() {
    let mut script = Script::host(9).in_round();
    press(&mut script);
    press(&mut script);

    let due = script.now + limits::LIVE_INTERVAL;
    let (game, room) = script.session.0.parts_mut();
    let awaits = |now| {
        game.replication.awaits_broadcast(&View { now, ..room.view() }, room.requested_wake())
    };
    assert_eq!([due - MICRO, due].map(awaits), [true, false]);

    // The profile is known to be genuine, so no answer of the shell makes the session advance.
    room.merge(game, &renaming(1).room);
    script.receive(script.link(1), Message::Delta(renaming(1)));
    assert_eq!(count!(script.sent(script.link(2)), Message::Delta(_)), 1);
}

#[test]
fn a_guest_shows_unproved_counts_only_from_its_host_and_of_members() {
    let mut script = Script::guest(2, 4).in_round();
    let stage = script.session.state().stage().unwrap().tag();
    let unproved =
        [LiveCount { replica: PlacedReplica::at(3, 0), positive: 5, negative: 5 }].into();
    let broadcast = Message::Broadcast { stage, proved: Default::default(), unproved };
    let other = script.connect_guest(1);

    script.receive(other, broadcast.clone());
    assert_eq!(script.snapshot().pot, 0);

    script.receive(script.link(0), broadcast);
    assert!(script.snapshot().pot > 0);

    script.merge(&removal(3));
    assert_eq!(script.snapshot().pot, 0);
}

/// A guest that has pulled from its host, and has then moved to a newer link. Also returns the older link.
fn guest_with_spare_link() -> (Script, LinkId) {
    let mut script = Script::guest(1, 3).in_round();
    let older = script.link(0);
    let checksum = Checksum { counts: 7, ..script.replication().checksum() };
    script.receive(older, Message::Checksum(checksum));
    // A pong on the newer link would close the older one.
    let newer = LinkId(older.0 + 1);
    script.silent.push(newer);
    script.connect(Side::Offerer, &hello(0, Some(term(1, 0))));
    assert!(script.is_open(older));
    assert_eq!(script.room().role().host_link(), Some(newer));
    (script, older)
}

#[test]
fn a_guest_stops_following_a_host_that_has_stepped_down_on_a_spare_link_first() {
    let (mut script, older) = guest_with_spare_link();
    let newer = script.room().role().host_link().unwrap();
    let claim = claim(term(2, 2));

    script.receive(older, Message::Room(RoomMessage::Claim(claim)));
    script.receive(
        older,
        Message::Delta(Delta::from(RoomDelta { claim: Some(claim), ..RoomDelta::default() })),
    );
    script.receive(newer, Message::Room(RoomMessage::Claim(claim)));

    assert_ne!(script.room().role().host_link(), Some(newer));
}

/// If the host then leaves, nobody else has these presses.
#[test]
fn a_guest_that_moves_to_a_newer_link_to_its_host_keeps_the_answer_on_the_older_one() {
    let (mut script, older) = guest_with_spare_link();

    let mut host = writer(replica(0), 0);
    host.press(Direction::Left);
    host.press(Direction::Right);
    script.receive(older, Message::Push { delta: host.entries(), last: true });

    assert!(script.snapshot().pot > 0);
}

/// Whether the session asks a peer for the counts of the round, when only these differ.
fn pulls_counts(script: &mut Script, link: LinkId) -> bool {
    script.clear();
    let checksum = Checksum { counts: 7, ..script.replication().checksum() };
    script.receive(link, Message::Checksum(checksum));
    let pulls = count!(script.sent(link), Message::Pull { .. }) > 0;
    if pulls {
        script.receive(link, Message::Push { delta: Delta::default(), last: true });
    }
    pulls
}

#[test]
fn only_a_guest_of_a_large_game_pulls_the_running_counts_seldom() {
    let cases = [
        (Script::guest(1, 9), 0, false),
        (Script::guest(1, 8), 0, true),
        (Script::host(9), 1, true),
    ];

    for (script, peer, pulls_again) in cases {
        let mut script = script.in_round();
        let link = script.link(peer);

        let pulls = [Duration::ZERO, limits::COUNTS_INTERVAL - MICRO, MICRO].map(|wait| {
            script.pass(wait);
            pulls_counts(&mut script, link)
        });

        assert_eq!(pulls, [true, pulls_again, true]);
    }
}

/// Player 1 may say what the host does not know, and has been asked to.
fn catching_up(script: &mut Script) -> LinkId {
    let link = script.link(1);
    script.replication().ask_for_catch_up(link);
    link
}

#[test]
fn a_guest_that_is_catching_up_is_not_blamed_for_what_it_sent_as_a_host() {
    let mut script = Script::host(2);
    let delta = Message::Delta(calling(record(1, Stage::Result)));
    script.receive(script.link(1), delta.clone());
    let link = catching_up(&mut script);
    script.receive(link, delta);
    assert_eq!(script.refusals(), [RefusalReason::HostOnly]);
}

#[test]
fn a_guest_that_brings_the_present_stage_does_not_make_the_host_call_it_again() {
    let mut script = Script::incumbent(3).in_round();
    let stage = script.session.state().stage().cloned();
    script.outbid(script.link(1), claim(term(2, 1)));
    let link = catching_up(&mut script);
    for stage in [None, stage.clone()] {
        let delta = Delta { stage, ..Delta::default() };
        script.receive(link, Message::Push { delta, last: false });
    }
    assert_eq!(script.session.state().stage(), stage.as_ref());
}

#[test]
fn only_the_incumbent_doubts_the_removal_of_a_connected_player_in_a_catch_up() {
    for (mut script, is_believed) in [(Script::host(3), true), (Script::incumbent(3), false)] {
        let link = catching_up(&mut script);
        script.receive(link, Message::Push { delta: removal(2), last: true });
        assert_eq!(script.session.state().is_removed(player(2)), is_believed);
    }
}

#[test]
fn a_peer_holds_the_same_state_once_its_checksum_says_so() {
    let mut script = Script::host(2);
    let link = script.link(1);
    let checksum = script.replication().checksum();
    assert!(!script.replication().peer_has_same_state(link));
    script.receive(link, Message::Checksum(checksum));
    assert!(script.replication().peer_has_same_state(link));
}

#[test]
fn a_lobby_that_a_lone_host_has_called_is_dropped() {
    let mut script = Script::host(2);
    script.replication().record_lone_term(term(0, 1));
    let link = catching_up(&mut script);
    let delta = calling(StageRecord {
        round: RoundId { match_no: 2, round_no: 0 },
        term: term(0, 1),
        ..record(0, Stage::Lobby)
    });

    script.receive(link, Message::Push { delta, last: true });

    assert_eq!(script.snapshot().match_no, 1);
}

#[test]
fn a_player_that_leaves_sends_its_count_on_the_control_channel() {
    let mut script = Script::guest(1, 2).in_round();
    let host = script.link(0);
    script.pass(SECOND);
    press(&mut script);
    script.clear();
    script.control(Control::Leave);
    let sent = script.sent(host);
    let [Message::Delta(delta), Message::Room(RoomMessage::Bye)] = &sent[..] else {
        panic!("{sent:?}")
    };
    assert_eq!(delta.rounds[0].counts[0].negative, 1);
}

#[test]
fn a_guest_takes_the_invite_codes_of_a_new_stage() {
    let mut script = Script::guest(1, 2);
    let mut invite_codes = *script.room().view().membership.codes();
    invite_codes.replace(&Secret([1; 32]));
    let stage = StageRecord { invite_codes, step: 2, ..record(0, Stage::Lobby) };
    script.receive(script.link(0), Message::Delta(calling(stage)));
    assert_eq!(*script.room().view().membership.codes(), invite_codes);
}

#[test]
fn many_changes_are_saved_once_an_interval() {
    let mut script = Script::guest(1, 2).in_round();
    script.pass(2 * limits::SAVE_INTERVAL);
    script.clear();

    for _ in 0..5 {
        press(&mut script);
    }
    script.pass(limits::SAVE_INTERVAL);

    assert_eq!(count!(script.commands, Command::Save(_)), 2);
}

#[test]
fn a_guest_that_starts_over_keeps_its_name_and_plays_at_the_times_of_its_host() {
    let mut script = Script::guest(1, 2).in_round();
    let host = script.link(0);
    let mut hosts = script.session.state().clone();
    let starts_at = script.session.room_time(script.now) + SECOND;
    let round = Stage::Round { starts_at, roster: [0, 1].map(player).into() };
    hosts.merge(&calling(StageRecord { step: 2, ..record(1, round) }));

    for _ in 1..limits::DIGESTS_AHEAD {
        script.receive(host, Message::Digest(hosts.digest()));
        script.receive(host, Message::Push { delta: Delta::default(), last: true });
    }
    script.receive(host, Message::Digest(hosts.digest()));
    let state = script.session.state();
    assert!(state.stage().is_none());
    assert!(state.profile(player(1)).is_some());

    script.receive(host, Message::Push { delta: hosts.whole(), last: true });
    assert_eq!(script.session.playing_time().map(|it| it.start), Some(starts_at));
}

#[test]
fn the_answer_to_a_pull_right_behind_the_result_has_the_hidden_presses() {
    let mut script = Script::guest(1, 2).in_round();
    script.pass(script.snapshot().round_length() - limits::HIDDEN_FINISH);
    press(&mut script);
    script.verifies = false;

    let link = script.link(0);
    let result = StageRecord { step: 2, ..record(1, Stage::Result) };
    script.receive(link, Message::Delta(Delta { stage: Some(result), ..renaming(0) }));
    script.receive(
        link,
        Message::Pull { sections: [Section::Counts(ROUND)].into(), everything: true },
    );
    script.clear();

    script.input(Input::Verified { link, are_valid: true });

    let sent = script.sent(link);
    let [Message::Push { delta, .. }, ..] = &sent[..] else { panic!("{sent:?}") };
    assert_eq!(delta.rounds[0].counts[0].negative, 1);
}

/// Guests that pull all the time could use up the capacity of a host that is behind.
#[test]
fn a_host_without_spare_capacity_still_compares_its_state() {
    let mut script = Script::host(4);
    let guests = [1, 2, 3].map(|guest| script.link(guest));
    let filler = Bytes::from_elem(0x7f, 1_000);
    let load_line = |script: &mut Script, round_trip_ms| {
        for guest in guests {
            script.receive(
                guest,
                Message::Room(RoomMessage::Ping { nonce: 0, round_trip_ms: Some(round_trip_ms) }),
            );
        }
        for _ in 0..50 {
            let (_, room) = script.session.0.parts_mut();
            room.outbox().send(guests[0], RoomMessage::Data(filler.clone()));
        }
        script.pass(SECOND / 4);
    };
    for round_trip_ms in [20, 500, 500, 500] {
        load_line(&mut script, round_trip_ms);
    }
    script.clear();

    for _ in 0..20 {
        load_line(&mut script, 500);
        let (_, room) = script.session.0.parts_mut();
        assert!(!room.outbox().poll_capacity());
    }

    assert!(count!(script.sent(guests[2]), Message::Digest(_) | Message::Checksum(_)) > 0);
}

/// The host answers each of them, so more would undo its turns.
#[test]
fn during_a_round_a_guest_of_sixty_compares_its_state_only_every_three_seconds() {
    let mut script = Script::guest(2, 60).in_round();

    script.pass(6 * SECOND);

    let sent = script.sent(script.link(0));
    assert_eq!(count!(sent, Message::Digest(_) | Message::Checksum(_)), 2);
}
