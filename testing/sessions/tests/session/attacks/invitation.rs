//! Attacks on the entrance of a game: joining it, hosting it for others, and learning its new invitation. The attackers
//! have an invitation that the host has replaced, or the game's id alone, which the signalling server knows. Honest players
//! with an old invitation must still come back.

use std::time::Duration;

use game::delta::Section;
use game::message::Message;
use game::settings::Settings;
use game::{Admission, Control, GameEvent, limits};
use seesaw_protocol::invitation::{Invitation, InviteCode};
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Refusal};
use seesaw_protocol::term::Term;
use seesaw_room::{Config, Connection, Ending, Opening, RefusalReason};
use sessions::Clients;
use sessions::clients::{GAME, config, key, player};

use super::{hello, impostor, refusals, replica, state, term, try_forge};
use crate::SECOND;

/// The page of a player who has the link with this code.
fn page(index: usize, opening: Opening, code: InviteCode) -> Config {
    Config { invitation: Invitation { room: GAME, code }, ..config(index, opening) }
}

fn join(clients: &mut Clients, index: usize, code: InviteCode) -> usize {
    let client = clients.join(page(index, Opening::Join, code), Duration::ZERO);
    clients.pass(SECOND);
    client
}

fn connection(clients: &Clients, client: usize) -> Connection {
    clients.snapshot(client).connection
}

/// The host replaces the game's invitation. Returns the old code and the new one.
fn replace_invitation(clients: &mut Clients) -> (InviteCode, InviteCode) {
    let old = clients.snapshot(0).invitation.code;
    clients.control(0, Control::ReplaceInvitation);
    clients.pass(SECOND);
    let new = clients.snapshot(0).invitation.code;
    assert_ne!(new, old);
    assert_eq!(clients.snapshot(1).invitation.code, new, "all who are in the game learn it");
    (old, new)
}

#[test]
fn to_join_with_an_invitation_that_was_replaced() {
    let mut clients = Clients::connected(2);
    let (old, new) = replace_invitation(&mut clients);
    clients.forget(0);
    let before = state(&clients, 0);

    let stranger = join(&mut clients, 5, old);
    assert_eq!(connection(&clients, stranger), Connection::Ended(Ending::Uninvited));
    assert_eq!(refusals(&clients, 0), [RefusalReason::Uninvited]);
    assert_eq!(state(&clients, 0), before);

    let friend = join(&mut clients, 6, new);
    assert_eq!(connection(&clients, friend), Connection::Connected { server: true });
}

/// Joins as a new player and leaves, again and again. Returns why that has ended.
fn come_and_go(clients: &mut Clients, code: InviteCode) -> Ending {
    loop {
        let client = clients.join(page(clients.count(), Opening::Join, code), Duration::ZERO);
        clients.pass(SECOND / limits::STRANGERS.per_second);
        if let Connection::Ended(ending) = connection(clients, client) {
            return ending;
        }
        clients.control(client, Control::Leave);
    }
}

#[test]
fn to_use_up_the_places_by_joining_again_and_again() {
    let mut clients = Clients::connected(2);
    let old = clients.snapshot(0).invitation.code;
    assert_eq!(come_and_go(&mut clients, old), Ending::Closed);
    assert_eq!(state(&clients, 0).remembered(), limits::CROWDED);
    assert!(clients.events(0).contains(&GameEvent::Crowded), "the host is told");

    clients.control(0, Control::Admit(Admission::Ask));
    assert_eq!(come_and_go(&mut clients, old), Ending::Closed);
    assert_eq!(state(&clients, 0).remembered(), limits::CROWDED + PLAYERS);

    let new = replace_invitation(&mut clients).1;
    clients.control(0, Control::Admit(Admission::Ask));
    assert_eq!(come_and_go(&mut clients, old), Ending::Uninvited);
    let friend = join(&mut clients, 1_000, new);
    assert_eq!(connection(&clients, friend), Connection::Connected { server: true });
}

#[test]
fn a_member_comes_back_with_the_old_invitation() {
    let mut clients = Clients::connected(3);
    clients.vanish(2);
    let new = replace_invitation(&mut clients).1;
    let returned = clients.reload(2, Opening::Join, Duration::ZERO);
    clients.pass(SECOND);
    assert_eq!(connection(&clients, returned), Connection::Connected { server: true });
    assert_eq!(clients.snapshot(returned).invitation.code, new);
}

