//! A handshake signs everything that the two sides told each other, and the side that signs.

use seesaw_proof::key::PublicKey;
use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::handshake::{PartHash, Side, Transcript, hash_description, hash_hello};
use seesaw_protocol::id::{PlayerId, Replica, RoomId};
use seesaw_protocol::limits::PROTOCOL_VERSION;
use seesaw_protocol::name::Name;
use seesaw_protocol::peer::Hello;
use seesaw_protocol::profile::{Colour, Profile, StampedProfile};
use seesaw_protocol::term::{Claim, Term};

fn hello() -> Hello {
    let name = Name::clean("Ana").expect("a name");
    let profile = Profile::new(name, Colour::from(4));
    Hello {
        version: PROTOCOL_VERSION,
        room: RoomId::from_random(1),
        application: ApplicationId::named("counter"),
        key: PublicKey::from([2; 32]),
        nonce: [3; 16].into(),
        incarnation: 4,
        request: None,
        profile: StampedProfile { stamp: 5, profile, signed_by: None },
        claim: None,
        has_guests: false,
    }
}

fn transcript() -> Transcript {
    let part = |byte| -> PartHash { [byte; 32] };
    Transcript {
        offer: part(1),
        answer: part(2),
        offerers_hello: part(3),
        answerers_hello: part(4),
    }
}

#[test]
fn a_statement_covers_every_part_and_the_signer() {
    let original = transcript();
    let other = [9; 32];
    let mut statements =
        vec![original.statement(Side::Answerer), original.statement(Side::Offerer)];
    for changed in [
        Transcript { offer: other, ..original },
        Transcript { answer: other, ..original },
        Transcript { offerers_hello: other, ..original },
        Transcript { answerers_hello: other, ..original },
        // The roles of the two sides exchanged.
        Transcript { offer: original.answer, answer: original.offer, ..original },
    ] {
        statements.push(changed.statement(Side::Offerer));
    }
    for (index, statement) in statements.iter().enumerate() {
        assert!(!statements[..index].contains(statement), "{index}");
    }
}

#[test]
fn the_hash_of_a_hello_covers_each_field() {
    let original = hash_hello(&hello());
    for change in [
        |hello: &mut Hello| hello.version += 1,
        |hello: &mut Hello| hello.room = RoomId::from_random(9),
        |hello: &mut Hello| hello.key = PublicKey::from([9; 32]),
        |hello: &mut Hello| hello.nonce[15] ^= 1,
        |hello: &mut Hello| hello.incarnation += 1,
        |hello: &mut Hello| hello.profile.stamp += 1,
        |hello: &mut Hello| {
            let host = Replica { player: PlayerId::from_random(1), incarnation: 0 };
            hello.claim = Some(Claim { term: Term { number: 1, host }, signed_by: None });
        },
        |hello: &mut Hello| hello.has_guests = true,
    ] {
        let mut changed = hello();
        change(&mut changed);
        assert_ne!(hash_hello(&changed), original, "{changed:?}");
    }
}

#[test]
fn descriptions_with_other_fingerprints_have_other_hashes() {
    let sdp = |byte| format!("v=0\r\na=fingerprint:sha-256 {byte}:AA\r\n");
    assert_ne!(hash_description(&sdp("00")), hash_description(&sdp("01")));
}

#[test]
fn a_key_has_another_id_in_another_room() {
    let key = PublicKey::from([2; 32]);
    let [here, there] = [1, 2].map(|room| PlayerId::of(RoomId::from_random(room), key));
    assert_ne!(here, there);
    let other = PublicKey::from([3; 32]);
    assert_ne!(here, PlayerId::of(RoomId::from_random(1), other));
}

/// Computed with Python's hashlib. A change would give every player of a running room another id.
#[test]
fn an_id_is_the_beginning_of_the_golden_hash() {
    let id = PlayerId::of(RoomId::from_random(1), PublicKey::from([2; 32]));
    assert_eq!(id.to_bits(), 0x7945_14e7_d55f_6ce6);
}
