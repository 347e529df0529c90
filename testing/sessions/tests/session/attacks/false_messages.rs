//! False messages of every kind, from each player to each other one. The sender follows the protocol
//! otherwise. So the others must agree afterwards, whatever they were told.

use std::sync::LazyLock;
use std::time::Duration;

use game::delta::{Delta, Digest};
use game::message::{Message, Report, Vote};
use game::settings::Settings;
use game::stage::{RoundId, Stage, StageRecord};
use game::{Control, Direction};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Present, Refusal};
use seesaw_protocol::term::{Claim, Term};
use seesaw_room::Connection;
use sessions::clients::player;
use sessions::{Clients, entries};

use super::{ROUND, replica, state, term};
use crate::SECOND;

/// The players. The number after the last one is nobody's.
const PLAYERS: usize = 4;

/// How many sequences of false messages are tried.
const SEQUENCES: u32 = 2_000;

/// A game in the lobby, in a round, and after it.
fn situations() -> [Clients; 3] {
    let lobby = Clients::connected(PLAYERS);
    let mut round = lobby.clone();
    round.control(0, Control::Start);
    round.pass(Duration::from_millis(4_400));
    for client in 0..PLAYERS {
        round.press(client, Direction::Right, 1);
    }
    let mut result = round.clone();
    result.pass(15 * SECOND);
    [lobby, round, result]
}

/// The false messages of a player, with its own signature wherever one is needed.
fn false_messages(clients: &Clients, from: usize) -> Vec<Message> {
    let mut messages = vec![
        Message::Room(RoomMessage::Bye),
        Message::Room(RoomMessage::HandOver),
        Message::CountClosed { round: ROUND, hash: None },
        Message::Reveal { round: ROUND, hash: None },
        Message::Pull { sections: Vec::new(), everything: true },
        Message::Vote { pause: ROUND, vote: Vote::Ready },
        Message::Vote { pause: ROUND, vote: Vote::Hold },
    ];
    messages.extend(refusals().map(|it| Message::Room(RoomMessage::Refused(it))));
    for players in [&[] as &[usize], &[0], &[1], &[1, 2], &[3, 2, 1, 0], &[0, 1, 2, 3, 4]] {
        let present = |&it: &usize| Present { player: player(it), round_trip_ms: None };
        let players = players.iter().map(present).collect();
        messages.push(Message::Presence(Report { players, ..Report::default() }));
    }
    for term in false_terms(clients) {
        let claim = claim(term, from);
        messages.extend([
            Message::Room(RoomMessage::Claim(claim)),
            Message::Room(RoomMessage::Suspect(term)),
            Message::Room(RoomMessage::Digest(Some(claim))),
            Message::Digest(Digest { sections: Vec::new() }),
        ]);
    }
    for delta in false_deltas(clients, from) {
        messages.push(Message::Push { delta: delta.clone(), last: true });
        messages.push(Message::Delta(delta));
    }
    messages
}

fn refusals() -> impl Iterator<Item = Refusal> {
    use Refusal::{
        Closed, Flood, Full, Malformed, Misconduct, NotHost, OtherRoom, Removed, Uninvited,
    };
    let plain =
        [Closed, Flood, Full, Malformed, Misconduct, NotHost, OtherRoom, Removed, Uninvited];
    plain.into_iter().chain([Refusal::Version { ours: 99 }])
}

/// Terms of all players and of nobody, in which they do not host.
fn false_terms(clients: &Clients) -> Vec<Term> {
    let known = term(clients);
    let hosts = (0..=PLAYERS).map(replica).chain([Replica { incarnation: 1, ..known.host }]);
    let terms =
        hosts.flat_map(|host| [0, 1, 500].map(|more| Term { number: known.number + more, host }));
    terms.filter(|&term| term != known).collect()
}

fn claim(term: Term, from: usize) -> Claim {
    Claim { term, signed_by: entries::sign(player(from), term.statement()) }
}

