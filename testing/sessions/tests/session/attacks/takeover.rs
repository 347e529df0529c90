//! A member wants the place of a host whose game works, or wants to remove its players (ADR 0003).

use game::delta::{Delta, Section};
use game::message::{self, Message};
use game::stage::StageRecord;
use game::{Control, GameEvent, limits};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Refusal};
use seesaw_protocol::term::Term;
use seesaw_room::{Connection, Ending, Event, Input, Opening};
use sessions::clients::{config, key, player};
use sessions::{Clients, entries};

use super::{bring, hello, playing, refusals, replica, returning_guest, term};
use crate::{SECOND, removed_by};

/// The term after that of client 0.
fn next_term(clients: &Clients, host: Replica) -> Term {
    Term { number: term(clients).number + 1, host }
}

/// Player 2 loads its page again, and greets the host as if it came from the group of another host.
fn return_from_group_of(clients: &mut Clients, host: Replica) -> usize {
    clients.vanish(2);
    clients.pass(4 * SECOND);
    let client =
        clients.join_mute(seesaw_room::Config { incarnation: 1, ..config(2, Opening::Join) });
    clients.greet(client, 0, &hello(key(2), 1, Some(next_term(clients, host))));
    client
}

fn reloaded() -> Replica {
    Replica { incarnation: 1, ..replica(2) }
}

/// Client 0 has been the host of this guest all along.
#[track_caller]
fn assert_undisturbed(clients: &mut Clients, guest: usize) {
    clients.pass(SECOND);
    for client in [0, guest] {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.host, Some(player(0)), "client {client}");
        assert!(matches!(snapshot.connection, Connection::Connected { .. }), "client {client}");
        let is_change =
            |event: &GameEvent| matches!(event, GameEvent::Room(Event::HostChanged { .. }));
        assert!(!clients.events(client).iter().any(is_change), "client {client}");
    }
    assert_eq!(clients.session(0).state(), clients.session(guest).state());
}

/// Player 1 is the successor.
#[test]
fn a_guest_claims_the_next_term() {
    let digest = |claim| Message::Room(RoomMessage::Digest(Some(claim)));
    for (attacker, guest) in [(1, 2), (2, 1)] {
        for message in [|claim| Message::Room(RoomMessage::Claim(claim)), digest] {
            let mut clients = playing();
            let claim = message(entries::claim(next_term(&clients, replica(attacker))));
            for to in [guest, 0] {
                clients.forge(attacker, to, Channel::Control, &claim);
            }
            assert_undisturbed(&mut clients, guest);
        }
    }
}

#[test]
fn a_guest_claims_the_next_term_while_the_server_is_down() {
    let mut clients = playing();
    clients.stop_server();
    clients.drop_sockets(0);
    let claim = Message::Room(RoomMessage::Claim(entries::claim(next_term(&clients, replica(2)))));
    clients.forge(2, 0, Channel::Control, &claim);
    assert_undisturbed(&mut clients, 1);
}

/// The host has pinged its guests, and has no answer yet.
#[test]
fn a_guest_claims_the_next_term_as_the_host_s_tab_becomes_visible() {
    let mut clients = playing();
    let link = clients.link(0, 2).expect("they are linked");
    let claim = Message::Room(RoomMessage::Claim(entries::claim(next_term(&clients, replica(2)))));
    let bytes = message::encode(&claim).expect("a claim is small");
    clients.handle(0, Input::Resumed);
    clients.input(0, Input::Received { link, channel: Channel::Control, bytes });
    assert_undisturbed(&mut clients, 1);
}

#[test]
fn the_successor_claims_the_next_term_in_the_lobby_and_waits_for_a_late_pong() {
    let mut clients = Clients::connected(3);
    clients.pass(SECOND);
    let claim = Message::Room(RoomMessage::Claim(entries::claim(next_term(&clients, replica(1)))));
    clients.forge(1, 2, Channel::Control, &claim);
    clients.fall_asleep(0);
    clients.pass(SECOND * 7 / 5);
    clients.wake_up(0);
    assert_undisturbed(&mut clients, 2);
}

#[test]
fn a_guest_raises_the_host_s_term_beyond_what_an_absent_player_believes() {
    let mut clients = Clients::connected(4);
    clients.input(3, Input::Unloading);
    for leap in [250, 60, 20, 20] {
        let claimed = Term { number: term(&clients).number + leap, host: replica(2) };
        clients.forge(
            2,
            0,
            Channel::Control,
            &Message::Room(RoomMessage::Claim(entries::claim(claimed))),
        );
        clients.pass(30 * SECOND);
    }
    clients.input(3, Input::Resumed);
    assert_undisturbed(&mut clients, 3);
}

