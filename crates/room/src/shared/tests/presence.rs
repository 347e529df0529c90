//! The value that each member shows. `simulation::shared` checks it under faults.

use seesaw_protocol::limits::PLAYERS;

use super::*;
use crate::shared::frame::Update;
use crate::shared::limits::{PRESENCE_BYTES, PRESENCE_WINDOW_BYTES};

fn offer(member: u64, value: &[u8]) -> Frame<'_> {
    Frame::Presence(vec![Update { member: player(member), value: Some(value) }])
}

/// The offer of a member whose only value is this number.
fn offer_number(member: u64, number: u8) -> Frame<'static> {
    offer(member, frame::encode(&(PresenceKey::of::<u8>(), &[number][..])).leak())
}

impl Script {
    fn show(&mut self, value: &[u8]) {
        self.session
            .set_presence(self.now, EncodedPresence::new(&value.to_vec()).unwrap())
            .unwrap();
        self.input(Input::Tick);
    }

    fn set<P: EphemeralMessage>(&mut self, value: &P) -> Result<(), Error> {
        let result = self.session.set_presence(self.now, EncodedPresence::new(value)?);
        self.input(Input::Tick);
        self.pass(SECOND / 10);
        result
    }

    fn shown(&self, member: u64) -> Option<u8> {
        self.session.presence_of(player(member))?.decode()
    }

    /// The members and the lengths of the values that were sent on a link, in order.
    fn updates(&self, link: LinkId) -> Vec<(PlayerId, Option<usize>)> {
        let mut all = Vec::new();
        for frame in self.frames(link) {
            if let Frame::Presence(updates) = frame {
                all.extend(updates.iter().map(|it| (it.member, it.value.map(<[u8]>::len))));
            }
        }
        all
    }
}

#[test]
fn a_newcomer_gets_a_value_that_was_set_earlier_and_it_goes_with_its_member() {
    let mut script = Script::room_of(2);
    script.frame(script.link(1), &offer_number(1, 7));
    assert_eq!(script.shown(1), Some(7));
    assert_eq!(script.updates(script.link(1)), [], "nobody gets its own value back");

    let newcomer = script.connect_guest(2);
    script.pass(SECOND / 10);
    assert_eq!(script.updates(newcomer), [(player(1), Some(4))]);

    script.clear();
    script.receive(script.link(1), Message::Bye);
    assert_eq!(script.shown(1), None);
    assert_eq!(script.updates(newcomer), [(player(1), None)]);
}

#[test]
fn a_guest_sends_only_its_own_value_and_can_not_speak_for_another() {
    let mut guest = Script::guest(1, 3);
    guest.frame(guest.link(0), &offer_number(2, 7));
    guest.frame(guest.link(0), &offer_number(1, 8));
    assert_eq!([1, 2].map(|it| guest.shown(it)), [None, Some(7)]);
    guest.show(&[]);
    assert_eq!(guest.updates(guest.link(0)), [(player(1), Some(4))]);

    let mut host = Script::room_of(3);
    host.frame(host.link(1), &offer_number(2, 7));
    assert_eq!(host.shown(2), None);
}

#[test]
fn a_value_is_not_saved() {
    let value = [0x55; 40];
    let mut script = Script::host(1);
    script.write(&note(0, 3)).unwrap();

    script.show(&value);

    assert!(!script.unload().unwrap().windows(value.len()).any(|it| it == value));
}

#[test]
fn a_slow_peer_skips_values_and_gets_the_latest_once_it_has_caught_up() {
    let mut script = Script::room_of(2);
    let link = script.link(1);

    for length in 900..1_000 {
        script.show(&vec![0; length]);
    }
    script.pass(SECOND);
    let sent: usize = script.updates(link).iter().filter_map(|(_, length)| *length).sum();
    assert!(sent <= PRESENCE_WINDOW_BYTES + PRESENCE_BYTES, "{sent}");

    script.clear();
    script.frame(link, &Frame::AcknowledgePresence { bytes: sent });
    assert_eq!(script.updates(link), [(player(0), Some(4 + 2 + 999))]);
}

#[test]
fn every_member_gets_its_turn_while_all_change_large_values() {
    let mut script = Script::room_of(21);
    let watcher = script.link(20);

    for round in 0..5 {
        for member in 1..20 {
            script.frame(script.link(member), &offer(member, &[round; 1_000]));
        }
        script.frame(watcher, &Frame::AcknowledgePresence { bytes: usize::MAX });
        script.pass(SECOND / 10);
    }

    let updates = script.updates(watcher);
    assert!((1..20).all(|member| updates.contains(&(player(member), Some(1_000)))));
    assert!(
        script
            .frames(script.link(1))
            .iter()
            .any(|it| matches!(it, Frame::AcknowledgePresence { .. }))
    );
}

#[test]
fn a_full_room_of_the_largest_values_is_accepted_but_nothing_beyond() {
    let mut script = Script::guest(1, 2);
    let host = script.link(0);
    for member in 0..PLAYERS as u64 {
        script.frame(host, &offer(member, &[0; PRESENCE_BYTES]));
    }
    assert_eq!(script.refusals(), []);

    script.frame(host, &offer(999, &[0]));
    assert_eq!(script.refusals(), [RefusalReason::Flood]);

    let mut script = Script::room_of(2);
    script.frame(script.link(1), &offer(1, &[0; PRESENCE_BYTES + 1]));
    assert_eq!(script.refusals(), [RefusalReason::Flood]);
    assert_eq!(EncodedPresence::new(&"x".repeat(MESSAGE_BYTES)), Err(Error::MessageTooLarge));
}

#[test]
fn each_type_has_its_own_value_on_the_other_page() {
    let mut host = Script::room_of(2);
    let mut guest = Script::guest(1, 2);

    host.set(&(1, 2)).unwrap();
    host.set(&true).unwrap();
    host.set(&(3, 4)).unwrap();
    for frame in host.frames(host.link(1)).iter().filter(|it| matches!(it, Frame::Presence(_))) {
        guest.frame(guest.link(0), frame);
    }

    let values = guest.session.presence_of(player(0)).unwrap();
    assert_eq!(values.decode(), Some((3, 4)));
    assert_eq!(values.decode(), Some(true));
    assert_eq!(values.decode::<u8>(), None, "a number has the bytes of `true`, but another key");

    host.clear();
    host.set(&true).unwrap();
    host.set(&(3, 4)).unwrap();
    assert_eq!(host.updates(host.link(1)), [], "nothing has changed");
}

#[test]
fn one_value_may_fill_the_limit_and_a_value_beyond_it_changes_nothing() {
    let mut script = Script::room_of(2);
    let longest = "x".repeat(MESSAGE_BYTES - 2);
    for _ in 0..2 {
        assert_eq!(script.set(&longest), Ok(()));
    }

    assert_eq!(script.set(&true), Err(Error::MessageTooLarge));

    assert_eq!(script.updates(script.link(1)), [(player(0), Some(PRESENCE_BYTES))]);
    assert_eq!(script.session.presence_of(player(0)).unwrap().decode(), Some(longest));
}

#[test]
fn a_malformed_value_is_left_out() {
    let key = frame::encode(&PresenceKey::of::<u8>());
    for rest in [&[][..], &[0], &[9, 1], &[2, 1, 1], &[0xff; 12]] {
        let mut script = Script::room_of(2);
        script.frame(script.link(1), &offer(1, &[&key[..], rest].concat()));
        assert_eq!(script.shown(1), None);
    }
}
