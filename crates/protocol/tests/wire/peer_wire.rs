//! The wire format of the data channels: golden vectors, so that it does not change by accident,
//! and arbitrary bytes, which must decode to a message or to a reason.

use proptest::prelude::*;
use seesaw_proof::chain::Element;
use seesaw_proof::key::{PublicKey, Signature, SignedBy};
use seesaw_protocol::commitment::{Commitment, SealHash};
use seesaw_protocol::delta::{
    Checksum, Colour, Count, Delta, Digest, LiveCount, Participation, PlacedReplica, Profile,
    RoundDelta, Seal, Section, StampedProfile, Team,
};
use seesaw_protocol::gesture::{Gesture, Reaction};
use seesaw_protocol::id::{PlayerId, Replica, RoomId};
use seesaw_protocol::invitation::InviteProof;
use seesaw_protocol::limits::{MESSAGE_BYTES, PROTOCOL_VERSION};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::name::Name;
use seesaw_protocol::peer::{DecodeError, Hello, Message, Present, Refusal, Vote, decode, encode};
use seesaw_protocol::settings::{Settings, Twist};
use seesaw_protocol::stage::{Claim, RoundId, Stage, StageRecord, StageTag, Term};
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

fn profile() -> StampedProfile {
    let name = Name::clean("Ana").expect("a name");
    let profile = Profile {
        participation: Participation::Spectator,
        team: Some(Team::Right),
        mechanical_in: Some(ROUND),
        ..Profile::new(name, Colour::from(4))
    };
    StampedProfile { stamp: 5, profile, signed_by: signed_by() }
}

fn stage() -> StageRecord {
    let starts_at = RoomTime::from_micros(300);
    let stage = Stage::Round { starts_at, roster: vec![PLAYER] };
    let settings = Settings::default().with_twist(Some(Twist::SwappedSides));
    StageRecord {
        next_at: Some(RoomTime::from_micros(5)),
        teams: vec![(PLAYER, Team::Right)],
        wins: vec![(PLAYER, 4)],
        presses: 300,
        ..StageRecord::new(ROUND, TERM, 1, settings, stage)
    }
}

fn delta() -> Delta {
    let roots = [element(0x44), element(0x55), element(0x66)];
    let commitment =
        Commitment { replica: REPLICA, most_presses: 300, roots, signed_by: signed_by() };
    let round = RoundDelta {
        round: ROUND,
        commitments: vec![commitment],
        counts: vec![count()],
        seals: vec![Seal { replica: REPLICA, unused: 98, element: element(0x33) }],
    };
    Delta {
        claim: Some(claim()),
        stage: Some(stage()),
        members: vec![Member { player: PLAYER, seat: 1, request: signed_by() }],
        removals: vec![Removal {
            player: PLAYER,
            term: TERM,
            signed_by: signed_by().expect("signed"),
        }],
        profiles: vec![(PLAYER, profile())],
        rounds: vec![round],
    }
}

fn hello() -> Hello {
    Hello {
        version: PROTOCOL_VERSION,
        game: RoomId::from_random(0xabc),
        key: PublicKey::from([0xee; 32]),
        nonce: [0xdd; 16].into(),
        incarnation: 3,
        request: signed_by(),
        profile: profile(),
        claim: Some(claim()),
        has_guests: true,
    }
}

const COUNTS: (Section, u64) = (Section::Counts(ROUND), 7);

