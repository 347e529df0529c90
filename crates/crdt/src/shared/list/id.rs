//! The id of a row, and its forms as text and for serde.

use core::{
    fmt::{self, Debug, Display, Formatter},
    str::FromStr,
};

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::document::dots::Dot;

/// The id of a row of a [`List`](super::List). It is the same at all replicas, and stays when the
/// row moves or is restored.
///
/// Requires the `shared` feature of `delta-crdt`.
///
/// The default is the id of no row. The order of ids is not the order of the rows.
///
/// ```
/// use delta_crdt::{Counter, List, RowId};
///
/// let id = List::new().push(Counter::new());
/// assert_eq!(id.to_string().parse::<RowId>(), Ok(id));
/// ```
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RowId(pub(super) Dot);

/// The text is not one that a [`RowId`] displays.
///
/// Requires the `shared` feature of `delta-crdt`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ParseRowIdError;

impl Display for RowId {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let Dot { writer, number } = self.0;
        write!(formatter, "{writer}-{number}")
    }
}

impl Debug for RowId {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        Display::fmt(self, formatter)
    }
}

impl FromStr for RowId {
    type Err = ParseRowIdError;

    fn from_str(text: &str) -> Result<Self, ParseRowIdError> {
        let (writer, number) = text.split_once('-').ok_or(ParseRowIdError)?;
        let writer = writer.parse().map_err(|_| ParseRowIdError)?;
        let number = number.parse().map_err(|_| ParseRowIdError)?;
        Ok(Self(Dot { writer, number }))
    }
}

impl Serialize for RowId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (self.0.writer, self.0.number).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for RowId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Deserialize::deserialize(deserializer).map(|(writer, number)| Self(Dot { writer, number }))
    }
}

impl Display for ParseRowIdError {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str("not the id of a row")
    }
}

impl core::error::Error for ParseRowIdError {}