fn false_deltas(clients: &Clients, from: usize) -> Vec<Delta> {
    let mut deltas = Vec::new();
    for term in false_terms(clients) {
        deltas.push(Delta::from(RoomDelta {
            claim: Some(claim(term, from)),
            ..RoomDelta::default()
        }));
    }
    for other in (0..=PLAYERS).map(player) {
        let removals = vec![entries::removal(other, Term { host: replica(from), ..term(clients) })];
        deltas.push(Delta::from(RoomDelta { removals, ..RoomDelta::default() }));
        deltas.push(Delta::from(RoomDelta {
            members: vec![entries::member(other, 7)],
            ..RoomDelta::default()
        }));
    }
    let known = term(clients);
    let starts_at = clients.session(0).room_time(clients.local(0)) + 3 * SECOND;
    let roster: Vec<PlayerId> = vec![player(0), player(1)];
    let stages = [
        Stage::Lobby,
        Stage::Round { starts_at, roster },
        Stage::Result,
        Stage::Podium { last: 3 },
    ];
    for (match_no, round) in [(1, 0), (1, 1), (1, 3), (2, 0), (2, 1)] {
        for stage in &stages {
            let round = RoundId { match_no, round_no: round };
            let record = StageRecord::new(round, known, 99, Settings::default(), stage.clone());
            deltas.push(Delta { stage: Some(record), ..Delta::default() });
        }
    }
    deltas
}

fn removes_somebody(message: &Message) -> bool {
    matches!(message, Message::Delta(delta) | Message::Push { delta, .. } if !delta.room.removals.is_empty())
}

/// Whether a host ends a player's game with this message. If it asks for something that it does not want,
/// it refuses the answer.
fn dismisses(message: &Message, is_receiver: bool, player: PlayerId) -> bool {
    match message {
        Message::Room(RoomMessage::Refused(_)) | Message::Pull { .. } => is_receiver,
        Message::Delta(delta) | Message::Push { delta, .. } => {
            delta.room.removals.iter().any(|removal| removal.player == player)
        }
        _ => false,
    }
}

/// Sends the messages, and expects that half a minute later the other players have one host and one state.
/// The page of the sender may vanish before.
fn assert_agreement(
    mut clients: Clients,
    from: usize,
    messages: &[(usize, &Message, Duration)],
    vanishes: bool,
) {
    for &(to, message, time) in messages {
        if clients.link(to, from).is_some() {
            let is_live = matches!(message, Message::Room(RoomMessage::Suspect(_)));
            clients.forge(
                from,
                to,
                if is_live { Channel::Live } else { Channel::Control },
                message,
            );
            clients.pass(time);
        }
    }
    if vanishes {
        clients.vanish(from);
    }
    clients.pass(20 * SECOND);
    // Something may be on its way at any moment.
    let what = format!("the others agree after player {from} said {messages:?}");
    clients.pass_until(&what, 10 * SECOND, |clients| {
        let connection = |client| clients.snapshot(client).connection;
        let is_dismissed = |client| {
            matches!(connection(client), Connection::Ended(_))
                && messages.iter().any(|&(to, it, _)| dismisses(it, to == client, player(client)))
        };
        let others = (0..PLAYERS).filter(|&it| it != from && !is_dismissed(it));
        let others: Vec<usize> = others.collect();
        let is_there = |&it: &usize| it != from || !vanishes;
        let hosts = (0..PLAYERS).filter(is_there).filter(|&it| clients.session(it).is_host());
        // A host may dismiss everybody, and leave.
        (others.is_empty() || hosts.count() == 1)
            && others.iter().all(|&it| {
                connection(it) == Connection::Connected { server: true }
                    && state(clients, it) == state(clients, others[0])
            })
    });
}

#[test]
fn one_false_message_parts_nobody_from_the_others() {
    for clients in situations() {
        // The host, its successor and another guest speak to each other.
        for (from, to) in [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)] {
            for message in false_messages(&clients, from) {
                // A guest leaves a host for good if that host says that it was itself removed.
                if from == 0 && dismisses(&message, false, player(0)) {
                    continue;
                }
                assert_agreement(clients.clone(), from, &[(to, &message, Duration::ZERO)], false);
            }
        }
    }
}

proptest! {
    // The same sequences in each run.
    #![proptest_config(ProptestConfig {
        cases: SEQUENCES,
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn several_false_messages_part_nobody_from_the_others(
        situation in any::<Index>(),
        from in 0..PLAYERS,
        said in vec((1..PLAYERS, any::<Index>(), 0..2_000_u64), 2..6),
        vanishes in any::<bool>(),
    ) {
        static SITUATIONS: LazyLock<[Clients; 3]> = LazyLock::new(situations);
        let clients = situation.get(&*SITUATIONS);
        let mut all = false_messages(clients, from);
        // A host parts its guests if it tells them of different removals.
        all.retain(|message| !removes_somebody(message));
        let message = |(other, index, millis): &(usize, Index, u64)| {
            ((from + other) % PLAYERS, index.get(&all), Duration::from_millis(*millis))
        };
        let messages: Vec<_> = said.iter().map(message).collect();

        assert_agreement(clients.clone(), from, &messages, vanishes);
    }
}