/// One message of each kind, with its bytes since protocol version 14.
fn golden() -> Vec<(Message, String)> {
    const P: &str = "0102030405060708";
    let signature = Signature::from([0xcc; 64]);
    let proof = Message::Proof { signature, invitation: InviteProof::default() };
    let live = RoundDelta { counts: vec![count()], ..RoundDelta::new(ROUND) };
    let live = Delta { rounds: vec![live], ..Delta::default() };
    let by = format!("20{} 40{}", "aa".repeat(32), "bb".repeat(64));
    let signed = format!("01{by}");
    let counted = "11".repeat(8) + &"22".repeat(8);
    let sealed = "33".repeat(8);
    let roots = ["44".repeat(8), "55".repeat(8), "66".repeat(8)].concat();
    let profile = format!("0503416e6104010101010102 {signed}");
    let codes = "00".repeat(32);
    let whole = format!(
        "0102{P}03{signed} 010102 02{P}03 01 030f010800 0101 00 {codes} 0105 01{P}01 01{P}04 ac02 01ac0201{P} \
         01{P}01{signed} 01{P}02{P}03{by} 01{P}{profile} \
         010102 01{P}03ac02{roots}{signed} 01{P}0302c801{counted} 01{P}0362{sealed}"
    );
    vec![
        (
            Message::Hello(hello()),
            format!(
                "000e 0000000000000abc 20{} 10{} 03 {signed} {profile} 0102{P}03{signed} 01",
                "ee".repeat(32),
                "dd".repeat(16),
            ),
        ),
        (Message::Refused(Refusal::Version { ours: 1 }), "010001".into()),
        (Message::Bye, "02".into()),
        (Message::Ping { nonce: 300, round_trip_ms: None }, "03ac0200".into()),
        (Message::Ping { nonce: 1, round_trip_ms: Some(300) }, "030101ac02".into()),
        (Message::Pong { nonce: 1, now: RoomTime::from_micros(128) }, "04018001".into()),
        (Message::Delta(live), format!("05 0000000000 01 0102 00 01{P}0302c801{counted} 00")),
        (Message::Delta(delta()), format!("05 {whole}")),
        (
            Message::Digest(Digest { claim: None, sections: vec![COUNTS] }),
            "06 00 01 040102 07".into(),
        ),
        (
            Message::Pull { sections: vec![Section::Stage, Section::Members], everything: true },
            "07020001 01".into(),
        ),
        (Message::Push { delta: delta(), last: true }, format!("08 {whole} 01")),
        (Message::Claim(claim()), format!("0902{P}03{signed}")),
        (presence(None, vec![present(None)]), format!("0a00 01{P}0001")),
        (presence(Some(ROUND), vec![present(Some(300))]), format!("0a010102 01{P}01ac0201")),
        (proof, format!("0b 40{} {}", "cc".repeat(64), format!("10{}", "00".repeat(16)).repeat(4))),
        (Message::Vote { pause: ROUND, vote: Vote::Hold }, "0c010202".into()),
        (Message::HandOver, "0d".into()),
        (Message::Gesture(warm_up()), "0e0002c801".into()),
        (Message::Gestures(vec![(PLAYER, react())]), format!("0f01{P}0105")),
        (
            Message::Counts { stage: TAG, counts: vec![(live_count(0), count().elements)].into() },
            format!("11 abcd 01 0702c801{counted}"),
        ),
        (broadcast(vec![live_count(3)]), "12 abcd 00 01 870602c801".into()),
        (Message::Checksum(Checksum { counts: 1, rest: 300 }), "1301ac02".into()),
        (
            Message::SealHash { round: ROUND, hash: Some(seal_hash()) },
            "14 0102 01 10ca04314bc1bee49087677a9a5e961269".into(),
        ),
        (Message::Suspect(TERM), format!("1002{P}03")),
    ]
}

/// Its golden bytes were computed with Python's hashlib.
pub(crate) fn seal_hash() -> SealHash {
    SealHash::new(ROUND, (2, 200), Seal { replica: REPLICA, unused: 98, element: element(0x33) })
}

const TAG: StageTag = StageTag::new([0xab, 0xcd]);

fn broadcast(unproved: Vec<LiveCount>) -> Message {
    Message::Broadcast { stage: TAG, proved: Default::default(), unproved }
}

const fn presence(pause: Option<RoundId>, players: Vec<Present>) -> Message {
    Message::Presence { pause, players }
}

