//! The stages that the host calls, by hand or by itself. [`stages`] says which one may follow. A player that does not
//! host calls nothing.

use alloc::boxed::Box;
use alloc::vec::Vec;

use protocol::extension::Feature;
use protocol::id::PlayerId;
use protocol::peer::Vote;
use protocol::stage::{Stage, StageRecord};

use super::scores::Scores;
use super::{Context, Event, Rounds, stages};
use crate::action::Control;
use crate::state::Span;
use crate::{limits, party};
use room::Outbox;

impl Rounds {
    /// This player hosts from now on.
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

    /// Calls the stage that a control asks for, if any. A click that comes too late changes nothing.
    pub(super) fn call_requested(&mut self, control: &Control, context: &Context) -> Option<Event> {
        let state = context.state();
        let presence = context.presence();
        let now = context.game_time();
        let held = state.stage()?;
        let record = match (control, &held.stage) {
            (Control::Start, Stage::Lobby) | (Control::Next, Stage::Result) => {
                stages::after_pause(state, presence, now)
            }
            // Without anybody to play against, the next match waits in its lobby.
            (&Control::Rematch(settings), Stage::Podium { .. }) => {
                stages::rematch(state, presence, settings, now)
                    .or_else(|| Some(StageRecord { settings, ..stages::next_match(state)? }))
            }
            (Control::ToLobby, _) => stages::next_match(state),
            (Control::EndMatch, _) => stages::end_of_match(state),
            (&Control::Settings(settings), _) => stages::lobby_with(state, settings),
            (&Control::CloseDoor(door_closed), _) if door_closed != held.door_closed => {
                Some(StageRecord { door_closed, ..held.clone() })
            }
            _ => None,
        };
        self.call(record?, context)
    }

    /// Calls the present stage once more.
    pub(crate) fn call_again(&mut self, context: &Context) -> Option<Event> {
        self.call(context.state().stage()?.clone(), context)
    }

    /// Calls the present stage without graded shares, if a guest has come that does not know them. All pages then
    /// score the whole match by the rule of that guest, and so show the same winner.
    pub(super) fn amend_rules(&mut self, context: &Context) -> Option<Event> {
        let record = context.state().stage()?;
        if record.settings.graded() && !is_graded(record, context) {
            return self.call_again(context);
        }
        None
    }

    /// Lets latecomers into the round that is counted down, and a partitioned group into the round that runs.
    pub(super) fn amend_round(&mut self, span: Span, context: &Context) -> Option<Event> {
        let record = match context.game_time() {
            _ if !context.role.is_host() => None,
            // An earlier host called a start that is too far away, while this player could not read the clock yet.
            now if span.starts_at > now + limits::START_AHEAD => {
                stages::end_of_match(context.state())
            }
            now => stages::with_latecomers(context.state(), context.presence(), now)
                .or_else(|| self.with_group_behind(context)),
        };
        self.call(record?, context)
    }

    /// Calls the result when every connected player has sealed, or the time for it is up.
    pub(super) fn close_round(
        &mut self,
        span: Span,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Event> {
        if !may_call_by_itself(context, out) {
            return None;
        }
        let record = context.state().stage()?;
        let now = context.game_time();
        let deadline = self.sealing.deadline(span, limits::TALLY);
        if now < deadline && !stages::unsealed(context.state(), context.presence()).is_empty() {
            out.wake_at(context.clock.local(deadline));
            return None;
        }
        let next_at = record.settings.pause().map(|pause| now + pause);
        self.call(StageRecord { next_at, stage: Stage::Result, ..record.clone() }, context)
    }

    /// Stamps a stage with the present term, the next step and the invite codes. Calls it if it would win the merge.
    pub(super) fn call(&mut self, mut record: StageRecord, context: &Context) -> Option<Event> {
        let state = context.state();
        if !context.role.is_host() {
            return None;
        }
        record.term = state.host_term()?;
        self.step = self.step.saturating_add(1);
        record.step = self.step;
        record.invite_codes = *context.membership.codes();
        record.settings = record.settings.with_graded(is_graded(&record, context));
        // Only a round that gets its result with this call adds presses. Late presses of earlier rounds stay late.
        let presses = |record: &StageRecord| Scores::at(state, record).presses();
        let held = state.stage().filter(|held| held.round.match_no == record.round.match_no);
        record.presses = held.map_or(0, |held| {
            let now = presses(held);
            let late = self.late_presses(state, record.round, context.me());
            // Some of the presses may have been left out since.
            held.presses.min(now) + presses(&record).saturating_sub(now).saturating_sub(late)
        });
        (Some(&record) > state.stage()).then(|| Event::Call(Box::new(record)))
    }
}

/// Whether a stage of a Party match is to have graded shares. A match gets them only in its first round, so that a
/// guest who leaves changes no points.
fn is_graded(record: &StageRecord, context: &Context) -> bool {
    let is_wanted = match &record.stage {
        Stage::Lobby => false,
        Stage::Round { roster, .. } if record.round.round_no == 1 => roster.len() >= party::CROWD,
        Stage::Round { .. } | Stage::Result | Stage::Podium { .. } => record.settings.graded(),
    };
    is_wanted && context.peers.iter().all(|(_, peer)| peer.understands(Feature::GradedShares))
}

/// Whether the host may call a stage automatically. It waits for a moment after it took over or was alone, because
/// other players may be about to find it. After a sleep it waits until a guest has answered a ping. It also waits while
/// all guests are silent, because its own network may be down.
pub(super) fn may_call_by_itself(context: &Context, out: &mut Outbox) -> bool {
    if !context.role.is_host() {
        return false;
    }
    // A player that has just come back may know of a stage that this host does not.
    let is_here = |player| {
        let link = context.peers.with_player(player);
        context.presence().contains(player)
            && !link.is_some_and(|it| context.replication.is_catching_up(it))
    };
    let is_missing = |&player: &PlayerId| context.state().is_member(player) && !is_here(player);
    if let Some((players, until)) = context.membership.awaited(context.now)
        && players.iter().any(is_missing)
    {
        out.wake_at(until);
        return false;
    }
    context.presence().is_alone(context.me())
        || (context.peers.iter().any(|(_, peer)| !peer.is_silent())
            && (context.peers.has_any_besides(context.me()) || !context.is_waking))
}
