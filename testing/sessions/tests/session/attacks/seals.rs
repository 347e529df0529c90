//! Presses after the result. A page that has closed its count contradicts itself with them, and its count is
//! excluded everywhere. A page that has not closed it may have been cut off, so its presses count as late ones.

use std::time::Duration;

use game::delta::{Delta, RoundDelta};
use game::message::Message;
use game::settings::Settings;
use game::stage::{RoundId, Stage, StageRecord};
use game::{Control, Direction, GameEvent, Phase, Writer, limits};
use seesaw_proof::key::Secret;
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::time::RoomTime;
use sessions::clients::player;
use sessions::{Clients, entries};

use super::{
    ROUND, bring, count, counts, impostor, playing, presses, replica, returning_guest, state,
};
use crate::SECOND;

/// The first round has its result: one press of each player.
fn at_the_result() -> Clients {
    let mut clients = playing();
    clients.pass(16 * SECOND);
    assert!(matches!(clients.snapshot(0).phase, Phase::Result { .. }));
    assert_eq!(presses(&clients, 0, player(2)), 1);
    clients
}

/// These clients hold nothing of what a player has pressed in the first round, and know why.
fn assert_contradicted(clients: &Clients, held_by: [usize; 2], contradicted: Replica) {
    for client in held_by {
        assert_eq!(presses(clients, client, contradicted.player), 0, "client {client}");
        let known: Vec<Replica> = clients.session(client).state().contradicted(ROUND).collect();
        assert_eq!(known, [contradicted], "client {client}");
    }
}

#[test]
fn a_guest_adds_presses_after_the_result() {
    let mut clients = at_the_result();
    let guest = returning_guest(&mut clients);
    bring(&mut clients, guest, counts(ROUND, vec![count(replica(2), 40, 40)]));
    clients.pass(3 * SECOND);
    assert_contradicted(&clients, [0, 1], replica(2));
}

#[test]
fn the_host_adds_presses_after_the_result() {
    let mut clients = at_the_result();
    let delta = counts(ROUND, vec![count(replica(0), 40, 40)]);
    for guest in [1, 2] {
        clients.forge(0, guest, Channel::Control, &Message::Delta(delta.clone()));
    }
    assert_contradicted(&clients, [1, 2], replica(0));
}

/// It has kept a second commitment for the purpose.
#[test]
fn a_guest_begins_its_count_again_after_the_result() {
    let mut clients = at_the_result();
    let guest = returning_guest(&mut clients);
    let writer = Writer::new(ROUND, replica(2), &Secret([9; 32]), 15 * SECOND);
    let round = RoundDelta {
        commitments: vec![entries::commitment(&writer)],
        counts: writer.count(40, 40).into_iter().collect(),
        ..RoundDelta::new(ROUND)
    };

    bring(&mut clients, guest, Delta { rounds: vec![round], ..Delta::default() });
    clients.pass(3 * SECOND);

    assert_contradicted(&clients, [0, 1], replica(2));
}

/// The new page may be an honest one that took too long to find out that the round was over, so its presses
/// count.
#[test]
fn a_guest_loads_its_page_again_and_presses_after_the_result() {
    let mut clients = at_the_result();
    let guest = returning_guest(&mut clients);
    let later = Replica { player: player(2), incarnation: 1 };
    bring(&mut clients, guest, counts(ROUND, vec![count(later, 40, 40)]));
    clients.pass(3 * SECOND);
    for client in [0, 1] {
        assert_eq!(presses(&clients, client, player(2)), 81, "client {client}");
        assert_eq!(clients.snapshot(client).late, 80, "client {client}");
    }
}

/// An honest guest that was cut off at the end of the round does the same, so the presses count. But everybody
/// sees when they came.
#[test]
fn a_guest_does_not_end_its_count_before_the_result() {
    for is_match_over in [false, true] {
        let mut clients = playing();
        clients.pass(12 * SECOND);
        clients.vanish(2);
        clients.pass(8 * SECOND);
        if is_match_over {
            clients.control(0, Control::EndMatch);
        }
        assert_eq!(matches!(clients.snapshot(0).phase, Phase::Podium { .. }), is_match_over);
        assert_eq!(clients.snapshot(0).late, 0);

        let guest = impostor(&mut clients, 2, 1);
        bring(&mut clients, guest, counts(ROUND, vec![count(replica(2), 40, 41)]));
        clients.pass(SECOND);

        for client in [0, 1] {
            assert_eq!(presses(&clients, client, player(2)), 81, "client {client}");
            assert_eq!(clients.snapshot(client).late, 80, "client {client}");
        }

        if !is_match_over {
            clients.control(1, Control::Hold);
            assert_eq!(clients.snapshot(1).late, 80, "a pause that is held is no other stage");
            clients.control(0, Control::EndMatch);
            assert_eq!(clients.snapshot(1).late, 80, "nor are they forgotten at the next one");
        }
    }
}

/// The first round then has another winner. The next result says so.
#[test]
fn a_guest_brings_presses_of_a_round_while_the_next_one_runs() {
    let mut clients = playing();
    clients.pass(12 * SECOND);
    clients.vanish(2);
    clients.pass(8 * SECOND);
    clients.control(0, Control::Next);
    clients.pass(5 * SECOND);
    assert!(matches!(clients.snapshot(0).phase, Phase::Playing { .. }));

    let guest = impostor(&mut clients, 2, 1);
    bring(&mut clients, guest, counts(ROUND, vec![count(replica(2), 40, 41)]));
    clients.pass(16 * SECOND);

    for client in [0, 1] {
        assert!(matches!(clients.snapshot(client).phase, Phase::Result { .. }));
        assert_eq!(presses(&clients, client, player(2)), 81, "client {client}");
        assert_eq!(clients.snapshot(client).late, 80, "client {client}");
    }
}

