//! The teams of a match.

use serde::{Deserialize, Serialize};

/// One of the two teams of a match with teams, named by its side of the seesaw.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Team {
    /// The team on the left.
    Left,
    /// The team on the right.
    Right,
}

impl Team {
    /// Both teams, in the order in which they are shown.
    pub const ALL: [Self; 2] = [Self::Left, Self::Right];
}
