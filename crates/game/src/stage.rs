//! The stage of a game: the lobby, a round, a result or the podium.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::{InviteCode, InviteCodes};
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::term::Term;
use seesaw_protocol::time::RoomTime;
use serde::{Deserialize, Serialize};

use crate::admission::Admission;
use crate::settings::Settings;
use crate::team::Team;

/// A round of the game. Matches are numbered from 1, and so are the rounds of each match. During a partition, each side
/// may play a round with the same id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RoundId {
    /// The number of the match.
    pub match_no: u16,
    /// The number of the round in the match; 0 is the lobby before the first round.
    pub round_no: u8,
}

/// A stage of the match, as the host calls it. Countdown, play and tally are not called separately:
/// each browser derives them from the announced start and its own estimate of the game's time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Stage {
    /// Waiting for players.
    Lobby,
    /// A round: its countdown, its playing time and its tally.
    Round {
        /// When the presses begin to count.
        starts_at: RoomTime,
        /// The players of the round; everybody else watches.
        roster: Vec<PlayerId>,
    },
    /// The result of a round is shown.
    Result,
    /// The match is over, and the winners are shown.
    Podium {
        /// The number of the last round that counts. A round during which the host ended the match does not count.
        last: u8,
    },
}

impl Stage {
    /// Whether this is a pause, that is, any stage but a round. A pause ends when the players are ready, when its time
    /// is up, or when the host ends it.
    #[must_use]
    pub const fn is_pause(&self) -> bool {
        !matches!(self, Self::Round { .. })
    }
}

/// A stage with its position in the total order of stages. Records are compared field by field: the
/// record that is further along in the game prevails, and within a round the later term, then the
/// later step.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct StageRecord {
    /// The match and round that the stage belongs to.
    pub round: RoundId,
    /// The term in which it was called.
    pub term: Term,
    /// The number of this stage among those that its host has called since it became the host.
    pub step: u32,
    /// The settings of the match to which the round belongs.
    pub settings: Settings,
    /// Which newcomers get in; `None` until a host has chosen.
    pub admission: Option<Admission>,
    /// The code that new players must know, and former ones.
    pub invite_codes: InviteCodes,
    /// When the pause ends by itself; `None` for a round, and for a pause that waits for people.
    pub next_at: Option<RoomTime>,
    /// The team of each player who has played in this match, if the match has teams. In a lobby: the teams that the
    /// players have there. These begin as a proposal from the last match's scores, from the strongest to the weakest.
    pub teams: Vec<(PlayerId, Team)>,
    /// The players who were called to a round of a match with teams, and had no presses at its result. Bit `n` stands
    /// for round `n`. They count as heads of their teams, whether they are connected or not.
    pub idle: Vec<(PlayerId, u16)>,
    /// On the podium: the players who were removed before it. A later removal does not change the match.
    pub excluded: Vec<PlayerId>,
    /// How many earlier matches of the game each player has won.
    pub wins: Vec<(PlayerId, u8)>,
    /// All presses of the match's rounds that have a result, as the host knew them when it called the stage.
    pub presses: u64,
    /// The stage.
    pub stage: Stage,
}

/// A two-byte id of a stage, for the messages that are sent with each press. It is derived from the host's id, the term
/// number and the step. Stages of two different hosts collide with a chance of one in 65,536.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StageTag([u8; 2]);

impl StageTag {
    /// The tag with these bytes.
    #[must_use]
    pub const fn new(bytes: [u8; 2]) -> Self {
        Self(bytes)
    }
}

impl StageRecord {
    /// The record of a stage in a match without teams and earlier winners, with an open door, the invite
    /// code 0 and without a deadline.
    #[must_use]
    pub const fn new(
        round: RoundId,
        term: Term,
        step: u32,
        settings: Settings,
        stage: Stage,
    ) -> Self {
        Self {
            round,
            term,
            step,
            settings,
            admission: None,
            invite_codes: InviteCodes::new(InviteCode::from_random(0)),
            next_at: None,
            teams: Vec::new(),
            idle: Vec::new(),
            excluded: Vec::new(),
            wins: Vec::new(),
            presses: 0,
            stage,
        }
    }

