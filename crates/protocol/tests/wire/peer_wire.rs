//! The wire format of the data channels: golden vectors, so that it does not change by accident,
//! and arbitrary bytes, which must decode to a message or to a reason.

use proptest::prelude::*;
use seesaw_proof::key::{PublicKey, Signature, SignedBy};
use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, Replica, RoomId};
use seesaw_protocol::invitation::InviteProof;
use seesaw_protocol::limits::{MESSAGE_BYTES, PROFILE_DATA_BYTES, PROTOCOL_VERSION};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::name::Name;
use seesaw_protocol::peer::{
    Bytes, DecodeError, Hello, Message, Present, Refusal, decode, encode, plain_bytes,
};
use seesaw_protocol::profile::{Colour, Participation, Profile, ProfileData, StampedProfile};
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::RoomTime;

const PLAYER: PlayerId = PlayerId::from_random(0x0102_0304_0506_0708);
const REPLICA: Replica = Replica { player: PLAYER, incarnation: 3 };
const TERM: Term = Term { number: 2, host: REPLICA };

fn signed_by() -> Option<SignedBy> {
    Some(SignedBy { key: PublicKey::from([0xaa; 32]), signature: Signature::from([0xbb; 64]) })
}

fn claim() -> Claim {
    Claim { term: TERM, signed_by: signed_by() }
}

fn profile() -> StampedProfile {
    let name = Name::clean("Ana").expect("a name");
    let profile = Profile {
        participation: Participation::Spectator,
        data: ProfileData::new(&[7, 8]).expect("it is short"),
        ..Profile::new(name, Colour::from(4))
    };
    StampedProfile { stamp: 5, profile, signed_by: signed_by() }
}

fn delta() -> RoomDelta {
    RoomDelta {
        claim: Some(claim()),
        members: vec![Member { player: PLAYER, seat: 1, request: signed_by() }],
        removals: vec![Removal {
            player: PLAYER,
            term: TERM,
            signed_by: signed_by().expect("signed"),
        }],
        profiles: vec![(PLAYER, profile())],
    }
}

fn hello() -> Hello {
    Hello {
        version: PROTOCOL_VERSION,
        room: RoomId::from_random(0xabc),
        application: ApplicationId::named("counter"),
        key: PublicKey::from([0xee; 32]),
        nonce: [0xdd; 16].into(),
        incarnation: 3,
        request: signed_by(),
        profile: profile(),
        claim: Some(claim()),
        has_guests: true,
    }
}

/// One message of each kind, with its bytes.
fn golden() -> Vec<(Message, String)> {
    const P: &str = "0102030405060708";
    let signature = Signature::from([0xcc; 64]);
    let proof = Message::Proof { signature, invitation: InviteProof::default() };
    let data = || Bytes::from_slice(&[0xc0, 0xde]);
    let by = format!("20{} 40{}", "aa".repeat(32), "bb".repeat(64));
    let signed = format!("01{by}");
    let profile = format!("05 03416e61 04 01 020708 {signed}");
    let key = format!("20{}", "ee".repeat(32));
    let nonce = format!("10{}", "dd".repeat(16));
    vec![
        (
            Message::Hello(hello()),
            format!(
                "0012 0000000000000abc 6af5e5ff {key} {nonce} 03 {signed} {profile} 0102{P}03{signed} 01"
            ),
        ),
        (Message::Refused(Refusal::Version { ours: 1 }), "010001".into()),
        (Message::Bye, "02".into()),
        (Message::Ping { nonce: 300, round_trip_ms: None }, "03ac0200".into()),
        (Message::Ping { nonce: 1, round_trip_ms: Some(300) }, "030101ac02".into()),
        (Message::Pong { nonce: 1, now: RoomTime::from_micros(128) }, "04018001".into()),
        (
            Message::Delta(delta(), data()),
            format!("05 0102{P}03{signed} 01{P}01{signed} 01{P}02{P}03{by} 01{P}{profile} 02c0de"),
        ),
        (Message::Digest(None), "06 00".into()),
        (Message::Claim(claim()), format!("07 02{P}03{signed}")),
        (Message::Presence(vec![present(Some(300))]), format!("08 01{P}01ac02")),
        (proof, format!("09 40{} {}", "cc".repeat(64), format!("10{}", "00".repeat(16)).repeat(4))),
        (Message::HandOver, "0a".into()),
        (Message::Suspect(TERM), format!("0b 02{P}03")),
    ]
}