#[test]
fn a_member_brings_another_stage_with_the_tag_of_the_one_that_runs() {
    let mut clients = playing();
    let client = return_from_group_of(&mut clients, reloaded());
    let stage = |clients: &Clients| clients.session(0).state().stage().cloned().expect("a round");
    let before = stage(&clients);
    let brought = StageRecord { step: before.step + 256, ..before.clone() };
    assert_eq!(brought.tag(), before.tag());
    bring(&mut clients, client, Delta { stage: Some(brought), ..Delta::default() });
    assert_ne!(stage(&clients).tag(), before.tag());
}

#[test]
fn a_member_says_that_it_comes_from_the_group_of_another_host() {
    for host in [reloaded(), replica(1)] {
        let mut clients = playing();
        return_from_group_of(&mut clients, host);
        assert_undisturbed(&mut clients, 1);
    }
}

#[test]
fn a_member_greets_a_guest_as_its_new_host() {
    let mut clients = playing();
    clients.vanish(2);
    let client =
        clients.join_mute(seesaw_room::Config { incarnation: 1, ..config(2, Opening::Join) });
    clients.dial(client, 1);
    clients.greet(client, 1, &hello(key(2), 1, Some(next_term(&clients, reloaded()))));
    assert_undisturbed(&mut clients, 1);
}

/// A guest leaves a host that sends it too many claims.
#[test]
fn guests_make_the_host_flood_another_guest_with_claims() {
    let mut clients = Clients::connected(5);
    for attacker in 2..5 {
        for _ in 0..limits::CLAIMS.burst / 2 {
            let claim = Message::Room(RoomMessage::Claim(entries::claim(next_term(
                &clients,
                replica(attacker),
            ))));
            clients.forge(attacker, 0, Channel::Control, &claim);
        }
    }
    assert_undisturbed(&mut clients, 1);
}

#[test]
fn a_member_returns_and_removes_a_guest_and_the_host() {
    let mut clients = playing();
    let client = returning_guest(&mut clients);
    bring(&mut clients, client, removed_by(2, &[1, 0]));
    assert_undisturbed(&mut clients, 1);
}

#[test]
fn a_member_tells_the_host_that_another_group_has_removed_it() {
    let mut clients = playing();
    let client = return_from_group_of(&mut clients, reloaded());
    clients.forge(
        client,
        0,
        Channel::Control,
        &Message::Room(RoomMessage::Refused(Refusal::Removed)),
    );
    assert_undisturbed(&mut clients, 1);
}

/// Client 0 is the incumbent, and player 2 has been its host and then its guest.
fn after_player_2_has_hosted() -> Clients {
    let mut clients = Clients::connected(3);
    for (host, next) in [(0, 2), (2, 0)] {
        clients.control(host, Control::HandOver(player(next)));
        clients.pass(5 * SECOND);
    }
    for client in 0..3 {
        clients.forget(client);
    }
    clients
}

fn removals_of_the_host() -> [Message; 2] {
    [Message::Delta(removed_by(2, &[0])), Message::Room(RoomMessage::Refused(Refusal::Removed))]
}

#[test]
fn a_former_host_that_has_been_a_guest_since_removes_the_incumbent() {
    for removal in removals_of_the_host() {
        let mut clients = after_player_2_has_hosted();
        let client = return_from_group_of(&mut clients, reloaded());

        clients.forge(client, 0, Channel::Control, &removal);

        assert_undisturbed(&mut clients, 1);
    }
}

#[test]
fn a_former_host_waits_for_the_reload_of_the_incumbent_and_removes_it() {
    let mut clients = after_player_2_has_hosted();
    clients.vanish(2);
    let incumbent = clients.reload(0, Opening::Join, SECOND);
    clients.pass(20 * SECOND);
    assert!(clients.snapshot(incumbent).is_host());

    let former =
        clients.join_mute(seesaw_room::Config { incarnation: 1, ..config(2, Opening::Join) });
    clients.greet(former, incumbent, &hello(key(2), 1, Some(Term { number: 2, host: replica(2) })));
    for removal in removals_of_the_host() {
        clients.forge(former, incumbent, Channel::Control, &removal);
    }

    assert!(matches!(clients.snapshot(incumbent).connection, Connection::Connected { .. }));
}

/// Player 1 has hosted until it vanished, and player 2 has never hosted.
#[test]
fn the_incumbent_believes_a_removal_that_its_lost_host_has_signed_whoever_shows_it() {
    for (signer, is_believed) in [(1, true), (2, false)] {
        let mut clients = Clients::connected(4);
        // Having been this page's guest before its last term does not take a host's authority away.
        for (host, next) in [(0, 1), (1, 0), (0, 1)] {
            clients.control(host, Control::HandOver(player(next)));
            clients.pass(5 * SECOND);
        }
        clients.vanish(1);
        clients.pass(20 * SECOND);
        assert!(clients.snapshot(0).is_host());

        let client = return_from_group_of(&mut clients, reloaded());
        clients.forge(client, 0, Channel::Control, &Message::Delta(removed_by(signer, &[0])));

        let is_removed = clients.snapshot(0).connection == Connection::Ended(Ending::Removed);
        assert_eq!(is_removed, is_believed, "signed by {signer}");
    }
}