#[test]
fn a_guest_brings_presses_after_a_result_of_the_second_match() {
    let mut clients = playing();
    clients.control(0, Control::EndMatch);
    clients.control(0, Control::Rematch(Settings::default()));
    clients.vanish(2);
    clients.pass(22 * SECOND);
    let snapshot = clients.snapshot(0);
    assert!(matches!(snapshot.phase, Phase::Result { .. }), "{:?}", snapshot.phase);

    let guest = impostor(&mut clients, 2, 1);
    let round = RoundId { match_no: 2, round_no: 1 };
    bring(&mut clients, guest, counts(round, vec![entries::count(round, replica(2), 40, 41)]));
    clients.pass(SECOND);

    for client in [0, 1] {
        assert_eq!(clients.snapshot(client).late, 81, "client {client}");
    }
}

/// The host tells guest 1 that the first round of this match runs, and has begun so long ago.
fn tells_of_match(clients: &mut Clients, match_no: u16, ago: Duration) {
    let record = state(clients, 0).stage().cloned().expect("there is a match");
    let now = clients.session(0).room_time(clients.local(0)).as_micros();
    let ago = u64::try_from(ago.as_micros()).expect("seconds");
    let starts_at = RoomTime::from_micros(now - ago);
    let stage = Stage::Round { starts_at, roster: (0..3).map(player).collect() };
    let round = RoundId { match_no, round_no: 1 };
    let stage = Some(StageRecord { round, step: 99, next_at: None, stage, ..record });
    clients.forge(0, 1, Channel::Control, &Message::Delta(Delta { stage, ..Delta::default() }));
    let held = state(clients, 1).stage().cloned().expect("there is a match");
    assert_eq!(held.round, round, "it is deceived");
    assert_eq!(held.step, 99, "it is deceived");
}

/// The guest believes that the round is over, and closes its count or even reveals it. Later it learns the truth.
#[test]
fn the_host_makes_an_honest_guest_contradict_itself() {
    for (ago, is_sealed) in [(16 * SECOND, false), (17 * SECOND, true)] {
        let mut clients = playing();
        tells_of_match(&mut clients, 1, ago);
        assert!(clients.session(1).writer(ROUND).is_some_and(Writer::is_closed), "it is deceived");
        assert_eq!(state(&clients, 1).is_sealed(ROUND, player(1)), is_sealed);

        for _ in 0..16 {
            clients.press(1, Direction::Left, 2);
            clients.pass(SECOND);
        }
        clients.pass(Duration::from_secs(3));

        for client in 0..3 {
            assert_eq!(state(&clients, client).contradicted(ROUND).next(), None, "client {client}");
            assert!(presses(&clients, client, player(1)) > 0, "client {client}");
        }
    }
}

/// The guest's state loses the first match, and the others remember what the guest has pressed there.
#[test]
fn the_host_shows_an_honest_guest_another_match_and_takes_it_back() {
    for pause in [None, Some(2 * limits::OWN_ENTRIES)] {
        let mut clients = playing();
        if let Some(pause) = pause {
            clients.pass(16 * SECOND);
            clients.control(0, Control::Hold);
            clients.pass(pause);
        }

        tells_of_match(&mut clients, 2, Duration::ZERO);
        clients.pass(10 * SECOND);
        assert!(clients.events(1).contains(&GameEvent::StartedOver));

        clients.press(1, Direction::Left, 1);
        tells_of_match(&mut clients, 1, 16 * SECOND);
        clients.pass(10 * SECOND);

        for client in 0..3 {
            let contradicted = state(&clients, client).contradicted(ROUND).next();
            assert_eq!(contradicted, None, "client {client}, {pause:?}");
            let expected = if pause.is_none() { 2 } else { 1 };
            assert_eq!(
                presses(&clients, client, player(1)),
                expected,
                "client {client}, {pause:?}"
            );
        }
    }
}

/// The guest starts over after about six seconds, which may be after it has closed its count and before it reveals it.
#[test]
fn the_host_shows_an_honest_guest_the_end_of_a_round_that_nobody_else_plays() {
    for ago in 8..=11 {
        let mut clients = playing();
        tells_of_match(&mut clients, 2, ago * SECOND);
        clients.pass(10 * SECOND);
        assert!(clients.events(1).contains(&GameEvent::StartedOver));
        assert_eq!(state(&clients, 1).digest(), state(&clients, 0).digest(), "{ago} s");
    }
}

/// Groups that were partitioned for long can have played the same matches one after the other. What its former
/// group did is lost, and the player plays them again.
#[test]
fn an_honest_guest_plays_a_round_that_it_has_played_with_another_group() {
    let mut clients = playing();
    tells_of_match(&mut clients, 3, 17 * SECOND);
    let again = RoundId { match_no: 3, round_no: 1 };
    assert!(state(&clients, 1).is_sealed(again, player(1)), "it has played it");

    clients.pass(10 * SECOND);
    assert!(clients.events(1).contains(&GameEvent::StartedOver));

    for control in [Control::EndMatch, Control::ToLobby, Control::Start, Control::EndMatch] {
        clients.control(0, control);
    }
    clients.control(0, Control::ToLobby);
    clients.pass(limits::OWN_ENTRIES);
    clients.control(0, Control::Start);
    clients.pass(4 * SECOND);

    clients.press(1, Direction::Left, 1);
    clients.pass(SECOND);

    assert_eq!(state(&clients, 0).count(again, replica(1)), (0, 1));
}
