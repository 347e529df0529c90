//! A press, and what a twist makes of it.

use core::ops::Range;
use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::action::Direction;

/// A press in a running round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Press {
    /// The key.
    pub direction: Direction,
    /// The time since the start of the round, by the room's clock.
    pub since_start: Duration,
    /// The time stamp of the key's event. Unlike the room's clock, the page's own clock is never corrected.
    pub at: Instant,
}

/// A press that breaks the rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Foul {
    /// The light was red.
    OnRed,
    /// The arrow showed the other side, and the grace was over.
    WrongSide,
    /// The press came less than half a beat after the previous press, or its beat has counted already.
    TooFast,
    /// The press came before its beat.
    TooEarly,
    /// The press came after its beat.
    TooLate,
}

impl Foul {
    /// Whether the press has missed the beat. Such a foul costs no wait.
    #[must_use]
    pub const fn is_off_beat(self) -> bool {
        matches!(self, Self::TooFast | Self::TooEarly | Self::TooLate)
    }
}

/// What a twist makes of a press, before a running wait is considered.
pub(super) enum Ruling {
    Counts,
    /// The press does not count, and costs nothing.
    Ignored,
    /// The press keeps the rule, but the round has nothing left to count.
    Spare,
    /// The press does not count. Nor does any press within the `wait`, which replaces an earlier wait.
    Foul {
        foul: Foul,
        wait: Range<Duration>,
    },
}
