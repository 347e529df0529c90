//! Terms: who hosts.

use std::time::Duration;

use game::gesture::{Gesture, Reaction};
use game::message::{Message, Report, Vote};
use game::stage::StageRecord;
use game::{Control, GameEvent, limits};
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Hello};
use seesaw_protocol::term::{Claim, Term};
use seesaw_room::{Connection, Event, Opening, RefusalReason};
use sessions::clients::{config, key, player};
use sessions::{Clients, entries};

use super::{hello, playing, refusals, replica, returning_guest, term, told, try_forge};
use crate::SECOND;

fn hosts(clients: &Clients, client: usize) -> Term {
    clients.session(client).state().host_term().expect("there is a host")
}

#[test]
fn a_stranger_becomes_host_by_its_greeting() {
    let mut clients = playing();
    let stranger = clients.join_mute(config(7, Opening::Join));
    let claimed = Term { number: term(&clients).number + 1, host: replica(7) };
    clients.greet(stranger, 0, &hello(key(7), 0, Some(claimed)));
    clients.pass(SECOND);
    assert!(clients.snapshot(0).is_host());
    assert_eq!(clients.snapshot(1).host, Some(player(0)));
    assert!(term(&clients) > claimed, "an honest host of another group follows this one");
}

#[test]
fn a_stranger_says_that_somebody_else_hosts() {
    let mut clients = playing();
    for (index, host) in [(7, replica(9)), (8, replica(2))] {
        let stranger = clients.join_mute(config(index, Opening::Join));
        let claimed = Term { number: term(&clients).number + 1, host };
        clients.greet(stranger, 0, &hello(key(index), 0, Some(claimed)));
    }
    clients.pass(SECOND);
    assert!(clients.snapshot(0).is_host());
    assert_eq!(clients.snapshot(1).host, Some(player(0)));
}

/// The host has no other guest, so it would follow a true claim.
#[test]
fn a_member_greets_the_host_with_a_term_that_nobody_has_claimed() {
    let mut clients = playing();
    clients.vanish(1);
    clients.vanish(2);
    clients.pass(4 * SECOND);
    let before = term(&clients);
    let invented = Term { number: before.number + 1, host: replica(1) };
    let signed_by = entries::sign(player(2), invented.statement());
    let claim = Some(Claim { term: invented, signed_by });

    let member =
        clients.join_mute(seesaw_room::Config { incarnation: 1, ..config(2, Opening::Join) });
    clients.greet(member, 0, &Hello { claim, ..hello(key(2), 1, None) });

    assert_eq!(refusals(&clients, 0), [RefusalReason::FalseSignature]);
    assert_eq!(term(&clients), before);
}

/// Player 1 is the successor, so player 2 has a link to it too.
#[test]
fn a_guest_says_what_only_the_host_may_say() {
    let mut clients = playing();
    clients.control(0, Control::EndMatch);
    clients.pass(SECOND);
    let reaction = Gesture::React(Reaction::try_from(0).expect("the first of six"));
    for to in [0, 1] {
        clients.forget(to);

        let presence = Message::Presence(Report::default());
        clients.forge(2, to, Channel::Control, &presence);
        clients.forge(2, to, Channel::Control, &Message::Room(RoomMessage::HandOver));
        let gestures = Message::Gestures(vec![(player(0), reaction), (player(1), reaction)]);
        clients.forge(2, to, Channel::Live, &gestures);

        let snapshot = clients.snapshot(to);
        assert_eq!(snapshot.host, Some(player(0)), "client {to}");
        assert!(snapshot.players.iter().all(|player| player.connected), "client {to}");
        let reacted = |event: &GameEvent| matches!(event, GameEvent::Reacted { .. });
        assert!(!clients.events(to).iter().any(reacted), "client {to}");
    }
}

#[test]
fn a_guest_treats_another_guest_as_its_host() {
    let mut clients = playing();
    clients.control(0, Control::EndMatch);
    clients.pass(SECOND);
    clients.forget(1);
    let pause = clients.session(1).state().stage().and_then(StageRecord::pause_id);
    let pause = pause.expect("the podium is a pause");

    clients.forge(2, 1, Channel::Control, &Message::Vote { pause, vote: Vote::Ready });
    let reaction = Gesture::React(Reaction::try_from(0).expect("the first of six"));
    clients.forge(2, 1, Channel::Live, &Message::Gesture(reaction));

    assert!(clients.snapshot(1).players.iter().all(|player| !player.ready));
    assert!(!clients.events(1).iter().any(|event| matches!(event, GameEvent::Reacted { .. })));
}

#[test]
fn a_guest_uses_up_the_numbers_of_terms() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let own = Replica { player: player(2), incarnation: 1 };

    for _ in 0..2_000 {
        if clients.link(0, guest).is_none() {
            break;
        }
        let number = hosts(&clients, 0).number + 200;
        let claim = Message::Room(RoomMessage::Claim(entries::claim(Term { number, host: own })));
        clients.forge(guest, 0, Channel::Control, &claim);
    }
    assert!(hosts(&clients, 0).number <= limits::TERMS.burst + 3, "{:?}", hosts(&clients, 0));

    let newcomer = clients.join(config(8, Opening::Join), Duration::ZERO);
    clients.vanish(guest);
    clients.pass(10 * SECOND);
    let connection = clients.snapshot(newcomer).connection;
    assert_eq!(connection, Connection::Connected { server: true }, "somebody still can host");
}

#[test]
fn a_guest_claims_the_last_term_that_a_number_has() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    let own = Replica { player: player(2), incarnation: 1 };
    let last = Term { number: u32::MAX, host: own };
    clients.forget(0);

    clients.forge(
        guest,
        0,
        Channel::Control,
        &Message::Room(RoomMessage::Claim(entries::claim(last))),
    );
    assert_eq!(refusals(&clients, 0), [RefusalReason::HostOnly], "it counts as misconduct");

    super::send_digest(&mut clients, guest, last, Vec::new());
    assert!(clients.snapshot(0).is_host());
    assert!(hosts(&clients, 1).number < 10);
}

#[test]
fn a_guest_floods_the_host_with_claims() {
    let mut clients = playing();
    let guest = returning_guest(&mut clients);
    clients.forget(0);
    let claim =
        Message::Room(RoomMessage::Claim(entries::claim(Term { number: 1, host: replica(1) })));

    let burst = usize::try_from(limits::CLAIMS.burst).expect("small");
    for _ in 0..2 * burst {
        try_forge(&mut clients, guest, Channel::Control, &claim);
    }

    assert!(clients.link(0, guest).is_none());
    assert!(clients.sent(0).len() < 3 * burst, "{} messages", clients.sent(0).len());
    assert_eq!(told(&clients, 0).len(), 1, "it is told why");
}

/// Two groups that were partitioned must become one, so one of their hosts has to step down.
#[test]
fn a_host_without_the_first_address_follows_the_host_of_another_group() {
    let mut clients = Clients::connected(4);
    clients.pass(SECOND);
    clients.stop_server();
    clients.control(0, Control::HandOver(player(1)));
    clients.pass(SECOND);
    let claimed = Term { number: term(&clients).number + 1, host: replica(3) };
    clients.forge(
        3,
        1,
        Channel::Control,
        &Message::Room(RoomMessage::Claim(entries::claim(claimed))),
    );
    assert!(clients.events(1).contains(&GameEvent::Room(Event::HostChanged { host: player(3) })));
}
