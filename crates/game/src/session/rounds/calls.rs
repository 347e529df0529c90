//! Calls (announces) stages, at the host's request or automatically. [`stages`] says which one may follow. A player
//! that does not host calls nothing.

use alloc::boxed::Box;
use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;

use super::{Context, Event, Rounds, stages};
use crate::action::Control;
use crate::message::Vote;
use crate::result::MatchResult;
use crate::stage::{Stage, StageRecord};
use crate::state::Span;
use crate::{limits, party, plausible};
use seesaw_room::Outbox;

impl Rounds {
    /// Called when this player becomes the host. Restarts the numbering of the stages that it calls.
    pub(crate) const fn begin_hosting(&mut self) {
        self.step = 0;
    }

    /// Carries out a player's vote, reaction or request for a stage.
    pub(crate) fn handle_control(
        &mut self,
        control: &Control,
        context: &Context,
        out: &mut Outbox,
    ) -> Vec<Event> {
        match *control {
            Control::Ready(true) => self.vote(Vote::Ready, context, out),
            Control::Ready(false) => self.vote(Vote::NotReady, context, out),
            Control::Hold => self.vote(Vote::Hold, context, out),
            Control::React(reaction) => self.react(reaction, context).into_iter().collect(),
            _ => self.call_requested(control, context).into_iter().collect(),
        }
    }

    /// As the host: calls the stage that a control asks for. Returns `None` if the control does not apply to the
    /// current stage, such as a click on Start after the match has begun.
    pub(super) fn call_requested(&mut self, control: &Control, context: &Context) -> Option<Event> {
        let state = context.state();
        let presence = context.presence();
        let now = context.room_time();
        let current = state.stage()?;
        let record = match (control, &current.stage) {
            (Control::Start, Stage::Lobby) | (Control::Next, Stage::Result) => {
                stages::after_pause(state, presence, now)
            }
            // Without anybody to play against, the next match waits in its lobby.
            (&Control::Rematch(settings), Stage::Podium { .. }) => {
                stages::rematch(state, presence, settings, now).or_else(|| {
                    Some(StageRecord { settings, ..stages::next_match(state, presence)? })
                })
            }
            (Control::ToLobby, _) => stages::next_match(state, presence),
            (Control::EndMatch, _) => stages::end_of_match(state),
            (&Control::Settings(settings), _) => stages::lobby_with(state, presence, settings),
            (&Control::Admit(admission), _) if Some(admission) != current.admission => {
                Some(StageRecord { admission: Some(admission), ..current.clone() })
            }
            _ => None,
        };
        self.call(record?, context)
    }

    /// As the host: calls the present stage again, which stamps it with the current term, step and invite codes.
    pub(crate) fn call_again(&mut self, context: &Context) -> Option<Event> {
        self.call(context.state().stage()?.clone(), context)
    }

