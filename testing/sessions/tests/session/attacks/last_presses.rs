//! A player wants to choose its last presses after it has seen the others' (ADR 0025).

use std::time::Duration;

use game::commitment::{Seal, SealHash};
use game::delta::{Delta, RoundDelta};
use game::message::Message;
use game::stage::{Stage, StageRecord};
use game::{Control, Direction, Phase, limits};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_room::Input;
use sessions::clients::player;
use sessions::{Clients, entries};

use super::{ROUND, count, playing, presses, replica, state};
use crate::SECOND;

/// A tenth of a second before the end of the round, player 1 has just pressed ← three times. Each player has pressed
/// → once before.
fn at_the_finish() -> Clients {
    let mut clients = playing();
    let Phase::Playing { left } = clients.snapshot(0).phase else { panic!("a round runs") };
    clients.pass(left.saturating_sub(SECOND / 10));
    clients.press(1, Direction::Left, 3);
    clients
}

fn seal(index: usize, (positive, negative): (u32, u32)) -> Seal {
    let writer = entries::writer(ROUND, replica(index)).expect("it is a player");
    writer.seal(positive, negative).expect("hands can make as many")
}

/// A player tells another one the hash of this final count.
fn commits(clients: &mut Clients, from: usize, to: usize, presses: (u32, u32)) {
    let hash = Some(SealHash::new(ROUND, presses, seal(from, presses)));
    let message = if clients.session(from).is_host() {
        Message::Reveal { round: ROUND, hash }
    } else {
        Message::CountClosed { round: ROUND, hash }
    };
    clients.forge(from, to, Channel::Control, &message);
}

/// This final count of a player, and its seal.
fn final_count(index: usize, presses: (u32, u32)) -> Delta {
    let counts = vec![count(replica(index), presses.0, presses.1)];
    let round = RoundDelta { counts, seals: vec![seal(index, presses)], ..RoundDelta::new(ROUND) };
    Delta { rounds: vec![round], ..Delta::default() }
}

/// A player says nothing by itself from now on, and stays connected.
fn wait(clients: &mut Clients, from: usize, to: usize, time: Duration) {
    clients.vanish(from);
    for _ in 0..10 {
        clients.forge(
            from,
            to,
            Channel::Live,
            &Message::Room(RoomMessage::Ping { nonce: 0, round_trip_ms: None }),
        );
        clients.pass(time / 10);
    }
}

#[test]
fn a_guest_looks_at_the_last_presses_before_it_closes_its_count() {
    let mut clients = at_the_finish();
    let own = clients.snapshot(1).player(player(1)).expect("it plays").clone();
    assert_eq!(own.negative, 3, "a player sees its own presses at once");
    assert!(own.is_proved, "a player sees its own presses at once");

    wait(&mut clients, 2, 0, SECOND);
    assert_eq!(presses(&clients, 0, player(1)), 1, "not even the host knows them");

    commits(&mut clients, 2, 0, (1, 0));
    assert_eq!(presses(&clients, 0, player(1)), 4, "the last hash lets everybody reveal");
}

#[test]
fn a_guest_keeps_the_others_from_revealing_their_counts() {
    let mut clients = at_the_finish();
    wait(&mut clients, 2, 0, limits::REVEAL_AFTER + SECOND / 5);
    assert_eq!(presses(&clients, 0, player(1)), 4);
    assert!(state(&clients, 1).is_sealed(ROUND, player(0)));
}

#[test]
fn a_guest_chooses_its_last_presses_after_the_others_have_revealed_theirs() {
    let chosen = (5, 5);
    for (before, late) in [(Some(chosen), 0), (None, 9), (Some((1, 0)), 9), (Some((6, 4)), 9)] {
        let mut clients = at_the_finish();
        wait(&mut clients, 2, 0, SECOND / 2);
        if let Some(before) = before {
            commits(&mut clients, 2, 0, before);
        }
        wait(&mut clients, 2, 0, limits::REVEAL_AFTER);

        commits(&mut clients, 2, 0, chosen);
        clients.forge(2, 0, Channel::Control, &Message::Delta(final_count(2, chosen)));

        for client in [0, 1] {
            let snapshot = clients.snapshot(client);
            assert!(matches!(snapshot.phase, Phase::Result { .. }), "client {client}");
            assert_eq!(presses(&clients, client, player(2)), 10, "it may have been cut off");
            assert_eq!(snapshot.late, late, "client {client}, {before:?}");
        }
    }
}

