//! The catch-up: a player that was away tells the host what it knows. A stranger has nothing to tell,
//! and a member is believed within bounds.

use std::time::Duration;

use game::delta::{Delta, RoundDelta, Section};
use game::message::Message;
use game::settings::Settings;
use game::stage::{RoundId, Stage, StageRecord};
use game::{Control, Phase, limits};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::term::Term;
use seesaw_protocol::time::RoomTime;
use seesaw_room::Connection;
use sessions::Clients;
use sessions::clients::{key, player};
use sessions::entries;

use super::{
    ROUND, bring, commitment, count, counts, hello, impostor, nobodies_below, playing, presses,
    refusals, replica, returning_guest, state, term, told,
};
use crate::{SECOND, removed_by, started};

/// A stage that an earlier host can have called, but for what a test changes in it.
fn record(round: RoundId, stage: Stage) -> StageRecord {
    let term = Term { number: 0, host: replica(1) };
    StageRecord::new(round, term, 9, Settings::default(), stage)
}

fn stage(round: RoundId, stage: Stage) -> Delta {
    Delta { stage: Some(record(round, stage)), ..Delta::default() }
}

fn endless(match_no: u16, round: u8) -> Delta {
    let starts_at = RoomTime::from_micros(u64::MAX);
    stage(
        RoundId { match_no, round_no: round },
        Stage::Round { starts_at, roster: vec![player(1)] },
    )
}

/// A stranger connects and brings this. Nothing of it may reach the host's state, but that the
/// stranger itself is now a newcomer.
fn assert_worthless(delta: Delta) -> Clients {
    let mut clients = playing();
    let stranger = impostor(&mut clients, 7, 0);
    let before = state(&clients, 0);
    bring(&mut clients, stranger, delta);
    assert_eq!(state(&clients, 0), before);
    clients.pass(SECOND);
    for client in 0..3 {
        let connection = clients.snapshot(client).connection;
        assert_eq!(connection, Connection::Connected { server: true }, "client {client}");
    }
    clients
}

#[test]
fn a_stranger_removes_a_guest_and_then_the_host() {
    assert_worthless(removed_by(7, &[1, 0]));
}

#[test]
fn a_stranger_calls_a_countdown_without_end() {
    let mut clients = assert_worthless(endless(101, 255));
    clients.pass(16 * SECOND);
    assert!(matches!(clients.snapshot(0).phase, Phase::Result { .. }), "the round goes on");
    clients.control(0, Control::ToLobby);
    assert_eq!(clients.snapshot(1).phase, Phase::Lobby);
}

#[test]
fn a_stranger_uses_up_the_numbers_of_matches() {
    let mut clients = playing();
    let stranger = impostor(&mut clients, 7, 0);

    for jump in 1..=40 {
        let round = RoundId { match_no: 1 + jump * 100, round_no: 0 };
        if clients.link(0, stranger).is_some() {
            bring(&mut clients, stranger, stage(round, Stage::Lobby));
        }
    }

    assert_eq!(clients.snapshot(0).match_no, 1);
}

#[test]
fn a_stranger_enters_phantom_players_with_presses() {
    let members = (100..160).map(|index| entries::member(player(index), 7)).collect();
    let presses = (100..160).map(|index| count(replica(index), 9, 9)).collect();
    assert_worthless(Delta {
        room: RoomDelta { members, ..RoomDelta::default() },
        ..counts(ROUND, presses)
    });
}

/// Presses of players who are not members count for nobody, wherever they come from.
#[test]
fn a_guest_brings_presses_of_nobodies() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let before = state(&clients, 0);
    let presses = (100..150).map(|index| count(replica(index), 5, 5)).collect();
    bring(&mut clients, guest, counts(ROUND, presses));
    assert_eq!(state(&clients, 0), before);
}

/// The players with the highest ids would have no counts in this round.
#[test]
fn a_stranger_fills_the_bound_on_commitments_during_the_countdown() {
    let mut clients = started(3, 1_000);
    let stranger = impostor(&mut clients, 7, 0);
    let nobodies: Vec<_> = nobodies_below(player(0)).take(limits::MEMBERS).collect();

    for part in nobodies.chunks(64) {
        let commitments = part.iter().map(|&(_, key)| commitment(key, 0, 1)).collect();
        let round = RoundDelta { commitments, ..RoundDelta::new(ROUND) };
        bring(&mut clients, stranger, Delta { rounds: vec![round], ..Delta::default() });
    }

    clients.pass(3 * SECOND);
    for client in 0..3 {
        clients.press(client, game::Direction::Left, client + 1);
    }
    clients.pass(15 * SECOND);

    for client in 0..3 {
        for other in 0..3 {
            let heard = presses(&clients, client, player(other));
            assert_eq!(heard, other as u64 + 1, "client {client} of {other}");
        }
    }
}