    /// As [`call_again`](Self::call_again), but only once this host has guests and knows their state. A host that was
    /// cut off would otherwise overwrite the settings that the others have chosen meanwhile.
    pub(crate) fn call_again_if_up_to_date(
        &mut self,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Event> {
        let is_alone = context.presence().is_alone(context.me());
        if is_alone || !may_call_automatically(context, out) {
            return None;
        }
        self.call_again(context)
    }

    /// As the host: calls the lobby again, if a player who is present has another team than the stage says.
    pub(super) fn record_teams(&mut self, context: &Context, out: &mut Outbox) -> Option<Event> {
        if !context.role.is_host() {
            return None;
        }
        let lobby = stages::lobby_with_present_teams(context.state(), context.presence())?;
        // A host who is alone may be cut off, and must not overwrite what the others have chosen meanwhile.
        if context.presence().is_alone(context.me()) || !may_call_automatically(context, out) {
            return None;
        }
        self.call(lobby, context)
    }

    /// As the host: calls the running round again if players must be added to it. These are latecomers during the
    /// countdown, or the members of a partitioned group. Ends the match if the round's start is impossibly far away.
    pub(super) fn amend_round(&mut self, span: Span, context: &Context) -> Option<Event> {
        if !context.role.is_host() {
            return None;
        }
        let now = context.room_time();
        let record = if !plausible::is_start_possible(span.starts_at, now) {
            // An earlier host called this start, and this player, then a guest without the game's time, could not check
            // it. Ending the match keeps the players from waiting for that start.
            stages::end_of_match(context.state())
        } else {
            stages::with_latecomers(context.state(), context.presence(), now)
                .or_else(|| self.round_with_lagging_group(context))
        };
        self.call(record?, context)
    }

    /// As the host: calls the result once every connected player has sealed its count or [`limits::TALLY`] has passed,
    /// and once the guests have been sent the seals or [`limits::FORWARDING`] has passed.
    pub(super) fn call_result_if_due(
        &mut self,
        span: Span,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Event> {
        if !may_call_automatically(context, out) {
            return None;
        }

        let record = context.state().stage()?;
        let now = context.room_time();
        let awaits_seals =
            !stages::unsealed_players(context.state(), context.presence()).is_empty();
        // The result takes all unsent seals along at once. They would fill the line for seconds, and hold the pongs back.
        let forwards_seals =
            !out.queueing_delay().is_zero() && context.replication.has_unsent_seals();
        let wait = if forwards_seals { limits::FORWARDING } else { limits::TALLY };
        let deadline = self.sealing.deadline(span, wait);
        if now < deadline && (awaits_seals || forwards_seals) {
            out.wake_at(context.clock.local(deadline));
            return None;
        }

        self.call(stages::result(context.state(), record, now), context)
    }

    /// As the host: stamps a stage with the present term, the next step, the invite codes and the total of presses.
    /// Returns the event that announces the stage, or `None` if it would lose the merge against the present one
    /// or has an impossible start.
    pub(super) fn call(&mut self, mut record: StageRecord, context: &Context) -> Option<Event> {
        let state = context.state();
        if !context.role.is_host() {
            return None;
        }

        if let Stage::Round { starts_at, .. } = record.stage
            && !plausible::is_start_possible(starts_at, context.room_time())
        {
            return None;
        }

        if plausible::has_impossible_deadline(&record, context.room_time()) {
            // An earlier host had another time. The guests would refuse the whole stage for this deadline.
            record.next_at = Some(context.room_time() + limits::HOST_TIMEOUT);
        }

        record.term = state.host_term()?;
        self.step = self.step.saturating_add(1);
        record.step = self.step;
        record.invite_codes = *context.membership.codes();
        record.settings = record.settings.with_graded(should_grade_shares(&record));
        record.presses = self.presses_in_time(&record, context);

        let wins_merge = Some(&record) > state.stage();
        if !wins_merge {
            return None;
        }
        Some(Event::Call(Box::new(record)))
    }

    /// The match's total of presses to announce with the new stage `record`. Pages show any further presses as late.
    fn presses_in_time(&self, record: &StageRecord, context: &Context) -> u64 {
        let state = context.state();
        let Some(current) = state.stage() else { return 0 };
        if current.round.match_no != record.round.match_no {
            return 0;
        }

        // The scores can have fewer presses than the current stage announced, if a player has since been removed or has
        // contradicted itself.
        let scored_before = MatchResult::at(state, current).presses();
        let announced = current.presses.min(scored_before);

        // Only a round that gets its result with this call adds presses. Late presses of earlier rounds stay late.
        let added = MatchResult::at(state, record).presses().saturating_sub(scored_before);
        let late = self.late_presses(state, record.round, context.me());
        announced + added.saturating_sub(late)
    }
}

/// Whether a stage of a Party match should have *graded shares*, which give [further points](party::shares) when there
/// are many players. The first round decides that, so that the points of earlier rounds never change.
fn should_grade_shares(record: &StageRecord) -> bool {
    match &record.stage {
        Stage::Lobby => false,
        Stage::Round { roster, .. } if record.round.round_no == 1 => roster.len() >= party::CROWD,
        Stage::Round { .. } | Stage::Result | Stage::Podium { .. } => record.settings.graded(),
    }
}

/// Whether this player hosts, and may call a stage automatically now. If it is waiting for players, this schedules a
/// wake for the end of that wait.
pub(super) fn may_call_automatically(context: &Context, out: &mut Outbox) -> bool {
    if !context.role.is_host() {
        return false;
    }

    // A host that has just taken over, or has been alone, gives the other players time to reconnect. A player counts as
    // missing until its catch-up is complete, because it may report that the match is at a later stage.
    let has_caught_up = |player| {
        let link = context.peers.with_player(player);
        context.presence().contains(player)
            && !link.is_some_and(|link| context.replication.is_catching_up(link))
    };
    let is_missing =
        |&player: &PlayerId| context.state().is_member(player) && !has_caught_up(player);
    if let Some((players, until)) = context.membership.awaited(context.now)
        && players.iter().any(is_missing)
    {
        out.wake_at(until);
        return false;
    }

    if context.presence().is_alone(context.me()) {
        return true;
    }
    // If all guests are silent, this host's own network may be down.
    let hears_a_guest = context.peers.iter().any(|(_, peer)| !peer.is_silent());
    // Just after a sleep, the host can't trust its links until a guest has answered a ping.
    let trusts_links = !context.is_waking || context.peers.has_any_besides(context.me());
    hears_a_guest && trusts_links
}
