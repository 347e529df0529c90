//! The wire format of the game's messages: golden vectors, so that it does not change by accident,
//! and arbitrary bytes, which must decode to a message or to a reason.

use game::commitment::{Commitment, Seal, SealHash};
use game::delta::{Checksum, Count, Delta, Digest, LiveCount, PlacedReplica, RoundDelta, Section};
use game::gesture::{Gesture, Reaction};
use game::message::{Message, Report, Verdict, Vote, decode, encode};
use game::settings::{Settings, Twist};
use game::stage::{RoundId, Stage, StageRecord, StageTag};
use game::team::Team;
use proptest::prelude::*;
use seesaw_proof::chain::Element;
use seesaw_proof::key::{PublicKey, Signature, SignedBy};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::peer::{self, DecodeError, Present};
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::RoomTime;

const PLAYER: PlayerId = PlayerId::from_random(0x0102_0304_0506_0708);
const REPLICA: Replica = Replica { player: PLAYER, incarnation: 3 };
const TERM: Term = Term { number: 2, host: REPLICA };
const ROUND: RoundId = RoundId { match_no: 1, round_no: 2 };

fn signed_by() -> Option<SignedBy> {
    Some(SignedBy { key: PublicKey::from([0xaa; 32]), signature: Signature::from([0xbb; 64]) })
}

fn claim() -> Claim {
    Claim { term: TERM, signed_by: signed_by() }
}

fn element(byte: u8) -> Element {
    Element::from([byte; 8])
}

fn count() -> Count {
    let elements = [element(0x11), element(0x22)];
    Count { replica: REPLICA, positive: 2, negative: 200, elements }
}

const fn live_count(incarnation: u16) -> LiveCount {
    LiveCount { replica: PlacedReplica::at(7, incarnation), positive: 2, negative: 200 }
}

fn stage() -> StageRecord {
    let starts_at = RoomTime::from_micros(300);
    let stage = Stage::Round { starts_at, roster: vec![PLAYER] };
    let settings = Settings::default().with_twist(Some(Twist::Blind));
    StageRecord {
        next_at: Some(RoomTime::from_micros(5)),
        teams: vec![(PLAYER, Team::Right)],
        idle: vec![(PLAYER, 2)],
        excluded: vec![PLAYER],
        wins: vec![(PLAYER, 4)],
        presses: 300,
        ..StageRecord::new(ROUND, TERM, 1, settings, stage)
    }
}

fn delta() -> Delta {
    let roots = [element(0x44), element(0x55), element(0x66)];
    let commitment =
        Commitment { replica: REPLICA, max_presses: 300, roots, signed_by: signed_by() };
    let round = RoundDelta {
        round: ROUND,
        commitments: vec![commitment],
        counts: vec![count()],
        seals: vec![Seal { replica: REPLICA, unused: 98, element: element(0x33) }],
    };
    let room = RoomDelta { claim: Some(claim()), ..RoomDelta::default() };
    Delta { room, stage: Some(stage()), rounds: vec![round] }
}

const COUNTS: (Section, u64) = (Section::Counts(ROUND), 7);

/// One message of each kind, with the game's bytes in it.
fn golden() -> Vec<(Message, String)> {
    const P: &str = "0102030405060708";
    const HASH: &str = "10ca04314bc1bee49087677a9a5e961269";
    let signed = format!("01 20{} 40{}", "aa".repeat(32), "bb".repeat(64));
    let counted = "11".repeat(8) + &"22".repeat(8);
    let sealed = "33".repeat(8);
    let roots = ["44".repeat(8), "55".repeat(8), "66".repeat(8)].concat();
    let codes = "00".repeat(32);
    let whole = format!(
        "010102 02{P}03 01 030f010800 0100 0000 00 {codes} 0105 01{P}01 01{P}02 01{P} 01{P}04 \
         ac02 01ac0201{P} \
         010102 01{P}03ac02{roots}{signed} 01{P}0302c801{counted} 01{P}0362{sealed}"
    );
    let report = Report {
        players: vec![Present { player: PLAYER, round_trip_ms: None }],
        pause: Some(ROUND),
        ready: vec![true],
        away: Some((ROUND, vec![PLAYER])),
        awaits_host: true,
        join_code: "KTW482".parse().ok(),
    };
    let verdict = Verdict { scores: seal_hash(), missing: vec![(ROUND, PLAYER)], complete: vec![] };
    vec![
        (Message::Delta(delta()), format!("00 {whole}")),
        (Message::Checksum(Checksum { counts: 1, rest: 300 }), "00 01ac02".into()),
        (Message::Digest(Digest { sections: vec![COUNTS] }), "01 01 040102 07".into()),
        (
            Message::Pull { sections: vec![Section::Stage, Section::Members], everything: true },
            "02 020001 01".into(),
        ),
        (Message::Push { delta: delta(), last: true }, format!("0101 {whole}")),
        (
            Message::Counts { stage: TAG, counts: vec![(live_count(0), count().elements)].into() },
            format!("03 abcd 01 0702c801{counted}"),
        ),
        (broadcast(vec![live_count(3)]), "04 abcd 00 01 870602c801".into()),
        (
            Message::Presence(report),
            format!("05 01{P}00 010102 0101 01 0102 01{P} 01 01 4b5457343832"),
        ),
        (Message::Vote { pause: ROUND, vote: Vote::Hold }, "06 010202".into()),
        (Message::Gesture(warm_up()), "07 0002c801".into()),
        (Message::Gestures(vec![(PLAYER, react())]), format!("08 01{P}0105")),
        (
            Message::CountClosed { round: ROUND, hash: Some(seal_hash()) },
            format!("09 0102 01{HASH}"),
        ),
        (Message::Reveal { round: ROUND, hash: None }, "0a 0102 00".into()),
        (Message::Verdict(verdict), format!("0b {HASH} 01 0102{P} 00")),
        (Message::GoingAway, "0c".into()),
    ]
}

