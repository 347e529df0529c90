//! Attacks on the handshake: to be somebody else, or to get between two players.

use std::time::Duration;

use game::message::{self, Message, Report};
use game::{Control, GameEvent, GameState, limits};
use seesaw_proof::key::{Signature, SignedBy};
use seesaw_protocol::invitation::InviteProof;
use seesaw_protocol::limits::MESSAGE_BYTES;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Hello, Refusal};
use seesaw_room::{Connection, Event, Input, LinkId, Opening, RefusalReason};
use sessions::Clients;
use sessions::clients::{Sent, config, key, player};

use super::hello;
use crate::SECOND;

/// The number of the attacker's own key.
const MALLORY: usize = 66;

/// The host refuses something on its link to a client for this reason, and closes the link. Its state
/// stays as it was before.
fn assert_refused(clients: &Clients, client: usize, reason: RefusalReason, before: &GameState) {
    let is_refusal = |event: &GameEvent| matches!(event, GameEvent::Room(Event::Refused { reason: of, .. }) if *of == reason);
    assert!(clients.events(0).iter().any(is_refusal), "{reason}: {:?}", clients.events(0));
    assert_eq!(clients.link(0, client), None, "the link is closed");
    assert_eq!(clients.session(0).state(), before);
}

/// Otherwise the proof for one link would be one for another.
#[test]
fn a_page_greets_each_peer_with_another_nonce() {
    let clients = Clients::connected(3);
    let nonces = [1, 2].map(|client| {
        let link = clients.link(0, client).expect("they are connected");
        sent(&clients, 0, link).0.expect("it has said hello").nonce
    });
    assert_ne!(nonces[0], nonces[1]);
}

/// The host would pass the profile on, and its guests would refuse it as the host's forgery.
#[test]
fn to_make_the_host_pass_on_a_false_signature() {
    let mut clients = Clients::connected(2);
    let before = clients.session(0).state().clone();
    clients.forget(0);
    let attacker = clients.join_mute(config(MALLORY, Opening::Join));
    let mut hello = hello(key(MALLORY), 0, None);
    let signature = Signature::from([7; 64]);
    hello.profile.signed_by = Some(SignedBy { key: key(MALLORY), signature });
    clients.greet(attacker, 0, &hello);
    assert_refused(&clients, attacker, RefusalReason::FalseSignature, &before);
}

/// A host that knows player 1, who has left, and an attacker on an open link to the host, who sends
/// nothing by itself.
struct Stage {
    clients: Clients,
    attacker: usize,
    before: GameState,
}

/// The attacker's page is registered at the signalling server as player `index`.
fn attacked_as(index: usize) -> Stage {
    let mut clients = Clients::connected(2);
    clients.control(1, Control::Leave);
    clients.pass(SECOND);
    let before = clients.session(0).state().clone();
    clients.forget(0);
    let attacker = clients.join_mute(config(index, Opening::Join));
    Stage { clients, attacker, before }
}

/// The last hello and the last proof that a client has sent on a link.
fn sent(clients: &Clients, client: usize, link: LinkId) -> (Option<Hello>, Option<Message>) {
    let on_link = || clients.sent(client).iter().filter(|sent| sent.link == link);
    let hello = on_link().rev().find_map(|sent| match &sent.message {
        Message::Room(RoomMessage::Hello(hello)) => Some(hello.clone()),
        _ => None,
    });
    let is_proof = |sent: &&Sent| matches!(sent.message, Message::Room(RoomMessage::Proof { .. }));
    let proof = on_link().rev().find(is_proof).map(|sent| sent.message.clone());
    (hello, proof)
}

/// A proof that nobody has signed.
fn false_proof() -> Message {
    Message::Room(RoomMessage::Proof {
        signature: Signature::from([1; 64]),
        invitation: InviteProof::default(),
    })
}

impl Stage {
    fn say(&mut self, message: &Message) {
        self.clients.forge(self.attacker, 0, Channel::Control, message);
    }

