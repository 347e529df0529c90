//! How pages with a shared state replicate who is in the room, and who hosts it.

use seesaw_protocol::membership::Removal;
use seesaw_protocol::peer::Hello;

use super::*;
use crate::count;
use crate::testing::{renaming, sign};

fn pull() -> Message {
    Message::Data(frame::encode(&Frame::PullRoster).into())
}

fn digest() -> Message {
    Message::Digest(Some(testing::claim(term(1, 0))))
}

fn names(message: &Message, index: u64) -> bool {
    matches!(message, Message::Delta(it, _) if it.profiles.iter().any(|it| it.0 == player(index)))
}

#[test]
fn a_host_forwards_a_new_name_to_the_other_guests_only() {
    let mut script = Script::room_of(3);
    let ben = script.link(1);
    let cat = script.link(2);

    script.receive(ben, Message::from(renaming(1)));

    assert_eq!(script.sent(ben), []);
    assert_eq!(script.sent(cat), [Message::from(renaming(1))]);
}

#[test]
fn a_guest_learns_the_name_of_a_newcomer_before_the_report_that_lists_it() {
    let mut script = Script::room_of(2);
    script.connect(Side::Answerer, &hello(2, None));
    let sent = script.sent(script.link(1));
    let name = sent.iter().position(|it| names(it, 2)).unwrap();
    let report = sent.iter().position(|it| matches!(it, Message::Presence(..))).unwrap();
    assert!(name < report);
}

#[test]
fn a_member_that_has_missed_entries_gets_them_all() {
    let mut script = Script::room_of(3);
    script.receive(script.link(1), pull());
    let sent = script.sent(script.link(1));
    assert!((0..3).all(|index| sent.iter().any(|it| names(it, index))));
}

#[test]
fn a_host_tells_a_new_guest_its_term() {
    let mut script = Script::room_of(1);
    let link = script.connect(Side::Answerer, &hello(1, None));
    assert!(script.sent(link).contains(&digest()));
}

#[test]
fn a_guest_tells_another_guest_neither_its_term_nor_who_is_connected() {
    let mut script = Script::guest(1, 3);
    let other = script.connect(Side::Answerer, &hello(2, Some(term(1, 0))));
    script.receive(other, digest());
    script.pass(limits::TERM_INTERVAL);
    assert_eq!(count!(script.sent(other), Message::Digest(..) | Message::Presence(..)), 0);
}

#[test]
fn a_player_is_let_in_however_often_it_has_reloaded() {
    let mut script = Script::room_of(1);
    let link = script.connect(Side::Answerer, &Hello { incarnation: 60_000, ..hello(1, None) });
    assert!(script.is_open(link));
}

#[test]
fn a_newcomer_that_finds_nobody_begins_the_room_again() {
    let mut script = Script::new(config(1, Opening::Join), true);
    script.pass(SECOND * 120);
    assert!(script.room().role().is_host());
}

#[test]
fn a_guest_that_returns_to_its_host_on_an_old_link_is_told_who_is_connected() {
    let mut script = Script::room_of(2);
    script.receive(script.link(1), digest());
    assert_eq!(count!(script.sent(script.link(1)), Message::Presence(..)), 1);
}

#[test]
fn a_guest_repeats_its_term_so_that_a_former_host_can_correct_it() {
    let mut script = Script::guest(1, 2);
    script.pass(limits::TERM_INTERVAL * 3);
    assert_eq!(count!(script.sent(script.link(0)), Message::Digest(..)), 3);
}

#[test]
fn a_guest_cannot_remove_anybody() {
    let mut script = Script::room_of(3);
    let term = term(0, 1);
    let signed_by = sign(player(1), Removal::statement(player(2), term));
    let removals = vec![Removal { player: player(2), term, signed_by }];
    script.receive(script.link(1), Message::from(RoomDelta { removals, ..RoomDelta::default() }));
    assert!(script.session.application().directory.is_member(player(2)));
}

/// How many messages the second guest gets while a room fills up to this many players within a second.
fn messages_while_arriving(players: u32) -> usize {
    let mut script = Script::room_of(3);
    for index in 3..players {
        script.connect(Side::Answerer, &hello(index.into(), None));
        script.pass(SECOND / players);
    }
    script.pass(SECOND);

    let sent = script.sent(script.link(2));
    let last = u64::from(players - 1);
    let name = sent.iter().position(|it| names(it, last)).expect("the last name arrives");
    let lists_all =
        |it: &Message| matches!(it, Message::Presence(listed) if listed.len() == players as usize);
    let report = sent.iter().position(lists_all).expect("a report lists everybody");
    assert!(name < report);
    sent.len()
}

#[test]
fn a_crowd_that_arrives_together_is_reported_in_batches() {
    let few = messages_while_arriving(16);
    let many = messages_while_arriving(100);
    assert!(many <= 2 * few, "{many} messages with 100 players, {few} with 16");
}

#[test]
fn in_a_crowd_the_name_and_the_person_of_a_newcomer_are_there_before_its_first_edit() {
    let mut script = Script::room_of(17);
    let reader = script.link(2);
    script.frame(script.link(1), &Frame::People(vec![(player(1), player(80))]));
    let newcomer = script.connect(Side::Answerer, &hello(17, None));
    script.subscribe(newcomer, &Board::default());
    script.frame(newcomer, &Frame::People(vec![(player(17), player(90))]));
    assert!(script.room().view().presence().is_report_postponed());
    script.clear();

    script.delta(newcomer, &count(17, 1));

    let first_bytes = script.commands.iter().find_map(|command| match command {
        Command::Send { link, bytes, .. } if *link == reader => Some(bytes),
        _ => None,
    });
    let first = peer::decode(first_bytes.unwrap());
    assert!(first.is_ok_and(|message| names(&message, 17)));
    let frames = script.frames(reader);
    assert!(matches!(frames[..], [Frame::People(_), Frame::LastPart { .. }]), "{frames:?}");
}
