//! Presses: nobody has more than hands can make, whichever way they arrive.

use std::time::Duration;

use game::delta::{Count, Delta, RoundDelta};
use game::limits::{INCARNATIONS, PRESS_BURST, PRESSES_PER_SECOND};
use game::message::Message;
use game::stage::RoundId;
use game::{Action, Control, Direction, Writer};
use seesaw_proof::key::Secret;
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer::Channel;
use seesaw_room::{Input, Opening, RefusalReason};
use sessions::Clients;
use sessions::clients::{config, key, player};
use sessions::entries::{self, live};

use super::{
    ROUND, bring, count, counts, hello, impostor, playing, presses, refusals, replica,
    returning_guest, term, try_forge,
};
use crate::{SECOND, started};

/// Exactly a second after the start of the first round: nobody has pressed yet.
fn one_second_in() -> Clients {
    started(3, 4_400)
}

/// The most presses that hands can have made after one second.
const MAX_PRESSES: u32 = PRESSES_PER_SECOND + PRESS_BURST;

fn send(clients: &mut Clients, positive: u32, negative: u32) {
    let delta = counts(ROUND, vec![count(replica(2), positive, negative)]);
    let message = live(clients.session(0).state(), &delta);
    clients.forge(2, 0, Channel::Live, &message);
}

#[test]
fn one_press_more_than_hands_can_make() {
    let mut clients = one_second_in();
    send(&mut clients, MAX_PRESSES / 2, MAX_PRESSES / 2);
    assert_eq!(presses(&clients, 0, player(2)), u64::from(MAX_PRESSES), "this many are possible");

    clients.forget(0);
    send(&mut clients, MAX_PRESSES / 2 + 1, MAX_PRESSES / 2);
    assert_eq!(presses(&clients, 0, player(2)), u64::from(MAX_PRESSES));
    assert_eq!(refusals(&clients, 0), [RefusalReason::TooFast]);

    clients.pass(Duration::from_millis(20));
    send(&mut clients, MAX_PRESSES / 2 + 1, MAX_PRESSES / 2);
    assert_eq!(presses(&clients, 0, player(2)), u64::from(MAX_PRESSES) + 1, "20 ms make one more");
}

/// Its clock may have stood still while its guests played on.
#[test]
fn a_host_that_has_just_woken_up_accepts_the_presses_of_a_whole_round_and_no_more() {
    let mut clients = one_second_in();
    clients.input(0, Input::Resumed);
    send(&mut clients, 400, 400);
    assert_eq!(presses(&clients, 0, player(2)), 800);
    let more = Count { positive: 401, ..count(replica(2), 400, 400) };
    let message = live(clients.session(0).state(), &counts(ROUND, vec![more]));
    clients.forge(2, 0, Channel::Live, &message);
    assert_eq!(refusals(&clients, 0), [RefusalReason::TooFast]);
}

#[test]
fn a_press_that_does_not_follow_from_its_chain() {
    let mut clients = playing();
    let seen = count(replica(2), 1, 0);
    let forged = Count { positive: 2, ..seen };
    let message = live(clients.session(0).state(), &counts(ROUND, vec![forged]));
    clients.forge(2, 0, Channel::Live, &message);
    assert_eq!(presses(&clients, 0, player(2)), 1);
    assert_eq!(refusals(&clients, 0), [RefusalReason::FalseProof]);
}

/// The sum of what arrives counts, and not what one message says.
#[test]
fn all_presses_of_one_hand_and_then_all_of_the_other() {
    let mut clients = one_second_in();
    send(&mut clients, MAX_PRESSES, 0);
    send(&mut clients, 0, MAX_PRESSES);
    assert_eq!(presses(&clients, 0, player(2)), u64::from(MAX_PRESSES));

    let mut clients = one_second_in();
    let halves = vec![count(replica(2), MAX_PRESSES, 0), count(replica(2), 0, MAX_PRESSES)];
    let message = live(clients.session(0).state(), &counts(ROUND, halves));
    clients.forge(2, 0, Channel::Live, &message);
    assert_eq!(presses(&clients, 0, player(2)), u64::from(MAX_PRESSES));
    assert_eq!(refusals(&clients, 0), [RefusalReason::TooFast]);
}

