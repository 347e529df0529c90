//! The host: it relays and calls, but not everything that it says can be true.

use std::time::Duration;

use game::commitment::{Commitment, Seal};
use game::delta::{Count, Delta, LiveCount, PlacedReplica, RoundDelta};
use game::limits::{INCARNATIONS, PRESS_BURST, PRESSES_PER_SECOND};
use game::message::{self, Message};
use game::settings::Settings;
use game::stage::{RoundId, Stage, StageRecord};
use game::{Control, Direction, GameEvent, Phase, Writer, limits};
use seesaw_proof::chain::Element;
use seesaw_proof::ideal;
use seesaw_proof::key::{Secret, SignedBy};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::membership::Member;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Refusal};
use seesaw_protocol::profile::StampedProfile;
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::RoomTime;
use seesaw_room::{Connection, Input, Opening, RefusalReason};
use sessions::clients::{LiveDelivery, config, key, player};
use sessions::{Clients, entries};

use super::{
    ROUND, count, counts, nobodies_below, playing, presses, refusals, replica, state, term,
};
use crate::{SECOND, started};

/// The host tells guest 1 this.
fn tells(clients: &mut Clients, delta: Delta) {
    clients.forget(1);
    clients.forge(0, 1, Channel::Control, &Message::Delta(delta));
}

/// A guest does not know who was away with another group, so it allows the presses of one more run of the
/// round.
#[test]
fn the_host_writes_one_press_more_than_hands_can_make() {
    let mut clients = playing();
    let now = clients.session(1).room_time(clients.local(1));
    let record = clients.session(1).state().stage().cloned().expect("a round runs");
    let Stage::Round { starts_at, .. } = record.stage else { panic!("{record:?}") };
    let time = now.saturating_since(starts_at) + record.settings.round_length();
    let max_presses =
        u32::try_from(time.as_millis()).expect("seconds") * PRESSES_PER_SECOND / 1_000;
    let max_presses = max_presses + PRESS_BURST;

    // The guest helps the host, with a commitment for a round that is longer.
    let returned = Replica { player: player(2), incarnation: 1 };
    let secret = Secret([9; 32]);
    let writer = Writer::new(ROUND, returned, &secret, 60 * SECOND);
    let round =
        RoundDelta { commitments: vec![entries::commitment(&writer)], ..RoundDelta::new(ROUND) };
    tells(&mut clients, Delta { rounds: vec![round], ..Delta::default() });

    for (presses_in_all, seen) in [(max_presses + 1, 1), (max_presses, u64::from(max_presses))] {
        let count =
            writer.count(presses_in_all - 1 - 400, 400).expect("a minute has capacity for it");
        tells(&mut clients, counts(ROUND, vec![count]));
        assert_eq!(presses(&clients, 1, player(2)), seen, "{presses_in_all}");
        assert_eq!(refusals(&clients, 1).is_empty(), presses_in_all == max_presses, "it is shown");
    }
}

#[test]
fn the_host_writes_presses_of_more_incarnations_than_a_player_can_have() {
    let mut clients = playing();
    let max_incarnations = u16::try_from(INCARNATIONS).expect("a few");

    for incarnation in 1..=max_incarnations {
        let own = Replica { player: player(2), incarnation };
        tells(&mut clients, entries::committed(counts(ROUND, vec![count(own, 1, 0)])));
        assert_eq!(
            refusals(&clients, 1).is_empty(),
            incarnation < max_incarnations,
            "{incarnation}"
        );
    }
}

#[test]
fn the_host_writes_presses_of_nobodies() {
    let mut clients = playing();
    let before = state(&clients, 1);
    tells(&mut clients, entries::committed(counts(ROUND, vec![count(replica(99), 5, 5)])));
    assert_eq!(state(&clients, 1), before);
}

