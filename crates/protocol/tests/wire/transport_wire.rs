//! The wire formats of the relay and of the transport: golden vectors, and bytes from outside.

use proptest::prelude::*;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::MESSAGE_BYTES;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::relay::{FRAME_BYTES, Frame};
use seesaw_protocol::transport::{
    Content, Header, Introduction, Note, PACKET_BYTES, Packet, Record,
};

const PLAYER: PlayerId = PlayerId::from_random(0x0102_0304_0506_0708);

#[test]
fn frames_keep_their_bytes() {
    let record = |channel| Frame::Record { channel, peer: PLAYER, record: &[9] };
    for (frame, bytes) in [
        (Frame::Probe, &[0][..]),
        (record(Channel::Control), &[1, 1, 2, 3, 4, 5, 6, 7, 8, 9]),
        (record(Channel::Live), &[2, 1, 2, 3, 4, 5, 6, 7, 8, 9]),
    ] {
        assert_eq!(frame.encode(), bytes);
        assert_eq!(Frame::decode(bytes), Some(frame));
        assert!(Frame::is_meant(bytes));
    }
    assert!(!Frame::is_meant(b"{}"));
    assert!(!Frame::is_meant(b"\n{}"));
    assert!(!Frame::is_meant(b""));
}

#[test]
fn a_frame_that_is_too_short_or_too_long_is_none() {
    assert!(Frame::decode(&[1; FRAME_BYTES]).is_some());
    for bytes in [&[][..], &[0, 0], &[1; 8], &[3; 9], &[1; FRAME_BYTES + 1]] {
        assert_eq!(Frame::decode(bytes), None, "{} bytes", bytes.len());
    }
}

#[test]
fn records_packets_and_notes_keep_their_bytes() {
    let record = Record { route: [1, 2, 3, 4], number: 258, sealed: &[7] };
    assert_eq!(record.encode(), [1, 2, 3, 4, 0, 0, 1, 2, 7]);
    assert_eq!(Record::decode(&record.encode()), Some(record));

    let content = Content::Control;
    let header = Header { content, sent: 300, received: 5, needs_relay: true, wants_resend: false };
    let packet = Packet { header, body: &[7] };
    assert_eq!(packet.encode(), [2, 0xac, 2, 5, 1, 0, 7]);
    assert_eq!(Packet::decode(&packet.encode()), Some(packet));

    for (note, bytes) in [
        (Note::Close, &[0][..]),
        (Note::Description { attempt: 2, sdp: "v".into() }, &[1, 2, 1, b'v']),
        (Note::Candidate { attempt: 2, candidate: Default::default() }, &[2, 2, 0, 0, 0, 0]),
        (Note::GivenUp { attempt: 2 }, &[3, 2]),
        (Note::Retry, &[4]),
    ] {
        assert_eq!(note.encode(), bytes);
        assert_eq!(Note::decode(bytes), Some(note));
    }
}

#[test]
fn the_longest_message_fits_into_a_packet() {
    let header = Header {
        content: Content::Control,
        sent: u64::MAX,
        received: u64::MAX,
        needs_relay: true,
        wants_resend: true,
    };
    assert_eq!(Packet { header, body: &[0; MESSAGE_BYTES] }.encode().len(), PACKET_BYTES);
}

#[test]
fn an_introduction_is_the_last_line_of_a_description() {
    let mut key = [0; 32];
    key[7] = 1;
    key[31] = 33;
    let introduction = Introduction { player: PLAYER, key };
    let line =
        "a=seesaw-relay:020g30g2gc1r8 0000000000001 0000000000000 0000000000000 0000000000011\r\n";
    for sdp in ["v=0\r\n", ""] {
        let description = introduction.append_to(sdp);
        assert_eq!(description, format!("{sdp}{line}"));
        assert_eq!(Introduction::split_from(&description), Some((introduction, sdp)));
    }
    for other in ["v=0\r\n", line.trim_end(), &line.replace(" 0000000000011", "")] {
        assert_eq!(Introduction::split_from(other), None, "{other}");
    }
}

proptest! {
    #[test]
    fn what_is_decoded_from_any_bytes_can_be_encoded_again(bytes: Vec<u8>) {
        if let Some(frame) = Frame::decode(&bytes) {
            prop_assert_eq!(&frame.encode(), &bytes);
        }
        if let Some(record) = Record::decode(&bytes) {
            prop_assert_eq!(&record.encode(), &bytes);
        }
        if let Some(packet) = Packet::decode(&bytes) {
            let again = packet.encode();
            prop_assert_eq!(Packet::decode(&again), Some(packet));
        }
        if let Some(note) = Note::decode(&bytes) {
            prop_assert_eq!(Note::decode(&note.encode()), Some(note));
        }
    }
}
