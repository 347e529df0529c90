//! Members and removals: each needs the signature of the player who wanted it.

use game::delta::Delta;
use game::message::Message;
use game::{Control, GameEvent};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::peer::{Channel, Hello};
use seesaw_room::{Event, Opening, RefusalReason};
use sessions::clients::{config, key, player};
use sessions::{Clients, entries};

use super::{bring, hello, playing, refusals, returning_guest, state, term};
use crate::{SECOND, removed_by};

/// The removals that a client has shown, each as the names of the host and of the removed player.
fn shown_removals(clients: &Clients, client: usize) -> Vec<(&str, &str)> {
    let events = clients.events(client).iter();
    let removals = events.filter_map(|event| match event {
        GameEvent::Room(Event::Removed { name, by: Some(by) }) => {
            Some((by.as_str(), name.as_str()))
        }
        _ => None,
    });
    removals.collect()
}

#[test]
fn the_host_enters_a_player_who_has_not_asked_to_join() {
    let by_host = entries::sign(player(0), Member::statement(player(7)));
    let of_other_player = entries::member(player(2), 0).request;
    for request in [None, by_host, of_other_player] {
        let mut clients = playing();
        let members = vec![Member { player: player(7), seat: 3, request }];

        clients.forge(
            0,
            1,
            Channel::Control,
            &Message::Delta(Delta::from(RoomDelta { members, ..RoomDelta::default() })),
        );

        assert_eq!(refusals(&clients, 1), [RefusalReason::FalseSignature]);
        assert!(!state(&clients, 1).remembers(player(7)));
    }
}

/// The guests would leave a host that passes the false request on.
#[test]
fn a_stranger_joins_with_a_false_request() {
    for request in [None, entries::sign(player(7), Member::statement(player(8)))] {
        let mut clients = playing();
        let stranger = clients.join_mute(config(7, Opening::Join));
        clients.greet(stranger, 0, &Hello { request, ..hello(key(7), 0, None) });
        assert_eq!(refusals(&clients, 0), [RefusalReason::FalseSignature]);
        assert!(!state(&clients, 0).remembers(player(7)));
    }
}

#[test]
fn a_member_removes_a_player_in_the_name_of_the_host() {
    let mut clients = playing();
    clients.control(1, Control::Leave);
    let member = returning_guest(&mut clients);
    let term = term(&clients);
    let victim = player(1);
    let own = entries::sign(player(2), Removal::statement(victim, term)).expect("it has a key");
    let of_other_player = entries::removal(player(7), term).signed_by;
    for signed_by in [own, of_other_player] {
        let mut clients = clients.clone();
        let removals = vec![Removal { player: victim, term, signed_by }];

        bring(&mut clients, member, Delta::from(RoomDelta { removals, ..RoomDelta::default() }));

        assert_eq!(refusals(&clients, 0), [RefusalReason::FalseSignature]);
        assert!(state(&clients, 0).is_member(victim));
    }
}

#[test]
fn a_member_has_a_stranger_sign_a_removal() {
    let mut clients = playing();
    clients.control(1, Control::Leave);
    let member = returning_guest(&mut clients);
    bring(&mut clients, member, removed_by(7, &[1]));
    assert!(state(&clients, 0).is_member(player(1)));
}

/// It may have hosted a partitioned group, so the removal counts.
#[test]
fn a_member_removes_an_absent_player_unnoticed() {
    let mut clients = Clients::connected(4);
    clients.control(3, Control::Leave);
    let member = returning_guest(&mut clients);

    bring(&mut clients, member, removed_by(2, &[3]));
    clients.pass(2 * SECOND);
    // Anti-entropy may bring it again.
    clients.forge(0, 1, Channel::Control, &Message::Delta(removed_by(2, &[3])));

    for client in [0, 1] {
        assert_eq!(shown_removals(&clients, client), [("P2", "P3")], "client {client}");
    }

    let newcomer = clients.join(config(5, Opening::Join), SECOND);
    assert!(state(&clients, newcomer).is_removed(player(3)));
    assert_eq!(shown_removals(&clients, newcomer), [], "it is no news to a newcomer");
}