#[test]
fn the_host_calls_a_stage_that_cannot_be() {
    let mut clients = playing();
    let before = state(&clients, 1);
    let term = Term { number: term(&clients).number, host: replica(0) };
    let starts_at = RoomTime::from_micros(u64::MAX);
    let roster: Vec<PlayerId> = vec![player(1)];

    for (match_no, round, stage) in [
        (1, 255, Stage::Result),
        (1, 2, Stage::Round { starts_at, roster }),
        (65_535, 0, Stage::Lobby),
    ] {
        let round = RoundId { match_no, round_no: round };
        let record = StageRecord::new(round, term, 99, Settings::default(), stage);
        tells(&mut clients, Delta { stage: Some(record), ..Delta::default() });
        assert_eq!(state(&clients, 1), before, "{round:?}");
        assert!(!refusals(&clients, 1).is_empty(), "it is shown");
    }
}

/// A guest that has not read the clock of its new host yet can't judge a time. It can once it hosts.
#[test]
fn the_host_calls_a_stage_that_never_ends_and_leaves() {
    let never = RoomTime::from_micros(u64::MAX);
    let round = Stage::Round { starts_at: never, roster: vec![player(1), player(2)] };
    for (round_no, next_at, stage) in [(2, None, round), (1, Some(never), Stage::Result)] {
        let mut clients = playing();
        clients.set_live_delivery(LiveDelivery::Never);
        clients.control(0, Control::Leave);
        let term = clients.session(1).state().host_term().expect("client 1 hosts");
        let round = RoundId { match_no: 1, round_no };
        let record = StageRecord::new(round, term, 99, Settings::default(), stage);
        let stage = Some(StageRecord { next_at, ..record });

        clients.forge(1, 2, Channel::Control, &Message::Delta(Delta { stage, ..Delta::default() }));
        assert_eq!(state(&clients, 2).stage().map(|held| held.step), Some(99), "it is believed");

        clients.set_live_delivery(LiveDelivery::Once);
        clients.control(1, Control::Leave);
        clients.pass(SECOND);

        let phase = clients.snapshot(2).phase;
        assert!(!matches!(phase, Phase::Countdown { .. }), "{phase:?}");
        let next_at = state(&clients, 2).stage().and_then(|record| record.next_at);
        assert_ne!(next_at, Some(never));
    }
}

#[test]
fn the_host_writes_terms_that_nobody_can_exceed() {
    let mut clients = playing();
    let before = state(&clients, 1);
    let last = Term { number: u32::MAX, host: replica(0) };
    tells(
        &mut clients,
        Delta::from(RoomDelta { claim: Some(entries::claim(last)), ..RoomDelta::default() }),
    );
    let settings = Settings::default();
    let record = StageRecord::new(ROUND, last, 0, settings, Stage::Result);
    tells(&mut clients, Delta { stage: Some(record), ..Delta::default() });
    assert_eq!(state(&clients, 1), before);
}

/// The host answers the last ping of a guest with this time.
fn answers_with(clients: &mut Clients, host: usize, guest: usize, now: RoomTime) {
    let link = clients.link(guest, host);
    let ping = clients.sent(guest).iter().rev().find_map(|sent| match sent.message {
        Message::Room(RoomMessage::Ping { nonce, .. }) if Some(sent.link) == link => Some(nonce),
        _ => None,
    });
    let nonce = ping.expect("a guest pings its host each second");
    clients.forget(guest);
    clients.forge(host, guest, Channel::Live, &Message::Room(RoomMessage::Pong { nonce, now }));
}

/// The host answers a ping of guest 1 with a time that is a minute ahead.
fn tells_another_time(clients: &mut Clients) {
    // The true answers are lost, and false ones come in their place.
    clients.set_live_delivery(LiveDelivery::Never);
    clients.forget(1);
    clients.pass(Duration::from_millis(1_200));
    let now = clients.session(1).room_time(clients.local(1)) + 60 * SECOND;
    answers_with(clients, 0, 1, now);
    clients.set_live_delivery(LiveDelivery::Once);
}

