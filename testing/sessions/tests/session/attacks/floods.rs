//! Floods: a message that is small for its sender and large for others.

use std::time::Duration;

use game::commitment::{Seal, SealHash};
use game::delta::{Delta, Digest, RoundDelta, Section};
use game::gesture::{Gesture, Reaction};
use game::limits::{self, INCARNATIONS, Rate};
use game::message::{self, Message, Report, Verdict, Vote};
use game::stage::RoundId;
use game::{Control, Direction, Writer};
use seesaw_proof::chain::Element;
use seesaw_proof::key::Secret;
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Refusal};
use seesaw_room::RefusalReason;
use sessions::clients::{key, player};
use sessions::{Clients, entries};

use super::{
    ROUND, commitment, impostor, playing, refusals, replica, returning_guest, told, try_forge,
};
use crate::{SECOND, started};

/// A guest sends the host the same message `times` times, as long as it has a link. Returns how many of them
/// the host has received.
fn flood(
    clients: &mut Clients,
    guest: usize,
    channel: Channel,
    message: &Message,
    times: usize,
) -> usize {
    clients.forget(0);
    for received in 0..times {
        if clients.link(0, guest).is_none() {
            return received;
        }
        clients.forge(guest, 0, channel, message);
    }
    times
}

/// The flood must end with the link at this bound, and the sender is told why. Each message may bring about
/// so many `answers`.
fn assert_refused(channel: Channel, message: &Message, bound: Rate, answers: usize) {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let received = flood(&mut clients, guest, channel, message, 20_000);
    let burst = usize::try_from(bound.burst).expect("small");
    assert!(received <= burst + 1, "{received} times {message:?}");
    assert!(told(&clients, 0).contains(&Refusal::Flood), "{message:?}");
    // Others are told that the guest is gone.
    let sent = clients.sent(0).len();
    assert!(sent <= answers * burst + 16, "{sent} messages for {message:?}");
}

#[test]
fn a_guest_has_everything_sent_again_and_again() {
    let sections = vec![Section::Stage, Section::Members, Section::Profiles];
    let pull = Message::Pull { sections, everything: true };
    assert_refused(Channel::Control, &pull, limits::PULLS, 1);
}

#[test]
fn a_guest_has_twenty_thousand_pings_answered() {
    let ping = Message::Room(RoomMessage::Ping { nonce: 1, round_trip_ms: None });
    assert_refused(Channel::Live, &ping, limits::PINGS, 1);
}

#[test]
fn a_guest_has_digests_compared_without_end() {
    let digest = Digest { sections: vec![(Section::Stage, 1)] };
    assert_refused(Channel::Control, &Message::Digest(digest), limits::DIGESTS, 1);
    // Each is answered with the term and the connected players.
    assert_refused(Channel::Control, &Message::Room(RoomMessage::Digest(None)), limits::DIGESTS, 2);
}

#[test]
fn a_guest_sends_messages_that_need_no_answer() {
    let presence = Message::Presence(Report::default());
    assert_refused(Channel::Control, &presence, limits::MESSAGES, 0);
    let pong = Message::Room(RoomMessage::Pong {
        nonce: 7,
        now: seesaw_protocol::time::RoomTime::from_micros(0),
    });
    assert_refused(Channel::Live, &pong, limits::MESSAGES, 0);
    assert!(usize::try_from(limits::MESSAGES.burst).expect("small") < limits::INPUT_QUEUE);
}

#[test]
fn a_guest_votes_reacts_and_warms_up_without_end() {
    let vote = Message::Vote { pause: ROUND, vote: Vote::Hold };
    assert_refused(Channel::Control, &vote, limits::VOTES, 0);
    let warm_up = Gesture::WarmUp { positive: u32::MAX, negative: 0 };
    assert_refused(Channel::Live, &Message::Gesture(warm_up), limits::GESTURES, 0);
    let react = Gesture::React(Reaction::try_from(0).expect("the first of six"));
    assert_refused(Channel::Live, &Message::Gesture(react), limits::REACTIONS, 0);
}