    /// The hello that the attacker's page would have sent.
    fn own_hello(&self) -> Hello {
        let link = self.clients.link(self.attacker, 0).expect("the channels are open");
        sent(&self.clients, self.attacker, link).0.expect("a page sends a hello")
    }

    fn assert_refused(&self, reason: RefusalReason) {
        assert_refused(&self.clients, self.attacker, reason, &self.before);
    }
}

#[test]
fn to_come_back_as_a_player_who_left() {
    let mut clients = Clients::connected(2);
    clients.control(1, Control::Leave);
    clients.pass(SECOND);
    clients.forget(0);
    let before = clients.session(0).state().clone();
    // Its page says that it has player 1's key, and signs with its own.
    let attacker = clients.join_with_key_of(config(1, Opening::Join), key(MALLORY));
    assert_refused(&clients, attacker, RefusalReason::FalseSignature, &before);
}

#[test]
fn to_replace_a_player_who_is_connected() {
    let mut clients = Clients::connected(2);
    clients.forget(0);
    let before = clients.session(0).state().clone();
    let mut page = config(1, Opening::Join);
    // Its address is free for a moment, and a link to a later incarnation would replace the player's.
    clients.drop_sockets(1);
    page.incarnation = 1;

    let attacker = clients.join_with_key_of(page, key(MALLORY));

    assert_refused(&clients, attacker, RefusalReason::FalseSignature, &before);
    assert!(clients.link(0, 1).is_some(), "the player stays connected");
}

#[test]
fn to_play_the_host_towards_a_newcomer() {
    let mut clients = Clients::new();
    let attacker = clients.join_with_key_of(config(0, Opening::Create), key(MALLORY));
    let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
    clients.pass(2 * SECOND);
    assert_eq!(clients.session(newcomer).state().host_term(), None, "it follows nobody");
    assert!(!clients.session(newcomer).state().is_member(player(0)));
    assert!(clients.session(attacker).is_host(), "it only thinks so itself");
}

#[test]
fn to_turn_a_newcomer_away_in_the_hosts_place() {
    for refusal in [Refusal::Removed, Refusal::Full, Refusal::Misconduct] {
        let mut clients = Clients::new();
        let attacker = clients.join_mute(config(0, Opening::Create));
        let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
        clients.forge(
            attacker,
            newcomer,
            Channel::Control,
            &Message::Room(RoomMessage::Refused(refusal)),
        );
        assert_eq!(clients.snapshot(newcomer).connection, Connection::FindingHost, "{refusal:?}");
    }
}

#[test]
fn to_be_somebody_without_any_proof() {
    for message in [Message::Room(RoomMessage::Bye), Message::Presence(Report::default())] {
        let mut stage = attacked_as(1);
        let hello = stage.own_hello();
        stage.say(&Message::Room(RoomMessage::Hello(hello)));
        stage.say(&message);
        stage.assert_refused(RefusalReason::OutOfPlace);
    }
}

#[test]
fn to_hold_a_link_open_without_a_proof() {
    let mut stage = attacked_as(1);
    let hello = stage.own_hello();
    stage.say(&Message::Room(RoomMessage::Hello(hello)));
    let link = stage.clients.link(0, stage.attacker);
    stage.clients.pass(limits::HANDSHAKE_TIMEOUT);
    assert_ne!(stage.clients.link(0, stage.attacker), link, "it has to dial again");
    assert_eq!(stage.clients.session(0).state(), &stage.before);
}

#[test]
fn to_show_an_old_proof_again() {
    // The attacker has recorded what player 1 once sent to the host.
    let mut clients = Clients::connected(2);
    let link = clients.link(1, 0).expect("connected");
    let (hello, proof) = sent(&clients, 1, link);
    let hello = hello.expect("sent");
    let proof = proof.expect("sent");
    clients.control(1, Control::Leave);
    clients.pass(SECOND);
    clients.forget(0);
    let before = clients.session(0).state().clone();

    let attacker = clients.join_mute(config(1, Opening::Join));
    clients.forge(attacker, 0, Channel::Control, &Message::Room(RoomMessage::Hello(hello)));
    clients.forge(attacker, 0, Channel::Control, &proof);

    assert_refused(&clients, attacker, RefusalReason::FalseSignature, &before);
}

