//! The stages that the host calls, by hand or by itself. [`stages`] says which one may follow. A player that does not
//! host calls nothing.

use alloc::boxed::Box;
use alloc::vec::Vec;

use protocol::extension::Feature;
use protocol::id::PlayerId;
use protocol::peer::Vote;
use protocol::stage::{Stage, StageRecord};

use super::scores::Scores;
use super::{Event, Facts, Rounds, stages};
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
        facts: &Facts,
        out: &mut Outbox,
    ) -> Vec<Event> {
        match *control {
            Control::Ready(true) => self.vote(Vote::Ready, facts, out),
            Control::Ready(false) => self.vote(Vote::NotReady, facts, out),
            Control::Hold => self.vote(Vote::Hold, facts, out),
            Control::React(reaction) => self.react(reaction, facts).into_iter().collect(),
            _ => self.control(control, facts).into_iter().collect(),
        }
    }

    /// Calls the stage that a control asks for, if any. A click that comes too late changes nothing.
    pub(super) fn control(&mut self, control: &Control, facts: &Facts) -> Option<Event> {
        let state = facts.state();
        let presence = facts.presence();
        let now = facts.game_time();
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
        self.call(record?, facts)
    }

    /// Calls the present stage once more.
    pub(crate) fn call_again(&mut self, facts: &Facts) -> Option<Event> {
        self.call(facts.state().stage()?.clone(), facts)
    }

    /// Calls the present stage without graded shares, if a guest has come that does not know them. All pages then
    /// score the whole match by the rule of that guest, and so show the same winner.
    pub(super) fn amend_rules(&mut self, facts: &Facts) -> Option<Event> {
        let record = facts.state().stage()?;
        if record.settings.graded() && !is_graded(record, facts) {
            return self.call_again(facts);
        }
        None
    }

    /// Lets latecomers into the round that is counted down, and a parted group into the round that runs.
    pub(super) fn amend_round(&mut self, span: Span, facts: &Facts) -> Option<Event> {
        let record = match facts.game_time() {
            _ if !facts.role.is_host() => None,
            // An earlier host called a start that is too far away, while this player could not read the clock yet.
            now if span.starts_at > now + limits::START_AHEAD => {
                stages::end_of_match(facts.state())
            }
            now => stages::with_latecomers(facts.state(), facts.presence(), now)
                .or_else(|| self.with_group_behind(facts)),
        };
        self.call(record?, facts)
    }

    /// Calls the result when every connected player has sealed, or the time for it is up.
    pub(super) fn close_round(
        &mut self,
        span: Span,
        facts: &Facts,
        out: &mut Outbox,
    ) -> Option<Event> {
        if !may_call_by_itself(facts, out) {
            return None;
        }
        let record = facts.state().stage()?;
        let now = facts.game_time();
        let deadline = self.sealing.deadline(span, limits::TALLY);
        if now < deadline && !stages::unsealed(facts.state(), facts.presence()).is_empty() {
            out.wake_at(facts.clock.local(deadline));
            return None;
        }
        let next_at = record.settings.pause().map(|pause| now + pause);
        self.call(StageRecord { next_at, stage: Stage::Result, ..record.clone() }, facts)
    }

    /// Stamps a stage with the present term, the next step and the invite codes. Calls it if it would win the merge.
    pub(super) fn call(&mut self, mut record: StageRecord, facts: &Facts) -> Option<Event> {
        let state = facts.state();
        if !facts.role.is_host() {
            return None;
        }
        record.term = state.host_term()?;
        self.step = self.step.saturating_add(1);
        record.step = self.step;
        record.invite_codes = *facts.membership.codes();
        record.settings = record.settings.with_graded(is_graded(&record, facts));
        // Only a round that gets its result with this call adds presses. Late presses of earlier rounds stay late.
        let presses = |record: &StageRecord| Scores::at(state, record).presses();
        let held = state.stage().filter(|held| held.round.match_no == record.round.match_no);
        record.presses = held.map_or(0, |held| {
            let now = presses(held);
            let late = self.late_presses(state, record.round, facts.me());
            // Some of the presses may have been left out since.
            held.presses.min(now) + presses(&record).saturating_sub(now).saturating_sub(late)
        });
        (Some(&record) > state.stage()).then(|| Event::Call(Box::new(record)))
    }
}

/// Whether a stage of a Party match is to have graded shares. A match gets them only in its first round, so that a
/// guest who leaves changes no points.
fn is_graded(record: &StageRecord, facts: &Facts) -> bool {
    let is_wanted = match &record.stage {
        Stage::Lobby => false,
        Stage::Round { roster, .. } if record.round.round_no == 1 => roster.len() >= party::CROWD,
        Stage::Round { .. } | Stage::Result | Stage::Podium { .. } => record.settings.graded(),
    };
    is_wanted && facts.peers.iter().all(|(_, peer)| peer.understands(Feature::GradedShares))
}

/// Whether the host may call a stage automatically. It waits for a moment after it took over or was alone, because
/// other players may be about to find it. After a sleep it waits until a guest has answered a ping. It also waits while
/// all guests are silent, because its own network may be down.
pub(super) fn may_call_by_itself(facts: &Facts, out: &mut Outbox) -> bool {
    if !facts.role.is_host() {
        return false;
    }
    // A player that has just come back may know of a stage that this host does not.
    let is_here = |player| {
        let link = facts.peers.with_player(player);
        facts.presence().contains(player)
            && !link.is_some_and(|it| facts.replication.is_catching_up(it))
    };
    let is_missing = |&player: &PlayerId| facts.state().is_member(player) && !is_here(player);
    if let Some((players, until)) = facts.membership.awaited(facts.now)
        && players.iter().any(is_missing)
    {
        out.wake_at(until);
        return false;
    }
    facts.presence().is_alone(facts.me())
        || (facts.peers.iter().any(|(_, peer)| !peer.is_silent())
            && (facts.peers.has_any_besides(facts.me()) || !facts.is_waking))
}