    /// Whether the host lets nobody new in.
    #[must_use]
    pub fn is_door_closed(&self) -> bool {
        self.admission == Some(Admission::Closed)
    }

    /// The few bytes that name this stage.
    #[must_use]
    pub fn tag(&self) -> StageTag {
        let [.., first, second] = <[u8; 8]>::from(self.term.host.player);
        let [.., term] = self.term.number.to_be_bytes();
        let [.., step] = self.step.to_be_bytes();
        StageTag([first ^ term, second ^ step])
    }

    /// The id by which votes and reports name a pause; `None` during a round. It is the id of the match's next round
    /// or, on the podium, of round 0 of the next match. After the last round the podium follows, so that pause's id
    /// belongs to no real round.
    #[must_use]
    pub fn pause_id(&self) -> Option<RoundId> {
        let RoundId { match_no, round_no } = self.round;
        match self.stage {
            Stage::Lobby | Stage::Result => {
                Some(RoundId { match_no, round_no: round_no.saturating_add(1) })
            }
            Stage::Podium { .. } => {
                Some(RoundId { match_no: match_no.saturating_add(1), round_no: 0 })
            }
            Stage::Round { .. } => None,
        }
    }

    /// Whether a round is over: it has its result, or the host ended the match while it ran.
    #[must_use]
    pub fn is_over(&self, round: RoundId) -> bool {
        round < self.round || (round == self.round && self.stage.is_pause())
    }

    /// Whether a round has a result, which counts in the match.
    #[must_use]
    pub fn has_result(&self, round: RoundId) -> bool {
        let is_broken_off = matches!(self.stage, Stage::Podium { last } if round.round_no > last);
        self.is_over(round) && !is_broken_off
    }

    /// Whether this is the podium of a match that a host has ended before its last round had a result.
    pub(crate) fn is_cut_short(&self) -> bool {
        matches!(self.stage, Stage::Podium { last } if last < self.settings.rounds())
    }

    /// The rounds of the match that [have a result](Self::has_result), in order.
    pub(crate) fn rounds_with_result(&self) -> impl Iterator<Item = RoundId> {
        let rounds = (1..=self.round.round_no).map(|round_no| RoundId { round_no, ..self.round });
        rounds.take_while(|&round| self.has_result(round))
    }

    /// The players who were [idle](Self::idle) in a round.
    pub fn idle_in(&self, round_no: u8) -> impl Iterator<Item = PlayerId> {
        let idle = self.idle.iter().filter(move |&&(_, rounds)| rounds & bit_of(round_no) != 0);
        idle.map(|&(player, _)| player)
    }

    /// Records that a player was [idle](Self::idle) in a round, if the player has a team.
    pub(crate) fn mark_idle(&mut self, player: PlayerId, round_no: u8) {
        if !self.teams.iter().any(|&(other, _)| other == player) {
            return;
        }
        if let Some((_, rounds)) = self.idle.iter_mut().find(|(other, _)| *other == player) {
            *rounds |= bit_of(round_no);
        } else if self.idle.len() < PLAYERS {
            self.idle.push((player, bit_of(round_no)));
        }
    }
}

/// The bit of a round in [`StageRecord::idle`]. A number that no round can have has none.
fn bit_of(round_no: u8) -> u16 {
    1_u16.checked_shl(round_no.into()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::id::Replica;

    use super::*;

    #[test]
    fn stages_of_two_hosts_in_terms_of_one_number_have_different_tags() {
        let stage_of = |bits| {
            let host = Replica { player: PlayerId::from_random(bits), incarnation: 0 };
            let round = RoundId { match_no: 1, round_no: 1 };
            StageRecord::new(round, Term { number: 3, host }, 1, Settings::default(), Stage::Lobby)
        };
        assert_ne!(stage_of(1).tag(), stage_of(2).tag());
        assert_eq!(stage_of(1).tag(), stage_of(1).tag());
    }
}
