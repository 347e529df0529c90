//! How much is sent while nobody presses.

use std::collections::BTreeMap;

use game::Control;
use game::message::Message;
use seesaw_protocol::peer::Channel;
use sessions::Clients;

use crate::{SECOND, started};

/// The messages that all clients send in a second in which nobody does anything, by kind.
fn idle_messages(clients: &mut Clients) -> BTreeMap<String, f64> {
    const SECONDS: u32 = 5;
    for client in 0..clients.count() {
        clients.forget(client);
    }
    clients.pass(SECONDS * SECOND);
    let mut kinds = BTreeMap::new();
    for client in 0..clients.count() {
        for sent in clients.sent(client) {
            let text = match &sent.message {
                Message::Room(message) => format!("{message:?}"),
                message => format!("{message:?}"),
            };
            let kind = text.split(|c: char| !c.is_alphanumeric()).next().unwrap_or_default();
            *kinds.entry(kind.to_string()).or_default() += 1.0 / f64::from(SECONDS);
        }
    }
    kinds
}

#[test]
fn eight_players_who_do_nothing_send_few_messages() {
    let mut clients = Clients::connected(8);
    clients.pass(5 * SECOND);
    for stage in ["lobby", "round"] {
        let kinds = idle_messages(&mut clients);
        let sum: f64 = kinds.values().sum();
        assert!(sum <= 30.0, "{sum:.0} messages a second in the {stage}: {kinds:?}");
        clients.control(0, Control::Start);
        clients.pass(4 * SECOND);
    }
}

#[test]
fn the_only_guest_pings_its_host_about_once_a_second_in_a_round() {
    let mut clients = started(2, 5_000);
    let kinds = idle_messages(&mut clients);
    assert!(kinds["Ping"] < 2.0, "{kinds:?}");
}

/// A digest does not name what its sender lacks. The other side has to send its own, or the sender would never
/// learn what to ask for.
#[test]
fn a_peer_that_lacks_a_part_of_the_state_gets_a_digest() {
    let mut clients = Clients::connected(2);
    clients.pass(5 * SECOND);
    clients.forget(1);
    clients.pass_until("the guest compares its state", 6 * SECOND, |clients| {
        clients.sent(1).iter().any(|sent| matches!(sent.message, Message::Checksum(_)))
    });

    let mut digest = clients.session(0).state().digest();
    digest.sections.pop().expect("a state has sections");
    clients.forge(1, 0, Channel::Control, &Message::Digest(digest));
    clients.forget(0);
    clients.pass(2 * SECOND);

    let mut sent = clients.sent(0).iter().map(|sent| &sent.message);
    let first = sent.find(|sent| matches!(sent, Message::Checksum(_) | Message::Digest(_)));
    assert!(matches!(first, Some(Message::Digest(_))), "{first:?}");
}
