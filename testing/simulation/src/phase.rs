//! The phase of a match, as a session sees it. Faults are planned for phases.

use game::Session;
use game::stage::Stage;
use seesaw_protocol::time::Instant;

/// A phase of a match.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    Lobby,
    Countdown,
    Playing,
    /// The round is over, and its counts are being sealed.
    Tally,
    Result,
    Podium,
}

impl Phase {
    pub(crate) const ALL: [Self; 6] =
        [Self::Lobby, Self::Countdown, Self::Playing, Self::Tally, Self::Result, Self::Podium];

    /// About how long the phase lasts, in milliseconds. A fault strikes at a random point of it.
    pub(crate) const fn length_ms(self) -> u64 {
        match self {
            Self::Lobby | Self::Countdown => 3_000,
            Self::Playing => 4_900,
            Self::Tally => 120,
            Self::Result | Self::Podium => 1_000,
        }
    }

    /// The phase by the state and the clock of a session, or `None` before it has a state.
    pub(crate) fn of(session: &Session, now: Instant) -> Option<Self> {
        let record = session.state().stage()?;
        Some(match record.stage {
            Stage::Lobby => Self::Lobby,
            Stage::Round { starts_at, .. } => {
                let game = session.room_time(now);
                if game < starts_at {
                    Self::Countdown
                } else if game < starts_at + record.settings.round_length() {
                    Self::Playing
                } else {
                    Self::Tally
                }
            }
            Stage::Result => Self::Result,
            Stage::Podium { .. } => Self::Podium,
        })
    }
}