#[test]
fn presses_of_many_incarnations_in_one_message() {
    let mut clients = one_second_in();
    clients.vanish(2);
    let guest = impostor(&mut clients, 2, 9);
    let own = |incarnation| Replica { player: player(2), incarnation };
    let many: Vec<_> = (0..9).map(|incarnation| count(own(incarnation), 20, 20)).collect();

    bring(&mut clients, guest, counts(ROUND, many.clone()));
    let delta = entries::committed(counts(ROUND, many));
    try_forge(&mut clients, guest, Channel::Control, &Message::Delta(delta));

    assert!(presses(&clients, 0, player(2)) <= u64::from(MAX_PRESSES));
}

#[test]
fn as_many_presses_again_in_each_incarnation() {
    let mut clients = one_second_in();
    send(&mut clients, MAX_PRESSES / 2, MAX_PRESSES / 2);
    clients.vanish(2);
    clients.pass(Duration::from_millis(2_600));
    let guest = impostor(&mut clients, 2, 1);
    let second = Replica { player: player(2), incarnation: 1 };
    let delta = counts(ROUND, vec![count(second, MAX_PRESSES, MAX_PRESSES)]);

    bring(&mut clients, guest, delta.clone());
    let message = live(clients.session(0).state(), &delta);
    try_forge(&mut clients, guest, Channel::Live, &message);

    assert_eq!(presses(&clients, 0, player(2)), u64::from(MAX_PRESSES));
}

#[test]
fn more_presses_by_reconnecting_again_and_again() {
    let mut clients = one_second_in();
    clients.vanish(2);

    for incarnation in 1..12 {
        let guest = impostor(&mut clients, 2, incarnation);
        let own = Replica { player: player(2), incarnation };
        let delta = counts(ROUND, vec![count(own, 30, 30)]);
        bring(&mut clients, guest, delta.clone());
        let message = live(clients.session(0).state(), &delta);
        try_forge(&mut clients, guest, Channel::Live, &message);
        clients.vanish(guest);
        clients.pass(Duration::from_millis(10));
    }

    let max_presses = u64::from(PRESSES_PER_SECOND) * 1_110 / 1_000 + u64::from(PRESS_BURST);
    assert!(presses(&clients, 0, player(2)) <= max_presses, "{}", presses(&clients, 0, player(2)));
}

/// The guest is caught up; the host asks again, because a digest differs.
#[test]
fn more_presses_in_an_answer_than_in_a_message() {
    let mut clients = one_second_in();
    clients.vanish(2);
    let guest = impostor(&mut clients, 2, 1);
    bring(&mut clients, guest, Delta::default());
    let own = Replica { player: player(2), incarnation: 1 };

    bring(
        &mut clients,
        guest,
        counts(ROUND, vec![count(own, MAX_PRESSES / 2, MAX_PRESSES / 2 + 1)]),
    );
    assert_eq!(presses(&clients, 0, player(2)), 0);

    bring(&mut clients, guest, counts(ROUND, vec![count(own, MAX_PRESSES / 2, MAX_PRESSES / 2)]));
    assert_eq!(presses(&clients, 0, player(2)), u64::from(MAX_PRESSES));
}

#[test]
fn more_presses_in_a_catch_up_than_in_a_message() {
    let mut clients = one_second_in();
    clients.vanish(2);
    let guest = impostor(&mut clients, 2, 1);
    let own = Replica { player: player(2), incarnation: 1 };

    bring(
        &mut clients,
        guest,
        counts(ROUND, vec![count(own, MAX_PRESSES / 2, MAX_PRESSES / 2 + 1)]),
    );

    assert_eq!(presses(&clients, 0, player(2)), 0);
}

