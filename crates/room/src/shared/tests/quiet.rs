//! What a page sends to a peer that it does not hear, that is late, or that is neither its host nor its guest.

use core::ops::RangeInclusive;

use super::*;
use crate::shared::limits::STATE_INTERVAL;

impl Script {
    /// Makes a change and sends an ephemeral message for each count, as fast as the pace of a small room allows.
    fn be_busy(&mut self, counts: RangeInclusive<u64>) {
        for up in counts {
            self.session.send(self.now, &"here".into()).unwrap();
            self.write(&count(0, up)).unwrap();
            self.pass(STATE_INTERVAL);
        }
    }
}

#[test]
fn frames_do_not_pile_up_for_a_frozen_page_and_it_gets_all_changes_when_it_is_heard_again() {
    let mut script = Script::room_of(2);
    let link = script.link(1);
    script.silent.push(link);
    script.be_busy(1..=160);
    script.clear();
    script.be_busy(161..=290);
    assert_eq!(script.frames(link), []);

    script.receive(link, Message::Ping { nonce: 1, round_trip_ms: None });
    assert_eq!(script.stream(link), frame::encode(&count(0, 290)));
    assert_eq!(crate::count!(script.frames(link), Frame::Ephemeral(_)), 1);
}

#[test]
fn a_guest_that_only_watches_gets_every_change_at_once() {
    let mut script = Script::room_of(2);
    let link = script.link(1);
    for up in 1..=500 {
        script.clear();
        script.write(&count(0, up)).unwrap();
        assert_eq!(script.stream(link), frame::encode(&count(0, up)));
        script.pass(STATE_INTERVAL);
    }
}

#[test]
fn a_single_change_leaves_at_once_although_the_pings_of_its_receiver_were_lost() {
    let mut script = Script::room_of(2);
    let link = script.link(1);
    script.silent.push(link);
    script.pass(SECOND * 2);
    script.write(&count(0, 1)).unwrap();
    assert_eq!(script.stream(link), frame::encode(&count(0, 1)));
}

#[test]
fn a_former_host_gets_few_frames_from_each_guest_and_all_changes_when_it_hosts_again() {
    let mut script = Script::guest(2, 3);
    let former = script.link(0);
    script.subscribe(former, &Board::default());
    let present = script.connect_guest(1);
    script.receive(former, Message::Claim(testing::claim(term(2, 1))));
    assert_eq!(script.room().role().host_link(), Some(present));
    script.clear();
    script.be_busy(1..=50);
    assert!(script.frames(former).len() <= 1, "{}", script.frames(former).len());

    script.clear();
    script.receive(present, Message::Claim(testing::claim(term(3, 0))));
    assert_eq!(script.stream(former), frame::encode(&count(0, 50)));
}

#[test]
fn ephemeral_messages_wait_while_the_guests_are_late_and_changes_do_not() {
    let mut script = Script::room_of(4);
    for round_trip_ms in [Some(20), Some(320)] {
        for guest in 1..4 {
            script.receive(script.link(guest), Message::Ping { nonce: 1, round_trip_ms });
        }
    }
    script.pass(SECOND / 10);
    script.clear();

    script.be_busy(1..=100);

    let frames = script.frames(script.link(1));
    let ephemeral = crate::count!(frames, Frame::Ephemeral(_));
    assert!((3..=5).contains(&ephemeral), "{ephemeral} frames in a second");
    assert_eq!(frames.len() - ephemeral, 100);
}

/// A lost packet holds back the control channel, while pings on the live channel keep the link open.
#[test]
fn what_waits_behind_a_lost_packet_is_no_flood_when_it_arrives_at_once() {
    let mut host = Script::room_of(2);
    let mut guest = Script::guest(1, 2);
    for up in 1..=6_000_u64 {
        host.session.set_presence(host.now, EncodedPresence::new(&up).unwrap()).unwrap();
        host.write(&count(0, up)).unwrap();
        host.pass(STATE_INTERVAL);
    }

    deliver(&mut host, &mut guest);
    assert_eq!(guest.refusals(), []);

    deliver(&mut guest, &mut host);
    deliver(&mut host, &mut guest);
    assert_eq!(guest.session.state(), &count(0, 6_000));
}

#[test]
fn small_changes_keep_their_pace_if_they_are_acknowledged_after_three_seconds() {
    let mut host = Script::room_of(2);
    let mut guest = Script::guest(1, 2);
    guest.clear();
    for last in (300..=3_000).step_by(300) {
        host.be_busy(last - 299..=last);
        guest.pass(3 * SECOND);
        deliver(&mut host, &mut guest);
        assert_eq!(guest.session.state(), &count(0, last));

        deliver(&mut guest, &mut host);
    }
    assert_eq!(host.refusals(), []);
}

/// Gives the receiver the changes, presence values and acknowledgements that the sender has sent since the last call.
fn deliver(sender: &mut Script, receiver: &mut Script) {
    let link_to_peer = |script: &Script| script.link(u64::from(script.room().role().is_host()));
    let link = link_to_peer(receiver);
    for frame in sender.frames(link_to_peer(sender)) {
        if matches!(frame, Frame::LastPart { .. } | Frame::Presence(_) | Frame::Acknowledge) {
            receiver.frame(link, &frame);
        }
    }
    sender.clear();
}
