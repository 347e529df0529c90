//! A page keeps proved and plausible counts, whoever pressed them and whoever brings them.

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_room::testing::member;
use seesaw_room::{LinkId, RefusalReason};

use super::{
    Play, ROUND, SECOND, Script, claim, hello, player, presses, record, removal, replica, term,
    writer,
};
use crate::delta::{Delta, LiveCount, PlacedReplica};
use crate::message::Message;
use crate::stage::{Stage, StageRecord};

/// Player 0 has left in a round of four players. Player 2 hosts, or is still a guest, and is linked with player 1, who
/// has begun to host too.
fn beside_a_rival(is_host: bool) -> (Script, LinkId) {
    let mut script = Script::guest(2, 4).in_round();
    for index in 0..4 {
        script.merge(&writer(replica(index), 1).entries());
    }
    script.pass(2 * SECOND);
    let rival = script.connect_guest(1);
    if is_host {
        script.receive(script.link(0), Message::Room(RoomMessage::HandOver));
        script.receive(rival, Message::Room(RoomMessage::Claim(claim(term(1, 1)))));
    }
    assert_eq!(script.session.is_host(), is_host);
    script.clear();
    (script, rival)
}

#[test]
fn the_counts_of_a_rival_host_are_kept_without_its_stage_its_members_and_its_removals() {
    for is_host in [true, false] {
        let (mut script, rival) = beside_a_rival(is_host);
        let before = script.session.state().clone();
        let podium =
            StageRecord { term: term(1, 1), step: 9, ..record(1, Stage::Podium { last: 1 }) };
        let room = RoomDelta { members: [member(7)].into(), ..removal(3).room };

        let delta = Delta { room, stage: Some(podium), ..presses(ROUND, 0, 19) };
        script.receive(rival, Message::Delta(delta));

        let state = script.session.state();
        assert_eq!(state.count(ROUND, replica(0)), (0, 19), "is_host: {is_host}");
        assert_eq!(state.stage(), before.stage());
        assert_eq!(state.members(), before.members());
        assert_eq!(script.refusals(), []);
    }
}

#[test]
fn the_live_counts_of_a_rival_host_are_kept() {
    for is_host in [true, false] {
        let (mut script, rival) = beside_a_rival(is_host);
        let count = presses(ROUND, 3, 19).rounds[0].counts[0];
        let live = LiveCount { replica: PlacedReplica::at(3, 0), positive: 0, negative: 19 };
        let stage = script.session.state().stage().unwrap().tag();

        let counts = [(live, count.elements)].into_iter().collect();
        script.receive(rival, Message::Counts { stage, counts });

        assert_eq!(script.session.state().count(ROUND, replica(3)), (0, 19), "is_host: {is_host}");
        assert_eq!(script.refusals(), []);
    }
}

#[test]
fn a_false_count_of_a_rival_host_is_dropped() {
    for is_host in [true, false] {
        let (mut script, rival) = beside_a_rival(is_host);
        let mut delta = presses(ROUND, 0, 18);
        delta.rounds[0].counts[0].negative = 19;

        script.receive(rival, Message::Delta(delta));

        assert_eq!(script.session.state().count(ROUND, replica(0)), (0, 0), "is_host: {is_host}");
    }
}

#[test]
fn a_guest_takes_no_more_presses_from_another_guest_than_its_host_would() {
    let mut script = Script::guest(2, 3).in_round();
    script.merge(&writer(replica(1), 1).entries());
    let other = script.connect_guest(1);

    script.receive(other, Message::Delta(presses(ROUND, 1, crate::limits::PRESS_BURST + 1)));

    assert_eq!(script.session.state().count(ROUND, replica(1)), (0, 0));
}

/// The host's counts of that player would look false.
#[test]
fn a_guest_takes_no_commitment_from_another_guest() {
    let mut script = Script::guest(2, 3).in_round();
    let other = script.connect_guest(1);

    script.receive(other, Message::Delta(writer(replica(1), 2).entries()));

    assert_eq!(script.session.state().commitments(ROUND, replica(1)), []);
}

#[test]
fn a_guest_that_sends_a_removal_is_refused_and_its_counts_are_kept() {
    let mut script = Script::host(2).in_round();
    let guest = script.link(1);
    script.connect(Side::Answerer, &hello(2, None));

    script.receive(guest, Message::Delta(Delta { room: removal(2).room, ..presses(ROUND, 1, 3) }));

    assert_eq!(script.refusals(), [RefusalReason::HostOnly]);
    assert!(script.session.state().is_member(player(2)));
    assert_eq!(script.session.state().count(ROUND, replica(1)), (0, 3));
}
