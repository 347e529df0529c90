//! The round that is counted down, played or tallied, by the stage that the match is in.

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::RoomTime;

use super::GameState;
use crate::stage::{RoundId, Stage, StageRecord};

/// A round's times, on the game's clock.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Span {
    pub(crate) round: RoundId,
    pub(crate) starts_at: RoomTime,
    pub(crate) ends_at: RoomTime,
}

impl GameState {
    /// Whether a round is counted down, played or tallied. Otherwise the match is in a pause, or no stage
    /// is known.
    pub(crate) fn is_in_round(&self) -> bool {
        self.round_span().is_some()
    }

    /// The times of the round that is counted down, played or tallied.
    pub(crate) fn round_span(&self) -> Option<Span> {
        let record = self.stage()?;
        match record.stage {
            Stage::Round { starts_at, .. } => {
                let ends_at = starts_at + record.settings.round_length();
                Some(Span { round: record.round, starts_at, ends_at })
            }
            Stage::Lobby | Stage::Result | Stage::Podium { .. } => None,
        }
    }

    /// The players of the round that is counted down, played or tallied. Nobody in a pause.
    pub(crate) fn roster(&self) -> &[PlayerId] {
        match self.stage().map(|record| &record.stage) {
            Some(Stage::Round { roster, .. }) => roster,
            _ => &[],
        }
    }
}

/// The next round to be played after the pause `record`. After a match's last round or its podium, that is the first
/// round of the next match.
pub(crate) fn following_round(record: &StageRecord) -> RoundId {
    let RoundId { match_no, round_no } = record.round;
    let is_podium = matches!(record.stage, Stage::Podium { .. });
    if is_podium || round_no >= record.settings.rounds() {
        RoundId { match_no: match_no.saturating_add(1), round_no: 1 }
    } else {
        RoundId { match_no, round_no: round_no.saturating_add(1) }
    }
}