const fn present(round_trip_ms: Option<u16>) -> Present {
    Present { player: PLAYER, round_trip_ms }
}

pub(crate) fn hex(text: &str) -> Vec<u8> {
    let digits: Vec<u32> = text.chars().filter_map(|c| c.to_digit(16)).collect();
    digits.chunks(2).filter_map(|pair| u8::try_from(pair[0] * 16 + pair[1]).ok()).collect()
}

#[test]
fn messages_encode_to_their_golden_bytes() {
    for (message, bytes) in golden() {
        let bytes = hex(&bytes);
        assert_eq!(encode(&message).as_deref(), Ok(bytes.as_slice()), "{message:?}");
        assert_eq!(decode(&bytes), Ok(message));
    }
}

#[test]
fn the_bytes_of_an_application_need_no_header() {
    let message = Message::Data(Bytes::from_slice(&[5, 0xc0, 0xde]));
    assert_eq!(encode(&message), Ok(hex("85 c0de")));
    assert_eq!(decode(&hex("85 c0de")), Ok(message));
}

#[test]
fn a_hello_of_another_version_is_reported_with_its_version() {
    let theirs = PROTOCOL_VERSION + 1;
    let [version, ..] = theirs.to_le_bytes();
    assert_eq!(decode(&[0, version]), Err(DecodeError::Version { theirs }));
    assert_eq!(decode(&[0, version, 0xff, 0xff, 0xff]), Err(DecodeError::Version { theirs }));
}

#[test]
fn a_long_message_is_refused_with_its_length() {
    let len = MESSAGE_BYTES + 1;
    assert_eq!(decode(&vec![2; len]), Err(DecodeError::TooLong { len }));
    let presence = Message::Presence(vec![present(None); MESSAGE_BYTES / 9 + 1]);
    assert!(encode(&presence).is_err());
}

#[test]
fn the_kinds_and_the_fields_that_a_later_version_adds_are_skipped() {
    for bytes in ["0c", "7f", "7f c0ffee"] {
        assert_eq!(decode(&hex(bytes)), Ok(Message::Unknown), "{bytes}");
    }
    for (message, bytes) in golden() {
        assert_eq!(decode(&hex(&(bytes + "c0ffee"))), Ok(message));
    }
}

#[test]
fn the_data_of_a_profile_is_bounded() {
    for (len, is_read) in [(PROFILE_DATA_BYTES, true), (PROFILE_DATA_BYTES + 1, false)] {
        let bytes = plain_bytes(&vec![7_u8; len]);
        assert_eq!(postcard::from_bytes::<ProfileData>(&bytes).is_ok(), is_read);
    }
}

#[test]
fn a_forged_length_allocates_nothing() {
    // A presence list of 2^32 players in five bytes.
    assert_eq!(decode(&hex("08 ffffffff0f")), Err(DecodeError::Malformed));
}

proptest! {
    #[test]
    fn a_truncated_message_is_refused(which in any::<prop::sample::Index>(), cut in 0.0..1.0_f64) {
        let golden = golden();
        let bytes = hex(&which.get(&golden).1);
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, clippy::cast_precision_loss,
            reason = "a part of a length")]
        let len = (bytes.len() as f64 * cut) as usize;
        prop_assert!(decode(&bytes[..len]).is_err());
    }

    #[test]
    fn a_flipped_bit_never_panics(
        which in any::<prop::sample::Index>(),
        at in any::<prop::sample::Index>(),
        bit in 0..8_u8,
    ) {
        let golden = golden();
        let mut bytes = hex(&which.get(&golden).1);
        let at = at.index(bytes.len());
        bytes[at] ^= 1 << bit;
        if let Ok(message) = decode(&bytes) {
            prop_assert!(encode(&message).is_ok());
        }
    }
}