#[test]
fn to_reflect_the_hosts_own_proof() {
    let mut stage = attacked_as(1);
    let hello = stage.own_hello();
    stage.say(&Message::Room(RoomMessage::Hello(hello)));
    let link = stage.clients.link(0, stage.attacker).expect("open");
    let proof = sent(&stage.clients, 0, link).1.expect("the host has proved itself");
    stage.say(&proof);
    stage.assert_refused(RefusalReason::FalseSignature);
}

#[test]
fn to_reflect_the_hosts_own_hello() {
    let mut stage = attacked_as(1);
    let link = stage.clients.link(0, stage.attacker).expect("open");
    let hello = sent(&stage.clients, 0, link).0.expect("the host has sent a hello");
    stage.say(&Message::Room(RoomMessage::Hello(hello)));
    stage.assert_refused(RefusalReason::Impersonation);
}

#[test]
fn to_change_what_was_proved() {
    // The proof is genuine, but the hello before it was another one.
    let mut stage = attacked_as(MALLORY);
    let hello = stage.own_hello();
    let changed = Hello { incarnation: 9, ..hello };
    let link = stage.clients.link(stage.attacker, 0).expect("open");
    // The attacker's page has signed its own hello in answer to the host's.
    let proof = sent(&stage.clients, stage.attacker, link).1.expect("signed");
    let link = stage.clients.link(0, stage.attacker).expect("open");

    for message in [Message::Room(RoomMessage::Hello(changed)), proof] {
        let bytes = message::encode(&message).expect("small");
        stage.clients.handle(0, Input::Received { link, channel: Channel::Control, bytes });
    }
    // The host's own signature, and the verification. The attacker's page hears nothing of it yet: it
    // would find that the host has signed another hello, and close the link.
    stage.clients.deliver(2);

    stage.assert_refused(RefusalReason::FalseSignature);
}

#[test]
fn to_say_two_hellos() {
    let mut stage = attacked_as(1);
    let hello = stage.own_hello();
    stage.say(&Message::Room(RoomMessage::Hello(hello.clone())));
    stage.say(&Message::Room(RoomMessage::Hello(Hello { incarnation: 1, ..hello })));
    stage.assert_refused(RefusalReason::OutOfPlace);
}

#[test]
fn to_have_a_proof_taken_before_the_hello() {
    let mut stage = attacked_as(1);
    stage.say(&false_proof());
    stage.assert_refused(RefusalReason::OutOfPlace);
}

/// The signalling server puts its own fingerprints into the descriptions, to read along.
#[test]
fn to_get_between_two_players_as_the_signalling_server() {
    let mut clients = Clients::new();
    clients.join(config(0, Opening::Create), Duration::ZERO);
    clients.pass(SECOND);
    let before = clients.session(0).state().clone();
    clients.swap_descriptions();
    let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
    assert_refused(&clients, newcomer, RefusalReason::FalseSignature, &before);
    assert_eq!(clients.session(newcomer).state().host_term(), None, "nor does it believe the host");
}

/// Messages that arrive while a signature is verified wait in memory, which is bounded.
#[test]
fn to_fill_the_memory_behind_an_unverified_proof() {
    let mut stage = attacked_as(1);
    let hello = stage.own_hello();
    stage.say(&Message::Room(RoomMessage::Hello(hello)));
    let link = stage.clients.link(0, stage.attacker).expect("open");
    let proof = message::encode(&false_proof()).expect("small");

    let mut kept = 0;
    for bytes in core::iter::once(proof).chain(core::iter::repeat(vec![0; MESSAGE_BYTES])) {
        kept += bytes.len();
        // The answer of the shell is on its way, and stays there.
        let input = Input::Received { link, channel: Channel::Control, bytes };
        stage.clients.handle(0, input);
        if stage.clients.link(0, stage.attacker).is_none() {
            break;
        }
        assert!(kept < limits::UNVERIFIED_BYTES, "{kept} bytes are kept");
    }

    stage.assert_refused(RefusalReason::OutOfPlace);
}