#[test]
fn a_guest_sends_two_hashes_to_choose_from() {
    let mut clients = at_the_finish();
    clients.vanish(2);
    for presses in [(1, 0), (5, 5)] {
        commits(&mut clients, 2, 0, presses);
    }
    wait(&mut clients, 2, 0, SECOND / 2);
    clients.forge(2, 0, Channel::Control, &Message::Delta(final_count(2, (5, 5))));
    assert_eq!(clients.snapshot(1).late, 9);
}

/// It calls a result by which all presses were in time.
#[test]
fn the_host_chooses_its_last_presses_after_its_guest_has_revealed() {
    for (before, late) in [((5, 5), 0), ((1, 0), 9)] {
        let mut clients = at_the_finish();
        let mut honest = clients.clone();
        honest.pass(SECOND / 2);
        let mut result = state(&honest, 0).stage().cloned().expect("there is a result");
        result.presses += 9;

        clients.vanish(2);
        wait(&mut clients, 0, 1, SECOND / 2);
        commits(&mut clients, 0, 1, before);
        assert!(state(&clients, 1).is_sealed(ROUND, player(1)));

        let delta = Delta { stage: Some(result), ..final_count(0, (5, 5)) };
        clients.forge(0, 1, Channel::Control, &Message::Delta(delta));

        assert_eq!(clients.snapshot(1).late, late, "{before:?}");
    }
}

/// A guest reveals its presses as soon as the round is over for any reason.
#[test]
fn the_host_calls_the_result_to_see_the_last_presses_before_it_chooses_its_own() {
    let mut clients = at_the_finish();
    let record = state(&clients, 0).stage().cloned().expect("a round runs");
    let result = StageRecord { step: 99, presses: 1_000, stage: Stage::Result, ..record };
    for delta in [Delta { stage: Some(result), ..Delta::default() }, final_count(0, (5, 5))] {
        clients.forge(0, 1, Channel::Control, &Message::Delta(delta));
    }
    assert_eq!(clients.snapshot(1).late, 9);
}

#[test]
fn guests_send_their_hashes_again_to_the_next_host() {
    let mut clients = at_the_finish();
    clients.vanish(0);
    clients.pass(limits::REVEAL_AFTER);
    assert_eq!(presses(&clients, 2, player(1)), 4, "the time for it is not up yet");
}

#[test]
fn honest_last_presses_count_and_are_not_late() {
    type Happening = fn(&mut Clients);
    let events: [(&str, Happening); 4] = [
        ("nothing", |_| {}),
        ("the player leaves", |clients| clients.control(1, Control::Leave)),
        ("its page is closed", |clients| clients.input(1, Input::Unloading)),
        ("the host leaves", |clients| clients.control(0, Control::Leave)),
    ];
    for (what, event) in events {
        let mut clients = at_the_finish();

        event(&mut clients);
        clients.pass(SECOND / 2);

        let snapshot = clients.snapshot(2);
        assert!(matches!(snapshot.phase, Phase::Result { .. }), "{what}");
        assert_eq!(presses(&clients, 2, player(1)), 4, "{what}");
        assert_eq!(snapshot.late, 0, "{what}");
    }
}

#[test]
fn the_host_ends_the_match_while_presses_are_hidden() {
    let mut clients = at_the_finish();
    clients.control(0, Control::EndMatch);
    clients.pass(SECOND / 20);
    assert_eq!(presses(&clients, 2, player(1)), 4);
}
