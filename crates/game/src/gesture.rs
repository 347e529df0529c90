//! Gestures: what players show each other while no round runs. They are never part of the replicated
//! state, and a lost one is not repaired.

use serde::{Deserialize, Serialize};

/// The number of reactions from which players choose.
pub const REACTIONS: u8 = 6;

/// A reaction: an index below [`REACTIONS`]. The page has a picture for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "u8", into = "u8")]
pub struct Reaction(u8);

/// There is no reaction with this number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there are {REACTIONS} reactions")]
pub struct ReactionError;

impl TryFrom<u8> for Reaction {
    type Error = ReactionError;

    fn try_from(index: u8) -> Result<Self, ReactionError> {
        if index < REACTIONS { Ok(Self(index)) } else { Err(ReactionError) }
    }
}

impl From<Reaction> for u8 {
    fn from(reaction: Reaction) -> Self {
        reaction.0
    }
}

/// A gesture.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Gesture {
    /// The player's presses in this lobby so far. They score nothing.
    WarmUp {
        /// Presses of →.
        positive: u32,
        /// Presses of ←.
        negative: u32,
    },
    /// A reaction.
    React(Reaction),
}
