//! The wire format of kept rooms: golden vectors, limits, and bytes from outside.

use proptest::prelude::*;
use seesaw_protocol::kept::{
    DecodeError, PIECE_BYTES, PIECES, Piece, REQUEST_BYTES, Refusal, Request, Response,
};

const ACCESS: [u8; 32] = [9; 32];

fn piece(length: usize) -> Piece {
    Piece { id: [2; 16], bytes: vec![200; length] }
}

#[test]
fn requests_keep_their_bytes() {
    let full = Request { known: vec![[1; 16]], add: Some(piece(2)), delete: vec![[3; 16]] };
    let fields = [&[1][..], &[1; 16], &[1], &[2; 16], &[2, 200, 200], &[1], &[3; 16]].concat();
    for (request, fields) in [(Request::default(), vec![0, 0, 0]), (full, fields)] {
        let bytes = [&[1][..], &ACCESS, &fields].concat();
        assert_eq!(request.encode(&ACCESS), bytes);
        assert_eq!(Request::decode(&bytes), Ok((ACCESS, request)));
    }
}

#[test]
fn responses_keep_their_bytes() {
    let response = Response { pieces: vec![piece(2)], gone: vec![[3; 16]], refusal: None };
    let bytes = [&[1, 1][..], &[2; 16], &[2, 200, 200], &[1], &[3; 16], &[0]].concat();
    assert_eq!(response.encode(), bytes);
    assert_eq!(Response::decode(&bytes), Ok(response));

    for (refusal, number) in [
        (Refusal::Off, 0),
        (Refusal::RoomFull, 1),
        (Refusal::TooManyRooms, 2),
        (Refusal::StoreFull, 3),
        (Refusal::Busy, 4),
        (Refusal::Failed, 5),
    ] {
        let response = Response { refusal: Some(refusal), ..Response::default() };
        assert_eq!(response.encode(), [1, 0, 0, 1, number]);
        assert_eq!(Response::decode(&response.encode()), Ok(response));
    }
}

#[test]
fn the_largest_request_is_valid_and_a_larger_one_is_not() {
    let request = |known, length, delete| {
        let known = vec![[1; 16]; known];
        let delete = vec![[3; 16]; delete];
        Request { known, add: Some(piece(length)), delete }.encode(&ACCESS)
    };
    let largest = request(PIECES, PIECE_BYTES, PIECES);
    assert!(largest.len() <= REQUEST_BYTES);
    assert!(Request::decode(&largest).is_ok());
    for bytes in
        [request(PIECES + 1, 0, 0), request(0, PIECE_BYTES + 1, 0), request(0, 0, PIECES + 1)]
    {
        assert_eq!(Request::decode(&bytes), Err(DecodeError::TooLarge));
    }
}

#[test]
fn other_bytes_are_refused_with_a_reason() {
    assert_eq!(Response::decode(b"<!doctype html>"), Err(DecodeError::Version(b'<')));
    for bytes in [&[][..], &[1, 0, 0], &[1, 0, 0, 0, 0], &[1, 0, 0, 1, 6]] {
        assert_eq!(Response::decode(bytes), Err(DecodeError::Malformed), "{bytes:?}");
    }
}

proptest! {
    #[test]
    fn what_is_decoded_from_any_bytes_can_be_encoded_again(rest in prop::collection::vec(0..3_u8, 0..80)) {
        let bytes = [&[1][..], &rest].concat();
        if let Ok((access, request)) = Request::decode(&bytes) {
            prop_assert_eq!(&request.encode(&access), &bytes);
        }
        if let Ok(response) = Response::decode(&bytes) {
            prop_assert_eq!(&response.encode(), &bytes);
        }
    }
}
