//! Rooms that have had a great many members and terms.

use seesaw_protocol::membership::Member;
use seesaw_protocol::peer::{Hello, Present};

use super::*;
use crate::limits::{ENTRIES_PER_MESSAGE, MEMBERS, MET, SEATS, TERMS};
use crate::testing::{claim, profile, removal};

/// The hello of a player of any number. The script's shell finds every signature valid.
fn visitor(index: u64) -> Hello {
    let template = hello(1, None);
    let key = seesaw_proof::ideal::key(index);
    let signed_by = template.request.map(|it| seesaw_proof::key::SignedBy { key, ..it });
    let profile =
        seesaw_protocol::profile::StampedProfile { signed_by, ..template.profile.clone() };
    Hello { key, request: signed_by, profile, ..template }
}

/// The entries of these players, who have arrived in this order.
fn entries(players: impl IntoIterator<Item = u64>) -> RoomDelta {
    let mut delta = RoomDelta::default();
    for (seat, index) in (10..).zip(players) {
        let Hello { request, profile, .. } = visitor(index);
        delta.members.push(Member { player: player(index), seat, request });
        delta.profiles.push((player(index), profile));
    }
    delta
}

impl Script {
    /// Each of these players joins this host, and leaves.
    fn visits(&mut self, players: core::ops::Range<u64>) {
        for index in players {
            let link = self.connect(Side::Answerer, &visitor(index));
            assert!(self.room().view().presence().contains(player(index)), "visitor {index}");
            self.receive(link, Message::Bye);
            self.clear();
        }
    }

    fn receive_entries(&mut self, link: LinkId, delta: RoomDelta) {
        for part in delta.into_parts(ENTRIES_PER_MESSAGE) {
            self.receive(link, Message::from(part));
        }
    }

    fn name_of(&self, index: u64) -> Option<&seesaw_protocol::profile::Profile> {
        self.session.application().state().profile(player(index))
    }

    fn remembers(&self, index: u64) -> bool {
        self.session.application().state().remembers(player(index))
    }

    /// The page is loaded again.
    fn reload(mut self, index: u64) -> Self {
        self.input(Input::Unloading);
        let saved = self.commands.into_iter().rev().find_map(|command| match command {
            Command::Save(bytes) => Some(bytes),
            _ => None,
        });
        Self::new(Config { incarnation: 1, saved, ..config(index, Opening::Join) }, true)
    }
}

#[test]
fn the_513th_tab_is_let_in_and_those_who_were_away_longest_are_forgotten() {
    let mut script = Script::host(2);
    script.visits(2..300);
    script.visits(2..3);
    let mut script = script.reload(0);
    script.pass(SECOND * 60);

    script.visits(300..600);
    assert!([0, 1, 2, 299, 599].iter().all(|&it| script.name_of(it).is_some()));
    assert!(!script.remembers(3));
    assert!(script.name_of(3).is_none());

    // A forgotten member returns, with a key that it has kept and without a session.
    script.connect(Side::Answerer, &Hello { incarnation: 9_000, ..visitor(3) });
    assert_eq!(script.room().view().presence().players(), [0, 3].map(player));
    assert_eq!(script.name_of(3), Some(&profile("Ana")));
}

#[test]
fn members_stay_in_their_order_of_arrival_when_the_seat_numbers_are_used_up() {
    let mut script = Script::host(2);
    let mut late = entries([9]);
    late.members[0].seat = SEATS - 3;
    script.merge(&late);

    for index in 10..20 {
        script.connect(Side::Answerer, &visitor(index));
    }

    let expected: Vec<_> = [0, 1].into_iter().chain(10..20).map(player).collect();
    assert_eq!(script.room().view().presence().players(), expected);
    assert_eq!(script.session.application().state().next_seat(), 13);
}

#[test]
fn a_guest_that_remembers_only_others_learns_who_is_connected_now() {
    let mut script = Script::guest(1, 2);
    let host = script.link(0);
    let report = |players: &[u64]| {
        let present = |&it| Present { player: player(it), round_trip_ms: None };
        Message::Presence(players.iter().map(present).collect())
    };

    for first in (100..700).step_by(100) {
        script.receive_entries(host, entries(first..first + 100));
        script.receive(host, report(&Vec::from_iter([0, 1].into_iter().chain(first..first + 100))));
    }

    script.receive_entries(host, entries(1_000..1_500));
    script.receive(host, report(&[0, 1, 1_498, 1_499]));

    assert!([0, 1, 699, 1_498, 1_499].iter().all(|&it| script.name_of(it).is_some()));
    assert_eq!(script.session.application().state().remembered(), MEMBERS - 1);
    assert_eq!(script.refusals(), []);
}