/// Nothing could be added to that time, so the clocks of those who followed it would differ for good.
#[test]
fn a_new_host_says_that_the_game_is_as_old_as_a_number_can_be_and_leaves() {
    let mut clients = Clients::new();
    for (index, hours) in (0..4).zip([3, 2, 1, 0]) {
        let opening = if index == 0 { Opening::Create } else { Opening::Join };
        clients.join(config(index, opening), hours * 3_600 * SECOND);
    }
    clients.pass(SECOND);
    clients.set_live_delivery(LiveDelivery::Never);
    clients.control(0, Control::Leave);
    clients.pass(Duration::from_millis(100));

    for guest in [2, 3] {
        answers_with(&mut clients, 1, guest, RoomTime::from_micros(u64::MAX));
    }
    clients.set_live_delivery(LiveDelivery::Once);
    clients.control(1, Control::Leave);
    clients.pass(5 * SECOND);

    let [host, guest] =
        [2, 3].map(|client| clients.session(client).room_time(clients.local(client)));
    let apart = guest.saturating_since(host).max(host.saturating_since(guest));
    assert!(apart < Duration::from_millis(1), "{apart:?}");
}

#[test]
fn the_host_moves_a_guests_clock_by_a_minute() {
    // A second guest would agree that the host is silent.
    let mut clients = Clients::connected(2);
    clients.pass(SECOND);

    for _ in 0..4 {
        tells_another_time(&mut clients);
        assert_eq!(refusals(&clients, 1), [RefusalReason::ClockJump], "it is shown");
        clients.pass(SECOND);
    }

    let guest = clients.session(1).room_time(clients.local(1));
    let host = clients.session(0).room_time(clients.local(0));
    let apart = guest.saturating_since(host).max(host.saturating_since(guest));
    assert!(apart < Duration::from_millis(1), "{apart:?}");
}

/// The host lies, or the clock of one of the two machines has stood still.
#[test]
fn a_guest_reads_the_clock_again_on_another_link_if_it_stays_another_one() {
    let mut clients = Clients::connected(2);
    clients.pass(SECOND);
    let before = clients.link(1, 0);

    for _ in 0..limits::REFUSALS {
        tells_another_time(&mut clients);
        clients.pass(SECOND);
    }
    assert_eq!(clients.link(1, 0), before);

    tells_another_time(&mut clients);
    assert_ne!(clients.link(1, 0), before);
}

/// The lie can be true, so it is believed. But the guest does not stay apart from the others for good.
#[test]
fn the_host_tells_one_guest_another_stage_than_the_others() {
    let mut clients = playing();
    let settings = Settings::default();
    let term = term(&clients);
    let record = StageRecord::new(ROUND, term, 99, settings, Stage::Result);

    tells(&mut clients, Delta { stage: Some(record.clone()), ..Delta::default() });
    assert_eq!(clients.session(1).state().stage(), Some(&record));

    clients.pass(10 * SECOND);
    assert!(clients.events(1).contains(&GameEvent::StartedOver), "it is shown");
    assert_eq!(state(&clients, 1), state(&clients, 0));
    for other in 0..3 {
        assert_eq!(presses(&clients, 1, player(other)), 1, "it has everybody's presses");
    }
}

/// Hands could have made these presses, but nobody did.
#[test]
fn the_host_writes_a_press_that_nobody_made() {
    let mut clients = playing();
    let victim = replica(2);
    let seen = clients.session(0).state().whole().rounds.remove(0).counts;
    let seen = seen.into_iter().find(|count| count.replica == victim).expect("it has pressed");
    assert_eq!((seen.positive, seen.negative), (1, 0));

    for (positive, negative) in [(2, 0), (1, 1), (40, 40)] {
        tells(&mut clients, counts(ROUND, vec![Count { positive, negative, ..seen }]));
        assert_eq!(presses(&clients, 1, player(2)), 1);
        assert_eq!(refusals(&clients, 1), [RefusalReason::FalseProof], "it is shown");
    }
}

/// A seal would keep the presses out that are still on their way.
#[test]
fn the_host_ends_a_guests_count_before_its_time() {
    let mut clients = playing();
    let seal = Seal { replica: replica(2), unused: 1, element: Element::from([7; 8]) };
    let round = RoundDelta { seals: vec![seal], ..RoundDelta::new(ROUND) };
    tells(&mut clients, Delta { rounds: vec![round], ..Delta::default() });
    assert!(!clients.session(1).state().is_sealed(ROUND, player(2)));
    assert_eq!(refusals(&clients, 1), [RefusalReason::FalseProof], "it is shown");
}