#[test]
fn a_guest_sends_notices_without_end() {
    let closed = Message::CountClosed { round: ROUND, hash: None };
    let reveal = Message::Reveal { round: ROUND, hash: None };
    let scores = SealHash::of_scores(&[]);
    let verdict = Message::Verdict(Verdict { scores, missing: Vec::new(), complete: Vec::new() });
    for notice in [closed, reveal, verdict, Message::GoingAway] {
        assert_refused(Channel::Control, &notice, limits::NOTICES, 0);
    }
}

#[test]
fn an_honest_host_repeats_its_notices_more_often_than_a_guest_may() {
    let mut clients = playing();
    let reveal = Message::Reveal { round: ROUND, hash: None };

    for _ in 0..=limits::NOTICES.burst {
        clients.forge(0, 1, Channel::Control, &reveal);
    }

    assert_eq!(refusals(&clients, 1), []);
}

/// Beyond the burst, an attacker has as much as an honest peer.
#[test]
fn a_guest_stays_just_below_the_bounds() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let sections = vec![Section::Stage, Section::Members, Section::Profiles];
    let pull = Message::Pull { sections, everything: true };

    for _ in 0..60 {
        let pulls = usize::try_from(limits::PULLS.per_second).expect("small");
        flood(&mut clients, guest, Channel::Control, &pull, pulls);
        let pings = usize::try_from(limits::PINGS.per_second).expect("small") - 2;
        flood(
            &mut clients,
            guest,
            Channel::Live,
            &Message::Room(RoomMessage::Ping { nonce: 1, round_trip_ms: None }),
            pings,
        );
        clients.pass(SECOND);
    }

    assert!(clients.link(0, guest).is_some(), "nothing that an honest peer could need is refused");
}

/// The answers are large, so that this bound is reached before that of the pulls.
#[test]
fn a_guest_is_answered_with_more_bytes_than_the_bound() {
    let mut clients = started(100, 20_000);
    clients.control(0, Control::Next);
    clients.pass(5 * SECOND);
    let guest = returning_guest(&mut clients);
    let mut sections = vec![Section::Stage, Section::Members, Section::Profiles];
    for round in [ROUND, RoundId { round_no: 2, ..ROUND }] {
        sections.extend([Section::Commitments(round), Section::Counts(round)]);
    }
    let pull = Message::Pull { sections, everything: true };

    let mut bytes = 0;
    while clients.link(0, guest).is_some() {
        clients.forget(0);
        clients.forge(guest, 0, Channel::Control, &pull);
        let pushes =
            clients.sent(0).iter().filter(|sent| matches!(sent.message, Message::Push { .. }));
        bytes += pushes
            .map(|sent| message::encode(&sent.message).expect("it was sent").len())
            .sum::<usize>();
    }

    let burst = usize::try_from(limits::ANSWER_BYTES.burst).expect("small");
    assert!(bytes <= burst, "{bytes}");
    assert!(bytes > burst - burst / 16, "another bound came first, at {bytes} bytes");
}

/// Each can cost the host 8,192 hashes.
#[test]
fn a_guest_has_false_proofs_checked_again_and_again() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let digest = Digest { sections: vec![(Section::Counts(ROUND), 0)] };
    clients.forge(guest, 0, Channel::Control, &Message::Digest(digest));
    let seal = Seal { replica: replica(2), unused: 9, element: Element::from([7; 8]) };
    let round =
        RoundDelta { seals: vec![seal; limits::FALSE_PROOFS_CHECKED], ..RoundDelta::new(ROUND) };
    let delta = Delta { rounds: vec![round], ..Delta::default() };
    let parts = usize::try_from(limits::ANSWER_PARTS).expect("small");

    flood(&mut clients, guest, Channel::Control, &Message::Push { delta, last: false }, parts);

    assert!(clients.link(0, guest).is_none());
    assert_eq!(told(&clients, 0), [Refusal::Flood]);
}