/// Another player has come by the new invitation, and hosts now.
fn hosted_by_a_newcomer(clients: &mut Clients) -> usize {
    let new = replace_invitation(clients).1;
    let newcomer = join(clients, 7, new);
    clients.control(0, Control::HandOver(player(7)));
    clients.pass(SECOND);
    assert!(clients.snapshot(newcomer).is_host());
    newcomer
}

#[test]
fn a_member_comes_back_with_the_old_invitation_to_a_host_that_it_does_not_know() {
    let mut clients = Clients::connected(4);
    clients.vanish(3);
    hosted_by_a_newcomer(&mut clients);
    let returned = clients.reload(3, Opening::Join, Duration::ZERO);
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(returned).host, Some(player(7)));
}

#[test]
fn a_member_that_hosts_alone_by_the_old_invitation_does_not_end_the_game_of_the_others() {
    let mut clients = Clients::connected(4);
    clients.lose_network(3);
    clients.pass_until("it hosts alone", 20 * SECOND, |clients| clients.snapshot(3).is_host());
    let host = hosted_by_a_newcomer(&mut clients);
    clients.restore_network(3);
    clients.pass(20 * SECOND);
    assert!(clients.snapshot(host).is_host());
    assert_eq!(clients.snapshot(1).host, Some(player(7)));
}

#[test]
fn a_lone_host_that_returns_by_the_old_invitation_keeps_the_new_one() {
    let mut clients = Clients::connected(2);
    let (old, new) = replace_invitation(&mut clients);
    clients.control(1, Control::Leave);
    clients.pass(SECOND);

    let returned = clients.reload(0, Opening::Join, Duration::ZERO);
    clients.pass(SECOND);
    assert!(clients.snapshot(returned).is_host());
    assert_eq!(clients.snapshot(returned).invitation.code, new);

    let stranger = join(&mut clients, 5, old);
    assert_eq!(connection(&clients, stranger), Connection::Ended(Ending::Uninvited));
}

/// Its second link says nothing, so both sides still have the first one too.
#[test]
fn to_stay_after_a_removal_on_a_second_link() {
    let mut clients = Clients::connected(3);
    let first = impostor(&mut clients, 7, 0);
    let second = clients.join_mute(Config { incarnation: 1, ..config(7, Opening::Join) });
    clients.greet(second, 0, &hello(key(7), 0, Some(term(&clients))));
    let are_linked =
        |clients: &Clients| [first, second].map(|client| clients.link(0, client).is_some());
    assert_eq!(are_linked(&clients), [true; 2]);

    clients.control(0, Control::Remove(player(7)));
    assert_eq!(are_linked(&clients), [false; 2]);
}

#[test]
fn to_replace_the_invitation_as_a_guest() {
    let mut clients = Clients::connected(2);
    let before = [0, 1].map(|client| clients.snapshot(client).invitation);
    clients.control(1, Control::ReplaceInvitation);
    clients.pass(SECOND);
    assert_eq!([0, 1].map(|client| clients.snapshot(client).invitation), before);
}

#[test]
fn the_next_host_knows_the_new_invitation() {
    let mut clients = Clients::connected(2);
    let (old, new) = replace_invitation(&mut clients);
    clients.control(0, Control::Leave);
    clients.pass(SECOND);
    assert!(clients.snapshot(1).is_host());
    clients.control(1, Control::Settings(Settings::default().with_rounds(2)));

    let stranger = join(&mut clients, 5, old);
    assert_eq!(connection(&clients, stranger), Connection::Ended(Ending::Uninvited));

    let friend = join(&mut clients, 6, new);
    assert_eq!(connection(&clients, friend), Connection::Connected { server: true });
}

#[test]
fn to_host_for_newcomers_by_the_games_id() {
    let mut clients = Clients::new();
    let attacker =
        clients.join(page(0, Opening::Create, InviteCode::from_random(5)), Duration::ZERO);
    let newcomer = join(&mut clients, 1, InviteCode::from_random(6));
    assert_eq!(connection(&clients, newcomer), Connection::Ended(Ending::Uninvited));
    assert_eq!(clients.session(newcomer).state().host_term(), None);
    assert!(clients.session(attacker).is_host(), "it only thinks so itself");
}

