//! Join codes: what a source may try, and that a refusal tells nothing.

use core::time::Duration;

use broker::limits::{CODE_GUESS_INTERVAL, CODE_GUESSES, CODE_MEMORY, CODE_VACANCY};
use broker::{Config, ConnectParams, ConnectRefusal, Event, Input, PeerId};
use seesaw_protocol::signalling::{CODE_PREFIX, Kind};

use crate::support::Effect::{self, Refused, Sent};
use crate::support::{Realm, notification, open, relayed, source, to};

/// The number of the code that the host holds, and its socket.
const RIGHT: usize = 999;
const HOST: u64 = 1;

/// The socket of a newcomer, which the broker has forgotten before the next one comes.
const NEWCOMER: u64 = 2;

const REFUSED: [Effect; 1] = [Refused(NEWCOMER, ConnectRefusal::TooManyCodes)];

fn code(number: usize) -> String {
    format!("{CODE_PREFIX}{number:06}")
}

/// A realm in which a host at source 0 holds the right code.
fn realm() -> Realm {
    Realm::new(Config::default()).with_clients(&[(HOST, &code(RIGHT))])
}

/// What follows when a newcomer at a source sends a message to a code.
fn write(realm: &mut Realm, from: u8, kind: Kind, number: usize) -> Vec<Effect> {
    realm.connect_from(source(from), NEWCOMER, ConnectParams::new("newcomer", "token"));
    let effects = realm.receive(NEWCOMER, to(kind, &code(number), 7));
    realm.close(NEWCOMER);
    effects
}

fn knock(realm: &mut Realm, from: u8, number: usize) -> Vec<Effect> {
    write(realm, from, Kind::Offer, number)
}

/// What follows when a client at a source tries to register a code.
fn register(realm: &mut Realm, from: u8, number: usize, token: &str) -> Vec<Effect> {
    let effects =
        realm.connect_from(source(from), NEWCOMER, ConnectParams::new(&code(number), token));
    realm.close(NEWCOMER);
    effects
}

fn arrived() -> [Effect; 1] {
    [Sent(HOST, relayed(Kind::Offer, "newcomer", &code(RIGHT), 7))]
}

fn expired(number: usize) -> [Effect; 1] {
    [Sent(NEWCOMER, notification(Kind::Expire, &code(number), "newcomer"))]
}

/// Tries wrong codes until one is refused, and returns how many were not.
fn use_up(realm: &mut Realm, from: u8, first: usize) -> usize {
    (first..RIGHT).take_while(|&number| knock(realm, from, number) == expired(number)).count()
}

/// Registers codes until one is refused, and returns how many were not.
fn use_up_registrations(realm: &mut Realm, from: u8, first: usize) -> usize {
    (first..RIGHT).take_while(|&number| register(realm, from, number, "mine") != REFUSED).count()
}

#[test]
fn a_class_that_types_the_right_code_or_the_same_wrong_one_is_not_locked_out() {
    let mut realm = realm();
    for _ in 0..5 * CODE_GUESSES {
        assert_eq!(knock(&mut realm, 1, 0), expired(0));
        assert_eq!(knock(&mut realm, 1, RIGHT), arrived());
    }
    assert_eq!(realm.broker.queued_bytes(), 0);
}

#[test]
fn a_class_in_which_everybody_starts_a_game_and_types_two_wrong_codes_gets_in() {
    let mut realm = realm();
    for pupil in 0..35 {
        assert_eq!(register(&mut realm, 0, 100 + pupil, "mine"), [Sent(NEWCOMER, open())]);
        for wrong in [200 + pupil, 300 + pupil] {
            assert_eq!(knock(&mut realm, 0, wrong), expired(wrong));
        }
    }
    (0..35).for_each(|_| assert_eq!(knock(&mut realm, 0, RIGHT), arrived()));
}

#[test]
fn pages_that_repeat_their_typos_for_five_minutes_cost_a_class_one_guess_each_at_most() {
    for pages in [1, 5, 35] {
        let mut realm = realm();
        for _ in 0..120 {
            for typo in 0..pages {
                assert_eq!(knock(&mut realm, 1, typo), expired(typo));
            }
            realm.advance(Duration::from_millis(2_500));
        }

        let guesses_left = use_up(&mut realm, 1, 100);
        assert!((CODE_GUESSES - pages..=CODE_GUESSES).contains(&guesses_left), "{pages} pages");
    }
}

