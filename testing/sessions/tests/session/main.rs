//! Tests of several real sessions on a perfect network: matches, changes of host, refusals and statistics. They need the
//! network of `practice`, which depends on `game`, so they have a package of their own.

mod absences;
mod announced;
mod attacks;
mod away;
mod away_host;
mod connections;
mod crowd_traffic;
mod drifted_groups;
mod fast_presses;
mod gestures;
mod host_change;
mod idle_traffic;
mod later_versions;
mod links;
mod live_delivery;
mod live_pace;
mod meetings;
mod one_code;
mod one_result;
mod partitioned_groups;
mod party;
mod party_balance;
mod pauses;
mod reception;
mod refusals;
mod released;
mod results;
mod slow_host;
mod snapshot;
mod statistics;
mod teams_and_twists;
mod whole_match;

use std::time::Duration;

use game::delta::Delta;
use game::stage::RoundId;
use game::{Control, Direction, Phase};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::Replica;
use seesaw_protocol::term::Term;
use sessions::clients::player;
use sessions::{Clients, entries};

const SECOND: Duration = Duration::from_secs(1);

const ROUND: RoundId = RoundId { match_no: 1, round_no: 1 };

fn replica(index: usize) -> Replica {
    Replica { player: player(index), incarnation: 0 }
}

/// Removals that a player has signed, as the host of a term before that of client 0.
fn removed_by(host: usize, players: &[usize]) -> Delta {
    let term = Term { number: 0, host: replica(host) };
    let removals = players.iter().map(|&index| entries::removal(player(index), term)).collect();
    Delta::from(RoomDelta { removals, ..RoomDelta::default() })
}

/// So many clients, so many milliseconds after the host has started the match. The first round begins after 3,400.
fn started(players: usize, millis: u64) -> Clients {
    let mut clients = Clients::connected(players);
    clients.control(0, Control::Start);
    clients.pass(Duration::from_millis(millis));
    clients
}

/// A host (client 0) and two guests, a second into the first round, each with one press.
fn playing() -> Clients {
    let mut clients = started(3, 4_400);
    for client in 0..3 {
        clients.press(client, Direction::Right, 1);
    }
    clients.pass(Duration::from_millis(20));
    clients
}

/// Lets time pass until a client shows a result, for so many seconds at most.
fn await_result(clients: &mut Clients, client: usize, seconds: u32) {
    let has_result = |it: &Clients| matches!(it.snapshot(client).phase, Phase::Result { .. });
    clients.pass_until("the result", seconds * SECOND, has_result);
}

/// Clients at the result of the first of three rounds, in which player 1 has won two points. The pause
/// has just begun.
fn at_result(players: usize) -> Clients {
    let mut clients = started(players, 3_450);
    clients.press(1, Direction::Right, 2);
    clients.press(1, Direction::Left, 2);
    await_result(&mut clients, 0, 20);
    clients
}

/// The time until the pause ends by itself, as a client knows it.
fn left(clients: &Clients, client: usize) -> Duration {
    let session = clients.session(client);
    let next_at = session.state().stage().and_then(|record| record.next_at);
    let now = session.room_time(clients.local(client));
    next_at.expect("the pause ends by itself").saturating_since(now)
}

/// Lets players say that they are ready.
fn ready(clients: &mut Clients, players: &[usize]) {
    for &client in players {
        clients.control(client, Control::Ready(true));
    }
}