/// Nobody else is there when player 2 comes back. The attacker hosts a game of its own under the same id: with the
/// link that was replaced while player 2 was there, or with none.
#[test]
fn to_pass_for_the_host_when_a_member_comes_back() {
    for has_old_invitation in [true, false] {
        let mut clients = Clients::connected(3);
        let (old, new) = replace_invitation(&mut clients);
        clients.pass(10 * SECOND);
        for client in [2, 1, 0] {
            clients.vanish(client);
        }
        let code = if has_old_invitation { old } else { InviteCode::from_random(5) };
        let attacker = clients.join(page(9, Opening::Create, code), Duration::ZERO);

        let returned = clients.reload(2, Opening::Join, Duration::ZERO);
        clients.pass(30 * SECOND);
        assert_eq!(clients.snapshot(returned).host, Some(player(2)), "{has_old_invitation}");
        assert_eq!(clients.snapshot(attacker).invitation.code, code);

        let friend = join(&mut clients, 7, new);
        assert_eq!(clients.snapshot(friend).host, Some(player(2)), "{has_old_invitation}");
    }
}

/// Two honest hosts can meet of which one has removed the other. Somebody with the link says that this
/// is so.
#[test]
fn to_make_the_host_leave() {
    for refusal in [Refusal::Removed, Refusal::Uninvited] {
        let mut clients = Clients::connected(2);
        let attacker = clients.join_mute(config(5, Opening::Join));
        let higher = Term { number: term(&clients).number + 1, host: replica(5) };
        clients.greet(attacker, 0, &hello(key(5), 0, Some(higher)));
        try_forge(
            &mut clients,
            attacker,
            Channel::Control,
            &Message::Room(RoomMessage::Refused(refusal)),
        );
        assert_eq!(connection(&clients, 0), Connection::Connected { server: true }, "{refusal:?}");
        assert_eq!(clients.snapshot(1).host, Some(player(0)));
    }
}

/// Its page keeps its link with the next host, and asks there.
#[test]
fn to_read_the_new_invitation_after_a_removal() {
    let mut clients = Clients::connected(3);
    clients.vanish(2);
    assert!(clients.link(1, 2).is_some());
    clients.control(0, Control::Remove(player(2)));
    assert_eq!(clients.link(1, 2), None);
}

/// The signalling server knows the ids of the game and of its players.
#[test]
fn to_read_the_link_from_a_guest() {
    for (index, code) in
        [(7, config(7, Opening::Join).invitation.code), (8, InviteCode::from_random(5))]
    {
        let mut clients = Clients::connected(2);
        let stranger = clients.join_mute(page(index, Opening::Join, code));
        clients.dial(stranger, 1);
        let host_term = Some(term(&clients));
        clients.greet(stranger, 1, &hello(key(index), 0, host_term));
        assert_eq!(clients.link(1, stranger).is_some(), index == 7, "it may be a new member");

        clients.forget(1);
        if clients.link(1, stranger).is_some() {
            let pull = Message::Pull { sections: vec![Section::Stage], everything: true };
            clients.forge(stranger, 1, Channel::Control, &pull);
        }

        assert_eq!(clients.link(1, stranger), None);
        assert!(clients.sent(1).iter().all(|sent| !matches!(sent.message, Message::Push { .. })));
    }
}

/// It has come by the old invitation, and not become a member yet.
#[test]
fn to_wait_at_a_guest_until_the_guest_hosts() {
    let mut clients = Clients::connected(2);
    let stranger = clients.join_mute(config(7, Opening::Join));
    clients.dial(stranger, 1);
    let host_term = Some(term(&clients));
    clients.greet(stranger, 1, &hello(key(7), 0, host_term));
    replace_invitation(&mut clients);
    assert!(clients.link(1, stranger).is_some());

    clients.control(0, Control::Leave);

    assert!(clients.snapshot(1).is_host());
    assert!(!state(&clients, 1).remembers(player(7)));
}