/// With a commitment of its own for the guest, the host could prove any count.
#[test]
fn the_host_commits_a_guest_to_its_own_chains() {
    let secret = Secret([9; 32]);
    let writer = Writer::new(ROUND, replica(2), &secret, 15 * SECOND);
    let commitment = *writer.commitment();
    // The host signs with its own key, in its own name and in the guest's.
    let signature = ideal::sign(key(0), commitment.statement(ROUND));

    for key in [key(0), key(2)] {
        let mut clients = playing();
        let signed_by = Some(SignedBy { key, signature });
        let commitments = vec![Commitment { signed_by, ..commitment }];
        let counts = writer.count(30, 30).into_iter().collect();
        let round = RoundDelta { commitments, counts, ..RoundDelta::new(ROUND) };

        tells(&mut clients, Delta { rounds: vec![round], ..Delta::default() });

        assert_eq!(presses(&clients, 1, player(2)), 1);
        assert_eq!(refusals(&clients, 1), [RefusalReason::FalseSignature], "it is shown");

        clients.press(2, Direction::Left, 1);
        clients.pass(5 * SECOND);
        assert_eq!(presses(&clients, 1, player(2)), 2, "the victim's own presses still count");
    }
}

#[test]
fn the_host_gives_a_guest_another_name() {
    let profile = seesaw_room::profile("Dunce", 3).expect("letters are a name");
    let unsigned = StampedProfile { stamp: 1, profile, signed_by: None };
    let signature = ideal::sign(key(0), unsigned.statement(player(2)));

    for signed_by in [None, Some(SignedBy { key: key(0), signature })] {
        let mut clients = playing();
        let profile = StampedProfile { signed_by, ..unsigned.clone() };
        tells(
            &mut clients,
            Delta::from(RoomDelta { profiles: vec![(player(2), profile)], ..RoomDelta::default() }),
        );
        let name = clients.snapshot(1).player(player(2)).expect("a player").name.clone();
        assert_eq!(name.as_str(), "P2");
        assert_eq!(refusals(&clients, 1), [RefusalReason::FalseSignature], "it is shown");

        clients.control(
            2,
            Control::Profile(seesaw_room::profile("Ben", 3).expect("letters are a name")),
        );
        clients.pass(5 * SECOND);
        let name = clients.snapshot(1).player(player(2)).expect("a player").name.clone();
        assert_eq!(name.as_str(), "Ben", "the victim can still choose a name");
    }
}

/// The state keeps the profiles of the lowest ids, so the guest's own one is lost.
#[test]
fn the_host_fills_a_guests_state_with_profiles() {
    let mut clients = playing();

    for (seat, (id, key)) in (100..).zip(nobodies_below(player(1)).take(limits::MEMBERS)) {
        let profile = seesaw_room::profile("Nobody", 3).expect("letters are a name");
        let unsigned = StampedProfile { stamp: 0, profile, signed_by: None };
        let signature = ideal::sign(key, unsigned.statement(id));
        let signed = StampedProfile { signed_by: Some(SignedBy { key, signature }), ..unsigned };
        let request = Some(SignedBy { key, signature: ideal::sign(key, Member::statement(id)) });
        let members = vec![Member { player: id, seat, request }];
        tells(
            &mut clients,
            Delta::from(RoomDelta {
                members,
                profiles: vec![(id, signed)],
                ..RoomDelta::default()
            }),
        );
    }
    assert_eq!(state(&clients, 1).profile(player(1)), None, "the host has that much power");

    clients.vanish(0);
    clients.pass(5 * SECOND);
    assert!(clients.snapshot(1).is_host(), "the guest goes on");

    let newcomer = clients.join(config(50, Opening::Join), SECOND);
    clients.pass(SECOND);
    let met = clients.session(newcomer).state().host_term().map(|term| term.host.player);
    assert_eq!(met, Some(player(1)), "it can still say who it is");
}