#[test]
fn a_knock_between_two_holders_waits_for_the_second_and_costs_no_guess() {
    let mut realm = realm();
    realm.close(HOST);
    assert_eq!(knock(&mut realm, 1, RIGHT), []);
    assert!(realm.connect(HOST, &code(RIGHT), "token").ends_with(&arrived()));
    assert_eq!(use_up(&mut realm, 1, 0), CODE_GUESSES);

    realm.close(HOST);
    realm.advance(CODE_VACANCY);
    assert_eq!(knock(&mut realm, 2, RIGHT), expired(RIGHT), "the game is over");
    assert_eq!(use_up(&mut realm, 2, 0), CODE_GUESSES);
    realm.advance(CODE_MEMORY);
    assert_eq!(knock(&mut realm, 3, RIGHT), expired(RIGHT));
    assert_eq!(use_up(&mut realm, 3, 0), CODE_GUESSES - 1);
}

#[test]
fn without_a_guess_left_right_and_wrong_codes_are_refused_alike() {
    let mut realm = realm();
    assert_eq!(use_up(&mut realm, 1, 0), CODE_GUESSES);
    for number in [RIGHT, 1, 500] {
        for kind in [Kind::Offer, Kind::Answer, Kind::Candidate, Kind::Leave, Kind::Expire] {
            assert_eq!(write(&mut realm, 1, kind, number), REFUSED);
        }
    }
    assert_eq!(knock(&mut realm, 2, RIGHT), arrived(), "another source has its own guesses");
}

#[test]
fn guesses_come_back_with_time_and_refusals_cost_none() {
    let mut realm = realm();
    use_up(&mut realm, 1, 0);
    (100..200).for_each(|number| assert_eq!(knock(&mut realm, 1, number), REFUSED));
    realm.advance(2 * CODE_GUESS_INTERVAL);
    assert_eq!(knock(&mut realm, 1, RIGHT), arrived());
    assert_eq!(use_up(&mut realm, 1, 200), 2);
}

#[test]
fn registrations_are_limited_like_guesses_whether_the_code_is_free_or_taken() {
    let mut realm = realm();
    for _ in 0..3 {
        assert_eq!(register(&mut realm, 1, 500, "mine"), [Sent(NEWCOMER, open())]);
        let taken = [Refused(NEWCOMER, ConnectRefusal::IdTaken)];
        assert_eq!(register(&mut realm, 1, RIGHT, "mine"), taken);
    }
    assert_eq!(use_up_registrations(&mut realm, 1, 600), CODE_GUESSES - 2);
    assert_eq!(register(&mut realm, 1, RIGHT, "another"), REFUSED);
    assert_eq!(use_up(&mut realm, 1, 0), CODE_GUESSES, "they cost no guess");
}

#[test]
fn a_source_can_test_at_most_four_codes_a_minute_in_both_ways_together() {
    let mut realm = realm();
    let mut tested = Vec::new();
    for first in [0, 200] {
        tested
            .push(use_up(&mut realm, 1, first) + use_up_registrations(&mut realm, 1, 500 + first));
        realm.advance(Duration::from_mins(30));
    }
    assert!(tested[1] <= 4 * 30, "{tested:?}");
}

#[test]
fn a_host_keeps_its_code_when_a_neighbour_has_used_up_the_guesses_and_can_not_find_it() {
    let mut realm = realm();
    assert_eq!(use_up(&mut realm, 0, 0), CODE_GUESSES);
    assert_eq!(use_up_registrations(&mut realm, 0, 500), CODE_GUESSES - 1);
    assert_eq!(knock(&mut realm, 0, RIGHT), REFUSED);
    assert_eq!(register(&mut realm, 0, RIGHT, "another"), REFUSED);

    let own = code(RIGHT);
    let probe = realm.receive(HOST, to(Kind::Offer, &own, 7));
    assert_eq!(probe, [Sent(HOST, relayed(Kind::Offer, &own, &own, 7))]);
    realm.advance(CODE_GUESS_INTERVAL);
    assert_eq!(use_up(&mut realm, 0, 100), 1);
    assert!(realm.connect(3, &own, "token").contains(&Sent(3, open())));
}

#[test]
fn a_refused_client_loses_its_id() {
    let mut realm = realm().with_clients(&[(3, "alice")]);
    use_up(&mut realm, 0, 0);
    realm.receive(3, to(Kind::Offer, &code(RIGHT), 7));
    assert_eq!(realm.ids(), [code(RIGHT)]);
}

#[test]
fn a_source_has_one_budget_at_all_nodes() {
    let mut first = realm();
    let mut second = Realm::new(Config::default());
    second.input(Input::Appeared { id: PeerId::new(&code(RIGHT)).expect("an id") });
    (0..8).for_each(|number| drop(knock(&mut first, 1, number)));
    for event in first.events.iter().chain(&first.events) {
        if let Event::Guessed(guess) = event {
            second.broker.note_guess(second.now, *guess);
        }
    }
    assert_eq!(use_up(&mut second, 1, 100), CODE_GUESSES - 8);
    assert_eq!(knock(&mut second, 1, RIGHT), REFUSED);
}
