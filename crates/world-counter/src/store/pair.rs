//! A row as it is stored.

/// A key and its value.
pub type Pair = (Vec<u8>, Vec<u8>);
