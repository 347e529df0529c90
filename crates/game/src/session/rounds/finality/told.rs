//! The late presses of which a page has told its player, so that the next result does not tell of them again.

use serde::{Deserialize, Deserializer, Serialize};

use crate::stage::RoundId;

/// The late presses of a match, as they were at the last final result that this page has shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Told {
    /// The round of that result.
    pub(super) round: RoundId,
    /// The late presses that the results before that one had.
    pub(super) earlier: u64,
    /// All late presses that this result had.
    pub(super) total: u64,
}

impl Told {
    /// The late presses that the results before the result of `round` had.
    pub(super) fn before(self, round: RoundId) -> u64 {
        if round == self.round {
            self.earlier
        } else if round.match_no == self.round.match_no {
            self.total
        } else {
            0
        }
    }
}

/// Reads the last field of a saved session. A session up to format 17 ends before that field.
#[expect(clippy::unnecessary_wraps, reason = "serde requires this signature")]
pub(super) fn read_if_saved<'de, D: Deserializer<'de>>(bytes: D) -> Result<Option<Told>, D::Error> {
    Ok(Option::deserialize(bytes).unwrap_or_default())
}