#[test]
fn a_stranger_makes_a_message_that_the_host_cannot_pass_on() {
    let roster = (0..2_030).map(PlayerId::from_random).collect();
    let starts_at = RoomTime::from_micros(0);
    let round = RoundId { match_no: 2, round_no: 1 };
    assert_worthless(stage(round, Stage::Round { starts_at, roster }));
}

#[test]
fn a_guest_that_was_away_brings_a_stage_that_cannot_be() {
    let soon = |clients: &Clients| clients.session(0).room_time(clients.local(0));
    let roster = vec![player(1)];
    let many: Vec<PlayerId> = (0..2_030).map(PlayerId::from_random).collect();
    let next = |round| RoundId { match_no: 2, round_no: round };
    let at = |starts_at, roster: &[PlayerId]| Stage::Round { starts_at, roster: roster.to_vec() };
    let now = soon(&playing());
    for (what, delta) in [
        ("a round that the match does not have", stage(next(4), at(now, &roster))),
        ("round 255", stage(next(255), at(now, &roster))),
        ("a round with the number of the lobby", stage(next(0), at(now, &roster))),
        ("a lobby with the number of a round", stage(next(1), Stage::Lobby)),
        ("a result of the lobby", stage(next(0), Stage::Result)),
        ("a podium of a later round", stage(next(2), Stage::Podium { last: 3 })),
        ("a podium without two rounds", stage(next(2), Stage::Podium { last: 0 })),
        ("a start in a minute", stage(next(1), at(now + 60 * SECOND, &roster))),
        ("no start ever", endless(2, 1)),
        ("more players than there can be", stage(next(1), at(now, &many))),
        ("a match after the next", stage(RoundId { match_no: 3, round_no: 0 }, Stage::Lobby)),
    ] {
        let mut clients = playing();
        let guest = returning_guest(&mut clients);
        let before = clients.session(0).state().stage().cloned();

        bring(&mut clients, guest, delta);

        assert_eq!(clients.session(0).state().stage().cloned(), before, "{what}");
    }
}

/// A group that was partitioned from this host let a player in, removed it, and began the next match.
#[test]
fn an_honest_guest_that_was_away_brings_what_its_group_did() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let lobby = RoundId { match_no: 2, round_no: 0 };
    let entered = entries::member(player(99), 3);
    let delta = Delta {
        room: RoomDelta {
            members: vec![entered],
            removals: removed_by(2, &[99]).room.removals,
            ..stage(lobby, Stage::Lobby).room
        },
        ..stage(lobby, Stage::Lobby)
    };

    bring(&mut clients, guest, delta);

    let held = state(&clients, 0);
    assert_eq!(held.stage().map(|record| record.round), Some(lobby));
    assert!(held.remembers(entered.player));
    assert!(held.is_removed(entered.player));
}

#[test]
fn a_guest_that_was_away_enters_phantoms_until_the_game_is_full() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);

    let members = (100..240).map(|index| entries::member(player(index), 3)).collect();
    bring(&mut clients, guest, Delta::from(RoomDelta { members, ..RoomDelta::default() }));
    assert_eq!(state(&clients, 0).remembered(), PLAYERS);

    let newcomer = clients.join(sessions::clients::config(50, seesaw_room::Opening::Join), SECOND);
    clients.pass(SECOND);
    let connection = clients.snapshot(newcomer).connection;
    assert_eq!(connection, Connection::Connected { server: true });
}

#[test]
fn a_guest_that_was_away_takes_the_last_seat_that_a_number_has() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let member = entries::member(player(99), u32::MAX);
    bring(
        &mut clients,
        guest,
        Delta::from(RoomDelta { members: vec![member], ..RoomDelta::default() }),
    );
    assert!(state(&clients, 0).next_seat() < 1_000);
}

/// Guests believe in no higher seat, so they would not know the next player who joins.
#[test]
fn a_guest_that_was_away_takes_the_last_seat_that_can_be() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let member = entries::member(player(99), limits::SEATS);

    bring(
        &mut clients,
        guest,
        Delta::from(RoomDelta { members: vec![member], ..RoomDelta::default() }),
    );
    assert!(state(&clients, 0).is_member(member.player), "it is believed");

    let newcomer = clients.join(sessions::clients::config(50, seesaw_room::Opening::Join), SECOND);
    clients.pass(SECOND);
    let connection = clients.snapshot(newcomer).connection;
    assert_eq!(connection, Connection::Connected { server: true });
    assert!(state(&clients, 1).is_member(player(50)));
}