/// With many players, counts are shown before they are proved. They decide nothing.
#[test]
fn the_host_reports_counts_that_it_never_proves() {
    let mut clients = started(10, 4_400);
    let early = |place, positive| {
        let replica = PlacedReplica::at(place, 0);
        LiveCount { replica, positive, negative: 40 }
    };
    let unproved = vec![early(1, 40), early(2, 40), early(3, 5_000)];
    let record = clients.session(0).state().stage().cloned().expect("a round runs");
    let message = Message::Broadcast { stage: record.tag(), proved: Default::default(), unproved };

    clients.forge(0, 1, Channel::Live, &message);

    let shown = |clients: &Clients, index| {
        clients.snapshot(1).player(player(index)).expect("a player").balanced
    };
    assert_eq!(shown(&clients, 2), 40, "hands can't make 5,000");
    assert_eq!(shown(&clients, 3), 0, "hands can't make 5,000");
    assert_eq!(shown(&clients, 1), 0, "a player knows its own count");
    let is_proved = |index| clients.snapshot(1).player(player(index)).expect("a player").is_proved;
    assert!(!is_proved(2), "only the reported count is marked");
    assert!(is_proved(1), "only the reported count is marked");
    assert!(is_proved(4), "only the reported count is marked");
    assert_eq!(presses(&clients, 1, player(2)), 0);

    clients.pass(16 * SECOND);
    assert!(matches!(clients.snapshot(1).phase, Phase::Result { .. }));
    assert_eq!(shown(&clients, 2), 0, "the result has only what is proved");
}

/// The guests could not learn from it what the others have pressed.
#[test]
fn the_host_invents_presses_again_and_again() {
    let mut clients = playing();
    let seen = clients.session(0).state().whole().rounds.remove(0).counts;
    let seen = seen.into_iter().find(|count| count.replica == replica(2)).expect("it has pressed");
    let invented = counts(ROUND, vec![Count { positive: 9, ..seen }]);
    let message = entries::live(clients.session(0).state(), &invented);

    // One lie is enough for the other guest to follow the successor, although the host then names another one.
    clients.forge(0, 2, Channel::Live, &message);
    for _ in 0..=limits::REFUSALS {
        clients.forge(0, 1, Channel::Live, &message);
    }
    clients.pass(SECOND);

    assert!(clients.snapshot(1).is_host(), "the successor has left it and taken over");
    assert!(!clients.snapshot(0).is_host());
    for client in 0..3 {
        assert_eq!(presses(&clients, client, player(2)), 1);
    }
}

/// The guest can't reach the next host, and goes on by itself after two rounds of dials.
#[test]
fn a_former_host_ends_the_game_of_its_guest() {
    let mut clients = Clients::connected(4);
    let next = Term { number: term(&clients).number + 1, host: replica(3) };
    clients.block_paths();
    let link = clients.link(2, 0).expect("the guest is linked with the host");

    for message in [
        Message::Room(RoomMessage::Claim(entries::claim(next))),
        Message::Room(RoomMessage::Refused(Refusal::Removed)),
    ] {
        let bytes = message::encode(&message).expect("a short message");
        clients.input(2, Input::Received { link, channel: Channel::Control, bytes });
    }
    assert!(!matches!(clients.snapshot(2).connection, Connection::Ended(_)));

    clients.pass(2 * limits::LINK_TIMEOUT + limits::DISCOVERY_RETRY + limits::CLAIM_TIMEOUT);
    assert_eq!(clients.snapshot(2).connection, Connection::Connected { server: true });
}

/// The others would dial that player, which does not host. Player 3 is not even in the game.
#[test]
fn the_host_says_that_another_player_hosts() {
    for named in [2, 3] {
        let term = Term { number: 2, host: replica(named) };
        let by_host = entries::sign(player(0), term.statement());
        let with_other_key = by_host.map(|by_host| SignedBy { key: key(named), ..by_host });
        let of_other_term = entries::claim(Term { number: 1, ..term }).signed_by;
        for signed_by in [None, by_host, with_other_key, of_other_term] {
            let claim = Claim { term, signed_by };
            for message in [
                Message::Room(RoomMessage::Claim(claim)),
                Message::Room(RoomMessage::Digest(Some(claim))),
                Message::Delta(Delta::from(RoomDelta {
                    claim: Some(claim),
                    ..RoomDelta::default()
                })),
            ] {
                let mut clients = playing();

                clients.forge(0, 1, Channel::Control, &message);

                assert_eq!(refusals(&clients, 1), [RefusalReason::FalseSignature], "{message:?}");
                assert_ne!(state(&clients, 1).host_term(), Some(term), "{message:?}");
            }
        }
    }
}