/// A guest that was away while the others waited may have played this round with another group, until
/// the host called it here.
#[test]
fn an_honest_guest_keeps_the_presses_that_it_made_elsewhere() {
    let mut clients = Clients::connected(3);
    clients.vanish(2);
    clients.pass(10 * SECOND);
    clients.control(0, Control::Start);
    clients.pass(Duration::from_millis(4_400));
    let guest = impostor(&mut clients, 2, 1);
    let own = Replica { player: player(2), incarnation: 1 };

    bring(&mut clients, guest, counts(ROUND, vec![count(own, 120, 120)]));
    assert_eq!(presses(&clients, 0, player(2)), 240);

    let delta = counts(ROUND, vec![count(own, 121, 120)]);
    clients.forge(guest, 0, Channel::Control, &Message::Delta(delta));
    assert_eq!(presses(&clients, 0, player(2)), 241, "and it can bring more");
}

/// A newcomer is not in the roster, but it may have played the round with another group. So it has the time since
/// the round began here. If it knows of a host, it has the length of a round on top.
#[test]
fn one_press_more_than_a_newcomer_can_have_made() {
    for (knows_host, max_presses) in
        [(false, MAX_PRESSES), (true, MAX_PRESSES + 15 * PRESSES_PER_SECOND)]
    {
        let mut clients = one_second_in();
        let newcomer = clients.join_mute(config(7, Opening::Join));
        let host_term = knows_host.then(|| term(&clients));
        clients.greet(newcomer, 0, &hello(key(7), 0, host_term));
        let writer = Writer::new(ROUND, replica(7), &Secret([9; 32]), 60 * SECOND);

        for (made, held) in [(max_presses + 1, 0), (max_presses, max_presses)] {
            let commitments = vec![entries::commitment(&writer)];
            let counts = writer.count(made - 40, 40).into_iter().collect();
            let round = RoundDelta { commitments, counts, ..RoundDelta::new(ROUND) };
            let delta = Delta { rounds: vec![round], ..Delta::default() };
            clients.forge(newcomer, 0, Channel::Control, &Message::Delta(delta));
            assert_eq!(presses(&clients, 0, player(7)), u64::from(held), "{made}");
        }
    }
}

#[test]
fn an_entry_for_every_incarnation_that_a_number_has() {
    let mut clients = playing();
    clients.vanish(2);
    let guest = impostor(&mut clients, 2, 200);
    bring(&mut clients, guest, Delta::default());

    for incarnation in 1..200 {
        let own = Replica { player: player(2), incarnation };
        let delta = entries::committed(counts(ROUND, vec![count(own, 1, 0)]));
        try_forge(&mut clients, guest, Channel::Control, &Message::Delta(delta));
    }

    let held = clients.session(0).state().counts(ROUND);
    let own = held.filter(|(replica, _)| replica.player == player(2)).count();
    assert_eq!(own, INCARNATIONS);
    assert_eq!(refusals(&clients, 0).first(), Some(&RefusalReason::OverBound));
}

/// A round is over at its end, and not after it.
#[test]
fn a_press_at_the_very_end_of_a_round() {
    let mut clients = started(2, 3_400);
    let starts = clients.local(0);
    let press = |clients: &mut Clients, at| {
        let direction = Direction::Left;
        clients.act(0, Action::Press { direction, at });
        clients.snapshot(0).player(player(0)).expect("it plays").negative
    };
    let micro = Duration::from_micros(1);

    assert_eq!(press(&mut clients, starts - micro), 0, "before the start");
    assert_eq!(press(&mut clients, starts), 1, "at the start");

    clients.pass(15 * SECOND);
    assert_eq!(press(&mut clients, starts + 15 * SECOND - micro), 2, "before the end");
    assert_eq!(press(&mut clients, starts + 15 * SECOND), 2, "at the end");
}

/// A time stamp in the future counts as now.
#[test]
fn a_press_that_is_dated_into_the_round() {
    let mut clients = started(2, 3_000);
    let at = clients.local(0) + SECOND;
    clients.act(0, Action::Press { direction: Direction::Left, at });
    assert_eq!(presses(&clients, 0, player(0)), 0, "the round has not begun");
}

#[test]
fn presses_of_a_round_that_has_not_begun() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let own = Replica { player: player(2), incarnation: 1 };
    let later = RoundId { round_no: 2, ..ROUND };
    bring(&mut clients, guest, counts(later, vec![entries::count(later, own, 9, 9)]));
    assert_eq!(clients.session(0).state().count(later, own), (0, 0));
}