/// It may bring the next match. It may not do so in each part of each of its answers.
#[test]
fn a_guest_that_was_away_uses_up_the_numbers_of_matches() {
    let mut clients = playing();
    let mut guest = returning_guest(&mut clients);

    for incarnation in 2..6 {
        bring(&mut clients, guest, Delta::default());
        clients.vanish(guest);
        clients.pass(Duration::from_secs(3));
        guest = impostor(&mut clients, 2, incarnation);
        let sections = vec![(Section::Stage, 0xbad)];
        let term = term(&clients);
        super::send_digest(&mut clients, guest, term, sections);
        for _ in 1..limits::ANSWER_PARTS {
            let match_no = clients.snapshot(0).match_no + 1;
            let delta = stage(RoundId { match_no, round_no: 0 }, Stage::Lobby);
            clients.forge(guest, 0, Channel::Control, &Message::Push { delta, last: false });
        }
    }

    let match_no = u32::from(clients.snapshot(0).match_no);
    assert!(match_no <= limits::MATCHES.burst + 30, "{match_no}");
    assert!(match_no > 2, "it is believed at first");
}

/// A host that is alone believes a member's stage of a later match. Only the latest rounds have room.
#[test]
fn a_guest_that_was_away_fills_the_rounds_of_a_host_that_is_alone() {
    let mut clients = playing();
    clients.vanish(1);
    clients.pass(2 * SECOND);
    let returned = returning_guest(&mut clients);
    let last = RoundId { match_no: u16::MAX, round_no: 1 };
    let rounds = (1..=10).flat_map(|round| {
        [u16::MAX - 1, u16::MAX].map(|match_no| {
            let id = RoundId { match_no, round_no: round };
            let writer = entries::writer(id, replica(2)).expect("it is a player");
            let commitments = vec![entries::commitment(&writer)];
            RoundDelta { commitments, ..RoundDelta::new(id) }
        })
    });
    let delta = Delta { rounds: rounds.collect(), ..stage(last, Stage::Result) };

    bring(&mut clients, returned, delta);

    let rounds: Vec<RoundId> = clients.session(0).state().rounds().collect();
    assert!(rounds.iter().all(|round| round.match_no == 1), "{rounds:?}");
}

#[test]
fn a_guest_that_was_away_sends_its_answer_again_and_again() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    bring(&mut clients, guest, Delta::default());
    let before = state(&clients, 0);
    let delta = removed_by(2, &[1]);

    clients.forge(guest, 0, Channel::Control, &Message::Push { delta: delta.clone(), last: true });
    assert_eq!(state(&clients, 0), before, "nothing was asked");

    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    bring(&mut clients, guest, Delta::default());
    bring(&mut clients, guest, delta);
    assert!(!state(&clients, 0).is_removed(player(1)), "it was caught up already");
}

#[test]
fn a_guest_that_was_away_never_ends_its_answer() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    clients.forget(0);
    let sections = vec![(Section::Members, 1)];
    let term = term(&clients);
    super::send_digest(&mut clients, guest, term, sections);
    let part = Message::Push { delta: Delta::default(), last: false };

    for _ in 0..1_000 {
        if clients.link(0, guest).is_none() {
            break;
        }
        clients.forge(guest, 0, Channel::Control, &part);
    }

    assert!(clients.link(0, guest).is_none(), "an answer has an end");
    assert!(!told(&clients, 0).is_empty());
    assert!(!refusals(&clients, 0).is_empty());
}

#[test]
fn a_stranger_uses_up_the_places_with_ids_that_come_and_go() {
    let mut clients = Clients::connected(2);
    for index in 2..=PLAYERS {
        let client =
            clients.join(sessions::clients::config(index, seesaw_room::Opening::Join), SECOND);
        clients.control(client, Control::Leave);
    }
    let newcomer = clients.join(sessions::clients::config(400, seesaw_room::Opening::Join), SECOND);
    clients.pass(SECOND);
    let connection = clients.snapshot(newcomer).connection;
    assert_eq!(connection, Connection::Connected { server: true });
}

#[test]
fn somebody_who_knows_an_id_uses_up_its_incarnations() {
    let mut clients = playing();
    clients.vanish(2);
    clients.pass(Duration::from_secs(4));
    clients.forget(0);
    let client = clients.join_mute(sessions::clients::config(2, seesaw_room::Opening::Join));
    let term = Some(term(&clients));
    clients.greet(client, 0, &hello(key(2), u16::MAX, term));
    assert!(clients.link(0, client).is_none(), "{:?}", clients.events(0));
}
