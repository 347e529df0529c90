//! Fuzz targets for the parsers of the server: frames of a WebSocket, plain requests, the store's log
//! and backups.

use bolero::check;
use server::fuzzing::{check_frames, check_import, check_plain_request};

/// Places in some bytes, each with the byte that it gets.
type Damage = Vec<(u16, u8)>;

#[test]
fn websocket_frames() {
    let frames = check!().with_iterations(10_000).with_type::<(u8, Vec<(u8, u8, Vec<u8>)>)>();
    frames.for_each(|(piece, frames)| {
        // Random bytes seldom have a mask and no reserved bit.
        let frame = |(first, second, rest): &(u8, u8, Vec<u8>)| {
            [&[first & 0x8b, second | 0x80], &rest[..]].concat()
        };
        check_frames(&frames.iter().flat_map(frame).collect::<Vec<_>>(), usize::from(*piece));
    });
}

#[test]
fn plain_request() {
    const REQUEST: &[u8] = b"POST /counters/world/increment?amount=3 HTTP/1.1\r\nHost: a\r\n\
                             Content-Length: 0\r\nIdempotency-Key: \"k\"\r\n\r\n{\"amount\":3}";
    check!().with_iterations(10_000).with_type::<(u8, Vec<u8>, u8)>().for_each(
        |(at, new, gone)| {
            let at = usize::from(*at) % REQUEST.len();
            let rest = REQUEST.get(at + usize::from(gone % 8)..).unwrap_or_default();
            check_plain_request(&[&REQUEST[..at], new, rest].concat());
        },
    );
}

#[test]
fn store_log() {
    let logs = check!().with_iterations(1_000).with_type::<(Vec<Vec<u8>>, Damage)>();
    logs.for_each(|(values, damage)| world_counter::store::check_damaged_log(values, damage));
}

#[test]
fn import() {
    let rows = check!().with_iterations(2_000).with_type::<(Vec<(u8, Vec<u8>, Vec<u8>)>, Damage)>();
    rows.for_each(|(rows, damage)| {
        // Random rows seldom have an owner and the name of a counter.
        let owner = (vec![0], vec![1; 17]);
        let row = |(kind, rest, value): &(u8, Vec<u8>, Vec<u8>)| {
            ([&[kind % 5, b'a', 0], &rest[..]].concat(), value.clone())
        };
        check_import(&[owner].into_iter().chain(rows.iter().map(row)).collect::<Vec<_>>(), damage);
    });
}
