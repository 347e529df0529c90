//! Notices have golden bytes, and what a later version adds is skipped.

use seesaw_protocol::extension::{Feature, Notice};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::MESSAGE_BYTES;
use seesaw_protocol::peer::{self, DecodeError};
use seesaw_protocol::stage::RoundId;
use seesaw_protocol::wire::{Decoded, EXTENSION, decode, encode};

use crate::peer_wire::{hex, seal_hash};

/// One notice of each kind, whether a host sends it, and its bytes.
fn golden() -> Vec<(Notice, bool, &'static str)> {
    let round = RoundId { match_no: 1, round_no: 2 };
    let lobby = RoundId { match_no: 3, round_no: 0 };
    let hash = seal_hash();
    let hashed = "14 0102 01 10ca04314bc1bee49087677a9a5e961269";
    vec![
        (Notice::CountClosed { round, hash: Some(hash) }, false, hashed),
        (Notice::Reveal { round, hash: Some(hash) }, true, hashed),
        (Notice::Reveal { round, hash: None }, true, "14 0102 00"),
        (Notice::FinalScores { round, hash }, true, hashed),
        (Notice::Understands(Feature::CompleteCounts), false, "14 03ff 00"),
        (
            Notice::CompleteCounts(vec![(round, PlayerId::from_random(7))]),
            true,
            "40 00 01 0102 0000000000000007",
        ),
        (Notice::Understands(Feature::Away), false, "14 06ff 00"),
        (Notice::GoingAway, false, "40 01"),
        (Notice::GoingAway, true, "40 01"),
        (
            Notice::Away { lobby, players: vec![PlayerId::from_random(7)] },
            true,
            "40 02 0300 01 0000000000000007",
        ),
    ]
}

#[test]
fn notices_encode_to_their_golden_bytes() {
    for (notice, is_from_host, bytes) in golden() {
        assert_eq!(encode(&notice), hex(bytes), "{notice:?}");
        let read = decode(&hex(bytes), is_from_host);
        assert!(matches!(&read, Ok(Decoded::Notices(it)) if it.contains(&notice)), "{read:?}");
    }
}

#[test]
fn a_notice_that_released_peers_can_not_decode_needs_a_feature() {
    for (notice, _, bytes) in golden() {
        assert!(peer::decode(&hex(bytes)).is_ok() || notice.needs().is_some(), "{notice:?}");
    }
}

#[test]
fn an_unknown_feature_and_an_unknown_extension_are_skipped() {
    for bytes in ["14 e807 ff 00", "40 e807", "40 e807 c0ffee"] {
        assert_eq!(decode(&hex(bytes), true), Ok(Decoded::Notices(Vec::new())), "{bytes}");
    }
}

#[test]
fn an_extension_frame_has_a_kind_and_is_bounded() {
    assert_eq!(decode(&[EXTENSION], true), Err(DecodeError::Malformed));
    let len = MESSAGE_BYTES + 1;
    assert_eq!(decode(&vec![EXTENSION; len], true), Err(DecodeError::TooLong { len }));
}

#[test]
fn a_known_extension_may_gain_fields_but_not_lose_any() {
    let empty = Decoded::Notices(vec![Notice::CompleteCounts(Vec::new())]);
    assert_eq!(decode(&hex("40 00 00 c0ffee"), true), Ok(empty));
    assert_eq!(decode(&hex("40 00 ffffffff0f"), true), Err(DecodeError::Malformed));
}
