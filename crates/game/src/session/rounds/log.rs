//! Logs the course of a match. No line has a count or a score, because a blind finish hides those from the player.

use core::fmt::Display;
use core::mem::{Discriminant, discriminant};

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::Instant;
use seesaw_room::logging::{Log, player_name};

use crate::stage::{RoundId, Stage};
use crate::state::GameState;

/// Has a method for each event of a match.
#[derive(Clone, Debug)]
pub(crate) struct MatchLog {
    log: Log,
    logged_stage: Option<(RoundId, Discriminant<Stage>)>,
    /// The last round whose result was logged as provisional.
    logged_provisional: Option<RoundId>,
}

impl MatchLog {
    pub(super) const fn new() -> Self {
        Self { log: Log::new("game::rounds"), logged_stage: None, logged_provisional: None }
    }

    /// Logs the state's stage if it is a new one. A host also calls the same stage again, such as for each setting.
    pub(crate) fn stage(&mut self, now: Instant, state: &GameState) {
        let Some(record) = state.stage() else { return };
        let stage = Some((record.round, discriminant(&record.stage)));
        if self.logged_stage == stage {
            return;
        }
        self.logged_stage = stage;

        let RoundId { match_no, round_no } = record.round;
        let host = name(record.term.host.player, state);
        let stage = core::fmt::from_fn(|f| match &record.stage {
            Stage::Lobby => f.write_str("the lobby"),
            Stage::Round { roster, .. } => {
                write!(f, "round {round_no}, for {} players", roster.len())
            }
            Stage::Result => write!(f, "the result of round {round_no}"),
            Stage::Podium { .. } => f.write_str("the podium"),
        });
        self.log.info(now, format_args!("match {match_no}: the host {host} called {stage}"));
    }

    /// `unsealed` are the players whose final counts have not arrived.
    pub(super) fn result_is_final(
        &mut self,
        now: Instant,
        round: RoundId,
        unsealed: &[PlayerId],
        state: &GameState,
    ) {
        let round = round.round_no;
        let cause = core::fmt::from_fn(|f| match *unsealed {
            [] => f.write_str("the other players' counts have all arrived"),
            [player] => write!(f, "the wait for the last count of {} is over", name(player, state)),
            _ => write!(f, "the wait for the last counts of {} players is over", unsealed.len()),
        });
        self.log.info(now, format_args!("the result of round {round} is final: {cause}"));
    }

    /// May be called repeatedly for one round.
    pub(super) fn result_awaits_lost_players(&mut self, now: Instant, round: RoundId) {
        if self.logged_provisional == Some(round) {
            return;
        }
        self.logged_provisional = Some(round);
        let round = round.round_no;
        let cause = "the players who vanished may have played on without this host";
        self.log.warn(now, format_args!("the result of round {round} stays provisional: {cause}"));
    }

    pub(super) fn result_is_corrected(&mut self, now: Instant, round: RoundId) {
        let round = round.round_no;
        self.log.warn(
            now,
            format_args!(
                "the result of round {round} is corrected: counts arrived late, or were withdrawn"
            ),
        );
    }

    pub(crate) fn started_over(&mut self, now: Instant) {
        self.log.warn(
            now,
            format_args!("replacing this page's state with the host's: they differed for too long"),
        );
    }
}

fn name(player: PlayerId, state: &GameState) -> impl Display {
    player_name(state.profile(player).map(|profile| &profile.name))
}