const fn present(round_trip_ms: Option<u16>) -> Present {
    Present { player: PLAYER, round_trip_ms, ready: true }
}

const fn warm_up() -> Gesture {
    Gesture::WarmUp { positive: 2, negative: 200 }
}

fn react() -> Gesture {
    Gesture::React(Reaction::try_from(5).expect("below the bound"))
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

/// The golden bytes may grow with the protocol. These stay, because pages of version 0.1.0 send them.
#[test]
fn the_released_messages_keep_their_meaning() {
    let golden = golden();
    for line in include_str!("../released/messages-14.txt").lines() {
        let message = golden.iter().find(|(_, bytes)| hex(bytes) == hex(line));
        let (message, _) = message.unwrap_or_else(|| panic!("no golden message is {line}"));
        assert_eq!(decode(&hex(line)).as_ref(), Ok(message));
    }
}

#[test]
fn party_is_one_bit_of_the_settings_and_a_mark_in_the_nonce() {
    let party = Settings::default().with_party(true);
    assert_eq!(seesaw_protocol::peer::plain_bytes(&party), hex("830f010800 00"));
    let stage = Some(StageRecord { settings: party, ..stage() });
    let message = Message::Delta(Delta { stage, ..Delta::default() });
    assert_eq!(decode(&encode(&message).expect("it is small")), Ok(message));
    let marked = Hello { nonce: Hello::marked_nonce([0xdd; 16]), ..hello() };
    assert_eq!(marked.nonce[..], hex(&("dd".repeat(12) + "70727479")));
    assert!(marked.knows_party());
    assert!(!hello().knows_party());
}

#[test]
fn graded_shares_are_another_bit_and_another_mark() {
    use seesaw_protocol::peer::Revision::{Classic, Crowds, Party};
    let graded = Settings::default().with_party(true).with_graded(true);
    assert_eq!(seesaw_protocol::peer::plain_bytes(&graded), hex("c30f010800 00"));
    let stage = Some(StageRecord { settings: graded, ..stage() });
    let message = Message::Delta(Delta { stage, ..Delta::default() });
    assert_eq!(decode(&encode(&message).expect("it is small")), Ok(message));
    assert!(graded < graded.with_graded(false));
    assert_eq!(graded.with_party(false), Settings::default());
    let nonces = [hello().nonce, Hello::marked_nonce([0xdd; 16]), Hello::latest_nonce([0xdd; 16])];
    assert_eq!(nonces[2][..], hex(&("dd".repeat(9) + "637277 70727479")));
    assert_eq!(nonces.map(|nonce| Hello { nonce, ..hello() }.revision()), [Classic, Party, Crowds]);
}

#[test]
fn a_hello_of_another_version_is_reported_with_its_version() {
    let theirs = PROTOCOL_VERSION + 1;
    let [version, ..] = theirs.to_le_bytes();
    assert_eq!(decode(&[0, version]), Err(DecodeError::Version { theirs }));
    assert_eq!(decode(&[0, version, 0xff, 0xff, 0xff]), Err(DecodeError::Version { theirs }));
}

#[test]
fn long_messages_and_trailing_bytes_are_refused_with_their_length() {
    let len = MESSAGE_BYTES + 1;
    assert_eq!(decode(&vec![2; len]), Err(DecodeError::TooLong { len }));
    assert_eq!(decode(&[2, 0, 0]), Err(DecodeError::TrailingBytes { extra: 2 }));
    let presence = presence(None, vec![present(None); MESSAGE_BYTES / 10 + 1]);
    assert!(encode(&presence).is_err());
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
    assert_eq!(decode(&hex("0e0106")), Err(DecodeError::Malformed));
}

#[test]
fn a_forged_length_allocates_nothing() {
    // A presence list of 2^32 players in five bytes.
    assert_eq!(decode(&hex("0a ffffffff0f")), Err(DecodeError::Malformed));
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
