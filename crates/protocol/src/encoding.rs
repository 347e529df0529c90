//! Encodes values in postcard's wire format, which both messages and signed statements use.

use alloc::vec::Vec;

use serde::Serialize;

/// Encodes plain data.
///
/// # Panics
///
/// If `data` serialises a map or a sequence of unknown length, which postcard does not support.
pub fn plain_bytes(data: &impl Serialize) -> Vec<u8> {
    append(Vec::new(), data)
}

/// As [`plain_bytes`], into a buffer whose contents are replaced.
///
/// # Panics
///
/// As [`plain_bytes`].
pub fn plain_bytes_into(data: &impl Serialize, bytes: &mut Vec<u8>) {
    bytes.clear();
    *bytes = append(core::mem::take(bytes), data);
}

/// Appends the encoding of plain data to `bytes`.
pub(crate) fn append(bytes: Vec<u8>, data: &impl Serialize) -> Vec<u8> {
    postcard::serialize_with_flavor(data, Appender(bytes)).expect("plain data is always encodable")
}

/// A postcard flavor that appends to a vector. Ids and chain elements are serialised byte by byte, and
/// [`postcard::to_extend`] would create an iterator for each byte.
struct Appender(Vec<u8>);

impl postcard::ser_flavors::Flavor for Appender {
    type Output = Vec<u8>;

    fn try_extend(&mut self, bytes: &[u8]) -> postcard::Result<()> {
        self.0.extend_from_slice(bytes);
        Ok(())
    }

    #[inline]
    fn try_push(&mut self, byte: u8) -> postcard::Result<()> {
        self.0.push(byte);
        Ok(())
    }

    fn finalize(self) -> postcard::Result<Vec<u8>> {
        Ok(self.0)
    }
}