/// The game's bytes in the room's message that carries `message`.
fn games_bytes(message: &Message) -> Vec<u8> {
    match peer::decode(&encode(message).expect("it is small")) {
        Ok(peer::Message::Delta(_, bytes) | peer::Message::Data(bytes)) => bytes.to_vec(),
        other => panic!("{other:?}"),
    }
}

/// Decodes the game's bytes in the room's message for data.
fn decode_data(data: &[u8]) -> Result<Message, DecodeError> {
    decode(&peer::encode(&peer::Message::Data(data.into())).expect("it is small"))
}

/// Its golden bytes were computed with Python's hashlib.
fn seal_hash() -> SealHash {
    SealHash::new(ROUND, (2, 200), Seal { replica: REPLICA, unused: 98, element: element(0x33) })
}

const TAG: StageTag = StageTag::new([0xab, 0xcd]);

fn broadcast(unproved: Vec<LiveCount>) -> Message {
    Message::Broadcast { stage: TAG, proved: Default::default(), unproved }
}

const fn warm_up() -> Gesture {
    Gesture::WarmUp { positive: 2, negative: 200 }
}

fn react() -> Gesture {
    Gesture::React(Reaction::try_from(5).expect("below the bound"))
}

fn hex(text: &str) -> Vec<u8> {
    let digits: Vec<u32> = text.chars().filter_map(|c| c.to_digit(16)).collect();
    digits.chunks(2).filter_map(|pair| u8::try_from(pair[0] * 16 + pair[1]).ok()).collect()
}

#[test]
fn messages_encode_to_their_golden_bytes() {
    for (message, bytes) in golden() {
        assert_eq!(games_bytes(&message), hex(&bytes), "{message:?}");
        assert_eq!(decode(&encode(&message).expect("it is small")), Ok(message));
    }
}

#[test]
fn the_kinds_and_the_fields_that_a_later_version_adds_are_skipped() {
    assert_eq!(decode_data(&hex("64 c0ffee")), Ok(Message::Unknown));
    assert_eq!(decode_data(&hex("0c c0ffee")), Ok(Message::GoingAway));
}

#[test]
fn every_kind_of_data_has_golden_bytes() {
    let first_byte = |(message, _): (Message, _)| encode(&message).expect("it is small")[0];
    let covered: Vec<_> = golden().into_iter().map(first_byte).collect();

    for kind in 128..=u8::MAX {
        assert!(covered.contains(&kind) || decode(&[kind]) == Ok(Message::Unknown), "kind {kind}");
    }
}

/// The room verifies no signatures in data.
#[test]
fn no_data_is_a_delta() {
    for kind in 0..128 {
        let decoded = decode_data(&[[kind].as_slice(), &[0; 64]].concat());
        assert!(!matches!(decoded, Ok(Message::Delta(_) | Message::Push { .. })), "kind {kind}");
    }
}

#[test]
fn a_placed_replica_names_a_player_of_the_roster() {
    let other = PlayerId::from_random(1);
    let roster = [PlayerId::from_random(2), PLAYER];
    let placed = PlacedReplica::new(REPLICA, &roster);
    assert_eq!(placed, Some(PlacedReplica::at(1, REPLICA.incarnation)));
    assert_eq!(placed.and_then(|placed| placed.resolve(&roster)), Some(REPLICA));
    assert_eq!(placed.and_then(|placed| placed.resolve(&roster[..1])), None);
    assert_eq!(PlacedReplica::new(Replica { player: other, ..REPLICA }, &roster), None);
}

#[test]
fn a_reaction_beyond_the_last_is_refused() {
    assert_eq!(decode_data(&hex("070106")), Err(DecodeError::Malformed));
}

proptest! {
    #[test]
    fn a_truncated_message_is_refused(which in any::<prop::sample::Index>(), cut in 0.0..1.0_f64) {
        let golden = golden();
        let bytes = encode(&which.get(&golden).0).expect("it is small");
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
        let mut bytes = encode(&which.get(&golden).0).expect("it is small");
        let at = at.index(bytes.len());
        bytes[at] ^= 1 << bit;
        if let Ok(message) = decode(&bytes) {
            prop_assert!(encode(&message).is_ok());
        }
    }
}
