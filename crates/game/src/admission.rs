//! The host's choice of who may join.

use serde::{Deserialize, Serialize};

/// Which newcomers get into a game. Its members can always return.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Admission {
    /// Everybody who has the link or the join code.
    Open,
    /// Everybody who has the link. The host is asked about those who type the join code.
    Ask,
    /// Nobody.
    #[doc(alias = "lock")]
    Closed,
}

impl Admission {
    /// What holds until a host chooses. A display shows the join code to everybody in front of it, so they need not ask.
    #[must_use]
    pub const fn usual(has_display: bool) -> Self {
        if has_display { Self::Open } else { Self::Ask }
    }
}
