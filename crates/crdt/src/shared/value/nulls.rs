//! Lets a unit survive in a value that is read without knowing its shape.
//!
//! `cbor4ii` writes a unit as an empty array, and accepts nothing else for the type `()`. But the
//! `null` of JSON and an untagged unit variant are units too, and come back only from a CBOR `null`.

use alloc::vec::Vec;

use super::digest::Empty;

const EMPTY_ARRAY: u8 = 0x80;

const NULL: u8 = 0xf6;

/// Writes `null` for each unit whose reader accepts that. `empties` describes the empty arrays in
/// `bytes`. `read` returns the value, or else the number of bytes after which it has failed.
pub(super) fn write_units_as_null<T>(
    bytes: &mut [u8],
    empties: &[Empty],
    read: fn(&[u8]) -> Result<T, usize>,
) -> Option<T> {
    let mut units = unit_offsets(bytes, empties)?;
    for &offset in &units {
        bytes[offset] = NULL;
    }
    loop {
        match read(bytes) {
            Ok(value) => return Some(value),
            Err(length) => {
                // If the reader has just refused one of these nulls, that unit is a `()`.
                let refused = units.binary_search(&length.checked_sub(1)?).ok()?;
                bytes[units.remove(refused)] = EMPTY_ARRAY;
            }
        }
    }
}

/// Walks the heads of the data items, which RFC 8949 describes in section 3.
fn unit_offsets(bytes: &[u8], empties: &[Empty]) -> Option<Vec<usize>> {
    let mut empties = empties.iter();
    let mut units = Vec::new();
    let mut offset = 0;
    while let Some(&head) = bytes.get(offset) {
        if head == EMPTY_ARRAY && *empties.next()? == Empty::Unit {
            units.push(offset);
        }
        let (width, mut argument) = match head & 0x1f {
            small @ 0..24 => (0, u64::from(small)),
            code @ 24..28 => (1 << (code - 24), 0),
            _ => (0, 0),
        };
        for &byte in bytes.get(offset + 1..offset + 1 + width)? {
            argument = argument << 8 | u64::from(byte);
        }
        offset += 1 + width;
        let is_string = matches!(head >> 5, 2 | 3);
        if is_string {
            offset += usize::try_from(argument).ok()?;
        }
    }
    Some(units)
}
