//! Members that are tabs of one person.

use seesaw_protocol::limits::PLAYERS;

use super::*;
use crate::testing::{profile, stamped};

#[test]
fn a_host_passes_a_person_on_once_to_each_guest() {
    let mut script = Script::room_of(3);
    for person in [8, 9] {
        script.frame(script.link(1), &Frame::People(vec![(player(1), player(person))]));
    }
    assert_eq!([1, 2].map(|it| script.session.person_of(player(it))), [player(8), player(2)]);
    assert_eq!(script.frames(script.link(2)), [Frame::People(vec![(player(1), player(8))])]);
}

#[test]
fn a_guest_takes_the_persons_of_a_full_room_but_no_more_and_forgets_strangers() {
    let mut script = Script::guest(1, 3);
    let people = |count| Frame::People((0..count).map(|it| (player(it), player(999))).collect());
    script.frame(script.link(0), &people(PLAYERS as u64));
    script.frame(script.link(0), &people(0));
    assert_eq!([1, 2, 3].map(|it| script.session.person_of(player(it))), [1, 999, 3].map(player));
    assert_eq!(script.refusals(), []);
    script.frame(script.link(0), &people(PLAYERS as u64 + 1));
    assert_eq!(script.refusals(), [RefusalReason::Flood]);
}

#[test]
fn a_host_names_and_passes_on_the_person_of_a_member_who_has_left() {
    let mut script = Script::room_of(3);
    let departed = (player(1), player(8));
    let newcomer = (player(2), player(9));
    let stranger = (player(77), player(9));
    script.frame(script.link(1), &Frame::People(vec![departed]));

    script.receive(script.link(1), Message::Bye);
    script.clear();
    script.frame(script.link(2), &Frame::People(vec![newcomer, stranger]));

    assert_eq!(script.session.name_of(player(8)).unwrap().as_str(), "Ana");
    assert_eq!(script.session.name_of(player(7)), None);
    assert_eq!(script.frames(script.link(2)), [Frame::People(vec![departed, newcomer])]);
}

/// In a kept room, a person has the id of their first tab.
#[test]
fn a_person_who_closes_one_tab_goes_by_the_new_name_of_the_other() {
    for (closed, renamed) in [(1, 2), (2, 1)] {
        let mut script = Script::room_of(3);
        script.frame(script.link(2), &Frame::People(vec![(player(2), player(1))]));
        script.receive(script.link(closed), Message::Bye);

        let profiles = vec![(player(renamed), stamped(renamed, 9, profile("Bo")))];
        script.receive(
            script.link(renamed),
            Message::from(RoomDelta { profiles, ..RoomDelta::default() }),
        );
        assert_eq!(script.session.name_of(player(1)).unwrap().as_str(), "Bo");

        script.receive(script.link(renamed), Message::Bye);
        assert_eq!(script.session.name_of(player(1)).unwrap().as_str(), "Bo");
    }
}