/// The seals cost nothing but a hash for each press that they declare. To connect again does not help the guest.
#[test]
fn a_guest_has_the_host_compute_hashes_without_end() {
    let mut clients = playing();
    clients.vanish(2);
    let incarnations = 80;
    let seal = |incarnation| {
        let replica = Replica { player: player(2), incarnation };
        Seal { replica, unused: 4_000, element: Element::default() }
    };
    let seals = (1..=incarnations).map(seal).collect();
    let message = of_round(RoundDelta { seals, ..RoundDelta::new(ROUND) });

    for (again, refusals) in [(0, &[][..]), (1, &[Refusal::Flood])] {
        let guest = impostor(&mut clients, 2, incarnations + again);
        flood(&mut clients, guest, Channel::Control, &message, 6);
        assert_eq!(told(&clients, 0), refusals);
    }
}

fn of_round(round: RoundDelta) -> Message {
    Message::Delta(Delta { rounds: vec![round], ..Delta::default() })
}

/// The others must stay with their host.
fn assert_followed(clients: &Clients) {
    assert_eq!(clients.snapshot(1).host, Some(player(0)));
    assert!(!refusals(clients, 1).contains(&RefusalReason::Flood));
}

/// The host passes each change on. It has other things to say as well.
#[test]
fn a_guest_has_the_host_flood_the_others_with_seals() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let own = Replica { player: player(2), incarnation: 1 };
    let writer = Writer::new(ROUND, own, &Secret([9; 32]), 60 * SECOND);
    let commitments = vec![entries::commitment(&writer)];
    let round = RoundDelta { commitments, ..RoundDelta::new(ROUND) };
    clients.forge(guest, 0, Channel::Control, &of_round(round));

    let mut left = writer.commitment().max_presses;
    for changes in [1_490, 290, 290, 290, 290] {
        for _ in 0..changes {
            left -= 1;
            let seals = writer.seal(left, 0).into_iter().collect();
            let round = RoundDelta { seals, ..RoundDelta::new(ROUND) };
            clients.forge(guest, 0, Channel::Control, &of_round(round));
        }
        for _ in 0..20 {
            clients.press(0, Direction::Right, 1);
            clients.pass(Duration::from_millis(50));
        }
    }

    assert!(clients.link(0, guest).is_some(), "it stays within its rate limit");
    assert_followed(&clients);
}

/// A commitment is greater than another one if it allows more presses.
#[test]
fn a_guest_has_the_host_flood_the_others_with_signatures() {
    let mut clients = playing();
    clients.vanish(2);
    let incarnations = 1..u16::try_from(INCARNATIONS).expect("a few");
    let guest = impostor(&mut clients, 2, incarnations.end);

    for max_presses in 1..1_200 {
        let signed = |incarnation| commitment(key(2), incarnation, max_presses);
        let commitments = incarnations.clone().map(signed).collect();
        let round = RoundDelta { commitments, ..RoundDelta::new(ROUND) };
        try_forge(&mut clients, guest, Channel::Control, &of_round(round));
        clients.pass(Duration::from_millis(20));
    }

    assert!(clients.link(0, guest).is_none(), "the flood costs its sender the link");
    assert_followed(&clients);
}

/// A guest that is asked whether the host is silent pings the host.
#[test]
fn a_guest_makes_another_one_flood_the_host_with_pings() {
    let mut clients = playing();
    clients.forget(2);
    let question = Message::Room(RoomMessage::Suspect(super::term(&clients)));
    for _ in 0..limits::SUSPICIONS.burst {
        clients.forge(1, 2, Channel::Live, &question);
    }
    let is_ping = |sent: &&sessions::clients::Sent| {
        matches!(sent.message, Message::Room(RoomMessage::Ping { .. }))
    };
    assert_eq!(clients.sent(2).iter().filter(is_ping).count(), 1);
}
