//! The handshake with real signatures. Other tests use the model of [`seesaw_proof::ideal`].

use std::time::Duration;

use ed25519_dalek::{Signer, SigningKey, VerifyingKey};
use game::GameEvent;
use practice::Signatures;
use seesaw_proof::key::{Check, PublicKey, Signature, Statement};
use seesaw_room::{Config, Connection, Event, Opening, RefusalReason};
use sessions::Clients;
use sessions::clients::config;

const ED25519: Signatures = Signatures { sign, verify };

fn private(number: u8) -> SigningKey {
    SigningKey::from_bytes(&[number; 32])
}

fn public(number: u8) -> PublicKey {
    PublicKey::from(private(number).verifying_key().to_bytes())
}

fn sign(key: PublicKey, statement: Statement) -> Signature {
    let number = (0..=u8::MAX).find(|&number| public(number) == key).expect("a key of this test");
    Signature::from(private(number).sign(statement.as_bytes()).to_bytes())
}

fn verify(check: &Check) -> bool {
    let bytes = check.signature.as_bytes().try_into().expect("64 bytes");
    let signature = ed25519_dalek::Signature::from_bytes(bytes);
    let key = check.key.as_bytes().try_into().expect("32 bytes");
    VerifyingKey::from_bytes(key)
        .is_ok_and(|key| key.verify_strict(check.statement.as_bytes(), &signature).is_ok())
}

fn page(number: u8, opening: Opening) -> Config {
    Config { key: public(number), ..config(number.into(), opening) }
}

#[test]
fn players_with_real_keys_meet() {
    let mut clients = Clients::new();
    clients.set_signatures(ED25519);

    for number in 0..3 {
        let opening = if number == 0 { Opening::Create } else { Opening::Join };
        clients.join(page(number, opening), Duration::ZERO);
    }
    clients.pass(Duration::from_secs(1));

    for client in 0..3 {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.connection, Connection::Connected { server: true });
        assert_eq!(snapshot.players.len(), 3, "client {client}");
    }
}

#[test]
fn to_be_another_with_a_real_signature_of_ones_own_key() {
    let mut clients = Clients::new();
    clients.set_signatures(ED25519);
    clients.join(page(0, Opening::Create), Duration::ZERO);
    clients.pass(Duration::from_secs(1));

    let attacker = clients.join_with_key_of(page(1, Opening::Join), public(66));

    let is_refusal = |event: &GameEvent| {
        matches!(
            event,
            GameEvent::Room(Event::Refused { reason: RefusalReason::FalseSignature, .. })
        )
    };
    assert!(clients.events(0).iter().any(is_refusal));
    assert_eq!(clients.link(0, attacker), None);
}