/// Player 1 has loaded its page again since player 0 was its host.
#[test]
fn an_honest_host_from_before_a_reload_tells_the_incumbent_of_its_removal() {
    let mut clients = Clients::connected(3);
    clients.pass(SECOND);
    clients.vanish(0);
    clients.fall_asleep(2);
    let incumbent = clients.reload(1, Opening::Join, SECOND);
    clients.pass(20 * SECOND);
    clients.wake_up(2);
    clients.pass(10 * SECOND);
    assert_eq!(clients.snapshot(2).host, Some(player(1)));

    let former =
        clients.join_mute(seesaw_room::Config { incarnation: 1, ..config(0, Opening::Join) });
    let term = Term { number: 1, host: Replica { incarnation: 1, ..replica(0) } };
    clients.greet(former, incumbent, &hello(key(0), 1, Some(term)));
    clients.forge(
        former,
        incumbent,
        Channel::Control,
        &Message::Room(RoomMessage::Refused(Refusal::Removed)),
    );

    assert_eq!(clients.snapshot(incumbent).connection, Connection::Ended(Ending::Removed));
}

/// All machines sleep. When client 0 has woken up, player 2 claims the next term.
fn claim_after_sleep(clients: &mut Clients) {
    clients.sleep(10 * SECOND);
    clients.input(0, Input::Tick);
    let claim = Message::Room(RoomMessage::Claim(entries::claim(next_term(clients, replica(2)))));
    clients.forge(2, 0, Channel::Control, &claim);
}

#[test]
fn a_guest_claims_the_next_term_after_the_host_has_slept() {
    let mut clients = Clients::connected(3);
    claim_after_sleep(&mut clients);
    assert_undisturbed(&mut clients, 1);
}

/// The rival may have the first address by now. If both kept their place, they would outbid each other.
#[test]
fn an_honest_rival_meets_a_host_whose_address_expired_in_its_sleep() {
    let mut clients = Clients::connected(3);
    clients.lose_sockets(0);
    claim_after_sleep(&mut clients);
    assert_eq!(clients.snapshot(0).host, Some(player(2)));
}

/// The host's clock may have stood still, so that the round would begin again for everybody.
#[test]
fn an_honest_rival_meets_a_host_whose_guest_has_not_answered_since_it_woke_up() {
    for (waited, host) in [(SECOND / 10, 0), (SECOND, 2)] {
        let mut clients = Clients::connected(3);
        clients.vanish(1);
        clients.input(0, Input::Resumed);
        clients.pass(waited);

        let claim =
            Message::Room(RoomMessage::Claim(entries::claim(next_term(&clients, replica(2)))));
        clients.forge(2, 0, Channel::Control, &claim);

        assert_eq!(clients.snapshot(0).host, Some(player(host)), "after {waited:?}");
    }
}

#[test]
fn a_guest_takes_the_place_that_the_host_has_offered_to_another() {
    let mut clients = Clients::connected(4);
    clients.vanish(3);
    clients.control(0, Control::HandOver(player(3)));
    let claim = Message::Room(RoomMessage::Claim(entries::claim(next_term(&clients, replica(2)))));
    clients.forge(2, 0, Channel::Control, &claim);
    assert_undisturbed(&mut clients, 1);
}

/// The term is higher than the host's, so the player would never follow the host.
#[test]
fn an_honest_player_returns_with_the_term_of_its_former_page() {
    let mut clients = playing();
    let claimed = next_term(&clients, replica(2));
    return_from_group_of(&mut clients, claimed.host);
    assert_undisturbed(&mut clients, 1);
    assert!(term(&clients) > claimed);
}

/// It has not heard yet that the incumbent keeps its place.
#[test]
fn an_honest_rival_brings_its_new_member_and_goes_on_hosting_for_a_moment() {
    let mut clients = playing();
    clients.vanish(2);
    let claimed = next_term(&clients, replica(2));

    super::send_digest(&mut clients, 2, claimed, vec![(Section::Members, 7)]);
    let delta = Delta::from(RoomDelta {
        members: vec![entries::member(player(7), 3)],
        ..RoomDelta::default()
    });
    clients.forge(2, 0, Channel::Control, &Message::Push { delta: delta.clone(), last: true });
    assert!(clients.session(0).state().is_member(player(7)));

    clients.forge(2, 0, Channel::Control, &Message::Delta(delta));
    assert_eq!(refusals(&clients, 0), []);
}