#[test]
fn a_host_repeats_the_name_of_a_returning_member_because_a_guest_may_have_forgotten_it() {
    let mut script = Script::host(2);
    script.visits(2..3);
    script.connect(Side::Answerer, &visitor(2));
    let names = |it: &Message| matches!(it, Message::Delta(it, _) if it.members.len() == 1 && it.profiles == entries([2]).profiles);
    assert!(script.sent(script.link(1)).iter().any(names));
}

#[test]
fn a_host_that_steps_down_asks_again_for_the_entries_that_its_rival_has_sent() {
    let mut script = Script::host(2);
    let link = script.link(1);
    script.receive_entries(link, entries(2..4));
    let pulls = |script: &Script| crate::count!(script.frames(link), Frame::PullRoster);
    assert_eq!(pulls(&script), 0);
    script.receive(link, Message::Claim(claim(term(2, 1))));
    script.pass(SECOND);
    assert_eq!(pulls(&script), 1);
}

#[test]
fn a_guests_old_members_fill_an_empty_directory_but_displace_no_recent_member() {
    for recent in [0, MET as u64 - 2] {
        let mut script = Script::host(2);
        script.visits(2..2 + recent);
        script.receive_entries(script.link(1), entries(1_000..1_500));
        assert!((0..2 + recent).chain([1_499]).all(|it| script.name_of(it).is_some()));
        assert_eq!(script.remembers(1_000), recent == 0);
        script.visits(2_000..2_001);
    }
}

#[test]
fn a_removed_member_is_not_forgotten_with_the_others() {
    let mut script = Script::host(3);
    script.merge(&removal(2));
    script.lose(2);
    script.visits(3..600);

    let link = script.connect(Side::Answerer, &hello(2, None));

    assert!(!script.is_open(link));
    assert!(!script.remembers(3));
}

#[test]
fn a_member_that_has_missed_many_terms_follows_the_present_host() {
    for missed in [300, 1_000_000] {
        let mut script = Script::guest(1, 2).reload(1);
        let host = Replica { incarnation: 300, ..replica(0) };
        let present = seesaw_protocol::term::Term { number: 1 + missed, host };
        let link =
            script.connect(Side::Offerer, &Hello { incarnation: 300, ..hello(0, Some(present)) });
        assert_eq!(script.session.application().state().host_term(), Some(present));
        assert_eq!(script.room().role().host_link(), Some(link));
    }
}

/// The host has begun the empty room again, so its term is low.
#[test]
fn a_host_outbids_a_member_that_returns_from_a_much_later_term() {
    for ahead in [TERMS.burst / 2, 300, 1_000_000] {
        let mut script = Script::incumbent(2);
        let link = script.connect(Side::Answerer, &hello(2, Some(term(ahead, 2))));
        assert!(script.sent(link).contains(&Message::Claim(claim(term(ahead + 1, 0)))));
    }
}

#[test]
fn no_member_can_use_up_the_term_numbers_at_once() {
    let mut script = Script::incumbent(2);
    script.connect(Side::Answerer, &hello(2, Some(term(crate::limits::FIRST_TERM, 2))));
    assert_eq!(script.session.application().state().host_term(), Some(term(1, 0)));
}

#[test]
fn a_member_that_is_heard_of_again_is_forgotten_after_the_others() {
    let mut directory = Directory::default();
    for players in [1..3, 1..2, 3..MEMBERS as u64] {
        directory.merge(&entries(players), player(0));
    }
    assert_eq!([1, 2].map(|it| directory.remembers(player(it))), [true, false]);
}

#[test]
fn a_forgotten_member_leaves_no_removal_behind() {
    let mut state = RoomState::default();
    state.merge(&removal(1));
    state.forget(player(1));
    assert_eq!(state, RoomState::default());
}

#[test]
fn a_standby_link_keeps_no_endless_list_of_forgotten_members() {
    let mut script = Script::guest(1, 3);
    let mut directory = Directory::default();
    let link = script.connect_guest(2);
    let mut roster = Roster::new(&directory, Instant::default());

    roster.queue_players(&Vec::from_iter((9..).map(player).take(2 * MEMBERS + 1)));
    roster.flush(&directory, script.session.parts_mut().1, link, false);

    script.lose(0);
    directory.merge(&entries([9]), player(1));
    let room = script.session.parts_mut().1;
    roster.flush(&directory, room, link, false);

    assert_eq!(room.outbox().take_messages(), []);
}
